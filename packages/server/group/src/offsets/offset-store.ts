import { ZERO_UUID } from '@samsa/protocol'
import type { OffsetCommitKey, OffsetCommitValue } from '@samsa/protocol'
import { SmallMap } from '../small-map.ts'
import { ObsoleteOffsets } from './obsolete-offsets.ts'
import { PartitionOffsets } from './partition-offsets.ts'
import type { CommittedOffset } from './partition-offsets.ts'
import { PendingOffsets } from './pending-offsets.ts'

/** Committed offsets by group, topic and partition. Empty entries are removed. */
class OffsetTable {
  readonly #groups = new Map<string, SmallMap<string, PartitionOffsets>>()
  #size = 0

  /** Offsets of all groups. */
  get size(): number {
    return this.#size
  }

  ofGroup(
    groupId: string,
  ): ReadonlyMap<string, Omit<PartitionOffsets, 'set' | 'delete'>> | undefined {
    return this.#groups.get(groupId)
  }

  groupIds(): IterableIterator<string> {
    return this.#groups.keys()
  }

  get(groupId: string, topic: string, partition: number): CommittedOffset | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition)
  }

  set({ group, topic, partition }: OffsetCommitKey, committed: CommittedOffset): void {
    let topics = this.#groups.get(group)
    if (topics === undefined) this.#groups.set(group, (topics = new SmallMap()))
    let partitions = topics.get(topic)
    if (partitions === undefined)
      topics.set(topic, (partitions = new PartitionOffsets(committed.topicId)))
    const sizeBefore = partitions.size
    partitions.set(partition, committed)
    this.#size += partitions.size - sizeBefore
  }

  delete({ group, topic, partition }: OffsetCommitKey): void {
    const topics = this.#groups.get(group)
    const partitions = topics?.get(topic)
    if (topics === undefined || partitions === undefined) return
    if (partitions.delete(partition)) this.#size--
    if (partitions.size === 0) topics.delete(topic)
    if (topics.size === 0) this.#groups.delete(group)
  }

  *all(): IterableIterator<readonly [OffsetCommitKey, CommittedOffset]> {
    for (const [group, topics] of this.#groups) {
      for (const [topic, partitions] of topics) {
        for (const [partition, committed] of partitions.entries())
          yield [{ group, topic, partition }, committed]
      }
    }
  }
}

/**
 * The offsets of a shard: committed ones, and those of open transactions, which take effect when
 * they commit (KIP-447).
 */
export class OffsetStore {
  readonly committed = new OffsetTable()
  readonly obsolete = new ObsoleteOffsets()
  readonly #pending = new Map<number, OffsetTable>()
  readonly #openTransactions = new PendingOffsets()

  /** Applies a record; `producerId` is -1 outside transactions. */
  apply(
    key: OffsetCommitKey,
    value: OffsetCommitValue | null,
    recordOffset: number,
    producerId: number,
  ): void {
    if (value === null) {
      this.committed.delete(key)
      const { group, topic, partition } = key
      for (const producer of this.#openTransactions.producersOf(group, topic, partition) ?? [])
        this.#pending.get(producer)?.delete(key)
      this.#openTransactions.remove(key)
      return
    }
    const committed: CommittedOffset = {
      recordOffset,
      offset: value.offset,
      leaderEpoch: value.leaderEpoch,
      metadata: value.metadata,
      commitTimestampMs: value.commitTimestamp,
      expireTimestampMs: value.expireTimestamp < 0 ? undefined : value.expireTimestamp,
      topicId: value.topicId,
    }
    if (producerId < 0) {
      this.committed.set(key, committed)
      return
    }
    let table = this.#pending.get(producerId)
    if (table === undefined) this.#pending.set(producerId, (table = new OffsetTable()))
    table.set(key, committed)
    this.#openTransactions.add(key, producerId)
  }

  /** Applies the marker that ends a producer's transaction. */
  endTransaction(producerId: number, isCommitted: boolean): void {
    const table = this.#pending.get(producerId)
    this.#pending.delete(producerId)
    if (table === undefined) return
    for (const [key, committed] of table.all()) {
      this.#openTransactions.remove(key, producerId)
      if (!isCommitted) continue
      const current = this.committed.get(key.group, key.topic, key.partition)
      if (current === undefined || committed.recordOffset > current.recordOffset)
        this.committed.set(key, committed)
    }
  }

  /** Whether an open transaction has an offset of the partition. */
  isPending(groupId: string, topic: string, partition: number): boolean {
    return this.#openTransactions.producersOf(groupId, topic, partition) !== undefined
  }

  isPendingGroup(groupId: string): boolean {
    return this.#openTransactions.hasGroup(groupId)
  }

  /** Every partition of which the group has an offset, committed or pending. */
  keysOf(groupId: string): OffsetCommitKey[] {
    const keys: OffsetCommitKey[] = []
    for (const [topic, partitions] of this.committed.ofGroup(groupId) ?? []) {
      for (const partition of partitions.keys()) keys.push({ group: groupId, topic, partition })
    }
    for (const [topic, partitions] of this.#openTransactions.topicsOf(groupId) ?? []) {
      for (const partition of partitions.keys()) {
        if (this.committed.get(groupId, topic, partition) === undefined)
          keys.push({ group: groupId, topic, partition })
      }
    }
    return keys
  }

  /** Adds the offsets of deleted topics, given by name and former id, to `obsolete`. */
  markObsolete(topics: ReadonlyMap<string, string>): void {
    for (const table of [this.committed, ...this.#pending.values()]) {
      for (const group of table.groupIds()) {
        for (const [topic, offsets] of table.ofGroup(group) ?? []) {
          const topicId = topics.get(topic)
          if (topicId !== undefined)
            this.obsolete.add(group, keysOfTopic(group, topic, topicId, offsets))
        }
      }
    }
  }
}

/** Omits the offsets of a newer topic with the same name. */
function* keysOfTopic(
  group: string,
  topic: string,
  topicId: string,
  offsets: Pick<PartitionOffsets, 'keys' | 'topicIdOf'>,
): Generator<OffsetCommitKey> {
  for (const partition of offsets.keys()) {
    const id = offsets.topicIdOf(partition)
    if (id === ZERO_UUID || id === topicId) yield { group, topic, partition }
  }
}
