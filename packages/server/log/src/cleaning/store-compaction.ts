import { DiskError } from '@samsa/ports'
import type { Clock, Compute, Logger, Memory } from '@samsa/ports'
import type { CleanableLog, CleaningLimits, CleaningOutcome, Compaction } from './compaction-api.ts'
import { folderName } from '../files/file-name.ts'
import type { LogDirectory } from '../store/log-directory.ts'
import type { PartitionLog } from '../partition-log-api.ts'
import { StoredLog } from '../partition/stored-log.ts'
import { behind } from '../queue/queue-api.ts'
import { cleanableRange } from './cleanable-range.ts'
import type { CleanableRange } from './cleanable-range.ts'
import { LogCleaning } from './log-cleaning.ts'
import { MapTables } from './map-tables.ts'

export interface StoreCompactionOptions {
  readonly clock: Clock
  readonly compute: Compute
  readonly memory?: Memory | undefined
  readonly logger: Logger
  readonly directoryOf: (log: StoredLog) => LogDirectory | undefined
  /** Whether a partition of that name is there: others lose their checkpoint. */
  readonly has: (name: string) => boolean
  /**
   * Whether a future log of that name is being filled: it would miss tombstones that are dropped
   * before they are copied (Kafka pauses cleaning too).
   */
  readonly isMoving: (name: string) => boolean
}

/** Which logs of a store are being cleaned, how far each one is, and the memory for it. */
export class StoreCompaction implements Compaction {
  readonly #options: StoreCompactionOptions
  /**
   * By folder: a deleted topic may be created again while the last slice of the old one is running.
   */
  readonly #running = new Map<string, LogCleaning>()
  readonly #whenIdle: (() => void)[] = []
  readonly #tables: MapTables

  constructor(options: StoreCompactionOptions) {
    this.#options = options
    this.#tables = new MapTables(options.memory)
  }

  examine(log: PartitionLog, nowMs: number): CleanableLog | undefined {
    const isExempt =
      !(log instanceof StoredLog) ||
      log.isOffline ||
      log.isFuture ||
      // The cleaner would wait for this disk, and clean no other.
      log.queue.isStalled ||
      !log.config.cleanupPolicy.includes('compact')
    if (isExempt) return undefined
    if (this.#running.has(log.place.path) || this.#isMoving(log) || log.tier.awaitsTransactions)
      return undefined
    const range = this.#findRange(log, nowMs)
    if (range === undefined) return undefined
    const { firstDirtyOffset, firstUncleanableOffset, cleanableBytes, delayMs } = range
    if (range.invalidCheckpoint) this.#resetCheckpoint(log, firstDirtyOffset)
    const totalBytes = range.cleanBytes + cleanableBytes
    if (totalBytes === 0) return undefined
    const cleanableRatio = cleanableBytes / totalBytes
    return {
      log,
      firstDirtyOffset,
      firstUncleanableOffset,
      cleanableBytes,
      totalBytes,
      cleanableRatio,
      delayMs,
    }
  }

  #isMoving({ topic, partition }: StoredLog): boolean {
    return this.#options.isMoving(folderName(topic, partition))
  }

  #findRange(log: StoredLog, nowMs: number): CleanableRange | undefined {
    const { logStartOffset, lastStableOffset } = log
    try {
      return cleanableRange(log.log, {
        logStartOffset,
        lastStableOffset,
        checkpoint: this.firstDirtyOffset(log),
        nowMs,
      })
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      log.fail(error)
      return undefined
    }
  }

  #resetCheckpoint(log: StoredLog, firstDirtyOffset: number): void {
    // Retention moves the start of such a log as a matter of course.
    if (!log.config.cleanupPolicy.includes('delete')) {
      const fields = {
        partition: folderName(log.topic, log.partition),
        checkpoint: this.firstDirtyOffset(log),
        firstDirtyOffset,
      }
      this.#options.logger.warn(
        'The cleaner checkpoint is outside the log: cleaning from the start of the log',
        fields,
      )
    }
    this.#checkpoint(log, firstDirtyOffset)
  }

  clean(
    log: PartitionLog,
    limits: CleaningLimits,
    nowMs: number,
    done: (outcome: CleaningOutcome) => void,
  ): CleanableLog | undefined {
    const cleanable = this.examine(log, nowMs)
    if (cleanable === undefined || !(log instanceof StoredLog)) return undefined
    const { firstDirtyOffset, firstUncleanableOffset } = cleanable
    const { clock, compute } = this.#options
    const folder = log.place.path
    let table: SharedArrayBuffer | undefined
    const cleaning = new LogCleaning({
      log,
      clock,
      compute: behind(log.queue, compute),
      limits,
      firstDirtyOffset,
      firstUncleanableOffset,
      nowMs,
      table: (slots) => {
        const taken = this.#tables.take(slots)
        table = taken.table
        return taken
      },
      done: (outcome) => {
        this.#running.delete(folder)
        log.cleaning = undefined
        if (table !== undefined) this.#tables.give(table)
        for (const check of this.#whenIdle.splice(0)) check()
        if (outcome.state === 'cleaned') this.#checkpoint(log, outcome.endOffset)
        done(outcome)
      },
    })
    this.#running.set(folder, cleaning)
    log.cleaning = cleaning
    cleaning.start()
    return cleanable
  }

  abort(log: PartitionLog): void {
    if (log instanceof StoredLog) log.cleaning?.abort()
  }

  firstDirtyOffset(log: PartitionLog): number | undefined {
    if (!(log instanceof StoredLog)) return undefined
    return this.#options.directoryOf(log)?.cleanerOffsets.get(folderName(log.topic, log.partition))
  }

  /** Calls back when no worker writes to a log of the directory: at once, or after its last slice. */
  whenIdle(directory: string, done: () => void): void {
    const isBusy = this.#running.keys().some((folder) => folder.startsWith(`${directory}/`))
    if (isBusy) this.#whenIdle.push(() => this.whenIdle(directory, done))
    else done()
  }

  /** The log was truncated. Clean segments below the active one remain clean. */
  wasCut(log: StoredLog): void {
    log.cleaning?.abort()
    if (!log.config.cleanupPolicy.includes('compact') || log.isFuture) return
    const offset = this.firstDirtyOffset(log)
    if (offset !== undefined && offset > log.log.active.baseOffset)
      this.#checkpoint(log, log.log.active.baseOffset)
  }

  /** The log leaves the store. */
  forget(log: StoredLog): void {
    log.cleaning?.abort()
    if (log.isFuture || this.firstDirtyOffset(log) === undefined) return
    this.#checkpoint(log, undefined)
  }

  /**
   * The log moved to another directory, with the checkpoint of the old one: same offsets, same
   * records.
   */
  moved(from: StoredLog, to: StoredLog): void {
    const offset = this.firstDirtyOffset(from)
    this.forget(from)
    if (offset !== undefined) this.#checkpoint(to, offset)
  }

  #checkpoint(log: StoredLog, offset: number | undefined): void {
    const directory = this.#options.directoryOf(log)
    if (directory === undefined || directory.isOffline) return
    const name = folderName(log.topic, log.partition)
    if (offset === undefined) directory.cleanerOffsets.delete(name)
    else directory.cleanerOffsets.set(name, offset)
    directory.checkpointCleaner((logName) => logName === name || this.#options.has(logName))
  }
}
