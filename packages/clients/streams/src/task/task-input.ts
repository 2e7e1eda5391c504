import type { TopicPartition } from '@samsa/client'

import type { RecordQueue } from './record-queue.ts'
import type { TaskScope } from './task-scope.ts'

/**
 * The number of records of a partition that the task has not received yet; undefined if it is not
 * known.
 */
export type LagOf = (partition: TopicPartition) => number | undefined

/** The partition for which the next record of a task waits. */
export interface InputWait extends TopicPartition {
  /** The time since that record has arrived. */
  readonly waitMs: number
}

/**
 * Kafka's PartitionGroup: chooses the input with the oldest record, and waits for inputs that may
 * have an older one (KIP-695).
 */
export class TaskInput {
  readonly queues: RecordQueue[] = []
  /** The number of records that were chosen while another input was empty. */
  enforced = 0
  readonly #scope: TaskScope
  readonly #lagOf: LagOf | undefined
  /** By the index of an empty queue: since when its partition is known to have no more records. */
  readonly #idleSinceMs: (number | undefined)[] = []

  constructor(scope: TaskScope, lagOf: LagOf | undefined) {
    this.#scope = scope
    this.#lagOf = scope.config.maxTaskIdleMs < 0 ? undefined : lagOf
  }

  /** Call it after records were fetched. */
  refresh(): void {
    for (const [index, queue] of this.queues.entries()) {
      if (this.#idleSinceMs[index] === undefined) continue
      const mayHaveInput = queue.size > 0 || this.#lagOf?.(queue) !== 0
      if (mayHaveInput) this.#idleSinceMs[index] = undefined
    }
  }

  /** Whether there are records that need not wait for those of another input. */
  get isReady(): boolean {
    return this.queues.some(({ size }) => size > 0) && !this.lacksInput
  }

  /** Whether one input has records, and another has some that the task has not received. */
  get lacksInput(): boolean {
    const lagOf = this.#lagOf
    if (lagOf === undefined || this.queues.every(({ size }) => size === 0)) return false
    return this.queues.some((queue) => queue.size === 0 && lagOf(queue) !== 0)
  }

  /** Whether earlier tasks are known to have a backlog. */
  get hasUpstreamLag(): boolean {
    return false
  }

  /** Only an input that follows watermarks reports it. */
  get wait(): InputWait | undefined {
    return undefined
  }

  /** The queue whose head is next; undefined if the task must wait. */
  next(): RecordQueue | undefined {
    const { queues } = this
    let oldest: RecordQueue | undefined
    let oldestMs = Infinity
    let hasEmpty = false
    for (const queue of queues) {
      const head = queue.peek()
      if (head === undefined) hasEmpty = true
      else if (head.timestamp < oldestMs || oldest === undefined) {
        oldest = queue
        oldestMs = head.timestamp
      }
    }
    if (oldest === undefined || !hasEmpty) return oldest
    if (this.#mustWait()) return undefined
    this.enforced++
    return oldest
  }

  #mustWait(): boolean {
    const { nowMs, config } = this.#scope
    let mustWait = false
    for (let index = 0; index < this.queues.length; index++) {
      const queue = this.queues[index]
      if (queue === undefined || queue.head !== undefined) continue
      if (queue.size > 0) return true
      if (this.#lagOf === undefined) continue
      const sinceMs = (this.#idleSinceMs[index] ??= this.#lagOf(queue) === 0 ? nowMs : undefined)
      if (sinceMs === undefined || Math.abs(nowMs - sinceMs) < config.maxTaskIdleMs) mustWait = true
    }
    return mustWait
  }
}
