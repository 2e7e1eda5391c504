import { Rejection } from '@samsa/protocol'
import type { ConsumerGroupHeartbeatRequest } from '@samsa/protocol'
import type { GroupRecord } from '../record.ts'
import type { Scope } from '../scope.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { LEAVE_STATIC_EPOCH, newMember } from './consumer-member.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { epochProblem } from './heartbeat-checks.ts'
import { currentAssignmentRecord, memberRecord, memberTombstones, targetRecord } from './records.ts'
import {
  knownMember,
  takenMemberId,
  unknownMember,
  unreleasedInstance,
} from '../modern/heartbeats.ts'

/** The sender of a request to join or stay in the group. */
export interface Applicant {
  readonly memberId: string
  readonly instanceId: string | null
  /** Undefined: it speaks the classic protocol, where joining has no epoch. */
  readonly memberEpoch: number | undefined
  readonly owned: ConsumerGroupHeartbeatRequest['topicPartitions']
  /** It may become a member; otherwise it must be one. */
  readonly mayJoin: boolean
}

/** Current members and returning static members are admitted to a full group. */
export function fullGroupProblem(
  { settings }: Scope,
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
): Rejection | undefined {
  const { maxSize } = settings.consumer
  if (
    group.members.size < maxSize ||
    group.members.has(memberId) ||
    group.staticMembers.has(instanceId ?? '')
  )
    return undefined
  return new Rejection(
    'GROUP_MAX_SIZE_REACHED',
    `The consumer group has reached its maximum capacity of ${maxSize} members.`,
  )
}

/**
 * The member as it is before the request; a new one if it joins. Records of a static member's
 * replacement are added.
 */
export function resolveMember(
  group: ConsumerGroup,
  applicant: Applicant,
  records: GroupRecord[],
): ConsumerMember | Rejection {
  const { memberId, instanceId, memberEpoch, mayJoin, owned } = applicant
  if (instanceId !== null) return resolveStaticMember(group, applicant, instanceId, records)
  const member = group.members.get(memberId)
  if (member === undefined) {
    if (!mayJoin) return unknownMember(group, memberId)
    const created = newMember(memberId)
    return (
      (memberEpoch === undefined ? undefined : epochProblem(created, memberEpoch, owned)) ?? created
    )
  }
  return (
    (memberEpoch === undefined ? undefined : epochProblem(member, memberEpoch, owned)) ?? member
  )
}

function resolveStaticMember(
  group: ConsumerGroup,
  { memberId, memberEpoch, mayJoin, owned }: Applicant,
  instanceId: string,
  records: GroupRecord[],
): ConsumerMember | Rejection {
  const current = group.staticMember(instanceId)
  if (!mayJoin) {
    const known = knownMember(group, memberId, instanceId)
    if (known instanceof Rejection || memberEpoch === undefined) return known
    return epochProblem(known, memberEpoch, owned) ?? known
  }
  if (current === undefined) return group.members.get(memberId) ?? newMember(memberId)
  const speakConsumer = memberEpoch !== undefined && current.classic === null
  const isItself = current.memberId === memberId
  if (speakConsumer && current.memberEpoch !== LEAVE_STATIC_EPOCH) {
    // A member joins again if it has missed the response or was fenced.
    return isItself ? current : unreleasedInstance(memberId, instanceId, current.memberId)
  }
  if (!isItself && group.members.has(memberId)) return takenMemberId(memberId, instanceId)
  const successor = { ...current, memberId, memberEpoch: 0, previousMemberEpoch: 0 }
  // The predecessor's timers keep running. They find no member, unless this write fails.
  records.push(
    ...memberTombstones(group.groupId, current.memberId),
    memberRecord(group.groupId, successor),
    targetRecord(group.groupId, memberId, group.target.of(current.memberId)),
    currentAssignmentRecord(group.groupId, successor),
  )
  return successor
}
