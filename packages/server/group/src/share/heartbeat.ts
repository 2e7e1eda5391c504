import { once } from '@samsa/coordinator'
import type { Result } from '@samsa/coordinator'
import { Rejection } from '@samsa/protocol'
import type {
  Input,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
} from '@samsa/protocol'
import { LEAVE_EPOCH, sameTopicNames } from '../consumer/consumer-member.ts'
import { listed, samePartitions } from '../consumer/partitions.ts'
import type { Decision } from '../effect.ts'
import { respondWith, invalid, isBlank, RETRY_MS, unknownMember } from '../modern/heartbeats.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import { rebalance } from './rebalance.ts'
import { groupEpochRecord, memberRecord, memberTombstones, targetEpochRecord } from './records.ts'
import { asShareGroup, newShareMember, ShareGroup } from './share-group.ts'
import type { ShareMember } from './share-group.ts'
import { initializeOnce, initializingRecord, uninitializedPartitions } from './state-partitions.ts'

export interface ShareHeartbeat {
  readonly request: ShareGroupHeartbeatRequest
  readonly clientId: string
  readonly clientHost: string
  readonly to: Result<Input<typeof ShareGroupHeartbeatResponse>>
}

/** The checks of a request that do not depend on the group. */
export function shareHeartbeatProblem(request: ShareGroupHeartbeatRequest): Rejection | undefined {
  if (isBlank(request.memberId)) return invalid("MemberId can't be empty.")
  if (isBlank(request.groupId)) return invalid("GroupId can't be empty.")
  if (isBlank(request.rackId)) return invalid("RackId can't be empty.")
  if (request.memberEpoch < LEAVE_EPOCH) return invalid('MemberEpoch is invalid.')
  const lacksTopics = request.memberEpoch === 0 && (request.subscribedTopicNames ?? []).length === 0
  return lacksTopics ? invalid('SubscribedTopicNames must be set in first request.') : undefined
}

/**
 * ShareGroupHeartbeat: a member joins, renews its session, changes its subscription, or leaves. The
 * request has no `shareHeartbeatProblem`.
 */
export function heartbeatShareGroup(scope: Scope, heartbeat: ShareHeartbeat): void {
  const rejection =
    heartbeat.request.memberEpoch === LEAVE_EPOCH ? leave(scope, heartbeat) : beat(scope, heartbeat)
  if (rejection !== undefined)
    scope.decision.reply(heartbeat.to, {
      errorCode: rejection.errorCode,
      errorMessage: rejection.errorMessage,
    })
}

function beat(
  scope: Scope,
  { request, clientId, clientHost, to }: ShareHeartbeat,
): Rejection | undefined {
  const { decision, settings, timers } = scope
  const { groupId, memberId, memberEpoch, subscribedTopicNames: names } = request
  const known = scope.groups.get(groupId)
  if (known === undefined && memberEpoch !== 0)
    return new Rejection('GROUP_ID_NOT_FOUND', `Share group ${groupId} not found.`)
  const group = asShareGroup(known ?? new ShareGroup(groupId), groupId)
  if (group instanceof Rejection) return group
  const before = resolveMember(group, request, settings.share.maxSize)
  if (before instanceof Rejection) return before

  const subscribedTopicNames = names === null ? before.subscribedTopicNames : new Set(names)
  const after = {
    ...before,
    rackId: request.rackId ?? before.rackId,
    clientId,
    clientHost,
    subscribedTopicNames,
  }
  const hasNewTopics = !sameTopicNames(before.subscribedTopicNames, subscribedTopicNames)
  const hasChanged =
    hasNewTopics ||
    after.rackId !== before.rackId ||
    clientId !== before.clientId ||
    clientHost !== before.clientHost
  const records: GroupRecord[] = hasChanged ? [memberRecord(groupId, after)] : []
  const subscribed = hasNewTopics
    ? group.subscribedTopicsWith(memberId, subscribedTopicNames)
    : group.subscribedTopics
  const next = rebalance(scope, { group, member: after, subscribed, hasNewTopics, records })

  const { sessionTimeoutMs, heartbeatIntervalMs } = settings.share.timesOf(groupId)
  timers.set(decision, { on: 'shareSession', groupId, memberId }, sessionTimeoutMs)
  const assignment =
    names !== null || !samePartitions(before.assigned, next.assigned)
      ? { topicPartitions: listed(next.assigned) }
      : null
  const body = { memberId, memberEpoch: next.memberEpoch, heartbeatIntervalMs, assignment }
  const starts = uninitializedPartitions(scope, group, subscribed.keys())
  if (starts.length === 0) {
    respondWith(scope, records, to, body)
    return undefined
  }
  const written = (later: Decision, errorCode: number): void => {
    later.reply(to, errorCode === 0 ? body : { errorCode })
    if (errorCode === 0) initializeOnce({ ...scope, decision: later }, groupId, starts)
  }
  decision.append([...records, initializingRecord(scope, group, starts)], written, {
    mayTimeOut: true,
  })
  return undefined
}

