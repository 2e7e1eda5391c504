import { DiskError } from '@samsa/ports'
import { setNewest } from '@samsa/stdx'
import type { ColdStart } from '../partition-log-api.ts'
import type { DirectoryQueue } from '../queue/queue-api.ts'
import type { Segment } from './segment.ts'
import type { SegmentedLog } from './segmented-log.ts'

/** A look-up reads the headers behind an index entry, and those behind the next two. */
const WINDOW_BYTES = 16 * 1024
/** With the default interval the index has 8 bytes for each 4 KiB. */
const LOG_BYTES_PER_INDEX_BYTE = 512
/** A fetch may read a partition several times before it responds. */
const USED_MS = 2000
const MAX_STARTS = 256
/** After this time a start is late. */
export const COLD_PATIENCE_MS = 500

class Start implements ColdStart {
  readonly sizeBytes: number
  /** When a read first found it complete. */
  usedMs: number | undefined
  /** Undefined when it is complete. */
  waiters: (() => void)[] | undefined = []
  readonly #monotonicMs: () => number
  readonly #startedMs: number

  constructor(monotonicMs: () => number, sizeBytes: number) {
    this.#monotonicMs = monotonicMs
    this.#startedMs = monotonicMs()
    this.sizeBytes = sizeBytes
  }

  get isLate(): boolean {
    return this.#monotonicMs() - this.#startedMs >= COLD_PATIENCE_MS
  }

  whenDone(done: () => void): void {
    if (this.waiters === undefined) done()
    else this.waiters.push(done)
  }

  complete(): void {
    const waiters = this.waiters ?? []
    this.waiters = undefined
    for (const done of waiters) done()
  }
}

/**
 * A read finds its position on the event loop, from the index and a few batch headers. If these may
 * not be cached, this has a thread read them first. Only the time of a read depends on it.
 */
export class ColdStarts {
  readonly #log: SegmentedLog
  /** By offset, the oldest first. */
  #starts: Map<number, Start> | undefined

  constructor(log: SegmentedLog) {
    this.#log = log
  }

  /** Undefined if a read at the offset will not wait for the device. */
  at(offset: number, onLate: (() => void) | undefined): ColdStart | undefined {
    const { segments, home } = this.#log
    const { queue } = home
    const segment = segments.floor(offset)
    if (segment === undefined || segment.sizeBytes === 0 || queue.prefetch === undefined) return
    // Some file systems lock a file against reads while a write to it hangs.
    if (!queue.isStalled && isWarm(segment, offset)) return
    const nowMs = home.monotonicMs()
    const starts = (this.#starts ??= new Map<number, Start>())
    const known = starts.get(offset)
    if (known?.waiters !== undefined) return known
    if (known !== undefined && nowMs - (known.usedMs ??= nowMs) < USED_MS) return
    for (const [key, { usedMs = nowMs }] of starts)
      if (nowMs - usedMs >= USED_MS) starts.delete(key)
    const start = new Start(home.monotonicMs, segment.sizeBytes)
    setNewest(starts, offset, start, MAX_STARTS)
    prefetch(queue, segment, offset, () => {
      start.complete()
      if (start.isLate) onLate?.()
    })
    return start
  }
}

function isWarm(segment: Segment, offset: number): boolean {
  const position = segment.recent.positionOf(offset)
  if (position > 0) return segment.isWarm(position, WINDOW_BYTES)
  if (!segment.offsetIndex.isLoaded) return false
  return windowsOf(segment, offset).every((start) => segment.isWarm(start, WINDOW_BYTES))
}

function windowsOf({ offsetIndex }: Segment, offset: number): number[] {
  const floor = offsetIndex.floor(offset)?.position ?? 0
  const next = offsetIndex.positionAfter(floor)
  // A look-up may also read the header behind the batch that it has found.
  const after = next === undefined ? undefined : offsetIndex.positionAfter(next)
  return [floor, next, after].filter((position) => position !== undefined)
}

/** `done` comes in a later turn. */
function prefetch(queue: DirectoryQueue, segment: Segment, offset: number, done: () => void): void {
  const { offsetIndex, sizeBytes } = segment
  const readWindows = (): void => {
    let windows: number[]
    try {
      windows = windowsOf(segment, offset)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      // The read reports it.
      return done()
    }
    let left = windows.length
    for (const position of windows)
      queue.prefetch?.(segment.file.path, position, WINDOW_BYTES, () => --left === 0 && done())
  }
  if (offsetIndex.isLoaded) return readWindows()
  const indexBytes = Math.ceil(sizeBytes / LOG_BYTES_PER_INDEX_BYTE)
  queue.prefetch?.(offsetIndex.path, 0, indexBytes, () =>
    segment.file.isClosed ? done() : readWindows(),
  )
}
