// Nest reads the headers that address a reply as text. Spring's ReplyingKafkaTemplate sends 16
// random bytes as the correlation id and four as the partition, so these pass through Nest encoded.
import { KafkaHeaders } from '@nestjs/microservices'
import type { ServerKafka } from '@nestjs/microservices'
import type { ReplyHeaderNames } from '@samsa/listeners'

type Payload = Parameters<ServerKafka['handleMessage']>[0]

const { CORRELATION_ID, REPLY_PARTITION, REPLY_TOPIC } = KafkaHeaders
const ENCODED = 'hex:'
/** Printable ASCII, but not what Nest 11 would parse as JSON. */
const PLAIN_ID = /^(?![[{]|hex:)[ -~]*$/

/** A copy of a message that has the headers with these names also under Nest's names. */
export function withNestNames(payload: Payload, names: ReplyHeaderNames): Payload {
  const headers = { ...payload.message.headers }
  for (const [own, nest] of [
    [names.correlationId, CORRELATION_ID],
    [names.topic, REPLY_TOPIC],
    [names.partition, REPLY_PARTITION],
  ] as const)
    if (own !== undefined && own in headers) headers[nest] = headers[own]
  return { ...payload, message: Object.assign({ ...payload.message }, { headers }) }
}

/** A copy of a request whose reply headers are text. An event is returned as it is. */
export function withTextAddress(payload: Payload): Payload {
  if (payload.message.headers?.[REPLY_TOPIC] === undefined) return payload
  const headers = { ...payload.message.headers }
  const { [CORRELATION_ID]: id, [REPLY_PARTITION]: partition } = headers
  if (Buffer.isBuffer(id) && !PLAIN_ID.test(id.toString()))
    headers[CORRELATION_ID] = Buffer.from(ENCODED + id.toString('hex'))
  const isBinary = Buffer.isBuffer(partition) && partition.length === 4 && partition[0] === 0
  if (isBinary) headers[REPLY_PARTITION] = Buffer.from(String(partition.readInt32BE()))
  return { ...payload, message: Object.assign({ ...payload.message }, { headers }) }
}

/** The bytes that the caller has sent. */
export function restoreCorrelationId(id: string): Buffer {
  return id.startsWith(ENCODED) ? Buffer.from(id.slice(ENCODED.length), 'hex') : Buffer.from(id)
}
