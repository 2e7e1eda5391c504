import { DiskError, syncFileNow } from '@samsa/ports'
import type { Compute, File } from '@samsa/ports'
import { present } from '@samsa/stdx'
import { readIfPresent } from '../files/present-file.ts'
import { SegmentRepair } from '../integrity/segment-repair.ts'
import { isTiered, totalRetention, UNLIMITED } from '../log-config.ts'
import type { RetentionLimits } from '../log-config.ts'
import type { CopyableSegment, LogStartState, LogTier, SegmentCopy } from '../log-tier-api.ts'
import { DamagedSegment, snapshotAt } from '../producers/producer-replay.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { behind } from '../queue/queue-api.ts'
import { runLoading } from '../recovery/loading.ts'
import type { Loading } from '../recovery/loading.ts'
import type { Segment } from '../segments/segment.ts'
import type { EpochStart } from './leader-epochs.ts'
import { beyondLimits } from './log-retention.ts'
import type { StoredLog } from './stored-log.ts'
import type { StoredLogOptions } from './stored-log-options.ts'
import { LogReadChecks } from '../integrity/read-checks.ts'

type StoredTierDependencies = Pick<
  StoredLogOptions<unknown>,
  'log' | 'producerState' | 'epochs' | 'clock' | 'logger'
>

/** The private operations of the log. */
interface Owner {
  deleteSegments(segments: readonly Segment[], reason: string): void
  /** Reports a DiskError of `run` to the log. */
  guard(run: () => void): void
  /** Takes the log offline if `run` throws a DiskError. */
  truncating(run: () => void): void
  transactionsChanged(): void
}

export class StoredTier implements LogTier {
  readonly #stored: StoredLog
  readonly #dependencies: StoredTierDependencies
  readonly #owner: Owner

  constructor(stored: StoredLog, dependencies: StoredTierDependencies, owner: Owner) {
    this.#stored = stored
    this.#dependencies = dependencies
    this.#owner = owner
  }

