import { DiskError, incomplete, isPassing } from '@samsa/ports'
import { errorCodes, Rejection, ZERO_UUID } from '@samsa/protocol'
import type { LastOfProducer } from '../cleaning/batch-filter.ts'
import type { CleanedSegmentState } from '../cleaning/cleaned-segment.ts'
import { SegmentSwap } from '../cleaning/segment-swap.ts'
import { DELETED_SUFFIX, offsetName, SNAPSHOT_SUFFIX } from '../files/file-name.ts'
import { cutBeforeDamage } from '../integrity/checked-lookup.ts'
import { FlushQueue } from './flush-queue.ts'
import { LogAppender } from './log-appender.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogPlace } from './log-place.ts'
import { collectAborted, findByTimestamp, findMaxTimestamp, locate } from './log-reader.ts'
import { LogWrites } from './log-writes.ts'
import type { DirectoryQueue } from '../queue/queue-api.ts'
import { RETENTION_RULES } from './log-retention.ts'
import type { StoredLogOptions } from './stored-log-options.ts'
import { StoredTier } from './stored-tier.ts'
import type {
  AbortedTransaction,
  ActiveProducer,
  AppendOptions,
  AppendOutcome,
  ColdStart,
  LogObserver,
  LogStartOffsetReason,
  OffsetAtTime,
  OffsetPoint,
  PartitionLog,
  ReadOptions,
  ReadOutcome,
  SearchOutcome,
  VerificationGuard,
  VerifiedProducer,
} from '../partition-log-api.ts'
import { writePartitionTopicId } from '../files/partition-metadata.ts'
import { replayCut, replayDamaged } from '../producers/producer-replay.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { CheckedRecords } from './records-check.ts'
import { warmUpSearch } from '../segments/cold-search.ts'
import { ColdStarts } from '../segments/cold-starts.ts'
import type { Segment } from '../segments/segment.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'

const OFFLINE = new Rejection('KAFKA_STORAGE_ERROR')
const OUT_OF_RANGE = new Rejection('OFFSET_OUT_OF_RANGE')

/**
 * A partition's log with its segments, producers and epochs (Kafka's UnifiedLog). Every change goes
 * through this class and takes one turn.
 */
export class StoredLog implements PartitionLog {
  readonly topic: string
  readonly partition: number
  readonly place: LogPlace
  readonly log: SegmentedLog
  topicId: string
  isOffline = false
  logStartOffset: number
  highWatermark: number
  firstUnstableOffset: number | undefined
  lastFlushMs: number
  observer: LogObserver | undefined
  readonly flushQueue: FlushQueue
  readonly writes: LogWrites
  readonly tier: StoredTier
  /** Set while compaction runs: it reads sealed segments and may replace them. */
  cleaning: { abort(): void } | undefined
  readonly #options: StoredLogOptions<StoredLog>
  readonly #producers: ProducerState
  readonly #epochs: LeaderEpochs
  readonly #name: string
  readonly #appender: LogAppender
  #coldStarts: ColdStarts | undefined
  #swap: SegmentSwap | undefined
  #isStopped = false

