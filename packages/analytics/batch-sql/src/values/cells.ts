// Converts decoded values to cells, which have DuckDB's units: days, microseconds, unscaled
// decimals. A struct becomes an array of its fields' cells, and a map an array of pairs.
import { formatDecimal, toUnscaled } from '@samsa/schema/values'
import { isPlainObject } from '@samsa/stdx'
import { isDay, printJson } from '@samsa/values'
import type { ColumnType, Scalar } from './column-type.ts'
import { microsOfText } from './json.ts'

/** Returns null for null and undefined, and undefined for a value that does not fit. */
export type ToCell = (value: unknown) => unknown

const DAY_MS = 86_400_000
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i

const asLong = (value: bigint): bigint | undefined =>
  BigInt.asIntN(64, value) === value ? value : undefined
const asNumber: ToCell = (value) =>
  typeof value === 'number' || typeof value === 'bigint' ? Number(value) : undefined

const asMicros: ToCell = (value) => {
  if (value instanceof Date) return BigInt(value.getTime()) * 1000n
  if (typeof value === 'bigint') return asLong(value)
  if (typeof value === 'string') return microsOfText(value)
  // google.protobuf.Timestamp
  const { seconds, nanos } = value as { seconds?: unknown; nanos?: unknown }
  return typeof seconds === 'bigint' && typeof nanos === 'number'
    ? asLong(seconds * 1_000_000n + BigInt(Math.floor(nanos / 1000)))
    : undefined
}

function asDays(value: unknown): number | null | undefined {
  let ms =
    value instanceof Date
      ? value.getTime()
      : typeof value === 'string' && isDay(value)
        ? Date.parse(value)
        : NaN
  if (isPlainObject(value)) {
    // google.type.Date, in which 0 means that a part is not given.
    const { year, month, day } = value as Record<string, number>
    if (year === 0 || month === 0 || day === 0) return null
    ms = new Date(0).setUTCFullYear(year ?? NaN, (month ?? NaN) - 1, day)
  }
  return ms % DAY_MS === 0 ? ms / DAY_MS : undefined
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
  unknown: (value) => (typeof value === 'string' ? value : printJson(value)),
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
    const micros =
      typeof value === 'number' ? value * 1000 : typeof value === 'bigint' ? Number(value) : NaN
    return Number.isInteger(micros) && micros >= 0 && micros <= DAY_MS * 1000 ? micros : undefined
  },
  timestamp: asMicros,
  timestamptz: asMicros,
  timestamp_ns: (value) => (typeof value === 'bigint' ? asLong(value) : undefined),
  json: asJson,
}

export function cellConverter(type: ColumnType): ToCell {
  const convert = forPresent(type)
  return (value) => (value === null || value === undefined ? null : convert(value))
}

const ifAllFit = (cells: unknown[]): unknown[] | undefined =>
  cells.includes(undefined) ? undefined : cells

function forPresent(type: ColumnType): ToCell {
  if (typeof type === 'string') return SCALARS[type]
  if (type.kind === 'decimal') return (value) => asUnscaled(value, type.precision, type.scale)
  if (type.kind === 'list') {
    const item = cellConverter(type.items)
    return (value) =>
      Array.isArray(value) ? ifAllFit(value.map((element) => item(element))) : undefined
  }
  if (type.kind === 'map') {
    const item = cellConverter(type.values)
    return (value) =>
      isPlainObject(value)
        ? ifAllFit(Object.entries(value).map(([key, member]) => ifAllFit([key, item(member)])))
        : undefined
  }
  if (type.fields.size === 0) return asJson
  const fields = Array.from(type.fields, ([name, inner]) => ({
    read: fieldReader(name),
    convert: cellConverter(inner),
  }))
  return (value) =>
    isPlainObject(value)
      ? ifAllFit(fields.map(({ read, convert }) => convert(read(value))))
      : undefined
}

/** A missing field with a name such as `constructor` must not be found in the prototype. */
export function fieldReader(name: string): (object: Readonly<Record<string, unknown>>) => unknown {
  return name in Object.prototype
    ? (object) => (Object.hasOwn(object, name) ? object[name] : undefined)
    : (object) => object[name]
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
