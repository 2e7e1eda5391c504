import type { Isolation } from '@samsa/log'
import type { Timer } from '@samsa/ports'
import type { Flushable, ReplyTurn, ServerConnection } from '@samsa/wire'
import type { RequestTimers } from '../../base/request-timers.ts'
import type { Partition, PartitionWatcher } from '../partitions/partition.ts'
import type { FetchTarget } from './fetch-target.ts'
import type { IdlePartitions, SessionWaiter } from './idle-partitions.ts'
import { endFor } from './partition-read.ts'
import type { PartitionRead } from './partition-read.ts'

/** What a fetch waits for. */
export interface FetchWait {
  readonly wantedBytes: number
  readonly maxWaitMs: number
  readonly isolation: Isolation
  /** The size of what can be read now; Infinity if the fetch must not wait for more. */
  readonly measure: (target: FetchTarget) => number
  /**
   * Appended bytes are not yet for the reader. Instead of counting them, a partition is measured
   * when the end of what it may read has moved. That is always so for one that was idle.
   */
  readonly mustMeasure: boolean
  /** Partitions of the fetch that were not read. */
  readonly idle: IdlePartitions | undefined
}

/**
 * Fetches that wait for more records (Kafka's fetch purgatory). Each append adds its bytes to the
 * waiting fetches of its partition. Fetches with enough bytes get responses at the end of the turn,
 * so that several appends of one turn are in one response.
 */
export class WaitingFetches implements Flushable {
  readonly #timers: RequestTimers
  readonly #turn: ReplyTurn
  /** A connection keeps its entry, because a table that shrinks and grows makes old garbage. */
  readonly #byConnection = new Map<ServerConnection, WaitingFetch | undefined>()
  #ready: WaitingFetch[] = []

  constructor(timers: RequestTimers, turn: ReplyTurn) {
    this.#timers = timers
    this.#turn = turn
  }

  get size(): number {
    return this.#all().length
  }

  /**
   * Calls `complete` once: when `wantedBytes` were appended, after the timeout, when remote records
   * are loaded, or when the state of a partition changes; not if the connection is closed.
   */
  add(
    connection: ServerConnection,
    reads: readonly PartitionRead[],
    wait: FetchWait,
    complete: () => void,
  ): void {
    const waiting = new WaitingFetch(this, connection, wait, complete)
    this.#byConnection.set(connection, waiting)
    for (const read of reads) waiting.watch(read)
    waiting.timer = this.#timers.after(wait.maxWaitMs, () =>
      this.#turn.run(() => this.ready(waiting)),
    )
    for (const { remote } of reads)
      if (remote instanceof Promise) void remote.then(() => this.ready(waiting))
    if (wait.idle === undefined) return
    wait.idle.whenWoken(waiting)
    // Some may have got records while the others were read.
    waiting.measureAll()
  }

  /** Removes the waiting fetches of a closed connection. */
  drop(connection: ServerConnection): void {
    this.#byConnection.get(connection)?.end()
    this.#byConnection.delete(connection)
  }

  /** Responds to all waiting fetches, because the node stops. */
  completeAll(): void {
    this.#turn.run(() => {
      for (const waiting of this.#all()) this.ready(waiting)
    })
  }

  ready(waiting: WaitingFetch): void {
    if (waiting.isReady) return
    waiting.isReady = true
    if (!this.#turn.active) {
      this.#turn.run(() => this.#complete(waiting))
      return
    }
    if (this.#ready.length === 0) this.#turn.add(this)
    this.#ready.push(waiting)
  }

  flush(): void {
    const ready = this.#ready
    this.#ready = []
    for (const waiting of ready) this.#complete(waiting)
  }

  #complete(waiting: WaitingFetch): void {
    if (this.#byConnection.get(waiting.connection) !== waiting) return
    this.#byConnection.set(waiting.connection, undefined)
    waiting.end()
    waiting.complete()
  }

  #all(): WaitingFetch[] {
    return [...this.#byConnection.values()].filter((waiting) => waiting !== undefined)
  }
}

/** What a fetch found in a partition, and how far it might read. */
interface Seen {
  readonly target: FetchTarget
  endOffset: number
  bytes: number
}

class WaitingFetch implements PartitionWatcher, SessionWaiter {
  readonly #owner: WaitingFetches
  readonly connection: ServerConnection
  readonly complete: () => void
  readonly readsToEnd: boolean
  timer: Timer | undefined
  isReady = false
  readonly #wait: FetchWait
  #wantedBytes: number
  /** The value is undefined where appended bytes count. */
  readonly #watched = new Map<Partition, Seen | undefined>()

  constructor(
    owner: WaitingFetches,
    connection: ServerConnection,
    wait: FetchWait,
    complete: () => void,
  ) {
    this.#owner = owner
    this.connection = connection
    this.readsToEnd = wait.isolation === 'logEnd'
    this.#wait = wait
    this.#wantedBytes = wait.wantedBytes
    this.complete = complete
  }

  watch(read: PartitionRead): void {
    const { target, partition, slice } = read
    if (partition === undefined) return
    const { mustMeasure, isolation } = this.#wait
    const seen = mustMeasure
      ? { target, endOffset: endFor(isolation, read), bytes: slice?.sizeBytes ?? 0 }
      : undefined
    this.#watched.set(partition, seen)
    partition.watch(this)
  }

  /** It does not read, because the log may be in the middle of its change. */
  adopt(target: FetchTarget, partition: Partition): void {
    if (this.isReady || this.#watched.has(partition)) return
    this.#watched.set(partition, { target, endOffset: target.fetchOffset, bytes: 0 })
    partition.watch(this)
  }

  measureAll(): void {
    for (const partition of this.#watched.keys()) this.advanced(partition, 0)
  }

  advanced(partition: Partition, bytes: number): void {
    const seen = this.#watched.get(partition)
    this.#wantedBytes -= seen === undefined ? bytes : this.#measure(partition, seen)
    if (this.#wantedBytes <= 0) this.#owner.ready(this)
  }

  disturbed(): void {
    this.#owner.ready(this)
  }

  end(): void {
    this.isReady = true
    this.timer?.cancel()
    this.#wait.idle?.forget(this)
    for (const partition of this.#watched.keys()) partition.unwatch(this)
  }

  /** The bytes that can be read since the partition was last measured. */
  #measure(partition: Partition, seen: Seen): number {
    const { isolation, measure } = this.#wait
    const { log } = partition
    const endOffset = log === undefined ? -1 : endFor(isolation, log)
    if (this.isReady || endOffset === seen.endOffset) return 0
    // Most readers wait at the end for any record, so its size does not matter.
    const isFirstNews = seen.endOffset === seen.target.fetchOffset && endOffset > seen.endOffset
    if (isFirstNews && this.#wantedBytes === 1) return 1
    const bytes = measure(seen.target)
    const more = bytes - seen.bytes
    seen.endOffset = endOffset
    seen.bytes = bytes
    return more
  }
}
