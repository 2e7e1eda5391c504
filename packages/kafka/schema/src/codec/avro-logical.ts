// The logical types of Avro 1.12. The specification requires that unknown and invalid ones are
// treated as their underlying type.
import { uuidText } from '@samsa/stdx'
import { twosComplement } from '@samsa/values/decimal'
import type { AvroType } from '../avro/types.ts'
import { plainJson } from '../json-text.ts'
import { ByteReader } from './byte-reader.ts'
import { written } from './byte-writer.ts'
import { formatDecimal, parseDecimal, toUnscaled } from './decimal.ts'
import { asObject, asUint32, epochMsOf, hiddenNanos, toDate } from './value-checks.ts'
import { expected, fail } from './value-error.ts'

/** Converts between the values of a program and those of the underlying type. */
export interface Conversion {
  readonly valueType: 'string' | 'Date' | 'bigint' | 'object'
  toRaw(value: unknown): unknown
  fromRaw(raw: unknown): unknown
}

const DAY_MS = 86_400_000
const UUID = /^[\da-f]{8}-[\da-f]{4}-[\da-f]{4}-[\da-f]{4}-[\da-f]{12}$/i

const asUuid = (value: unknown): string =>
  typeof value === 'string' && UUID.test(value) ? value : expected('a UUID', value)

const date: Conversion = {
  valueType: 'Date',
  // Local midnight east of Greenwich would silently become the day before.
  toRaw: (value) =>
    epochMsOf(value) % DAY_MS === 0
      ? epochMsOf(value) / DAY_MS
      : expected('a Date at midnight UTC', value),
  fromRaw: (days: number) => toDate(days * DAY_MS),
}

const timestamp: Conversion = { valueType: 'Date', toRaw: epochMsOf, fromRaw: toDate }

/** A Date has only milliseconds, so finer timestamps are read as bigint. */
const fineTimestamp = (unitsPerMs: bigint): Conversion => ({
  valueType: 'bigint',
  toRaw: (value) =>
    value instanceof Date
      ? BigInt(epochMsOf(value)) * unitsPerMs +
        (BigInt(hiddenNanos(value)) * unitsPerMs) / 1_000_000n
      : value,
  fromRaw: (raw) => raw,
})

const fixedUuid: Conversion = {
  valueType: 'string',
  toRaw: (value) => Buffer.from(asUuid(value).replaceAll('-', ''), 'hex'),
  fromRaw: (raw: Buffer) => uuidText(raw.toString('hex')),
}

const duration: Conversion = {
  valueType: 'object',
  toRaw(value) {
    const { months, days, milliseconds } = asObject(value)
    const raw = Buffer.alloc(12)
    for (const [index, part] of [months, days, milliseconds].entries())
      raw.writeUInt32LE(asUint32(part), 4 * index)
    return raw
  },
  fromRaw: (raw: Buffer) => ({
    months: raw.readUInt32LE(0),
    days: raw.readUInt32LE(4),
    milliseconds: raw.readUInt32LE(8),
  }),
}

const bigDecimal: Conversion = {
  valueType: 'string',
  toRaw: (value) =>
    written((writer, { unscaled, scale }) => {
      const bytes = twosComplement(unscaled)
      writer.zigzag32(bytes.length)
      writer.raw(bytes)
      writer.zigzag32(scale)
    }, parseDecimal(value)),
  fromRaw(raw: Buffer) {
    const reader = new ByteReader(raw, 0, false)
    return formatDecimal(reader.raw(reader.zigzag32()), reader.zigzag32())
  },
}

/** By the underlying type and the logical type. */
const conversions: ReadonlyMap<string, Conversion> = new Map([
  ['int date', date],
  ['long timestamp-millis', timestamp],
  ['long local-timestamp-millis', timestamp],
  ['long timestamp-micros', fineTimestamp(1000n)],
  ['long local-timestamp-micros', fineTimestamp(1000n)],
  ['long timestamp-nanos', fineTimestamp(1_000_000n)],
  ['long local-timestamp-nanos', fineTimestamp(1_000_000n)],
  ['string uuid', { valueType: 'string', toRaw: asUuid, fromRaw: (raw) => raw }],
  ['fixed16 uuid', fixedUuid],
  ['fixed12 duration', duration],
  ['bytes big-decimal', bigDecimal],
])

export function createConversion(type: AvroType): Conversion | undefined {
  const name = type.kind === 'union' ? undefined : type.properties.get('logicalType')
  if (typeof name !== 'string') return undefined
  return (
    decimalConversion(type) ??
    conversions.get(`${type.kind}${type.kind === 'fixed' ? type.size : ''} ${name}`)
  )
}

function decimalConversion(type: AvroType): Conversion | undefined {
  const isBinary = type.kind === 'bytes' || type.kind === 'fixed'
  if (!isBinary || type.properties.get('logicalType') !== 'decimal') return undefined
  const [precision = 0, scale = 0] = ['precision', 'scale'].map((name) =>
    Number(plainJson(type.properties.get(name) ?? null)),
  )
  const hasPrecision = Number.isInteger(precision) && precision >= 1
  const hasScale = Number.isInteger(scale) && scale >= 0 && scale <= precision
  if (!hasPrecision || !hasScale) return undefined
  const size = type.kind === 'fixed' ? type.size : undefined
  return {
    valueType: 'string',
    toRaw: (value) =>
      twosComplement(toUnscaled(value, precision, scale), size) ??
      fail(`the decimal does not fit ${size} bytes`),
    fromRaw: (raw: Buffer) => formatDecimal(raw, scale),
  }
}

const UNIT_NANOS: Readonly<Record<string, bigint>> = {
  date: BigInt(DAY_MS) * 1_000_000n,
  millis: 1_000_000n,
  micros: 1000n,
  nanos: 1n,
}

/** Undefined unless the type is a valid time. */
function findTimeUnit(type: AvroType): { nanos: bigint; isTimeOfDay: boolean } | undefined {
  const name =
    type.kind === 'int' || type.kind === 'long' ? type.properties.get('logicalType') : undefined
  const key = typeof name === 'string' ? `${type.kind} ${name}` : ''
  const isTimeOfDay = key === 'int time-millis' || key === 'long time-micros'
  const nanos = UNIT_NANOS[key.replace(/.*\W/, '')]
  const isKnown = isTimeOfDay || conversions.has(key)
  return nanos !== undefined && isKnown ? { nanos, isTimeOfDay } : undefined
}

/**
 * The nanoseconds of the units of two times, if they differ. Registries do not compare logical
 * types, so they accept a change from milliseconds to microseconds, and one from a time of day to a
 * timestamp, which is `unrelated`.
 */
export function findTimeUnits(
  from: AvroType,
  to: AvroType,
): { readonly from: bigint; readonly to: bigint } | 'unrelated' | undefined {
  const [source, target] = [findTimeUnit(from), findTimeUnit(to)]
  if (source === undefined || target === undefined) return undefined
  if (source.isTimeOfDay !== target.isTimeOfDay) return 'unrelated'
  return source.nanos === target.nanos ? undefined : { from: source.nanos, to: target.nanos }
}

/** Two types of one kind with the same signature have the same values and bytes. */
export function logicalSignature(type: AvroType): string {
  if (type.kind === 'union') return ''
  const attributes = ['logicalType', 'precision', 'scale'].map((name) =>
    plainJson(type.properties.get(name) ?? null),
  )
  return JSON.stringify(attributes)
}
