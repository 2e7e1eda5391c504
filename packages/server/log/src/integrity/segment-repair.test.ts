import assert from 'node:assert/strict'
import { test } from 'node:test'
import { manualCompute } from '../../test/log-world.ts'
import {
  batchAt,
  batchesAt,
  COMPACT,
  FIELD,
  follow,
  replicaWith,
  SOUND,
  warningsOf,
} from '../../test/placed-batches.ts'
import { FIRST, Replica } from '../../test/replica.ts'
import { BEING_REPAIRED } from '../index.ts'
import type { ScanResult } from '../index.ts'

function damaged(replica = new Replica()): Replica {
  replica.volume.corrupt(`${FIRST}.log`, FIELD.checksum)
  return replica
}

const scan = (replica: Replica): ScanResult | undefined =>
  replica.wait((done) => replica.segment.scan(() => 0, done))

test('a scan reports damage from the log start offset on, and only `examine` makes it known', () => {
  const replica = damaged()
  assert.deepEqual([scan(replica)?.damage.length, replica.segment.damage], [1, []])
  replica.log.deleteRecordsBefore(2)
  assert.deepEqual(scan(replica), SOUND)
})

test('a scan has no result if the log is truncated meanwhile, or the segment is gone', () => {
  const replica = new Replica()
  const { segment, log } = replica
  for (const offset of [8, 2]) {
    const result = replica.wait((done) => {
      segment.examine(done)
      log.truncateTo(offset)
    })
    assert.equal(result, undefined)
  }
  assert.ok(segment.isGone)
  assert.deepEqual(
    [
      replica.wait((done) => segment.examine(done)),
      replica.wait((done) => segment.rebuildIndexes(done)),
      replica.wait((done) => segment.commit(done)),
    ],
    [undefined, false, false],
  )
  assert.deepEqual(warningsOf(replica), [])
})

test('a scan that cannot open a file has no result, and the directory stays online', () => {
  const replica = new Replica()
  replica.volume.fault = (action, path) =>
    action === 'open' && path === `${FIRST}.timeindex` ? 'EMFILE' : undefined
  const openFiles = replica.disk.openFiles.size
  assert.equal(replica.examine(), undefined)
  assert.deepEqual([replica.failures, replica.disk.openFiles.size], [[], openFiles])
  assert.match(warningsOf(replica).join(), /Cannot check a segment.*EMFILE/)
})

test('a segment is scanned although the next one cannot be read', () => {
  const replica = new Replica()
  replica.volume.fault = (_action, path) => (path.endsWith('8.log') ? 'EIO' : undefined)
  assert.deepEqual(replica.examine(), SOUND)
})

test('records that are lost stay so after the next scan, and new damage waits for a copy', () => {
  const replica = damaged()
  for (const damage of replica.examine()?.damage ?? []) damage.isLost = true
  replica.volume.corrupt(`${FIRST}.log`, replica.file().length - 1)
  assert.deepEqual(
    replica.examine()?.damage.map(({ isLost }) => isLost),
    [true, false],
  )
})

test('the reads of a new segment are checked once a scan has found damage in it', () => {
  const replica = new Replica(2, {}, 'v'.repeat(20_000))
  const isSentFromFile = (): boolean => {
    for (const file of replica.disk.openFiles) Object.assign(file, { isCached: () => true })
    const read = replica.read(0)
    return 'records' in read && read.records.fileRange() !== undefined
  }
  replica.examine()
  assert.ok(isSentFromFile())
  damaged(replica).examine()
  assert.equal(replica.read(0), BEING_REPAIRED)
})

test('a patch writes nothing once a later scan has replaced its range, or its segment is gone', () => {
  const changes: ((replica: Replica) => unknown)[] = [
    (replica) => replica.examine(),
    ({ log }) => log.truncateTo(6),
  ]
  for (const change of changes) {
    const replica = damaged()
    const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
    change(replica)
    const before = replica.file()
    assert.equal(patch.take({ records: new Replica().file() }), false)
    assert.deepEqual(replica.file(), before)
  }
})

test('a disk that fails during a repair takes the directory offline', () => {
  for (const failing of ['write', 'sync']) {
    const replica = damaged()
    replica.volume.fault = (action) => (action === failing ? 'EIO' : undefined)
    const { segment, log } = replica
    const patch = segment.patch(replica.examine()?.damage[0] ?? assert.fail())
    assert.equal(patch.take({ records: new Replica().file() }), failing !== 'write')
    assert.equal(
      replica.wait((done) => segment.commit(done)),
      false,
    )
    assert.deepEqual(replica.failures, ['/data EIO'])
    assert.deepEqual(replica.store.integrity.closedSegments(log), [])
  }
})

test('a splice leaves no file open, and readers that have retained the old file get nothing', () => {
  const replica = damaged(replicaWith([batchesAt(0, 1), []], COMPACT))
  const read = replica.read(1)
  assert.ok('records' in read)
  const release = read.records.retain()
  assert.ok(replica.heal(replicaWith([[batchAt(1)], []], COMPACT)))
  assert.equal(read.records.bytes().length, 0)
  release()
  assert.deepEqual(replica.bytes(0), batchAt(1))
  replica.close(1)
  assert.equal(replica.disk.openFiles.size, 0)
})

test('new files end a round of compaction, which has read the old ones', () => {
  const replica = new Replica(6, COMPACT)
  const limits = { dedupeBufferBytes: 10_000, loadFactor: 0.9, ioBufferBytes: 1000 }
  const states: string[] = []
  replica.store.compaction.clean(
    replica.log,
    { ...limits, sliceBytes: 100, pace: () => 1000 },
    replica.clock.timeMs,
    ({ state }) => void states.push(state),
  )
  assert.ok(replica.wait((done) => replica.segment.rebuildIndexes(done)))
  replica.pass(0)
  assert.deepEqual(states, ['aborted'])
})

test('a segment is not copied to remote storage with damage below the log start offset', () => {
  const replica = damaged()
  const { log, clock, disk } = replica
  log.deleteRecordsBefore(2)
  const compute = manualCompute(clock, () => disk)
  const copy = replica.wait((done) => log.tier.prepareCopy(0, compute, done))
  assert.match(String(copy), /is damaged at byte 0/)
})

test('a patch changes nothing after its segment was truncated, written again and rolled', () => {
  // The first copy fits in place. The second is held for a splice before the truncation.
  for (const config of [{}, COMPACT]) {
    const replica = replicaWith([batchesAt(0, 1, 2, 3), []], config)
    replica.volume.corrupt(`${FIRST}.log`, 2 * batchAt(0).length + FIELD.checksum)
    const patch = replica.segment.patch(replica.examine()?.damage[0] ?? assert.fail())
    if (config === COMPACT) assert.ok(patch.take({ records: batchAt(3) }))
    replica.log.truncateTo(1)
    follow(replica.log, [batchAt(1, { values: ['of the new leader'] }), ...batchesAt(2, 3)])
    replica.log.roll(1000)
    const sound = replica.file()
    assert.equal(patch.take({ records: batchAt(2) }), false)
    replica.wait((done) => replica.segment.commit(done))
    assert.deepEqual(replica.file(), sound)
  }
})
