// The SQL type of a schema. It is the one that ksqlDB infers through Kafka Connect's types, so that
// its statements work unchanged: a time that is finer than SQL's stays the number or string that
// stores it. A column may be declared with the logical type instead.
import type { Schema } from '@samsa/schema'
import { dataTypeOf, groupFields, unwrap } from '@samsa/schema/types'
import type { Member } from '@samsa/schema/types'
import { fail } from '@samsa/values/errors'
import {
  DEFAULT_PRECISION,
  fieldReader,
  logicalNames,
  logicalTypeOf,
  TypeWalk,
} from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import {
  BIGINT,
  BOOLEAN,
  BYTES,
  DATE,
  DOUBLE,
  INTEGER,
  isSameType,
  STRING,
  TIME,
  TIMESTAMP,
} from '../../types/sql-type.ts'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { avroFieldName } from '../features.ts'

const SCALARS: Partial<Record<DataType['type'], SqlType>> = {
  boolean: BOOLEAN,
  int8: INTEGER,
  int16: INTEGER,
  int32: INTEGER,
  int64: BIGINT,
  uint32: BIGINT,
  uint64: BIGINT,
  float32: DOUBLE,
  float64: DOUBLE,
  string: STRING,
  bytes: BYTES,
  any: STRING,
}
const TIMES = { date: DATE, time: TIME, timestamp: TIMESTAMP }
/** For a `numeric` without a scale. PostgreSQL gives a quotient up to 20 digits after the point. */
const ANY_DECIMAL: SqlType = { kind: 'DECIMAL', precision: DEFAULT_PRECISION, scale: 20 }
const JSON_OBJECT: SqlType = { kind: 'MAP', key: STRING, value: STRING }

/** The names are as they are written. `message` is for Protobuf. */
export function schemaSqlType(schema: Schema, message: string | undefined): SqlType {
  const options = { isJson: schema.type === 'JSON', isMessage: schema.type === 'PROTOBUF' }
  return toSqlType(dataTypeOf(schema, message), options) ?? fail('SQL has no type for this schema')
}

interface Inference {
  readonly isJson?: boolean
  readonly isMessage?: boolean
  /** Which times and decimals get the type that they mean, where ksqlDB takes what stores them. */
  readonly meaning?: 'exact' | 'all'
}

function meantType(type: DataType, meaning: Inference['meaning']): SqlType | undefined {
  const logical = meaning && logicalTypeOf(type)
  if (logical === undefined) return undefined
  if (logical.kind === 'decimal') return scalarType(type) ?? ANY_DECIMAL
  if (!('unit' in logical) || logical.kind === 'duration') return undefined
  if (logical.kind === 'time' && logical.isZoned === true) return undefined
  const isExact = logical.kind === 'date' || logical.unit === 'millis'
  return isExact || meaning === 'all' ? TIMES[logical.kind] : undefined
}

export function toSqlType(root: DataType, inference: Inference): SqlType | undefined {
  const { isJson = false, isMessage = false, meaning } = inference
  const walk = new TypeWalk()

  /** SQL has no recursive types. Their inner uses are left out, or a STRING that holds JSON. */
  function convert(type: DataType): SqlType | undefined {
    const visit = () =>
      (isJson ? looseJsonType(type) : undefined) ??
      meantType(unwrap(type) ?? type, meaning) ??
      scalarType(unwrap(type) ?? type) ??
      convertNested(type)
    return walk.enter(type, visit) ?? (isJson ? STRING : undefined)
  }

  function convertNested(type: DataType): SqlType | undefined {
    const items = type.type === 'array' || isJson ? itemsOf(type) : undefined
    if (items !== undefined) {
      const item = convert(items)
      return item && { kind: 'ARRAY', item }
    }
    if (type.type === 'map') {
      const value = convert(type.values)
      return value && { kind: 'MAP', key: STRING, value }
    }
    if (!('fields' in type)) return undefined
    const fields = groupFields(type).flatMap((member) => {
      const converted = convert(member.schema)
      return converted === undefined ? [] : { name: member.name, type: converted }
    })
    const lacksBranch = type.type === 'union' && fields.length < type.fields.length
    return lacksBranch ? undefined : { kind: 'STRUCT', fields }
  }

  return isMessage ? convertNested(root) : convert(root)
}

