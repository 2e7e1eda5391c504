import type { PartitionChangeRecord } from '@samsa/protocol'
import { NO_LEADER_CHANGE } from '../image/partition-registration.ts'
import type { MetadataRecord, MetadataRecordName, MetadataRecordTypes } from './metadata-record.ts'

type RecordOf<Name extends MetadataRecordName> = Extract<MetadataRecord, { readonly type: Name }>

/** A record of `type`, with all of its fields. */
export function makeRecord<Name extends MetadataRecordName>(
  type: Name,
  version: number,
  data: MetadataRecordTypes[Name],
): RecordOf<Name>
export function makeRecord(type: MetadataRecordName, version: number, data: unknown): unknown {
  return { type, version, data }
}

/** Returns the records with `cause` on the first one. */
export function because(cause: string, records: readonly MetadataRecord[]): MetadataRecord[] {
  const [first] = records
  return first === undefined ? [] : records.with(0, { ...first, cause })
}

/** A PartitionChangeRecord without changes. */
export function emptyPartitionChange(topicId: string, partitionId: number): PartitionChangeRecord {
  return {
    partitionId,
    topicId,
    isr: null,
    leader: NO_LEADER_CHANGE,
    replicas: null,
    removingReplicas: null,
    addingReplicas: null,
    leaderRecoveryState: -1,
    directories: null,
    eligibleLeaderReplicas: null,
    lastKnownElr: null,
  }
}

export function isEmptyPartitionChange(change: PartitionChangeRecord): boolean {
  return (
    change.isr === null &&
    change.leader === NO_LEADER_CHANGE &&
    change.replicas === null &&
    change.removingReplicas === null &&
    change.addingReplicas === null &&
    change.leaderRecoveryState === -1 &&
    change.directories === null &&
    change.eligibleLeaderReplicas === null &&
    change.lastKnownElr === null
  )
}

export function configRecord(
  resource: { type: number; name: string },
  name: string,
  value: string | null,
): RecordOf<'ConfigRecord'> {
  return makeRecord('ConfigRecord', 0, {
    resourceType: resource.type,
    resourceName: resource.name,
    name,
    value,
  })
}
