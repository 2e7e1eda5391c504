// Values in the HTTP API: JSON with all digits, dates and times in ISO 8601, and bytes in base64.
import { fail, written } from '@samsa/schema/values'
import { stringifyExactJson } from '@samsa/stdx'
import type { SqlType } from '../types/sql-type.ts'
import type { Value } from '../types/value.ts'
import { jsonReader } from './json-reader.ts'
import { jsonWriter } from './json-writer.ts'

const DAY_MS = 86_400_000

function timePrinter({ kind }: SqlType): ((value: Value) => string) | undefined {
  const iso = (ms: Value): string => new Date(ms as number).toISOString().slice(0, -1)
  if (kind === 'TIMESTAMP') return iso
  if (kind === 'DATE') return (days) => iso((days as number) * DAY_MS).slice(0, -13)
  if (kind === 'TIME')
    return (ms) =>
      iso(ms)
        .slice(-12)
        .replace(/(:00)?\.000$/, '')
  return undefined
}

function timeParser({ kind }: SqlType): ((text: string) => Value) | undefined {
  const parse = (text: string): number => {
    const ms = Date.parse(/T.*[Z+-]/.test(text) || !text.includes('T') ? text : `${text}Z`)
    return Number.isNaN(ms) ? fail(`expected a ${kind} in ISO 8601`) : ms
  }
  if (kind === 'TIMESTAMP') return parse
  if (kind === 'DATE') return (text) => Math.floor(parse(text) / DAY_MS)
  return kind === 'TIME' ? (text) => parse(`1970-01-01T${text}`) : undefined
}

/** Returns a function that prints a value of the type as JSON. */
export function printJsonValue(type: SqlType): (value: Value) => string {
  const write = jsonWriter(type, timePrinter)
  return (value) => written(write, value).toString()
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