/** The type for JSON that can be of several types, or an object with any members. */
export function looseJsonType(type: DataType): SqlType | undefined {
  if (type.type === 'union') return STRING
  if (type.type === 'any') return type.isObject === true ? JSON_OBJECT : STRING
  return type.type === 'struct' && type.fields.length === 0 ? JSON_OBJECT : undefined
}

/** Undefined for what is nested in SQL too. */
export function scalarType(type: DataType): SqlType | undefined {
  const logical = logicalTypeOf(type)
  const isMessage = type.type === 'struct' && type.logical !== undefined
  if (logical?.kind === 'decimal' && (isMessage || logical.scale !== undefined))
    return {
      kind: 'DECIMAL',
      precision: logical.precision ?? DEFAULT_PRECISION,
      scale: logical.scale ?? 0,
    }
  if (logical === undefined || !('unit' in logical) || logical.kind === 'duration')
    return SCALARS[type.type]
  const { kind, unit, isZoned } = logical
  const isAvros = type.logical !== undefined && type.type !== 'string'
  const fitsConnect =
    kind === 'date' || (unit === 'millis' && (kind === 'time' || isZoned === true))
  const isInConnect = isMessage || type.name === logicalNames[kind] || (isAvros && fitsConnect)
  return isInConnect ? TIMES[kind] : SCALARS[type.type]
}

/** The items of what is stored as a list. */
export function itemsOf(type: DataType): DataType | undefined {
  return type.type === 'array' ? type.items : type.type === 'map' ? type.entry : undefined
}

/** A column belongs to the field with its name, or else to one that has it in upper case. */
export function findField<T extends { readonly name: string }>(
  column: Field,
  fields: readonly T[],
): T | undefined {
  const spellings = [column.name, avroFieldName(column.name)]
  return (
    fields.find(({ name }) => name === column.name) ??
    fields.find(({ name }) => name === spellings[1] || spellings.includes(name.toUpperCase()))
  )
}

/**
 * The place of each column. A compatible version of a schema can move a field into a oneof, or
 * change a oneof's number. So its members are also found by their own names, and the number
 * is optional.
 */
export function findMembers(columns: readonly Field[], type: DataType): (Member | undefined)[] {
  if (!('fields' in type)) return []
  const members: Member[] = [
    ...groupFields(type),
    ...type.fields.map((field) => ({ ...field, pick: fieldReader(field) })),
  ]
  const stem = ({ name }: Field | Member) => name.replace(/_\d+$/, '').toUpperCase()
  const findOneof = (column: Field) =>
    members.find((member) => member.isOneof === true && stem(member) === stem(column))
  return columns.map(
    (column) =>
      findField(column, members) ?? (column.type.kind === 'STRUCT' ? findOneof(column) : undefined),
  )
}

/** Whether a schema's type has a place for each part of the values of `type`. */
export function hasPlaceFor(place: DataType, type: SqlType, isJson: boolean): boolean {
  const loose = isJson ? looseJsonType(place) : undefined
  if (loose !== undefined) return isSameType(loose, type)
  const fits = (inner: DataType | undefined, part: SqlType): boolean =>
    inner !== undefined && hasPlaceFor(inner, part, isJson)
  if (type.kind === 'STRUCT') {
    const members = findMembers(type.fields, place)
    return type.fields.every((column, index) => fits(members[index]?.schema, column.type))
  }
  if (type.kind === 'ARRAY') return fits(itemsOf(place), type.item)
  if (type.kind === 'MAP')
    return place.type === 'map' && fits(keysOf(place), type.key) && fits(place.values, type.value)
  const single = unwrap(place) ?? place
  const inferred = scalarType(single)
  if (inferred?.kind === type.kind) return isSameType(inferred, type)
  return meaningOf(single) === type.kind
}

/** The kind of column that the values of a type mean, whatever stores them. */
export function meaningOf(type: DataType): string | undefined {
  const kind = type.type === 'uint64' ? 'decimal' : logicalTypeOf(type)?.kind
  return kind === 'uuid' ? 'STRING' : kind === 'duration' ? 'TIME' : kind?.toUpperCase()
}

/** The keys of a decoded object are text. */
export function keysOf({ entry, keys }: DataType & { type: 'map' }): DataType {
  return entry === undefined ? { type: 'string', optional: false } : keys
}
