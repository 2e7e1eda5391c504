import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchAt, batchesAt, follow, replicaWith } from '../../test/placed-batches.ts'
import { Replica } from '../../test/replica.ts'

const MINUTE_MS = 60_000

/** A read that is not checked can be sent from its file. */
function isTrusted(replica: Replica, offset: number): boolean {
  const read = replica.read(offset)
  assert.ok('records' in read)
  return read.records.fileRange() !== undefined
}

test('records are trusted for ten minutes at most, however often they are read', () => {
  for (const intervalMs of [MINUTE_MS, 10 * MINUTE_MS]) {
    const replica = new Replica(0)
    for (let ageMs = intervalMs; ageMs <= 10 * MINUTE_MS; ageMs += intervalMs) {
      replica.clock.timeMs += intervalMs
      assert.ok(isTrusted(replica, 0), `after ${ageMs} ms`)
    }
    replica.clock.timeMs++
    assert.ok(!isTrusted(replica, 0))
  }
})

test('a reader that stays less than five minutes behind the end is never checked', () => {
  const replica = replicaWith([[]])
  for (let minute = 0; minute < 25; minute++) {
    follow(replica.log, [batchAt(minute)])
    replica.clock.timeMs += MINUTE_MS
    assert.ok(isTrusted(replica, Math.max(0, minute - 3)), `minute ${minute}`)
  }
  assert.ok(!isTrusted(replica, 14))
})

test('records that replace truncated ones are trusted, and those before them are not', () => {
  const replica = replicaWith([batchesAt(0, 1, 2)])
  replica.log.truncateTo(1)
  follow(replica.log, [batchAt(1)])
  assert.deepEqual([isTrusted(replica, 0), isTrusted(replica, 1)], [false, true])
})

test('a segment that has left the page cache stays distrusted, and the others stay trusted', () => {
  const replica = new Replica(2, {}, 'v'.repeat(20_000))
  const setCached = (isCached: boolean): void => {
    for (const file of replica.disk.openFiles) Object.assign(file, { isCached: () => isCached })
  }
  setCached(false)
  assert.ok(!isTrusted(replica, 0))
  setCached(true)
  assert.deepEqual([isTrusted(replica, 0), isTrusted(replica, 4)], [false, true])
})
