// Converts between columns and the values that the codecs have without `logicalTypes`. The columns
// need not have the schema's own SQL type: they can be fewer, wider, or in upper case. A value that
// would change is an InvalidValueError.
import { entriesReader, unwrap } from '@samsa/schema/types'
import { rawJson } from '@samsa/values'
import { Decimal, javaDouble } from '@samsa/values/decimal'
import { fail, within } from '@samsa/values/errors'
import {
  decimalReader,
  decimalWriter,
  readNanos,
  readTime,
  storeNanos,
  textReader,
  timeTypeOf,
  UNIT_NANOS,
} from '@samsa/values/types'
import type { DataType, MapType, StructType, TimeType, UnionType } from '@samsa/values/types'
import { printType } from '../../types/sql-type.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { toLong } from '../../types/value.ts'
import type { Long, Row, Value } from '../../types/value.ts'
import { FINE_TIME, Rounding } from '../rounding.ts'
import { decimalCheck, scalarPrinter, wholeNumberCheck } from '../scalars.ts'
import {
  findMembers,
  itemsOf,
  keysOf,
  looseJsonType,
  meaningOf,
  scalarType,
} from './column-types.ts'
import { toDataType } from './own-schema.ts'

type Plain = Record<string, unknown>
type Read = (plain: never) => Value
type Write = (value: never) => unknown

const TIME_KINDS = ['DATE', 'TIME', 'TIMESTAMP']
const WHOLE_KINDS = ['INTEGER', 'BIGINT', ...TIME_KINDS]
const PRINTED_KINDS = [...WHOLE_KINDS, 'BOOLEAN', 'DOUBLE', 'DECIMAL']
const same = <T>(value: T): T => value
const unitOf = ({ kind }: SqlType) => (kind === 'DATE' ? 'days' : 'millis')

export function columnReader(from: DataType, to: SqlType): (plain: unknown) => Value {
  const read =
    presentReader(from, to) ?? (() => fail(`expected ${printType(to)}, not ${describe(from)}`))
  return (plain) => (plain === null || plain === undefined ? null : read(plain as never))
}

function describe(type: DataType): string {
  const scalar = scalarType(type)
  if (timeTypeOf(type) !== undefined) return meaningOf(type)!
  return scalar === undefined
    ? type.type.replace('union', 'struct').toUpperCase()
    : printType(scalar)
}

function presentReader(from: DataType, to: SqlType): Read | undefined {
  if (to.kind === 'STRUCT') return 'fields' in from ? structReader(from, to.fields) : undefined
  const items = itemsOf(from)
  if (to.kind === 'ARRAY' && items !== undefined) {
    const read = columnReader(items, to.item)
    return (list: readonly unknown[]) => list.map(read)
  }
  if (to.kind === 'MAP' && from.type === 'map') {
    const entriesOf = entriesReader(from)
    const readKey = columnReader(keysOf(from), to.key)
    const read = columnReader(from.values, to.value)
    return (map) => new Map(entriesOf(map).map(([key, value]) => [readKey(key), read(value)]))
  }
  const wrapped = unwrap(from)
  if (wrapped === undefined) return scalarReader(from, to)
  const read = columnReader(wrapped, to)
  return ({ value }: Plain) => read(value)
}

function structReader(from: StructType | UnionType, columns: readonly Field[]): Read {
  const members = findMembers(columns, from)
  const sources = columns.map((column, index) => {
    const member = members[index]
    return member && { pick: member.pick, read: columnReader(member.schema, column.type) }
  })
  return (plain: Plain) =>
    sources.map((source, index) => {
      try {
        return source === undefined ? null : source.read(source.pick(plain))
      } catch (error) {
        throw within(error, columns[index]!.name)
      }
    })
}

function scalarReader(from: DataType, to: SqlType): Read | undefined {
  const meaning = meaningOf(from)
  const time = timeTypeOf(from)
  if (time !== undefined && TIME_KINDS.includes(to.kind)) {
    const fits = meaning === to.kind || (meaning === 'DATE' && to.kind === 'TIMESTAMP')
    return fits ? timeReader(time, to) : undefined
  }
  if (meaning === 'DECIMAL' && to.kind === 'DECIMAL')
    return chain(decimalReader(from), decimalCheck(to))
  const isText = to.kind === 'STRING' && (time === undefined || from.type === 'struct')
  // An open enum of Protobuf can be a number.
  if (isText && (from.type === 'string' || from.type === 'uint64')) return String
  const readText = isText ? textReader(from) : undefined
  const own = scalarType(from)
  if (readText !== undefined || own === undefined) return readText
  if (own.kind !== to.kind) return chain(scalarReader(from, own), widen(own, to))
  if (from.type === 'bytes') return (bytes: Uint8Array) => Buffer.from(bytes)
  return from.type === 'uint64' ? fromUnsigned : from.type === 'int64' ? toLong : same
}

function timeReader(time: TimeType, to: SqlType): Read {
  const check = wholeNumberCheck(to)
  const unit = unitOf(to)
  const isFiner = UNIT_NANOS[time.unit] < UNIT_NANOS.millis
  const rounding = new Rounding()
  return (plain) => {
    const count = check(Number(readTime(time, plain, unit)))
    if (isFiner && !rounding.isAllowed && readNanos(time, plain) % UNIT_NANOS.millis !== 0n)
      rounding.check(FINE_TIME)
    return count
  }
}

function fromUnsigned(plain: bigint): Long {
  return plain < 2n ** 63n
    ? toLong(plain)
    : fail('the number exceeds BIGINT: declare the column as DECIMAL(20, 0)')
}

function chain<T>(first: Write | undefined, second: ((value: never) => T) | undefined) {
  return first && second && ((value: never): T => second(first(value) as never))
}

