import { asBuffer, inJavaOrder, javaHashCode } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { DAY_MS, dayAndTime } from '@samsa/values/time'
import { epochMs } from '../data/dates.ts'
import { logicalNames } from '../data/schema.ts'
import type { Schema } from '../data/schema.ts'
import { asMap, isList, sized, Struct, typeOf, unsized } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import { datePattern } from './date-pattern.ts'
import { floatText } from './float-text.ts'

export const isoPatterns = {
  date: datePattern('yyyy-MM-dd'),
  time: datePattern("HH:mm:ss.SSS'Z'"),
  timestamp: datePattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'"),
}
const javaDate = datePattern('EEE MMM dd HH:mm:ss zzz y')
const exactJavaDate = datePattern('EEE MMM dd HH:mm:ss.SSS zzz y')
const era = datePattern('G')

/**
 * A value as StringConverter and the file sink write it. This is Java's `toString`, such as
 * `Struct{id=1}`, with bytes in base64.
 */
export function displayText(value: Value, schema: Schema | null = null): string {
  if (typeof value === 'string') return value
  if (value instanceof Date) return dateText(epochMs(value))
  if (isList(value))
    return `[${value.map((item) => displayText(item, itemsOf(schema))).join(', ')}]`
  if (value instanceof Struct) {
    const present = value.schema.fields.filter((field) => value.get(field, false) !== null)
    return `Struct{${present.map((field) => `${field.name}=${displayText(value.get(field), field.schema)}`).join(',')}}`
  }
  const map = asMap(value)
  if (map === undefined) return scalarText(value, schema)
  const entries = inJavaOrder(map, ([key]) => (typeof key === 'string' ? javaHashCode(key) : 0))
  return `{${entries.map(([key, item]) => `${displayText(key, keysOf(schema))}=${displayText(item, itemsOf(schema))}`).join(', ')}}`
}

/** Java's form, with the milliseconds and the era where it would lose them. */
function dateText(ms: number | bigint): string {
  const text = (BigInt(ms) % 1000n === 0n ? javaDate : exactJavaDate).format(ms)
  return ms < 0 && era.format(ms) === 'BC' ? `${text} BC` : text
}

/**
 * A value as SimpleHeaderConverter and a cast to string write it (KIP-145). `parseLiteral` reads
 * it.
 */
export function literalText(value: Value, schema: Schema | null): string {
  if (typeof value === 'string') return value
  if (value instanceof Date) {
    const ms = epochMs(value)
    // Apache Kafka writes only the time of day for everything before 2 January 1970.
    const mayBeTime = schema?.name !== logicalNames.date && schema?.name !== logicalNames.timestamp
    if (mayBeTime && ms >= 0 && ms < DAY_MS) return isoPatterns.time.format(ms)
    return isoPatterns[dayAndTime(ms)[1] === 0 ? 'date' : 'timestamp'].format(ms)
  }
  if (isList(value)) return `[${value.map((item) => nested(item, itemsOf(schema))).join(',')}]`
  if (value instanceof Struct)
    return `{${value.schema.fields.map((field) => `${nested(field.name, null)}:${nested(value.get(field), field.schema)}`).join(',')}}`
  const map = asMap(value)
  if (map === undefined) return scalarText(value, schema)
  return `{${Array.from(map, ([key, item]) => `${nested(key, keysOf(schema))}:${nested(item, itemsOf(schema))}`).join(',')}}`
}

function nested(value: Value, schema: Schema | null): string {
  const text = literalText(value, schema)
  return typeof value === 'string' || value instanceof Uint8Array
    ? `"${text.replace(/["\\]/g, '\\$&')}"`
    : text
}

function scalarText(value: Value, schema: Schema | null): string {
  if (value instanceof Uint8Array) return asBuffer(value).toString('base64')
  if (value instanceof Decimal) return value.toJavaString()
  const type = typeOf(sized(schema?.type, value))
  return type === 'float32' || type === 'float64'
    ? floatText(type, Number(unsized(value)))
    : String(unsized(value))
}

function itemsOf(schema: Schema | null): Schema | null {
  return schema?.type === 'array' ? schema.items : schema?.type === 'map' ? schema.values : null
}

function keysOf(schema: Schema | null): Schema | null {
  return schema?.type === 'map' ? schema.keys : null
}
