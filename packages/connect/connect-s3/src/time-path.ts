// Folders for times. The patterns are the numeric ones of Joda-Time, in which YYYY is the calendar
// year.
import { simpleDateFormat } from '@samsa/values/date-patterns'
import { GREGORIAN, timeZone, toLocal } from '@samsa/values/time'

const TOKENS = /'[^']*'|M+|[a-zA-Z']/g

export function pathFormatProblem(format: string): string | undefined {
  const other = format.match(TOKENS)?.find((token) => !/^('.|[YydHms]|MM?$)/s.test(token))
  return other && `${other} is not supported: use YYYY, MM, dd, HH, mm, ss and 'quoted text'`
}

export function timeZoneProblem(zoneId: string): string | undefined {
  try {
    timeZone(zoneId)
    return undefined
  } catch {
    return 'Expected a time zone such as UTC or Europe/Prague'
  }
}

/** Returns the folder of the window of `durationMs` in local time that contains a time. */
export function timePath(
  format: string,
  durationMs: number,
  zoneId: string,
): (timeMs: number) => string {
  const zone = timeZone(zoneId)
  const pattern = simpleDateFormat(
    format.replace(TOKENS, (token) => (token === 'Y' ? 'y' : token)),
    { calendar: GREGORIAN },
  )
  const pathAt = keepingLast((localMs) => pattern.format(localMs))
  return (timeMs) => pathAt(floorTo(toLocal(timeMs, zone), durationMs))
}

export const floorTo = (timeMs: number, unitMs: number): number =>
  Math.floor(timeMs / unitMs) * unitMs

function keepingLast<T>(compute: (timeMs: number) => T): (timeMs: number) => T {
  let last: { timeMs: number; result: T } | undefined
  return (timeMs) => {
    if (last?.timeMs !== timeMs) last = { timeMs, result: compute(timeMs) }
    return last.result
  }
}
