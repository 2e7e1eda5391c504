import { DiskError } from '@samsa/ports'
import type { Clock, Compute, Logger } from '@samsa/ports'
import { batchHeader, buildEndTxnMarker } from '@samsa/protocol'
import {
  LOG_SUFFIX,
  offsetName,
  SEGMENT_SUFFIXES,
  TRANSACTION_INDEX_SUFFIX,
} from '../files/file-name.ts'
import { behind } from '../queue/queue-api.ts'
import type { StoredLog } from '../partition/stored-log.ts'
import type { ReadChecks, Segment } from '../segments/segment.ts'
import type { AbortedEntry } from '../segments/transaction-index.ts'
import type { ClosedSegment, Damage, Patch, ScanResult } from './integrity-api.ts'
import { REPAIR_SUFFIX, REWRITE_JOB } from './rewrite-job.ts'
import type { Splice } from './rewrite-job.ts'
import { SCRUB_JOB } from './scrub-job.ts'
import type { ScrubProgress } from './scrub-job.ts'
import { SegmentPatch } from './segment-patch.ts'
import type { SegmentInfo } from './segment-reader.ts'

const SLICE_BYTES = 8 * 1024 * 1024

export interface RepairContext {
  readonly clock: Clock
  readonly compute: Compute
  readonly logger: Logger
}

/**
 * Scans and repairs a closed segment. Workers read it by its path, so each step first checks that
 * the path still means the same bytes.
 */
export class SegmentRepair implements ClosedSegment {
  readonly log: StoredLog
  readonly #segment: Segment
  readonly #checks: ReadChecks
  readonly #context: RepairContext
  #patches: { patch: SegmentPatch; damage: Damage }[] = []
  #hasWritten = false

  constructor(log: StoredLog, segment: Segment, checks: ReadChecks, context: RepairContext) {
    this.log = log
    this.#segment = segment
    this.#checks = checks
    this.#context = context
  }

  get baseOffset(): number {
    return this.#segment.baseOffset
  }

  get path(): string {
    return this.#segment.file.path
  }

  get isGone(): boolean {
    const { isOffline, log } = this.log
    return (
      isOffline ||
      log.segments.floor(this.baseOffset) !== this.#segment ||
      log.active === this.#segment
    )
  }

  get damage(): readonly Damage[] {
    return this.#readable(this.#segment.health.damage)
  }

