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

/** Only JavaScript has undefined: for a missing field, and after `?.`. */
export type Operand = Value | undefined

type Numeric = number | bigint | Decimal

export const isNil = (value: Operand): value is null | undefined =>
  value === null || value === undefined

const isNumber = (value: Operand): value is Numeric =>
  typeof value === 'number' || typeof value === 'bigint' || value instanceof Decimal

const toDouble = (value: Numeric): number =>
  value instanceof Decimal ? value.toNumber() : Number(value)

/** Undefined for floating point with a fraction. */
function toDecimal(value: Numeric): Decimal | undefined {
  if (value instanceof Decimal) return value
  const isInteger = typeof value === 'bigint' || Number.isInteger(value)
  return isInteger ? new Decimal(BigInt(value), 0) : undefined
}

const DECIMAL_METHODS = { '+': 'add', '-': 'subtract', '*': 'multiply', '%': 'remainder' } as const
export type Arithmetic = keyof typeof DECIMAL_METHODS

/** Integers and decimals are computed exactly. */
export function calculate(operator: Arithmetic, left: Value, right: Value): Value {
  const hasString = typeof left === 'string' || typeof right === 'string'
  if (operator === '+' && hasString) return displayText(left) + displayText(right)
  if (!isNumber(left) || !isNumber(right)) throw new DataError(`"${operator}" needs two numbers`)
  const [x, y, a, b] = [toDouble(left), toDouble(right), toDecimal(left), toDecimal(right)]
  if (operator === '%' && y === 0) throw new DataError('"%" needs a divisor other than 0')
  if (!a || !b) return { '+': x + y, '-': x - y, '*': x * y, '%': x % y }[operator]
  return a[DECIMAL_METHODS[operator]](b)
}

/** Groovy also counts an empty list or map as false. */
export function isTrue(value: Operand, isGroovy: boolean): boolean {
  if (isNil(value)) return false
  if (value instanceof Decimal) return value.unscaled !== 0n
  const size = isList(value) ? value.length : asMap(value)?.size
  return isGroovy && size !== undefined ? size > 0 : Boolean(value)
}

const order = <T>(left: T, right: T): number => Number(left > right) - Number(left < right)

/** As in Java, NaN is the largest number. */
function compareNumbers(left: Numeric, right: Numeric): number {
  const [a, b] = [toDecimal(left), toDecimal(right)]
  if (a && b) return a.compare(b)
  const [x, y] = [toDouble(left), toDouble(right)]
  return order(Number.isNaN(x), Number.isNaN(y)) || order(x, y)
}

/** NaN for values that differ and have no order. In Groovy, null is less than all other values. */
export function compare(left: Value, right: Value): number {
  if (left === null || right === null) return Number(right === null) - Number(left === null)
  if (left instanceof Date && right instanceof Date) return compare(epochMs(left), epochMs(right))
  if (isNumber(left) && isNumber(right)) return compareNumbers(left, right)
  if (typeof left === 'string' && typeof right === 'string') return order(left, right)
  return areEqual(left, right) ? 0 : Number.NaN
}

/** For values without an order. */
function areEqual(left: Value, right: Value): boolean {
  if (left instanceof Struct && right instanceof Struct) return areEqual(left.values, right.values)
  if (left instanceof Uint8Array && right instanceof Uint8Array)
    return Buffer.compare(left, right) === 0
  if (isList(left) && isList(right)) {
    const isSame = (item: Value, at: number) =>
      compare(unsized(item), unsized(right[at] ?? null)) === 0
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

/** The number for which JavaScript takes a value. Undefined for a struct, a list or the like. */
function looseNumber(value: Operand): Numeric | undefined {
  if (isNumber(value)) return value
  if (value instanceof Date) return epochMs(value)
  return value === null || typeof value !== 'object' ? Number(value) : undefined
}

/** JavaScript's `==` and `<` turn values of different types into numbers. */
export function compareLoosely(left: Operand, right: Operand): number {
  const [a, b] = [looseNumber(left), looseNumber(right)]
  if (typeof left === 'string' && typeof right === 'string') return order(left, right)
  if (Number.isNaN(a) || Number.isNaN(b)) return Number.NaN
  return a === undefined || b === undefined
    ? compare(left ?? null, right ?? null)
    : compareNumbers(a, b)
}

const schemas = new WeakMap<object, Schema>()

/** A schema as a value, with `name`, and for `field(…)`. */
export function schemaValue(schema: Schema | null | undefined): Value {
  if (!schema) return null
  const value = new Map([['name', schema.name ?? null]])
  schemas.set(value, schema)
  return value
}

/** A missing field of a struct is an error in Groovy, and undefined in JavaScript. */
export function member(parent: Value, name: Value, isGroovy: boolean): Operand {
  const found = (value: Operand): Operand =>
    value === undefined ? (isGroovy ? null : undefined) : unsized(value)
  if (parent instanceof Struct && typeof name === 'string')
    return isGroovy || fieldOf(parent.schema, name) ? unsized(parent.get(name)) : undefined
  if (isList(parent) && isNumber(name))
    return found(isGroovy ? parent.at(toDouble(name)) : parent[toDouble(name)])
  const map = asMap(parent)
  if (map) return found(map.get(name))
  const hasLength = typeof parent === 'string' || isList(parent)
  if (hasLength && name === 'length') return parent.length
  const what = parent === null ? 'null; use "?."' : 'a value without fields'
  throw new DataError(`Cannot read "${displayText(name)}" of ${what}`)
}

export function text(value: Value): string {
  if (typeof value !== 'string') throw new DataError('A method for strings got another value')
  return value
}

const indexOf = (whole: Value, part: Value): number =>
  isList(whole)
    ? whole.findIndex((item) => compare(unsized(item), part) === 0)
    : text(whole).indexOf(text(part))

const contains = (whole: Value, part: Value): boolean =>
  asMap(whole)?.has(part) ?? indexOf(whole, part) >= 0

/** Groovy's `in` does not look into strings. */
export const isIn = (part: Value, whole: Value): boolean =>
  isList(whole) || asMap(whole) ? contains(whole, part) : compare(whole, part) === 0

const sizeOf = (value: Value): number =>
  isList(value) ? value.length : (asMap(value)?.size ?? text(value).length)

function field(schema: Value, name: Value): Value {
  const found = schemas.get(Object(schema))
  if (found?.type !== 'struct') throw new DataError('field() needs the schema of a struct')
  return fieldOf(found, text(name)) ? new Map([['name', name]]) : null
}

function toNumber(value: Value): Value {
  if (/^[+-]?\d{1,19}$/.test(displayText(value))) return BigInt(displayText(value))
  throw new DataError('A value is not an integer')
}

type Method = (target: Value, argument: Value) => Value

const get: Method = (target, name) => member(target, name, true) ?? null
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
    indexOf,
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
