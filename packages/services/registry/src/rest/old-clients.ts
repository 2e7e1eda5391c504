// Confluent's Java client before 6.0 rejects a response with a field that it does not know.
import type { SchemaVersion } from '../state/schema-content.ts'
import type { Call } from './call.ts'

/** A client that sends this header gets all fields, also with `legacy.responses.enable`. */
export const ALL_FIELDS_HEADER = 'confluent-accept-unknown-properties'

/**
 * For an old client, leaves out the fields that Confluent's registry 8 has added. A data contract
 * stays, so that no client skips its rules unnoticed.
 */
export function forClient(call: Call, version: SchemaVersion): Partial<SchemaVersion> {
  if (!call.isOldClient) return version
  const { guid: _guid, ts: _ts, deleted: _deleted, schemaType, ...known } = version
  return schemaType === 'AVRO' ? known : { ...known, schemaType }
}
