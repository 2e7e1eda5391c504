import type { RecordHeader } from '@samsa/protocol'
import { readIsoTimestamp, toEpochMs } from '@samsa/values/time'

export const DELAY_HEADERS = {
  /** Milliseconds after the record has reached the queue. */
  delay: 'delay-ms',
  /** Milliseconds since 1970, or ISO 8601 with a time zone. */
  deliverAt: 'deliver-at',
  /** Of a delivered record: when it was due, in milliseconds since 1970. */
  dueAt: 'delay-due-at',
  /** Why a record was not delayed, or why its topic has rejected it. */
  error: 'delay-error',
} as const

/** A queue keeps everything from its oldest waiting record on, so no record may wait forever. */
const MAX_DELAY_DAYS = 366
const MAX_DELAY_MS = MAX_DELAY_DAYS * 86_400_000
const MILLISECONDS = /^\d{1,15}$/

export interface DueTime {
  readonly dueMs: number
  /** Why the headers are invalid. The record is then due at its timestamp. */
  readonly problem?: string
}

/**
 * Depends only on the record, so every scheduler gets the same result. Of repeated headers the last
 * one counts.
 */
export function parseDueTime(timestampMs: number, headers: readonly RecordHeader[]): DueTime {
  const delay = textOf(headers, DELAY_HEADERS.delay)
  const time = textOf(headers, DELAY_HEADERS.deliverAt)
  const invalid = (problem: string): DueTime => ({ dueMs: timestampMs, problem })
  if (delay !== undefined && time !== undefined)
    return invalid('The record has both delay-ms and deliver-at')
  if (delay !== undefined && !MILLISECONDS.test(delay))
    return invalid('delay-ms must be a whole number of milliseconds, as text')
  const dueMs = time === undefined ? timestampMs + Number(delay ?? 0) : parseTime(time)
  if (Number.isNaN(dueMs))
    return invalid(
      'deliver-at must be milliseconds since 1970, or ISO 8601 with a time zone, as text',
    )
  if (dueMs - timestampMs > MAX_DELAY_MS)
    return invalid(`The delay is longer than ${MAX_DELAY_DAYS} days`)
  return { dueMs: Math.max(dueMs, timestampMs) }
}

function parseTime(text: string): number {
  if (MILLISECONDS.test(text)) return Number(text)
  const time = readIsoTimestamp(text)
  return time?.nanos === undefined || time.offsetMs === undefined ? NaN : toEpochMs(time)
}

function textOf(headers: readonly RecordHeader[], name: string): string | undefined {
  const header = headers.findLast(({ key }) => key === name)
  return header && (header.value?.toString('latin1') ?? '')
}
