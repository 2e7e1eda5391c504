import { errors, Rejection } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import { classicGroupTombstone } from '../classic/classic-group.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { ClassicMember } from '../classic/classic-member.ts'
import { ConsumerGroup } from '../consumer/consumer-group.ts'
import { newMember } from '../consumer/consumer-member.ts'
import type { ConsumerMember } from '../consumer/consumer-member.ts'
import { withEpoch } from '../consumer/partitions.ts'
import type { Partitions } from '../consumer/partitions.ts'
import { groupRecords } from '../consumer/records.ts'
import type { MigrationPolicy } from '../group-settings.ts'
import type { GroupTopics } from '../metadata/group-topics.ts'
import type { GroupRecord } from '../record.ts'
import type { Scope } from '../scope.ts'
import { readAssignment, readSubscription } from './embedded-protocol.ts'

/**
 * Returns the consumer group of a request. With `mayCreate`, it creates a missing group or converts
 * a classic one, whose members keep using the classic protocol. The group exists only after the
 * added records are applied.
 */
export function openGroup(
  scope: Scope,
  groupId: string,
  mayCreate: boolean,
  records: GroupRecord[],
): ConsumerGroup | Rejection {
  const group = scope.groups.get(groupId)
  if (group === undefined) {
    return mayCreate
      ? new ConsumerGroup(groupId)
      : new Rejection('GROUP_ID_NOT_FOUND', `Consumer group ${groupId} not found.`)
  }
  if (group.type === 'consumer') return group
  if (!mayCreate || group.type !== 'classic')
    return new Rejection('GROUP_ID_NOT_FOUND', `Group ${groupId} is not a consumer group.`)
  if (group.state !== 'Empty') return upgrade(scope, group, records)
  records.push(classicGroupTombstone(groupId))
  return new ConsumerGroup(groupId)
}

const UPGRADES: readonly MigrationPolicy[] = ['upgrade', 'bidirectional']

function upgrade(
  scope: Scope,
  group: ClassicGroup,
  records: GroupRecord[],
): ConsumerGroup | Rejection {
  const { decision, settings, timers, topics } = scope
  const { groupId } = group
  const { migrationPolicy, maxSize } = settings.consumer
  if (!UPGRADES.includes(migrationPolicy)) return cannot(groupId, 'online upgrade is disabled.')
  if (!group.usesConsumerProtocol)
    return cannot(groupId, 'the group does not use the consumer embedded protocol.')
  if (group.members.size > maxSize)
    return cannot(groupId, 'the group size exceeds the consumer group maximum size.')
  const errorCode = errors.REBALANCE_IN_PROGRESS.code
  for (const member of group.members.values()) {
    group.completeJoin(decision, member, { memberId: member.memberId, errorCode })
    group.completeSync(decision, member, { errorCode })
  }
  const made = new ConsumerGroup(groupId)
  made.groupEpoch = group.generationId
  made.target.epoch = group.generationId
  const converted: Converted[] = []
  for (const classicMember of group.members.values()) {
    const one = convertedMember(group, classicMember)
    if (one instanceof Rejection) return one
    converted.push(one)
  }
  const hasOverlap = addMembers(made, converted, topics)
  made.metadataHash = scope.hashes.hashOf(topics, made.subscribedTopics.keys())
  records.push(classicGroupTombstone(groupId), ...groupRecords(made))
  // A static member that replaces itself does not raise the epoch. With a wrong hash its heartbeat
  // does, which completes the rebalance that the classic group still needed. 0 would not be wrong
  // for a group whose topics do not exist, and it could stay at epoch 0 (KAFKA-21581).
  const isSettled = group.state === 'Stable' && !hasOverlap && isFullyAssigned(made, topics)
  if (!isSettled) made.metadataHash = ~made.metadataHash
  for (const { memberId, classic } of made.members.values()) {
    timers.set(decision, { on: 'session', groupId, memberId }, classic?.sessionTimeoutMs ?? 0)
  }
  return made
}

/** Partitions as the classic protocol names them. */
type Named = readonly { readonly topic: string; readonly partitions: readonly number[] }[]

/** A member without partitions, with its last assignment and what its last JoinGroup reported. */
interface Converted {
  readonly member: ConsumerMember
  readonly assignment: Named
  readonly owned: Named
}

