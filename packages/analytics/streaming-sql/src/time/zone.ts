import { setNewest, unlessThrown } from '@samsa/stdx'

import { cached } from '../cached.ts'
import { DAY_MS } from './calendar.ts'

export interface TimeZone {
  readonly id: string
  /** The milliseconds that the zone's clocks are ahead of UTC at an instant. */
  offsetAt(instantMs: number): number
  /** Such as `PDT` or `Pacific Daylight Time`. */
  nameAt(instantMs: number, length: 'short' | 'long'): string
}

/** A zone, the start of its long names, and its short names in winter and in summer. */
const ABBREVIATIONS = [
  ['UTC', 'Coordinated Universal', 'UTC'],
  ['GMT', 'Greenwich Mean', 'GMT'],
  ['America/St_Johns', 'Newfoundland', 'NST', 'NDT'],
  ['America/Halifax', 'Atlantic', 'AST', 'ADT'],
  ['America/New_York', 'Eastern', 'EST', 'EDT'],
  ['America/Chicago', 'Central', 'CST', 'CDT'],
  ['America/Denver', 'Mountain', 'MST', 'MDT'],
  ['America/Los_Angeles', 'Pacific', 'PST', 'PDT'],
  ['America/Anchorage', 'Alaska', 'AKST', 'AKDT'],
  ['Pacific/Honolulu', 'Hawaii-Aleutian', 'HST', 'HDT'],
  ['America/Sao_Paulo', 'Brasilia', 'BRT', 'BRST'],
  ['America/Buenos_Aires', 'Argentina', 'ART', 'ARST'],
  ['Europe/London', 'British', 'GMT', 'BST'],
  ['Europe/Lisbon', 'Western European', 'WET', 'WEST'],
  ['Europe/Paris', 'Central European', 'CET', 'CEST'],
  ['Europe/Bucharest', 'Eastern European', 'EET', 'EEST'],
  ['Europe/Moscow', 'Moscow', 'MSK', 'MSD'],
  ['Africa/Lagos', 'West Africa', 'WAT'],
  ['Africa/Maputo', 'Central Africa', 'CAT'],
  ['Africa/Nairobi', 'East Africa', 'EAT'],
  ['Africa/Johannesburg', 'South Africa', 'SAST'],
  ['Asia/Dubai', 'Gulf', 'GST'],
  ['Asia/Karachi', 'Pakistan', 'PKT'],
  ['Asia/Kolkata', 'India', 'IST'],
  ['Asia/Jerusalem', 'Israel', 'IST', 'IDT'],
  ['Asia/Bangkok', 'Indochina', 'ICT'],
  ['Asia/Jakarta', 'Western Indonesia', 'WIB'],
  ['Asia/Singapore', 'Singapore', 'SGT'],
  ['Asia/Hong_Kong', 'Hong Kong', 'HKT'],
  ['Asia/Shanghai', 'China', 'CST'],
  ['Asia/Seoul', 'Korean', 'KST'],
  ['Asia/Tokyo', 'Japan', 'JST'],
  ['Australia/Perth', 'Australian Western', 'AWST', 'AWDT'],
  ['Australia/Adelaide', 'Australian Central', 'ACST', 'ACDT'],
  ['Australia/Sydney', 'Australian Eastern', 'AEST', 'AEDT'],
  ['Pacific/Auckland', 'New Zealand', 'NZST', 'NZDT'],
] as const

const LONG_NAME = /^(.*?)(?: Standard| (Daylight|Summer))? Time$/
const OFFSET = /^(?:UTC?|GMT)?([+-])(\d\d?)(?::?(\d\d)(?::?(\d\d))?)?$/
const MAX_OFFSET_MS = 18 * 3_600_000
const MAX_CACHED_DAYS = 4000

/** Reads an offset such as `+05:30`, `-0800` or `GMT+1` as milliseconds. */
export function parseOffset(text: string): number | undefined {
  if (/^(Z|UTC?|GMT)$/.test(text)) return 0
  const [, sign, hours, minutes = 0, seconds = 0] = OFFSET.exec(text) ?? []
  if (sign === undefined || Math.max(Number(minutes), Number(seconds)) > 59) return undefined
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000
  if (ms > MAX_OFFSET_MS) return undefined
  return sign === '-' ? 0 - ms : ms
}

