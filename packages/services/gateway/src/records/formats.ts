// Keys and values as JSON.
import { isUtf8 } from 'node:buffer'
import { rejectWith } from '@samsa/http'
import type { Parsed } from '@samsa/http'
import { readFraming } from '@samsa/protocol'
import type { BoundedRecord } from '@samsa/protocol'
import { parseBase64 } from '@samsa/stdx'
import { checkJsonSize, checkPayloadSize, printJson } from '@samsa/values'
import { choice } from '../input.ts'
import type { Schemas } from './schemas.ts'

/** `auto` is `schema` where there is one, and otherwise `text`. */
const FORMATS = ['auto', 'text', 'json', 'base64', 'schema'] as const
export const formatOptions = {
  keyFormat: choice('keyFormat', FORMATS),
  valueFormat: choice('valueFormat', FORMATS),
}

export type Part = 'key' | 'value'
export type Format = (typeof FORMATS)[number]
export type Formats = Readonly<{ [Each in Part]: Format }>

export function formatsIn({ keyFormat, valueFormat }: Parsed<typeof formatOptions>): Formats {
  return { key: keyFormat, value: valueFormat }
}

export function usesSchemas({ key, value }: Formats): boolean {
  return key === 'schema' || value === 'schema'
}

/** Replaces `auto` by `schema` for a key or value that names one. Otherwise it is read as text. */
export function detectFormats(formats: Formats, record: BoundedRecord): Formats {
  const detect = (part: Part): Format => {
    if (formats[part] !== 'auto') return formats[part]
    const framing = readFraming(record[part], part, record.headers)
    return framing === undefined || (framing.id === undefined && framing.isPlainJson)
      ? 'text'
      : 'schema'
  }
  return { key: detect('key'), value: detect('value') }
}

/**
 * One line of JSON. With the format `schema`, `schemas.prepare` must have been called for the
 * record.
 */
export function printRecord(
  topic: string,
  partition: number,
  record: BoundedRecord,
  formats: Formats,
  schemas: Schemas | undefined,
): string {
  const place = `"topic":"${topic}","partition":${partition},"offset":${record.offset},"timestamp":${record.timestamp}`
  if (record.overLimit !== undefined)
    return `{${place},"valueError":${JSON.stringify(record.overLimit)},"headers":{}}`
  const decoded = (part: Part): string => printJson(schemas?.decode(topic, part, record))
  return `{${place},${printPart('key', record.key, formats.key, decoded)},${printPart('value', record.value, formats.value, decoded)},${printHeaders(record)}}`
}

/**
 * Bytes that do not have the format are sent as base64 with the reason, so that one record cannot
 * end a stream.
 */
function printPart(
  part: Part,
  bytes: Buffer | null,
  format: Format,
  decoded: (part: Part) => string,
): string {
  if (bytes === null) return `"${part}":null`
  try {
    return `"${part}":${format === 'schema' ? decoded(part) : printBytes(bytes, format)}`
  } catch (error) {
    return `"${part}Base64":"${bytes.toString('base64')}","${part}Error":${JSON.stringify((error as Error).message)}`
  }
}

function printBytes(bytes: Buffer, format: Format): string {
  if (format === 'base64') return `"${bytes.toString('base64')}"`
  checkPayloadSize(bytes)
  if (!isUtf8(bytes))
    throw new Error('The bytes are not UTF-8: read them with the format base64 or schema')
  const text = bytes.toString()
  if (format !== 'json') return JSON.stringify(text)
  // The text itself is sent, which keeps large numbers exact. In valid JSON a line break can only
  // be white space.
  checkJsonSize(text)
  JSON.parse(text)
  return text.replaceAll(/[\r\n]/g, ' ')
}

/** Of repeated headers the last one counts. */
function printHeaders({ headers }: BoundedRecord): string {
  if (headers.length === 0) return '"headers":{}'
  const entries = headers.map(({ key, value }) => [
    key,
    value !== null && !isUtf8(value)
      ? { base64: value.toString('base64') }
      : (value?.toString() ?? null),
  ])
  return `"headers":${JSON.stringify(Object.fromEntries(entries))}`
}

/** For the format `json`, `given` is the JSON as text. */
export function bytesIn(
  name: string,
  given: unknown,
  format: Exclude<Format, 'auto' | 'schema'>,
): Buffer {
  if (typeof given !== 'string')
    rejectWith(
      400,
      `${name} must be a string in the format ${format}. For other types use the format json`,
    )
  if (format !== 'base64') return Buffer.from(wellFormed(name, given))
  return parseBase64(given) ?? rejectWith(400, `${name} is not base64`)
}

/** Node would write U+FFFD instead. Cutting a string within an emoji causes this. */
export function wellFormed(name: string, text: string): string {
  return text.isWellFormed()
    ? text
    : rejectWith(400, `${name} has half of a surrogate pair, which UTF-8 lacks`)
}
