import { DAY_MS, dayAndTime } from '@samsa/values/time'
import { DataError } from './errors.ts'
import { logicalNames } from './schema.ts'
import type { Schema } from './schema.ts'

const MAX_DATE_MS = 8.64e15

/**
 * An instant beyond the range of Date, such as PostgreSQL's `infinity`. It acts as the last Date
 * and is written back exactly.
 */
class FarDate extends Date {
  readonly exactMs: bigint

  constructor(exactMs: bigint) {
    super(exactMs < 0n ? -MAX_DATE_MS : MAX_DATE_MS)
    this.exactMs = exactMs
  }
}

/** The Date of any int64 of milliseconds since 1970. */
export function dateAt(ms: number | bigint): Date {
  const near = Number(ms)
  return Math.abs(near) <= MAX_DATE_MS ? new Date(near) : new FarDate(BigInt(ms))
}

/** The reverse of `dateAt`. Throws DataError for an invalid Date. */
export function epochMs(date: Date): number | bigint {
  if (date instanceof FarDate) return date.exactMs
  const ms = date.getTime()
  if (Number.isNaN(ms)) throw new DataError('The date is invalid')
  return ms
}

/** Whether values of this schema are Dates. */
export function isTemporal({ name }: Schema): boolean {
  return name === logicalNames.timestamp || name === logicalNames.date || name === logicalNames.time
}

/**
 * The number that stores a Date: days for a date, otherwise milliseconds. Throws DataError if that
 * would drop a part of it.
 */
export function dateToNumber({ name }: Schema, date: Date): number | bigint {
  const ms = epochMs(date)
  const isOutsideDay = name === logicalNames.time && (ms < 0 || ms > DAY_MS)
  if (isOutsideDay)
    throw new DataError(
      'Kafka Connect Time type should not have any date fields set to non-zero values.',
    )
  if (name !== logicalNames.date) return ms
  const [day, timeMs] = dayAndTime(ms)
  if (timeMs !== 0)
    throw new DataError(
      'Kafka Connect Date type should not have any time fields set to non-zero values.',
    )
  return day
}

/**
 * The Date that a number stores: days since 1970 for a date, otherwise milliseconds. Throws
 * DataError for a time outside one day.
 */
export function numberToDate({ name }: Schema, stored: number | bigint): Date {
  const isOutsideDay = name === logicalNames.time && (stored < 0 || stored > DAY_MS)
  if (isOutsideDay)
    throw new DataError(
      'Time values must use number of milliseconds greater than 0 and less than 86400000',
    )
  return dateAt(name === logicalNames.date ? Number(stored) * DAY_MS : stored)
}
