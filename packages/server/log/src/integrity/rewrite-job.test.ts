import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readFiles, WorstCase } from '../../test/log-world.ts'
import { batchAt, batchesAt, FIELD, follow, replicaWith, SOUND } from '../../test/placed-batches.ts'
import { FIRST, FOLDER, Replica } from '../../test/replica.ts'

const BATCH_BYTES = batchAt(0).length

const rebuild = (replica: Replica): boolean =>
  replica.wait((done) => replica.segment.rebuildIndexes(done))

const firstFiles = ({ disk }: Replica): object => readFiles(disk, FOLDER, /^0+\./)

test('rebuilt indexes are those that the appends have written', () => {
  for (const timestamps of [
    [5, 5, 5, 9, 7, 9, 9, 12],
    [9, 8, 7, 6, 5, 4, 3, 2],
    [-1, -1, -1, -1],
  ]) {
    for (const indexIntervalBytes of [0, BATCH_BYTES, 2 * BATCH_BYTES - 1, 4096]) {
      const batches = timestamps.map((timestampMs, offset) => batchAt(offset, { timestampMs }))
      const replica = replicaWith([batches, []], { indexIntervalBytes })
      const original = firstFiles(replica)
      assert.deepEqual(replica.examine(), SOUND)
      assert.ok(rebuild(replica))
      assert.deepEqual(firstFiles(replica), original)
    }
  }
})

test('rebuilt indexes survive a loss of power, and have nothing of an earlier attempt', () => {
  const replica = new Replica().restart()
  const original = firstFiles(replica)
  replica.volume.corrupt(`${FIRST}.index`, 3)
  replica.disk.writeFile(`${FIRST}.index.repair.deleted`, new Uint8Array(100))
  assert.ok(rebuild(replica))
  replica.losePower(new WorstCase())
  assert.deepEqual(firstFiles(replica), original)
})

test('a search by time uses the rebuilt index', () => {
  const replica = new Replica()
  replica.close(1)
  replica.volume.corrupt(`${FIRST}.timeindex`, replica.file('.timeindex').length - 6, 2)
  assert.notDeepEqual(replica.reopen().log.search(1003), new Replica().log.search(1003))
  assert.ok(rebuild(replica))
  assert.deepEqual(replica.log.search(1003), { offset: 6, timestampMs: 1003, leaderEpoch: 1 })
})

test('a rebuild that meets damage, a full disk or a truncation fails and leaves no file behind', () => {
  const obstacles: [(replica: Replica) => void, warnings: number][] = [
    [({ volume }) => volume.corrupt(`${FIRST}.log`, BATCH_BYTES + FIELD.checksum), 1],
    [
      ({ volume }) => {
        volume.fault = (action, path) =>
          action === 'write' && path.includes('.timeindex') ? 'ENOSPC' : undefined
      },
      1,
    ],
    [({ log }) => log.truncateTo(2), 0],
  ]
  for (const [obstruct, warnings] of obstacles) {
    const replica = replicaWith([batchesAt(0, 1), []])
    follow(replica.log, [batchAt(2)])
    const { disk, logger } = replica
    const isDone = replica.wait((done) => {
      replica.segment.rebuildIndexes(done)
      obstruct(replica)
    })
    replica.volume.fault = undefined
    replica.pass(replica.config.fileDeleteDelayMs)
    const rejections = logger.lines.filter((line) => line.includes('Cannot rewrite a segment'))
    assert.deepEqual([isDone, rejections.length, replica.failures], [false, warnings, []])
    assert.deepEqual(readFiles(disk, FOLDER, /repair/), {})
  }
})
