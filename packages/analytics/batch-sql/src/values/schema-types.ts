// The SQL types of schemas. A type that contains itself is JSON from its second level on.
import type { AvroType, ProtoField, ProtoMessage, ProtoScalar, Schema, Shape } from '@samsa/schema'
import { MAX_DEPTH, MAX_PRECISION, merged, buildStruct } from './column-type.ts'
import type { ColumnType } from './column-type.ts'
import { inferredType } from './json.ts'
import { schemas } from './schema-package.ts'

const AVRO_TYPES = {
  null: 'unknown',
  boolean: 'boolean',
  int: 'int',
  long: 'long',
  float: 'float',
  double: 'double',
  bytes: 'bytes',
  fixed: 'bytes',
  string: 'string',
  enum: 'string',
} as const

const AVRO_LOGICAL_TYPES: ReadonlyMap<string, ColumnType> = new Map<string, ColumnType>([
  ['int date', 'date'],
  ['int time-millis', 'time'],
  ['long time-micros', 'time'],
  ['long timestamp-millis', 'timestamptz'],
  ['long timestamp-micros', 'timestamptz'],
  ['long timestamp-nanos', 'timestamp_ns'],
  ['long local-timestamp-millis', 'timestamp'],
  ['long local-timestamp-micros', 'timestamp'],
  ['long local-timestamp-nanos', 'timestamp_ns'],
  ['string uuid', 'uuid'],
  ['bytes big-decimal', 'string'],
])

const UNSIGNED_LONG: ColumnType = { kind: 'decimal', precision: 20, scale: 0 }
const PROTOBUF_TYPES: Readonly<Record<ProtoScalar, ColumnType>> = {
  double: 'double',
  float: 'float',
  int32: 'int',
  sint32: 'int',
  sfixed32: 'int',
  uint32: 'long',
  fixed32: 'long',
  int64: 'long',
  sint64: 'long',
  sfixed64: 'long',
  uint64: UNSIGNED_LONG,
  fixed64: UNSIGNED_LONG,
  bool: 'boolean',
  string: 'string',
  bytes: 'bytes',
}

const PROTOBUF_MESSAGES: ReadonlyMap<string, ColumnType> = new Map<string, ColumnType>([
  ['google.protobuf.Timestamp', 'timestamptz'],
  ['google.type.Date', 'date'],
  // Each value has a scale of its own.
  ['confluent.type.Decimal', { kind: 'decimal', precision: MAX_PRECISION, scale: 9 }],
])

export function typeOfSchema(schema: Schema, message: string | undefined): ColumnType {
  if (schema.type === 'AVRO') return ofAvro(schema.root, [])
  return schema.type === 'JSON'
    ? ofShape(schemas().buildShape(schema), [])
    : ofMessage(schemas().findMessage(schema, message).message, [])
}

const isTooDeep = (node: object, parents: readonly object[]): boolean =>
  parents.length >= 2 * MAX_DEPTH || parents.includes(node)

function ofAvro(type: AvroType, parents: readonly AvroType[]): ColumnType {
  if (isTooDeep(type, parents)) return 'json'
  const inner = (child: AvroType): ColumnType => ofAvro(child, [...parents, type])
  if (type.kind === 'union') {
    const isTagged = type.branches.filter(({ kind }) => kind === 'record').length > 1
    return type.branches
      .map(inner)
      .reduce(merged, isTagged ? buildStruct([['$type', 'string']]) : 'unknown')
  }
  if (type.kind === 'record')
    return buildStruct(type.fields.map((field) => [field.name, inner(field.type)]))
  if (type.kind === 'array') return { kind: 'list', items: inner(type.items) }
  if (type.kind === 'map') return { kind: 'map', values: inner(type.values) }
  const [logicalType, precision, scale] = ['logicalType', 'precision', 'scale'].map((name) =>
    schemas().plainJson(type.properties.get(name) ?? null),
  )
  const logical = AVRO_LOGICAL_TYPES.get(`${type.kind} ${String(logicalType)}`)
  if (logical !== undefined || schemas().createConversion(type) === undefined)
    return logical ?? AVRO_TYPES[type.kind]
  if (logicalType !== 'decimal')
    return logicalType === 'uuid' ? 'uuid' : inferredType({ months: 0, days: 0, milliseconds: 0 })
  return Number(scale) > MAX_PRECISION
    ? 'string'
    : {
        kind: 'decimal',
        precision: Math.min(Number(precision), MAX_PRECISION),
        scale: Number(scale),
      }
}

function ofMessage(message: ProtoMessage, parents: readonly ProtoMessage[]): ColumnType {
  if (isTooDeep(message, parents)) return 'json'
  const ofField = ({ type, cardinality }: ProtoField): ColumnType => {
    const single =
      typeof type === 'string'
        ? PROTOBUF_TYPES[type]
        : type.kind === 'enum'
          ? 'string'
          : ofMessage(type, [...parents, message])
    return cardinality === 'map'
      ? { kind: 'map', values: single }
      : cardinality === 'repeated'
        ? { kind: 'list', items: single }
        : single
  }
  return (
    PROTOBUF_MESSAGES.get(message.name) ??
    buildStruct(message.fields.map((field) => [field.name, ofField(field)]))
  )
}

/** `unknown` where the schema allows everything. */
function ofShape(shape: Shape, parents: readonly Shape[]): ColumnType {
  if (isTooDeep(shape, parents)) return 'json'
  const inner = (child: Shape | undefined): ColumnType =>
    child === undefined ? 'unknown' : ofShape(child, [...parents, shape])
  switch (shape.kind) {
    case 'ref':
      return inner(shape.target())
    case 'boolean':
      return 'boolean'
    case 'number':
      return shape.integer ? 'long' : 'double'
    case 'string': {
      const format = shape.node instanceof Map ? shape.node.get('format') : undefined
      return format === 'date-time'
        ? 'timestamptz'
        : format === 'date' || format === 'uuid'
          ? format
          : 'string'
    }
    case 'enum':
    case 'const':
      return shape.values
        .map((value) => inferredType(schemas().plainJson(value)))
        .reduce(merged, 'unknown')
    case 'array':
      return { kind: 'list', items: [...shape.tuple, shape.items].map(inner).reduce(merged) }
    case 'object': {
      const values = shape.properties.size === 0 ? inner(shape.additional) : 'unknown'
      return values === 'unknown'
        ? buildStruct(Array.from(shape.properties, ([name, child]) => [name, inner(child)]))
        : { kind: 'map', values }
    }
    case 'allOf':
    case 'anyOf':
    case 'oneOf':
      return shape.members.map(inner).reduce(merged, 'unknown')
    default:
      return 'unknown'
  }
}
