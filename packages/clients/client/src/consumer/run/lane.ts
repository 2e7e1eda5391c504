import { ConsumerRecord } from '../records/consumer-record.ts'
import { RecordIterator } from '../records/consumer-records.ts'
import type { PartitionRecords } from '../records/consumer-records.ts'
import type { PartitionState } from '../positions/partition-state.ts'
import type { ReaderQueue } from '../fetch/reader-queues.ts'
import { DoneOffsets } from './done-offsets.ts'
import type { HandlerScopes } from './handler-scope.ts'
import type { RecordContext } from './run-options.ts'

/** The argument of a handler: one record, or a batch. */
export type Work<K, V> = ConsumerRecord<K, V> | PartitionRecords<K, V>

/** What the partitions of a run have in common. */
export interface RunLoad {
  readonly unit: 'record' | 'key' | 'batch'
  readonly concurrency: number
  readonly maxOpenRecords: number
  /** How much all partitions may queue in search of keys that no handler is busy with. */
  readonly maxLookAheadBytes: number
  queuedBytes: number
}

/** A queue of records that must be handled in order: all of a partition, or those of some keys. */
export class Lane<K, V> {
  readonly source: WorkSource<K, V>
  /** An iterator stands for all records that it returns. */
  readonly #queue: (Work<K, V> | RecordIterator<K, V> | undefined)[] = []
  /** The size of each entry of the queue. */
  readonly #sizes: number[] = []
  #head = 0
  isBusy = false
  /** The argument of the running handler. */
  current: Work<K, V> | undefined
  /** The context of first attempts; the run creates it. */
  context: RecordContext | undefined
  scopes: HandlerScopes | undefined

  constructor(source: WorkSource<K, V>) {
    this.source = source
  }

  /** Whether the queue is empty. */
  get isEmpty(): boolean {
    return this.#head === this.#queue.length
  }

  /** Whether other lanes have finished most records after the one that its handler has. */
  get isBehind(): boolean {
    const { current, source } = this
    if (current === undefined || !('offset' in current)) return false
    return source.latest.firstOffset - current.offset > 2 * source.done.open
  }

  push(work: Work<K, V> | RecordIterator<K, V>, bytes: number): void {
    this.#queue.push(work)
    this.#sizes.push(bytes)
    this.source.countBytes(bytes)
  }

  shift(): Work<K, V> | undefined {
    for (;;) {
      const work = this.#queue[this.#head]
      if (work === undefined) return undefined
      if (work instanceof RecordIterator) {
        const record = work.take()
        if (record !== undefined) return record
        this.#advance()
        continue
      }
      this.#advance()
      return work
    }
  }

  clear(): void {
    while (!this.isEmpty) this.#advance()
  }

