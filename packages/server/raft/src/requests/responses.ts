import { errors, readBatches } from '@samsa/protocol'
import type { QuorumResponse } from '../messages.ts'
import type { Replica } from '../replica.ts'
import type { AnyRole } from '../roles/any-role.ts'
import type { Follower } from '../roles/follower.ts'
import type { RoleChanges } from '../roles/role-changes.ts'
import { takeVersions } from './add-raft-voter.ts'
import { findEndpoints } from './checks.ts'
import { followLeader } from './follow-leader.ts'

type FetchPartition = Extract<
  QuorumResponse,
  { api: 'Fetch' }
>['body']['responses'][number]['partitions'][number]
type SnapshotPartition = Extract<
  QuorumResponse,
  { api: 'FetchSnapshot' }
>['body']['topics'][number]['partitions'][number]

/** A response that states who leads which epoch. */
type EpochResponse = Exclude<
  QuorumResponse,
  { api: 'ApiVersions' | 'AddRaftVoter' | 'RemoveRaftVoter' }
>

/** The fields that all responses of the quorum have. */
interface CommonFields {
  readonly errorCode: number
  readonly leaderId: number
  readonly leaderEpoch: number
}

/**
 * Handles the response of another replica. Returns whether the request succeeded; if not, there is
 * a pause before the next request to that replica.
 */
export function takeResponse(
  nowMs: number,
  replica: Replica,
  roles: RoleChanges,
  from: number,
  response: QuorumResponse,
): boolean {
  switch (response.api) {
    case 'ApiVersions':
      return (
        roles.current.name !== 'leader' ||
        takeVersions(nowMs, replica, roles.current, from, response.body)
      )
    case 'AddRaftVoter':
    case 'RemoveRaftVoter':
      return takeVoterChange(nowMs, roles.current, response.body.errorCode)
    default:
      return takeEpochResponse(nowMs, replica, roles, from, response)
  }
}

/** The voters are right now, or the leader is busy. */
const settledErrors: ReadonlySet<number> = new Set([
  errors.NONE.code,
  errors.REQUEST_TIMED_OUT.code,
  errors.DUPLICATE_VOTER.code,
  errors.VOTER_NOT_FOUND.code,
])

function takeVoterChange(nowMs: number, role: AnyRole, errorCode: number): boolean {
  if (!settledErrors.has(errorCode)) return false
  if (role.name === 'follower') role.votersResponded(nowMs)
  return true
}

function takeEpochResponse(
  nowMs: number,
  replica: Replica,
  roles: RoleChanges,
  from: number,
  response: EpochResponse,
): boolean {
  const { errorCode } = response.body
  if (errorCode === errors.UNSUPPORTED_VERSION.code && roles.current.name === 'prospective') {
    // A voter without KIP-996 does not support pre-votes: start the election without one.
    roles.toCandidate(nowMs)
    return true
  }
  const reported =
    errorCode === errors.NONE.code || response.api === 'UpdateRaftVoter'
      ? readCommonFields(response)
      : undefined
  if (reported === undefined) return false
  const done = settleEpoch(nowMs, replica, roles, reported, response)
  if (done !== undefined) return done
  const current = roles.current
  switch (response.api) {
    case 'Vote': {
      const granted = response.body.topics[0]?.partitions[0]?.voteGranted === true
      // The role counts the votes when it is polled, which happens directly after this.
      if (current.name === 'prospective' || current.name === 'candidate')
        current.votes.record(from, granted)
      return true
    }
    case 'BeginQuorumEpoch':
      return true
    case 'EndQuorumEpoch':
      if (current.name === 'resigned') current.acknowledged(from)
      return true
    case 'Fetch': {
      const [partition] = response.body.responses[0]?.partitions ?? []
      return (
        current.name !== 'follower' ||
        partition === undefined ||
        takeFetched(nowMs, replica, current, partition)
      )
    }
    case 'FetchSnapshot': {
      const [partition] = response.body.topics[0]?.partitions ?? []
      return (
        current.name !== 'follower' ||
        partition === undefined ||
        takePiece(nowMs, current, partition)
      )
    }
    case 'UpdateRaftVoter':
      if (current.name === 'follower') current.described(nowMs)
      return true
  }
}

function readCommonFields(response: EpochResponse): CommonFields | undefined {
  if (response.api === 'UpdateRaftVoter')
    return { errorCode: response.body.errorCode, ...response.body.currentLeader }
  if (response.api === 'Fetch') {
    const [partition] = response.body.responses[0]?.partitions ?? []
    return partition === undefined
      ? undefined
      : { errorCode: partition.errorCode, ...partition.currentLeader }
  }
  if (response.api === 'FetchSnapshot') {
    const [partition] = response.body.topics[0]?.partitions ?? []
    return partition === undefined
      ? undefined
      : { errorCode: partition.errorCode, ...partition.currentLeader }
  }
  return response.body.topics[0]?.partitions[0]
}

