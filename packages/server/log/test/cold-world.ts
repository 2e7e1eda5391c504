import assert from 'node:assert/strict'
import type { OpenOptions } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'
import { DEFAULT_LOG_CONFIG, openPartitionLog } from '../src/index.ts'
import type { OpenedPartitionLog } from '../src/index.ts'
import { NO_QUEUE } from '../src/queue/queue-api.ts'
import { buildTestBatch, ManualClock, RecordingLogger } from './log-world.ts'

const PAGE_BYTES = 4096
const FOLDER = '/data/words-0'

function listPages(path: string, position: number, length: number): string[] {
  const pages: string[] = []
  for (let at = position - (position % PAGE_BYTES); at < position + length; at += PAGE_BYTES)
    pages.push(`${path} at ${at}`)
  return pages
}

/** A disk with a page cache, which only reads fill. */
class CachingDisk extends MemoryDisk {
  readonly cached = new Set<string>()
  /** The pages for which a synchronous read has waited. */
  readonly misses: string[] = []

  override open(path: string, options?: OpenOptions): ReturnType<MemoryDisk['open']> {
    const file = super.open(path, options)
    const read = file.read.bind(file)
    return Object.assign(file, {
      isCached: (position: number, length: number) =>
        listPages(path, position, length).every((page) => this.cached.has(page)),
      read: (into: Uint8Array, at: number, length: number, position: number) => {
        const count = read(into, at, length, position)
        for (const page of listPages(path, position, count)) {
          if (!this.cached.has(page)) this.misses.push(page)
          this.cached.add(page)
        }
        return count
      },
    })
  }
}

/** A log whose directory has a thread for prefetches. The test lets that thread work. */
export class ColdWorld {
  readonly clock = new ManualClock()
  readonly disk = new CachingDisk()
  /** The paths of the prefetches since the last restart. */
  readonly prefetched: string[] = []
  readonly queue = {
    ...NO_QUEUE,
    prefetch: (path: string, position: number, length: number, done: () => void): void => {
      this.prefetched.push(path.slice(FOLDER.length + 1))
      this.#waiting.push(() => {
        for (const page of listPages(path, position, length)) this.disk.cached.add(page)
        done()
      })
    },
  }
  log = this.#open()
  readonly #waiting: (() => void)[] = []

  /** `segments`: the timestamps of their batches. Each has one record; every third is large. */
  constructor(segments: readonly (readonly number[])[]) {
    for (const timestamps of segments) {
      if (this.log.logEndOffset > 0) this.log.roll(0)
      for (const timestampMs of timestamps)
        this.append(timestampMs, this.log.logEndOffset % 3 === 1 ? 20_000 : 10)
    }
    this.restart()
  }

  append(timestampMs: number, valueBytes: number): void {
    const batch = buildTestBatch({ values: ['v'.repeat(valueBytes)] }, timestampMs)
    const outcome = this.log.append(batch, { origin: 'client', leaderEpoch: 0, nowMs: timestampMs })
    assert.equal(outcome.errorCode, 0)
  }

  /** Afterwards the page cache is empty. */
  restart(): void {
    assert.ok(this.log.close())
    this.disk.settle()
    this.log = this.#open()
    this.disk.cached.clear()
    this.disk.misses.length = 0
    this.prefetched.length = 0
  }

  /** Completes the prefetches in their order, also those that follow from them. */
  work(count = Infinity): void {
    for (let left = count; left > 0 && this.#waiting.length > 0; left--) this.#waiting.shift()?.()
  }

  /** Deletes the segments that end at or below the offset. */
  deleteBefore(offset: number): void {
    this.log.updateHighWatermark(this.log.logEndOffset)
    assert.equal(this.log.deleteRecordsBefore(offset), offset)
    assert.ok(this.log.deleteOldSegments(0) > 0)
  }

  #open(): OpenedPartitionLog {
    return openPartitionLog({
      disk: this.disk,
      queue: this.queue,
      clock: this.clock,
      logger: new RecordingLogger(),
      path: FOLDER,
      topicId: 'tttttttttttttttttttttt',
      config: { ...DEFAULT_LOG_CONFIG, segmentIndexBytes: 4096 },
      wasCleanShutdown: true,
    })
  }
}
