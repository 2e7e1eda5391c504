// Converts decoded values to cells, which have DuckDB's units: days, microseconds, unscaled
// decimals. A struct becomes an array of its fields' cells, and a map an array of pairs.
import { formatDecimal, toUnscaled } from '@samsa/schema/values'
import { isPlainObject, unlessThrown } from '@samsa/stdx'
import { printJson } from '@samsa/values'
import { DAY_MS } from '@samsa/values/time'
import { fieldReader, readTime } from '@samsa/values/types'
import type { TimeType, TimeUnit } from '@samsa/values/types'
import type { ColumnType, Scalar } from './column-type.ts'
import { microsOfText } from './json.ts'

/** Returns null for null and undefined, and undefined for a value that does not fit. */
export type ToCell = (value: unknown) => unknown

const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i

const asLong = (value: bigint): bigint | undefined =>
  BigInt.asIntN(64, value) === value ? value : undefined
/** As Connect and streaming SQL write them in JSON. */
const NOT_FINITE = new Set<unknown>(['NaN', 'Infinity', '-Infinity'])
const asNumber: ToCell = (value) =>
  typeof value === 'number' || typeof value === 'bigint' || NOT_FINITE.has(value)
    ? Number(value)
    : undefined

/** Undefined for what is no such time. */
function toCount(time: TimeType, value: unknown, unit = time.unit): bigint | undefined {
  return unlessThrown(() => BigInt(readTime(time, value, unit)))
}

/** DuckDB's `infinity` is the largest number of a type. */
function asInfinity(value: unknown): number {
  return value === 'infinity' ? 1 : value === '-infinity' ? -1 : 0
}

function timestampIn(unit: TimeUnit): ToCell {
  const time: TimeType = { kind: 'timestamp', unit }
  return (value) => {
    if (typeof value === 'number') return undefined
    if (asInfinity(value) !== 0) return BigInt(asInfinity(value)) * (2n ** 63n - 1n)
    if (typeof value === 'string' && unit === 'micros') return microsOfText(value)
    const count = toCount(time, value)
    return count === undefined ? undefined : asLong(count)
  }
}

function asDays(value: unknown): number | null | undefined {
  if (asInfinity(value) !== 0) return asInfinity(value) * (2 ** 31 - 1)
  // google.type.Date, in which 0 means that a part is not given.
  if (isPlainObject(value) && Object.values(value).includes(0)) return null
  if (typeof value === 'number' || typeof value === 'bigint') return undefined
  const ms =
    value instanceof Date ? value.getTime() : toCount({ kind: 'date', unit: 'millis' }, value)
  const days = Number(ms) / DAY_MS
  return (days | 0) === days ? days : undefined
}

/** JSON.stringify escapes a surrogate only if it is alone. An escaped backslash is skipped. */
const LONE_SURROGATE = /\\\\|(\\ud[89a-f]..)/g

/** DuckDB's JSON functions reject half a surrogate pair. It becomes U+FFFD, as in a VARCHAR. */
function asJson(value: unknown): string {
  const text = printJson(value)
  if (!text.includes('\\ud')) return text
  return text.replaceAll(LONE_SURROGATE, (all, half?: string) => (half ? '\uFFFD' : all))
}

const SCALARS: Readonly<Record<Scalar, ToCell>> = {
  // As text, numbers would be in the wrong order.
  unknown: (value) => (typeof value === 'string' ? value : undefined),
  boolean: (value) => (typeof value === 'boolean' ? value : undefined),
  int: (value) => (typeof value === 'number' && (value | 0) === value ? value : undefined),
  long: (value) =>
    typeof value === 'bigint' ? asLong(value) : Number.isSafeInteger(value) ? value : undefined,
  float: asNumber,
  double: asNumber,
  // An open enum of Protobuf can be a number.
  string: (value) =>
    typeof value === 'string' ? value : typeof value === 'object' ? undefined : String(value),
  bytes: (value) =>
    value instanceof Uint8Array
      ? value
      : typeof value === 'string'
        ? Buffer.from(value)
        : undefined,
  // DuckDB flips the first bit, so that UUIDs are ordered like their texts.
  uuid: (value) =>
    typeof value === 'string' && UUID.test(value)
      ? BigInt(`0x${value.replaceAll('-', '')}`) ^ (1n << 127n)
      : undefined,
  date: asDays,
  time(value) {
    const unit = typeof value === 'number' ? 'millis' : 'micros'
    const micros = Number(toCount({ kind: 'time', unit }, value, 'micros'))
    return Number.isInteger(micros) && micros >= 0 && micros <= DAY_MS * 1000 ? micros : undefined
  },
  timestamp: timestampIn('micros'),
  timestamptz: timestampIn('micros'),
  timestamp_ns: timestampIn('nanos'),
  json: asJson,
}