  /** Discards all but the single records before this offset. */
  keepBefore(offset: number): void {
    while (!this.isEmpty && offsetOf(this.#queue.at(-1), Infinity) >= offset) {
      this.#queue.pop()
      this.source.countBytes(-(this.#sizes.pop() ?? 0))
    }
  }

  #advance(): void {
    this.#queue[this.#head] = undefined
    this.source.countBytes(-(this.#sizes[this.#head++] ?? 0))
    if (this.#head > 512 || this.#head === this.#queue.length) {
      this.#queue.splice(0, this.#head)
      this.#sizes.splice(0, this.#head)
      this.#head = 0
    }
  }
}

/** One assigned partition during a run. */
export class WorkSource<K, V> implements ReaderQueue {
  readonly state: PartitionState
  done: DoneOffsets
  readonly lanes = new Map<number, Lane<K, V>>()
  readonly abort = new AbortController()
  /** Aborted before the run waits for the last handlers of the partition. It ends their waits. */
  readonly leaving = new AbortController()
  /** The offset after each fetch that is not handled yet. Only for `commitAfter: 'batch'`. */
  readonly fetchEnds: number[] = []
  /**
   * When the current handler of each lane started, on the monotonic clock; Infinity while it is in
   * `wait`.
   */
  readonly busySince = new Map<Lane<K, V>, number>()
  /** The number of handlers that are in `wait`. */
  waiting = 0
  /** The first offset and the size of the records that were queued last. */
  latest = { firstOffset: -1, bytes: 0 }
  readonly #load: RunLoad
  #queuedBytes = 0
  #seeks: number
  /** The last seek has left the unfinished records before this offset in place. */
  #keptBefore = -1
  /** The offset of a seek whose records have not been queued yet. */
  #target = Infinity

  constructor(state: PartitionState, start: number, load: RunLoad) {
    this.#load = load
    this.state = state
    this.done = new DoneOffsets(start)
    this.#seeks = state.seeks
  }

  /** A batch also counts while its handler has it. */
  get queuedBytes(): number {
    const isInHandler = this.#load.unit === 'batch' && this.busySince.size > 0
    return isInHandler ? this.latest.bytes : this.#queuedBytes
  }

  /** The records after a seek wait for those that are running or kept, which keeps the order. */
  get isFull(): boolean {
    if (this.isSought) return this.busySince.size > 0 || this.#queuedBytes > 0
    const { unit, maxOpenRecords } = this.#load
    return this.done.open >= maxOpenRecords || (unit === 'batch' && this.queuedBytes > 0)
  }

  /** All its handlers are in `wait`, or it has only deferred records. */
  get isWaiting(): boolean {
    const busy = this.busySince.size
    return busy > 0 ? this.waiting >= busy : this.#queuedBytes === 0
  }

  get wantsMore(): boolean {
    const { unit, concurrency, queuedBytes, maxLookAheadBytes } = this.#load
    if (unit !== 'key' || this.isFull) return false
    // If most records queue behind busy keys, further ones would probably do so too.
    const usefulRecords = Math.min(concurrency, 2 * this.busySince.size + 1)
    const isTooFewForHandlers = this.waiting === 0 && this.done.open < usefulRecords
    return isTooFewForHandlers || queuedBytes < maxLookAheadBytes
  }

  /** Whether the consumer has records that could be queued now, for other keys' handlers. */
  get hasDrained(): boolean {
    return this.wantsMore && this.state.buffered.length > 0
  }

  /** Records have entered one of its lanes, or have left it if `bytes` is negative. */
  countBytes(bytes: number): void {
    this.#queuedBytes += bytes
    this.#load.queuedBytes += bytes
  }

  /** Whether `done` describes records from before a seek. */
  get isSought(): boolean {
    return this.#seeks !== this.state.seeks
  }

  /**
   * After a seek back, records that were handled are open again. Negative if nothing can be
   * committed.
   */
  get committable(): number {
    const { state, done } = this
    if (!this.isSought) return done.committable
    // The position moves on when records are taken, a moment before they are queued.
    return state.hasPosition ? Math.min(done.committable, state.position, this.#target) : -1
  }

  /**
   * Lets a commit pass the markers and aborted records behind the last handled record. Call it only
   * when all records before the position have been queued.
   */
  passEmptyOffsets(): void {
    const { state, done } = this
    if (state.position > done.returned && done.open === 0 && state.hasPosition && !this.isSought)
      done.reach(state.position)
  }

  /**
   * Discards the queued records after a seek. Those that later ones have overtaken stay, if they are
   * before the new position: one after another, they would have been handled by now.
   */
  sought(nowMs: number): void {
    const { state, done } = this
    const lanes = [...this.lanes.values()]
    const started = Math.max(done.furthest, ...lanes.map(({ current }) => offsetOf(current, -1)))
    // Concurrent handlers that each go back to their own record: the later one must not skip the
    // record of the earlier one.
    const isInHandlers = this.#load.unit === 'key' && this.busySince.size > 0 && state.hasPosition
    if (isInHandlers && this.#target < state.position && state.position <= started + 1)
      state.seek(this.#target, -1, nowMs)
    this.#target = state.hasPosition ? state.position : Infinity
    this.#keptBefore = state.hasPosition ? Math.min(state.position, started) : -1
    for (const lane of lanes) lane.keepBefore(this.#keptBefore)
  }

  /** Whether a seek has skipped this work, or will deliver it again. */
  isDiscarded(work: Work<K, V>): boolean {
    return this.isSought && offsetOf(work, Infinity) >= this.#keptBefore
  }

  /** Moves the position back to the first record that was not handled, for the next reader. */
  rewind(nowMs: number): void {
    const { state, done } = this
    const isLeftBehind = this.isSought
      ? done.committable < this.#keptBefore ||
        (state.hasPosition && done.firstDeferred < state.position)
      : done.committable < state.position
    if (isLeftBehind && done.committable >= 0) state.seek(done.committable, -1, nowMs)
  }

  /** Continues with the first records after a seek. No handler may be running. */
  restart(start: number): void {
    this.done = this.done.restarted(start)
    this.#keptBefore = -1
    this.#target = Infinity
    this.fetchEnds.length = 0
    this.#seeks = this.state.seeks
  }

  lane(key: number): Lane<K, V> {
    let lane = this.lanes.get(key)
    if (lane === undefined) this.lanes.set(key, (lane = new Lane(this)))
    return lane
  }

  /** Discards all queued records and ends all waits. */
  clear(): void {
    this.leaving.abort()
    for (const lane of this.lanes.values()) lane.clear()
  }
}

/** `otherwise` unless it is a single record. */
function offsetOf(work: object | undefined, otherwise: number): number {
  return work instanceof ConsumerRecord ? work.offset : otherwise
}
