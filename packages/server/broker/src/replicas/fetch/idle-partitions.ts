import type { SkippingFetches } from '@samsa/replication'
import type { Partition } from '../partitions/partition.ts'
import type { FetchTarget } from './fetch-target.ts'
import { endFor } from './partition-read.ts'
import type { FetchParameters, PartitionRead } from './partition-read.ts'

/** A waiting fetch, which must watch a partition that it has skipped once that changes. */
export interface SessionWaiter {
  adopt(target: FetchTarget, partition: Partition): void
}

/**
 * Divides the partitions of a fetch session into active ones, which a fetch reads, and idle ones,
 * which it skips. So a fetch costs as much as has changed (docs/internals/adr/0096).
 *
 * A partition is idle only while a read of it would have no effect: it would add nothing to the
 * response, and tell the leader nothing of a follower but that it still fetches. A read depends on
 * three things, and a change of any of them wakes the partition:
 * - the target, which the client changes in a request;
 * - the partition with its log, which calls `Partition.changed`;
 * - the conditions of the fetch, such as the reader and the ACLs.
 */
export class IdlePartitions implements SkippingFetches {
  lastFetchMs = -Infinity
  readonly #all: () => Iterable<FetchTarget>
  /**
   * The active targets, and those that have been active since the last `prune`. V8 would rebuild a
   * Set with nearly each fetch, as it becomes empty.
   */
  #listed: FetchTarget[] = []
  #conditions: readonly unknown[] = []
  #followerId = -1
  #waiter: SessionWaiter | undefined
  /** Those that woke since the last fetch arrived, while it did not wait. */
  #woken: [FetchTarget, Partition][] = []

  /** `all` returns the targets of the session. */
  constructor(all: () => Iterable<FetchTarget>) {
    this.#all = all
  }

  /** A new target is active. */
  add(target: FetchTarget): void {
    target.owner = this
    this.#list(target)
  }

  remove(target: FetchTarget): void {
    this.wake(target)
    target.owner = undefined
  }

  /** A target with an unknown topic id gets an error, so it is active. */
  resolveNames(nameOf: (topicId: string) => string | undefined): void {
    for (const target of this.#listed) target.topic ??= nameOf(target.topicId)
  }

  /** A fetch has arrived. Returns the targets that it must read. */
  arrived(conditions: readonly unknown[], nowMs: number): FetchTarget[] {
    // First, because this fetch must not count for a follower in partitions that it has to read.
    this.check(conditions)
    this.lastFetchMs = nowMs
    this.#waiter = undefined
    if (this.#woken.length > 0) this.#woken = []
    return this.active()
  }

  /** Wakes all partitions if one of the conditions is not the same as at the last call. */
  check(conditions: readonly unknown[]): void {
    if (conditions.every((condition, at) => condition === this.#conditions[at])) return
    this.#conditions = conditions
    this.wakeAll()
  }

  /** In the order of the session. */
  active(): FetchTarget[] {
    this.prune()
    // Even for one element, `sort` costs as much as the read of a partition.
    if (this.#listed.length > 1) this.#listed.sort((a, b) => a.rank - b.rank)
    return this.#listed.slice()
  }

  /** Lets go of the targets that are idle or removed. */
  prune(): void {
    this.#listed = this.#listed.filter((target) => {
      target.isListed = target.owner === this && target.idleAt === undefined
      return target.isListed
    })
  }

  /**
   * Takes the reads of the newest fetch at its arrival. Makes those idle that have found nothing,
   * and returns the others.
   */
  settle(reads: readonly PartitionRead[], parameters: FetchParameters): PartitionRead[] {
    this.#followerId = parameters.follower?.brokerId ?? -1
    return reads.filter((read) => {
      const { target, partition } = read
      if (partition === undefined || !hasNoNews(read, parameters)) return true
      if (parameters.follower !== undefined && !this.#beginSkipping(target, partition)) return true
      target.idleAt = partition
      partition.addIdleReader(target)
      return false
    })
  }

  /** Passes each partition to `waiter` that wakes, or has woken since the fetch arrived. */
  whenWoken(waiter: SessionWaiter): void {
    this.#waiter = waiter
    for (const [target, partition] of this.#woken) waiter.adopt(target, partition)
  }

  /** A waiter holds its connection, and the session of a client that is gone stays until evicted. */
  forget(waiter: SessionWaiter): void {
    if (this.#waiter === waiter) this.#waiter = undefined
  }

  wake(target: FetchTarget): void {
    const partition = target.idleAt
    if (partition === undefined) return
    target.idleAt = undefined
    partition.removeIdleReader(target)
    partition.leader.replicas?.follower(this.#followerId)?.endSkipping(this)
    this.#list(target)
    if (this.#waiter === undefined) this.#woken.push([target, partition])
    else this.#waiter.adopt(target, partition)
  }

  wakeAll(): void {
    for (const target of this.#all()) this.wake(target)
  }

  #list(target: FetchTarget): void {
    if (!target.isListed) this.#listed.push(target)
    target.isListed = true
  }

  /** False for a follower outside the ISR, because any of its fetches may bring it back. */
  #beginSkipping({ fetchOffset }: FetchTarget, { isr, leader }: Partition): boolean {
    const follower = leader.replicas?.follower(this.#followerId)
    const maySkip =
      follower?.logEndOffset === fetchOffset &&
      !follower.isSkipped &&
      isr.includes(follower.brokerId)
    if (maySkip) follower.beginSkipping(this)
    return maySkip
  }
}

/** Whether the reader has all records and offsets, and the partition is still as it was read. */
function hasNoNews(read: PartitionRead, { isolation }: FetchParameters): boolean {
  const { target, partition } = read
  return (
    read.revision === partition?.revision &&
    target.fetchOffset >= endFor(isolation, read) &&
    target.reportedHighWatermark === read.highWatermark &&
    target.reportedLogStartOffset === read.logStartOffset
  )
}
