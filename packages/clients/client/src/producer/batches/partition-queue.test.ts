import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RecordBatch } from '@samsa/protocol'
import * as fc from 'fast-check'
import { BuilderPool } from './builder-pool.ts'
import type { Delivery } from '../delivery.ts'
import { PartitionQueue } from './partition-queue.ts'
import type { ProducerBatch } from './producer-batch.ts'

const IDENTITY = { producerId: 7, producerEpoch: 0 }
const silent: Delivery = { settle: () => undefined }

function createQueue(batchSizeBytes: number, bulkBytes = 0): PartitionQueue {
  const builders = new BuilderPool({}, batchSizeBytes)
  return new PartitionQueue('t', 0, {
    bulkBytes,
    batchSizeBytes,
    deliveryTimeoutMs: 1000,
    builders,
    isTransactional: false,
    isCompressed: false,
    opened: () => undefined,
  })
}

function readValues(batch: ProducerBatch): string[] {
  return [...new RecordBatch(batch.records(false)).records()].map(
    (record) => record.value?.toString() ?? '',
  )
}

test('with any failures and retries, records are written once and in order', async () => {
  // The broker accepts a batch with the next sequence number, detects duplicates and rejects all
  // others. Responses may be lost.
  const outcomes = fc.constantFrom('written', 'response lost', 'request lost')
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.integer({ min: 1, max: 40 }), outcomes), {
        minLength: 1,
        maxLength: 60,
      }),
      (turns) => {
        const queue = createQueue(120)
        const log: string[] = []
        const sent: string[] = []
        const flying: ProducerBatch[] = []
        const send = (outcome: string): void => {
          if (queue.waitsToSendAgain && queue.inFlight > 0) return
          const batch = queue.take()
          if (batch === undefined) return
          queue.assignSequence(batch, IDENTITY)
          queue.sent(batch)
          flying.push(batch)
          const isNext = batch.baseSequence === log.length
          if (outcome !== 'request lost' && isNext) log.push(...readValues(batch))
          const isKnown = batch.baseSequence < log.length
          if (flying.length < 3 && outcome === 'written' && isKnown) return
          for (const inFlight of flying.splice(0)) {
            queue.responded(inFlight)
            if (outcome !== 'written' || inFlight.baseSequence >= log.length)
              queue.reenqueue(inFlight)
          }
        }
        for (const [length, outcome] of turns) {
          const value = `${sent.length}:${'x'.repeat(length)}`
          sent.push(value)
          queue.add(null, Buffer.from(value), [], 1, 0, silent)
          send(outcome)
        }
        for (let rest = 0; rest < 1000 && !queue.isEmpty; rest++) {
          send('written')
          for (const inFlight of flying.splice(0)) {
            queue.responded(inFlight)
            if (inFlight.baseSequence >= log.length) queue.reenqueue(inFlight)
          }
        }
        assert.deepEqual(log, sent)
      },
    ),
  )
})

test('a batch is closed before it exceeds its size, and its memory is counted', () => {
  const queue = createQueue(200)
  let bytes = 0
  for (let added = 0; added < 10; added++)
    bytes += queue.add(null, Buffer.alloc(50), [], 1, 0, silent)
  let taken = 0
  for (let batch = queue.take(); batch !== undefined; batch = queue.take()) {
    assert.ok(batch.records(false).length <= 200)
    taken += batch.sizeBytes
  }
  assert.equal(taken, bytes)
})

test('records that are sent together or wait behind others fill larger batches, until the broker rejects one as too large', () => {
  const queue = createQueue(200, 1000)
  const counts = (isBulk: boolean): number[] => {
    for (let added = 0; added < 20; added++)
      queue.add(null, Buffer.alloc(50), [], 1, 0, silent, isBulk)
    const taken: number[] = []
    for (let batch = queue.take(); batch !== undefined; batch = queue.take())
      taken.push(batch.recordCount)
    return taken
  }
  assert.deepEqual(counts(true), [16, 4])
  assert.deepEqual(counts(false), [2, 16, 2])
  queue.rejectsBulk = true
  assert.deepEqual(
    counts(true),
    Array.from({ length: 10 }, () => 2),
  )
})

