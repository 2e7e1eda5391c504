import type { Disk } from '@samsa/ports'
import { Rejection } from '@samsa/protocol'
import { offsetName, offsetOfName, SNAPSHOT_SUFFIX } from '../files/file-name.ts'
import type { ActiveProducer, AppendOrigin } from '../partition-log-api.ts'
import { ProducerAppend } from './producer-append.ts'
import type { CompletedTransaction } from './producer-append.ts'
import { ProducerEntry } from './producer-entry.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producer-snapshot.ts'
import { ProducerTable } from './producer-table.ts'
import { SparseMap } from './sparse-map.ts'

/** A transaction counts as hanging when it is open for its maximum and these 5 minutes. */
const LATE_TRANSACTION_BUFFER_MS = 5 * 60 * 1000

/** Removing so many expired producers takes about a quarter of a millisecond. */
const PRODUCERS_PER_CHECK = 1024

interface Transaction {
  readonly producerId: number
  readonly firstOffset: number
  lastOffset: number
}

interface Verification {
  readonly guard: { readonly producerId: number }
  readonly createdMs: number
  readonly supportsEpochBump: boolean
  lowestSequence: number
  epoch: number
}

export interface ProducerStateOptions {
  readonly disk: Disk
  readonly folder: { readonly path: string }
  readonly topicPartition: string
  readonly expirationMs: () => number
  readonly maxTransactionTimeoutMs: number
  readonly onCorruptSnapshot: (path: string, reason: string) => void
}

/**
 * Producers of a partition and their transactions, as of `mapEndOffset`: a function of the log
 * below that offset. Snapshots shorten the replay of the log after a restart. Kafka calls it
 * ProducerStateManager.
 */
export class ProducerState {
  mapEndOffset = 0
  readonly #options: ProducerStateOptions
  #producers = new ProducerTable()
  readonly #verifications = new SparseMap<Verification>()
  /** By first offset, in order: transactions begin in log order. */
  readonly #ongoing = new SparseMap<Transaction>()
  /** Ended, with the marker not yet below the high watermark. */
  readonly #unreplicated = new SparseMap<Transaction>()
  #snapshots: number[] = []
  #lastSnapshotOffset = 0

  constructor(options: ProducerStateOptions) {
    this.#options = options
  }

  get isEmpty(): boolean {
    return this.#producers.size === 0 && this.#unreplicated.size === 0
  }

  get producers(): Omit<ProducerTable, 'merge' | 'removeIdle'> {
    return this.#producers
  }

  /** Start of the oldest transaction that is open, or whose end is not replicated. */
  get firstUnstableOffset(): number | undefined {
    let first = this.#firstOngoing()?.firstOffset
    for (const transaction of this.#unreplicated.values()) {
      if (first === undefined || transaction.firstOffset < first) first = transaction.firstOffset
    }
    return first
  }

  hasOngoingTransaction(producerId: number, producerEpoch: number): boolean {
    const entry = this.#producers.get(producerId)
    return (
      entry !== undefined && entry.transactionStart >= 0 && entry.producerEpoch === producerEpoch
    )
  }

  /** The rejection of a transaction whose producer has already written with a later epoch. */
  rejectOldEpoch(producerId: number, producerEpoch: number): Rejection | undefined {
    const known = this.#producers.get(producerId)
    if (known === undefined || producerEpoch >= known.producerEpoch) return undefined
    const message = `Epoch of producer ${producerId} is ${producerEpoch}, which is smaller than the last seen epoch ${known.producerEpoch}`
    return new Rejection('INVALID_PRODUCER_EPOCH', message)
  }

