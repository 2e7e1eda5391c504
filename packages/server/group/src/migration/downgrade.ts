import { errors } from '@samsa/protocol'
import { ClassicGroup } from '../classic/classic-group.ts'
import { ClassicMember } from '../classic/classic-member.ts'
import { prepareRebalance, rescheduleHeartbeat } from '../classic/rebalance.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import type { ConsumerMember } from '../consumer/consumer-member.ts'
import { groupTombstones } from '../consumer/records.ts'
import type { Decision } from '../effect.ts'
import type { MigrationPolicy } from '../group-settings.ts'
import type { GroupRecord } from '../record.ts'
import type { Scope } from '../scope.ts'
import { writeAssignment } from './embedded-protocol.ts'

const DOWNGRADES: readonly MigrationPolicy[] = ['downgrade', 'bidirectional']

/** Whether only classic members remain without these members, and the group may be downgraded. */
export function mayDowngradeWithout(
  { settings }: Scope,
  group: ConsumerGroup,
  leaving: readonly ConsumerMember[],
): boolean {
  const staying = group.members.size - leaving.length
  const classicLeaving = leaving.filter(({ classic }) => classic !== null).length
  if (group.classicMemberCount - classicLeaving !== staying || staying <= 0) return false
  return DOWNGRADES.includes(settings.consumer.migrationPolicy) && staying <= settings.maxSize
}

/** Whether a classic member replaces the last member of the consumer protocol. */
export function mayDowngradeReplacing(
  { settings }: Scope,
  group: ConsumerGroup,
  replaced: ConsumerMember,
): boolean {
  if (replaced.classic !== null || group.classicMemberCount !== group.members.size - 1) return false
  return (
    DOWNGRADES.includes(settings.consumer.migrationPolicy) && group.members.size <= settings.maxSize
  )
}

export interface Downgrade {
  readonly leaving: readonly ConsumerMember[]
  /** A static member in the place of another one with its instance id. */
  readonly joining?: ConsumerMember
  /** The assignment does not fit the remaining members, so they must rebalance. */
  readonly isStale: boolean
}

/**
 * Converts a consumer group with only classic members to a classic group, which replaces it at
 * once. The records are written but not applied, since waiting requests refer to this object.
 */
export function downgrade(
  scope: Scope,
  group: ConsumerGroup,
  { leaving, joining, isStale }: Downgrade,
  records: GroupRecord[],
): ClassicGroup {
  const { decision, groups, topics } = scope
  const { groupId } = group
  const replacedId =
    joining?.instanceId == null ? undefined : group.staticMembers.get(joining.instanceId)
  // The records that put the joining member in the place of the other one come first.
  const memberIds = Array.from(group.members.keys(), (memberId) =>
    memberId === replacedId && joining !== undefined ? joining.memberId : memberId,
  )
  records.push(...groupTombstones(group, memberIds))
  const classic = new ClassicGroup(groupId, decision.nowMs)
  classic.state = 'Stable'
  classic.generationId = classic.downgradedGenerationId = group.groupEpoch
  for (const member of group.members.values()) {
    if (member.memberId !== replacedId && !leaving.includes(member))
      classic.add(classicMember(member))
  }
  if (joining !== undefined) classic.add(classicMember(joining))
  classic.protocolName = classic.selectProtocol()
  classic.refreshSubscribedTopics()
  for (const member of classic.members.values()) {
    const holderId =
      member.memberId === joining?.memberId ? (replacedId ?? member.memberId) : member.memberId
    member.assignment = writeAssignment(
      group.target.of(holderId),
      topics,
      member.metadata(classic.protocolName),
    )
  }
  records.push(classic.record(classic.assignments()))
  groups.set(classic)
  for (const member of classic.members.values()) rescheduleHeartbeat(scope, classic, member)
  if (isStale) prepareRebalance(scope, classic, 'it became a classic group again')
  return classic
}

/**
 * Restores the consumer group after a failed write. Members that joined meanwhile get an error and
 * retry.
 */
export function undoDowngrade(
  { groups }: Scope,
  decision: Decision,
  classic: ClassicGroup,
  group: ConsumerGroup,
): void {
  if (groups.get(group.groupId) !== classic) return
  groups.set(group)
  const errorCode = errors.COORDINATOR_NOT_AVAILABLE.code
  for (const member of classic.members.values()) {
    classic.completeJoin(decision, member, { memberId: member.memberId, errorCode })
    classic.completeSync(decision, member, { errorCode })
  }
}

function classicMember(member: ConsumerMember): ClassicMember {
  const { memberId, instanceId, clientId, clientHost, rebalanceTimeoutMs, classic } = member
  return new ClassicMember({
    memberId,
    groupInstanceId: instanceId,
    clientId,
    clientHost,
    protocolType: 'consumer',
    rebalanceTimeoutMs,
    sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
    protocols: classic?.supportedProtocols ?? [],
  })
}
