// The logical types of Avro 1.12. The specification requires that unknown and invalid ones are
// treated as their underlying type.
import { uuidText } from '@samsa/stdx'
import { twosComplement } from '@samsa/values/decimal'
import { expected, fail } from '@samsa/values/errors'
import { UNIT_NANOS } from '@samsa/values/types'
import type { DecimalType } from '@samsa/values/types'
import { avroLogicalType } from '../avro/logical-types.ts'
import type { AvroType } from '../avro/types.ts'
import { plainJson } from '../json-text.ts'
import { ByteReader } from './byte-reader.ts'
import { written } from './byte-writer.ts'
import { formatDecimal, parseDecimal, toUnscaled } from './decimal.ts'
import { asObject, asUint32, epochMsOf, hiddenNanos, toDate } from './value-checks.ts'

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

const textUuid: Conversion = { valueType: 'string', toRaw: asUuid, fromRaw: (raw) => raw }
const instants = {
  days: date,
  millis: timestamp,
  micros: fineTimestamp(1000n),
  nanos: fineTimestamp(1_000_000n),
}

export function createConversion(type: AvroType): Conversion | undefined {
  const logical = avroLogicalType(type)
  if (logical === undefined || logical.kind === 'time') return undefined
  if ('unit' in logical) return instants[logical.unit]
  if (logical.kind === 'decimal') return decimalConversion(type, logical)
  if (logical.kind === 'interval') return duration
  return type.kind === 'fixed' ? fixedUuid : textUuid
}

function decimalConversion(type: AvroType, logical: DecimalType): Conversion | undefined {
  const { precision = 0, scale } = logical
  if (scale === undefined) return bigDecimal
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

/**
 * The nanoseconds of the units of two times, if they differ. Registries do not compare logical
 * types, so they accept a change from milliseconds to microseconds, and one from a time of day to a
 * timestamp, which is `unrelated`.
 */
export function findTimeUnits(
  from: AvroType,
  to: AvroType,
): { readonly from: bigint; readonly to: bigint } | 'unrelated' | undefined {
  const source = avroLogicalType(from)
  const target = avroLogicalType(to)
  if (source === undefined || target === undefined) return undefined
  if (!('unit' in source && 'unit' in target)) return undefined
  if ((source.kind === 'time') !== (target.kind === 'time')) return 'unrelated'
  if (source.unit === target.unit) return undefined
  return { from: UNIT_NANOS[source.unit], to: UNIT_NANOS[target.unit] }
}

/** Two types of one kind with the same signature have the same values and bytes. */
export function logicalSignature(type: AvroType): string {
  if (type.kind === 'union') return ''
  const attributes = ['logicalType', 'precision', 'scale'].map((name) =>
    plainJson(type.properties.get(name) ?? null),
  )
  return JSON.stringify(attributes)
}