  get isEnabled(): boolean {
    return isTiered(this.#stored.topic, this.#stored.config)
  }

  get isCopied(): boolean {
    const { remoteLogCopyDisable, cleanupPolicy } = this.#stored.config
    // A new default of the cluster can make a tiered topic compacted. That must not cost it its
    // remote part.
    return this.isEnabled && !remoteLogCopyDisable && !cleanupPolicy.includes('compact')
  }

  /** The limits beyond which segments are deleted whether or not remote storage has them. */
  get limitsWithoutCopy(): RetentionLimits {
    return this.isCopied ? UNLIMITED : totalRetention(this.#stored.config)
  }

  get awaitsTransactions(): boolean {
    return this.#dependencies.log.home.checks?.awaitsTransactions === true
  }

  get epochs(): readonly EpochStart[] {
    return this.#dependencies.epochs.entries
  }

  restoreEpochs(epochs: readonly EpochStart[]): void {
    if (!this.#stored.isOffline) this.#owner.guard(() => this.#dependencies.epochs.replace(epochs))
  }

  closedSegments(fromOffset: number): CopyableSegment[] {
    const { log } = this.#dependencies
    const first = Math.max(0, log.segments.floorIndex(fromOffset))
    const closed = log.segments.all().slice(first, -1)
    return closed.map((segment, at) => ({
      baseOffset: segment.baseOffset,
      nextOffset: log.endOf(first + at),
      sizeBytes: segment.sizeBytes,
      maxTimestampMs: () => segment.largestTimestampMs,
    }))
  }

  prepareCopy(
    baseOffset: number,
    compute: Compute,
    done: (copy: SegmentCopy | Error) => void,
  ): void {
    const { log } = this.#dependencies
    const index = log.segments.floorIndex(baseOffset)
    const segment = present(log.segments.at(index), 'the segment')
    const nextOffset = log.endOf(index)
    const { repairs } = segment.health
    const check = (then: (error: Error | undefined) => void): void =>
      this.#check(segment, repairs, compute, then)
    const steps = function* (tier: StoredTier): Loading<SegmentCopy> {
      const producerSnapshot = yield* tier.#snapshotAt(nextOffset)
      const epochs = tier.epochs.filter(({ startOffset }) => startOffset < nextOffset)
      return { producerSnapshot, epochs, files: tier.#open(segment), confirm: check }
    }
    this.#stored.whenFlushed(nextOffset, () =>
      check((error) =>
        error === undefined
          ? this.#run(segment, nextOffset, compute, steps(this), done)
          : done(error),
      ),
    )
  }

  /**
   * A damaged copy would replace the sound segments of all replicas. `repairs` is the segment's
   * count when the copy began.
   */
  #check(
    segment: Segment,
    repairs: number,
    compute: Compute,
    done: (error: Error | undefined) => void,
  ): void {
    const { log, epochs, clock, logger } = this.#dependencies
    const { checks } = log.home
    const reject = (reason: string): void =>
      void clock.after(0, () =>
        done(new Error(`${segment.file.path} ${reason}, so it is not copied`)),
      )
    const [known] = segment.health.damage
    if (known !== undefined) return reject(`is damaged at byte ${known.position}`)
    if (this.awaitsTransactions) return reject('is in a log that awaits a repair')
    const scanner = new SegmentRepair(
      this.#stored,
      segment,
      checks ?? new LogReadChecks(log, epochs, () => {}),
      { clock, compute, logger },
    )
    scanner.scanWhole((result) => {
      if (result === undefined || segment.health.repairs !== repairs)
        return reject('has changed or cannot be read')
      const [damage] = result.damage
      // Without self-healing an index would never be rebuilt.
      const [index] = checks === undefined ? [] : result.damagedIndexes
      if (damage === undefined && index === undefined) return done(undefined)
      checks?.suspect(segment)
      reject(
        damage === undefined
          ? `has a damaged ${index} file`
          : `is damaged at byte ${damage.position}`,
      )
    })
  }

  applyLocalRetention(
    copiedEndOffset: number,
    limits: RetentionLimits,
    compute: Compute,
    done: (error: Error | undefined) => void,
  ): void {
    const { log, clock, producerState } = this.#dependencies
    const { disk, folder } = log.home
    const doomed = this.#deletable(copiedEndOffset, limits)
    const last = doomed.at(-1)
    if (last === undefined) return void clock.after(0, () => done(undefined))
    const startOffset = log.endOf(doomed.length - 1)
    const { truncations } = log
    // A transaction may begin in a deleted segment and end in a kept one. Then only this snapshot
    // shows recovery where it began.
    this.#run(last, startOffset, compute, this.#snapshotAt(startOffset), (snapshot) => {
      if (snapshot instanceof Error) return done(snapshot)
      const sync = (start: () => void): void => {
        try {
          start()
        } catch (error) {
          if (!(error instanceof DiskError)) throw error
          done(error)
        }
      }
      const synced = (error: Error | undefined): void => {
        const isSame =
          log.truncations === truncations &&
          log.segments.first === doomed[0] &&
          !this.#stored.isOffline
        const mayDelete = error === undefined && isSame && this.isCopied && !this.awaitsTransactions
        if (mayDelete) this.#owner.deleteSegments(doomed, 'local retention breach')
        done(error)
      }
      const syncFolder = (error: Error | undefined): void =>
        error === undefined ? sync(() => disk.syncDirectoryLater(folder.path, synced)) : done(error)
      sync(() => disk.syncFileLater(producerState.snapshotPath(startOffset), syncFolder))
    })
  }

  startState(): LogStartState | undefined {
    const { log, producerState } = this.#dependencies
    const offset = log.segments.first.baseOffset
    try {
      const stored = readIfPresent(log.home.disk, producerState.snapshotPath(offset))
      const isUsable = stored !== undefined && typeof decodeProducerSnapshot(stored) !== 'string'
      const producerSnapshot = isUsable ? stored : encodeProducerSnapshot(new Map())
      return {
        logStartOffset: this.#stored.logStartOffset,
        offset,
        epochs: this.epochs,
        producerSnapshot,
      }
    } catch (error) {
      if (error instanceof DiskError) return undefined
      throw error
    }
  }

