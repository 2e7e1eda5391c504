export { dateFormatter, timeFormatter, timestampFormatter } from './format.ts'
export {
  dayParser,
  lenientDayParser,
  parseTimestamp,
  timeParser,
  timestampParser,
} from './parse.ts'
export { simpleDateFormat } from './simple-format.ts'
export type { SimpleDateFormat } from './simple-format.ts'
export { findMisreading } from './simple-parse.ts'