  constructor(options: StoredLogOptions<StoredLog>) {
    this.topic = options.topic
    this.partition = options.partition
    this.topicId = options.topicId
    this.place = options.place
    this.log = options.log
    this.logStartOffset = options.logStartOffset
    this.highWatermark = this.localLogStartOffset
    this.#options = options
    this.#producers = options.producerState
    this.#epochs = options.epochs
    this.#name = `${options.topic}-${options.partition}`
    this.lastFlushMs = options.clock.monotonicMs()
    this.writes = new LogWrites(options.log.home.queue)
    this.flushQueue = new FlushQueue({
      disk: options.log.home.disk,
      names: options.place.names,
      log: options.log,
      epochs: options.epochs,
      monotonicMs: () => options.clock.monotonicMs(),
      onFailed: (error) => this.fail(error),
      onFlushed: (durationMs) => {
        this.lastFlushMs = options.clock.monotonicMs()
        options.onFlush(this, durationMs)
      },
    })
    this.#appender = new LogAppender({
      name: this.#name,
      log: options.log,
      producers: options.producerState,
      epochs: options.epochs,
      isVerificationEnabled: options.isVerificationEnabled,
      isOffline: () => this.isOffline,
      logStartOffset: () => this.logStartOffset,
      rollAt: (baseOffset, nowMs) => this.#rollAt(baseOffset, nowMs),
      flush: () => this.flush(),
      transactionsChanged: () => this.#updateFirstUnstable(),
      failed: (error) => this.fail(error),
    })
    this.tier = new StoredTier(this, options, {
      deleteSegments: (segments, reason) =>
        this.#guard(undefined, () => this.#removeSegments(segments, reason)),
      guard: (run) => this.#guard(undefined, run),
      truncating: (run) => this.#truncating(undefined, run),
      transactionsChanged: () => this.#updateFirstUnstable(),
    })
    this.#updateFirstUnstable()
  }

  get directory(): string {
    return this.place.directory
  }
  get directoryId(): string {
    return this.place.directoryId
  }
  get queue(): DirectoryQueue {
    return this.log.home.queue
  }
  get isWritten(): boolean {
    return this.writes.isWritten
  }
  get isFuture(): boolean {
    return this.place.isFuture
  }
  get localLogStartOffset(): number {
    return Math.max(this.logStartOffset, this.log.segments.first.baseOffset)
  }
  get logEndOffset(): number {
    return this.log.logEndOffset
  }
  get recoveryPoint(): number {
    return this.log.safeRecoveryPoint
  }
  get sizeInBytes(): number {
    return this.log.segments.sizeBytes
  }
  get segmentCount(): number {
    return this.log.segments.count
  }
  get latestEpoch(): number {
    return this.#epochs.latest?.epoch ?? -1
  }
  get config(): LogConfig {
    return this.log.config
  }
  get lastStableOffset(): number {
    const unstable = this.firstUnstableOffset
    return unstable !== undefined && unstable < this.highWatermark ? unstable : this.highWatermark
  }

  updateConfig(config: LogConfig): void {
    const wasTiered = this.tier.isEnabled
    this.log.config = config
    if (!config.cleanupPolicy.includes('compact')) this.cleaning?.abort()
    if (wasTiered && !this.tier.isEnabled)
      this.maybeIncrementLogStartOffset(this.localLogStartOffset, 'segment deletion')
  }

  assignTopicId(topicId: string): string | undefined {
    if (this.topicId === topicId) return undefined
    if (this.topicId !== ZERO_UUID) {
      return `Tried to assign topic ID ${topicId} to log for topic partition ${this.#name}, but log already contained topic ID ${this.topicId} (error ${errorCodes.INCONSISTENT_TOPIC_ID})`
    }
    this.#guard(undefined, () =>
      writePartitionTopicId(this.log.home.disk, this.place.path, topicId),
    )
    this.topicId = topicId
    return undefined
  }

  append(records: Uint8Array | readonly Uint8Array[], options: AppendOptions): AppendOutcome {
    return this.#appended(this.#appender.append(records, options))
  }
  appendBriefly(records: Uint8Array, options: AppendOptions): AppendOutcome | undefined {
    return this.#appended(this.#appender.appendBriefly(records, options))
  }
  appendChecked(checked: CheckedRecords, options: AppendOptions): AppendOutcome {
    return this.#appended(this.#appender.appendChecked(checked, options))
  }
  #appended<Outcome>(outcome: Outcome): Outcome {
    this.writes.changed()
    if (
      !this.flushQueue.firstNameIsSafe &&
      this.log.active.sizeBytes * 2 > this.config.segmentBytes
    )
      this.flushQueue.syncNamesLater()
    return outcome
  }

  appendAsFollower(
    records: Uint8Array | readonly Uint8Array[],
    leaderEpoch: number,
    nowMs: number,
  ): AppendOutcome {
    return this.#appended(this.#appender.appendAsFollower(records, leaderEpoch, nowMs))
  }

  #updateFirstUnstable(): void {
    const first = this.#producers.firstUnstableOffset
    this.firstUnstableOffset =
      first === undefined ? undefined : Math.max(first, this.logStartOffset)
  }

  assignEpochStartOffset(leaderEpoch: number, startOffset: number): void {
    this.#guard(undefined, () =>
      this.#epochs.assign(leaderEpoch, startOffset, startOffset >= this.logEndOffset),
    )
  }

  warmUp(offset: number, onLate?: () => void): ColdStart | undefined {
    if (this.isOffline || offset < this.logStartOffset || offset >= this.logEndOffset) return
    return (this.#coldStarts ??= new ColdStarts(this.log)).at(offset, onLate)
  }

  read(offset: number, maxBytes: number, options: ReadOptions): ReadOutcome {
    const { isolation } = options
    const { logStartOffset, highWatermark, lastStableOffset, logEndOffset } = this
    if (this.isOffline) return OFFLINE
    if (offset < this.localLogStartOffset || offset > logEndOffset) return OUT_OF_RANGE
    const consumerBound = isolation === 'highWatermark' ? highWatermark : lastStableOffset
    const bound = isolation === 'logEnd' ? logEndOffset : consumerBound
    return this.#guard<ReadOutcome>(OFFLINE, () => {
      const located = locate(this.log, offset, bound, maxBytes, options, (error) =>
        this.fail(error),
      )
      if (located instanceof Rejection) return located
      const { records, upperBound } = located
      const abortedTransactions =
        isolation !== 'lastStable'
          ? null
          : records.sizeBytes === 0
            ? []
            : collectAborted(this.log, offset, upperBound())
      return {
        errorCode: 0,
        records,
        logStartOffset,
        highWatermark,
        lastStableOffset,
        logEndOffset,
        abortedTransactions,
      }
    })
  }

  isInEarlierSegment(offset: number, endOffset: number): boolean {
    return this.log.segments.floorIndex(offset) < this.log.segments.floorIndex(endOffset)
  }

  warmUpSearch(timestampMs: number | 'latest', fromOffset: number, done: () => void): void {
    warmUpSearch(this.log, timestampMs, Math.max(fromOffset, this.localLogStartOffset), done)
  }

  search(timestampMs: number | 'latest', fromOffset = this.logStartOffset): SearchOutcome {
    if (this.isOffline) return undefined
    const from = Math.max(fromOffset, this.localLogStartOffset)
    return this.#guard(undefined, () =>
      timestampMs === 'latest'
        ? findMaxTimestamp(this.log, from)
        : findByTimestamp(this.log, timestampMs, from),
    )
  }

  offsetFor(point: OffsetPoint): OffsetAtTime {
    const offset =
      point === 'latest'
        ? this.logEndOffset
        : point === 'earliest'
          ? this.logStartOffset
          : this.localLogStartOffset
    return {
      timestampMs: -1,
      offset,
      leaderEpoch: point === 'latest' ? this.latestEpoch : this.#epochs.epochFor(offset),
    }
  }

  endOffsetForEpoch(
    leaderEpoch: number,
  ): { readonly leaderEpoch: number; readonly endOffset: number } | undefined {
    return this.#epochs.endOffsetFor(leaderEpoch, this.logEndOffset)
  }

  epochForOffset(offset: number): number {
    return this.#epochs.epochFor(offset)
  }

  updateHighWatermark(offset: number): number {
    this.highWatermark = Math.min(Math.max(offset, this.localLogStartOffset), this.logEndOffset)
    if (this.firstUnstableOffset !== undefined) {
      this.#producers.onHighWatermark(this.highWatermark)
      this.#updateFirstUnstable()
    }
    this.observer?.changed()
    return this.highWatermark
  }

  maybeIncrementHighWatermark(offset: number): boolean {
    if (offset <= this.highWatermark || offset > this.logEndOffset) return false
    this.updateHighWatermark(offset)
    return true
  }

  maybeIncrementLogStartOffset(offset: number, reason: LogStartOffsetReason): boolean | Rejection {
    if (this.isOffline) return OFFLINE
    if (offset > this.highWatermark) return OUT_OF_RANGE
    if (offset <= this.logStartOffset) return false
    return this.#guard<boolean | Rejection>(OFFLINE, () => {
      if (reason === 'client delete records request' || reason === 'leader offset increment') {
        this.log.startMark.moveTo(offset)
        this.writes.changed()
      }
      this.logStartOffset = offset
      this.observer?.changed()
      this.#options.logger.info('Incremented log start offset', {
        partition: this.#name,
        logStartOffset: offset,
        reason,
      })
      this.#epochs.truncateFromStart(offset)
      this.#producers.onLogStartOffset(offset)
      this.#updateFirstUnstable()
      return true
    })
  }

  deleteRecordsBefore(offset: number): number | Rejection {
    const target = offset === -1 ? this.highWatermark : offset
    if (target < 0) return OUT_OF_RANGE
    const moved = this.maybeIncrementLogStartOffset(target, 'client delete records request')
    return moved instanceof Rejection ? moved : this.logStartOffset
  }

  truncateTo(target: number): boolean {
    if (this.isOffline) return false
    return this.#truncating(false, () => {
      const { log, logEndOffset } = this
      if (target >= logEndOffset) {
        this.#epochs.truncateFromEnd(logEndOffset)
        return false
      }
      const holder = log.segments.floor(target)
      const early = holder && log.home.checks && cutBeforeDamage(log.home.checks, holder, target)
      const offset = early?.nextOffset ?? holder?.batchStartOffset(target) ?? target
      if (early !== undefined)
        this.#options.logger.warn('Truncating before a damaged batch', {
          partition: this.#name,
          target,
          offset,
        })
      this.#options.logger.info('Truncating', {
        partition: this.#name,
        offset,
        logEndOffset,
        highWatermark: this.highWatermark,
      })
      if (offset < log.segments.first.baseOffset) {
        // A tiered log must not begin later than it did. Its follower starts again from remote
        // storage.
        this.truncateFullyAndStartAt(Math.min(offset, this.logStartOffset))
        return true
      }
      this.#swap?.finishNow()
      for (const segment of log.truncateTo(offset, this.#options.clock.nowMs(), early?.position))
        this.#producers.removeSnapshot(segment.baseOffset)
      this.flushQueue.truncated(offset)
      this.#epochs.truncateFromEnd(offset)
      this.logStartOffset = Math.min(this.logStartOffset, offset)
      this.#replay(replayCut(log, this.#producers, this.logStartOffset))
      this.#wasCut()
      return true
    })
  }

  truncateFullyAndStartAt(offset: number, logStartOffset: number = offset): void {
    if (this.isOffline) return
    this.#truncating(undefined, () => {
      this.#swap?.finishNow()
      this.log.truncateFullyAndStartAt(offset, this.#options.clock.nowMs())
      this.flushQueue.truncated(0)
      this.#epochs.clear()
      this.#producers.truncateFullyAndStartAt(offset)
      this.logStartOffset = logStartOffset
      this.#updateFirstUnstable()
      this.updateHighWatermark(offset)
      this.#wasCut()
    })
  }

  #wasCut(): void {
    this.log.startMark.lowerTo(this.logStartOffset)
    this.#options.onCut(this)
  }

  /** Builds the producer state again after the repair of batches that a replay has left out. */
  replayRepaired(): void {
    this.#truncating(undefined, () =>
      this.#replay(replayDamaged(this.log, this.#producers, this.logStartOffset)),
    )
  }

  #replay(steps: Iterable<undefined>): void {
    Array.from(steps)
    this.#updateFirstUnstable()
    // The replay takes each transaction that it ends for one whose marker is not replicated yet.
    this.updateHighWatermark(this.highWatermark)
  }

  deleteOldSegments(nowMs: number): number {
    if (this.isOffline || this.cleaning !== undefined) return 0
    return this.#guard(0, () => {
      let count = 0
      for (const rule of RETENTION_RULES) {
        const { logStartOffset, highWatermark } = this
        const { segments, reason } = rule(this.log, {
          logStartOffset,
          highWatermark,
          nowMs,
          limits: this.tier.limitsWithoutCopy,
        })
        if (segments.length > 0) count += this.#deleteSegments(segments, reason, nowMs)
      }
      return count
    })
  }

  #deleteSegments(segments: readonly Segment[], reason: string, nowMs: number): number {
    const { log } = this
    if (segments.length === log.segments.count) this.#rollAt(this.logEndOffset, nowMs)
    const doomed = segments.filter((segment) => log.segments.all().includes(segment))
    const last = doomed.at(-1)
    if (last === undefined) return 0
    const newStart =
      log.segments.at(log.segments.floorIndex(last.baseOffset) + 1)?.baseOffset ?? this.logEndOffset
    this.maybeIncrementLogStartOffset(newStart, 'segment deletion')
    if (this.tier.isEnabled && !this.isFuture) this.#options.keepLogStart(this)
    this.#removeSegments(doomed, reason)
    return doomed.length
  }

  #removeSegments(doomed: readonly Segment[], reason: string): void {
    this.#options.logger.info('Deleting segments', {
      partition: this.#name,
      reason,
      segments: doomed.map(({ baseOffset }) => baseOffset),
    })
    this.log.removeLater(doomed)
    for (const { baseOffset } of doomed) this.#deleteSnapshotLater(baseOffset)
  }

  #deleteSnapshotLater(offset: number): void {
    if (!this.#producers.forgetSnapshot(offset)) return
    const { disk } = this.log.home
    const path = `${this.place.path}/${offsetName(offset)}${SNAPSHOT_SUFFIX}`
    if (disk.stat(path) === undefined) return
    disk.rename(path, path + DELETED_SUFFIX)
    this.log.removeFilesLater([offsetName(offset) + SNAPSHOT_SUFFIX + DELETED_SUFFIX])
  }

  roll(nowMs: number): void {
    if (!this.isOffline) this.#guard(undefined, () => this.#rollAt(this.logEndOffset, nowMs))
  }

  #rollAt(baseOffset: number, nowMs: number): void {
    this.log.roll(baseOffset, nowMs)
    this.#producers.mapEndOffset = this.logEndOffset
    const snapshot = this.#producers.takeSnapshot()
    // Recovery can do without it, so a failure is ignored. The scrubber needs it to check the
    // transaction index.
    if (snapshot !== undefined) this.log.home.disk.syncFileLater(snapshot, () => {})
    if (!this.flushQueue.firstNameIsSafe) this.flushQueue.syncFolders()
    this.flushQueue.flushTo(this.logEndOffset, () => {})
  }

  flush(done: (durable: boolean) => void = () => {}): void {
    this.flushQueue.flushTo(this.logEndOffset, done)
  }

  flushNow(): boolean {
    const isFlushed = this.flushQueue.flushNow()
    this.writes.changed()
    return isFlushed
  }

  whenWritten(done: (isWritten: boolean) => void): void {
    this.writes.whenWritten(done)
  }

  whenFlushed(offset: number, done: (durable: boolean) => void): void {
    this.flushQueue.flushTo(Math.min(offset, this.logEndOffset), done)
  }

  get producerIdCount(): number {
    return this.#producers.producers.size
  }

  hasProducer(producerId: number): boolean {
    return this.#producers.producers.has(producerId)
  }

  activeProducers(): IteratorObject<ActiveProducer> {
    return this.#producers.active()
  }

  removeExpiredProducers(nowMs: number, afterId?: number): number | undefined {
    return this.#producers.removeExpired(nowMs, afterId)
  }

  hasOngoingTransaction(producerId: number, producerEpoch: number): boolean {
    return this.#producers.hasOngoingTransaction(producerId, producerEpoch)
  }

  hasLateTransaction(nowMs: number): boolean {
    return this.#producers.hasLateTransaction(nowMs)
  }

  maybeStartTransactionVerification(
    producer: VerifiedProducer,
  ): VerificationGuard | Rejection | undefined {
    const { producerId, producerEpoch, sequence, supportsEpochBump, nowMs } = producer
    const rejection = this.#producers.rejectOldEpoch(producerId, producerEpoch)
    if (rejection !== undefined) return rejection
    if (this.hasOngoingTransaction(producerId, producerEpoch)) return undefined
    return this.#producers.startVerification(
      producerId,
      sequence,
      producerEpoch,
      supportsEpochBump,
      nowMs,
    )
  }

  /**
   * The producers whose last data is in `[fromOffset, toOffset)`, or that have only a marker.
   * Compaction must keep their last batches.
   */
  lastOfProducers(fromOffset: number, toOffset: number): Map<number, LastOfProducer> {
    const found = new Map<number, LastOfProducer>()
    for (const { producerId, producerEpoch, lastBatch } of this.#producers.producers.values()) {
      const lastDataOffset = lastBatch?.lastOffset ?? -1
      const isInRange = lastDataOffset >= fromOffset && lastDataOffset < toOffset
      if (lastDataOffset < 0 || isInRange) {
        found.set(producerId, { lastDataOffset, producerEpoch })
      }
    }
    return found
  }

  /**
   * Compaction has written a segment that replaces these. The caller performs the steps; truncating
   * or closing the log completes the swap at once.
   */
  beginSwap(cleaned: CleanedSegmentState, replaced: readonly Segment[]): SegmentSwap {
    const onGone = (baseOffset: number): void => this.#deleteSnapshotLater(baseOffset)
    this.#swap = new SegmentSwap({ log: this.log, cleaned, replaced, onGone })
    return this.#swap
  }

  abortedTransactions(fromOffset: number, toOffset: number): AbortedTransaction[] {
    return this.isOffline
      ? []
      : this.#guard([], () => collectAborted(this.log, fromOffset, toOffset))
  }

  /**
   * First half of a clean stop: no more appends; snapshot, last time entry and trimmed indexes are
   * written. A `flush` then brings it all to the device, that of many logs side by side.
   */
  settle(): void {
    if (this.isOffline) return
    this.cleaning?.abort()
    this.isOffline = true
    this.observer?.changed()
    this.#guard(undefined, () => {
      const { active } = this.log
      const snapshot = this.#producers.takeSnapshot()
      if (snapshot !== undefined) this.log.folderDirty = true
      active.finish()
      this.flushQueue.beFinal(snapshot)
    })
  }

  /**
   * The second half of a clean stop: syncs and closes the files. Returns false if the disk failed.
   */
  close(): boolean {
    this.settle()
    const closed = this.flushQueue.flushNow()
    this.stop()
    return closed
  }

  /** Stops using the files: the log is deleted, or its directory failed. Waiters get false. */
  stop(): void {
    this.isOffline = true
    this.observer?.changed()
    this.#isStopped = true
    this.#epochs.close()
    this.flushQueue.stop()
    for (const segment of this.log.segments.all()) segment.file.close()
  }

  /**
   * Reports a failed disk to the store, which stops every log of the directory. Temporary faults
   * change nothing.
   */
  fail(error: DiskError): void {
    if (this.#isStopped) return
    if (!isPassing(error)) this.stop()
    this.#options.onFailed(error)
  }

  /**
   * After an incomplete truncation the producers and epochs do not match the segments. Only
   * recovery repairs that, so no fault is temporary.
   */
  #truncating<T>(onFailure: T, run: () => T): T {
    this.observer?.changed()
    const result = this.#guard(onFailure, run, 'A truncation')
    this.writes.changed()
    return result
  }

  #guard<T>(onFailure: T, run: () => T, change?: string): T {
    try {
      return run()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.fail(change === undefined ? error : incomplete(change, error))
      return onFailure
    }
  }
}
