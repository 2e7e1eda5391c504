// Mappings of dates and times under each `time.precision.mode`. `digits` is the precision of a
// column's seconds.
import { Schema } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import type { CaptureConfig } from '../settings.ts'
import type { ColumnType } from '../table.ts'
import {
  parseDays,
  toIsoDate,
  toIsoTime,
  isoTimestamp,
  MICROS_PER_DAY,
  parseMicros,
} from './time-text.ts'
import { columnType, lossy, named } from './scalars.ts'

type Mode = CaptureConfig['time.precision.mode']
type Limits = readonly [negative: Value, positive: Value]

/**
 * The values for PostgreSQL's `-infinity` and `infinity`. The numbers are those that Debezium
 * writes.
 */
const infinite = {
  days: [-2_147_472_691, 2_146_033_979],
  millis: [-9_223_372_036_832_400_000n, 9_223_372_036_825_200_000n],
  int64: [-(2n ** 63n), 2n ** 63n - 1n],
  date: [new Date(-8.64e15), new Date(8.64e15)],
  text: ['-infinity', 'infinity'],
} as const

function calendarType(
  schema: Schema,
  [negative, positive]: Limits,
  parse: ColumnType['parse'],
): ColumnType {
  return columnType(
    schema,
    (text) => (text === 'infinity' ? positive : text === '-infinity' ? negative : parse(text)),
    '1970-01-01',
  )
}

const parseMillis = (text: string): number => Math.floor(parseMicros(text) / 1000)
const epochMillis = (text: string): number => parseDays(text) * 86_400_000 + parseMillis(text)

export function limitedToInt64(value: bigint): bigint {
  const [least, most] = infinite.int64
  return value < least ? least : value > most ? most : value
}

function epochMicros(text: string): number | bigint {
  const days = parseDays(text)
  if (Math.abs(days) < 100_000) return days * MICROS_PER_DAY + parseMicros(text)
  return limitedToInt64(BigInt(days) * BigInt(MICROS_PER_DAY) + BigInt(parseMicros(text)))
}

/**
 * Rejects the timestamps outside of these years. Debezium has a value for infinity in each type but
 * Connect's own, where it would be a date like any other.
 */
function withinYears(
  type: ColumnType,
  first: number,
  last: number,
  hasInfinity = true,
): ColumnType {
  const loss = 'outside the range of its field without time.precision.mode=isostring'
  return lossy(type, (text) => {
    if (text.endsWith('y')) return hasInfinity ? undefined : `${text}, which is ${loss}`
    if (first < 0 && text.charCodeAt(4) === 45) return undefined
    const year = (text.endsWith('BC') ? -1 : 1) * Number.parseInt(text)
    return year < first || year > last ? `in the year ${year}, which is ${loss}` : undefined
  })
}

/** MySQL's TIME is a duration, and PostgreSQL's day ends with 24:00. */
const withinDay = (type: ColumnType): ColumnType =>
  lossy(type, (text) =>
    /^([01]\d|2[0-3]):/.test(text)
      ? undefined
      : 'no time of day, which needs time.precision.mode=microseconds',
  )

const FIRST_YEAR = -4714
/** The last whole year of a Date. Up to it, milliseconds are also exact as a number. */
const LAST_YEAR = 275_759

export function dateType(mode: Mode): ColumnType {
  if (mode === 'connect')
    return withinYears(
      calendarType(Schema.date(), infinite.date, (text) => new Date(parseDays(text) * 86_400_000)),
      FIRST_YEAR,
      LAST_YEAR,
      false,
    )
  if (mode === 'isostring')
    return calendarType(
      Schema.string(named('time.IsoDate')),
      infinite.text,
      (text) => `${toIsoDate(text)}Z`,
    )
  return calendarType(Schema.int32(named('time.Date')), infinite.days, parseDays)
}

export function timeType(mode: Mode, digits: number): ColumnType {
  if (mode === 'connect')
    return withinDay(columnType(Schema.time(), (text) => new Date(parseMillis(text))))
  if (mode === 'isostring')
    return withinDay(
      columnType(Schema.string(named('time.IsoTime')), (text) => `${toIsoTime(text)}Z`),
    )
  if (mode === 'nanoseconds')
    return columnType(Schema.int64(named('time.NanoTime')), (text) => parseMicros(text) * 1000)
  if (mode === 'adaptive' && digits <= 3)
    return columnType(Schema.int32(named('time.Time')), parseMillis)
  return columnType(Schema.int64(named('time.MicroTime')), parseMicros)
}

export function timestampType(mode: Mode, digits: number): ColumnType {
  if (mode === 'isostring')
    return calendarType(Schema.string(named('time.IsoTimestamp')), infinite.text, isoTimestamp)
  if (mode === 'connect') {
    const parse = (text: string): Date => new Date(epochMillis(text))
    const type = calendarType(Schema.timestamp(), infinite.date, parse)
    return withinYears(type, FIRST_YEAR, LAST_YEAR, false)
  }
  if (mode === 'nanoseconds') {
    const parse = (text: string): bigint => limitedToInt64(BigInt(epochMicros(text)) * 1000n)
    const type = calendarType(Schema.int64(named('time.NanoTimestamp')), infinite.int64, parse)
    return withinYears(type, 1678, 2261)
  }
  const type =
    mode !== 'microseconds' && digits <= 3
      ? calendarType(Schema.int64(named('time.Timestamp')), infinite.millis, epochMillis)
      : calendarType(Schema.int64(named('time.MicroTimestamp')), infinite.int64, epochMicros)
  return withinYears(type, FIRST_YEAR, LAST_YEAR)
}

/** All connections use UTC, so the text has no other offset. */
export function zonedTimestampType(digits: number | undefined): ColumnType {
  const type = calendarType(Schema.string(named('time.ZonedTimestamp')), infinite.text, (text) =>
    isoTimestamp(text, digits),
  )
  return { ...type, zero: '1970-01-01T00:00:00Z' }
}