  scan(pace: (bytes: number) => number, done: (result: ScanResult | undefined) => void): void {
    this.#scan(pace, (result) =>
      done(result && { ...result, damage: this.#readable(result.damage) }),
    )
  }

  /** Scans without pauses. Unlike `scan` it also reports damage below the start of the log. */
  scanWhole(done: (result: ScanResult | undefined) => void): void {
    this.#scan(() => 0, done)
  }

  examine(done: (result: ScanResult | undefined) => void): void {
    const { health } = this.#segment
    this.#scan(
      () => 0,
      (result) => {
        if (result === undefined) return done(undefined)
        const lost = new Set(
          health.damage.filter(({ isLost }) => isLost).map(({ firstOffset }) => firstOffset),
        )
        health.damage = result.damage.map((damage) => ({
          ...damage,
          isLost: lost.has(damage.firstOffset),
        }))
        health.suspectOffsets.clear()
        if (health.damage.length > 0) health.closedModifiedMs = undefined
        this.#patches = []
        if (this.damage.length === 0 && this.log.log.replayDamage.segments.includes(this.#segment))
          this.log.replayRepaired()
        done({ damage: this.damage, damagedIndexes: result.damagedIndexes })
      },
    )
  }

  #scan(pace: (bytes: number) => number, done: (result: ScanResult | undefined) => void): void {
    const { clock, compute, logger } = this.#context
    const isSame = this.#watch()
    const damage: Damage[] = []
    const next = (progress: ScrubProgress | undefined): void => {
      if (!isSame()) return done(undefined)
      behind(this.log.queue, compute).submit(
        SCRUB_JOB,
        { info: this.#info(), budgetBytes: SLICE_BYTES, progress },
        (error, output) => {
          if (!isSame()) return done(undefined)
          if (output === undefined || 'failed' in output) {
            logger.warn('Cannot check a segment', {
              path: this.path,
              reason: output?.message ?? error?.message,
            })
            return done(undefined)
          }
          if (output.mismatch === 'epochs') {
            logger.warn(
              'The leader epochs of a segment differ from leader-epoch-checkpoint, and are not checked',
              { path: this.path },
            )
            this.#segment.health.ignoresEpochs = true
          } else if (output.mismatch === 'hasGaps') this.#segment.health.hasGaps = true
          if (output.mismatch !== undefined) return this.#scan(pace, done)
          for (const range of output.damage) damage.push(range)
          const { damagedIndexes } = output
          const delayMs = pace(output.progress.position - (progress?.position ?? 0))
          if (damagedIndexes === undefined) clock.after(delayMs, () => next(output.progress))
          else done({ damage, damagedIndexes: damage.length > 0 ? [] : damagedIndexes })
        },
      )
    }
    next(undefined)
  }

  patch(damage: Damage): Patch {
    const { log } = this
    const segment = this.#segment
    const patch = new SegmentPatch(
      {
        bounds: this.#checks.boundsOf(segment),
        logStartOffset: log.logStartOffset,
        sizeBytes: () => segment.sizeBytes,
        read: (position, length) => this.#read(position, length),
        write: (bytes, position, isLast) =>
          this.#hasDamage(damage) && this.#write(bytes, position, isLast),
        abortedTransactions: (from, to) => log.abortedTransactions(from, to),
        abortMarkers: (from, to) => this.#abortMarkers(from, to),
        repaired: () => {
          const { health } = segment
          health.damage = health.damage.filter((other) => other !== damage)
        },
      },
      damage,
    )
    this.#patches.push({ patch, damage })
    return patch
  }

  /** Not after a truncation or a later scan. Other records may then be at its position. */
  #hasDamage(damage: Damage): boolean {
    return !this.isGone && this.#segment.health.damage.includes(damage)
  }

  commit(done: (isDone: boolean) => void): void {
    const splices: Splice[] = []
    for (const { patch, damage } of this.#patches.splice(0)) {
      const { splice } = patch
      if (splice === undefined) continue
      if (!this.#hasDamage(damage)) return done(false)
      splices.push(splice)
    }
    if (splices.length > 0) return this.#rewrite(splices, done)
    if (!this.#hasWritten || this.isGone) return done(!this.isGone)
    this.#hasWritten = false
    this.#segment.file.sync((error) => {
      if (error !== undefined) this.log.fail(error)
      done(error === undefined)
    })
  }

  rebuildIndexes(done: (isDone: boolean) => void): void {
    this.#rewrite([], done)
  }

  #rewrite(splices: readonly Splice[], done: (isDone: boolean) => void): void {
    const isSame = this.#watch()
    if (!isSame()) return done(false)
    const info = this.#info()
    const input = { info, splices, indexIntervalBytes: this.log.config.indexIntervalBytes }
    behind(this.log.queue, this.#context.compute).submit(REWRITE_JOB, input, (error, suffixes) => {
      // The cleaner reads by position. Ending its round may complete a swap of this segment.
      if (isSame()) this.log.cleaning?.abort()
      if (Array.isArray(suffixes) && isSame())
        return done(this.#guard(() => this.#replaceFiles(info, suffixes, splices)))
      // A full disk ends only this attempt.
      if (isSame() && !Array.isArray(suffixes)) {
        this.#context.logger.warn('Cannot rewrite a segment', {
          path: this.path,
          reason: suffixes?.message ?? error?.message,
        })
      }
      this.log.log.removeFilesLater(
        SEGMENT_SUFFIXES.map((suffix) => offsetName(this.baseOffset) + suffix + REPAIR_SUFFIX),
      )
      done(false)
    })
  }

  /**
   * Each rename is atomic. If a crash leaves the old offset index with the new log, reads and scans
   * notice that it does not match.
   */
  #replaceFiles(
    { base }: SegmentInfo,
    suffixes: readonly string[],
    splices: readonly Splice[],
  ): void {
    const segment = this.#segment
    const { disk, folder } = this.log.log.home
    segment.health.repairs++
    for (const suffix of suffixes) {
      const old = suffix === LOG_SUFFIX ? disk.open(base + suffix) : undefined
      try {
        disk.rename(base + suffix + REPAIR_SUFFIX, base + suffix)
        if (old === undefined) continue
        segment.fileReplaced(
          splices.reduce(
            (sum, { position, end, bytes }) => sum + bytes.length - (end - position),
            segment.sizeBytes,
          ),
        )
        // Freeing a large file takes long. With a sync in progress, its last descriptor is closed
        // in the background.
        old.sync(() => {})
      } finally {
        old?.close()
      }
    }
    segment.indexesReplaced()
    if (suffixes.includes(TRANSACTION_INDEX_SUFFIX)) segment.transactionIndex.reload()
    disk.syncDirectory(folder.path)
  }

  /**
   * The index has neither the epochs nor the time of a marker. The current epochs are right if the
   * producer has written nothing since.
   */
  #abortMarkers(fromOffset: number, toOffset: number): Uint8Array[] | undefined {
    let entries: readonly AbortedEntry[] = []
    if (this.isGone) return undefined
    const wasRead = this.#guard(() => (entries = this.#segment.transactionIndex.entries()))
    if (!wasRead) return undefined
    const producers = new Map(
      this.log.activeProducers().map((producer) => [producer.producerId, producer]),
    )
    const { epochs } = this.log.tier
    return entries
      .filter(({ lastOffset }) => lastOffset >= fromOffset && lastOffset < toOffset)
      .map(({ producerId, lastOffset }) => {
        const { producerEpoch = 0, coordinatorEpoch = 0 } = producers.get(producerId) ?? {}
        const partitionLeaderEpoch =
          epochs.findLast(({ startOffset }) => startOffset <= lastOffset)?.epoch ?? -1
        const place = { baseOffset: lastOffset, partitionLeaderEpoch }
        return buildEndTxnMarker({
          type: 'ABORT',
          producerId,
          producerEpoch,
          coordinatorEpoch,
          timestampMs: -1,
          ...place,
        })
      })
  }

  #read(position: number, length: number): Uint8Array | undefined {
    if (this.isGone) return undefined
    const bytes = new Uint8Array(length)
    try {
      return bytes.subarray(0, this.#segment.file.get().read(bytes, 0, length, position))
    } catch (error) {
      // The device cannot read the range. Writing it may well succeed.
      if (error instanceof DiskError) return undefined
      throw error
    }
  }

  #write(bytes: Uint8Array, position: number, isLast: boolean): boolean {
    return this.#guard(() => {
      this.#segment.health.repairs++
      this.#segment.file.get().write([bytes], position)
      if (isLast) this.#segment.sizeBytes = position + bytes.length
      this.#segment.recent.clear()
      this.#hasWritten = true
    })
  }

  #guard(run: () => void): boolean {
    try {
      run()
      return true
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.log.fail(error)
      return false
    }
  }

  /**
   * Returns a test of whether the segment's files are still the same. While compaction swaps a
   * segment in, they have other names.
   */
  #watch(): () => boolean {
    const { path } = this
    const { file, sizeBytes } = this.#segment
    const { truncations } = this.log.log
    const isSameFile = (): boolean =>
      this.path === path && this.#segment.file === file && this.#segment.sizeBytes === sizeBytes
    return () =>
      !this.isGone &&
      path.endsWith(LOG_SUFFIX) &&
      isSameFile() &&
      this.log.log.truncations === truncations
  }

  #readable(damage: readonly Damage[]): Damage[] {
    return damage.filter(({ nextOffset }) => nextOffset > this.log.logStartOffset)
  }

  #followingEpoch(): number | undefined {
    const { segments } = this.log.log
    const next = segments.at(segments.floorIndex(this.baseOffset) + 1)
    let epoch: number | undefined
    try {
      next?.file.scanHeaders(0, next.sizeBytes, (bytes, at) => {
        epoch = batchHeader.leaderEpoch(bytes, at)
        return false
      })
    } catch (error) {
      // The scan of that segment will find it.
      if (!(error instanceof DiskError)) throw error
    }
    return epoch
  }

  #info(): SegmentInfo {
    const { baseOffset, sizeBytes } = this.#segment
    const base = `${this.log.place.path}/${offsetName(baseOffset)}`
    return {
      ...this.#checks.boundsOf(this.#segment),
      base,
      baseOffset,
      sizeBytes,
      followingEpoch: this.#followingEpoch(),
      hasSoundSnapshot: this.log.log.replayDamage.isEmpty,
    }
  }
}
