import type { Isolation } from '@samsa/log'
import type { Clock, Timer } from '@samsa/ports'
import type { Flushable, ReplyTurn, ServerConnection } from '@samsa/wire'
import type { Partition, PartitionWatcher } from '../partitions/partition.ts'
import type { IdlePartitions } from './idle-partitions.ts'
import { END_OF } from './partition-read.ts'
import type { PartitionRead } from './partition-read.ts'

/** What a fetch waits for. */
export interface FetchWait {
  readonly wantedBytes: number
  readonly maxWaitMs: number
  readonly isolation: Isolation
  /**
   * The size of what can be read now. Given where appended bytes are not yet for the reader: then a
   * partition is measured when the end of what it may read has moved. Otherwise appended bytes
   * count.
   */
  readonly measure: ((read: PartitionRead) => number) | undefined
  /** Partitions of the fetch that were not read. */
  readonly idle: IdlePartitions | undefined
}

/**
 * Fetches that wait for more records (Kafka's fetch purgatory). Each append adds its bytes to the
 * waiting fetches of its partition. Fetches with enough bytes get responses at the end of the turn,
 * so that several appends of one turn are in one response.
 */
export class WaitingFetches implements Flushable {
  readonly #clock: Clock
  readonly #turn: ReplyTurn
  readonly #byConnection = new Map<ServerConnection, WaitingFetch>()
  #ready: WaitingFetch[] = []

  constructor(clock: Clock, turn: ReplyTurn) {
    this.#clock = clock
    this.#turn = turn
  }

  get size(): number {
    return this.#byConnection.size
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
    const partitions: Partition[] = []
    for (const read of reads) if (read.partition !== undefined) partitions.push(read.partition)
    const waiting = new WaitingFetch(
      this,
      connection,
      partitions,
      wait,
      complete,
      wait.measure === undefined ? undefined : collectSeen(reads, wait.isolation),
    )
    this.#byConnection.set(connection, waiting)
    for (const partition of partitions) partition.watch(waiting)
    waiting.timer = this.#clock.after(wait.maxWaitMs, () =>
      this.#turn.run(() => this.ready(waiting)),
    )
    for (const { remote } of reads)
      if (remote instanceof Promise) void remote.then(() => this.ready(waiting))
    wait.idle?.whenWoken(() => this.ready(waiting))
  }

  /** Removes the waiting fetches of a closed connection. */
  drop(connection: ServerConnection): void {
    const waiting = this.#byConnection.get(connection)
    if (waiting !== undefined) this.#remove(waiting)
  }

  /** Responds to all waiting fetches, because the node stops. */
  completeAll(): void {
    this.#turn.run(() => {
      for (const waiting of [...this.#byConnection.values()]) this.ready(waiting)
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
    this.#remove(waiting)
    waiting.complete()
  }

  #remove(waiting: WaitingFetch): void {
    this.#byConnection.delete(waiting.connection)
    waiting.timer?.cancel()
    for (const partition of waiting.partitions) partition.unwatch(waiting)
  }
}

/** What a fetch found in a partition, and how far it might read. */
interface Seen {
  readonly read: PartitionRead
  endOffset: number
  bytes: number
}

function collectSeen(reads: readonly PartitionRead[], isolation: Isolation): Map<Partition, Seen> {
  const seen = new Map<Partition, Seen>()
  for (const read of reads) {
    const { partition, lastStableOffset, highWatermark, slice } = read
    const endOffset = isolation === 'lastStable' ? lastStableOffset : highWatermark
    if (partition !== undefined)
      seen.set(partition, { read, endOffset, bytes: slice?.sizeBytes ?? 0 })
  }
  return seen
}

class WaitingFetch implements PartitionWatcher {
  readonly #owner: WaitingFetches
  readonly connection: ServerConnection
  readonly partitions: readonly Partition[]
  readonly complete: () => void
  readonly readsToEnd: boolean
  timer: Timer | undefined
  isReady = false
  readonly #wait: FetchWait
  #wantedBytes: number
  readonly #seen: Map<Partition, Seen> | undefined

  constructor(
    owner: WaitingFetches,
    connection: ServerConnection,
    partitions: readonly Partition[],
    wait: FetchWait,
    complete: () => void,
    seen: Map<Partition, Seen> | undefined,
  ) {
    this.#owner = owner
    this.connection = connection
    this.partitions = partitions
    this.readsToEnd = wait.isolation === 'logEnd'
    this.#wait = wait
    this.#wantedBytes = wait.wantedBytes
    this.#seen = seen
    this.complete = complete
  }

  advanced(partition: Partition, bytes: number): void {
    this.#wantedBytes -= this.#seen === undefined ? bytes : this.#measure(partition, this.#seen)
    if (this.#wantedBytes <= 0) this.#owner.ready(this)
  }

  disturbed(): void {
    this.#owner.ready(this)
  }

  /** The bytes that can be read since the partition was last measured. */
  #measure(partition: Partition, seen: Map<Partition, Seen>): number {
    const { isolation, measure } = this.#wait
    const last = seen.get(partition)
    const endOffset = partition.log?.[END_OF[isolation]] ?? -1
    if (last === undefined || measure === undefined) return 0
    if (this.isReady || endOffset === last.endOffset) return 0
    const bytes = measure(last.read)
    const more = bytes - last.bytes
    last.endOffset = endOffset
    last.bytes = bytes
    return more
  }
}
