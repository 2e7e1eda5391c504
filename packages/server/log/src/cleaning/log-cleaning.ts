import type { Clock, Compute, Job } from '@samsa/ports'
import { DiskError } from '@samsa/ports'
import type { CleaningLimits, CleaningOutcome } from './compaction-api.ts'
import type { Segment } from '../segments/segment.ts'
import type { StoredLog } from '../partition/stored-log.ts'
import type { AbortedEntry } from '../segments/transaction-index.ts'
import { collectAbortedEntries } from '../partition/log-reader.ts'
import { segmentsBetween } from './cleanable-range.ts'
import { newCleanedSegment } from './cleaned-segment.ts'
import type { CleanedSegmentState } from './cleaned-segment.ts'
import cleanRange, { encodeProducers } from './clean-job.ts'
import type { CleanInput, CleanOutput } from './clean-job.ts'
import { addCounts, NO_COUNTS } from './cleaning-counts.ts'
import indexKeys from './index-job.ts'
import type { IndexInput, IndexOutput } from './index-job.ts'
import type { JobFailure } from './job-outcome.ts'
import { DELETED_SUFFIX, offsetName, SEGMENT_SUFFIXES } from '../files/file-name.ts'
import { REMOVAL_JOB } from '../files/file-removal.ts'
import { totalRetention } from '../log-config.ts'
import type { MapTable } from './map-tables.ts'
import { offsetMapSlots } from './offset-map.ts'
import type { OffsetMapState } from './offset-map.ts'
import { groupSegments } from './segment-groups.ts'
import type { GroupMember } from './segment-groups.ts'
import type { SegmentSwap } from './segment-swap.ts'
import { removeOutput } from './segment-swap.ts'
import { NO_TRANSACTIONS } from './transaction-filter.ts'
import type { TransactionFilterState } from './transaction-filter.ts'

const INDEX_JOB: Job<IndexInput, IndexOutput | JobFailure> = {
  name: 'index keys of a log',
  module: import.meta.resolve('./index-job.ts'),
  run: indexKeys,
}
const CLEAN_JOB: Job<CleanInput, CleanOutput | JobFailure> = {
  name: 'clean a segment',
  module: import.meta.resolve('./clean-job.ts'),
  run: cleanRange,
}

/** Segments whose index files are asked for their size in one turn. */
const STATS_PER_TURN = 100

export interface LogCleaningOptions {
  readonly log: StoredLog
  readonly clock: Clock
  readonly compute: Compute
  readonly limits: CleaningLimits
  readonly firstDirtyOffset: number
  readonly firstUncleanableOffset: number
  readonly nowMs: number
  readonly table: (slots: number) => MapTable
  readonly done: (outcome: CleaningOutcome) => void
}

/** What the round waits for next. */
type Step =
  | { readonly wait: 'index'; readonly input: IndexInput }
  | { readonly wait: 'clean'; readonly input: CleanInput }
  /**
   * Flushes the records to clean and their transaction markers. Otherwise a power failure could
   * lose a key's new value after its old one was dropped.
   */
  | { readonly wait: 'flush' }
  /** Files that are to be replaced by a rename: freeing a large one would hold up the main loop. */
  | { readonly wait: 'removal'; readonly files: readonly string[] }
  | { readonly wait: 'sync' }
  | { readonly wait: 'turn' }

type Result = IndexOutput | CleanOutput | undefined

/**
 * One round over one log (Kafka's Cleaner): the keys of the dirty section go into a map, then every
 * segment up to the last key seen is copied without its superseded records. The work is done in
 * slices by the compute port; this object decides, in short turns, what comes next.
 */
export class LogCleaning {
  readonly #options: LogCleaningOptions
  readonly #folder: string
  readonly #cuts: number
  readonly #steps: Generator<Step, void, Result>
  readonly #startedMs: number
  /** Asks the running slice to end soon. */
  readonly #stop = new SharedArrayBuffer(4)
  #indexDurationMs = 0
  #longestTurnMs = 0
  #counts = NO_COUNTS
  #map: OffsetMapState | undefined
  #maxEntries = 0
  #input: Segment | undefined
  #output: number | undefined
  #swap: SegmentSwap | undefined
  #isAborted = false
  /** A slice is running in a worker. */
  #isWorking = false
  #isOver = false

