/** The committed offset of a partition. */
export interface OffsetAndMetadata {
  /** The next offset to read. */
  readonly offset: number
  /**
   * The leader epoch of the record before `offset`. It is used to detect a truncated log (KIP-320).
   */
  readonly leaderEpoch?: number
  /** Any text of up to `offset.metadata.max.bytes` of the broker (4096). */
  readonly metadata?: string
}

/** A partition with the offset to commit. */
export interface TopicPartitionOffset extends OffsetAndMetadata {
  readonly topic: string
  readonly partition: number
}

/** A result of `offsetsForTimes`. */
export interface OffsetAndTimestamp {
  readonly offset: number
  /** The timestamp of the record at this offset, in milliseconds. */
  readonly timestamp: number
  readonly leaderEpoch?: number
}

/**
 * Identifies a member of a group when a transaction commits its offsets (`sendOffsets`). The broker
 * rejects offsets of members that are no longer in the group.
 */
export interface ConsumerGroupMetadata {
  readonly groupId: string
  /**
   * The generation of a classic group, or the member epoch. A consumer that has lost its membership
   * keeps the last one. -1 before it has joined, and after it has unsubscribed.
   */
  readonly generationId: number
  /** Empty if the generation is -1. */
  readonly memberId: string
  readonly groupInstanceId?: string
}

interface TransactionListener {
  /** Those of the offsets that the transaction may commit. */
  select(offsets: readonly TopicPartitionOffset[]): readonly TopicPartitionOffset[]
  /** Their records count as processed now. */
  committed(offsets: readonly TopicPartitionOffset[]): void
  /** Whether the consumer has kept the partitions of the offsets since `groupMetadata()`. */
  hasKept(offsets: readonly TopicPartitionOffset[]): boolean
  /** The consumer's membership now. */
  current(): { readonly group: ConsumerGroupMetadata; readonly isRebalancing: boolean }
}
type Listeners = WeakMap<ConsumerGroupMetadata, TransactionListener>

const LISTENERS = Symbol.for('samsa.transaction-listeners.3')
const shared = globalThis as Record<symbol, Listeners | undefined>

/**
 * For each result of `groupMetadata()`, the way to its consumer. The consumer and the producer may
 * come from two packages, so all copies of this module have the same map.
 */
export const transactionListeners: Listeners = (shared[LISTENERS] ??= new WeakMap())
