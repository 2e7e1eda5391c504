import { isUtf8 } from 'node:buffer'
import { HIDDEN, maskData, maskHeaders } from '@samsa/masks'
import type { MaskRule } from '@samsa/masks'
import type { BoundedRecord } from '@samsa/protocol'
import { checkJsonSize, checkPayloadSize, parseJson, printJson } from '@samsa/values'
import type { Formats, Part } from './formats.ts'
import type { Schemas } from './schemas.ts'

interface Source {
  readonly topic: string
  readonly partition: number
  readonly formats: Formats
  readonly schemas: Schemas | undefined
}

/** Binary formats have these, and text does not. */
// oxlint-disable-next-line no-control-regex
const CONTROL = /[\0-\b\x0e-\x1a]/

/**
 * Like `printRecord`, with `isMasked`. What cannot be decoded is hidden, since its bytes or the
 * error could show a masked field.
 */
export function printMaskedRecord(
  { topic, partition, formats, schemas }: Source,
  record: BoundedRecord,
  masks: readonly MaskRule[],
): string {
  const mask = (part: Part, bytes: Buffer): unknown => {
    try {
      return maskData(
        masks,
        formats[part] === 'schema'
          ? schemas?.decode(topic, part, record)
          : parse(bytes, formats[part] === 'json'),
        part,
      )
    } catch {
      return HIDDEN
    }
  }
  const content = (part: Part): unknown => {
    const [bytes, format] = [record[part], formats[part]]
    if (bytes === null) return null
    const data = mask(part, bytes)
    if (format === 'json' || format === 'schema') return data
    const text = typeof data === 'string' ? data : printJson(data)
    return format === 'base64' ? Buffer.from(text).toString('base64') : text
  }
  const texts = record.headers.map(({ key, value }) => ({
    key,
    value: value && (isUtf8(value) ? value.toString() : HIDDEN),
  }))
  const headers = Object.fromEntries(
    maskHeaders(masks, texts).map(({ key, value }) => [key, value]),
  )
  const { offset, timestamp } = record
  return printJson({
    topic,
    partition,
    offset,
    timestamp,
    key: content('key'),
    value: content('value'),
    headers,
    isMasked: true,
  })
}

function parse(bytes: Buffer, isJson: boolean): unknown {
  checkPayloadSize(bytes)
  const text = bytes.toString()
  if (!isUtf8(bytes) || CONTROL.test(text)) return undefined
  checkJsonSize(text)
  return isJson || /^\s*[[{]/.test(text) ? parseJson(text) : text
}