/** The sign of an offset, and its hours, minutes and seconds with two digits each. */
export function offsetParts(offsetMs: number): [string, string, string, string] {
  const seconds = Math.abs(offsetMs) / 1000
  const digits = (count: number): string => String(Math.floor(count) % 60).padStart(2, '0')
  return [offsetMs < 0 ? '-' : '+', digits(seconds / 3600), digits(seconds / 60), digits(seconds)]
}

/** Finds a zone by its IANA name or its offset, as Java's `ZoneId.of` does. Throws a RangeError. */
export const timeZone = cached((id): TimeZone => {
  const offsetMs = parseOffset(id)
  if (offsetMs !== undefined) return fixedZone(id, offsetMs)
  const zone = /^[a-z]/i.test(id) ? unlessThrown(() => region(id)) : undefined
  if (zone !== undefined) return zone
  throw new RangeError(
    `'${id}' is not a time zone. Use a name such as 'Europe/Paris' or an offset such as '+02:00'.`,
  )
})

/** Also knows names such as `PST` and `Pacific Standard Time`. */
export function findTimeZone(name: string): TimeZone | undefined {
  const [short, long] = [name.toUpperCase(), LONG_NAME.exec(name)?.[1]]
  const known = ABBREVIATIONS.find(
    (row) => row[1] === long || row.slice(2).some((n) => n === short),
  )
  return unlessThrown(() => timeZone(known?.[0] ?? name))
}

/**
 * The instant at which the zone's clocks show a time. A time that they show twice is the earlier
 * one, and one that they skip moves forward.
 */
export function toInstant(localMs: number, zone: TimeZone): number {
  const before = zone.offsetAt(localMs - DAY_MS)
  if (zone.offsetAt(localMs - before) === before) return localMs - before
  const after = zone.offsetAt(localMs + DAY_MS)
  return localMs - (zone.offsetAt(localMs - after) === after ? after : before)
}

function fixedZone(given: string, offsetMs: number): TimeZone {
  const [sign, hours, minutes, seconds] = offsetParts(offsetMs)
  const offset = offsetMs === 0 ? '' : `${sign}${hours}:${minutes}:${seconds}`.replace(/:00$/, '')
  const id = `${/^[A-Z]*/.exec(given)?.[0]}${offset}` || 'Z'
  const longName = { UTC: 'Coordinated Universal Time', GMT: 'Greenwich Mean Time' }[id] ?? id
  return {
    id,
    offsetAt: () => offsetMs,
    nameAt: (_ms, length) => (length === 'long' ? longName : id),
  }
}

/** What holds in a zone between two changes of its clocks. */
interface Period {
  readonly offsetMs: number
  readonly short: string
  readonly long: string
}

/** Intl takes microseconds for an answer, so it is asked for the two ends of each day only. */
function region(id: string): TimeZone {
  const [askOffset, askName] = [zoneName(id, 'longOffset'), zoneName(id, 'long')]
  const days = new Map<number, { changeMs: number; before: Period; after: Period }>()

  function describe(instantMs: number): Period {
    const long = askName(instantMs)
    const offset = askOffset(instantMs)
    const [, start, summer] = LONG_NAME.exec(long) ?? []
    const names = ABBREVIATIONS.find((row) => row[1] === start)
    return { offsetMs: parseOffset(offset) ?? 0, long, short: names?.[summer ? 3 : 2] ?? offset }
  }

  function periodAt(instantMs: number): Period {
    const day = Math.floor(instantMs / DAY_MS)
    let known = days.get(day)
    if (known === undefined) {
      let [low, high] = [day * DAY_MS, (day + 1) * DAY_MS]
      const [before, after] = [describe(low), describe(high)]
      while (before.offsetMs !== after.offsetMs && high - low > 1) {
        const middle = Math.floor((low + high) / 2)
        if (parseOffset(askOffset(middle)) === before.offsetMs) low = middle
        else high = middle
      }
      setNewest(days, day, (known = { changeMs: high, before, after }), MAX_CACHED_DAYS)
    }
    return instantMs < known.changeMs ? known.before : known.after
  }

  return {
    id,
    offsetAt: (instantMs) => periodAt(instantMs).offsetMs,
    nameAt: (instantMs, length) => periodAt(instantMs)[length],
  }
}

function zoneName(id: string, timeZoneName: 'long' | 'longOffset'): (instantMs: number) => string {
  const format = new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName })
  return (instantMs) =>
    format.formatToParts(instantMs).find(({ type }) => type === 'timeZoneName')?.value ?? ''
}