/**
 * Handles the epoch and the leader of a response. Returns undefined if the rest of the response
 * still has to be handled.
 */
function settleEpoch(
  nowMs: number,
  replica: Replica,
  roles: RoleChanges,
  { errorCode, leaderId, leaderEpoch }: CommonFields,
  response: EpochResponse,
): boolean | undefined {
  if (leaderEpoch < replica.epoch || errorCode === errors.UNKNOWN_LEADER_EPOCH.code) return false
  const leader =
    leaderId < 0
      ? undefined
      : { id: leaderId, endpoints: findEndpoints(replica, leaderId, endpointsIn(response)) }
  const isNews =
    leaderEpoch > replica.epoch || (leader !== undefined && roles.current.leader === undefined)
  const isRejected =
    errorCode === errors.FENCED_LEADER_EPOCH.code ||
    errorCode === errors.NOT_LEADER_OR_FOLLOWER.code
  if (isNews || isRejected) {
    const isConsistent = followLeader(nowMs, replica, roles, leaderEpoch, leader)
    // A new role has no pauses. In the same role a replica would otherwise ask in a busy loop until
    // there is a leader.
    return isConsistent && !isRejected ? undefined : false
  }
  // `takePiece` handles the errors of FetchSnapshot. All other errors are failures of the other
  // replica.
  if (errorCode === errors.NONE.code || response.api === 'FetchSnapshot') return undefined
  return false
}

function endpointsIn(
  response: EpochResponse,
): readonly { readonly nodeId: number; readonly host: string; readonly port: number }[] {
  if (response.api !== 'UpdateRaftVoter') return response.body.nodeEndpoints
  const { leaderId, host, port } = response.body.currentLeader
  return host === '' ? [] : [{ nodeId: leaderId, host, port }]
}

function takeFetched(
  nowMs: number,
  replica: Replica,
  follower: Follower,
  partition: FetchPartition,
): boolean {
  const { divergingEpoch, snapshotId, records, highWatermark } = partition
  follower.heard(nowMs)
  if (divergingEpoch.epoch >= 0)
    return truncateTo(replica, divergingEpoch.endOffset, divergingEpoch.epoch)
  if (snapshotId.epoch >= 0 && snapshotId.endOffset >= 0) {
    follower.beginSnapshot({ offset: snapshotId.endOffset, epoch: snapshotId.epoch })
    return true
  }
  const fetched =
    records instanceof Uint8Array
      ? nextBatches(records, replica.end.offset, replica.epoch)
      : new Uint8Array(0)
  if (fetched === undefined) return false
  if (fetched.byteLength > 0) replica.appendFetched(fetched)
  replica.leaderHighWatermark = highWatermark
  replica.commit(Math.min(replica.end.offset, highWatermark))
  return true
}

/**
 * Truncates the log to the last offset that both logs share. Returns false if this would remove
 * committed records: then the leader has lost data.
 */
function truncateTo(replica: Replica, endOffset: number, epoch: number): boolean {
  const own = replica.options.log.endOffsetForEpoch(epoch)
  const offset = own.epoch === epoch ? Math.min(own.offset, endOffset) : own.offset
  if (offset < replica.highWatermark) return false
  replica.truncateTo(offset)
  return true
}

function takePiece(nowMs: number, follower: Follower, partition: SnapshotPartition): boolean {
  follower.heard(nowMs)
  const { errorCode, snapshotId, position, size, unalignedRecords } = partition
  const id = { offset: snapshotId.endOffset, epoch: snapshotId.epoch }
  const piece = unalignedRecords instanceof Uint8Array ? unalignedRecords : new Uint8Array(0)
  if (errorCode === errors.NONE.code && follower.addToSnapshot(id, position, piece, size))
    return true
  follower.abandonSnapshot()
  return errorCode === errors.SNAPSHOT_NOT_FOUND.code
}

/**
 * The complete batches of a response; undefined if they do not continue the log, or if one of them
 * is corrupt.
 */
function nextBatches(bytes: Uint8Array, endOffset: number, epoch: number): Uint8Array | undefined {
  let next = endOffset
  let size = 0
  for (const batch of readBatches(bytes)) {
    if (!batch.isCrcValid || batch.baseOffset !== next || batch.partitionLeaderEpoch > epoch)
      return undefined
    next = batch.nextOffset
    size += batch.sizeInBytes
  }
  return bytes.subarray(0, size)
}