  restart({ logStartOffset, offset, epochs, producerSnapshot }: LogStartState): string | undefined {
    const { log, producerState, clock } = this.#dependencies
    const { disk, folder } = log.home
    const producers = decodeProducerSnapshot(producerSnapshot)
    if (typeof producers === 'string') return `the producer snapshot is damaged: ${producers}`
    this.#stored.truncateFullyAndStartAt(logStartOffset)
    if (!this.#stored.isOffline && offset > logStartOffset) {
      this.#owner.truncating(() => {
        // The new segment comes last. After a crash the log is either empty, or begins at the
        // offset with its producers and epochs.
        disk.syncDirectory(folder.path)
        producerState.storeSnapshot(offset, producerSnapshot)
        syncFileNow(disk, producerState.snapshotPath(offset))
        this.#dependencies.epochs.replace(epochs.filter(({ startOffset }) => startOffset < offset))
        this.#dependencies.epochs.truncateFromStart(logStartOffset)
        this.#dependencies.epochs.settleNow()
        log.truncateFullyAndStartAt(offset, clock.nowMs())
        disk.syncDirectory(folder.path)
        producerState.truncateAndReload(logStartOffset, offset)
        this.#owner.transactionsChanged()
        this.#stored.updateHighWatermark(offset)
      })
    }
    return this.#stored.isOffline ? 'the log is offline' : undefined
  }

  #deletable(copiedEndOffset: number, limits: RetentionLimits): Segment[] {
    const { log, clock } = this.#dependencies
    const { logStartOffset, highWatermark, isOffline } = this.#stored
    if (isOffline || !this.isCopied || this.awaitsTransactions) return []
    const expired = beyondLimits(log, {
      logStartOffset,
      highWatermark,
      nowMs: clock.nowMs(),
      limits,
    })
    const copied = expired.filter(
      (segment, index) => segment !== log.active && log.endOf(index) <= copiedEndOffset,
    )
    if (expired[copied.length] === log.active) this.#stored.roll(clock.nowMs())
    return copied
  }

  #snapshotAt(offset: number): Loading<Uint8Array> {
    const { log, producerState } = this.#dependencies
    return snapshotAt(log, producerState, offset)
  }

  /**
   * Runs the steps once the log is durable up to `offset`, for as long as the log keeps the segment
   * and is not truncated.
   */
  #run<Result>(
    segment: Segment,
    offset: number,
    compute: Compute,
    steps: Loading<Result>,
    done: (result: Result | Error) => void,
  ): void {
    const { log, clock } = this.#dependencies
    const stored = this.#stored
    const { truncations } = log
    let result: Result | Error = new Error(
      `the log changed while segment ${segment.baseOffset} was read`,
    )
    function* guarded(): Loading<void> {
      try {
        let input: Parameters<typeof steps.next>[0]
        while (
          !stored.isOffline &&
          log.truncations === truncations &&
          log.segments.first.baseOffset <= segment.baseOffset
        ) {
          const step = steps.next(input)
          if (step.done === true) return void (result = step.value)
          input = yield step.value
        }
      } catch (error) {
        if (!(error instanceof DiskError || error instanceof DamagedSegment)) throw error
        result = error
      }
    }
    stored.whenFlushed(offset, (isDurable) => {
      if (isDurable) runLoading(clock, behind(stored.queue, compute), guarded(), () => done(result))
      else clock.after(0, () => done(new Error('the log cannot be flushed')))
    })
  }

  #open({ file, offsetIndex, timeIndex, transactionIndex }: Segment): SegmentCopy['files'] {
    const opened: File[] = []
    const open = (path: string): File =>
      present(
        opened[opened.push(this.#dependencies.log.home.disk.open(path, { readOnly: true })) - 1],
        'a file',
      )
    try {
      const aborted =
        transactionIndex.entries().length > 0 ? open(transactionIndex.path) : undefined
      return {
        log: open(file.path),
        offsetIndex: open(offsetIndex.path),
        timeIndex: open(timeIndex.path),
        transactionIndex: aborted,
      }
    } catch (error) {
      for (const fileName of opened) fileName.close()
      throw error
    }
  }
}
