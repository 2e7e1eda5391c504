import {
  asMap,
  DataError,
  fieldOf,
  DAY_MS,
  Decimal,
  epochMs,
  floatText,
  logicalNames,
  Struct,
  toJsonText,
  toPlain,
} from '@samsa/connect'
import type { Schema, Value } from '@samsa/connect'
import { InvalidValueError } from '@samsa/values/errors'
import { infinitySign, logicalTypeOf, readNanos, textReader, UNIT_NANOS } from '@samsa/values/types'
import type { LogicalType, TimeType } from '@samsa/values/types'
import type { Cell, SqlType } from '../databases/database.ts'
import { numberText, Shape } from '../databases/shape.ts'
import { dateText, timestampText, timeText } from '../times.ts'

/** The column type for a schema, and the conversion of its values other than null. */
export interface FieldType extends SqlType {
  readonly toCell?: (value: never) => Cell
  /**
   * Java's sinks do not see the logical types of Avro and JSON Schema, so their tables have columns
   * for the stored values. This returns the conversion of such a cell, if the column needs it.
   */
  readonly forColumn?: (columnType: string) => ((cell: Cell) => Cell) | undefined
}

/** PostgreSQL's longest `bit`. Debezium gives a larger length for `varbit`. */
const MAX_BITS = 83_886_080

/** Debezium gives the limits of Date for `infinity` with `time.precision.mode=connect`. */
const MAX_DATE_MS = 8.64e15
/** Types of PostgreSQL that share the schema of their fields with other types. */
const OWN_TYPES =
  /^(hstore|jsonb|halfvec|box|lseg|path|polygon|inet|cidr|macaddr8?|citext|(int[48]|num|ts|tstz|date)(multi)?range)$/
const HOUR_NANOS = 3_600_000_000_000n
const DIGITS = { days: undefined, millis: 3, micros: 6, nanos: undefined }

const msOf = (date: Date): number => Number(epochMs(date))
const infinity = (sign: number): string => (sign > 0 ? 'infinity' : '-infinity')

/** Digits below a microsecond stay, so that a column that would drop them rejects the value. */
function nanosText(nanos: number): string {
  const [text, rest] = [timeText(Math.trunc(nanos / 1000)), Math.abs(nanos % 1000)]
  if (rest === 0) return text
  return `${text.includes('.') ? text : `${text}.000000`}${String(rest).padStart(3, '0')}`
}

function fromDate(toText: (ms: number) => string): (date: Date) => string {
  return (date) => {
    const ms = msOf(date)
    const isLimit = Math.abs(ms) === MAX_DATE_MS || Math.abs(ms) > 9e18
    return isLimit ? infinity(ms) : toText(ms)
  }
}

const dayText = (ms: number): string => dateText(Math.floor(ms / DAY_MS))

function durationText(nanos: bigint): string {
  if (nanos < 0n) return `-${durationText(-nanos)}`
  return (
    String(nanos / HOUR_NANOS).padStart(2, '0') + nanosText(Number(nanos % HOUR_NANOS)).slice(2)
  )
}

function timeCell(time: TimeType, value: Value): string {
  const sign = infinitySign(time, value)
  if (sign !== 0) return infinity(sign)
  const nanos = readNanos(time, storedForm(value))
  if (time.kind === 'time' || time.kind === 'duration') return durationText(nanos)
  const rest = ((nanos % UNIT_NANOS.days) + UNIT_NANOS.days) % UNIT_NANOS.days
  const day = Number((nanos - rest) / UNIT_NANOS.days)
  return dateText(day, time.kind === 'date' ? '' : ` ${nanosText(Number(rest))}`)
}

const storedForm = (value: Value): unknown => (value instanceof Struct ? toPlain(value) : value)

function convertLogical(field: string, schema: Schema, logical: LogicalType): FieldType {
  const checked = (convert: (value: Value) => Cell) => (value: Value) => {
    try {
      return convert(value)
    } catch (cause) {
      if (!(cause instanceof InvalidValueError)) throw cause
      throw new DataError(`The value of ${field} is invalid: ${cause.reason}`, { cause })
    }
  }
  if ('unit' in logical) {
    const { kind, unit, isZoned = false } = logical
    const toCell = checked((value) => timeCell(logical, value))
    if (isZoned) return kind === 'time' ? { kind: 'zonedTime' } : { kind: 'instant', toCell }
    if (kind === 'timestamp') return { kind, scale: DIGITS[unit], toCell }
    return { kind: kind === 'duration' ? 'interval' : kind, toCell }
  }
  const read = schema.name === logicalNames.decimal ? undefined : textReader(schema)
  if (read === undefined)
    return logical.kind === 'interval' && schema.type === 'bytes' ? { kind: 'bytes' } : logical
  const toDecimal = (value: Value) => Decimal.parse(read(storedForm(value)))
  return { ...logical, toCell: checked(logical.kind === 'decimal' ? toDecimal : read) }
}

/** Leaves the conversion until the column is known. */
function deferred({ toCell, ...type }: FieldType, schema: Schema): FieldType {
  if (toCell === undefined) return type
  const convert = (cell: Cell): Cell =>
    Array.isArray(cell) ? cell.map(convert) : cell === null ? null : toCell(cell as never)
  const needsIt = (column: string): boolean =>
    schema.type === 'bytes' ? !/bytea|blob|binary/i.test(column) : /^(date|time)/i.test(column)
  return { ...type, forColumn: (column) => (needsIt(column) ? convert : undefined) }
}

