// SQL values as programs see them: in functions written in TypeScript, and in the client.
import { Decimal } from '@samsa/values/decimal'
import { DAY_MS } from '@samsa/values/time'
import { mapBuilder } from './compare.ts'
import { printType } from './sql-type.ts'
import type { Field, SqlType } from './sql-type.ts'
import { toLong } from './value.ts'
import type { Long, Row, Value } from './value.ts'

/** Returns undefined for a value that the type does not have. */
type Reader = (value: unknown) => Value | undefined

/**
 * Returns the conversion of a type's values for programs. NULL is null.
 *
 * | SQL | TypeScript |
 * |---|---|
 * | BOOLEAN; INTEGER, DOUBLE; BIGINT; STRING | boolean; number; bigint; string |
 * | DECIMAL; BYTES | `Decimal`; Buffer |
 * | DATE, TIMESTAMP | Date; that of a DATE is midnight in UTC |
 * | TIME | number: the milliseconds since midnight |
 * | ARRAY; MAP; STRUCT | array; Map; object |
 */
export function toTypeScript(type: SqlType): (value: Value) => unknown {
  const write = writer(type)
  return (value) => (value === null ? null : write(value as never))
}

function writer(type: SqlType): (value: never) => unknown {
  switch (type.kind) {
    case 'BIGINT':
      return (value: Long) => BigInt(value)
    case 'BYTES':
      // A copy, because other columns and queries may have the same bytes.
      return (bytes: Buffer) => Buffer.from(bytes)
    case 'DATE':
      return (days: number) => new Date(days * DAY_MS)
    case 'TIMESTAMP':
      return (ms: number) => new Date(ms)
    case 'ARRAY': {
      const write = toTypeScript(type.item)
      return (items: Row) => items.map(write)
    }
    case 'MAP': {
      const [writeKey, writeItem] = [toTypeScript(type.key), toTypeScript(type.value)]
      return (map: ReadonlyMap<Value, Value>) =>
        new Map(Array.from(map, ([key, item]) => [writeKey(key), writeItem(item)]))
    }
    case 'STRUCT': {
      const fields = type.fields.map((field) => [field.name, toTypeScript(field.type)] as const)
      return (row: Row) =>
        Object.fromEntries(fields.map(([name, write], at) => [name, write(row[at] ?? null)]))
    }
    default:
      return (value) => value
  }
}

/**
 * Returns the inverse of `toTypeScript`. It also takes a safe integer for a BIGINT; a string,
 * number or bigint for a DECIMAL; and an object for a map. A missing field is NULL.
 *
 * The conversion never rounds or drops anything, but throws. `what` names the value in the error.
 */
export function fromTypeScript(type: SqlType, what = 'The value'): (value: unknown) => Value {
  const read = reader(type, what)
  return (value) => {
    const result = value === null ? null : read(value)
    if (result !== undefined) return result
    throw new TypeError(`${what} has to be ${printType(type)}, but is ${describe(value)}.`)
  }
}

function reader(type: SqlType, what: string): Reader {
  switch (type.kind) {
    case 'NULL':
      return () => undefined
    case 'BOOLEAN':
      return (value) => (typeof value === 'boolean' ? value : undefined)
    case 'INTEGER':
      return (value) => readInteger(value, 32)
    case 'BIGINT':
      return (value) => readInteger(value, 64)
    case 'DOUBLE':
      return (value) => (typeof value === 'number' ? value : undefined)
    case 'DECIMAL':
      return (value) => readDecimal(value, type)
    case 'STRING':
      return (value) => (typeof value === 'string' && value.isWellFormed() ? value : undefined)
    case 'BYTES':
      return (value) => (value instanceof Uint8Array ? Buffer.from(value) : undefined)
    case 'DATE':
      return (value) => readDate(value, DAY_MS)
    case 'TIMESTAMP':
      return (value) => readDate(value, 1)
    case 'TIME':
      return (value) => {
        const ms = Number(readInteger(value, 32))
        return ms >= 0 && ms < DAY_MS ? ms : undefined
      }
    case 'ARRAY': {
      const read = fromTypeScript(type.item, `${what}: an item`)
      return (value) => (Array.isArray(value) ? Array.from(value, read) : undefined)
    }
    case 'MAP':
      return mapReader(type.key, type.value, what)
    case 'STRUCT':
      return structReader(type.fields, what)
  }
}

function readInteger(value: unknown, bits: number): Long | undefined {
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) return undefined
  const integer = BigInt(value as Long)
  return BigInt.asIntN(bits, integer) === integer ? toLong(integer) : undefined
}

function readDate(value: unknown, unitMs: number): number | undefined {
  const units = value instanceof Date ? value.getTime() / unitMs : NaN
  return Number.isInteger(units) ? units : undefined
}

/** A program may have its own copy of the class Decimal, so it is known by its fields. */
function isDecimal(value: unknown): value is Decimal {
  return typeof (value as Partial<Decimal> | undefined)?.unscaled === 'bigint'
}

function readDecimal(value: unknown, type: SqlType & { kind: 'DECIMAL' }): Decimal | undefined {
  const isNumber = ['string', 'number', 'bigint'].includes(typeof value)
  if (!isNumber && !isDecimal(value)) return undefined
  try {
    return Decimal.parse(String(value)).fit(type)
  } catch {
    return undefined
  }
}

/** A Promise or a Set is not one: it would pass for an object without fields. */
function isRecord(value: unknown): value is Record<string, unknown> {
  return Object.prototype.toString.call(value) === '[object Object]'
}

function mapReader(keyType: SqlType, itemType: SqlType, what: string): Reader {
  const readKey = fromTypeScript(keyType, `${what}: a key`)
  const readItem = fromTypeScript(itemType, `${what}: a value`)
  const build = mapBuilder(keyType)
  return (value) => {
    if (!(value instanceof Map) && !isRecord(value)) return undefined
    const entries: [unknown, unknown][] = value instanceof Map ? [...value] : Object.entries(value)
    const map = build(entries.map(([key, item]) => [readKey(key), readItem(item)]))
    if (map.size < entries.length) throw new TypeError(`${what} has the same key twice.`)
    return map
  }
}

function structReader(fields: readonly Field[], what: string): Reader {
  const names = fields.map(({ name }) => name)
  const readers = fields.map(({ name, type }) => fromTypeScript(type, `${what}: the field ${name}`))
  return (value) => {
    if (!isRecord(value)) return undefined
    const unknown = Object.keys(value).find((name) => !names.includes(name))
    if (unknown !== undefined)
      throw new TypeError(`${what} has no field ${unknown}. Its fields are: ${names.join(', ')}.`)
    return names.map((name, at) =>
      Object.hasOwn(value, name) ? readers[at]!(value[name] ?? null) : null,
    )
  }
}

function describe(value: unknown): string {
  if (value === undefined) return 'undefined'
  if (isDecimal(value)) return `the decimal ${value.toString()}`
  if (value instanceof Date) return `the Date ${value.toJSON()}`
  if (typeof value === 'string') return `the string ${JSON.stringify(value.slice(0, 40))}`
  if (typeof value === 'object' || typeof value === 'function')
    return `of the class ${(value as object).constructor?.name ?? 'Object'}`
  return `the ${typeof value} ${String(value)}`
}
