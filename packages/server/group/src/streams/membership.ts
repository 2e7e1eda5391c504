import { Rejection } from '@samsa/protocol'
import type { StreamsGroupHeartbeatRequest } from '@samsa/protocol'
import { LEAVE_STATIC_EPOCH } from '../consumer/consumer-member.ts'
import {
  fencedEpoch,
  knownMember,
  RETRY_MS,
  takenMemberId,
  unreleasedInstance,
} from '../modern/heartbeats.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import type { TimerEvent } from '../timers.ts'
import {
  currentAssignmentRecord,
  memberRecord,
  memberTombstones,
  nextEpochRecord,
  targetEpochRecord,
  targetRecord,
} from './records.ts'
import { StreamsGroup } from './streams-group.ts'
import { memberStates, newMember } from './streams-member.ts'
import type { StreamsMember } from './streams-member.ts'
import { hasAllTasks, NO_TASKS } from './tasks.ts'
import type { Tasks } from './tasks.ts'
import { classicGroupTombstone } from '../classic/classic-group.ts'

export function knownGroup({ groups }: Scope, groupId: string): StreamsGroup | Rejection {
  const group = groups.get(groupId)
  if (group?.type === 'streams') return group
  return new Rejection(
    'GROUP_ID_NOT_FOUND',
    `Group ${groupId} ${group === undefined ? 'not found' : 'is not a streams group'}.`,
  )
}

/**
 * The group of a heartbeat. A member that joins creates it, also in place of an empty classic
 * group, whose offsets stay.
 */
export function openGroup(
  scope: Scope,
  { groupId, memberEpoch }: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsGroup | Rejection {
  const group = scope.groups.get(groupId)
  if (group === undefined) {
    return memberEpoch === 0
      ? new StreamsGroup(groupId)
      : new Rejection('GROUP_ID_NOT_FOUND', `Streams group ${groupId} not found.`)
  }
  if (memberEpoch !== 0 || group.type !== 'classic' || group.state !== 'Empty')
    return knownGroup(scope, groupId)
  records.push(classicGroupTombstone(groupId))
  return new StreamsGroup(groupId)
}

/** The sender of a heartbeat with an epoch above 0. */
export function currentMember(
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
  owned: Tasks | undefined,
): StreamsMember | Rejection {
  const { memberEpoch } = request
  const member = knownMember(group, request.memberId, request.instanceId)
  if (member instanceof Rejection || memberEpoch === member.memberEpoch) return member
  // The response with the current epoch may have been lost.
  const isOneBehind = memberEpoch < member.memberEpoch && memberEpoch === member.previousMemberEpoch
  return isOneBehind && owned !== undefined && hasAllTasks(member.assigned, owned)
    ? member
    : fencedEpoch('streams', memberEpoch, member.memberEpoch)
}

/**
 * The sender of a heartbeat with epoch 0. A static member takes over the tasks of its predecessor.
 */
export function joiningMember(
  scope: Scope,
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsMember | Rejection {
  const { groupId, memberId, instanceId } = request
  const predecessor = group.staticMember(instanceId)
  if (instanceId === null || predecessor === undefined) {
    const { maxSize } = scope.settings.streams
    const member = group.members.get(memberId)
    if (member !== undefined || group.members.size < maxSize) return member ?? newMember(memberId)
    return new Rejection(
      'GROUP_MAX_SIZE_REACHED',
      `The streams group has reached its maximum capacity of ${maxSize} members.`,
    )
  }
  const isItself = predecessor.memberId === memberId
  // A member joins again if it has missed the response or was fenced.
  if (predecessor.memberEpoch !== LEAVE_STATIC_EPOCH)
    return isItself ? predecessor : unreleasedInstance(memberId, instanceId, predecessor.memberId)
  if (!isItself && group.members.has(memberId)) return takenMemberId(memberId, instanceId)
  const successor = { ...predecessor, memberId, memberEpoch: 0, previousMemberEpoch: 0 }
  records.push(
    ...memberTombstones(groupId, predecessor.memberId),
    memberRecord(groupId, successor),
    targetRecord(groupId, memberId, group.target.tasks.get(predecessor.memberId) ?? NO_TASKS),
    currentAssignmentRecord(groupId, successor),
  )
  return successor
}

/** Removes a member. Its timers keep running, in case the write fails. */
export function removalRecords(group: StreamsGroup, member: StreamsMember): GroupRecord[] {
  const records = [...memberTombstones(group.groupId, member.memberId), nextEpochRecord(group)]
  if (group.members.size === 1)
    records.push(targetEpochRecord(group.groupId, group.metadata.epoch + 1, 0))
  // Queries must not go to its endpoint any more.
  if (member.metadata.userEndpoint !== null) group.unlogged.endpointEpoch++
  return records
}

/**
 * Renews the session of a member. With `hasStepped`, the time in which it must give up tasks starts
 * too.
 */
export function startTimers(
  { decision, timers, settings }: Scope,
  groupId: string,
  member: StreamsMember,
  hasStepped: boolean,
): void {
  const { memberId, memberEpoch } = member
  timers.set(
    decision,
    { on: 'streamsSession', groupId, memberId },
    settings.streams.configOf(groupId).sessionTimeoutMs,
  )
  if (hasStepped && member.state === memberStates.UNREVOKED_TASKS) {
    timers.set(
      decision,
      { on: 'streamsRevocation', groupId, memberId, memberEpoch },
      member.metadata.rebalanceTimeoutMs,
    )
  }
}

/** Removes a member that is silent, or has not given up its tasks in time. */
export function expireStreamsMember(
  scope: Scope,
  event: Extract<TimerEvent, { on: 'streamsSession' | 'streamsRevocation' }>,
): void {
  const group = scope.groups.streams(event.groupId)
  const member = group?.members.get(event.memberId)
  if (group === undefined || member === undefined) return
  const isStaleTimer =
    event.on === 'streamsRevocation' &&
    (member.memberEpoch !== event.memberEpoch || member.revoking.size === 0)
  if (isStaleTimer) return
  reportRebalance(scope, group, {
    member,
    action: event.on === 'streamsSession' ? 'silent' : 'slow',
  })
  scope.decision.append(removalRecords(group, member), (later, errorCode) => {
    if (errorCode !== 0) scope.timers.set(later, event, RETRY_MS)
  })
}
