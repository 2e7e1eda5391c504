import type { Group } from '../group.ts'
import type { GroupRecord } from '../record.ts'
import { offsetTombstone } from './offset-delete.ts'
import type { OffsetStore } from './offset-store.ts'
import type { CommittedOffset } from './partition-offsets.ts'

/**
 * Adds tombstones for offsets older than `retentionMs` (KIP-211). For an empty group the time
 * counts from when it became empty. For unsubscribed topics of a stable consumer group, and for
 * groups that only store offsets, it counts from the commit. Returns whether no offset is left, so
 * that an empty group can be deleted.
 */
export function expireOffsets(
  store: OffsetStore,
  group: Group,
  nowMs: number,
  retentionMs: number,
  into: GroupRecord[],
): boolean {
  const { groupId } = group
  const topics = store.committed.ofGroup(groupId)
  if (topics === undefined) return !store.isPendingGroup(groupId)
  const since = expiresSince(group)
  if (since === undefined) return false
  let isNoneLeft = true
  for (const [topic, partitions] of topics) {
    if (group.isSubscribedTo(topic)) {
      isNoneLeft = false
      continue
    }
    for (const [partition, committed] of partitions.entries()) {
      const isExpired =
        committed.expireTimestampMs === undefined
          ? nowMs - since(committed) >= retentionMs
          : nowMs >= committed.expireTimestampMs
      if (isExpired && !store.isPending(groupId, topic, partition))
        into.push(offsetTombstone({ group: groupId, topic, partition }))
      else isNoneLeft = false
    }
  }
  return isNoneLeft && !store.isPendingGroup(groupId)
}

/** The start of the retention period; undefined while nothing may expire. */
function expiresSince(group: Group): ((committed: CommittedOffset) => number) | undefined {
  const sinceCommit = (committed: CommittedOffset): number => committed.commitTimestampMs
  if (group.type !== 'classic' || group.protocolType === null) return sinceCommit
  if (group.state === 'Empty')
    return (committed) => group.stateTimestampMs ?? committed.commitTimestampMs
  return group.state === 'Stable' && group.subscribedTopics !== undefined ? sinceCommit : undefined
}
