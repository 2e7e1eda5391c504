import { readVersion, recordKind } from '@samsa/coordinator'
import type { EncodedRecord } from '@samsa/coordinator'
import { ShareSnapshotKey, ShareUpdateKey, WITH_DROPPED_RECORDS } from '@samsa/protocol'
import type { Message } from '@samsa/protocol'

const snapshot = recordKind('ShareSnapshot', ShareSnapshotKey, WITH_DROPPED_RECORDS.snapshot)
const update = recordKind('ShareUpdate', ShareUpdateKey, WITH_DROPPED_RECORDS.update)

export type ShareSnapshotValue = Message<typeof WITH_DROPPED_RECORDS.snapshot>
export type ShareUpdateValue = Message<typeof WITH_DROPPED_RECORDS.update>

/**
 * A record of `__share_group_state`: the whole state of a share partition, or a change of it. A
 * snapshot with `value` null deletes the state.
 */
export type ShareRecord = NonNullable<ReturnType<typeof snapshot.decode | typeof update.decode>>

export function encodeShareRecord({ type, key, value }: ShareRecord): EncodedRecord {
  return type === 'ShareSnapshot' ? snapshot.encode(key, value) : update.encode(key, value)
}

/** Returns undefined for unknown types and versions. Throws a ProtocolError for malformed bytes. */
export function decodeShareRecord(
  key: Uint8Array,
  value: Uint8Array | null,
): ShareRecord | undefined {
  return [snapshot, update].find(({ keyType }) => keyType === readVersion(key))?.decode(key, value)
}
