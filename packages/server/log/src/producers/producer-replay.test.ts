import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchHeader, buildEndTxnMarker } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import { buildTestBatch } from '../../test/log-world.ts'
import { SegmentWorld } from '../../test/segment-world.ts'
import type { Segment } from '../segments/segment.ts'
import { encodeAborted } from '../segments/transaction-index.ts'
import {
  DamagedSegment,
  rebuildProducerState,
  replayBatch,
  replayCut,
  replayDamaged,
  snapshotAt,
} from './producer-replay.ts'
import { encodeProducerSnapshot } from './producer-snapshot.ts'
import { ProducerState } from './producer-state.ts'

function data(producerId: number, isTransactional: boolean, baseSequence = 0): Uint8Array {
  const batch = { values: ['value'], producerId, producerEpoch: 0, baseSequence, isTransactional }
  return buildTestBatch(batch, 1)
}

function marker(producerId: number, type: 'ABORT' | 'COMMIT'): Uint8Array {
  const epochs = { producerEpoch: 0, coordinatorEpoch: 0 }
  return buildEndTxnMarker({ type, producerId, timestampMs: 2, ...epochs })
}

/** Each line is a segment, and each batch has one offset. */
const BATCHES = [
  [data(0, true), data(1, false), data(2, true)],
  [marker(0, 'ABORT'), data(3, true), data(1, false, 1)],
  [marker(2, 'ABORT'), marker(3, 'ABORT'), data(4, true)],
  [data(5, true), marker(4, 'COMMIT'), data(6, false)],
].flat()
const END = BATCHES.length
/** The transaction index of the third segment. */
const ABORTED = [
  { producerId: 2, firstOffset: 2, lastOffset: 6, lastStableOffset: 4 },
  { producerId: 3, firstOffset: 4, lastOffset: 7, lastStableOffset: 8 },
]
/** A byte of each of these fields of a batch. Only the content is under the CRC. */
const FIELDS = { baseOffset: 7, length: 10, content: 30 }