test('a record that is larger than the batch size has its own batch', () => {
  const queue = createQueue(100)
  queue.add(null, Buffer.alloc(10), [], 1, 0, silent)
  queue.add(null, Buffer.alloc(500), [], 1, 0, silent)
  queue.add(null, Buffer.alloc(10), [], 1, 0, silent)
  assert.deepEqual(
    [queue.take()?.recordCount, queue.take()?.recordCount, queue.take()?.recordCount],
    [1, 1, 1],
  )
})

test('after a new epoch the waiting batches start at sequence 0', () => {
  const queue = createQueue(100)
  for (let added = 0; added < 3; added++) queue.add(null, Buffer.alloc(80), [], 1, 0, silent)
  const batches = [queue.take(), queue.take()].filter((batch) => batch !== undefined)
  for (const batch of batches) queue.assignSequence(batch, IDENTITY)
  for (const batch of batches) batch.records(false)
  for (const batch of batches.toReversed()) queue.reenqueue(batch)
  queue.renumber({ producerId: 7, producerEpoch: 1 })
  const again = [queue.take(), queue.take(), queue.take()].filter((batch) => batch !== undefined)
  for (const batch of again) queue.assignSequence(batch, { producerId: 7, producerEpoch: 1 })
  assert.deepEqual(
    again
      .map((batch) => new RecordBatch(batch.records(false)))
      .map((batch) => [batch.producerEpoch, batch.baseSequence, batch.isCrcValid]),
    [
      [1, 0, true],
      [1, 1, true],
      [1, 2, true],
    ],
  )
})

test('expired batches fail in order', () => {
  const queue = createQueue(100)
  queue.add(null, Buffer.alloc(80), [], 1, 0, silent)
  queue.add(null, Buffer.alloc(80), [], 1, 500, silent)
  assert.equal(queue.takeExpired(999).length, 0)
  assert.deepEqual(
    queue.takeExpired(1000).map((batch) => batch.openedAtMs),
    [0],
  )
  assert.deepEqual(
    queue.takeExpired(1500).map((batch) => batch.openedAtMs),
    [500],
  )
  assert.ok(queue.isEmpty)
})

test('a batch allocates its full size at once only if that is asked for (KIP-1332)', () => {
  const size = 1024 * 1024
  assert.ok(new BuilderPool({}, size).take(100).heldBytes < size / 100)
  assert.ok(new BuilderPool({}, size, size).take(100).heldBytes >= size)
})

test('a batch is not sent again while another one of its partition is in flight', () => {
  const queue = createQueue(120)
  queue.add(null, Buffer.from('a'), [], 0, 0, silent, false)
  const batch = queue.take()
  assert.ok(batch !== undefined)
  queue.reenqueue(batch)
  queue.sent(batch)
  assert.equal(queue.readyAtMs(0), Infinity)
  queue.responded(batch)
  assert.equal(queue.readyAtMs(0), queue.notBeforeMs)
})

test('at most four batches follow one that has no response yet, even if they have theirs', () => {
  const queue = createQueue(1)
  const send = (): ProducerBatch => {
    queue.add(null, Buffer.from('v'), [], 0, 0, silent)
    const batch = queue.take()
    assert.ok(batch !== undefined && queue.mayFollow(IDENTITY))
    queue.sent(batch)
    return batch
  }
  const first = send()
  queue.assignSequence(first, IDENTITY)
  queue.responded(first)
  queue.acknowledge(first, 0)
  const waiting = send()
  for (let count = 0; count < 4; count++) queue.responded(send())
  assert.equal(queue.mayFollow(IDENTITY), false)
  queue.responded(waiting)
  send()
})

test('a batch with an unknown outcome counts as written once a later one of its epoch is acknowledged', () => {
  const queue = createQueue(1)
  const [first, second] = ['a', 'b'].map((value) => {
    queue.add(null, Buffer.from(value), [], 0, 0, silent)
    const batch = queue.take()
    assert.ok(batch !== undefined)
    queue.assignSequence(batch, IDENTITY)
    return batch
  })
  assert.ok(first !== undefined && second !== undefined)
  queue.acknowledge(second, 1)
  assert.equal(queue.isOvertaken(first), false)
  first.mayBeWritten = true
  assert.equal(queue.isOvertaken(first), true)
  queue.reenqueue(first)
  queue.renumber({ ...IDENTITY, producerEpoch: 1 })
  assert.equal(queue.isOvertaken(first), false)
})