const asText: ToCell = (value) => (typeof value === 'string' ? value : printJson(value))

/** Without a schema, a number is neither a string nor a timestamp. */
const INFERRED: Readonly<Partial<Record<Scalar, ToCell>>> = {
  string: SCALARS.unknown,
  timestamptz(value) {
    if (typeof value === 'string') return microsOfText(value)
    return value instanceof Date ? SCALARS.timestamptz(value) : undefined
  },
}

export interface CellOptions {
  /** The type cannot be widened any more, so an unknown one takes any value as text. */
  readonly isFinal?: boolean
  /** The type comes from sampled values, and not from a schema. */
  readonly isInferred?: boolean
  /** Called for an integer of 64 bits that a DOUBLE rounds, at any depth. */
  readonly onRounded?: () => void
}

export function cellConverter(type: ColumnType, options: CellOptions = {}): ToCell {
  const convert = forPresent(type, options)
  return (value) => (value === null || value === undefined ? null : convert(value))
}

const ifAllFit = (cells: unknown[]): unknown[] | undefined =>
  cells.includes(undefined) ? undefined : cells

/** Longer numbers are found in the text of their record. */
function isRoundedLong(value: unknown): boolean {
  const long = typeof value === 'bigint' ? asLong(value) : undefined
  return long !== undefined && BigInt(Number(long)) !== long
}

function forScalar(type: Scalar, options: CellOptions): ToCell {
  const { isFinal = false, isInferred = false, onRounded } = options
  if (type === 'double')
    return (value) => {
      if (isRoundedLong(value)) onRounded?.()
      return asNumber(value)
    }
  if (isFinal && type === 'unknown') return asText
  if (isFinal && type === 'string') return SCALARS.string
  return (isInferred ? INFERRED[type] : undefined) ?? SCALARS[type]
}

function forPresent(type: ColumnType, options: CellOptions): ToCell {
  if (typeof type === 'string') return forScalar(type, options)
  if (type.kind === 'decimal') return (value) => asUnscaled(value, type.precision, type.scale)
  if (type.kind === 'list') {
    const item = cellConverter(type.items, options)
    return (value) =>
      Array.isArray(value) ? ifAllFit(value.map((element) => item(element))) : undefined
  }
  if (type.kind === 'map') {
    const item = cellConverter(type.values, options)
    const toPair = ([key, member]: unknown[]) =>
      typeof key === 'string' ? ifAllFit([key, item(member)]) : undefined
    return (map) => {
      if (isPlainObject(map)) return ifAllFit(Object.entries(map).map(toPair))
      // Connect and streaming SQL store a map as a list of its entries.
      return Array.isArray(map)
        ? ifAllFit(map.map((entry) => toPair([entry?.key, entry?.value])))
        : undefined
    }
  }
  if (type.fields.size === 0) return asJson
  const fields = Array.from(type.fields, ([name, inner]) => ({
    read: fieldReader({ name }),
    convert: cellConverter(inner, options),
  }))
  return (value) =>
    isPlainObject(value)
      ? ifAllFit(fields.map(({ read, convert }) => convert(read(value))))
      : undefined
}

function asUnscaled(value: unknown, precision: number, scale: number): bigint | undefined {
  try {
    // confluent.type.Decimal
    const text = isPlainObject(value)
      ? formatDecimal(value['value'] as Buffer, value['scale'] as number)
      : String(value)
    return toUnscaled(text, precision, scale)
  } catch {
    return undefined
  }
}