/** A log of `BATCHES` without snapshots and transaction indexes, and a state that is empty. */
class ReplayWorld extends SegmentWorld {
  readonly #positions = BATCHES.map((batch, offset) => {
    if (offset > 0 && offset % 3 === 0) this.roll()
    return this.write(batch)
  })
  readonly state = this.newState()

  constructor() {
    // Without index entries, a replay reads the batches before its start too.
    super({ indexIntervalBytes: 4096 })
  }

  newState(): ProducerState {
    const state = new ProducerState({
      disk: this.disk,
      folder: { path: '/log' },
      topicPartition: 'words-0',
      expirationMs: () => 1000,
      maxTransactionTimeoutMs: 1000,
      onCorruptSnapshot: () => {},
    })
    state.reloadSnapshots()
    return state
  }

  /** The state that just these batches give. */
  stateOf(isIncluded: (offset: number) => boolean): ProducerState {
    const state = this.newState()
    for (const batch of BATCHES)
      if (isIncluded(batchHeader.baseOffset(batch, 0)))
        replayBatch(state, batch, 0, batch.length, undefined)
    return state
  }

  assertProducers(isIncluded: (offset: number) => boolean, message?: string): void {
    assert.deepEqual([...this.state.active()], [...this.stateOf(isIncluded).active()], message)
  }

  rebuild(lastOffset = END, logStartOffset = 0): void {
    Array.from(rebuildProducerState(this.log, this.state, logStartOffset, lastOffset))
  }

  /** A second call repairs the batch. */
  flip(offset: number, field = FIELDS.content, mask = 0xff): void {
    const { path } = this.segmentOf(offset).file
    this.volume.corrupt(path, present(this.#positions[offset], 'a batch') + field, mask)
  }

  segmentOf(offset: number): Segment {
    return present(this.log.segments.floor(offset), 'a segment')
  }

  snapshotAt(offset: number): Uint8Array {
    const steps = snapshotAt(this.log, this.state, offset)
    for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value
  }
}

test('a replay gives the state of the batches below its end, from any earlier or later state', () => {
  const world = new ReplayWorld()
  for (const end of [1, 2, 12, 11, 4, 6, 7, 3, 9, 10, 5, 8, 0]) {
    world.rebuild(end)
    world.assertProducers((offset) => offset < end, `end ${end}`)
    assert.equal(world.state.mapEndOffset, end)
  }
  assert.deepEqual(world.checks.suspects, [])
})

test('a replay leaves out the batches below the log start offset', () => {
  for (const start of [1, 3, 5]) {
    const world = new ReplayWorld()
    world.rebuild(END, start)
    world.assertProducers((offset) => offset >= start, `start ${start}`)
  }
})

test('a replay takes snapshots at the last two segments and at its end, and writes no index', () => {
  const world = new ReplayWorld()
  world.rebuild()
  assert.deepEqual(world.names('.snapshot'), ['6', '9', '12'])
  assert.deepEqual(world.names('.txnindex'), [])
})

test('a replay leaves out a damaged batch, reports its segment, and takes no later snapshot', () => {
  const cases = [
    { offset: 7, field: FIELDS.content, mask: 0xff, lost: [7] },
    // It gets the offset of its predecessor, or the first of the next segment.
    { offset: 7, field: FIELDS.baseOffset, mask: 7 ^ 6, lost: [7] },
    { offset: 8, field: FIELDS.baseOffset, mask: 8 ^ 9, lost: [8] },
    { offset: 7, field: FIELDS.length, mask: 0x7f, lost: [7, 8] },
  ]
  for (const { offset, field, mask, lost } of cases) {
    const world = new ReplayWorld()
    world.flip(offset, field, mask)
    world.rebuild()
    world.assertProducers((other) => !lost.includes(other))
    assert.deepEqual(
      [world.checks.suspects, world.names('.unreplayed'), world.names('.snapshot')],
      [[6], ['6.12'], ['6']],
    )
  }
})

test('after a repair the state is whole, and the doubtful transaction indexes are durably written again', () => {
  for (const doubtfulOffset of [6, 7, 8]) {
    const world = new ReplayWorld()
    world.flip(2)
    world.rebuild(doubtfulOffset)
    // The log has gone on with the incomplete state.
    const wrong = ABORTED.map((entry) => ({ ...entry, lastStableOffset: 99 }))
    const { transactionIndex } = world.segmentOf(6)
    for (const entry of wrong) transactionIndex.append(entry)
    world.state.mapEndOffset = END
    world.state.takeSnapshot()
    world.disk.syncDirectory('/log')
    world.flip(2)
    Array.from(replayDamaged(world.log, world.state, 0))
    world.assertProducers(() => true)
    assert.deepEqual([world.names('.unreplayed'), world.names('.txnindex')], [[], ['6']])
    const kept = doubtfulOffset - 6
    assert.deepEqual(
      world.losePower().readFile(transactionIndex.path),
      encodeAborted([...wrong.slice(0, kept), ...ABORTED.slice(kept)]),
    )
  }
})

test('a transaction index keeps its entries if the replay meets damage in its segment', () => {
  const world = new ReplayWorld()
  const { transactionIndex } = world.segmentOf(6)
  for (const entry of ABORTED) transactionIndex.append(entry)
  world.log.replayDamage.add(world.segmentOf(0), 3)
  world.flip(6)
  Array.from(replayDamaged(world.log, world.state, 0))
  assert.deepEqual(transactionIndex.file.read(), encodeAborted(ABORTED))
  assert.deepEqual(world.names('.unreplayed'), ['6.3'])
})

test('a truncation that cuts off the damage ends the doubt', () => {
  const world = new ReplayWorld()
  world.flip(8)
  world.rebuild()
  world.log.truncateTo(8, 0)
  Array.from(replayCut(world.log, world.state, 0))
  world.assertProducers((offset) => offset < 8)
  assert.deepEqual(world.names('.unreplayed'), [])
})

test('a missing or damaged snapshot at a segment is made again from an earlier one and the log', () => {
  const world = new ReplayWorld()
  const check = (end: number): void => {
    const expected = encodeProducerSnapshot(world.stateOf((offset) => offset < end).producers)
    assert.deepEqual(world.snapshotAt(end), expected)
    assert.deepEqual(world.disk.readFile(world.state.snapshotPath(end)), expected)
  }
  check(6)
  // What a snapshot covers is not read again.
  world.flip(4)
  check(9)
  world.volume.corrupt(world.state.snapshotPath(9), 20)
  check(9)
  check(3)
  assert.deepEqual([world.state.snapshotOffsets, world.state.isEmpty], [[3, 6, 9], true])
})

test('a snapshot that is made again keeps the producers of deleted segments', () => {
  const world = new ReplayWorld()
  world.snapshotAt(3)
  world.log.removeLater([world.segmentOf(0)])
  const { producers } = world.stateOf((offset) => offset < 6)
  assert.deepEqual(world.snapshotAt(6), encodeProducerSnapshot(producers))
})

test('no snapshot is made from a damaged segment, whose repair starts instead', () => {
  const world = new ReplayWorld()
  world.flip(4)
  assert.throws(() => world.snapshotAt(9), DamagedSegment)
  assert.deepEqual([world.checks.suspects, world.names('.snapshot')], [[3], []])
})

test('no snapshot is made from a segment that is deleted meanwhile', () => {
  const world = new ReplayWorld()
  const steps = snapshotAt(world.log, world.state, 9)
  steps.next()
  world.log.removeLater([world.segmentOf(0)])
  assert.throws(() => Array.from(steps), { code: 'ENOENT' })
})
