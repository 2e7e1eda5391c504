// The Gregorian calendar, also before 1582. A day is a number of days since 1970, and months count
// from 1. Weeks are those of the United States: they start on Sunday, and the first has 1 January.

/** The milliseconds of a day in UTC. */
export const DAY_MS = 86_400_000

export interface CalendarDate {
  readonly year: number
  readonly month: number
  readonly date: number
}

/** The remainder, which is never negative. */
export function modulo(value: number, by: number): number {
  return ((value % by) + by) % by
}

/** A month or date outside its range carries over. */
export function toDay(year: number, month: number, date: number): number {
  // Years start in March here, so that the leap day comes last.
  const carry = Math.floor((month - 3) / 12)
  const years = year + carry
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  const daysOfMonths = Math.floor((153 * (month - 3 - 12 * carry) + 2) / 5)
  return years * 365 + leapDays + daysOfMonths + date - 719_469
}

export function fromDay(day: number): CalendarDate {
  let year = 1970 + Math.floor((day - 57) / 365.2425)
  if (toDay(year, 3, 1) > day) year--
  return fromMarch(year, day - toDay(year, 3, 1))
}

function fromMarch(year: number, sinceMarch: number): CalendarDate {
  const months = Math.floor((5 * sinceMarch + 2) / 153)
  const date = sinceMarch - Math.floor((153 * months + 2) / 5) + 1
  return months < 10
    ? { year, month: months + 3, date }
    : { year: year + 1, month: months - 9, date }
}

export function daysInMonth(year: number, month: number): number {
  return toDay(year, month + 1, 1) - toDay(year, month, 1)
}

export interface Calendar {
  readonly toDay: typeof toDay
  readonly fromDay: typeof fromDay
}

export const GREGORIAN: Calendar = { toDay, fromDay }

const FIRST_GREGORIAN_DAY = -141_427
/** 1 March of the year 0 in the Julian calendar. */
const JULIAN_START = -719_470

/** The calendar of Java's `Date` and SimpleDateFormat: Julian before 15 October 1582. */
export const JULIAN_UNTIL_1582: Calendar = {
  toDay(year, month, date) {
    const day = toDay(year, month, date)
    if (day >= FIRST_GREGORIAN_DAY) return day
    const years = year + Math.floor((month - 3) / 12)
    return day + Math.floor(years / 100) - Math.floor(years / 400) - 2
  },
  fromDay(day) {
    if (day >= FIRST_GREGORIAN_DAY) return fromDay(day)
    const year = Math.floor((day - JULIAN_START + 0.75) / 365.25)
    return fromMarch(year, day - JULIAN_START - Math.floor(year * 365.25))
  },
}

/** Splits milliseconds since 1970 into days and the milliseconds since midnight. */
export function dayAndTime(ms: number | bigint): [day: number, timeMs: number] {
  const rest = typeof ms === 'number' ? ms % DAY_MS : Number(ms % BigInt(DAY_MS))
  const timeMs = (rest + DAY_MS) % DAY_MS
  return [Math.round((Number(ms) - timeMs) / DAY_MS), timeMs]
}

const TWO_DIGITS = Array.from({ length: 100 }, (_, value) => String(value).padStart(2, '0'))

/** A number that is not negative, with zeros in front. */
export function padded(value: number, digits: number): string {
  return (digits === 2 ? TWO_DIGITS[value] : undefined) ?? String(value).padStart(digits, '0')
}

/** From 1 for Sunday to 7. */
export function weekdayOf(day: number): number {
  return modulo(day + 4, 7) + 1
}

export function sundayOf(day: number): number {
  return day - weekdayOf(day) + 1
}
