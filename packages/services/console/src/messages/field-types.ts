// A decoded value does not tell a decimal from a string, or an int from a double. Its schema does.
import { allReferences, createConversion, findMessage } from '@samsa/schema'
import type { AvroType, ProtoField, Schema } from '@samsa/schema'
import { isPlainObject, mapValues } from '@samsa/stdx'

export type FieldKind = 'int' | 'float' | 'decimal' | 'micros' | 'nanos'
type Convert = (kind: FieldKind, value: unknown) => unknown

/** The fields of one type of value. */
export interface FieldMapper {
  /** Returns a copy of a value in which the fields of these kinds are converted. */
  map(data: unknown, convert: Convert): unknown
  /** Returns a decoded value as the console shows it. */
  display(data: unknown): unknown
}

const PROTO_INT = /^(u|s)?(int|fixed)32$/

/** Undefined for JSON Schema, whose numbers have no types. */
export function fieldsOfSchema(schema: Schema, messageName?: string): FieldMapper | undefined {
  if (schema.type === 'JSON') return undefined
  const map: FieldMapper['map'] =
    schema.type === 'AVRO'
      ? mapAvro.bind(undefined, schema.root)
      : mapProtobuf.bind(undefined, findMessage(schema, messageName).message)
  // Most schemas have no such field, and a search would copy each record for nothing.
  const changesDisplay = [schema, ...allReferences(schema.references).values()].some(({ text }) =>
    /float|-(micro|nano)s|FloatValue/.test(text),
  )
  return { map, display: (data) => (changesDisplay ? map(data, forDisplay) : data) }
}

/** For the values of an Avro container. */
export function fieldsOfList(item: FieldMapper): FieldMapper {
  const items = (data: unknown): unknown[] => (Array.isArray(data) ? data : [])
  return {
    map: (data, convert) => items(data).map((value) => item.map(value, convert)),
    display: (data) => items(data).map((value) => item.display(value)),
  }
}

/** A fine timestamp becomes ISO 8601, and a float gets the digits that were written. */
function forDisplay(kind: FieldKind, value: unknown): unknown {
  if (kind === 'float' && typeof value === 'number') return shortestFloat(value)
  if (kind === 'micros' && typeof value === 'bigint') return fineTimeText(value, 3)
  return kind === 'nanos' && typeof value === 'bigint' ? fineTimeText(value, 6) : value
}

function mapAvro(type: AvroType, data: unknown, convert: Convert): unknown {
  if (data === null) return null
  if (type.kind === 'union') {
    const [branch, rival] = type.branches.filter((candidate) => holds(candidate, data))
    return branch && !rival ? mapAvro(branch, data, convert) : data
  }
  if (type.kind === 'array' && Array.isArray(data))
    return data.map((item) => mapAvro(type.items, item, convert))
  if (type.kind === 'map' && isPlainObject(data))
    return mapValues(data, (item) => mapAvro(type.values, item, convert))
  if (type.kind === 'record' && isPlainObject(data)) {
    const record = { ...data }
    for (const { name, type: fieldType } of type.fields)
      if (Object.hasOwn(record, name)) record[name] = mapAvro(fieldType, record[name], convert)
    return record
  }
  const kind = avroKind(type)
  return kind === undefined ? data : convert(kind, data)
}

const kinds = new WeakMap<AvroType, FieldKind | undefined>()

function avroKind(type: AvroType): FieldKind | undefined {
  if (!kinds.has(type)) kinds.set(type, findAvroKind(type))
  return kinds.get(type)
}

function findAvroKind(type: AvroType): FieldKind | undefined {
  if (type.kind === 'union') return undefined
  if (createConversion(type) === undefined)
    return type.kind === 'int' || type.kind === 'float' ? type.kind : undefined
  const name = type.properties.get('logicalType')
  const kind = typeof name === 'string' ? name.replace(/.*-/, '') : ''
  return (['decimal', 'micros', 'nanos'] as const).find((candidate) => candidate === kind)
}

/** Whether a decoded or displayed value can be of this branch of a union. */
function holds(type: AvroType, data: unknown): boolean {
  if (Array.isArray(data)) return type.kind === 'array'
  if (isPlainObject(data)) {
    if (type.kind === 'record') return (data['$type'] ?? type.name) === type.name
    return type.kind === 'map' && !('$type' in data)
  }
  if (typeof data === 'number')
    return type.kind === 'int' ? Number.isInteger(data) : ['float', 'double'].includes(type.kind)
  if (typeof data === 'bigint') return type.kind === 'long'
  const isText = ['string', 'enum', 'decimal', 'micros', 'nanos'].includes(
    avroKind(type) ?? type.kind,
  )
  return typeof data === 'string' && isText
}

function mapProtobuf(type: ProtoField['type'], data: unknown, convert: Convert): unknown {
  if (type === 'float') return convert('float', data)
  if (typeof type === 'string') return PROTO_INT.test(type) ? convert('int', data) : data
  if (type.name === 'confluent.type.Decimal') return convert('decimal', data)
  if (typeof data === 'number' && type.kind === 'message')
    return mapProtobuf(type.fields[0]?.type ?? 'double', data, convert)
  if (type.kind === 'enum' || !isPlainObject(data)) return data
  const message = { ...data }
  for (const field of type.fields) {
    if (!Object.hasOwn(message, field.name)) continue
    const given = message[field.name]
    const map = (item: unknown): unknown => mapProtobuf(field.type, item, convert)
    if (Array.isArray(given)) message[field.name] = given.map(map)
    else if (field.cardinality === 'map' && isPlainObject(given))
      message[field.name] = mapValues(given, map)
    else message[field.name] = map(given)
  }
  return message
}

/** 0.1, and not 0.10000000149011612. Both are written as the same float. */
function shortestFloat(value: number): number {
  for (let digits = 6; digits <= 9 && value !== 0; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Math.fround(short) === value) return short
  }
  return value
}

/** `digits` is the number of digits below a millisecond. A time that is no date stays a number. */
function fineTimeText(units: bigint, digits: number): string | bigint {
  const unitsPerMs = 10n ** BigInt(digits)
  const fine = ((units % unitsPerMs) + unitsPerMs) % unitsPerMs
  const date = new Date(Number((units - fine) / unitsPerMs))
  if (Number.isNaN(date.getTime())) return units
  return date.toISOString().replace('Z', `${String(fine).padStart(digits, '0')}Z`)
}
