// The names by which Kafka Connect and Debezium mark logical types, in every format.
import type { DataType, DecimalType, LogicalType, TimeType, TimeUnit } from './data-type.ts'

/** The schema names of Connect's logical types. */
export const logicalNames = {
  decimal: 'org.apache.kafka.connect.data.Decimal',
  date: 'org.apache.kafka.connect.data.Date',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp',
} as const

/** The parameter with the number of a decimal's digits. */
export const PRECISION = 'connect.decimal.precision'
/** What Confluent assumes without it. */
export const DEFAULT_PRECISION = 64

/**
 * Whether only text holds each value of a decimal in a data lake, whose engines read columns of one
 * scale and at most 38 digits. Confluent's default does not count as a declared precision.
 */
export function needsTextColumn({ precision = 0, scale }: DecimalType): boolean {
  return scale === undefined || (precision > 38 && precision !== DEFAULT_PRECISION)
}

const DATE: TimeType = { kind: 'date', unit: 'days', hasInfinity: true }
const timestamp = (unit: TimeUnit): TimeType => ({ kind: 'timestamp', unit, hasInfinity: true })

/** A name only counts on a type that can store its values. `int` stands for all sizes. */
const NAMED = new Map<string | undefined, readonly [stored: string, LogicalType]>([
  [logicalNames.date, ['int', { kind: 'date', unit: 'days' }]],
  [logicalNames.time, ['int', { kind: 'time', unit: 'millis' }]],
  [logicalNames.timestamp, ['int', { kind: 'timestamp', unit: 'millis', isZoned: true }]],
  ['io.debezium.time.Date', ['int', DATE]],
  ['io.debezium.time.IsoDate', ['string', DATE]],
  ['io.debezium.time.Time', ['int', { kind: 'time', unit: 'millis' }]],
  ['io.debezium.time.MicroTime', ['int', { kind: 'time', unit: 'micros' }]],
  ['io.debezium.time.NanoTime', ['int', { kind: 'time', unit: 'nanos' }]],
  ['io.debezium.time.IsoTime', ['string', { kind: 'time', unit: 'nanos' }]],
  ['io.debezium.time.ZonedTime', ['string', { kind: 'time', unit: 'nanos', isZoned: true }]],
  ['io.debezium.time.Timestamp', ['int', timestamp('millis')]],
  ['io.debezium.time.MicroTimestamp', ['int', timestamp('micros')]],
  ['io.debezium.time.NanoTimestamp', ['int', timestamp('nanos')]],
  ['io.debezium.time.IsoTimestamp', ['string', timestamp('nanos')]],
  ['io.debezium.time.ZonedTimestamp', ['string', { ...timestamp('nanos'), isZoned: true }]],
  ['io.debezium.time.MicroDuration', ['int', { ...timestamp('micros'), kind: 'duration' }]],
  ['io.debezium.time.NanoDuration', ['int', { ...timestamp('nanos'), kind: 'duration' }]],
  ['io.debezium.time.Interval', ['string', { kind: 'interval' }]],
  ['io.debezium.data.VariableScaleDecimal', ['struct', { kind: 'decimal' }]],
  ['io.debezium.data.Uuid', ['string', { kind: 'uuid' }]],
  ['io.debezium.data.Json', ['string', { kind: 'json' }]],
])

/** What the values of a type mean, by its format or by its name; undefined if they are plain. */
export function logicalTypeOf(dataType: DataType): LogicalType | undefined {
  const { type, name, logical, parameters } = dataType
  if (logical !== undefined || name === undefined) return logical
  if (name === logicalNames.decimal) {
    const precision = Number(parameters?.[PRECISION]) || undefined
    return { kind: 'decimal', precision, scale: Number(parameters?.['scale'] ?? 0) }
  }
  const named = NAMED.get(name)
  return named !== undefined && type.startsWith(named[0]) ? named[1] : undefined
}

/** Only Connect's own four logical types, which are all that Java's sinks know. */
export function connectLogicalTypeOf(type: DataType): LogicalType | undefined {
  const isConnects = Object.values(logicalNames).some((name) => name === type.name)
  return isConnects ? logicalTypeOf({ ...type, logical: undefined }) : undefined
}

/** The logical type, if it is a date, a time, a timestamp or a duration. */
export function timeTypeOf(type: DataType): TimeType | undefined {
  const logical = logicalTypeOf(type)
  return logical !== undefined && 'unit' in logical ? logical : undefined
}
