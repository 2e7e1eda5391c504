import type { Decimal } from '@samsa/values/decimal'
import type { SqlType } from './sql-type.ts'
import type { Row, Value } from './value.ts'

/** Negative if `left` comes first, 0 if both are equal, otherwise positive. */
export type Comparator = (left: Value, right: Value) => number
export type Equality = (left: Value, right: Value) => boolean
type Entries = ReadonlyMap<Value, Value>

const OBJECT_KINDS = new Set(['DECIMAL', 'BYTES', 'ARRAY', 'MAP', 'STRUCT'])

/** Whether the values of a type are JavaScript's primitives, so that `===` compares them. */
export function isPrimitive(type: SqlType): boolean {
  return !OBJECT_KINDS.has(type.kind)
}

/** Whether a type has an order, which is so for all that have no map in them. */
export function isOrdered(type: SqlType): boolean {
  if (type.kind === 'ARRAY') return isOrdered(type.item)
  if (type.kind === 'STRUCT') return type.fields.every((field) => isOrdered(field.type))
  return type.kind !== 'MAP'
}

/** Orders the values of a type that `isOrdered`. NULL is the least, and NaN the greatest. */
export function comparator(type: SqlType): Comparator {
  const compare = presentComparator(type)
  return (left, right) =>
    left === null || right === null
      ? Number(right === null) - Number(left === null)
      : compare(left, right)
}

function presentComparator(type: SqlType): Comparator {
  switch (type.kind) {
    case 'DECIMAL':
      return (left, right) => (left as Decimal).compare(right as Decimal)
    case 'BYTES':
      return (left, right) => compareSignedBytes(left as Buffer, right as Buffer)
    case 'ARRAY': {
      const compare = comparator(type.item)
      return (left, right) => compareLists(left as Row, right as Row, () => compare)
    }
    case 'STRUCT': {
      const fields = type.fields.map((field) => comparator(field.type))
      return (left, right) => compareLists(left as Row, right as Row, (at) => fields[at]!)
    }
    case 'MAP':
      throw new TypeError('Maps have no order.')
    default:
      return comparePrimitives
  }
}

function comparePrimitives(left: Value, right: Value): number {
  if ((left as number) < (right as number)) return -1
  if ((left as number) > (right as number)) return 1
  return Number(Number.isNaN(left)) - Number(Number.isNaN(right))
}

/** ksqlDB orders bytes as Java does, so 0x80 comes before 0x00. */
function compareSignedBytes(left: Buffer, right: Buffer): number {
  for (let at = 0; at < Math.min(left.length, right.length); at++)
    if (left[at] !== right[at]) return left.readInt8(at) - right.readInt8(at)
  return left.length - right.length
}

function compareLists(left: Row, right: Row, comparatorAt: (at: number) => Comparator): number {
  for (let at = 0; at < Math.min(left.length, right.length); at++) {
    const order = comparatorAt(at)(left[at]!, right[at]!)
    if (order !== 0) return order
  }
  return left.length - right.length
}

/** Tells whether two values of a type are the same. NULL is the same as NULL, and NaN as NaN. */
export function equality(type: SqlType): Equality {
  if (isPrimitive(type)) return (left, right) => left === right || Object.is(left, right)
  const identify = identity(type)
  return (left, right) => identify(left) === identify(right)
}

/** Turns values into keys for a Set or a Map: equal values, and only those, get the same key. */
export function identity(type: SqlType): (value: Value) => Value {
  return isPrimitive(type) ? (value) => value : fingerprint(type)
}

function fingerprint(type: SqlType): (value: Value) => string {
  const print = presentFingerprint(type)
  return (value) => (value === null ? 'null' : print(value))
}

function presentFingerprint(type: SqlType): (value: Value) => string {
  switch (type.kind) {
    case 'STRING':
      return (value) => JSON.stringify(value)
    case 'BYTES':
      return (value) => `x${(value as Buffer).toString('hex')}`
    case 'ARRAY': {
      const item = fingerprint(type.item)
      return (value) => `[${(value as Row).map(item).join()}]`
    }
    case 'STRUCT': {
      const fields = type.fields.map((field) => fingerprint(field.type))
      return (value) => `(${fields.map((print, at) => print((value as Row)[at] ?? null)).join()})`
    }
    case 'MAP': {
      const [printKey, printItem] = [fingerprint(type.key), fingerprint(type.value)]
      const printEntry = ([key, item]: [Value, Value]) => `${printKey(key)}:${printItem(item)}`
      return (value) => `{${[...(value as Entries)].map(printEntry).sort().join()}}`
    }
    default:
      return String
  }
}

/** Finds the value of a key in a map, also where keys are objects. It is NULL if there is none. */
export function mapReader(keyType: SqlType): (map: Entries, key: Value) => Value {
  if (isPrimitive(keyType)) return (map, key) => map.get(key) ?? null
  const identify = identity(keyType)
  return (map, key) => {
    const wanted = identify(key)
    for (const [candidate, value] of map) if (identify(candidate) === wanted) return value
    return null
  }
}

/** Makes maps in which the last of equal keys wins, also where keys are objects. */
export function mapBuilder(keyType: SqlType): (entries: (readonly [Value, Value])[]) => Entries {
  if (isPrimitive(keyType)) return (entries) => new Map(entries)
  const identify = identity(keyType)
  return (entries) => new Map(new Map(entries.map((entry) => [identify(entry[0]), entry])).values())
}
