import type { TopicPartition } from '../topic-partition.ts'
import type { TopicPartitionOffset } from './offset-and-metadata.ts'

/** The records that a run has given to its handlers. */
export interface RunningRecords {
  /** Whether the work of `interrupt` is running. It may commit a position before it moves there. */
  readonly isInterrupted: boolean
  /** For each partition, the offset up to which every record has been handled. */
  committable(): TopicPartitionOffset[]
  /**
   * The partitions are being revoked or were lost. Resolves when the handlers of their records have
   * returned; undefined if there is nothing to wait for.
   */
  leaving(partitions: readonly TopicPartition[]): Promise<void> | undefined
  /** The member has a new assignment. */
  assigned(): void
  /** The application has moved the position of the partition. */
  sought(partition: TopicPartition): void
  /** The application has resumed partitions. */
  resumed(): void
  /** The run must end. Discards its queued records, and `leaving` no longer waits. */
  beginEnd(): void
  /** The consumer has closed without waiting any longer for the handlers. */
  abandon(): void
}

/**
 * The current run of a consumer, if there is one. Commits and rebalances use it, because the
 * positions are ahead of the handlers.
 */
export class CurrentRun {
  #records: RunningRecords | undefined

  get records(): RunningRecords | undefined {
    return this.#records
  }

  async during<T>(records: RunningRecords, work: () => Promise<T>): Promise<T> {
    this.#records = records
    try {
      return await work()
    } finally {
      this.#records = undefined
    }
  }
}