const numberIn = (struct: Struct, name: string): string => numberText(Number(struct.get(name)))
const optionalIn = (struct: Struct, name: string): Value =>
  fieldOf(struct.schema, name) ? struct.get(name) : null
const sridIn = (struct: Struct): number => Number(optionalIn(struct, 'srid'))
const toPoint = (point: Struct): Shape =>
  Shape.point(Number(point.get('x')), Number(point.get('y')), sridIn(point))
const toShape = (shape: Struct): Shape =>
  new Shape(shape.get('wkb') as Uint8Array, sridIn(shape), asMap(optionalIn(shape, 'extensions')))

/** As pgvector reads it: `{1:0.5,7:2}/9`. */
function sparseText(struct: Struct): string {
  const entries = [...(asMap(struct.get('vector')) ?? [])]
    .sort(([left], [right]) => Number(left) - Number(right))
    .map((entry) => entry.join(':'))
  return `{${entries.join()}}/${numberIn(struct, 'dimensions')}`
}

/** Connect's times, whose values are Dates, and the types that only databases have. */
const namedTypes = new Map<string | undefined, FieldType>([
  [logicalNames.date, { kind: 'date', toCell: fromDate(dayText) }],
  [logicalNames.time, { kind: 'time', toCell: (time: Date) => timeText(msOf(time) * 1000) }],
  [logicalNames.timestamp, { kind: 'timestamp', scale: 3, toCell: fromDate(timestampText) }],
  ['io.debezium.data.Xml', { kind: 'xml' }],
  ['io.debezium.data.Ltree', { kind: 'string', preferred: 'ltree' }],
  ['io.debezium.data.Tsvector', { kind: 'string', preferred: 'tsvector' }],
  [
    'io.debezium.data.SparseDoubleVector',
    { kind: 'string', preferred: 'sparsevec', toCell: sparseText },
  ],
  ['io.debezium.data.geometry.Point', { kind: 'point', toCell: toPoint }],
  [
    'io.debezium.data.geometry.Geometry',
    { kind: 'geometry', preferred: 'geometry', toCell: toShape },
  ],
  [
    'io.debezium.data.geometry.Geography',
    { kind: 'geometry', preferred: 'geography', toCell: toShape },
  ],
  [
    'io.debezium.data.geometry.Circle',
    {
      kind: 'string',
      preferred: 'circle',
      toCell: (circle: Struct) =>
        `<${toPoint(circle.get('center') as Struct).toString()},${numberIn(circle, 'radius')}>`,
    },
  ],
  [
    'io.debezium.data.geometry.Line',
    {
      kind: 'string',
      preferred: 'line',
      toCell: (line: Struct) => `{${['a', 'b', 'c'].map((name) => numberIn(line, name)).join()}}`,
    },
  ],
])

/** Throws DataError for a schema that no column can hold. */
export function toFieldType(field: string, schema: Schema): FieldType {
  const type = convertSchema(field, schema)
  // With `column.propagate.source.type`, Debezium names the type in the source database.
  const original = schema.parameters?.['__debezium.source.column.type']?.toLowerCase() ?? ''
  return OWN_TYPES.test(original) ? { ...type, preferred: original } : type
}

function convertSchema(field: string, schema: Schema): FieldType {
  const named = namedTypes.get(schema.name)
  if (named !== undefined) return named
  const logical = logicalTypeOf(schema)
  if (logical !== undefined) {
    const type = convertLogical(field, schema, logical)
    return schema.logical === undefined || schema.type === 'struct' ? type : deferred(type, schema)
  }
  if (schema.name === 'io.debezium.data.Bits')
    return bits(Number.parseInt(schema.parameters?.['length'] ?? '') || undefined)
  switch (schema.type) {
    case 'struct':
      throw new DataError(
        `The field ${field} is a struct, which has no column type: use the transform Flatten, or field.exclude.list`,
      )
    case 'map':
      return {
        kind: 'json',
        toCell: (map: Value) =>
          toJsonText(schema, map, { decimalFormat: 'NUMERIC', useDefaults: false }),
      }
    case 'array': {
      const items = toFieldType(`${field}[]`, schema.items)
      return {
        kind: 'array',
        items,
        ...(items.forColumn && { forColumn: items.forColumn }),
        ...(/^io\.debezium\.data\.\w+Vector$/.test(schema.name ?? '') && { preferred: 'vector' }),
        toCell: (list: Value[]) => list.map((item) => cellOf(items, item)),
      }
    }
    case 'float32':
      return { kind: 'float32', toCell: (number: number) => Number(floatText('float32', number)) }
    default:
      return { kind: schema.type }
  }
}

export function cellOf({ toCell }: FieldType, value: Value): Cell {
  return value === null || toCell === undefined ? (value as Cell) : toCell(value as never)
}

/** Debezium packs bits little-endian. */
function bits(length: number | undefined): FieldType {
  const precision = length !== undefined && length <= MAX_BITS ? length : undefined
  return {
    kind: 'bits',
    precision,
    toCell: (bytes: Uint8Array) =>
      BigInt(`0x0${Buffer.from(bytes).reverse().toString('hex')}`)
        .toString(2)
        .padStart(precision ?? 0, '0'),
  }
}