/** The member as it is before the request; a new one if it joins. */
function resolveMember(
  group: ShareGroup,
  { memberId, memberEpoch: epoch }: ShareGroupHeartbeatRequest,
  maxSize: number,
): ShareMember | Rejection {
  const member = group.members.get(memberId)
  if (member === undefined && group.members.size >= maxSize) {
    return new Rejection(
      'GROUP_MAX_SIZE_REACHED',
      `The share group has reached its maximum capacity of ${maxSize} members.`,
    )
  }
  if (member === undefined)
    return epoch === 0 ? newShareMember(memberId) : unknownMember(group, memberId)
  if (epoch === 0 || epoch === member.memberEpoch || epoch === member.previousMemberEpoch)
    return member
  const isAhead = epoch > member.memberEpoch
  const previous = isAhead
    ? ''
    : `, and it does not match the previous member epoch (${member.previousMemberEpoch})`
  return new Rejection(
    'FENCED_MEMBER_EPOCH',
    `The share group member has a ${isAhead ? 'greater' : 'smaller'} member epoch (${epoch}) than the one known by the group ` +
      `coordinator (${member.memberEpoch})${previous}. The member must abandon all its partitions and rejoin.`,
  )
}

function leave(
  scope: Scope,
  { request: { groupId, memberId, memberEpoch }, to }: ShareHeartbeat,
): Rejection | undefined {
  const group = asShareGroup(scope.groups.get(groupId), groupId)
  if (group instanceof Rejection) return group
  if (!group.members.has(memberId)) return unknownMember(group, memberId)
  remove(scope, group, memberId, 'left', (later, errorCode) =>
    later.reply(to, errorCode === 0 ? { memberId, memberEpoch } : { errorCode }),
  )
  return undefined
}

/** Removes a member whose session has expired, if it is still in the group. */
export function expireShareMember(scope: Scope, groupId: string, memberId: string): void {
  const group = scope.groups.share(groupId)
  if (group?.members.has(memberId) === true) remove(scope, group, memberId, 'silent', () => {})
}

function remove(
  scope: Scope,
  group: ShareGroup,
  memberId: string,
  action: 'left' | 'silent',
  done: (later: Decision, errorCode: number) => void,
): void {
  const { decision, hashes, timers, topics } = scope
  const { groupId } = group
  reportRebalance(scope, group, { member: group.members.get(memberId) ?? { memberId }, action })
  const groupEpoch = group.groupEpoch + 1
  const hash = hashes.hashOf(topics, group.subscribedTopicsWith(memberId, []).keys())
  const records = [
    ...memberTombstones(groupId, memberId),
    groupEpochRecord(groupId, groupEpoch, hash),
  ]
  // With timestamp 0, as in a new group, the next member gets its assignment without waiting.
  if (group.members.size === 1) records.push(targetEpochRecord(groupId, groupEpoch, 0))
  const session = { on: 'shareSession', groupId, memberId } as const
  timers.cancel(decision, session)
  const respond = once(done)
  const written = (later: Decision, errorCode: number): void => {
    if (errorCode !== 0) timers.set(later, session, RETRY_MS)
    respond(later, errorCode)
  }
  decision.append(records, written, { overdue: respond })
}
