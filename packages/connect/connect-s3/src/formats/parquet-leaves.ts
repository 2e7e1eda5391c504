// The columns of Parquet that hold values, and not other columns.
import { DAY_MS, Decimal, epochMs, perSchema, toPlain } from '@samsa/connect'
import type { Schema, SchemaType, Value } from '@samsa/connect'
import { unlessThrown } from '@samsa/stdx'
import {
  connectLogicalTypeOf,
  infinitySign,
  logicalTypeOf,
  needsTextColumn,
  readNanos,
  textReader,
  UNIT_NANOS,
} from '@samsa/values/types'
import type { LogicalType, TimeType } from '@samsa/values/types'
import type { SchemaElement } from 'hyparquet-writer'

interface Leaf {
  readonly element: Omit<SchemaElement, 'name'>
  /** Returns undefined for a value that does not fit. A value is never rounded. */
  readonly convert: (value: Value) => unknown
  readonly wayOut?: string
}

/** Returns undefined for a schema that is nested in Parquet too. */
export type LeafOf = (schema: Schema) => Leaf | undefined

const only = (type: string) => (value: Value) => (typeof value === type ? value : undefined)
const INT32: Leaf = { element: { type: 'INT32' }, convert: only('number') }
const TEXT: Leaf = {
  element: { type: 'BYTE_ARRAY', converted_type: 'UTF8' },
  convert: only('string'),
}

const PRIMITIVES: Readonly<Partial<Record<SchemaType, Leaf>>> = {
  int8: INT32,
  int16: INT32,
  int32: INT32,
  int64: {
    element: { type: 'INT64' },
    convert: (value) =>
      typeof value === 'bigint' || Number.isInteger(value)
        ? BigInt(value as bigint | number)
        : undefined,
  },
  float32: { element: { type: 'FLOAT' }, convert: only('number') },
  float64: { element: { type: 'DOUBLE' }, convert: only('number') },
  boolean: { element: { type: 'BOOLEAN' }, convert: only('boolean') },
  string: TEXT,
  bytes: {
    element: { type: 'BYTE_ARRAY' },
    // A copy, because a view would keep the whole fetch response in memory.
    convert: (value) => (value instanceof Uint8Array ? new Uint8Array(value) : undefined),
  },
}

function mappingBy(logicalOf: typeof logicalTypeOf, isText: typeof needsTextColumn): LeafOf {
  const known = perSchema((schema) => ({
    leaf: logicalLeaf(schema, logicalOf(schema), isText) ?? PRIMITIVES[schema.type],
  }))
  return (schema) => known(schema).leaf
}

export const leafMappings = {
  exact: mappingBy(logicalTypeOf, needsTextColumn),
  confluent: mappingBy(connectLogicalTypeOf, () => false),
}

function logicalLeaf(
  schema: Schema,
  logical: LogicalType | undefined,
  isText: typeof needsTextColumn,
): Leaf | undefined {
  if (logical === undefined) return undefined
  if ('unit' in logical) return timeLeaf(schema, logical)
  if (logical.kind === 'decimal' && logical.scale !== undefined && !isText(logical)) {
    const scale = Math.max(logical.scale, 0)
    const size = {
      scale,
      precision: Math.max((logical.precision ?? 38) + scale - logical.scale, scale),
    }
    // With a variable length, the writer gives 0 no bytes, and Arrow rejects the file.
    const bytes = Math.ceil((size.precision * Math.log2(10) + 1) / 8)
    return {
      element: {
        type: 'FIXED_LEN_BYTE_ARRAY',
        type_length: bytes,
        converted_type: 'DECIMAL',
        ...size,
      },
      convert: (value) => (value instanceof Decimal ? value.tryFit(size)?.unscaled : undefined),
    }
  }
  const read = textReader(schema)
  return read && { ...TEXT, convert: (value) => unlessThrown(() => read(toPlain(value))) }
}

function timeLeaf(schema: Schema, time: TimeType): Leaf | undefined {
  const { kind, isZoned = false } = time
  if (kind === 'duration' || (kind === 'time' && isZoned)) return undefined
  // Nanoseconds only reach from 1677 to 2262, and many readers lack them. Debezium chooses the unit
  // by the precision of the column, and the objects of a table must agree when that changes.
  const followsPrecision = time.unit === 'millis' && schema.name?.startsWith('io.debezium.')
  const isText = schema.type === 'string' && kind !== 'date'
  const unit = isText || followsPrecision ? 'micros' : time.unit
  const element = timeElement({ ...time, unit })
  const greatest = element.type === 'INT32' ? 2n ** 31n - 1n : 2n ** 63n - 1n

  function toCount(value: Value): bigint | undefined {
    if (value instanceof Date)
      return BigInt(kind === 'date' ? Math.floor(Number(epochMs(value)) / DAY_MS) : epochMs(value))
    // As in DuckDB, infinity is the largest number.
    if (infinitySign(time, value) !== 0) return BigInt(infinitySign(time, value)) * greatest
    const nanos = readNanos(time, value)
    const count = nanos / UNIT_NANOS[unit]
    const isInRange =
      kind === 'time'
        ? nanos >= 0n && nanos <= UNIT_NANOS.days
        : count >= ~greatest && count <= greatest
    return isInRange && count * UNIT_NANOS[unit] === nanos ? count : undefined
  }

  return {
    element,
    convert(value) {
      const count = unlessThrown(() => toCount(value))
      return count !== undefined && element.type === 'INT32' ? Number(count) : count
    },
    wayOut: `, which is a ${kind} in ${unit}: set parquet.type.mapping=confluent to store it as it is`,
  }
}

/** Connect's own types have Parquet's older annotations, which every reader knows. */
function timeElement({ kind, unit, isZoned = false }: TimeType): Leaf['element'] {
  if (unit === 'days') return { type: 'INT32', converted_type: 'DATE' }
  const name = kind === 'time' ? 'TIME' : 'TIMESTAMP'
  const size = unit.toUpperCase() as Uppercase<typeof unit>
  const type = name === 'TIME' && size === 'MILLIS' ? 'INT32' : 'INT64'
  const hasOldName = name === 'TIME' || (isZoned && size === 'MILLIS')
  if (hasOldName && size !== 'NANOS') return { type, converted_type: `${name}_${size}` }
  return { type, logical_type: { type: name, isAdjustedToUTC: isZoned, unit: size } }
}
