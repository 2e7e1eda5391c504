import type { Rejection } from '@samsa/protocol'
import {
  ACKNOWLEDGED,
  ACQUIRED,
  ARCHIVED,
  ARCHIVING,
  AVAILABLE,
  combineBatches,
  sizeOf,
} from '../state-batches.ts'
import type { OffsetRange, StateBatch } from '../state-batches.ts'
import {
  ACCEPT,
  forEachRun,
  invalidState,
  ownershipProblem,
  REJECT,
  RELEASE,
  RENEW,
} from './acknowledgements.ts'
import type { AcknowledgementBatch } from './acknowledgements.ts'
import { alignedToBatches, choose } from './acquisition.ts'
import type { AcquiredRange, Demand, Limits, LogBatch } from './acquisition.ts'
import { InFlightRecords } from './in-flight-records.ts'
import type { Span } from './in-flight-records.ts'

export interface SharePartitionSettings extends Limits {
  /** `share.record.lock.duration.ms` */
  readonly lockDurationMs: number
  /** `share.renew.acknowledge.enable` */
  readonly mayRenew: boolean
  /** `errors.deadletterqueue.topic.name`; empty if there is none. */
  readonly deadLetterTopic: string
}

/** Records that the group has given up. */
export interface DeadLetters extends AcquiredRange {
  /** Otherwise they have reached the delivery count limit. */
  readonly isRejected: boolean
}

/** What the share coordinator must store. */
export interface StateChange {
  readonly startOffset: number
  readonly deliveryCompleteCount: number
  readonly stateBatches: readonly StateBatch[]
  /** To be produced after the change is stored. */
  readonly deadLetters: readonly DeadLetters[]
  /** The records that are given up and get no dead letter. */
  readonly drops: readonly DeadLetters[]
}

/**
 * The delivery of one partition's records to one share group, in the partition's leader (KIP-932).
 * Changes take effect at once; the host stores them with `takeChange` before it confirms them. If
 * that fails, it discards this object and loads a new one. Locks are not stored.
 */
export class SharePartition {
  readonly #records: InFlightRecords
  readonly #settings: () => SharePartitionSettings
  #changed: StateBatch[] = []
  #deadLetters: DeadLetters[] = []
  #drops: DeadLetters[] = []
  #hasChanged = false

  /** `settings` returns the group's current configuration. */
  constructor(
    startOffset: number,
    stored: readonly StateBatch[],
    settings: () => SharePartitionSettings,
  ) {
    this.#records = new InFlightRecords(startOffset)
    this.#settings = settings
    for (const batch of combineBatches(stored, startOffset)) {
      const { deliveryState, deliveryCount } = batch
      for (const span of this.#records.isolate(batch.firstOffset, batch.lastOffset)) {
        span.deliveryCount = deliveryCount
        span.delivery = batch
        if (deliveryState === ARCHIVING)
          this.#giveUp(span, deliveryCount < settings().deliveryCountLimit)
        else if (deliveryState !== ACQUIRED) span.deliveryState = deliveryState
      }
    }
    this.#records.advance()
  }

  /** Whether `takeChange` has something new. */
  get hasChanged(): boolean {
    return this.#hasChanged
  }

