import type { ReaderQueues } from '@samsa/client'

import type { RecordQueue } from '../task/record-queue.ts'
import type { StreamTask } from '../task/stream-task.ts'

/** Tells the consumer of a thread which inputs need records, and which have enough (ADR 0075). */
export class ThreadQueues implements ReaderQueues {
  readonly takesBatches = false
  /** The inputs of the tasks that were running at the last poll, by `topic-partition`. */
  readonly byKey = new Map<string, RecordQueue>()
  readonly #maxCallBytes: number
  #isStarved = false

  constructor(prefetchMaxBytes: number) {
    // A call has its record twice: deserialized, and raw for an exception handler.
    this.#maxCallBytes = prefetchMaxBytes / 2
  }

  isStarved(): boolean {
    return this.#isStarved
  }

  queueOf({ key }: { readonly key: string }): RecordQueue | undefined {
    return this.byKey.get(key)
  }

  /**
   * Call it before each poll. If memory is short, the tasks of a sub-topology share
   * `async.max.in.flight` and take turns. A join cannot wait for its turn: it only frees the records
   * of one input when it has those of the other.
   */
  update(tasks: readonly StreamTask[], thread: { isProcessing: boolean; hasWork: boolean }): void {
    this.byKey.clear()
    this.#isStarved = false
    const callBytes = tasks.reduce((sum, { scope }) => sum + scope.inFlightBytes, 0)
    const shareBytes = callBytes > this.#maxCallBytes ? this.#maxCallBytes / tasks.length : Infinity
    for (const siblings of Map.groupBy(tasks, ({ subtopology }) => subtopology).values()) {
      const calls = siblings.reduce((sum, { inFlight }) => sum + inFlight, 0)
      const hasWork =
        thread.hasWork && siblings.some(({ inFlight, input }) => inFlight === 0 && input.isReady)
      for (const { scope, input } of siblings) {
        const hasEnoughCalls = calls >= scope.config.asyncMaxInFlight
        const isIdle = thread.isProcessing && !hasWork && scope.inFlight === 0
        const isStarved = isIdle && (!hasEnoughCalls || input.lacksInput)
        this.#isStarved ||= isStarved
        for (const queue of input.queues) {
          queue.mayOverdraw = isStarved && (queue.size === 0 || queue.isAwaited)
          queue.isThrottled = hasEnoughCalls && scope.inFlightBytes > shareBytes
          this.byKey.set(queue.key, queue)
        }
      }
    }
  }
}
