// Dates and times in ISO 8601, in UTC. Parts at the end may be missing: `2026-01` is 1 January.

import { DAY_MS, readIsoTime, readIsoTimestamp, toEpochMs } from '@samsa/values/time'

const TIMESTAMP = /^(\d{4}(?:-\d\d){0,2})(?:T(?!24)([\d:.]*)(Z|[+-].+)?)?$/

function readTimestamp(text: string): number | undefined {
  const [, date, time = '', offset = ''] = TIMESTAMP.exec(text) ?? []
  if (date === undefined) return undefined
  const whole = readIsoTimestamp(`${date.padEnd(10, '-01')}T${withMinutes(time || '00')}${offset}`)
  return whole && toEpochMs(whole)
}

function withMinutes(time: string): string {
  return time.length === 2 ? `${time}:00` : time
}

function reject(text: string, example: string): never {
  throw new RangeError(`'${text}' is not a ${example}.`)
}

/** Returns the days since 1970. */
export function parseIsoDate(text: string): number {
  const ms = text.includes('T') ? undefined : readTimestamp(text)
  return (ms ?? reject(text, "date such as '2026-01-31'")) / DAY_MS
}

/** Returns the milliseconds since midnight. */
export function parseIsoTime(text: string): number {
  const ms = Math.floor((readIsoTime(withMinutes(text)) ?? NaN) / 1e6)
  return ms < DAY_MS ? ms : reject(text, "time such as '23:59:58'")
}

/** Returns the milliseconds since 1970. The time may end in `Z` or an offset such as `+0200`. */
export function parseIsoTimestamp(text: string): number {
  return readTimestamp(text) ?? reject(text, "timestamp such as '2026-01-31T23:59:58.000+0200'")
}

/** Such as `2026-01-31`. */
export function printIsoDate(days: number): string {
  return new Date(days * DAY_MS).toISOString().slice(0, -'T00:00:00.000Z'.length)
}

/** Such as `23:59:58`. As in ksqlDB, milliseconds are left out, and so are seconds that are 0. */
export function printIsoTime(ms: number): string {
  const text = new Date(ms).toISOString().slice(11, 19)
  return text.endsWith(':00') ? text.slice(0, 5) : text
}

/** Such as `2026-01-31T23:59:58.000`. */
export function printIsoTimestamp(ms: number): string {
  return new Date(ms).toISOString().slice(0, -1)
}
