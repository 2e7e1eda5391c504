// Confluent's Java client before 6.0 rejects a response with a field that it does not know.
import type { IncomingMessage } from 'node:http'
import { splitUrl } from '@samsa/http'
import type { SchemaVersion } from '../state/schema-content.ts'
import type { Call } from './call.ts'
import { MEDIA_TYPE } from './messages.ts'

const RETAGGING = /\/versions\/[^/]+\/tags$/

/**
 * Whether the request can come from such a client. Later releases are known by a header (from
 * 8.0.3 and 8.1.1) or by their parameters. A request for a version can have neither, so that route
 * does not ask, and always responds with all fields.
 */
export function isFromOldClient({ headers, url }: IncomingMessage): boolean {
  const isJavaClient =
    headers['user-agent']?.startsWith('Java/') === true && headers['content-type'] === MEDIA_TYPE
  if (!isJavaClient || 'confluent-accept-unknown-properties' in headers) return false
  const { path, query } = splitUrl(url)
  const isOfLaterRelease = query.has('normalize') || query.has('subject') || RETAGGING.test(path)
  return !isOfLaterRelease
}

/**
 * For an old client, leaves out the fields that Confluent's registry 8 has added. A data contract
 * stays, so that no client skips its rules unnoticed.
 */
export function forClient(call: Call, version: SchemaVersion): Partial<SchemaVersion> {
  if (!call.isOldClient) return version
  const { guid: _guid, ts: _ts, deleted: _deleted, schemaType, ...known } = version
  return schemaType === 'AVRO' ? known : { ...known, schemaType }
}
