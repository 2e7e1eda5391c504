import type { DataField, DataType } from '@samsa/values/types'
import { avroLogicalType } from '../avro/logical-types.ts'
import type { AvroField, AvroRecord, AvroType, AvroUnion } from '../avro/types.ts'
import { printJson } from '../json-text.ts'
import { simpleName } from '../names.ts'
import type { AvroSchema } from '../schema.ts'
import { attribute } from './attributes.ts'
import { avroNames } from './to-avro.ts'

const SCALARS = {
  null: 'null',
  boolean: 'boolean',
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  bytes: 'bytes',
  fixed: 'bytes',
  string: 'string',
  enum: 'string',
} as const

/** The fields of the records that a walk has met. */
type Seen = Map<AvroRecord, DataField[]>

export function fromAvro(type: AvroType, seen: Seen = new Map()): DataType {
  if (type.kind === 'union') return fromUnion(type, seen)
  const formatName = 'name' in type ? type.name : undefined
  const ownName = formatName?.startsWith(avroNames.unnamed) === true ? undefined : formatName
  const annotations = {
    optional: type.kind === 'null',
    formatName,
    name: attribute(type, 'connect.name') ?? ownName,
    version: attribute(type, 'connect.version'),
    doc: attribute(type, 'connect.doc'),
    parameters: attribute(type, 'connect.parameters'),
  }
  if (type.kind === 'record')
    return { type: 'struct', ...annotations, fields: fieldsOf(type, seen) }
  if (type.kind === 'map') {
    const keys = { type: 'string', optional: false } as const
    return { type: 'map', ...annotations, keys, values: fromAvro(type.values, seen) }
  }
  if (type.kind === 'array') {
    const items = fromAvro(type.items, seen)
    const [key, value, other] = items.type === 'struct' && isEntry(type.items) ? items.fields : []
    const isMap = key?.name === 'key' && value?.name === 'value' && other === undefined
    return isMap && items.type === 'struct'
      ? { type: 'map', ...annotations, keys: key.schema, values: value.schema, entry: items }
      : { type: 'array', ...annotations, items }
  }
  const narrower = type.kind === 'int' ? attribute(type, 'connect.type') : undefined
  const size = type.kind === 'fixed' ? type.size : undefined
  const scalar = narrower === 'int8' || narrower === 'int16' ? narrower : SCALARS[type.kind]
  return scalar === 'null'
    ? { type: scalar, ...annotations }
    : { type: scalar, ...annotations, size, logical: avroLogicalType(type) }
}

function fieldsOf(record: AvroRecord, seen: Seen): DataField[] {
  const known = seen.get(record)
  if (known !== undefined) return known
  const fields: DataField[] = []
  seen.set(record, fields)
  for (const { name, type, default: given } of record.fields) {
    const defaultText = given === undefined ? undefined : printJson(given)
    fields.push({ name, schema: { ...fromAvro(type, seen), defaultText } })
  }
  return fields
}

/** Connect writes a map as a list of entries if its keys may be null or are no strings. */
function isEntry(type: AvroType): boolean {
  if (type.kind !== 'record') return false
  return (
    type.name.startsWith(avroNames.mapEntry) ||
    attribute(type, 'connect.internal.type') === 'MapEntry'
  )
}

const choicesOf = ({ branches }: AvroUnion): AvroType[] =>
  branches.filter(({ kind }) => kind !== 'null')

function fromUnion(union: AvroUnion, seen: Seen): DataType {
  const fields = choicesOf(union).map((branch) => ({
    name: fieldName(branch, union),
    schema: fromAvro(branch, seen),
  }))
  const optional = fields.length < union.branches.length
  if (fields.length > 1) return { type: 'union', name: avroNames.union, optional, fields }
  return { ...(fields[0]?.schema ?? { type: 'null' }), optional }
}

/** The simple name of the type, unless another branch has that too. */
function fieldName(branch: AvroType, { branches }: AvroUnion): string {
  const simple = (type: AvroType): string => ('name' in type ? simpleName(type.name) : type.kind)
  const isShared = branches.some((other) => other !== branch && simple(other) === simple(branch))
  return isShared && 'name' in branch ? branch.name.replaceAll('.', '_') : simple(branch)
}

/**
 * A schema for the codecs in which a union's value is `{ $type: branch, [branch]: value }`. A
 * decoded value does not show whether it was an int or a double. A record of one field has the same
 * bytes as that field, and shows it.
 */
export function withNamedBranches(schema: AvroSchema): AvroSchema {
  const copies = new Map<AvroType, AvroRecord>()

  function copy(type: AvroType): AvroType {
    if (type.kind === 'array') return { ...type, items: copy(type.items) }
    if (type.kind === 'map') return { ...type, values: copy(type.values) }
    if (type.kind === 'union')
      return { ...type, branches: type.branches.map((branch) => copyBranch(branch, type)) }
    if (type.kind === 'record' && !copies.has(type)) {
      const fields: AvroField[] = []
      copies.set(type, { ...type, fields })
      for (const field of type.fields) fields.push({ ...field, type: copy(field.type) })
    }
    return copies.get(type) ?? type
  }

  function copyBranch(branch: AvroType, union: AvroUnion): AvroType {
    if (branch.kind === 'null' || choicesOf(union).length === 1) return copy(branch)
    const named = {
      name: fieldName(branch, union),
      aliases: [],
      doc: undefined,
      properties: new Map(),
    }
    const field: AvroField = { ...named, type: copy(branch), default: undefined, order: 'ignore' }
    return { ...named, kind: 'record', isError: false, fields: [field] }
  }

  return { ...schema, root: copy(schema.root) }
}
