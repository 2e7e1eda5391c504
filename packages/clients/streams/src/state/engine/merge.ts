import { MergedCursor } from './merged-cursor.ts'
import type { Run } from './run.ts'
import type { RunWriter } from './run-writer.ts'
import { DELETED } from './table.ts'

/**
 * Size-tiered compaction: a run is merged with all newer ones when together they are `ratio` times
 * its size. The oldest run has a lower ratio, which bounds the space of overwritten values. Many
 * runs only slow down reads, so a table that is not read, as during a restore, merges less often.
 */
const POLICIES = {
  read: { minRuns: 4, ratio: 2.5, oldestRatio: 1 },
  unread: { minRuns: 12, ratio: 10, oldestRatio: 4 },
} as const

/**
 * How many of `runs`, which are newest first, to merge; 0 for none. `oldest` is the oldest run of
 * the table.
 */
export function runsToMerge(
  runs: readonly Run[],
  oldest: Run | undefined,
  isRead: boolean,
): number {
  const { minRuns, ratio, oldestRatio } = isRead ? POLICIES.read : POLICIES.unread
  let count = 0
  let newerBytes = 0
  let newerTombstones = 0
  for (const [index, run] of runs.entries()) {
    const { sizeBytes, values, tombstones } = run.info
    const isOutgrown = newerBytes >= sizeBytes * (run === oldest ? oldestRatio : ratio)
    if (index + 1 >= minRuns && isOutgrown) count = index + 1
    // Tombstones are small, but free the space of their values.
    if (run === oldest && newerTombstones > values / 2) count = index + 1
    newerBytes += sizeBytes
    newerTombstones += tombstones
  }
  return count
}

/**
 * Copies neighbouring runs into one, a piece at a time. The table reads the inputs until it is
 * done.
 */
export class Merge {
  readonly inputs: readonly Run[]
  readonly output: RunWriter
  readonly #cursor: MergedCursor
  readonly #keepsTombstones: boolean

  /** Keys below `floor` are dropped. Tombstones are needed as long as there are older runs. */
  constructor(inputs: readonly Run[], floor: Buffer, keepsTombstones: boolean, output: RunWriter) {
    this.inputs = inputs
    this.output = output
    this.#keepsTombstones = keepsTombstones
    this.#cursor = new MergedCursor(
      inputs.map((run) => run.mergeCursor(floor, output.transferBytes)),
      false,
    )
  }

  /** Copies about this many bytes. Returns true at the end. */
  step(bytes: number): boolean {
    const cursor = this.#cursor
    while (bytes > 0) {
      if (!cursor.next()) return true
      const { keyAt, keyEnd, valueEnd } = cursor
      if (valueEnd !== DELETED || this.#keepsTombstones)
        this.output.add(cursor.bytes, keyAt, keyEnd, valueEnd)
      bytes -= Math.max(keyEnd, valueEnd) - keyAt
    }
    return false
  }
}
