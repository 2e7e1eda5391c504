import {
  asMap,
  DataError,
  fieldOf,
  DAY_MS,
  Decimal,
  epochMs,
  floatText,
  logicalNames,
  scaleOf,
  toJsonText,
} from '@samsa/connect'
import type { Schema, Struct, Value } from '@samsa/connect'
import type { Cell, SqlType } from '../databases/database.ts'
import { numberText, Shape } from '../databases/shape.ts'
import {
  dateText,
  INFINITY,
  MINUS_INFINITY,
  nanosOf,
  parseDayAndTime,
  timestampText,
  timeText,
} from '../times.ts'

/** The column type for a schema, and the conversion of its values other than null. */
export interface FieldType extends SqlType {
  readonly toCell?: (value: never) => Cell
}

/** PostgreSQL's longest `bit`. Debezium gives a larger length for `varbit`. */
const MAX_BITS = 83_886_080

/** Debezium gives the limits of Date for `infinity` with `time.precision.mode=connect`. */
const MAX_DATE_MS = 8.64e15
/** Types of PostgreSQL that share the schema of their fields with other types. */
const OWN_TYPES =
  /^(hstore|jsonb|halfvec|box|lseg|path|polygon|inet|cidr|macaddr8?|citext|(int[48]|num|ts|tstz|date)(multi)?range)$/
const HOUR_MICROS = 3_600_000_000n

const msOf = (date: Date): number => Number(epochMs(date))
const infinity = (sign: bigint | number): string => (sign > 0 ? 'infinity' : '-infinity')
const isInfinite = (units: bigint): boolean => units >= INFINITY || units <= MINUS_INFINITY

/** Digits below a microsecond stay, so that a column that would drop them rejects the value. */
function nanosText(nanos: number): string {
  const [text, rest] = [timeText(Math.trunc(nanos / 1000)), Math.abs(nanos % 1000)]
  if (rest === 0) return text
  return `${text.includes('.') ? text : `${text}.000000`}${String(rest).padStart(3, '0')}`
}

function timestampIn(unitsPerMs: bigint): (units: bigint | number) => string {
  const [unitsPerDay, unitNanos] = [unitsPerMs * BigInt(DAY_MS), 1e6 / Number(unitsPerMs)]
  return (given) => {
    const units = BigInt(given)
    if (isInfinite(units)) return infinity(units)
    const rest = ((units % unitsPerDay) + unitsPerDay) % unitsPerDay
    return dateText(Number((units - rest) / unitsPerDay), ` ${nanosText(Number(rest) * unitNanos)}`)
  }
}

function fromDate(toText: (ms: number) => string): (date: Date) => string {
  return (date) => {
    const ms = msOf(date)
    const isLimit = Math.abs(ms) === MAX_DATE_MS || Math.abs(ms) > 9e18
    return isLimit ? infinity(ms) : toText(ms)
  }
}

const dayText = (ms: number): string => dateText(Math.floor(ms / DAY_MS))

function utcText(iso: string): string {
  if (iso.endsWith('infinity')) return iso
  const [day, timeMs] = parseDayAndTime(iso)
  const seconds = Math.floor(timeMs / 1000)
  return dateText(day, ` ${nanosText(seconds * 1e9 + nanosOf(iso))}`)
}

function durationText(given: bigint | number): string {
  const micros = BigInt(given)
  if (isInfinite(micros)) return infinity(micros)
  if (micros < 0n) return `-${durationText(-micros)}`
  const hours = String(micros / HOUR_MICROS).padStart(2, '0')
  return hours + timeText(Number(micros % HOUR_MICROS)).slice(2)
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

const logicalTypes = new Map<string | undefined, FieldType>([
  [logicalNames.date, { kind: 'date', toCell: fromDate(dayText) }],
  [logicalNames.time, { kind: 'time', toCell: (time: Date) => timeText(msOf(time) * 1000) }],
  [logicalNames.timestamp, { kind: 'timestamp', scale: 3, toCell: fromDate(timestampText) }],
  [
    'io.debezium.time.IsoDate',
    {
      kind: 'date',
      toCell: (iso: string) => (iso.endsWith('infinity') ? iso : dateText(parseDayAndTime(iso)[0])),
    },
  ],
  ['io.debezium.time.IsoTime', { kind: 'time', toCell: (iso: string) => iso.replace(/Z$/, '') }],
  ['io.debezium.time.IsoTimestamp', { kind: 'timestamp', toCell: utcText }],
  ['io.debezium.time.Interval', { kind: 'interval' }],
  ['io.debezium.time.Date', { kind: 'date', toCell: dateText }],
  ['io.debezium.time.Time', { kind: 'time', toCell: (ms: number) => timeText(ms * 1000) }],
  [
    'io.debezium.time.MicroTime',
    { kind: 'time', toCell: (micros: bigint) => timeText(Number(micros)) },
  ],
  [
    'io.debezium.time.NanoTime',
    { kind: 'time', toCell: (nanos: bigint) => nanosText(Number(nanos)) },
  ],
  ['io.debezium.time.Timestamp', { kind: 'timestamp', scale: 3, toCell: timestampIn(1n) }],
  ['io.debezium.time.MicroTimestamp', { kind: 'timestamp', scale: 6, toCell: timestampIn(1000n) }],
  ['io.debezium.time.NanoTimestamp', { kind: 'timestamp', toCell: timestampIn(1_000_000n) }],
  ['io.debezium.time.ZonedTimestamp', { kind: 'instant', toCell: utcText }],
  ['io.debezium.time.ZonedTime', { kind: 'zonedTime' }],
  ['io.debezium.time.MicroDuration', { kind: 'interval', toCell: durationText }],
  ['io.debezium.data.Json', { kind: 'json' }],
  ['io.debezium.data.Uuid', { kind: 'uuid' }],
  ['io.debezium.data.Xml', { kind: 'xml' }],
  [
    'io.debezium.data.VariableScaleDecimal',
    {
      kind: 'decimal',
      toCell: (struct: Struct) =>
        Decimal.fromBytes(struct.get('value') as Uint8Array, Number(struct.get('scale'))),
    },
  ],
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
  const logical = logicalTypes.get(schema.name)
  if (logical !== undefined) return logical
  const parameter = (name: string): number | undefined =>
    Number.parseInt(schema.parameters?.[name] ?? '') || undefined
  if (schema.name === logicalNames.decimal)
    return {
      kind: 'decimal',
      precision: parameter('connect.decimal.precision'),
      scale: scaleOf(schema),
    }
  if (schema.name === 'io.debezium.data.Bits') return bits(parameter('length'))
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
