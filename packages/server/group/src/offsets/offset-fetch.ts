import { errors, ZERO_UUID } from '@samsa/protocol'
import type { Input, OffsetFetchRequest, OffsetFetchResponse } from '@samsa/protocol'
import type { Group } from '../group.ts'
import type { GroupTopics } from '../metadata/group-topics.ts'
import type { OffsetStore } from './offset-store.ts'
import type { CommittedOffset } from './partition-offsets.ts'

export type OffsetFetchGroup = OffsetFetchRequest['groups'][number]
export type FetchedGroup = NonNullable<Input<typeof OffsetFetchResponse>['groups']>[number]
type FetchedPartition = NonNullable<
  NonNullable<FetchedGroup['topics']>[number]['partitions']
>[number]

/**
 * A group's committed offsets for the requested partitions, or for all if `topics` is null. An
 * unknown group has none. Offsets of an earlier topic with the same name are left out: they remain
 * if the shard was not loaded when that topic was deleted.
 */
export function fetchOffsets(
  store: OffsetStore,
  existing: GroupTopics,
  group: Group | undefined,
  request: OffsetFetchGroup,
  requireStable: boolean,
): FetchedGroup {
  const { groupId } = request
  if (group?.type === 'consumer' || group?.type === 'streams') {
    const errorCode = group.fetchError(request.memberId, request.memberEpoch)
    if (errorCode !== 0) return { groupId, errorCode }
  }
  const found =
    group === undefined || group.state === 'Dead' ? undefined : store.committed.ofGroup(groupId)
  const respond = (
    topic: string,
    partitionIndex: number,
    committed: CommittedOffset | undefined,
  ): FetchedPartition => {
    if (requireStable && store.isPending(groupId, topic, partitionIndex)) {
      return { ...nothing(partitionIndex), errorCode: errors.UNSTABLE_OFFSET_COMMIT.code }
    }
    if (committed === undefined) return nothing(partitionIndex)
    const { offset, leaderEpoch, metadata } = committed
    return { partitionIndex, committedOffset: offset, committedLeaderEpoch: leaderEpoch, metadata }
  }
  const idOf = (name: string): string => existing.topic(name)?.id ?? ZERO_UUID
  if (request.topics === null) {
    const topics = Array.from(found ?? [], ([name, partitions]) => {
      const id = idOf(name)
      const own = partitions.entries().filter(([, { topicId }]) => !isOfAnother(topicId, id))
      return {
        name,
        topicId: ZERO_UUID,
        partitions: own.map(([index, committed]) => respond(name, index, committed)),
      }
    })
    return { groupId, topics: topics.filter(({ partitions }) => partitions.length > 0) }
  }
  const topics = request.topics.map(({ name, topicId, partitionIndexes }) => {
    const partitions = found?.get(name)
    const id = topicId === ZERO_UUID ? idOf(name) : topicId
    return {
      name,
      topicId,
      partitions: partitionIndexes.map((index) => {
        const committed = partitions?.get(index)
        return respond(
          name,
          index,
          committed !== undefined && isOfAnother(committed.topicId, id) ? undefined : committed,
        )
      }),
    }
  })
  return { groupId, topics }
}

function nothing(partitionIndex: number): FetchedPartition {
  return { partitionIndex, committedOffset: -1, committedLeaderEpoch: -1, metadata: '' }
}

/** Committed for an earlier topic of the same name. */
function isOfAnother(committedFor: string, asked: string): boolean {
  return committedFor !== ZERO_UUID && asked !== ZERO_UUID && committedFor !== asked
}
