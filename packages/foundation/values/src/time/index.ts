export {
  DAY_MS,
  dayAndTime,
  daysInMonth,
  fromDay,
  GREGORIAN,
  JULIAN_UNTIL_1582,
  modulo,
  padded,
  toDay,
} from './calendar.ts'
export {
  clockText,
  isoDate,
  isoTime,
  readIsoTime,
  readIsoTimestamp,
  toEpochMicros,
  toEpochMs,
} from './iso.ts'
export { isoOffset, systemZone, timeZone, toInstant, toLocal, UTC } from './zone.ts'
export type { TimeZone } from './zone.ts'
