import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeEvent, encodeEvent, metadataPartitionOf } from './records.ts'
import type { SegmentEvent } from './segment.ts'

const partition = { topic: 'orders', topicId: '3kiPaYDBSDqNnFAYVlwMQQ', index: 7 }
const ID = 'J0hZtzWbTWySijcB9eVgaQ'
const epochs = [
  { epoch: 0, startOffset: 100 },
  { epoch: 3, startOffset: 150 },
]
const segment = {
  id: ID,
  startOffset: 100,
  endOffset: 199,
  maxTimestampMs: 1_700_000_000_000,
  sizeBytes: 4096,
  epochs,
  brokerId: 2,
}

/** As RemoteLogMetadataSerde of Apache Kafka 4.4.0 writes them. */
const VALUES: readonly (readonly [SegmentEvent, string])[] = [
  [
    { kind: 'add', partition, segment: { ...segment, mayHaveAborts: false } },
    '010000076f7264657273de488f6980c1483a8d9c5018565c0c410000000700274859b7359b4d6c928a3701f5e5606900000000000000006400000000000000c7000000020000018bcfe568000000018bcfe56be803000000000000000000000064000000000300000000000000960000001000000001000101',
  ],
  [
    { kind: 'add', partition, segment: { ...segment, mayHaveAborts: true } },
    '010000076f7264657273de488f6980c1483a8d9c5018565c0c410000000700274859b7359b4d6c928a3701f5e5606900000000000000006400000000000000c7000000020000018bcfe568000000018bcfe56be803000000000000000000000064000000000300000000000000960000001000000000',
  ],
  [
    { kind: 'update', partition, id: ID, state: 'deleting' },
    '010100076f7264657273de488f6980c1483a8d9c5018565c0c410000000700274859b7359b4d6c928a3701f5e5606900000000020000018bcfe56be8000200',
  ],
]

test("events have Apache Kafka's bytes", () => {
  for (const [event, hex] of VALUES) {
    assert.equal(Buffer.from(encodeEvent(event, 2, 1_700_000_001_000)).toString('hex'), hex)
    assert.deepEqual(decodeEvent(Buffer.from(hex, 'hex')), event)
  }
  assert.throws(() => decodeEvent(Buffer.from('hello')), /unknown frame version/)
})

test('events go to the partition that Apache Kafka chooses', () => {
  const partitions = Array.from({ length: 8 }, (_, index) =>
    metadataPartitionOf({ ...partition, index }, 50),
  )
  assert.deepEqual(partitions, [30, 46, 23, 46, 2, 47, 49, 35])
})

function roundTrip(changes: Partial<typeof segment>): SegmentEvent | undefined {
  const changed = { ...segment, ...changes, mayHaveAborts: false }
  return decodeEvent(encodeEvent({ kind: 'add', partition, segment: changed }, 2, 0))
}

test('the epochs of a segment are read in ascending order, however they were written', () => {
  assert.deepEqual(roundTrip({ epochs: epochs.toReversed() }), roundTrip({}))
})

test('a segment must have an epoch and an offset', () => {
  assert.equal(roundTrip({ endOffset: 100 })?.kind, 'add')
  assert.throws(() => roundTrip({ endOffset: 99 }), /no epochs or no offsets/)
  assert.throws(() => roundTrip({ epochs: [] }), /no epochs or no offsets/)
})
