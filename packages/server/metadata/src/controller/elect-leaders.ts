import { Rejection } from '@samsa/protocol'
import type { ElectLeadersRequest, ElectLeadersResponse, Input } from '@samsa/protocol'
import { NO_LEADER, preferredReplica } from '../image/partition-registration.ts'
import { because } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import {
  ErrorCode,
  errorFields,
  MAX_RECORDS_PER_OPERATION,
  noError,
  tooLarge,
  withStandardText,
} from './api-error.ts'
import type { ControllerState } from './controller-state.ts'
import { partitionContext, partitionsWhere } from './leader-changes.ts'
import { changePartition } from './partition-change.ts'
import type { ControllerContext, ControllerResult } from './types.ts'

type Response = Input<typeof ElectLeadersResponse>
type TopicResult = NonNullable<Response['replicaElectionResults']>[number]

const UNCLEAN = 1
/** Of one turn of `balanceLeaders` or `electUncleanLeaders`. */
export const MAX_ELECTIONS = 1000

/**
 * ElectLeaders (43): preferred (0) or unclean (1) elections. Null partitions means all partitions
 * of the cluster.
 */
export function electLeaders(
  state: ControllerState,
  context: ControllerContext,
  request: ElectLeadersRequest,
): ControllerResult<Response> {
  const electionType = context.apiVersion === 0 ? 0 : request.electionType
  if (electionType !== 0 && electionType !== UNCLEAN)
    return failAll(
      request,
      new Rejection('INVALID_REQUEST', `Unknown election type ${electionType}`),
    )
  const records: MetadataRecord[] = []
  const everywhere = request.topicPartitions === null
  const asked =
    request.topicPartitions ??
    [...state.image.topics.byId.values()].map(({ name, partitions }) => ({
      topic: name,
      partitions: [...partitions.keys()],
    }))
  const replicaElectionResults: TopicResult[] = asked.map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions
      .map((partitionId) => ({
        partitionId,
        ...errorFields(electLeader(state, topic, partitionId, electionType, records)),
      }))
      // The response for all partitions leaves out those that need no election.
      .filter(({ errorCode }) => !everywhere || errorCode !== ErrorCode.ELECTION_NOT_NEEDED),
  }))
  if (records.length > MAX_RECORDS_PER_OPERATION) return failAll(request, tooLarge)
  const kind = electionType === UNCLEAN ? 'an unclean' : 'a preferred'
  return {
    records: because(`a client asked for ${kind} election`, records),
    atomic: false,
    response: { errorCode: ErrorCode.NONE, replicaElectionResults },
  }
}

function failAll(request: ElectLeadersRequest, error: Rejection): ControllerResult<Response> {
  const replicaElectionResults = (request.topicPartitions ?? []).map(({ topic, partitions }) => ({
    topic,
    partitionResult: partitions.map((partitionId) => ({ partitionId, ...errorFields(error) })),
  }))
  return {
    records: [],
    atomic: false,
    response: { errorCode: error.errorCode, replicaElectionResults },
  }
}

function electLeader(
  state: ControllerState,
  name: string,
  partitionId: number,
  electionType: number,
  records: MetadataRecord[],
): Rejection {
  const topic = state.topic(name)
  if (topic === undefined)
    return new Rejection('UNKNOWN_TOPIC_OR_PARTITION', `No such topic as ${name}`)
  const partition = topic.partitions[partitionId]
  if (partition === undefined)
    return new Rejection(
      'UNKNOWN_TOPIC_OR_PARTITION',
      `No such partition as ${name}-${partitionId}`,
    )
  const isUnclean = electionType === UNCLEAN
  if (isUnclean ? partition.leader !== NO_LEADER : partition.leader === preferredReplica(partition))
    return withStandardText('ELECTION_NOT_NEEDED')
  const ref = { topic, partitionId, partition }
  const record = changePartition(partition, partitionContext(state, ref), {
    election: isUnclean ? 'unclean' : 'preferred',
  })
  if (record === undefined)
    return withStandardText(
      isUnclean ? 'ELIGIBLE_LEADERS_NOT_AVAILABLE' : 'PREFERRED_LEADER_NOT_AVAILABLE',
    )
  records.push(record)
  return noError
}

/**
 * Makes the preferred replicas leaders again (auto.leader.rebalance.enable), at most 1,000 at a
 * time.
 */
export function balanceLeaders(state: ControllerState): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const ref of partitionsWhere(
    state,
    (partition) => partition.leader !== preferredReplica(partition),
  )) {
    if (records.length >= MAX_ELECTIONS) break
    if (state.disks.isSlow(ref.partition, preferredReplica(ref.partition))) continue
    const record = changePartition(ref.partition, partitionContext(state, ref), {
      election: 'preferred',
    })
    if (record !== undefined) records.push(record)
  }
  return because('the preferred replica is in sync (auto.leader.rebalance.enable)', records)
}

/**
 * Elects leaders for partitions without one if the topic allows unclean elections, at most 1,000 at
 * a time.
 */
export function electUncleanLeaders(state: ControllerState): MetadataRecord[] {
  const records: MetadataRecord[] = []
  for (const { topic, partitionId } of partitionsWhere(
    state,
    (partition) => partition.leader === NO_LEADER,
  )) {
    if (records.length >= MAX_ELECTIONS) break
    if (state.uncleanElectionEnabled(topic.name))
      electLeader(state, topic.name, partitionId, UNCLEAN, records)
  }
  return because('no in-sync replica is available (unclean.leader.election.enable)', records)
}
