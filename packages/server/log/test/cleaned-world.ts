import { readCommitted } from '@samsa/sim'
import type { CleaningLimits, CleaningOutcome, LogConfig } from '../src/index.ts'
import { buildTestBatch } from './log-world.ts'
import type { TestBatch } from './log-world.ts'
import { StoreWorld, TOPIC_ID } from './store-world.ts'

export const FOLDER = '/a/words-0'
const LIMITS: CleaningLimits = {
  dedupeBufferBytes: 10_000,
  loadFactor: 0.9,
  ioBufferBytes: 300,
  sliceBytes: 300,
  pace: () => 0,
}
export const keyed = (key: string): TestBatch => ({ keys: [key], values: ['value'] })
export const distinct = (count: number): TestBatch[] =>
  Array.from({ length: count }, (_, at) => keyed(`${10 + at}`))
export const BATCH_BYTES = buildTestBatch(keyed('10'), 0).length

/** A store with one compacted log. */
export class CleanedWorld extends StoreWorld {
  readonly log = this.create('words', 0, TOPIC_ID)
  outcomes: CleaningOutcome[] = []

  constructor(segments: readonly TestBatch[][], config: Partial<LogConfig> = {}) {
    super(['/a', '/b'], { cleanupPolicy: ['compact'], indexIntervalBytes: BATCH_BYTES, ...config })
    this.write(segments)
  }

  /** Appends closed segments and commits them. */
  write(segments: readonly TestBatch[][]): void {
    const nowMs = this.clock.timeMs
    for (const batches of segments) {
      for (const batch of batches)
        this.log.append(buildTestBatch(batch, nowMs), { origin: 'client', leaderEpoch: 0, nowMs })
      this.log.roll(nowMs)
    }
    this.log.updateHighWatermark(this.log.logEndOffset)
    this.pass(0)
  }

  /** Starts a round and runs at most `turns` of its steps. */
  clean(limits: Partial<CleaningLimits> = {}, turns = 1000): CleaningOutcome | undefined {
    this.outcomes = []
    this.store.compaction.clean(this.log, { ...LIMITS, ...limits }, this.clock.timeMs, (outcome) =>
      this.outcomes.push(outcome),
    )
    for (let turn = 0; turn < turns && this.outcomes.length === 0; turn++) {
      this.disk.settle()
      this.clock.advanceOne()
    }
    return this.outcomes[0]
  }

  offsets(): number[] {
    return readCommitted(this.log, 10_000).map(({ offset }) => offset)
  }

  checkpoints(): string[] {
    this.pass(0)
    return ['/a', '/b'].map((directory) =>
      this.text(`${directory}/cleaner-offset-checkpoint`).split('\n').slice(2).join(''),
    )
  }
}
