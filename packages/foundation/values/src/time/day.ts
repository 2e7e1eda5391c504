const DAY = /^\d{4}-(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])$/

/**
 * Whether a string such as `2026-01-31` is a day of the calendar (ISO 8601). `Date.parse` takes
 * February 30 for a day in March.
 */
export function isDay(text: string): boolean {
  if (!DAY.test(text)) return false
  const day = Number(text.slice(8))
  return day <= 28 || new Date(text).getUTCDate() === day
}
