// A schema of the registry has an SQL type of its own. The columns of a source need not be that
// type: they can be fewer, wider, or in upper case. `adapter` converts between the two.
import { fail, within } from '@samsa/schema/values'
import type { Decimal } from '@samsa/values/decimal'
import { isSameType, printType } from '../../types/sql-type.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'
import type { Long, Row, Value } from '../../types/value.ts'
import { avroFieldName } from '../features.ts'
import { decimalCheck, scalarPrinter, wholeNumberCheck } from '../scalars.ts'

/** Converts between the values of `type` and those of `@samsa/schema`. Neither gets a null. */
export interface Mapping {
  readonly type: SqlType
  read(this: void, plain: never): Value
  write(this: void, value: never): unknown
}

export type Plain = Readonly<Record<string, unknown>>
type Convert = (value: Value) => Value

/** As in Kafka Connect, for a decimal whose schema states none. */
export const DEFAULT_PRECISION = 64

const WHOLE_KINDS = ['INTEGER', 'BIGINT', 'DATE', 'TIME', 'TIMESTAMP']
const PRINTED_KINDS = [...WHOLE_KINDS, 'BOOLEAN', 'DOUBLE', 'DECIMAL']
const same = <T>(value: T): T => value

export function unchanged(type: SqlType): Mapping {
  return { type, read: same, write: same }
}

export function readPlain({ read }: Mapping, plain: unknown): Value {
  return plain === null || plain === undefined ? null : read(plain as never)
}

export function writePlain({ write }: Mapping, value: Value | undefined): unknown {
  return value === null || value === undefined ? value : write(value as never)
}

export function arrayMapping(item: Mapping): Mapping {
  return {
    type: { kind: 'ARRAY', item: item.type },
    read: (items: readonly unknown[]) => items.map((plain) => readPlain(item, plain)),
    write: (items: Row) => items.map((value) => writePlain(item, value)),
  }
}

/** For a map that is an object. */
export function objectMapping(item: Mapping): Mapping {
  return {
    type: { kind: 'MAP', key: { kind: 'STRING' }, value: item.type },
    read: (plain: Plain) =>
      new Map(Object.entries(plain).map(([key, value]) => [key, readPlain(item, value)])),
    write: (map: ReadonlyMap<Value, Value>) =>
      Object.fromEntries(
        Array.from(map, ([key, value]) => [
          key ?? fail('a key of the map is NULL'),
          writePlain(item, value),
        ]),
      ),
  }
}

/** For a map that is a list of records with a key and a value. */
export function entriesMapping(key: Mapping, item: Mapping): Mapping {
  return {
    type: { kind: 'MAP', key: key.type, value: item.type },
    read: (entries: readonly Plain[]) =>
      new Map(
        entries.map((entry) => [readPlain(key, entry['key']), readPlain(item, entry['value'])]),
      ),
    write: (map: ReadonlyMap<Value, Value>) =>
      Array.from(map, (entry) => ({
        key: writePlain(key, entry[0]),
        value: writePlain(item, entry[1]),
      })),
  }
}

export function structMapping(members: readonly (readonly [string, Mapping])[]): Mapping {
  return {
    type: { kind: 'STRUCT', fields: members.map(([name, { type }]) => ({ name, type })) },
    read: (plain: Plain) =>
      members.map(([name, mapping]) =>
        Object.hasOwn(plain, name) ? readPlain(mapping, plain[name]) : null,
      ),
    write: (row: Row) =>
      Object.fromEntries(
        members.map(([name, mapping], index) => [name, writePlain(mapping, row[index])]),
      ),
  }
}

/** A schema can name a type many times, and so have a huge SQL type. This stops that early. */
const MAX_TYPES = 100_000

/** Walks the types of a schema. SQL has no recursive types, so their inner uses are left out. */
export class TypeWalk {
  readonly #path = new Set<unknown>()
  #count = 0

