import type { TopicPartition } from '../../topic-partition.ts'

/** The records of one partition that a reader has taken from its consumer and not processed. */
export interface ReaderQueue {
  readonly queuedBytes: number
  /** Whether the reader takes no more records of the partition, however much memory is free. */
  readonly isFull: boolean
  /** Whether the records wait for something that may take long, such as a retry. */
  readonly isWaiting: boolean
  /** Whether records beyond the partition's share would give a starved reader work. */
  readonly wantsMore?: boolean
  /** False if the reader is only starved of other partitions' records. */
  readonly mayOverdraw?: boolean
}

/**
 * A reader that works on several partitions at a time, and so has a queue for each: `run`, or a
 * thread of Streams. Its queues count towards `prefetch.max.bytes`.
 */
export interface ReaderQueues {
  /** Whether it takes one large batch when it is starved, not a few records of all partitions. */
  readonly takesBatches: boolean
  /** Whether it has nothing to do for lack of records. It then gets some beyond the budget. */
  isStarved(): boolean
  /** Undefined stands for an empty queue. `key` is `topic-partition`. */
  queueOf(partition: TopicPartition & { readonly key: string }): ReaderQueue | undefined
}
