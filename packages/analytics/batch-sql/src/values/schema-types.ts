// The SQL types of schemas. A type that contains itself is JSON from its second level on.
import { unlessThrown } from '@samsa/stdx'
import { rawJson } from '@samsa/values'
import { logicalTypeOf, readBytes, textReader, TypeWalk, valueMapper } from '@samsa/values/types'
import type { Convert, DataType } from '@samsa/values/types'
import { buildStruct, MAX_DEPTH, MAX_PRECISION, merged } from './column-type.ts'
import type { ColumnType } from './column-type.ts'
import { inferredType } from './json.ts'

const SCALARS = {
  null: 'unknown',
  boolean: 'boolean',
  int8: 'int',
  int16: 'int',
  int32: 'int',
  uint32: 'long',
  int64: 'long',
  uint64: { kind: 'decimal', precision: 20, scale: 0 },
  float32: 'float',
  float64: 'double',
  string: 'string',
  bytes: 'bytes',
} as const

/** `unknown` where the schema allows everything. */
export function toColumnType(type: DataType, walk = new TypeWalk(), depth = 0): ColumnType {
  const inner = (child: DataType): ColumnType => toColumnType(child, walk, depth + 1)
  const visit = (): ColumnType => logicalColumn(type) ?? storedColumn(type, inner)
  return (depth < 2 * MAX_DEPTH ? walk.enter(type, visit) : undefined) ?? 'json'
}

function storedColumn(type: DataType, inner: (child: DataType) => ColumnType): ColumnType {
  switch (type.type) {
    case 'any':
      return type.isObject === true ? buildStruct([]) : 'unknown'
    case 'array':
      return { kind: 'list', items: inner(type.items) }
    case 'map': {
      const isList = type.entry !== undefined && type.keys.type !== 'string'
      if (isList) return { kind: 'list', items: inner(type.entry) }
      const values = inner(type.values)
      return values === 'unknown' ? buildStruct([]) : { kind: 'map', values }
    }
    case 'struct':
      if (type.isWrapper === true) return inner(type.fields[0]!.schema)
      return buildStruct(type.fields.map(({ name, schema }) => [name, inner(schema)]))
    case 'union': {
      const branches = type.fields.map(({ schema }) => schema)
      const records = branches.filter(
        (branch) => 'fields' in branch && branch.formatName !== undefined,
      )
      const tag = records.length > 1 ? buildStruct([['$type', 'string']]) : 'unknown'
      return branches.map(inner).reduce(merged, tag)
    }
    default:
      return SCALARS[type.type]
  }
}

function logicalColumn(type: DataType): ColumnType | undefined {
  const logical = logicalTypeOf(type)
  const isMessage = type.type === 'struct' && type.logical !== undefined
  switch (logical?.kind) {
    case 'decimal': {
      // If each value has its own scale, only text holds them all.
      const { precision = MAX_PRECISION, scale = isMessage ? 9 : Infinity } = logical
      if (scale > MAX_PRECISION) return 'string'
      const digits = Math.max(precision - Math.min(scale, 0), scale)
      return {
        kind: 'decimal',
        precision: Math.min(digits, MAX_PRECISION),
        scale: Math.max(scale, 0),
      }
    }
    case 'timestamp':
      if (logical.unit === 'nanos' && type.type === 'int64') return 'timestamp_ns'
      return logical.isZoned === true ? 'timestamptz' : 'timestamp'
    case 'time':
      return logical.isZoned === true ? undefined : 'time'
    case 'date':
    case 'uuid':
      return logical.kind
    case 'duration':
      return isMessage ? undefined : 'string'
    case 'interval':
      return type.type === 'bytes'
        ? inferredType({ months: 0, days: 0, milliseconds: 0 })
        : undefined
    default:
      return undefined
  }
}

/**
 * Returns what prepares decoded values for their cells, if they need that. A number or bytes that
 * only a name of Connect explains become text, which means the same under each version of a schema.
 */
export function cellValueMapper(
  root: DataType,
  isJson: boolean,
): ((value: unknown) => unknown) | undefined {
  function choose(type: DataType): Convert | undefined {
    if (type.type === 'struct' && type.isWrapper === true) {
      const convert = choose(type.fields[0]!.schema) ?? ((value) => value)
      return (wrapper) => convert((wrapper as { value?: unknown }).value ?? wrapper)
    }
    if (type.logical !== undefined && !isInvalidDecimal(type)) return undefined
    const read = textReader(type)
    if (!isJson) return read && ((value) => (typeof value === 'string' ? value : read(value)))
    const readJson = read ?? (type.type === 'bytes' ? readBytes : undefined)
    // What does not fit its type, such as a masked field, is left to its column.
    return (
      readJson &&
      ((value, digits) =>
        unlessThrown(() => readJson(digits === undefined ? value : rawJson(digits))) ?? value)
    )
  }
  return valueMapper(root, choose, { restoresNulls: true })
}

/** Avro's codec leaves its bytes as they are. Connect writes such schemas for negative scales. */
function isInvalidDecimal({ type, logical }: DataType): boolean {
  if (type !== 'bytes' || logical?.kind !== 'decimal' || logical.scale === undefined) return false
  return logical.scale < 0 || logical.scale > (logical.precision ?? -1)
}
