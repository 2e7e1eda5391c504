import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchHeader, buildEndTxnMarker } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { buildTestBatch } from '../../test/log-world.ts'
import type { TestBatch } from '../../test/log-world.ts'
import { replayBatch } from './producer-replay.ts'
import { ProducerState } from './producer-state.ts'

const NOW_MS = 1_700_000_000_000
const TRANSACTION_TIMEOUT_MS = 900_000
const EXPIRATION_MS = 1000

interface World {
  readonly disk: MemoryDisk
  readonly state: ProducerState
  readonly corrupt: string[]
}

function world(disk = new MemoryDisk()): World {
  const corrupt: string[] = []
  if (disk.stat('/log') === undefined) disk.makeDirectory('/log')
  const state = new ProducerState({
    disk,
    folder: { path: '/log' },
    topicPartition: 'words-0',
    expirationMs: () => EXPIRATION_MS,
    maxTransactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
    onCorruptSnapshot: (path) => void corrupt.push(path),
  })
  return { disk, state, corrupt }
}

/** A batch as the log has it at that offset. */
function replay(state: ProducerState, offset: number, batch: Partial<TestBatch>): void {
  const bytes = buildTestBatch(
    { values: ['value'], producerEpoch: 0, baseSequence: 0, ...batch },
    NOW_MS,
  )
  batchHeader.setBaseOffset(bytes, 0, offset)
  replayBatch(state, bytes, 0, bytes.length, undefined)
}

function replayEnd(state: ProducerState, offset: number, producerId: number): void {
  const marker = buildEndTxnMarker({
    type: 'COMMIT',
    producerId,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    timestampMs: NOW_MS,
  })
  batchHeader.setBaseOffset(marker, 0, offset)
  replayBatch(state, marker, 0, marker.length, undefined)
}

test('a transaction is late five minutes after its maximum', () => {
  const { state } = world()
  const lateMs = TRANSACTION_TIMEOUT_MS + 300_000
  assert.equal(state.hasLateTransaction(NOW_MS + lateMs + 1), false)
  replay(state, 0, { producerId: 1, isTransactional: true })
  assert.equal(state.hasLateTransaction(NOW_MS + lateMs), false)
  assert.equal(state.hasLateTransaction(NOW_MS + lateMs + 1), true)
  replayEnd(state, 1, 1)
  assert.equal(state.hasLateTransaction(NOW_MS + lateMs + 1), false)
  // Without a time there is nothing to compare.
  replay(state, 2, { producerId: 2, isTransactional: true, timestampMs: 0 })
  assert.equal(state.hasLateTransaction(NOW_MS), false)
})

test('the last stable offset after a transaction is where the oldest other one begins', () => {
  const { state } = world()
  replay(state, 0, { producerId: 1, isTransactional: true })
  const ended = { producerId: 1, firstOffset: 0, lastOffset: 5, aborted: true }
  assert.equal(state.stableOffsetAfter(ended), 6)
  replay(state, 3, { producerId: 2, isTransactional: true })
  replay(state, 4, { producerId: 3, isTransactional: true })
  assert.equal(state.stableOffsetAfter(ended), 3)
})

test('a transaction stays unstable until its marker is below the high watermark', () => {
  const { state } = world()
  replay(state, 0, { producerId: 1, isTransactional: true })
  replay(state, 1, { producerId: 2, isTransactional: true })
  replayEnd(state, 2, 1)
  assert.equal(state.firstUnstableOffset, 0)
  state.onHighWatermark(2)
  assert.equal(state.firstUnstableOffset, 0)
  state.onHighWatermark(3)
  assert.equal(state.firstUnstableOffset, 1)
})

test('after a verification only the lowest sequence that was verified may come first', () => {
  const rejection = (
    sequence: number,
    epoch: number,
    verify: (state: ProducerState) => void,
  ): number | undefined => {
    const { state } = world()
    verify(state)
    const batch = buildTestBatch(
      { values: ['value'], producerId: 1, producerEpoch: epoch, baseSequence: sequence },
      NOW_MS,
    )
    return state.prepare(1, 'client').appendData(batch, 0, 0)?.errorCode
  }
  const twice = (state: ProducerState): void => {
    const guard = state.startVerification(1, 5, 0, false, NOW_MS)
    assert.equal(state.startVerification(1, 3, 0, false, NOW_MS), guard)
    state.startVerification(1, 4, 0, false, NOW_MS)
  }
  assert.equal(rejection(4, 0, twice), 45)
  assert.equal(rejection(3, 0, twice), undefined)
  const newEpoch = (state: ProducerState): void => {
    twice(state)
    state.startVerification(1, 7, 1, false, NOW_MS)
    // A straggler of the old epoch changes nothing.
    state.startVerification(1, 2, 0, false, NOW_MS)
  }
  assert.equal(rejection(7, 1, newEpoch), undefined)
  assert.equal(rejection(8, 1, newEpoch), 45)
})