  /**
   * The offsets that a fetch should read from a log with this range, and about how many records it
   * will get. Undefined if it would get none.
   */
  plan(log: OffsetRange, demand: Demand): (OffsetRange & { readonly count: number }) | undefined {
    if (log.firstOffset > this.#records.startOffset) {
      this.#records.dropBefore(log.firstOffset)
      this.#records.advance()
      this.#hasChanged = true
    }
    const chosen = choose(this.#records, log, demand, this.#settings())
    const [first] = chosen
    const count = chosen.reduce((sum, range) => sum + sizeOf(range), 0)
    return (
      first && {
        firstOffset: first.firstOffset,
        lastOffset: (chosen.at(-1) ?? first).lastOffset,
        count,
      }
    )
  }

  /**
   * Locks available records for a member. `batches` are the result of a read from `fetchOffset`.
   */
  acquire(
    nowMs: number,
    memberId: string,
    demand: Demand,
    fetchOffset: number,
    batches: readonly LogBatch[],
  ): AcquiredRange[] {
    const [first] = batches
    if (first === undefined || demand.maxRecords <= 0) return []
    const settings = this.#settings()
    const readable = {
      firstOffset: first.firstOffset,
      lastOffset: (batches.at(-1) ?? first).lastOffset,
    }
    const chosen = choose(this.#records, readable, demand, settings)
    // Compaction has removed the records before the first batch.
    if (fetchOffset < first.firstOffset) this.#skip(fetchOffset, first.firstOffset - 1)
    for (const batch of batches) {
      if (batch.isAborted) this.#skip(batch.firstOffset, batch.lastOffset)
      for (const gap of batch.longGaps ?? []) this.#skip(gap.firstOffset, gap.lastOffset)
    }
    const acquired: { firstOffset: number; lastOffset: number; deliveryCount: number }[] = []
    let previous: Span | undefined
    for (const choice of chosen) {
      const isFirst = choice.deliveryCount === 0
      for (const range of isFirst && !demand.isExact
        ? alignedToBatches(choice, batches, demand.batchSize)
        : [choice]) {
        for (const span of this.#records.isolate(range.firstOffset, range.lastOffset)) {
          if (span.deliveryState !== AVAILABLE) continue
          span.deliveryState = ACQUIRED
          span.deliveryCount++
          span.memberId = memberId
          span.lockEndMs = nowMs + settings.lockDurationMs
          if (isFirst) span.delivery = range
          const { firstOffset, lastOffset, deliveryCount } = span
          const tail = previous?.delivery === span.delivery ? acquired.at(-1) : undefined
          if (tail?.lastOffset === firstOffset - 1 && tail.deliveryCount === deliveryCount)
            tail.lastOffset = lastOffset
          else acquired.push({ firstOffset, lastOffset, deliveryCount })
          previous = span
        }
      }
    }
    return acquired
  }

  /** Applies all of these well-formed acknowledgements, or returns an error and applies none. */
  acknowledge(
    nowMs: number,
    memberId: string,
    batches: readonly AcknowledgementBatch[],
  ): Rejection | undefined {
    const { mayRenew, lockDurationMs } = this.#settings()
    for (const batch of batches) {
      const problem = ownershipProblem(this.#records, memberId, batch)
      if (problem !== undefined) return problem
      if (!mayRenew && batch.acknowledgeTypes.includes(RENEW))
        return invalidState('Renewing acquisition locks is not enabled for the group.')
    }
    for (const batch of batches) {
      forEachRun(batch, this.#records.startOffset, (firstOffset, lastOffset, type) => {
        for (const span of this.#records.isolate(firstOffset, lastOffset)) {
          if (type === RENEW) span.lockEndMs = nowMs + lockDurationMs
          else if (type === RELEASE) this.#release(span)
          else if (type === REJECT) this.#giveUp(span, true)
          else this.#change(span, type === ACCEPT ? ACKNOWLEDGED : ARCHIVED)
        }
      })
    }
    return undefined
  }

  /** Releases the records of a member whose share session has ended. */
  releaseAll(memberId: string): void {
    for (const span of this.#records.spans)
      if (span.deliveryState === ACQUIRED && span.memberId === memberId) this.#release(span)
  }

  /** Releases the records whose locks have ended. Returns the end of the next lock, or Infinity. */
  expireLocks(nowMs: number): number {
    let nextMs = Infinity
    for (const span of this.#records.spans) {
      if (span.deliveryState !== ACQUIRED) continue
      if (span.lockEndMs <= nowMs) this.#release(span)
      else nextMs = Math.min(nextMs, span.lockEndMs)
    }
    return nextMs
  }

  /** The dead letters of these offsets have been produced. */
  archive({ firstOffset, lastOffset }: OffsetRange): void {
    for (const span of this.#records.isolate(firstOffset, lastOffset)) this.#change(span, ARCHIVED)
  }

  /** These dead letters cannot be produced. */
  drop(letters: DeadLetters): void {
    this.#drops.push(letters)
    this.archive(letters)
  }

  /**
   * Returns the changes since the last call, and moves the start offset past the complete records.
   * As in Kafka, the next change stores that offset.
   */
  takeChange(): StateChange {
    const { startOffset, completeCount } = this.#records
    const change = {
      startOffset,
      // It has 31 bits, and includes gaps.
      deliveryCompleteCount: Math.min(completeCount, 2 ** 31 - 1),
      stateBatches: this.#changed,
      deadLetters: this.#deadLetters,
      drops: this.#drops,
    }
    this.#changed = []
    this.#deadLetters = []
    this.#drops = []
    this.#hasChanged = false
    this.#records.advance()
    return change
  }

  #skip(firstOffset: number, lastOffset: number): void {
    for (const span of this.#records.isolate(firstOffset, lastOffset))
      if (span.deliveryState === AVAILABLE) this.#change(span, ARCHIVED)
  }

  #release(span: Span): void {
    if (span.deliveryCount < this.#settings().deliveryCountLimit) this.#change(span, AVAILABLE)
    else this.#giveUp(span, false)
  }

  #giveUp(span: Span, isRejected: boolean): void {
    const { firstOffset, lastOffset, deliveryCount } = span
    const hasTopic = this.#settings().deadLetterTopic !== ''
    const givenUp = hasTopic ? this.#deadLetters : this.#drops
    givenUp.push({ firstOffset, lastOffset, deliveryCount, isRejected })
    this.#change(span, hasTopic ? ARCHIVING : ARCHIVED)
  }

  #change(span: Span, deliveryState: number): void {
    span.deliveryState = deliveryState
    this.#changed.push({
      firstOffset: span.firstOffset,
      lastOffset: span.lastOffset,
      deliveryState,
      deliveryCount: span.deliveryCount,
    })
    this.#hasChanged = true
  }
}
