import {
  decodeMessage,
  groupRecordTypes,
  LegacyOffsetCommitKey,
  LegacyOffsetCommitValue,
  OffsetCommitKey,
  ZERO_UUID,
} from '@samsa/protocol'
import { readVersion, recordKind } from '@samsa/coordinator'
import type { EncodedRecord, RecordKind } from '@samsa/coordinator'

/** The only version with an expiry time (OffsetCommit versions 2 to 4 with a retention). */
const EXPIRING_OFFSET_COMMIT_VALUE_VERSION = 1
const NO_EXPIRY = -1

/** The versions that Apache Kafka 4.4 writes, where they are not 0. */
const WRITTEN_VERSIONS: Readonly<Record<string, number>> = { OffsetCommit: 4, GroupMetadata: 3 }

/** A LegacyOffsetCommit is read as an OffsetCommit, and never written. */
type RecordType = Exclude<
  (typeof groupRecordTypes)[keyof typeof groupRecordTypes],
  { name: 'LegacyOffsetCommit' }
>

type Kinds = {
  [Type in RecordType as Type['name']]: RecordKind<Type['name'], Type['key'], Type['value']>
}

const kinds = Object.fromEntries(
  Object.values(groupRecordTypes)
    .filter(({ name }) => name !== 'LegacyOffsetCommit')
    .map(({ name, key, value }) => [name, recordKind(name, key, value, WRITTEN_VERSIONS[name])]),
) as Kinds

/** A record of `__consumer_offsets` that this coordinator knows. `value` null is a tombstone. */
export type GroupRecord = {
  [Type in keyof Kinds]: NonNullable<ReturnType<Kinds[Type]['decode']>>
}[keyof Kinds]

/** The records of consumer groups (KIP-848). */
export type ConsumerGroupRecord = Extract<GroupRecord, { readonly type: `Consumer${string}` }>

/** The records of share groups (KIP-932). */
export type ShareGroupRecord = Extract<GroupRecord, { readonly type: `Share${string}` }>

/** The records of streams groups (KIP-1071). */
export type StreamsGroupRecord = Extract<GroupRecord, { readonly type: `Streams${string}` }>

const kindsByKeyType = new Map(Object.values(kinds).map((kind) => [kind.keyType, kind]))

export function encodeGroupRecord(record: GroupRecord): EncodedRecord {
  const expires =
    record.type === 'OffsetCommit' &&
    record.value !== null &&
    record.value.expireTimestamp !== NO_EXPIRY
  const kind: { encode(key: object, value: object | null, version?: number): EncodedRecord } =
    kinds[record.type]
  return kind.encode(
    record.key,
    record.value,
    expires ? EXPIRING_OFFSET_COMMIT_VALUE_VERSION : undefined,
  )
}

/**
 * Reads a record back; its bytes are views. Undefined for types and versions that this coordinator
 * does not know. Throws ProtocolError for malformed bytes.
 */
export function decodeGroupRecord(
  key: Uint8Array,
  value: Uint8Array | null,
): GroupRecord | undefined {
  const keyType = readVersion(key) ?? -1
  if (keyType !== LegacyOffsetCommitKey.apiKey)
    return kindsByKeyType.get(keyType)?.decode(key, value)
  if (value === null || readVersion(value) !== 0) return kinds.OffsetCommit.decode(key, value)
  const legacy = decodeMessage(LegacyOffsetCommitValue, 0, value, 2)
  return {
    type: 'OffsetCommit',
    key: decodeMessage(OffsetCommitKey, 0, key, 2),
    value: { ...NEW_FIELDS, ...legacy },
  }
}

const NEW_FIELDS = { leaderEpoch: -1, expireTimestamp: NO_EXPIRY, topicId: ZERO_UUID }
