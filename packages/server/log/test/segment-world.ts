import { batchHeader } from '@samsa/protocol'
import { MemoryDisk, MemoryVolume } from '@samsa/sim'
import { OpenFiles } from '../src/files/open-files.ts'
import { DEFAULT_LOG_CONFIG } from '../src/index.ts'
import type { LogConfig } from '../src/index.ts'
import { NO_QUEUE } from '../src/queue/queue-api.ts'
import { EarlyIndexWrites } from '../src/segments/early-index-writes.ts'
import type { ReadChecks } from '../src/segments/segment.ts'
import { SegmentedLog } from '../src/segments/segmented-log.ts'
import { buildTestBatch, ManualClock, WorstCase } from './log-world.ts'

/** Keeps the reports that it gets. */
class RecordingChecks implements ReadChecks {
  readonly awaitsTransactions = false
  /** The base offsets of the suspected segments. */
  readonly suspects: number[] = []
  readonly truncations: number[] = []

  isFresh(): boolean {
    return false
  }
  distrust(): void {}
  suspect({ baseOffset }: { readonly baseOffset: number }): void {
    this.suspects.push(baseOffset)
  }
  truncatedTo(offset: number): void {
    this.truncations.push(offset)
  }
  boundsOf(): ReturnType<ReadChecks['boundsOf']> {
    return { endOffset: Infinity, hasGaps: true, epochs: [] }
  }
}

/** The segments of a log in `/log`, without the partition around them. */
export class SegmentWorld {
  readonly clock = new ManualClock()
  readonly volume = new MemoryVolume()
  readonly disk = new MemoryDisk(this.volume, { nowMs: () => this.clock.timeMs })
  readonly checks = new RecordingChecks()
  readonly log: SegmentedLog

  /** By default each batch but the first of a segment gets an index entry. */
  constructor(config: Partial<LogConfig> = {}) {
    const { clock, disk, checks } = this
    disk.makeDirectory('/log')
    disk.syncDirectory('/')
    this.log = new SegmentedLog({
      home: {
        disk,
        checks,
        queue: NO_QUEUE,
        openFiles: new OpenFiles(disk, 16),
        folder: { path: '/log' },
        written: { total: 0 },
        earlyIndexWrites: new EarlyIndexWrites(clock),
        monotonicMs: () => clock.timeMs,
      },
      config: { ...DEFAULT_LOG_CONFIG, segmentIndexBytes: 1200, indexIntervalBytes: 0, ...config },
      randomBelow: (bound) => bound - 1,
      later: (delayMs, run) => void clock.after(delayMs, run),
      removeFiles: () => {},
    })
    this.log.segments.add(this.log.createSegment(0, clock.timeMs))
  }

  /** Appends a batch at the offset, and returns its position. */
  write(batch: Uint8Array, offset = this.log.logEndOffset): number {
    const position = this.log.active.sizeBytes
    batchHeader.setBaseOffset(batch, 0, offset)
    this.log.append(batch, batchHeader.lastOffset(batch, 0))
    return position
  }

  /** The same for a batch of one record. */
  append(timestampMs = 1, offset?: number): number {
    return this.write(buildTestBatch({ values: ['value'] }, timestampMs), offset)
  }

  roll(baseOffset = this.log.logEndOffset): void {
    this.log.roll(baseOffset, this.clock.timeMs)
  }

  /** The names of the files with the suffix, without it and without leading zeros. */
  names(suffix: string, disk = this.disk): string[] {
    return disk
      .list('/log')
      .filter((name) => name.endsWith(suffix))
      .map((name) => name.slice(0, -suffix.length).replace(/^0+(?=\d)/, ''))
  }

  /** Returns the disk without all that was not synced. */
  losePower(): MemoryDisk {
    this.volume.losePower(new WorstCase())
    return new MemoryDisk(this.volume)
  }
}
