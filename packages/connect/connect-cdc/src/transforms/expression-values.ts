// What an expression can do with a value. Each operation is a function in this file: no name in an
// expression is ever looked up on an object of JavaScript.
import {
  asMap,
  DataError,
  Decimal,
  displayText,
  epochMs,
  fieldOf,
  isList,
  Struct,
  unsized,
} from '@samsa/connect'
import type { Schema, Value } from '@samsa/connect'

export const isNumber = (value: Value): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint'

function plain(given: Value): Value {
  const value = unsized(given)
  return value instanceof Decimal ? value.toNumber() : value
}

/** Groovy also counts an empty list or map as false. */
export function isTrue(value: Value, isGroovy: boolean): boolean {
  const size = isList(value) ? value.length : asMap(value)?.size
  return isGroovy && size !== undefined ? size > 0 : Boolean(value)
}

/** NaN for values that differ and have no order. In Groovy, null is less than all other values. */
export function compare(left: Value, right: Value): number {
  if (left === null || right === null) return Number(right === null) - Number(left === null)
  if (left instanceof Date && right instanceof Date) return compare(epochMs(left), epochMs(right))
  const areNumbers = isNumber(left) && isNumber(right)
  const areStrings = typeof left === 'string' && typeof right === 'string'
  if (areNumbers || areStrings) return Number(left > right) - Number(left < right)
  return areEqual(left, right) ? 0 : Number.NaN
}

/** For values without an order. */
function areEqual(left: Value, right: Value): boolean {
  if (left instanceof Struct && right instanceof Struct) return areEqual(left.values, right.values)
  if (left instanceof Uint8Array && right instanceof Uint8Array)
    return Buffer.compare(left, right) === 0
  if (isList(left) && isList(right)) {
    const isSame = (item: Value, at: number) => compare(plain(item), plain(right[at] ?? null)) === 0
    return left.length === right.length && left.every(isSame)
  }
  const [a, b] = [asMap(left), asMap(right)]
  if (!a || !b) return left === right
  return (
    a.size === b.size &&
    areEqual(
      [...a.values()],
      Array.from(a.keys(), (key) => b.get(key) ?? null),
    )
  )
}

/** JavaScript's `==` and `<` turn values of different types into numbers. */
export function compareLoosely(left: Value, right: Value): number {
  const isScalar = (value: Value): boolean => value === null || typeof value !== 'object'
  const areScalars = isScalar(left) && isScalar(right)
  if (!areScalars || typeof left === typeof right) return compare(left, right)
  const [a, b] = [Number(left), Number(right)]
  return Number.isNaN(a + b) ? Number.NaN : compare(a, b)
}

const schemas = new WeakMap<object, Schema>()

/** A schema as a value, with `name`, and for `field(…)`. */
export function schemaValue(schema: Schema | null | undefined): Value {
  if (!schema) return null
  const value = new Map([['name', schema.name ?? null]])
  schemas.set(value, schema)
  return value
}

/** A missing field of a struct is an error in Groovy, and null in JavaScript. */
export function member(parent: Value, name: Value, isGroovy: boolean): Value {
  if (parent instanceof Struct && typeof name === 'string')
    return isGroovy || fieldOf(parent.schema, name) ? plain(parent.get(name)) : null
  if (isList(parent) && isNumber(name)) return plain(parent[Number(name)] ?? null)
  const map = asMap(parent)
  if (map) return plain(map.get(name) ?? null)
  const hasLength = typeof parent === 'string' || isList(parent)
  if (hasLength && name === 'length') return parent.length
  const what = parent === null ? 'null; use "?."' : 'a value without fields'
  throw new DataError(`Cannot read "${displayText(name)}" of ${what}`)
}

export function text(value: Value): string {
  if (typeof value !== 'string') throw new DataError('A method for strings got another value')
  return value
}

export function contains(whole: Value, part: Value): boolean {
  if (isList(whole)) return whole.some((item) => compare(plain(item), part) === 0)
  return asMap(whole)?.has(part) ?? text(whole).includes(text(part))
}

const sizeOf = (value: Value): number =>
  isList(value) ? value.length : (asMap(value)?.size ?? text(value).length)

function field(schema: Value, name: Value): Value {
  const found = schemas.get(Object(schema))
  if (found?.type !== 'struct') throw new DataError('field() needs the schema of a struct')
  return fieldOf(found, text(name)) ? new Map([['name', name]]) : null
}

function toNumber(value: Value): Value {
  if (/^[+-]?\d+$/.test(displayText(value))) return BigInt(displayText(value))
  throw new DataError('A value is not an integer')
}

type Method = (target: Value, argument: Value) => Value

const get: Method = (target, name) => member(target, name, true)
const getters = ['', 'String', 'Struct', 'Boolean', 'Int8', 'Int16', 'Int32', 'Int64']
  .concat(['Float32', 'Float64', 'Array', 'Map'])
  .map((type) => [`get${type}`, get] as const)

/** By name. One with two parameters takes an argument. */
export const methods: ReadonlyMap<string, Method> = new Map([
  ...getters,
  ...Object.entries<Method>({
    equals: (target, other) => compare(target, other) === 0,
    equalsIgnoreCase: (target, other) =>
      other !== null && text(target).toLowerCase() === text(other).toLowerCase(),
    contains,
    containsKey: contains,
    includes: contains,
    startsWith: (target, start) => text(target).startsWith(text(start)),
    endsWith: (target, end) => text(target).endsWith(text(end)),
    indexOf: (target, part) => text(target).indexOf(text(part)),
    toLowerCase: (target) => text(target).toLowerCase(),
    toUpperCase: (target) => text(target).toUpperCase(),
    trim: (target) => text(target).trim(),
    toString: (target: Value) => displayText(target),
    toInteger: toNumber,
    toLong: toNumber,
    size: sizeOf,
    length: sizeOf,
    isEmpty: (target) => sizeOf(target) === 0,
    getTime: (target) => (target instanceof Date ? epochMs(target) : get(target, 'time')),
    schema: (target) => schemaValue(target instanceof Struct ? target.schema : null),
    name: (target) => get(target, 'name'),
    field,
  }),
])
