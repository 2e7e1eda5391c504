import { errors } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import { reportRebalance } from '../rebalance-reports.ts'
import type { RebalanceCause } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import type { ClassicGroup } from './classic-group.ts'
import { NO_ASSIGNMENT } from './classic-member.ts'
import type { ClassicMember } from './classic-member.ts'

export function rescheduleHeartbeat(
  { decision, timers }: Scope,
  group: ClassicGroup,
  member: ClassicMember,
  afterMs = member.sessionTimeoutMs,
): void {
  timers.set(
    decision,
    { on: 'heartbeat', groupId: group.groupId, memberId: member.memberId },
    afterMs,
  )
}

/** Starts a rebalance, or tries to complete the join phase of the one in progress. */
export function prepareRebalanceOrCompleteJoin(
  scope: Scope,
  group: ClassicGroup,
  cause: RebalanceCause,
): void {
  if (group.canRebalance) prepareRebalance(scope, group, cause)
  else completeJoinPhaseIfReady(scope, group)
}

export function completeJoinPhaseIfReady(scope: Scope, group: ClassicGroup): void {
  // The initial rebalance ends by its delay alone.
  if (
    group.state !== 'PreparingRebalance' ||
    group.previousState === 'Empty' ||
    !group.hasAllMembersJoined
  )
    return
  completeJoinPhase(scope, group)
}

export function prepareRebalance(scope: Scope, group: ClassicGroup, cause: RebalanceCause): void {
  reportRebalance(scope, group, cause)
  const { decision, settings, timers } = scope
  if (group.state === 'CompletingRebalance')
    respondToSyncs(scope, group, errors.REBALANCE_IN_PROGRESS.code)
  group.pendingSyncMembers.clear()
  timers.cancelSync(decision, group.groupId)
  const isInitial = group.state === 'Empty'
  if (isInitial) {
    const delayMs = settings.initialRebalanceDelayMs
    const remainingMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0)
    timers.set(
      decision,
      { on: 'initialJoin', groupId: group.groupId, delayMs, remainingMs },
      delayMs,
    )
  }
  group.transitionTo('PreparingRebalance', decision.nowMs)
  if (isInitial) return
  if (group.hasAllMembersJoined) completeJoinPhase(scope, group)
  else timers.set(decision, { on: 'join', groupId: group.groupId }, group.rebalanceTimeoutMs)
}

/**
 * The initial delay has elapsed. It is extended if a member joined meanwhile and the rebalance
 * timeout allows it.
 */
export function completeInitialRebalance(
  scope: Scope,
  group: ClassicGroup,
  delayMs: number,
  remainingMs: number,
): void {
  if (!group.newMemberAdded || remainingMs === 0) {
    completeJoinPhase(scope, group)
    return
  }
  group.newMemberAdded = false
  const nextDelayMs = Math.min(scope.settings.initialRebalanceDelayMs, remainingMs)
  const nextRemainingMs = Math.max(remainingMs - delayMs, 0)
  const event = {
    on: 'initialJoin',
    groupId: group.groupId,
    delayMs: nextDelayMs,
    remainingMs: nextRemainingMs,
  } as const
  scope.timers.set(scope.decision, event, nextDelayMs)
}

/**
 * Ends the join phase when all members have joined or the timeout expires. Missing members are
 * removed; the others get the new generation.
 */
