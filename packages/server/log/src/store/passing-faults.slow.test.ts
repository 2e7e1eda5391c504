import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildEndTxnMarker } from '@samsa/protocol'
import { readCommitted } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import * as fc from 'fast-check'
import { buildTestBatch, WorstCase } from '../../test/log-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import type { PartitionLog } from '../index.ts'

const CLEANING = {
  dedupeBufferBytes: 10_000,
  loadFactor: 0.9,
  ioBufferBytes: 1000,
  sliceBytes: 1000,
  pace: () => 0,
}

/** Random work on one log. Nothing waits for the work in the background, so changes overlap. */
class Workload extends StoreWorld {
  readonly log = this.create('words', 0, TOPIC_ID)
  readonly #prng: Prng
  /** By key, the last acknowledged record outside of a transaction. */
  readonly #offsets = new Map<string, number>()
  #leaderEpoch = 0

  constructor(prng: Prng) {
    const config = {
      cleanupPolicy: prng.below(3) === 0 ? ['delete'] : ['compact', 'delete'],
      segmentBytes: 400,
      indexIntervalBytes: 100,
      fileDeleteDelayMs: 2,
      retentionMs: -1,
    } as const
    super(['/a'], config, { checksReads: prng.below(2) === 0 })
    this.#prng = prng
  }

  step(): void {
    const { log, store, clock } = this
    const anyOffset = (): number =>
      log.logStartOffset + this.#prng.below(log.logEndOffset - log.logStartOffset + 1)
    const changes = [
      ...Array.from({ length: 6 }, () => () => this.#append()),
      () => this.#leaderEpoch++,
      () => log.roll(clock.timeMs),
      () => log.flush(),
      () => log.flushNow(),
      () => log.updateHighWatermark(log.logEndOffset),
      () => log.deleteRecordsBefore(Math.min(anyOffset(), anyOffset(), anyOffset())),
      () => log.deleteOldSegments(clock.timeMs),
      () => store.compaction.clean(log, CLEANING, clock.timeMs, () => {}),
      () => log.read(anyOffset(), 1000, { isolation: 'lastStable', minOneMessage: true }),
      () => this.#prng.below(4) === 0 && this.#truncate(anyOffset()),
      () => this.pass(1),
      () => this.turns(this.#prng.below(10)),
    ]
    changes[this.#prng.below(changes.length)]?.()
  }

  turns(count: number): void {
    for (let turn = 0; turn < count; turn++) this.pass(1)
  }

  /** The last records of the keys that `log` should have, but does not return. */
  lostOffsets(log: PartitionLog): number[] {
    log.updateHighWatermark(log.logEndOffset)
    const read = new Set(readCommitted(log, 1).map(({ offset }) => offset))
    const isHidden = (offset: number): boolean =>
      offset < this.log.logStartOffset ||
      (offset >= log.lastStableOffset && offset < log.logEndOffset)
    return [...this.#offsets.values()].filter((offset) => !read.has(offset) && !isHidden(offset))
  }

  #truncate(offset: number): void {
    for (const [key, last] of this.#offsets) if (last >= offset) this.#offsets.delete(key)
    if (offset > this.log.logStartOffset) this.log.truncateTo(offset)
    else this.log.truncateFullyAndStartAt(offset)
  }

  /** A plain batch, or the next batch or the marker of one of two producers. */
  #append(): void {
    const { log } = this
    const nowMs = this.clock.timeMs
    const options = { origin: 'client', leaderEpoch: this.#leaderEpoch, nowMs } as const
    const producer = { producerId: this.#prng.below(3) - 1, producerEpoch: 0 }
    const key = `${producer.producerId} ${this.#prng.below(3)}`
    const record = { keys: [key], values: ['v'.repeat(this.#prng.below(100))] }
    if (producer.producerId < 0) {
      const outcome = log.append(buildTestBatch(record, nowMs), options)
      if (outcome.errorCode === 0) this.#offsets.set(key, log.logEndOffset - 1)
    } else if (log.hasOngoingTransaction(producer.producerId, 0) && this.#prng.below(2) === 0) {
      const type = this.#prng.below(2) === 0 ? 'ABORT' : 'COMMIT'
      const marker = { type, ...producer, coordinatorEpoch: 0, timestampMs: nowMs } as const
      log.append(buildEndTxnMarker(marker), { ...options, origin: 'coordinator' })
    } else {
      const known = log
        .activeProducers()
        .find((active) => active.producerId === producer.producerId)
      const baseSequence = (known?.lastSequence ?? -1) + 1
      const batch = { ...record, ...producer, baseSequence, isTransactional: true }
      log.append(buildTestBatch(batch, nowMs), options)
    }
  }
}

/** What consumers and followers can see. A crash may bring back records below `fromOffset`. */
function visibleState(log: PartitionLog, fromOffset: number): unknown {
  log.updateHighWatermark(log.logEndOffset)
  log.deleteRecordsBefore(fromOffset)
  const offsets = Array.from({ length: log.logEndOffset - fromOffset }, (_, at) => fromOffset + at)
  return {
    ends: [log.lastStableOffset, log.logEndOffset],
    records: readCommitted(log, 1).map(({ offset }) => offset),
    epochs: offsets.map((offset) => log.epochForOffset(offset)),
  }
}

/** Only some operations need a descriptor. All of them need memory. */
const FAULTS = [
  { code: 'EMFILE', actions: /open|syncDirectory/, oneIn: 15 },
  { code: 'ENOMEM', actions: /./, oneIn: 60 },
]

function reopen(world: Workload): PartitionLog {
  return world.open().log('words', 0) ?? assert.fail('the log is not loaded')
}

test('passing faults lose no record, and a restart or a loss of power then changes nothing', async () => {
  const inputs = [fc.noBias(fc.nat()), fc.constantFrom(...FAULTS), fc.boolean()] as const
  const property = fc.property(...inputs, (seed, { code, actions, oneIn }, losesPower) => {
    const prng = new Prng(seed)
    const world = new Workload(prng)
    const { log } = world
    world.volume.fault = (action) =>
      actions.test(action) && prng.below(oneIn) === 0 ? code : undefined
    for (let step = 0; step < 150 && !log.isOffline; step++) world.step()
    world.volume.fault = undefined
    world.turns(50)
    if (log.isOffline) {
      assert.match(world.logger.lines.join('\n'), /is incomplete/)
      world.kill()
      return assert.deepEqual(world.lostOffsets(reopen(world)), [])
    }
    assert.deepEqual(world.lostOffsets(log), [])
    // After a truncation within a gap, only a record keeps the end of the log.
    append(world, log, 'last', 1000)
    const before = visibleState(log, log.logStartOffset)
    if (losesPower) {
      assert.ok(log.flushNow())
      world.losePower(new WorstCase())
    } else world.close(1)
    assert.deepEqual(visibleState(reopen(world), log.logStartOffset), before)
  })
  await fc.assert(property, { numRuns: Number(process.env['RUNS'] ?? 60), endOnFailure: true })
})
