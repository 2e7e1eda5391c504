import { parseDurationMs } from '@samsa/stdx'
import { simpleDateFormat } from '@samsa/values/date-patterns'
import { readIsoTimestamp, systemZone, toEpochMs } from '@samsa/values/time'
import { illegalArgument, JavaError } from './java-error.ts'

/**
 * Milliseconds since 1970 of `2026-01-31T12:00:00.000`, with `Z` or `±hh[[:]mm]`; UTC by default.
 * Throws Java's ParseException.
 */
export function dateTimeMs(text: string): number {
  const [, second] = text.split('T')
  if (second === undefined)
    throw new JavaError(
      'java.text.ParseException',
      "Error parsing timestamp. It does not contain a 'T' according to ISO8601 format",
    )
  const whole = /[+\-Z]/.test(second) ? text : `${text}Z`
  // Java needs no zeros in front, and counts the digits after the point as milliseconds.
  const time = readIsoTimestamp(
    whole
      .replace(/(?<=[-T:])\d(?=[-T:.])/g, '0$&')
      .replace(/(?<=\.)\d+/, (ms) => ms.padStart(3, '0')),
  )
  if (time !== undefined && /T(?!24).*\.\d{1,3}[Z+-]/.test(whole)) return toEpochMs(time)
  throw new JavaError('java.text.ParseException', `Unparseable date: "${whole}"`)
}

/** A time in the zone of this machine, with a pattern of SimpleDateFormat. */
export function formatDate(pattern: string, timeMs: number): string {
  try {
    return simpleDateFormat(pattern).format(timeMs, systemZone())
  } catch (error) {
    throw error instanceof SyntaxError ? illegalArgument(error.message) : error
  }
}

/** Milliseconds of an ISO 8601 duration, `PnDTnHnMn.nS`. Throws Java's DateTimeParseException. */
export function durationMs(text: string): number {
  const ms = parseDurationMs(text)
  if (ms === undefined)
    throw new JavaError(
      'java.time.format.DateTimeParseException',
      'Text cannot be parsed to a Duration',
    )
  return ms
}