export function completeJoinPhase(scope: Scope, group: ClassicGroup): void {
  const { decision, timers } = scope
  timers.cancelJoin(decision, group.groupId)
  for (const member of [...group.members.values()]) {
    // Static members are kept until their session times out.
    if (member.awaitingJoin !== undefined || member.groupInstanceId !== null) continue
    group.remove(member.memberId)
    timers.cancelHeartbeat(decision, group.groupId, member.memberId)
  }
  if (group.state === 'Dead') return
  if (!group.electJoinedLeader() && group.members.size > 0) {
    // Only static members are left and none of them rejoined: wait until their sessions end.
    timers.set(decision, { on: 'join', groupId: group.groupId }, group.rebalanceTimeoutMs)
    return
  }
  group.startNextGeneration(decision.nowMs)
  if (group.members.size === 0) {
    // A failed write is harmless: the next coordinator loads the previous generation, whose members
    // time out.
    decision.persist([group.record(new Map())], () => {})
    return
  }
  for (const member of group.members.values()) {
    group.completeJoin(decision, member, {
      members: group.isLeader(member.memberId) ? group.leaderView() : [],
      memberId: member.memberId,
      generationId: group.generationId,
      protocolName: group.protocolName,
      protocolType: group.protocolType,
      leader: group.leaderId ?? '',
    })
    rescheduleHeartbeat(scope, group, member)
    member.isNew = false
    group.pendingSyncMembers.add(member.memberId)
  }
  timers.set(decision, { on: 'sync', groupId: group.groupId }, group.rebalanceTimeoutMs)
}

/** Stores the leader's assignments and responds to all waiting SyncGroup requests. */
export function propagateAssignments(
  scope: Scope,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
): void {
  assert(
    group.state === 'CompletingRebalance',
    'assignments belong to the rebalance that is being completed',
  )
  for (const member of group.members.values())
    member.assignment = assignments.get(member.memberId) ?? NO_ASSIGNMENT
  respondToSyncs(scope, group, 0)
}

/**
 * After an error the members keep their last assignment. Cooperative ones still read it, which an
 * upgrade of the group must know (KAFKA-21645).
 */
export function respondToSyncs(scope: Scope, group: ClassicGroup, errorCode: number): void {
  const isFine = errorCode === 0
  for (const member of group.members.values()) {
    const responded = group.completeSync(scope.decision, member, {
      protocolName: isFine ? group.protocolName : null,
      protocolType: isFine ? group.protocolType : null,
      assignment: isFine ? member.assignment : NO_ASSIGNMENT,
      errorCode,
    })
    // Restart the session: it may have expired unnoticed while the SyncGroup waited.
    if (responded) rescheduleHeartbeat(scope, group, member)
  }
}

/** Removes the members that have not sent SyncGroup within the rebalance timeout (KAFKA-9752). */
export function expirePendingSync(scope: Scope, group: ClassicGroup): void {
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return
  const [lateId] = group.pendingSyncMembers.keys()
  if (lateId === undefined) return
  for (const memberId of [...group.pendingSyncMembers.keys()]) {
    group.remove(memberId)
    scope.timers.cancelHeartbeat(scope.decision, group.groupId, memberId)
  }
  prepareRebalance(scope, group, { member: { memberId: lateId }, action: 'slow' })
}

export function expireHeartbeat(scope: Scope, group: ClassicGroup, memberId: string): void {
  if (group.state === 'Dead') return
  if (group.pendingMembers.has(memberId)) {
    group.remove(memberId)
    completeIfAllJoined(scope, group)
    return
  }
  const member = group.members.get(memberId)
  if (member === undefined || member.hasSatisfiedHeartbeat) return
  expel(scope, group, member)
  if (group.state === 'Stable' || group.state === 'CompletingRebalance')
    prepareRebalance(scope, group, { member, action: 'silent' })
  else completeIfAllJoined(scope, group)
}

/** Removes a member. Its waiting JoinGroup fails, so it joins again with a new id. */
export function expel(scope: Scope, group: ClassicGroup, member: ClassicMember): void {
  group.completeJoin(scope.decision, member, {
    memberId: '',
    errorCode: errors.UNKNOWN_MEMBER_ID.code,
  })
  group.remove(member.memberId)
}

function completeIfAllJoined(scope: Scope, group: ClassicGroup): void {
  if (group.state === 'PreparingRebalance' && group.hasAllMembersJoined)
    completeJoinPhase(scope, group)
}