  constructor(options: LogCleaningOptions) {
    this.#options = options
    this.#folder = options.log.place.path
    this.#cuts = options.log.log.truncations
    this.#startedMs = options.clock.monotonicMs()
    this.#steps = this.#round()
  }

  start(): void {
    this.#later(0)
  }

  /**
   * Aborts the round; `done` follows when the running slice has ended, or now. A swap that readers
   * have seen is completed.
   */
  abort(): void {
    if (this.#isAborted || this.#isOver) return
    this.#isAborted = true
    Atomics.store(new Int32Array(this.#stop), 0, 1)
    this.#guard(() => this.#cleanUp())
    // A pause of the throttle may be long.
    if (!this.#isWorking && !this.#isOver) this.#end({ state: 'aborted' })
  }

  get #mustEnd(): boolean {
    const { log } = this.#options
    return this.#isAborted || log.isOffline || log.log.truncations !== this.#cuts
  }

  #later(delayMs: number): void {
    this.#options.clock.after(delayMs, () => this.#advance(undefined))
  }

  #advance(result: Result): void {
    if (this.#isOver) return
    if (this.#mustEnd) return this.#end({ state: 'aborted' })
    this.#guard(() => {
      const { clock } = this.#options
      const beganMs = clock.monotonicMs()
      const { value, done } = this.#steps.next(result)
      if (done !== true) this.#do(value)
      this.#longestTurnMs = Math.max(this.#longestTurnMs, clock.monotonicMs() - beganMs)
      if (done === true) this.#end(this.#cleaned())
    })
  }

  #do(step: Step): void {
    const { log, limits } = this.#options
    switch (step.wait) {
      case 'turn':
        return this.#later(0)
      case 'flush':
        return log.whenFlushed(log.logEndOffset, (isDurable) =>
          isDurable ? this.#later(0) : this.abort(),
        )
      case 'sync':
        return log.log.home.disk.syncDirectoryLater(log.place.path, (error) => {
          if (error === undefined) return this.#advance(undefined)
          this.#failed({
            failed: 'disk',
            code: error.code,
            path: error.path,
            message: error.message,
          })
        })
      case 'removal':
        return this.#remove(step.files)
      case 'index':
        return this.#submit(INDEX_JOB, step.input, (output) => {
          this.#counts = addCounts(this.#counts, output.counts)
          return limits.pace(output.counts.mapBytesRead)
        })
      case 'clean':
        return this.#submit(CLEAN_JOB, step.input, (output) => {
          this.#counts = addCounts(this.#counts, output.counts)
          return limits.pace(output.counts.bytesRead + output.counts.bytesWritten)
        })
    }
  }

  #submit<Input, Output extends IndexOutput | CleanOutput>(
    job: Job<Input, Output | JobFailure>,
    input: Input,
    paceOf: (output: Output) => number,
  ): void {
    this.#isWorking = true
    this.#options.compute.submit(job, input, (error, output) => {
      this.#isWorking = false
      if (output === undefined)
        return this.#failed({
          failed: 'corrupt',
          message: error?.message ?? 'the job returned no result',
        })
      if (isFailure(output)) return this.#failed(output)
      const delayMs = paceOf(output)
      if (delayMs <= 0) return this.#advance(output)
      this.#options.clock.after(delayMs, () => this.#advance(output))
    })
  }

  #remove(files: readonly string[]): void {
    this.#isWorking = true
    this.#options.compute.submit(REMOVAL_JOB, { files }, (error, failure) => {
      this.#isWorking = false
      if (failure !== undefined) return this.#failed(failure)
      if (error !== undefined) return this.#failed({ failed: 'corrupt', message: error.message })
      this.#advance(undefined)
    })
  }

  #failed(failure: JobFailure): void {
    if (this.#isOver) return
    if (this.#mustEnd) return this.#end({ state: 'aborted' })
    if (failure.failed === 'corrupt') {
      if (this.#input !== undefined) this.#options.log.log.home.checks?.suspect(this.#input)
      return this.#end({ state: 'failed', reason: failure.message })
    }
    this.#options.log.fail(new DiskError(failure.code, failure.path, failure.message))
    this.#end({ state: 'aborted' })
  }

  #end(outcome: CleaningOutcome): void {
    this.#isOver = true
    // A slice that had begun before the stop may have written since.
    if (outcome.state !== 'cleaned') this.#guard(() => this.#cleanUp())
    this.#options.done(outcome)
  }

  /** Leaves no file of an unfinished segment. In a failed directory, recovery ends the swap. */
  #cleanUp(): void {
    const { log } = this.#options
    if (this.#swap !== undefined) {
      if (!log.isOffline) this.#swap.finishNow()
    } else if (this.#output !== undefined) {
      removeOutput(log.log.home.disk, this.#folder, this.#output)
    }
  }

  #guard(run: () => void): void {
    try {
      run()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#options.log.fail(error)
      if (!this.#isOver) this.#end({ state: 'aborted' })
    }
  }

  *#round(): Generator<Step, void, Result> {
    const { log, firstUncleanableOffset } = this.#options
    yield { wait: 'flush' }
    const map = yield* this.#indexDirtySection()
    this.#indexDurationMs = this.#options.clock.monotonicMs() - this.#startedMs
    const endOffset = map.latestOffset + 1
    let transactions = NO_TRANSACTIONS
    const segments = segmentsBetween(log.log, 0, endOffset)
    const sizes = yield* this.#measureSizes(segments)
    const { segmentBytes, segmentIndexBytes } = log.config
    for (const group of groupSegments(sizes, {
      segmentBytes,
      indexBytes: segmentIndexBytes,
      firstUncleanableOffset,
      retentionMs: totalRetention(log.config).ms,
    })) {
      transactions = yield* this.#cleanGroup(
        group.map(({ segment }) => segment),
        map,
        transactions,
      )
    }
  }

  *#indexDirtySection(): Generator<Step, OffsetMapState, Result> {
    const { log, limits, firstDirtyOffset, firstUncleanableOffset } = this.#options
    const slots = offsetMapSlots(
      limits.dedupeBufferBytes,
      firstUncleanableOffset - firstDirtyOffset,
      limits.loadFactor,
    )
    const { table, isUsed } = this.#options.table(slots)
    const offsets = firstUncleanableOffset - firstDirtyOffset
    // A bit each, of at most a sixteenth of the buffer's size. None where records were deleted up
    // to within the first segment that must stay.
    const bits =
      offsets > 0 && offsets <= limits.dedupeBufferBytes / 2
        ? new SharedArrayBuffer(Math.ceil(offsets / 8))
        : undefined
    const marks = bits === undefined ? undefined : { bits, firstOffset: firstDirtyOffset }
    let map: OffsetMapState = { table, slots, entries: 0, latestOffset: -1, marks }
    this.#maxEntries = Math.min(Math.floor(slots * limits.loadFactor), slots - 2)
    let transactions: TransactionFilterState = NO_TRANSACTIONS
    let aborted: readonly AbortedEntry[] = collectAbortedEntries(
      log.log,
      firstDirtyOffset,
      firstUncleanableOffset,
    )
    let clearsMap = isUsed
    const dirty = segmentsBetween(log.log, firstDirtyOffset, firstUncleanableOffset)
    for (const [index, segment] of dirty.entries()) {
      let position = 0
      let seek =
        firstDirtyOffset <= segment.baseOffset
          ? undefined
          : {
              indexPath: segment.offsetIndex.path,
              relativeOffset: firstDirtyOffset - segment.baseOffset,
            }
      do {
        const result = (yield {
          wait: 'index',
          input: {
            path: segment.file.path,
            position,
            offsets: this.#reading(segment),
            ...(seek === undefined ? {} : { seek }),
            end: segment.sizeBytes,
            budgetBytes: limits.sliceBytes,
            bufferBytes: limits.ioBufferBytes,
            stop: this.#stop,
            firstDirtyOffset,
            maxRecordBytes: log.config.maxDecompressedMessageBytes,
            nextSegmentOffset: dirty[index + 1]?.baseOffset ?? firstUncleanableOffset,
            map,
            clearsMap,
            maxEntries: this.#maxEntries,
            transactions,
            aborted,
          },
        }) as IndexOutput
        map = this.#map = { ...map, ...result.map }
        if (result.isFull) return map
        ;({ position, transactions } = result)
        aborted = []
        clearsMap = false
        seek = undefined
      } while (position < segment.sizeBytes)
    }
    return map
  }

  /** Notes the segment that the next slice reads, and returns its offsets. */
  #reading(segment: Segment): { from: number; to: number } {
    const { log } = this.#options.log
    this.#input = segment
    return { from: segment.baseOffset, to: log.endOf(log.segments.floorIndex(segment.baseOffset)) }
  }

  *#measureSizes(segments: readonly Segment[]): Generator<Step, SizedSegment[], Result> {
    const { disk } = this.#options.log.log.home
    const expires = totalRetention(this.#options.log.config).ms >= 0
    const sized: SizedSegment[] = []
    for (const [index, segment] of segments.entries()) {
      // The first timestamp may take a cold read.
      if (expires || index % STATS_PER_TURN === STATS_PER_TURN - 1) yield { wait: 'turn' }
      sized.push({
        segment,
        baseOffset: segment.baseOffset,
        sizeBytes: segment.sizeBytes,
        offsetIndexBytes: disk.stat(segment.offsetIndex.path)?.sizeBytes ?? 0,
        timeIndexBytes: disk.stat(segment.timeIndex.path)?.sizeBytes ?? 0,
        times:
          expires && segment.firstTimestampMs >= 0
            ? { firstMs: segment.firstTimestampMs, largestMs: segment.largestTimestampMs }
            : undefined,
      })
    }
    return sized
  }

  *#cleanGroup(
    segments: readonly Segment[],
    map: OffsetMapState,
    before: TransactionFilterState,
  ): Generator<Step, TransactionFilterState, Result> {
    const { log, limits, nowMs, firstUncleanableOffset } = this.#options
    const [first] = segments
    const last = segments.at(-1)
    if (first === undefined || last === undefined) return before
    this.#output = first.baseOffset
    let output: CleanedSegmentState = newCleanedSegment(
      this.#folder,
      first.baseOffset,
      log.config.indexIntervalBytes,
    )
    let transactions = before
    const endOffset = log.log.endOf(log.log.segments.all().indexOf(last))
    const lastOfProducers = encodeProducers(log.lastOfProducers(first.baseOffset, endOffset))
    for (const [index, segment] of segments.entries()) {
      const upperBound = segments[index + 1]?.baseOffset ?? endOffset
      let aborted: readonly AbortedEntry[] = collectAbortedEntries(
        log.log,
        segment.baseOffset,
        upperBound,
      )
      let position = 0
      do {
        const result = (yield {
          wait: 'clean',
          input: {
            path: segment.file.path,
            position,
            offsets: this.#reading(segment),
            end: segment.sizeBytes,
            budgetBytes: limits.sliceBytes,
            bufferBytes: limits.ioBufferBytes,
            stop: this.#stop,
            output,
            isLast: segment === last,
            map,
            transactions,
            aborted,
            lastOfProducers,
            nowMs,
            deleteRetentionMs: log.config.deleteRetentionMs,
            keepsExpired: limits.keepsExpired ?? false,
            roundEndOffset: firstUncleanableOffset,
          },
        }) as CleanOutput
        ;({ position, output, transactions } = result)
        aborted = []
      } while (position < segment.sizeBytes)
    }
    yield* this.#swapIn(output, segments)
    return transactions
  }

  *#swapIn(
    cleaned: CleanedSegmentState,
    replaced: readonly Segment[],
  ): Generator<Step, void, Result> {
    // Left by an earlier round whose files are not deleted yet.
    const stale = replaced.flatMap(({ baseOffset }) =>
      SEGMENT_SUFFIXES.map(
        (suffix) => `${this.#folder}/${offsetName(baseOffset)}${suffix}${DELETED_SUFFIX}`,
      ),
    )
    yield { wait: 'removal', files: stale }
    const swap = this.#options.log.beginSwap(cleaned, replaced)
    this.#swap = swap
    for (let next = swap.step(); next !== 'over'; next = swap.step()) yield { wait: next }
    this.#output = undefined
    this.#swap = undefined
  }

  #cleaned(): CleaningOutcome {
    const map = this.#map
    return {
      state: 'cleaned',
      endOffset: map === undefined ? this.#options.firstDirtyOffset : map.latestOffset + 1,
      stats: {
        ...this.#counts,
        durationMs: this.#options.clock.monotonicMs() - this.#startedMs,
        indexDurationMs: this.#indexDurationMs,
        longestTurnMs: this.#longestTurnMs,
        bufferUtilization: map === undefined ? 0 : map.entries / map.slots,
      },
    }
  }
}

interface SizedSegment extends GroupMember {
  readonly segment: Segment
}

function isFailure(output: IndexOutput | CleanOutput | JobFailure): output is JobFailure {
  return 'failed' in output
}
