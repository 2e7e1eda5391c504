import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  batchAt,
  batchesAt,
  markerAt,
  positionOf,
  replicaWith,
  SOUND,
  transactionalAt,
} from '../../test/placed-batches.ts'
import { FIRST, FOLDER } from '../../test/replica.ts'
import type { Replica } from '../../test/replica.ts'
import { offsetName } from '../files/file-name.ts'
import type { ClosedSegment, ScanResult } from '../index.ts'
import { encodeProducerSnapshot } from '../producers/producer-snapshot.ts'
import { encodeAborted } from '../segments/transaction-index.ts'

/** Transactions that overlap. Those of producers 0 and 3 end in the second segment. */
const TRANSACTIONS = [
  [
    transactionalAt(0, 0),
    transactionalAt(1, 1),
    transactionalAt(2, 2),
    markerAt(3, 1),
    markerAt(4, 2, 'COMMIT'),
    transactionalAt(5, 3),
    markerAt(6, 4),
  ],
  [
    transactionalAt(7, 0),
    batchAt(8),
    markerAt(9, 0),
    transactionalAt(10, 2),
    markerAt(11, 3),
    markerAt(12, 2),
  ],
  [],
]

const pathOf = (baseOffset: number, suffix: string): string =>
  `${FOLDER}/${offsetName(baseOffset)}${suffix}`

function segmentAt({ store, log }: Replica, offset: number): ClosedSegment {
  const segments = store.integrity.closedSegments(log)
  return segments.find(({ baseOffset }) => baseOffset === offset) ?? assert.fail()
}

function examine(replica: Replica, baseOffset: number): ScanResult | undefined {
  return replica.wait((done) => segmentAt(replica, baseOffset).examine(done))
}

function rebuild(replica: Replica, baseOffset: number): void {
  assert.ok(replica.wait((done) => segmentAt(replica, baseOffset).rebuildIndexes(done)))
}

test('each damaged byte of a transaction index is found, and the index is rebuilt', () => {
  const replica = replicaWith(TRANSACTIONS)
  for (const baseOffset of [0, 7]) {
    const path = pathOf(baseOffset, '.txnindex')
    const original = replica.disk.readFile(path)
    assert.deepEqual(examine(replica, baseOffset), SOUND)
    for (let at = 1; at < original.length; at += 2) {
      replica.volume.corrupt(path, at, 1)
      assert.deepEqual(examine(replica, baseOffset)?.damagedIndexes, ['.txnindex'], `byte ${at}`)
      rebuild(replica, baseOffset)
      assert.deepEqual(replica.disk.readFile(path), original)
    }
  }
})

test('an index that is missing, cut off or too long is found and rebuilt', () => {
  const replica = replicaWith(TRANSACTIONS)
  const { disk } = replica
  for (const suffix of ['.index', '.timeindex', '.txnindex']) {
    const path = pathOf(7, suffix)
    const original = disk.readFile(path)
    for (const content of [undefined, original.subarray(0, -1), Uint8Array.of(...original, 0)]) {
      if (content === undefined) disk.remove(path)
      else disk.writeFile(path, content)
      assert.deepEqual(examine(replica, 7), { damage: [], damagedIndexes: [suffix] })
      rebuild(replica, 7)
      assert.deepEqual(disk.readFile(path), original)
    }
  }
})

test('readers get the aborted transactions of a rebuilt index, whatever happens to its file', () => {
  const replica = replicaWith([[transactionalAt(0, 1), markerAt(1, 1)], []])
  replica.volume.corrupt(`${FIRST}.txnindex`, 9, 4)
  rebuild(replica.restart(), 0)
  replica.volume.corrupt(`${FIRST}.txnindex`, 9, 2)
  assert.deepEqual(replica.log.abortedTransactions(0, 2), [{ producerId: 1, firstOffset: 0 }])
})

test('a segment without aborts gets no transaction index, and one that it has is emptied', () => {
  const replica = replicaWith([[transactionalAt(0, 1), markerAt(1, 1, 'COMMIT')], []])
  rebuild(replica, 0)
  assert.equal(replica.disk.stat(`${FIRST}.txnindex`), undefined)
  const entry = { producerId: 1, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 }
  replica.disk.writeFile(`${FIRST}.txnindex`, encodeAborted([entry]))
  assert.deepEqual(replica.examine()?.damagedIndexes, ['.txnindex'])
  rebuild(replica, 0)
  assert.equal(replica.file('.txnindex').length, 0)
})

test('a last stable offset behind the marker is accepted if a transaction begins there and none was open', () => {
  for (const [first, lastStableOffset, isSound] of [
    [batchAt(0), 4, true],
    [batchAt(0), 5, false],
    [transactionalAt(0, 3), 4, false],
  ] as const) {
    const batches = [transactionalAt(1, 1), markerAt(2, 1), batchAt(3), transactionalAt(4, 2)]
    const replica = replicaWith([[first, ...batches, transactionalAt(5, 2)], []])
    const entry = { producerId: 1, firstOffset: 1, lastOffset: 2, lastStableOffset }
    replica.disk.writeFile(`${FIRST}.txnindex`, encodeAborted([entry]))
    assert.deepEqual(replica.examine()?.damagedIndexes, isSound ? [] : ['.txnindex'])
  }
})

test('a transaction index is kept if the snapshot does not show which transactions were open', () => {
  for (const snapshot of [new Uint8Array(3), encodeProducerSnapshot(new Map())]) {
    const replica = replicaWith([[transactionalAt(0, 1)], [markerAt(1, 1)], []])
    const original = replica.disk.readFile(pathOf(1, '.txnindex'))
    replica.disk.writeFile(pathOf(1, '.snapshot'), snapshot)
    assert.deepEqual(examine(replica, 1), SOUND)
    rebuild(replica, 1)
    assert.deepEqual(replica.disk.readFile(pathOf(1, '.txnindex')), original)
  }
})

test('an empty snapshot is believed if all aborted transactions begin in the segment', () => {
  const replica = replicaWith([[batchAt(0)], [transactionalAt(1, 1), markerAt(2, 1)], []])
  replica.volume.corrupt(pathOf(1, '.txnindex'), 9)
  assert.deepEqual(examine(replica, 1)?.damagedIndexes, ['.txnindex'])
})

test('the offset index shows that a file has lost its last batch, to scans and to readers', () => {
  const batches = batchesAt(0, 1, 2)
  const replica = replicaWith([batches, [batchAt(3)]], { indexIntervalBytes: 1 })
  const end = positionOf(batches, 2)
  replica.close(1)
  replica.disk.writeFile(`${FIRST}.log`, replica.file().subarray(0, end))
  assert.equal(replica.reopen().bytes(2).length, 0)
  assert.deepEqual(replica.examine()?.damage, [
    { fault: 'missing', position: end, end, firstOffset: 2, nextOffset: 3, isLost: false },
  ])
})

test('an entry behind the end of the file with an offset of the next segment is a damaged index', () => {
  const replica = replicaWith([[batchAt(0)], [batchAt(1)]])
  replica.disk.writeFile(`${FIRST}.index`, Uint8Array.of(0, 0, 0, 1, 0, 0, 1, 0))
  assert.deepEqual(replica.examine(), { damage: [], damagedIndexes: ['.index'] })
})