test('producers and verifications expire, but not with an open transaction', () => {
  const { state } = world()
  replay(state, 0, { producerId: 1 })
  replay(state, 1, { producerId: 2, isTransactional: true })
  state.startVerification(3, 0, 0, false, NOW_MS)
  state.removeExpired(NOW_MS + EXPIRATION_MS - 1)
  assert.deepEqual([...state.producers.keys()], [1, 2])
  assert.notEqual(state.verificationGuard(3), undefined)
  state.removeExpired(NOW_MS + EXPIRATION_MS)
  assert.deepEqual([...state.producers.keys()], [2])
  assert.equal(state.verificationGuard(3), undefined)
})

test('a damaged snapshot is reported and removed, and the one before it is used', () => {
  const { disk, state } = world()
  replay(state, 0, { producerId: 1 })
  assert.equal(state.takeSnapshot(), '/log/00000000000000000001.snapshot')
  assert.equal(disk.openFiles.size, 0)
  assert.equal(state.takeSnapshot(), undefined, 'nothing is new')
  replay(state, 1, { producerId: 2 })
  assert.equal(state.takeSnapshot(), '/log/00000000000000000002.snapshot')
  disk.volume.corrupt('/log/00000000000000000002.snapshot', 20)
  const again = world(disk)
  replay(again.state, 0, { producerId: 9 })
  again.state.reloadSnapshots()
  assert.deepEqual(again.state.snapshotOffsets, [1, 2])
  assert.equal(again.state.isEmpty, true)
  again.state.truncateAndReload(0, 5)
  assert.deepEqual(again.corrupt, ['/log/00000000000000000002.snapshot'])
  assert.deepEqual([...again.state.producers.keys()], [1])
  assert.equal(again.state.mapEndOffset, 1)
  assert.deepEqual(disk.list('/log'), ['00000000000000000001.snapshot'])
})

test('of the snapshots that belong to no segment only the newest stays, and only past the last segment', () => {
  const { disk, state } = world()
  const files = [1, 2, 3, 5].map((offset) => `0000000000000000000${offset}.snapshot`)
  for (const name of files) disk.writeFile(`/log/${name}`, new Uint8Array())
  state.reloadSnapshots()
  state.removeStraySnapshots([0, 3])
  assert.deepEqual(state.snapshotOffsets, [3, 5])
  state.removeStraySnapshots([0, 3, 6])
  assert.deepEqual(state.snapshotOffsets, [3])
  assert.deepEqual(disk.list('/log'), [files[2]])
})

test('the oldest open transaction is the first unstable one, also from a snapshot or one append', () => {
  const { disk, state } = world()
  const appends = [2, 0].map((offset, producerId) => {
    const append = state.prepare(producerId, 'replication')
    const batch = { values: ['value'], producerId, producerEpoch: 0, baseSequence: 0 }
    append.appendData(buildTestBatch({ ...batch, isTransactional: true }, NOW_MS), 0, offset)
    return append
  })
  state.apply(appends)
  state.mapEndOffset = 3
  state.takeSnapshot()
  const loaded = world(disk).state
  loaded.reloadSnapshots()
  loaded.truncateAndReload(0, 3)
  for (const other of [state, loaded]) {
    assert.deepEqual([other.firstUnstableOffset, other.hasOngoingTransaction(1, 0)], [0, true])
    replayEnd(other, 3, 1)
    other.onHighWatermark(4)
    assert.equal(other.firstUnstableOffset, 2)
  }
})

test('a new log start offset ends the wait for markers below it, and needs no snapshot', () => {
  const { state } = world()
  replay(state, 0, { producerId: 1, isTransactional: true })
  replayEnd(state, 1, 1)
  state.removeExpired(NOW_MS + EXPIRATION_MS)
  assert.deepEqual([state.firstUnstableOffset, state.isEmpty], [0, false])
  state.onLogStartOffset(5)
  assert.deepEqual(
    [state.firstUnstableOffset, state.isEmpty, state.mapEndOffset, state.takeSnapshot()],
    [undefined, true, 5, undefined],
  )
})

test('a truncation keeps the snapshots after the start and up to the end, a full one none', () => {
  const { disk, state } = world()
  for (let offset = 0; offset < 4; offset++) {
    replay(state, offset, { producerId: offset, isTransactional: true })
    state.takeSnapshot()
  }
  replayEnd(state, 4, 0)
  state.truncateAndReload(1, 3)
  assert.deepEqual(state.snapshotOffsets, [2, 3])
  assert.deepEqual([[...state.producers.keys()], disk.list('/log').length], [[0, 1, 2], 2])
  replayEnd(state, 3, 0)
  state.truncateFullyAndStartAt(1)
  assert.deepEqual(
    [state.isEmpty, state.firstUnstableOffset, state.snapshotOffsets, disk.list('/log')],
    [true, undefined, [], []],
  )
})

test('a snapshot that is forgotten keeps its file, and one that is unknown changes nothing', () => {
  const { disk, state } = world()
  for (const offset of [2, 1, 3, 2]) state.storeSnapshot(offset, new Uint8Array())
  state.removeSnapshot(9)
  assert.deepEqual([state.forgetSnapshot(9), state.forgetSnapshot(1)], [false, true])
  assert.deepEqual([state.snapshotOffsets, disk.list('/log').length], [[2, 3], 3])
})
