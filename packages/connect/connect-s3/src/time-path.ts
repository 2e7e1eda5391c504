// Folders for times. The patterns are the numeric ones of Joda-Time, in which YYYY is the calendar
// year.
import { zoneOffset } from '@samsa/connect'

const TOKENS = /'([^']*)'|([a-zA-Z])\2*/g
const QUARTER_HOUR_MS = 900_000

const dateFields: Readonly<Record<string, (date: Date) => number>> = {
  Y: (date) => date.getUTCFullYear(),
  y: (date) => date.getUTCFullYear(),
  M: (date) => date.getUTCMonth() + 1,
  d: (date) => date.getUTCDate(),
  H: (date) => date.getUTCHours(),
  m: (date) => date.getUTCMinutes(),
  s: (date) => date.getUTCSeconds(),
}

export function pathFormatProblem(format: string): string | undefined {
  for (const [token, , letter] of format.matchAll(TOKENS)) {
    if (letter === undefined) continue
    const isNumeric = letter in dateFields && !token.startsWith('MMM')
    if (!isNumeric)
      return `${token} is not supported: use YYYY, MM, dd, HH, mm, ss and 'quoted text'`
  }
  return undefined
}

export function timeZoneProblem(timeZone: string): string | undefined {
  try {
    zoneOffset(timeZone)
    return undefined
  } catch {
    return 'Expected a time zone such as UTC or Europe/Prague'
  }
}

/** Returns the folder of the window of `durationMs` in local time that contains a time. */
export function timePath(
  format: string,
  durationMs: number,
  timeZone: string,
): (timeMs: number) => string {
  const offsetAt = keepingLast(zoneOffset(timeZone))
  const pathAt = keepingLast((localMs) =>
    format.replaceAll(TOKENS, (token, quoted: string | undefined, letter: string) => {
      if (quoted !== undefined) return quoted
      const digits = String(dateFields[letter]?.(new Date(localMs))).padStart(token.length, '0')
      return token.length === 2 ? digits.slice(-2) : digits
    }),
  )
  return (timeMs) =>
    pathAt(floorTo(timeMs + offsetAt(floorTo(timeMs, QUARTER_HOUR_MS)), durationMs))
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
