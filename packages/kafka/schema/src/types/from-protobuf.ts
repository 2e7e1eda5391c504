import type { DataField, DataType, LogicalType, ScalarType, StructType } from '@samsa/values/types'
import { fieldParameters } from '../protobuf/field-parameters.ts'
import type { ProtoField, ProtoMessage, ProtoScalar } from '../protobuf/types.ts'
import { NULLS_OF } from './to-protobuf.ts'
import type { Prefix } from './to-protobuf.ts'

type Params = ReadonlyMap<string, string>

const WRAPPER = /^google\.protobuf\.(U?Int(32|64)|Float|Double|Bool|String|Bytes)Value$/

const SCALARS: Readonly<Record<ProtoScalar, ScalarType['type']>> = {
  double: 'float64',
  float: 'float32',
  int32: 'int32',
  sint32: 'int32',
  sfixed32: 'int32',
  uint32: 'uint32',
  fixed32: 'uint32',
  int64: 'int64',
  sint64: 'int64',
  sfixed64: 'int64',
  uint64: 'uint64',
  fixed64: 'uint64',
  bool: 'boolean',
  string: 'string',
  bytes: 'bytes',
}

const LOGICAL_TYPES = new Map<string, LogicalType>([
  ['confluent.type.Decimal', { kind: 'decimal' }],
  ['google.protobuf.Timestamp', { kind: 'timestamp', unit: 'nanos', isZoned: true }],
  ['google.protobuf.Duration', { kind: 'duration', unit: 'nanos' }],
  ['google.type.Date', { kind: 'date', unit: 'days' }],
  ['google.type.TimeOfDay', { kind: 'time', unit: 'nanos' }],
])

/** The fields of the messages that a walk has met. */
type Seen = Map<ProtoMessage, DataField[]>

export function fromMessage(message: ProtoMessage, seen: Seen = new Map()): StructType {
  const { name } = message
  return {
    type: 'struct',
    optional: false,
    name,
    formatName: name,
    logical: LOGICAL_TYPES.get(name),
    isWrapper: WRAPPER.test(name),
    fields: fieldsOf(message, seen),
  }
}

function fieldsOf(message: ProtoMessage, seen: Seen): DataField[] {
  const known = seen.get(message)
  if (known !== undefined) return known
  const fields: DataField[] = []
  seen.set(message, fields)
  const nullsFields = new Map(
    message.fields.map((field) => [fieldParameters(field).get(NULLS_OF), field.name]),
  )
  for (const field of message.fields) {
    const { name, oneof } = field
    const params = fieldParameters(field)
    if (params.has(NULLS_OF)) continue
    const schema = fromField(field, params, nullsFields.has(name), seen)
    fields.push({ name, schema, oneof, nullsField: nullsFields.get(name) })
  }
  return fields
}

function fromField(
  { type, cardinality, mapKey }: ProtoField,
  params: Params,
  hasNulls: boolean,
  seen: Seen,
): DataType {
  const single = fromType(type, params, seen)
  if (mapKey !== undefined)
    return { type: 'map', optional: true, keys: fromType(mapKey, new Map(), seen), values: single }
  if (cardinality !== 'repeated')
    return { ...single, optional: single.type === 'struct' || cardinality === 'optional' }
  const list = { type: 'array', optional: true, items: { ...single, optional: hasNulls } } as const
  return annotate(asMap(single) ?? list, params, 'connect.repeated.')
}

/** Connect writes a map as repeated entries. */
function asMap(entry: DataType): DataType | undefined {
  if (entry.type !== 'struct' || entry.formatName?.endsWith('Entry') !== true) return undefined
  if (entry.fields.map(({ name }) => name).join() !== 'key,value') return undefined
  const keys = { ...entry.fields[0]!.schema, optional: false }
  return { type: 'map', optional: true, keys, values: entry.fields[1]!.schema, entry }
}

function fromType(type: ProtoField['type'], params: Params, seen: Seen): DataType {
  if (typeof type === 'string') {
    const narrower = SCALARS[type] === 'int32' ? params.get('connect.type') : undefined
    const scalar = narrower === 'int8' || narrower === 'int16' ? narrower : SCALARS[type]
    return annotate({ type: scalar, optional: false }, params)
  }
  if (type.kind === 'enum')
    return annotate(
      { type: 'string', optional: false, name: type.name, formatName: type.name },
      params,
    )
  const struct = fromMessage(type, seen)
  const wrapped = struct.isWrapper === true ? type.fields[0]?.type : undefined
  if (typeof wrapped === 'string')
    return { ...struct, fields: [{ name: 'value', schema: fromType(wrapped, params, seen) }] }
  if (struct.logical?.kind !== 'decimal') return annotate(struct, params)
  const number = (key: string) => (params.has(key) ? Number(params.get(key)) : undefined)
  const logical = { ...struct.logical, precision: number('precision'), scale: number('scale') }
  return annotate({ ...struct, logical }, params)
}

/** Adds what `protobufSchemaText` has written into the option `(confluent.field_meta)`. */
function annotate(type: DataType, params: Params, prefix: Prefix = 'connect.'): DataType {
  const start = `${prefix}parameters.`
  const parameters = [...params].flatMap(([key, value]) =>
    key.startsWith(start) ? [[key.slice(start.length), value]] : [],
  )
  const version = params.get(`${prefix}version`)
  return {
    ...type,
    name: params.get(`${prefix}name`) ?? type.name,
    version: version === undefined ? undefined : Number(version),
    parameters: parameters.length === 0 ? undefined : Object.fromEntries(parameters),
    defaultText: params.get(`${prefix}default`),
  }
}