/** Gives each partition at most one owner. Returns whether the leader had assigned one twice. */
function addMembers(
  group: ConsumerGroup,
  converted: readonly Converted[],
  topics: GroupTopics,
): boolean {
  let hasOverlap = false
  for (const { member, assignment } of converted) {
    const { free, isAnyTaken } = freePartitions(group, assignment, topics)
    hasOverlap ||= isAnyTaken
    group.target.set(member.memberId, free)
    group.updateMember({ ...member, assigned: withEpoch(free, member.memberEpoch) })
  }
  // A partition that a cooperative rebalance moves is in no assignment, but is still being read.
  for (const { member, owned } of converted) {
    const { free } = freePartitions(group, owned, topics)
    if (free.size === 0) continue
    group.updateMember({
      ...present(group.members.get(member.memberId), 'an added member'),
      state: 'UNREVOKED_PARTITIONS',
      pendingRevocation: withEpoch(free, member.memberEpoch),
    })
  }
  return hasOverlap
}

/** Those that exist and have no owner yet. A topic that was created again may have fewer. */
function freePartitions(
  { owners }: ConsumerGroup,
  named: Named,
  topics: GroupTopics,
): { free: Partitions; isAnyTaken: boolean } {
  const free = new Map<string, Set<number>>()
  let isAnyTaken = false
  for (const { topic: name, partitions } of named) {
    const topic = topics.topic(name)
    if (topic === undefined) continue
    for (const partition of partitions) {
      if (partition < 0 || partition >= topic.partitionCount) continue
      if (!owners.isFree(topic.id, partition)) isAnyTaken = true
      else free.set(topic.id, (free.get(topic.id) ?? new Set<number>()).add(partition))
    }
  }
  return { free, isAnyTaken }
}

function isFullyAssigned(group: ConsumerGroup, topics: GroupTopics): boolean {
  for (const name of group.subscribedTopics.keys()) {
    const topic = topics.topic(name)
    if (topic === undefined) continue
    for (let partition = 0; partition < topic.partitionCount; partition++)
      if (!group.target.isAssigned(topic.id, partition)) return false
  }
  return true
}

function convertedMember(group: ClassicGroup, classicMember: ClassicMember): Converted | Rejection {
  const { groupId, generationId, protocolName } = group
  // A group that has no generation yet has not voted, and a member that has come back may not offer
  // what was voted for. The vote comes first, since a SyncGroup must name the first (KAFKA-21719).
  const protocols = classicMember.protocols.toSorted(
    (a, b) => Number(b.name === protocolName) - Number(a.name === protocolName),
  )
  const metadata = protocols[0]?.metadata
  const subscription = metadata === undefined ? undefined : readSubscription(metadata)
  const assignment = decodeAssignment(classicMember)
  if (subscription === undefined || assignment === undefined)
    return cannot(groupId, 'the embedded consumer protocol is malformed.')
  if (assignment === 'custom') {
    return cannot(
      groupId,
      'an unsupported custom assignor is in use. Please refer to the documentation or switch to a default assignor before ' +
        're-attempting the upgrade.',
    )
  }
  const member: ConsumerMember = {
    ...newMember(classicMember.memberId),
    memberEpoch: generationId,
    previousMemberEpoch: generationId,
    instanceId: classicMember.groupInstanceId,
    rackId: subscription.rackId === '' ? null : subscription.rackId,
    rebalanceTimeoutMs: classicMember.rebalanceTimeoutMs,
    clientId: classicMember.clientId,
    clientHost: classicMember.clientHost,
    subscribedTopicNames: new Set(subscription.topics),
    classic: {
      sessionTimeoutMs: classicMember.sessionTimeoutMs,
      supportedProtocols: protocols,
    },
  }
  return { member, assignment, owned: subscription.ownedPartitions }
}

/** `custom`: the assignor keeps data there that would be lost. Undefined: it cannot be read. */
function decodeAssignment({ assignment }: ClassicMember): Named | 'custom' | undefined {
  if (assignment.length === 0) return []
  const read = readAssignment(assignment)
  if (read === undefined) return undefined
  if (read.userData !== null && read.userData.length > 0) return 'custom'
  return read.assignedPartitions
}

function cannot(groupId: string, why: string): Rejection {
  return new Rejection(
    'GROUP_ID_NOT_FOUND',
    `Cannot upgrade classic group ${groupId} to consumer group because ${why}`,
  )
}
