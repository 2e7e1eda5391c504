import { readDeadLetter } from '@samsa/client'
import { readSchemaId, SCHEMA_ID_HEADERS, schemaIdBytes } from '@samsa/protocol'
import type { SchemaId } from '@samsa/protocol'
import { messageOf, present } from '@samsa/stdx'
import type { Formats, Header, Message, Payload, ReadFormat } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { refuse, statusOf } from '../server/failure.ts'
import { formatDetector, isDetectedFormat, readerLoaders } from './detected-formats.ts'
import type { PartReader } from './detected-formats.ts'
import { Content, decode, guess } from './formats.ts'
import { maskContent, maskHeaders } from './masking.ts'
import type { MaskRule } from './masking.ts'
import type { RawRecord } from './record-run.ts'
import { pluginOf } from './plugins.ts'
import type { Plugin } from './plugins.ts'
import type { SchemaDecoder } from './schema-codec.ts'

/** A record as the user may see it. Searches work on this, so their hits reveal nothing about masked fields. */
export interface DecodedRecord {
  readonly raw: RawRecord
  readonly key: Content | null
  readonly value: Content | null
  readonly headers: Header[]
}

type Part = 'key' | 'value'
const PARTS = ['key', 'value'] as const
/** Binary numbers look like schema ids, so a topic can seem to have millions of schemas. */
const MAX_UNKNOWN_IDS = 20

/** Decodes and masks the records of one topic, for one request. */
export class RecordDecoder {
  readonly #call: Call
  readonly #topic: string
  readonly #formats: Record<Part, ReadFormat>
  /** A text is the reason why there is no decoder. */
  readonly #schemas = new Map<SchemaId, SchemaDecoder | string>()
  readonly #unknownIds = { key: 0, value: 0 }
  #plugin: Plugin | undefined
  readonly #detect: ReturnType<typeof formatDetector>
  readonly #readers = new Map<ReadFormat, PartReader>()
  #redrives: Promise<Map<string, number>> | undefined

  constructor(call: Call, { topic, keyFormat = 'auto', valueFormat = 'auto' }: Formats & { topic: string }) {
    const chosen = (format: ReadFormat): ReadFormat => (format === 'auto' && topic === '__consumer_offsets' ? 'consumer-offsets' : format)
    this.#call = call
    this.#topic = topic
    this.#detect = formatDetector(topic)
    this.#formats = { key: chosen(keyFormat), value: chosen(valueFormat) }
  }

