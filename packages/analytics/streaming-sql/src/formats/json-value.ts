// Values in the HTTP API: JSON with all digits, dates and times in ISO 8601, and bytes in base64.
import { unlessThrown } from '@samsa/stdx'
import { stringifyExactJson } from '@samsa/values'
import { fail } from '@samsa/values/errors'
import type { SqlType } from '../types/sql-type.ts'
import { textParser, textPrinter } from '../types/text.ts'
import { printIsoTime, printIsoTimestamp } from '../types/time-text.ts'
import type { Value } from '../types/value.ts'
import { jsonReader } from './json-reader.ts'
import { jsonWriter } from './json-writer.ts'
import { FINE_TIME } from './rounding.ts'
import { isFineTime, isTime } from './scalars.ts'

function timePrinter(type: SqlType): ((value: Value) => string) | undefined {
  if (type.kind !== 'TIME') return isTime(type) ? textPrinter(type) : undefined
  // CAST leaves the milliseconds of a TIME out.
  return (ms) =>
    (ms as number) % 1000 === 0
      ? printIsoTime(ms as number)
      : printIsoTimestamp(ms as number).slice('1970-01-01T'.length)
}

function timeParser(type: SqlType): ((text: string) => Value) | undefined {
  const parse = isTime(type) ? textParser(type) : undefined
  if (parse === undefined) return undefined
  return (text) => {
    const time = unlessThrown(() => parse(text)) ?? fail(`expected a ${type.kind} in ISO 8601`)
    return isFineTime(text) ? fail(FINE_TIME) : time
  }
}

/** Returns a function that prints a value of the type as JSON. */
export function printJsonValue(type: SqlType): (value: Value) => string {
  const write = jsonWriter(type, { textPrinter: timePrinter })
  return (value) => write(value).toString()
}

/**
 * Returns a function that converts what `parseExactJson` returns. Names of fields match as in a
 * topic, but an unknown one is an error. It throws an InvalidValueError that has the path.
 */
export function fromJsonValue(type: SqlType): (json: unknown) => Value {
  const read = jsonReader(type, { rejectsUnknown: true, textParser: timeParser })
  return (json) => {
    const bytes = Buffer.from(stringifyExactJson(json) ?? 'null')
    return read(bytes, 0, bytes.length)
  }
}