  enter<T>(type: unknown, visit: () => T): T | undefined {
    if (++this.#count > MAX_TYPES) fail(`the schema has more than ${MAX_TYPES} nested types`)
    if (this.#path.has(type)) return undefined
    this.#path.add(type)
    const result = visit()
    this.#path.delete(type)
    return result
  }
}

/**
 * Returns the conversion of a schema's values to a column's type (`read`) or back (`write`). It
 * throws for a value that would change. A field that is written without a column is undefined, so
 * that it gets its default.
 */
export function adapter(from: SqlType, to: SqlType, direction: 'read' | 'write'): Convert {
  const convert = presentAdapter(from, to, direction)
  return convert === same ? same : (value) => (value === null ? null : convert(value))
}

function presentAdapter(from: SqlType, to: SqlType, direction: 'read' | 'write'): Convert {
  if (from.kind === 'STRUCT' && to.kind === 'STRUCT')
    return structAdapter(from.fields, to.fields, direction)
  if (from.kind === 'ARRAY' && to.kind === 'ARRAY') {
    const item = adapter(from.item, to.item, direction)
    return item === same ? same : (items) => (items as Row).map(item)
  }
  if (from.kind === 'MAP' && to.kind === 'MAP') {
    const key = adapter(from.key, to.key, direction)
    const item = adapter(from.value, to.value, direction)
    if (key === same && item === same) return same
    return (map) =>
      new Map(Array.from(map as Map<Value, Value>, (entry) => [key(entry[0]), item(entry[1])]))
  }
  return (
    scalarAdapter(from, to) ?? (() => fail(`expected ${printType(to)}, not ${printType(from)}`))
  )
}

/** Whether a schema's type has a place for each part of the values of `type`. */
export function hasPlaceFor(schemaType: SqlType, type: SqlType): boolean {
  if (type.kind === 'STRUCT' && schemaType.kind === 'STRUCT')
    return type.fields.every((column) => {
      const field = schemaType.fields[findField(column, schemaType.fields)]
      return field !== undefined && hasPlaceFor(field.type, column.type)
    })
  if (type.kind === 'ARRAY' && schemaType.kind === 'ARRAY')
    return hasPlaceFor(schemaType.item, type.item)
  if (type.kind === 'MAP' && schemaType.kind === 'MAP')
    return hasPlaceFor(schemaType.key, type.key) && hasPlaceFor(schemaType.value, type.value)
  return isSameType(schemaType, type)
}

function scalarAdapter(from: SqlType, to: SqlType): Convert | undefined {
  if (from.kind === 'DECIMAL' && to.kind === 'DECIMAL') {
    const check = decimalCheck(to)
    return (value) => check(value as Decimal)
  }
  if (from.kind === to.kind || (from.kind === 'INTEGER' && to.kind === 'DOUBLE')) return same
  if (WHOLE_KINDS.includes(from.kind) && WHOLE_KINDS.includes(to.kind)) {
    const check = wholeNumberCheck(to)
    return (value) => check(value as Long)
  }
  return to.kind === 'STRING' && PRINTED_KINDS.includes(from.kind) ? scalarPrinter(from) : undefined
}

/** A column belongs to the field with its name, or else to one that has it in upper case. */
function findField(column: Field, fields: readonly Field[]): number {
  const exact = fields.findIndex(({ name }) => name === column.name)
  const spellings = [column.name, avroFieldName(column.name)]
  if (exact >= 0) return exact
  return fields.findIndex(
    ({ name }) => name === spellings[1] || spellings.includes(name.toUpperCase()),
  )
}

function structAdapter(
  from: readonly Field[],
  to: readonly Field[],
  direction: 'read' | 'write',
): Convert {
  const isRead = direction === 'read'
  const places = isRead ? [] : from.map((column) => findField(column, to))
  const sources = to.map((field, index) =>
    isRead ? findField(field, from) : places.indexOf(index),
  )
  const lost = from.find((_column, index) => !isRead && !sources.includes(index))
  if (lost !== undefined) return () => fail(`the schema has no field for ${lost.name}`)
  const converts = to.map(({ type }, index) =>
    adapter(from[sources[index]!]?.type ?? type, type, direction),
  )
  const isSame = (source: number, index: number) => source === index && converts[index] === same
  if (from.length === to.length && sources.every(isSame)) return same
  const missing = (isRead ? null : undefined) as Value
  return (row) =>
    sources.map((source, index) => {
      try {
        return source < 0 ? missing : converts[index]!((row as Row)[source] ?? null)
      } catch (error) {
        throw within(error, to[index]!.name)
      }
    })
}
