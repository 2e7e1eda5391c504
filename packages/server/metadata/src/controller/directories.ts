import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  Input,
} from '@samsa/protocol'
import { pushAll } from '@samsa/stdx'
import { metadataVersionSupports } from '../features/metadata-version.ts'
import { isOnlineDirectory } from '../image/directory-id.ts'
import type { PartitionRegistration } from '../image/metadata-image.ts'
import { directoryOf } from '../image/partition-registration.ts'
import { because } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { ErrorCode } from './api-error.ts'
import { staleEpoch } from './brokers.ts'
import type { ControllerState } from './controller-state.ts'
import { leaderAndIsrUpdates, partitionContext } from './leader-changes.ts'
import type { PartitionRef } from './leader-changes.ts'
import { changePartition } from './partition-change.ts'
import type { ControllerResult } from './types.ts'

/**
 * AssignReplicasToDirs (73): a broker with several directories reports which one contains a replica
 * (KIP-858).
 */
export function assignReplicasToDirs(
  state: ControllerState,
  request: AssignReplicasToDirsRequest,
): ControllerResult<Input<typeof AssignReplicasToDirsResponse>> {
  const { brokerId, brokerEpoch } = request
  if (!metadataVersionSupports.directoryAssignment(state.metadataVersion))
    return { records: [], atomic: false, response: { errorCode: ErrorCode.UNSUPPORTED_VERSION } }
  const stale = staleEpoch(state, brokerId, brokerEpoch)
  const broker = state.broker(brokerId)
  if (stale !== undefined || broker === undefined)
    return { records: [], atomic: false, response: { errorCode: ErrorCode.STALE_BROKER_EPOCH } }
  const records: MetadataRecord[] = []
  const offline: PartitionRef[] = []
  const directories = request.directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partitionIndex }) => {
        const topic = state.topicById(topicId)
        if (topic === undefined) return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_ID }
        const partition = topic.partitions[partitionIndex]
        if (partition === undefined)
          return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
        if (!partition.replicas.includes(brokerId))
          return { partitionIndex, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
        const ref = { topic, partitionId: partitionIndex, partition }
        // A partition without a leader may have waited for this replica, whose old directory was
        // replaced.
        const moved = {
          ...partition,
          directories: partition.directories.with(partition.replicas.indexOf(brokerId), id),
        }
        const context = partitionContext(
          state,
          partition.leader < 0 ? { ...ref, partition: moved } : ref,
        )
        const isReplaced =
          isOnlineDirectory(id, broker.directories) &&
          !state.hasOnlineDirectory(brokerId, directoryOf(partition, brokerId))
        const lastKnownElr = isReplaced ? demoteEmptyLeader(partition, brokerId) : undefined
        const record = changePartition(partition, context, {
          directory: { brokerId, id },
          ...(lastKnownElr && { lastKnownElr }),
        })
        if (record !== undefined) records.push(record)
        if (!isOnlineDirectory(id, broker.directories)) offline.push(ref)
        return { partitionIndex, errorCode: ErrorCode.NONE }
      }),
    })),
  }))
  pushAll(records, leaderAndIsrUpdates(state, { remove: brokerId }, offline))
  return {
    records: because(`broker ${brokerId} reported the directories of its replicas`, records),
    atomic: false,
    response: { errorCode: ErrorCode.NONE, directories },
  }
}

/**
 * The last known ELR after the directory of a replica was replaced; undefined if it stays. If the
 * last leader were elected with an empty log, the other replicas would delete all their records. A
 * list of several replicas prevents that election, also in Apache Kafka's controller, and gives the
 * order for an unclean one.
 */
function demoteEmptyLeader(
  { replicas, lastKnownElr }: PartitionRegistration,
  brokerId: number,
): number[] | undefined {
  if (replicas.length === 1 || !lastKnownElr.includes(brokerId)) return undefined
  return [
    ...(lastKnownElr.length > 1 ? lastKnownElr : replicas).filter(
      (replica) => replica !== brokerId,
    ),
    brokerId,
  ]
}
