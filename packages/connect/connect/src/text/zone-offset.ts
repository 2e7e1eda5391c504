import { timeZone } from '@samsa/values/time'

/**
 * Returns a function that gives the milliseconds by which a time zone is ahead of UTC at an
 * instant. `zone` is a name such as `Europe/Paris` or an offset such as `+05:30`. Throws
 * RangeError for an unknown one.
 */
export function zoneOffset(zone: string): (timeMs: number) => number {
  return timeZone(zone).offsetAt
}
