// The Gregorian calendar, also before 1582. A day is a number of days since 1970, and months count
// from 1. Weeks are those of the United States: they start on Sunday, and the first has 1 January.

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
  const years = year + Math.floor((month - 3) / 12)
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400)
  const daysOfMonths = Math.floor((153 * modulo(month - 3, 12) + 2) / 5)
  return years * 365 + leapDays + daysOfMonths + date - 719_469
}

export function fromDay(day: number): CalendarDate {
  let year = 1970 + Math.floor((day - 57) / 365.2425)
  if (toDay(year, 3, 1) > day) year--
  const sinceMarch = day - toDay(year, 3, 1)
  const months = Math.floor((5 * sinceMarch + 2) / 153)
  const date = sinceMarch - Math.floor((153 * months + 2) / 5) + 1
  return months < 10
    ? { year, month: months + 3, date }
    : { year: year + 1, month: months - 9, date }
}

/** From 1 for Sunday to 7. */
export function weekdayOf(day: number): number {
  return modulo(day + 4, 7) + 1
}

export function sundayOf(day: number): number {
  return day - weekdayOf(day) + 1
}
