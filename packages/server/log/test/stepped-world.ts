import assert from 'node:assert/strict'
import { buildEndTxnMarker } from '@samsa/protocol'
import { MemoryDisk, MemoryVolume, SimDiskThreads } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { DEFAULT_LOG_CONFIG, DiskLatency, openPartitionLog, QueuedDisk } from '../src/index.ts'
import type { LogConfig, OpenedPartitionLog, OpenPartitionLogOptions } from '../src/index.ts'
import {
  buildTestBatch,
  manualCompute,
  ManualClock,
  RecordingLogger,
  WorstCase,
} from './log-world.ts'
import type { TestBatch } from './log-world.ts'
import { TOPIC_ID } from './store-world.ts'

/** One log on a disk whose background operations complete one by one, when the test says so. */
export class SteppedWorld {
  readonly clock = new ManualClock()
  readonly logger = new RecordingLogger()
  readonly volume = new MemoryVolume()
  readonly compute = manualCompute(this.clock, () => this.disk)
  readonly path = '/data/words-0'
  /** The codes that the log has reported as a failed disk. */
  readonly failures: string[] = []
  /** Does not show the changes that are still queued. */
  disk = this.#mount()
  log: OpenedPartitionLog
  readonly #config: LogConfig
  readonly #isQueued: boolean
  #pending: (() => void)[] = []
  /** Counts the background operations from `delayOperation` on. */
  #slow: { countdown: number; finish?: (() => void) | undefined } = { countdown: -1 }

  constructor(config: Partial<LogConfig> = {}, { isQueued = false } = {}) {
    this.#config = { ...DEFAULT_LOG_CONFIG, segmentIndexBytes: 240, ...config }
    this.#isQueued = isQueued
    this.disk.makeDirectory('/data')
    this.disk.syncDirectory('/')
    this.log = this.open()
  }

  /** As after a crash, unless the options say otherwise. */
  open(options: Partial<OpenPartitionLogOptions> = {}): OpenedPartitionLog {
    const { clock, logger, path } = this
    const queued = this.#isQueued ? this.#queuedDisk() : undefined
    this.log = openPartitionLog({
      ...(queued === undefined ? { disk: this.disk } : { disk: queued, queue: queued.queue }),
      clock,
      logger,
      path,
      topicId: TOPIC_ID,
      config: this.#config,
      wasCleanShutdown: false,
      onFailed: ({ code }) => void this.failures.push(code),
      ...options,
    })
    return this.log
  }

  /** Appends a batch that the log must accept. */
  append(batch: Partial<TestBatch> = {}, leaderEpoch = 0): void {
    const nowMs = this.clock.timeMs
    const records = buildTestBatch({ values: ['value'], ...batch }, nowMs)
    assert.equal(this.log.append(records, { origin: 'client', leaderEpoch, nowMs }).errorCode, 0)
  }

  /** Aborts the transaction of a producer in its epoch 0. */
  abort(producerId: number, leaderEpoch = 0): void {
    const nowMs = this.clock.timeMs
    const epochs = { producerEpoch: 0, coordinatorEpoch: 0 }
    const marker = buildEndTxnMarker({ type: 'ABORT', producerId, ...epochs, timestampMs: nowMs })
    const outcome = this.log.append(marker, { origin: 'coordinator', leaderEpoch, nowMs })
    assert.equal(outcome.errorCode, 0)
  }

  roll(): void {
    this.log.roll(this.clock.timeMs)
  }

  /** Fires one timer that is due, and completes one background operation. */
  step(): void {
    this.clock.advanceOne()
    this.#finishOne()
  }

  settle(): void {
    do this.clock.advance(0)
    while (this.#finishOne())
  }

  /** Goes on until `start` has called back, and no further. Returns the result. */
  wait<Result>(start: (done: (result: Result) => void) => void): Result {
    const results: { result: Result }[] = []
    start((result) => void results.push({ result }))
    for (let turn = 0; ; turn++) {
      const [first] = results
      if (first !== undefined) return first.result
      assert.ok(turn < 1000, 'never done')
      this.step()
    }
  }

  /**
   * The background operation with this index, counted from now, completes only when no other is
   * left. The returned function tells whether there was one.
   */
  delayOperation(index: number): () => boolean {
    const slow = (this.#slow = { countdown: index })
    return () => slow.countdown < 0
  }

  /**
   * The disk operation with this index, counted from now, fails. With `only`, other kinds are not
   * counted. The returned function removes the fault, and tells whether an operation has failed.
   */
  failOperation(index: number, code: string, only?: string): () => boolean {
    let count = 0
    this.volume.fault = (action) =>
      (only ?? action) === action && count++ === index ? code : undefined
    return () => {
      this.volume.fault = undefined
      return count > index
    }
  }

  kill(): void {
    this.volume.kill()
    this.clock.forget()
    this.#pending = []
    this.#slow = { countdown: -1 }
    this.disk = this.#mount()
  }

  losePower(prng: Prng = new WorstCase()): void {
    this.volume.losePower(prng)
    this.kill()
  }

  #finishOne(): boolean {
    if (this.#pending.length === 0 && this.#slow.finish !== undefined) {
      this.clock.advance(0)
      this.#pending.push(this.#slow.finish)
      this.#slow.finish = undefined
    }
    const finish = this.#pending.shift()
    finish?.()
    return finish !== undefined
  }

  #defer(finish: () => void): void {
    if (this.#slow.countdown-- === 0) this.#slow.finish = finish
    else this.#pending.push(finish)
  }

  #mount(): MemoryDisk {
    return new MemoryDisk(this.volume, {
      nowMs: () => this.clock.timeMs,
      defer: (_operation, finish) => this.#defer(finish),
    })
  }

  #queuedDisk(): QueuedDisk {
    const { disk, clock } = this
    return new QueuedDisk('/data', {
      disk,
      clock,
      latency: new DiskLatency({ clock, slowMs: () => 1000 }),
      threads: new SimDiskThreads({
        disk,
        prng: new Prng(1),
        defer: (_operation, finish) => this.#defer(finish),
      }),
      threadsTake: () => 'all',
      onFailed: () => {},
    })
  }
}

/** The first batch of a producer's transaction. */
export function transactionOf(producerId: number): Partial<TestBatch> {
  return { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
}
