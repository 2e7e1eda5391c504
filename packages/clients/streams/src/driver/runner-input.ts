import type { TopicPartition } from '@samsa/client'

import type { RawRecord, RecordQueue } from '../task/record-queue.ts'
import type { TaskScope } from '../task/task-scope.ts'
import { patienceMs } from '../watermarks/idleness.ts'
import { Marks } from '../watermarks/marks.ts'
import { ENDED } from '../watermarks/progress.ts'
import type { OutputProgress } from '../watermarks/progress.ts'

/** A partition of a source topic, which the caller of a `TopologyRunner` reads. */
export interface RunnerInput extends TopicPartition {
  /** The number of records that wait. */
  readonly size: number
  /** Whether the partition has further records. While it does and none waits, all tasks wait. */
  hasMore: boolean
  /** Appends a record. Its bytes must not change afterwards. */
  add(record: RawRecord): void
  /**
   * Gives the progress of the topic's writers as of `endOffset`. `hasMore` must be true until the
   * records before that are added. After the first call, the records of other inputs wait for a
   * call that covers their arrival.
   */
  noteEnd(endOffset: number, progress: OutputProgress): void
}

export class QueueInput implements RunnerInput {
  readonly topic: string
  readonly partition: number
  hasMore = true
  progress: OutputProgress = ENDED
  /** Until when it counts as active after its last record. */
  activeUntilMs = -Infinity
  readonly #queue: RecordQueue
  readonly #scope: TaskScope
  readonly #arrivals = new Marks<number>()
  /** When the queue last stopped being empty. */
  #filledAtMs = 0
  /** The wall clock less the monotonic one. */
  #clockOffsetMs = 0

  constructor(queue: RecordQueue, scope: TaskScope) {
    this.topic = queue.topic
    this.partition = queue.partition
    this.#queue = queue
    this.#scope = scope
  }

  get size(): number {
    return this.#queue.size
  }

  add(record: RawRecord): void {
    if (this.size === 0) {
      this.#filledAtMs = this.#scope.clock.monotonicMs()
      this.#scope.nowMs = this.#scope.clock.nowMs()
      this.#clockOffsetMs = this.#scope.nowMs - this.#filledAtMs
    }
    this.#queue.add(record)
  }

  noteEnd(endOffset: number, progress: OutputProgress): void {
    this.progress = progress
    if (endOffset > this.#arrivals.lastOffset)
      this.#arrivals.add(endOffset, this.#scope.clock.monotonicMs())
  }

  /** Up to when the empty inputs must be complete, if the next record has this partition time. */
  dueMs(timeMs: number): number {
    const seenAtMs = this.#arrivals.after(this.#queue.headOffset) ?? Infinity
    const arrivalMs = Math.min(seenAtMs, this.#filledAtMs)
    return arrivalMs + patienceMs(arrivalMs + this.#clockOffsetMs - timeMs, this.#scope.config)
  }
}
