import type { Duplex } from 'node:stream'
import type { OutgoingHeader, ProducerRecord } from '@samsa/client'
import { dictionary, rejectWith } from '@samsa/http'
import type { HttpError, Parsed } from '@samsa/http'
import { sumOf } from '@samsa/stdx'
import { FRAMING_HEADERS } from '@samsa/protocol'
import * as v from 'valibot'
import type { Clients } from '../access/clients.ts'
import type { Grant } from '../access/session.ts'
import type { Context } from '../context.ts'
import { toHttpError } from '../errors.ts'
import { freshTopic } from '../fresh-topic.ts'
import { wholeNumber } from '../input.ts'
import { bytesIn, wellFormed } from './formats.ts'
import type { Format, Part, formatOptions } from './formats.ts'
import { memberOf, parseSpelled, printSpelled } from './spelling.ts'

const HEADER = 'The value of a header is a string, a number, null or { "base64": "…" }'
const headerValue = v.union(
  [v.null(), v.string(), v.number(), v.bigint(), v.object({ base64: v.unknown() }, HEADER)],
  HEADER,
)

/** The formats decide what a key and a value may be. */
export const recordFields = {
  key: v.optional(v.unknown()),
  value: v.unknown(),
  headers: v.optional(dictionary(headerValue, 'headers must be a JSON object')),
  partition: v.optional(wholeNumber('partition')),
  timestamp: v.optional(wholeNumber('timestamp')),
}
type GivenRecord = Parsed<typeof recordFields>

export interface Produced {
  readonly partition: number
  readonly offset: number
}

interface Encoder {
  readonly format: Format
  readonly encode: (given: unknown) => Buffer
}

/** An estimate of the bytes of a record besides its content, for quotas. */
const RECORD_OVERHEAD_BYTES = 10

/**
 * Checks all records, and then sends them with acks=all. Resolves when the producer has them, so a
 * caller that awaits it keeps the order of its calls. Each result resolves when the record has an
 * outcome. Records that wait for a quota are dropped when the socket closes.
 */
export async function produce(
  { quotas, totals }: Context,
  grant: Grant,
  request: {
    readonly topic: string
    readonly formats: Parsed<typeof formatOptions>
    readonly records: readonly GivenRecord[]
    /** The message from which the records were parsed. */
    readonly text: string
  },
  socket: Duplex,
): Promise<Promise<Produced | HttpError>[]> {
  const { topic, formats } = request
  const { clients, user } = grant.session
  grant.check('Write', topic)
  const { partitions } = await clients.cluster.topic(topic)
  const hasKeys = request.records.some(({ key = null }) => key !== null)
  const encoders = {
    key: await loadEncoder(clients, topic, 'key', hasKeys ? formats.keyFormat : 'text'),
    value: await loadEncoder(clients, topic, 'value', formats.valueFormat),
  }
  // A forwarded schema id does not describe the bytes that are encoded here.
  const staleHeaders = (['key', 'value'] as const)
    .filter((part) => encoders[part].format === 'schema' || encoders[part].format === 'json')
    .flatMap((part) => FRAMING_HEADERS[part])
  const records = withSpelling(request.records, request.text, formats).map((given) =>
    buildRecord(topic, given, encoders, staleHeaders),
  )
  const named = Math.max(...records.map(({ partition = 0 }) => partition))
  if (
    named >= partitions.length &&
    named >= (await freshTopic(clients.cluster, topic)).partitions.length
  )
    rejectWith(404, `The topic ${topic} has no partition ${named}`)
  await quotas.admit(user, 'producer_byte_rate', sumOf(records, measureSize), abortOnClose(socket))
  grant.check('Write', topic)
  return records.map((record) =>
    clients.producer.send(record).then(({ partition, offset }) => {
      totals.produced++
      return { partition, offset }
    }, toHttpError),
  )
}

/** Replaces the parts in the format `json`, and the numbers in headers, by their text. */
function withSpelling(
  records: readonly GivenRecord[],
  text: string,
  { keyFormat, valueFormat }: Parsed<typeof formatOptions>,
): readonly GivenRecord[] {
  const hasNumbers = ({ headers = {} }: GivenRecord): boolean =>
    Object.values(headers).some((value) => typeof value === 'number')
  const usesJson = keyFormat === 'json' || valueFormat === 'json'
  if (!usesJson && !records.some(hasNumbers)) return records
  const spelled = parseSpelled(text)
  return records.map((record, index) => {
    const printPart = (part: Part): string | null => {
      const node = memberOf(spelled[index], part)
      return node === null ? null : printSpelled(node)
    }
    const printHeader = (name: string): string =>
      printSpelled(memberOf(memberOf(spelled[index], 'headers'), name))
    const headers = Object.entries(record.headers ?? {}).map(
      ([name, value]) => [name, typeof value === 'number' ? printHeader(name) : value] as const,
    )
    return {
      ...record,
      headers: Object.fromEntries(headers),
      ...(keyFormat === 'json' && { key: printPart('key') }),
      ...(valueFormat === 'json' && { value: printPart('value') }),
    }
  })
}

const closings = new WeakMap<Duplex, AbortSignal>()

function abortOnClose(socket: Duplex): AbortSignal {
  const known = closings.get(socket)
  if (known !== undefined) return known
  const closing = new AbortController()
  if (socket.destroyed) closing.abort()
  else socket.once('close', () => closing.abort())
  closings.set(socket, closing.signal)
  return closing.signal
}

async function loadEncoder(
  clients: Clients,
  topic: string,
  part: Part,
  wanted: Format,
): Promise<Encoder> {
  const chosen = wanted === 'auto' ? undefined : wanted
  const format = chosen ?? (clients.hasRegistry ? 'schema' : 'text')
  if (format !== 'schema') return { format, encode: (given) => bytesIn(part, given, format) }
  const subject = `${topic}-${part}`
  const schemas = await clients.schemas()
  const encode = await schemas.encoder(subject).catch((error: unknown) => {
    const { status, message } = toHttpError(error)
    return rejectWith(status, chosen ? message : `${message}. ${part}Format=text needs no schema`)
  })
  if (encode !== undefined) return { format, encode }
  if (!chosen) return await loadEncoder(clients, topic, part, 'text')
  schemas.forget(subject)
  return rejectWith(404, `The schema registry has no subject ${subject}`)
}

function buildRecord(
  topic: string,
  given: GivenRecord,
  encoders: Readonly<Record<Part, Encoder>>,
  staleHeaders: readonly string[],
): ProducerRecord {
  const { key = null, value, headers = {}, partition, timestamp: timestampMs } = given
  return {
    topic,
    key: key === null ? null : encoders.key.encode(key),
    value: value === null ? null : encoders.value.encode(value),
    headers: Object.entries(headers)
      .filter(([name]) => !staleHeaders.includes(name))
      .map(buildHeader),
    ...(partition !== undefined && { partition }),
    ...(timestampMs !== undefined && { timestampMs }),
  }
}

function buildHeader([key, value]: [string, v.InferOutput<typeof headerValue>]): OutgoingHeader {
  wellFormed('The name of a header', key)
  if (value === null) return { key, value }
  if (typeof value !== 'object') return { key, value: wellFormed('A header', String(value)) }
  return { key, value: bytesIn('A header', value.base64, 'base64') }
}

export function measureSize({
  key,
  value,
  headers = [],
}: Pick<ProducerRecord, 'key' | 'value' | 'headers'>): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}
