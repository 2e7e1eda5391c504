import {
  asMap,
  DataError,
  Decimal,
  epochMs,
  fromJsonText,
  isList,
  SizedNumber,
  Struct,
  toJsonText,
} from '@samsa/connect'
import type { Schema, Value } from '@samsa/connect'
import { BSON, Decimal128, Double, Long } from 'mongodb'
import type { Document } from 'mongodb'
import { EXACT } from './client.ts'

/**
 * Extended JSON that loses no type. Unless it is canonical, integers, finite doubles and the
 * milliseconds of dates are plain numbers.
 */
export function toJson(document: Document, isCanonical: boolean): string {
  const text = BSON.EJSON.stringify(document, { relaxed: false })
  // Quotes within strings are escaped, so the patterns cannot match there. Many readers of JSON
  // drop the sign of zero.
  return isCanonical
    ? text
    : text.replaceAll(
        /\{"\$number(?:Int|Double)":"(?!-0\.0")(-?\d[\d.e+-]*)"\}|(?<=\{"\$date":)\{"\$numberLong":"(-?\d+)"\}/g,
        '$1$2',
      )
}

/** JSON without marks for ids, longs, decimals, dates and bytes, which lose only their type. */
export function toSimplifiedJson(document: Document): string {
  const isoText = (all: string, ms: string): string => {
    const date = new Date(Number(ms))
    return Number.isNaN(date.getTime()) ? all : `"${date.toISOString().replace('.000Z', 'Z')}"`
  }
  return toJson(document, false)
    .replaceAll(/\{"\$date":(-?\d+)\}/g, isoText)
    .replaceAll(/\{"\$numberLong":"(-?\d+)"\}/g, '$1')
    .replaceAll(/\{"\$(?:oid|numberDecimal)":("[^"]*")\}/g, '$1')
    .replaceAll(/\{"\$binary":\{"base64":("[^"]*"),"subType":"\w+"\}\}/g, '$1')
}

export const isDocument = (value: unknown): value is Document =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype

/** Reads text as extended JSON, and bytes as BSON. Throws DataError. */
export function toDocument(schema: Schema | null, value: Value): Document {
  const document = checked(() => {
    if (value instanceof Uint8Array) return BSON.deserialize(value, EXACT)
    return typeof value === 'string' ? toBson(null, fromJsonText(value)) : toBson(schema, value)
  })
  if (!isDocument(document))
    throw new DataError('A document must be a struct, a map, a JSON object or BSON')
  return document
}

/** Turns what the BSON library throws for a value into a DataError. */
export function checked<T>(convert: () => T): T {
  try {
    return convert()
  } catch (cause) {
    throw cause instanceof DataError
      ? cause
      : new DataError(`The record is not valid BSON: ${String(cause)}`, { cause })
  }
}

/**
 * Without a schema, an integer gets the smallest type that holds it, and `{"$oid": …}` and the like
 * are extended JSON.
 */
export function toBson(schema: Schema | null, value: Value): unknown {
  if (value instanceof SizedNumber)
    return value.type.startsWith('float') ? new Double(value.value) : value.value
  if (typeof value === 'number')
    return schema?.type.startsWith('float')
      ? new Double(value)
      : schema?.type === 'int64'
        ? Long.fromNumber(value)
        : value
  if (typeof value === 'bigint')
    return schema === null && BigInt.asIntN(32, value) === value
      ? Number(value)
      : Long.fromBigInt(value)
  if (value instanceof Date && Number(epochMs(value)) !== value.getTime())
    throw new DataError('A date is beyond the year 275760: cast it to an integer')
  if (value instanceof Decimal) return Decimal128.fromString(value.toJavaString())
  if (value instanceof Struct)
    return Object.fromEntries(
      value.schema.fields.map((field) => [
        field.name,
        toBson(field.schema, value.get(field, false)),
      ]),
    )
  if (isList(value))
    return value.map((item) => toBson(schema?.type === 'array' ? schema.items : null, item))
  const map = asMap(value)
  if (map === undefined) return value
  const [first] = map.keys()
  if (schema === null && typeof first === 'string' && first.startsWith('$')) {
    const milliseconds = map.get('$date')
    return typeof milliseconds === 'bigint'
      ? new Date(Number(milliseconds))
      : BSON.EJSON.parse(toJsonText(null, map), { relaxed: false })
  }
  return Object.fromEntries(
    Array.from(map, ([key, item]) => [
      typeof key === 'string' ? key : toJsonText(null, key),
      toBson(schema?.type === 'map' ? schema.values : null, item),
    ]),
  )
}
