import { cached, setNewest, unlessThrown } from '@samsa/stdx'

import { DAY_MS, padded } from './calendar.ts'

export interface TimeZone {
  readonly id: string
  /** The milliseconds that the zone's clocks are ahead of UTC at an instant. */
  readonly offsetAt: (instantMs: number) => number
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
/** No zone has changed its clocks twice within this time. */
const SPAN_MS = 4 * DAY_MS
const MAX_CACHED_SPANS = 10_000

/** Reads an offset such as `+05:30`, `-0800` or `GMT+1` as milliseconds. */
export function parseOffset(text: string): number | undefined {
  if (/^(Z|UTC?|GMT)$/.test(text)) return 0
  const [, sign, hours, minutes = 0, seconds = 0] = OFFSET.exec(text) ?? []
  if (sign === undefined || Math.max(Number(minutes), Number(seconds)) > 59) return undefined
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1000
  if (ms > MAX_OFFSET_MS) return undefined
  return sign === '-' ? 0 - ms : ms
}

/**
 * The forms 1 to 5 are those of Java's pattern letter x: `+01`, `+0100`, `+01:00`, and the last two
 * with seconds if there are any.
 */
export function isoOffset(offsetMs: number, form = 5): string {
  const seconds = Math.abs(offsetMs) / 1000
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60]
  if (form < 4 || parts[2] === 0) parts.pop()
  if (form === 1 && parts[1] === 0) parts.pop()
  const digits = parts.map((part) => padded(part, 2))
  return (offsetMs < 0 ? '-' : '+') + digits.join(form === 3 || form === 5 ? ':' : '')
}

export const UTC = fixedZone('UTC', 0)

/** The zone of this machine, or of the variable TZ. */
export function systemZone(): TimeZone {
  const id = new Intl.DateTimeFormat().resolvedOptions().timeZone
  return unlessThrown(() => timeZone(id ?? 'UTC')) ?? UTC
}

/** Finds a zone by its IANA name or its offset, as Java's `ZoneId.of` does. Throws a RangeError. */
export const timeZone = cached((id): TimeZone => {
  if (id === 'UTC') return UTC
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
  const short = name.toUpperCase()
  const long = LONG_NAME.exec(name)?.[1]
  const known = ABBREVIATIONS.find(
    (row) => row[1] === long || row.slice(2).some((n) => n === short),
  )
  return unlessThrown(() => timeZone(known?.[0] ?? name))
}

/** What the zone's clocks show at an instant. */
export function toLocal(instantMs: number, zone: TimeZone): number {
  return instantMs + zone.offsetAt(instantMs)
}

/**
 * The instant at which the zone's clocks show a time. One that they skip moves forward. Of one that
 * they show twice, `java.time` takes the earlier, and Java's Calendar and JDBC take the later.
 */
export function toInstant(
  localMs: number,
  zone: TimeZone,
  twice: 'earlier' | 'later' = 'earlier',
): number {
  const before = zone.offsetAt(localMs - DAY_MS)
  if (twice === 'earlier' && zone.offsetAt(localMs - before) === before) return localMs - before
  const after = zone.offsetAt(localMs + DAY_MS)
  return localMs - (zone.offsetAt(localMs - after) === after ? after : before)
}

function fixedZone(given: string, offsetMs: number): TimeZone {
  const offset = offsetMs === 0 ? '' : isoOffset(offsetMs)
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
  /** An instant in it. */
  readonly instantMs: number
  readonly offsetMs: number
  names?: { readonly short: string; readonly long: string }
}

interface Span {
  readonly changeMs: number
  readonly before: Period
  readonly after: Period
}

/** Intl takes microseconds for an answer, so it is asked for the two ends of each span only. */
function region(id: string): TimeZone {
  const askOffset = zoneName(id, 'longOffset')
  const askName = zoneName(id, 'long')
  const spans = new Map<number, Span>()

  function askPeriod(instantMs: number): Period {
    return { instantMs, offsetMs: parseOffset(askOffset(instantMs)) ?? 0 }
  }

  function askSpan(startMs: number): Span {
    let before = askPeriod(startMs)
    let after = askPeriod(startMs + SPAN_MS)
    while (before.offsetMs !== after.offsetMs && after.instantMs - before.instantMs > 1) {
      const middle = askPeriod(Math.floor((before.instantMs + after.instantMs) / 2))
      if (middle.offsetMs === before.offsetMs) before = middle
      else after = middle
    }
    return { changeMs: after.instantMs, before, after }
  }

  function periodAt(instantMs: number): Period {
    const index = Math.floor(instantMs / SPAN_MS)
    let span = spans.get(index)
    if (span === undefined) {
      span = askSpan(index * SPAN_MS)
      setNewest(spans, index, span, MAX_CACHED_SPANS)
    }
    return instantMs < span.changeMs ? span.before : span.after
  }

  return {
    id,
    offsetAt: (instantMs) => periodAt(instantMs).offsetMs,
    nameAt(instantMs, length) {
      const period = periodAt(instantMs)
      if (period.names === undefined) {
        const long = askName(period.instantMs)
        const [, start, summer] = LONG_NAME.exec(long) ?? []
        const known = ABBREVIATIONS.find((row) => row[1] === start)?.[summer ? 3 : 2]
        period.names = { long, short: known ?? askOffset(period.instantMs) }
      }
      return period.names[length]
    },
  }
}

function zoneName(id: string, timeZoneName: 'long' | 'longOffset'): (instantMs: number) => string {
  const format = new Intl.DateTimeFormat('en-US', { timeZone: id, timeZoneName })
  // The name follows the date and a comma. `formatToParts` takes several times as long.
  return (instantMs) => format.format(instantMs).replace(/^.*?, /, '')
}
