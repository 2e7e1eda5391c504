import assert from 'node:assert/strict'
import { test } from 'node:test'
import { present } from '@samsa/stdx'
import { PartitionReplicas } from './partition-replicas.ts'

const LAG_MS = 1000
const metadata = { replicas: [1, 2], isr: [1], leaderEpoch: 0, partitionEpoch: 0 }

/** A leader whose follower has fetched all 5 records. */
function leaderWith(isr: readonly number[]): PartitionReplicas {
  const status = { epoch: 7, fenced: false, inControlledShutdown: false }
  const replicas = new PartitionReplicas({
    brokerId: 1,
    maxLagMs: LAG_MS,
    brokerEpoch: () => 7,
    broker: () => status,
  })
  replicas.assign({ ...metadata, isr }, 5, 0)
  replicas.fetched(
    present(replicas.follower(2), 'the follower'),
    { fetchOffset: 5, logStartOffset: 0, brokerEpoch: 7 },
    5,
    0,
  )
  return replicas
}

test('a proposed member of the ISR holds the high watermark until newer metadata arrives', () => {
  const replicas = leaderWith([1])
  assert.ok(replicas.expand(present(replicas.follower(2), 'the follower'), 5))
  replicas.assign(metadata, 9, 0)
  assert.equal(replicas.highWatermark(9, 1, 2 * LAG_MS), 5)
  replicas.assign({ ...metadata, partitionEpoch: 1 }, 9, 0)
  assert.equal(replicas.highWatermark(9, 1, 2 * LAG_MS), 9)
})

test('a leader forgets the offsets of its followers if it has missed a leader epoch', () => {
  const replicas = leaderWith([1, 2])
  replicas.assign({ ...metadata, isr: [1, 2], leaderEpoch: 1, partitionEpoch: 1 }, 5, 0)
  assert.equal(replicas.highWatermark(5, 1, 0), 5)
  replicas.assign({ ...metadata, isr: [1, 2], leaderEpoch: 3, partitionEpoch: 3 }, 5, 0)
  assert.equal(replicas.highWatermark(5, 1, 0), -1)
})

test("a follower joins the ISR only at the high watermark, within the leader's epoch, and with its current broker epoch", () => {
  const joins = (fetchOffset: number, highWatermark: number, brokerEpoch: number): boolean => {
    const replicas = leaderWith([1])
    const follower = present(replicas.follower(2), 'the follower')
    replicas.fetched(follower, { fetchOffset, logStartOffset: 0, brokerEpoch }, 9, 0)
    return replicas.expand(follower, highWatermark) !== undefined
  }
  assert.ok(joins(5, 5, 7))
  assert.ok(!joins(5, 6, 7))
  assert.ok(!joins(4, 4, 7))
  assert.ok(!joins(5, 5, 8))
})

test('what a follower had before the leader truncated does not commit the new records', () => {
  const replicas = leaderWith([1, 2])
  replicas.truncated(2)
  assert.equal(replicas.highWatermark(4, 1, 0), -1)
})