  active(): IteratorObject<ActiveProducer> {
    return this.producers.values().map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.lastSequence,
      lastTimestampMs: entry.lastTimestampMs,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionStartOffset: entry.transactionStart,
    }))
  }

  hasLateTransaction(nowMs: number): boolean {
    const oldest = this.#firstOngoing()
    const lastTimestampMs =
      oldest === undefined ? -1 : (this.#producers.get(oldest.producerId)?.lastTimestampMs ?? -1)
    return (
      lastTimestampMs > 0 &&
      nowMs - lastTimestampMs > this.#options.maxTransactionTimeoutMs + LATE_TRANSACTION_BUFFER_MS
    )
  }

  prepare(producerId: number, origin: AppendOrigin): ProducerAppend {
    const current = this.#producers.get(producerId) ?? new ProducerEntry(producerId)
    return new ProducerAppend(
      current,
      origin,
      this.#verifications.get(producerId),
      this.#options.topicPartition,
    )
  }

  /**
   * Applies what the producers have written in one append. On a follower their transactions may
   * alternate in it.
   */
  apply(appends: readonly ProducerAppend[]): void {
    const started: Transaction[] = []
    for (const { producerId, updated, startedTransactions } of appends) {
      this.#producers.merge(updated)
      for (const firstOffset of startedTransactions)
        started.push({ producerId, firstOffset, lastOffset: -1 })
    }
    if (started.length > 1) started.sort((left, right) => left.firstOffset - right.firstOffset)
    for (const transaction of started) this.#ongoing.set(transaction.firstOffset, transaction)
  }

  /**
   * The last stable offset just after the marker of this transaction. Those that begin later in the
   * same append do not count.
   */
  stableOffsetAfter(completed: CompletedTransaction): number {
    for (const { producerId, firstOffset } of this.#ongoing.values()) {
      if (producerId !== completed.producerId)
        return Math.min(firstOffset, completed.lastOffset + 1)
    }
    return completed.lastOffset + 1
  }

  complete(completed: CompletedTransaction): void {
    const transaction = this.#ongoing.get(completed.firstOffset)
    this.#ongoing.delete(completed.firstOffset)
    if (transaction === undefined) return
    transaction.lastOffset = completed.lastOffset
    this.#unreplicated.set(completed.firstOffset, transaction)
  }

  onHighWatermark(highWatermark: number): void {
    if (this.#unreplicated.size === 0) return
    for (const [firstOffset, transaction] of this.#unreplicated.entries()) {
      if (transaction.lastOffset < highWatermark) this.#unreplicated.delete(firstOffset)
    }
  }

  onLogStartOffset(logStartOffset: number): void {
    this.onHighWatermark(logStartOffset)
    if (this.mapEndOffset < logStartOffset) this.mapEndOffset = logStartOffset
    this.#lastSnapshotOffset = this.latestSnapshotOffset ?? logStartOffset
  }

  /** See `PartitionLog.removeExpiredProducers`. */
  removeExpired(nowMs: number, afterId = -Infinity): number | undefined {
    const untilMs = nowMs - this.#options.expirationMs()
    const lastId = this.#producers.removeIdle(untilMs, afterId, PRODUCERS_PER_CHECK)
    if (lastId !== undefined) return lastId
    for (const [producerId, verification] of this.#verifications.entries()) {
      if (verification.createdMs <= untilMs) this.#verifications.delete(producerId)
    }
    return undefined
  }

  verificationGuard(producerId: number): { readonly producerId: number } | undefined {
    return this.#verifications.get(producerId)?.guard
  }

  startVerification(
    producerId: number,
    sequence: number,
    epoch: number,
    supportsEpochBump: boolean,
    nowMs: number,
  ): { readonly producerId: number } {
    let state = this.#verifications.get(producerId)
    if (state === undefined) {
      state = {
        guard: { producerId },
        createdMs: nowMs,
        supportsEpochBump,
        lowestSequence: sequence,
        epoch,
      }
      this.#verifications.set(producerId, state)
    }
    if (epoch === state.epoch && sequence < state.lowestSequence) state.lowestSequence = sequence
    // Sequence numbers restart with a new epoch.
    if (epoch > state.epoch) {
      state.epoch = epoch
      state.lowestSequence = sequence
    }
    return state.guard
  }

  clearVerification(producerId: number): void {
    this.#verifications.delete(producerId)
  }

  // Snapshots

  get latestSnapshotOffset(): number | undefined {
    return this.#snapshots.at(-1)
  }

  get snapshotOffsets(): readonly number[] {
    return this.#snapshots
  }

  /**
   * Finds the snapshots in the folder (`names` if it was listed already) and forgets everything
   * else.
   */
  reloadSnapshots(
    names: readonly string[] = this.#options.disk.list(this.#options.folder.path),
  ): void {
    this.#clear()
    this.#snapshots = names
      .filter((name) => name.endsWith(SNAPSHOT_SUFFIX))
      .flatMap((name) => offsetOfName(name) ?? [])
      .sort((left, right) => left - right)
  }

  /**
   * Drops the snapshots that belong to no segment, except the newest if it is past the last
   * segment.
   */
  removeStraySnapshots(baseOffsets: readonly number[]): void {
    const bases = new Set(baseOffsets)
    const strays = this.#snapshots.filter((offset) => !bases.has(offset))
    const newest = strays.pop()
    for (const offset of strays) this.removeSnapshot(offset)
    if (newest !== undefined && newest < (baseOffsets.at(-1) ?? -1)) this.removeSnapshot(newest)
  }

  /** Writes a snapshot as of `mapEndOffset`, if that is past the last one. Returns its path. */
  takeSnapshot(): string | undefined {
    if (this.mapEndOffset <= this.#lastSnapshotOffset) return undefined
    this.storeSnapshot(this.mapEndOffset, encodeProducerSnapshot(this.#producers))
    this.#lastSnapshotOffset = this.mapEndOffset
    return this.snapshotPath(this.mapEndOffset)
  }

  storeSnapshot(offset: number, bytes: Uint8Array): void {
    this.#options.disk.writeFile(this.snapshotPath(offset), bytes)
    if (this.#snapshots.at(-1) !== offset)
      this.#snapshots = [...this.#snapshots.filter((snapshot) => snapshot !== offset), offset].sort(
        (a, b) => a - b,
      )
  }

  /**
   * A separate state that begins with the entries of a snapshot, to replay a part of the log into.
   * It must take no snapshots.
   */
  fork(entries: readonly ProducerEntry[]): ProducerState {
    const state = new ProducerState(this.#options)
    state.#adopt(entries)
    return state
  }

  removeSnapshot(offset: number): void {
    const index = this.#snapshots.indexOf(offset)
    if (index < 0) return
    this.#snapshots.splice(index, 1)
    const path = this.snapshotPath(offset)
    if (this.#options.disk.stat(path) !== undefined) this.#options.disk.remove(path)
  }

  /** Forgets a snapshot without touching its file (the caller renames it). */
  forgetSnapshot(offset: number): boolean {
    const index = this.#snapshots.indexOf(offset)
    if (index >= 0) this.#snapshots.splice(index, 1)
    return index >= 0
  }

  truncateFullyAndStartAt(offset: number): void {
    this.#clear()
    for (const snapshot of this.#snapshots.slice()) this.removeSnapshot(snapshot)
    this.#lastSnapshotOffset = 0
    this.mapEndOffset = offset
  }

  /**
   * Drops snapshots outside of the log and, if the end moved, starts again from the newest usable
   * one. The caller replays the rest.
   */
  truncateAndReload(logStartOffset: number, logEndOffset: number): void {
    for (const offset of this.#snapshots.slice()) {
      if (offset > logEndOffset || offset <= logStartOffset) this.removeSnapshot(offset)
    }
    if (logEndOffset === this.mapEndOffset) return this.onLogStartOffset(logStartOffset)
    this.#clear()
    this.#loadNewestSnapshot(logStartOffset)
  }

  #loadNewestSnapshot(logStartOffset: number): void {
    for (;;) {
      const offset = this.latestSnapshotOffset
      if (offset === undefined) break
      const path = this.snapshotPath(offset)
      const entries = decodeProducerSnapshot(this.#options.disk.readFile(path))
      if (typeof entries !== 'string') {
        this.#adopt(entries)
        this.#lastSnapshotOffset = offset
        this.mapEndOffset = offset
        return
      }
      this.#options.onCorruptSnapshot(path, entries)
      this.removeSnapshot(offset)
    }
    this.#lastSnapshotOffset = logStartOffset
    this.mapEndOffset = logStartOffset
  }

  /**
   * Unlike Kafka, this keeps expired producers until the periodic check. Their age is that of their
   * records, so they may be active and repeat a batch.
   */
  #adopt(entries: readonly ProducerEntry[]): void {
    for (const entry of entries) this.#producers.merge(entry)
    const open = entries
      .filter((entry) => entry.transactionStart >= 0)
      .sort((left, right) => left.transactionStart - right.transactionStart)
    for (const { producerId, transactionStart } of open) {
      this.#ongoing.set(transactionStart, {
        producerId,
        firstOffset: transactionStart,
        lastOffset: -1,
      })
    }
  }

  #firstOngoing(): Transaction | undefined {
    for (const first of this.#ongoing.values()) return first
    return undefined
  }

  #clear(): void {
    this.#producers = new ProducerTable()
    this.#ongoing.clear()
    this.#unreplicated.clear()
  }

  snapshotPath(offset: number): string {
    return `${this.#options.folder.path}/${offsetName(offset)}${SNAPSHOT_SUFFIX}`
  }
}