  async decode(records: readonly RawRecord[]): Promise<DecodedRecord[]> {
    this.#plugin ??= await pluginOf(this.#call.site.settings.plugins, this.#topic)
    const decoded: DecodedRecord[] = []
    for (const raw of records) {
      const masks = this.masksOf(raw)
      for (const part of PARTS) {
        const format = this.#formatOf(raw, part, masks)
        if (isDetectedFormat(format) && !this.#readers.has(format)) this.#readers.set(format, await readerLoaders[format]())
        const id = format === 'auto' || format === 'schema' ? schemaIdOf(raw, part) : undefined
        if (id !== undefined && !this.#schemas.has(id) && this.#unknownIds[part] < MAX_UNKNOWN_IDS) await this.#load(id, part)
      }
      const headers = raw.headers.map(({ key, value }) => ({ key, value: value && headerText(value) }))
      const [key, value] = [this.#content(raw, 'key', masks), this.#content(raw, 'value', masks)]
      decoded.push({ raw, key, value, headers: masks.length === 0 ? headers : maskHeaders(masks, headers) })
    }
    return decoded
  }

  async message({ raw, key, value, headers }: DecodedRecord, maxLength = Infinity): Promise<Message> {
    const { partition, offset, timestampMs } = raw
    const message = {
      partition,
      offset,
      timestampMs,
      key: payloadOf(key, raw.key, maxLength),
      value: payloadOf(value, raw.value, maxLength),
      headers,
    }
    const letter = readDeadLetter({
      headers: headers.map((each) => ({ key: each.key, value: each.value === null ? null : Buffer.from(each.value) })),
    })
    if (letter === undefined) return message
    const atMs = (await (this.#redrives ??= this.#call.site.audit.redrives(this.#topic))).get(letterKey(raw))
    return { ...message, deadLetter: { ...letter, redrivenAtMs: atMs } }
  }

  async one(raw: RawRecord): Promise<Message> {
    return await this.message(present((await this.decode([raw]))[0], 'every record is decoded'))
  }

  /** A dead letter also has the masks of its original topic. */
  masksOf(raw: RawRecord): readonly MaskRule[] {
    const { masks } = this.#call.site.settings
    if (masks.length === 0) return masks
    const origins = raw.headers.flatMap((header) => readDeadLetter({ headers: [header] })?.topic ?? [])
    return masks.filter(({ topics }) => [this.#topic, ...origins].some((topic) => topics.test(topic)))
  }

  #content(raw: RawRecord, part: Part, masks: readonly MaskRule[]): Content | null {
    const bytes = raw[part]
    if (bytes === null) return null
    const content = this.#read(this.#formatOf(raw, part, masks), bytes, raw, part)
    return masks.length === 0 ? content : maskContent(masks, content, part)
  }

  #formatOf(raw: RawRecord, part: Part, masks: readonly MaskRule[]): ReadFormat {
    // Another format would show the masked fields as bytes.
    const format = masks.length === 0 ? this.#formats[part] : 'auto'
    return format === 'auto' && this.#plugin?.[part] === undefined ? this.#detect(raw, part) : format
  }

  #read(format: ReadFormat, bytes: Buffer, raw: RawRecord, part: Part): Content {
    try {
      const codec = format === 'auto' ? this.#plugin?.[part] : undefined
      if (codec !== undefined) return new Content('json', undefined, codec.decode(bytes, this.#topic) ?? null)
      if (isDetectedFormat(format)) return new Content(format, undefined, this.#readers.get(format)?.(bytes, part, raw))
      if (format !== 'auto' && format !== 'schema') return decode(format, bytes, raw.key)
      const id = schemaIdOf(raw, part)
      if (id === undefined) return format === 'auto' ? guess(bytes) : refuse(400, 'There is no schema id')
      const schema = this.#schemas.get(id) ?? `Schema ${id} was not looked up, after the failures before it`
      if (typeof schema === 'string') return guess(bytes).with({ error: schema })
      const header = idHeader(raw, part)
      const data = header ? schema.decoder(bytes, 0, header.subarray(schemaIdBytes(id))) : schema.decoder(bytes, schemaIdBytes(id))
      return new Content('schema', undefined, data).with(schema.factsOf(header ?? bytes, schemaIdBytes(id)))
    } catch (error) {
      return guess(bytes).with({ error: messageOf(error) })
    }
  }

  async #load(id: SchemaId, part: Part): Promise<void> {
    try {
      const registry = await this.#call.clients.registry()
      const { loadDecoder } = await import('./schema-codec.ts')
      this.#schemas.set(id, await loadDecoder(registry, id, `${this.#topic}-${part}`))
    } catch (error) {
      this.#unknownIds[part] += statusOf(error) < 500 ? 1 : MAX_UNKNOWN_IDS
      this.#schemas.set(id, `Schema ${id} is not available: ${messageOf(error)}`)
    }
  }
}

/** Identifies a dead letter in the audit log. The timestamp differs in a topic that was created again. */
export function letterKey({ partition, offset, timestampMs }: RawRecord): string {
  return `${partition}/${offset}/${timestampMs}`
}

export function headerText(bytes: Buffer): string {
  const { format, text } = guess(bytes)
  return format === 'hex' ? `0x${text}` : text
}

function idHeader({ headers }: RawRecord, part: Part): Buffer | null | undefined {
  return headers.length === 0 ? undefined : headers.findLast(({ key }) => key === SCHEMA_ID_HEADERS[part])?.value
}

/** No schema has the id 0, but every small 64-bit number begins like it. */
function schemaIdOf(raw: RawRecord, part: Part): SchemaId | undefined {
  const bytes = raw[part]
  return bytes === null ? undefined : readSchemaId(idHeader(raw, part) ?? bytes) || undefined
}

function payloadOf(content: Content | null, bytes: Buffer | null, maxLength: number): Payload | null {
  if (content === null || bytes === null) return null
  const { format, text, isJson, facts } = content
  const payload = { format, text, isJson, sizeBytes: bytes.length, ...facts }
  return text.length > maxLength ? { ...payload, text: text.slice(0, maxLength), isJson: false, isShortened: true } : payload
}
