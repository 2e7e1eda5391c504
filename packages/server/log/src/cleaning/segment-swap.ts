import { orIncomplete } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import {
  CLEANED_SUFFIX,
  DELETED_SUFFIX,
  offsetName,
  SEGMENT_SUFFIXES,
  SWAP_SUFFIX,
} from '../files/file-name.ts'
import { Segment } from '../segments/segment.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'
import type { CleanedSegmentState } from './cleaned-segment.ts'

/** Old segments renamed per turn: three or four files each, some ten microseconds a file. */
const SEGMENTS_PER_TURN = 4

export interface SegmentSwapOptions {
  readonly log: SegmentedLog
  readonly cleaned: CleanedSegmentState
  /** The segments that it replaces, in order. The first has the same base offset. */
  readonly replaced: readonly Segment[]
  /** A base offset that no segment has any more. */
  readonly onGone: (baseOffset: number) => void
}

/**
 * Replaces segments by their cleaned copy, so that a crash at any moment leaves either the old ones
 * or the new one:
 *
 * 1. Rename `.cleaned` to `.swap` and sync the directory. Before this, recovery removes `.cleaned`;
 *    after it, recovery completes the swap.
 * 2. Switch readers to the new segment, in one turn.
 * 3. Rename the old segments to `.deleted`, a few per turn.
 * 4. Remove the `.swap` suffix and sync the directory.
 *
 * Recovery treats old segments that begin below the new one's last batch as replaced. Later ones
 * without retained records may reappear. That is harmless: their records are superseded by newer
 * ones, or by a tombstone that survives until the second cleaning.
 */
export class SegmentSwap {
  readonly #options: SegmentSwapOptions
  readonly #steps: Generator<'sync' | 'turn', void>
  #isCommitted = false
  #isOver = false

  constructor(options: SegmentSwapOptions) {
    this.#options = options
    this.#steps = this.#run()
  }

  get isOver(): boolean {
    return this.#isOver
  }

  /**
   * Does one turn of work. Returns whether the caller must sync the directory or wait for another
   * turn.
   */
  step(): 'sync' | 'turn' | 'over' {
    if (this.#isOver) return 'over'
    const { value, done } = this.#isCommitted
      ? orIncomplete('A swap', () => this.#steps.next())
      : this.#steps.next()
    if (done !== true) return value
    this.#isOver = true
    return 'over'
  }

  /**
   * Completes the swap synchronously, or cancels it if readers have not seen the new segment.
   * Called before a truncation or close, and after a passing fault.
   */
  finishNow(): void {
    if (!this.#isCommitted) return this.#withdraw()
    for (let next = this.step(); next !== 'over'; next = this.step()) {
      if (next === 'sync')
        this.#options.log.home.disk.syncDirectory(this.#options.log.home.folder.path)
    }
  }

  #withdraw(): void {
    this.#isOver = true
    const { disk, folder } = this.#options.log.home
    removeOutput(disk, folder.path, this.#options.cleaned.baseOffset)
  }

  *#run(): Generator<'sync' | 'turn', void> {
    const { log, cleaned, replaced, onGone } = this.#options
    const { disk, folder } = log.home
    const base = `${folder.path}/${offsetName(cleaned.baseOffset)}`
    for (const kind of SEGMENT_SUFFIXES) {
      if (disk.stat(base + kind + CLEANED_SUFFIX) !== undefined)
        disk.rename(base + kind + CLEANED_SUFFIX, base + kind + SWAP_SUFFIX)
    }
    yield 'sync'
    assert(!replaced.includes(log.active), 'the active segment is not cleaned')
    this.#isCommitted = true
    const segment = new Segment(log.home, cleaned.baseOffset, log.config, {
      suffix: SWAP_SUFFIX,
      sizeBytes: cleaned.sizeBytes,
      createdMs: replaced.at(-1)?.createdMs ?? 0,
      jitterMs: 0,
      hasTransactionIndex: cleaned.transactionEntries > 0,
    })
    // It was written just now.
    segment.heat.wrote(0, 0)
    for (const old of replaced) log.segments.remove(old)
    log.segments.add(segment)
    yield 'turn'
    for (const [index, old] of replaced.entries()) {
      old.rename(DELETED_SUFFIX)
      old.file.close()
      if (old.baseOffset !== cleaned.baseOffset) onGone(old.baseOffset)
      if (index % SEGMENTS_PER_TURN === SEGMENTS_PER_TURN - 1) yield 'turn'
    }
    yield 'turn'
    segment.dropSuffix()
    log.folderDirty = true
    log.removeFilesLater(
      replaced.flatMap(({ baseOffset }) =>
        SEGMENT_SUFFIXES.map((suffix) => offsetName(baseOffset) + suffix + DELETED_SUFFIX),
      ),
    )
    yield 'sync'
  }
}

/**
 * Removes the files of a segment that was being written, whatever they are called by now. None may
 * stay: recovery installs a `.swap` also over later rounds, and a `.cleaned` cancels later swaps.
 */
export function removeOutput(
  disk: { stat(path: string): unknown; remove(path: string): void },
  folder: string,
  baseOffset: number,
): void {
  const base = `${folder}/${offsetName(baseOffset)}`
  orIncomplete('A cleaning', () => {
    for (const kind of SEGMENT_SUFFIXES) {
      for (const suffix of [CLEANED_SUFFIX, SWAP_SUFFIX])
        if (disk.stat(base + kind + suffix) !== undefined) disk.remove(base + kind + suffix)
    }
  })
}
