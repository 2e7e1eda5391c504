// Nest reads the headers that address a reply as text. Spring's ReplyingKafkaTemplate sends 16
// random bytes as the correlation id and four as the partition, so these pass through Nest encoded.
import { KafkaHeaders } from '@nestjs/microservices'
import type { ServerKafka } from '@nestjs/microservices'

type Payload = Parameters<ServerKafka['handleMessage']>[0]

const { CORRELATION_ID, REPLY_PARTITION, REPLY_TOPIC } = KafkaHeaders
const ENCODED = 'hex:'
/** Printable ASCII, but not what Nest 11 would parse as JSON. */
const PLAIN_ID = /^(?![[{]|hex:)[ -~]*$/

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
