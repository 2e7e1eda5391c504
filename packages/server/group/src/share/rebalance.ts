import { assignShares } from '../assignors/simple.ts'
import { NO_PARTITIONS, samePartitions } from '../consumer/partitions.ts'
import type { Target } from '../consumer/rebalance.ts'
import type { SubscriptionCounts } from '../consumer/subscriptions.ts'
import type { GroupTopics } from '../metadata/group-topics.ts'
import { isOldEnough } from '../modern/heartbeats.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance, TOPICS_CHANGED } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import {
  currentAssignmentRecord,
  groupEpochRecord,
  targetEpochRecord,
  targetRecord,
} from './records.ts'
import type { ShareGroup, ShareMember } from './share-group.ts'

/** One member's heartbeat, before its records are written. */
interface MemberChange {
  readonly group: ShareGroup
  readonly member: ShareMember
  /** The group's topics, with this member's new subscription. */
  readonly subscribed: SubscriptionCounts
  readonly hasNewTopics: boolean
  readonly records: GroupRecord[]
}

/**
 * Updates the group epoch and the target assignment if necessary. Returns the member with its
 * target, which it gets in one step.
 */
export function rebalance(scope: Scope, change: MemberChange): ShareMember {
  const { group, member, records } = change
  const groupEpoch = updateGroupEpoch(scope, change)
  const { epoch, partitions } = updateTarget(scope, change, groupEpoch)
  if (epoch === member.memberEpoch && groupEpoch === group.groupEpoch) return member
  const wanted = collectTopicIds(member, scope.topics)
  const assigned = new Map(partitions.entries().filter(([topicId]) => wanted.has(topicId)))
  if (epoch === member.memberEpoch && samePartitions(assigned, member.assigned)) return member
  const previousMemberEpoch =
    epoch === member.memberEpoch ? member.previousMemberEpoch : member.memberEpoch
  const next = { ...member, assigned, memberEpoch: epoch, previousMemberEpoch }
  records.push(currentAssignmentRecord(group.groupId, next))
  return next
}

function updateGroupEpoch(
  scope: Scope,
  { group, member, subscribed, hasNewTopics, records }: MemberChange,
): number {
  const { decision, counters, hashes, topics } = scope
  let { groupEpoch } = group
  const isNeeded =
    hasNewTopics || (group.target.epoch >= groupEpoch && hasUnassignedPartitions(group, topics))
  if (!isNeeded && !group.isMetadataStale(decision.nowMs)) return groupEpoch
  const hash = hashes.hashOf(topics, subscribed.keys())
  if (isNeeded || hash !== group.metadataHash) {
    records.push(groupEpochRecord(group.groupId, ++groupEpoch, hash))
    counters.shareRebalances++
    const action = group.members.has(member.memberId) ? 'changed' : 'joined'
    reportRebalance(scope, group, hasNewTopics ? { member, action } : TOPICS_CHANGED)
  }
  group.metadataRefreshed(decision.nowMs, groupEpoch)
  return groupEpoch
}

/** Whether partitions of subscribed topics were initialized after the last assignment. */
function hasUnassignedPartitions(group: ShareGroup, topics: GroupTopics): boolean {
  return group.statePartitions.initialized.entries().some(([topicId, partitions]) => {
    const topic = topics.topicById(topicId)
    if (topic === undefined || !group.isSubscribedTo(topic.name)) return false
    return (
      new Set(group.target.members.values().flatMap((target) => target.get(topicId) ?? [])).size <
      partitions.size
    )
  })
}

function updateTarget(
  { decision, settings, topics }: Scope,
  { group, member, records }: MemberChange,
  groupEpoch: number,
): Target {
  const { groupId, target } = group
  const { nowMs } = decision
  if (
    target.epoch >= groupEpoch ||
    !isOldEnough(target.timestampMs, settings.share.timesOf(groupId).assignmentIntervalMs, nowMs)
  ) {
    return { epoch: target.epoch, partitions: target.members.get(member.memberId) ?? NO_PARTITIONS }
  }
  const members = [...group.members.values(), member].map(
    (current) =>
      [
        current.memberId,
        {
          topicIds: collectTopicIds(current, topics),
          target: target.members.get(current.memberId) ?? NO_PARTITIONS,
        },
      ] as const,
  )
  const made = assignShares(new Map(members), group.statePartitions.initialized)
  for (const [memberId, partitions] of made) {
    const known = target.members.get(memberId)
    if (known === undefined || !samePartitions(known, partitions))
      records.push(targetRecord(groupId, memberId, partitions))
  }
  records.push(targetEpochRecord(groupId, groupEpoch, nowMs))
  return { epoch: groupEpoch, partitions: made.get(member.memberId) ?? NO_PARTITIONS }
}

function collectTopicIds({ subscribedTopicNames }: ShareMember, topics: GroupTopics): Set<string> {
  return new Set([...subscribedTopicNames].flatMap((name) => topics.topic(name)?.id ?? []))
}