function widen(from: SqlType, to: SqlType): Read | undefined {
  if (from.kind === 'INTEGER' && to.kind === 'DOUBLE') return same
  if (WHOLE_KINDS.includes(from.kind) && WHOLE_KINDS.includes(to.kind)) return wholeNumberCheck(to)
  return to.kind === 'STRING' && PRINTED_KINDS.includes(from.kind) ? scalarPrinter(from) : undefined
}

/** Asks for values that `printJson` takes. */
interface JsonForm {
  /** The value of a field that is NULL or has no column. */
  readonly absent: null | undefined
}

export function columnWriter(
  from: SqlType,
  place: DataType,
  json?: JsonForm,
): (value: Value) => unknown {
  const loose = json && looseJsonType(place)
  const to = loose === undefined ? place : toDataType(loose)
  const write =
    presentWriter(from, to, json) ??
    (() => fail(`expected ${describe(to)}, not ${printType(from)}`))
  return (value) => (value === null ? null : write(value as never))
}

function presentWriter(from: SqlType, to: DataType, json?: JsonForm): Write | undefined {
  if (from.kind === 'STRUCT')
    return 'fields' in to ? structWriter(from.fields, to, json) : undefined
  if (from.kind === 'MAP') return to.type === 'map' ? mapWriter(from, to, json) : undefined
  const items = itemsOf(to)
  if (from.kind === 'ARRAY' && items !== undefined) {
    const write = columnWriter(from.item, items, json)
    return (list: Row) => list.map(write)
  }
  const wrapped = unwrap(to)
  const write = scalarWriter(from, wrapped ?? to)
  if (wrapped !== undefined) return chain(write, (value) => ({ value }))
  return json === undefined ? write : chain(write, (stored) => spellNumber(to, stored))
}

/** A key has to have the bytes that the JSON format gives it. */
function spellNumber({ type }: DataType, stored: unknown): unknown {
  if (stored instanceof Decimal) return rawJson(stored.toString())
  const isDouble = type.startsWith('float') && Number.isFinite(stored)
  return isDouble ? rawJson(javaDouble(stored as number)) : stored
}

function mapWriter(from: SqlType & { kind: 'MAP' }, to: MapType, json?: JsonForm): Write {
  const writeKey = columnWriter(from.key, keysOf(to), json)
  const write = columnWriter(from.value, to.values, json)
  if (to.entry !== undefined)
    return (map: ReadonlyMap<Value, Value>) =>
      Array.from(map, ([key, value]) => ({ key: writeKey(key), value: write(value) }))
  return (map: ReadonlyMap<Value, Value>) =>
    Object.fromEntries(
      Array.from(map, ([key, value]) => [
        writeKey(key) ?? fail('a key of the map is NULL'),
        write(value),
      ]),
    )
}

/** A field that is undefined gets its default, or is an error. */
function structWriter(
  columns: readonly Field[],
  to: StructType | UnionType,
  json?: JsonForm,
): Write {
  const places = findMembers(columns, to)
  const lost = places.findIndex(
    (place, index) => place === undefined || places.indexOf(place) < index,
  )
  if (lost >= 0) return () => fail(`the schema has no field for ${columns[lost]!.name}`)
  const oneofs = places.flatMap((place) => (place?.isOneof === true ? place.oneof : []))
  const twice = places.find((place) => place?.isOneof !== true && oneofs.includes(place?.oneof))
  if (twice !== undefined)
    return () => fail(`declare either the oneof ${twice.oneof} or its member ${twice.name}`)
  const targets = places.map((place, index) => {
    const { name, schema, isOneof = false } = place!
    const absent = json === undefined && schema.optional ? null : json?.absent
    return { name, isOneof, absent, write: columnWriter(columns[index]!.type, schema, json) }
  })
  // A copy of this template has every name as its own property, even `__proto__`.
  const template: Plain = Object.fromEntries(to.fields.map(({ name }) => [name, json?.absent]))
  function writeFields(row: Row): Plain {
    const plain = { ...template }
    targets.forEach(({ name, isOneof, absent, write }, index) => {
      try {
        const value = write(row[index] ?? null)
        if (isOneof) Object.assign(plain, value)
        else plain[name] = value ?? absent
      } catch (error) {
        throw within(error, name)
      }
    })
    return plain
  }
  return to.type === 'union' ? (row: Row) => chooseBranch(writeFields(row)) : writeFields
}

function chooseBranch(branches: Plain): unknown {
  const [chosen, rival] = Object.entries(branches).filter(([, value]) => value !== undefined)
  if (rival !== undefined) fail('a union can only have one of its fields')
  return chosen === undefined ? null : { $type: chosen[0], [chosen[0]]: chosen[1] }
}

function scalarWriter(from: SqlType, to: DataType): Write | undefined {
  const isMeant = meaningOf(to) === from.kind
  const own = scalarType(to)
  const time = timeTypeOf(to)
  if (time !== undefined && TIME_KINDS.includes(from.kind)) {
    if (!isMeant) return undefined
    if (time.unit === unitOf(from) && to.type.startsWith('int')) return same
    return (count: number) => storeNanos(to, time, BigInt(count) * UNIT_NANOS[unitOf(from)])
  }
  if (isMeant && from.kind === 'DECIMAL') {
    if (to.type === 'uint64')
      return chain(
        decimalCheck({ ...from, precision: 20, scale: 0 }),
        (whole: Decimal) => whole.unscaled,
      )
    return decimalWriter(to)
  }
  if (isMeant && to.type === 'bytes')
    return (uuid: string) => Buffer.from(uuid.replaceAll('-', ''), 'hex')
  if (own === undefined) return undefined
  return own.kind === from.kind ? same : chain(widen(from, own), scalarWriter(own, to))
}
