import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchBuilder, errorCodes, RecordBatch, Rejection, RESTORED_BATCHES } from '@samsa/protocol'
import type { BatchOptions } from '@samsa/protocol'
import { LogWorld, manualCompute } from '../../test/log-world.ts'
import { LongWork } from './long-work.ts'

const { firstProducerId, maxCount, maxEndOffset, maxOffsetSpan } = RESTORED_BATCHES
const VALUE = new Uint8Array(100)

interface Restored extends BatchOptions {
  /** One for each record, whose timestamp is 1000 minus it. */
  readonly offsetDeltas?: readonly number[]
  readonly lastOffsetDelta?: number
}

function restored({ offsetDeltas = [0], lastOffsetDelta, ...options }: Restored = {}): Buffer {
  const producer = { producerId: firstProducerId, producerEpoch: 0, baseSequence: 0 }
  const builder = new BatchBuilder({ ...producer, ...options }, 0)
  for (const delta of offsetDeltas) builder.appendAt(delta, 1000 - delta, null, VALUE)
  return builder.build(lastOffsetDelta)
}

/** The batch with a change that its checksum covers. */
function changed(bytes: Buffer, change: (batch: RecordBatch) => void): Buffer {
  const batch = new RecordBatch(bytes)
  change(batch)
  batch.updateCrc()
  return bytes
}

const withCount = (bytes: Buffer, count: number): Buffer =>
  changed(bytes, ({ buffer }) => buffer.writeInt32BE(count, 57))

const empty = (baseOffset = 0, lastOffsetDelta = 0): Buffer =>
  restored({ baseOffset, offsetDeltas: [], lastOffsetDelta })

const emptyBatches = (count: number): Buffer[] =>
  Array.from({ length: count }, (_, at) => empty(at))

function check(batches: readonly Buffer[], maxDecompressedMessageBytes = 1000): Buffer | Rejection {
  const { log, clock, disk } = new LogWorld({ maxDecompressedMessageBytes })
  const results: (Uint8Array | Rejection)[] = []
  const records = Buffer.concat(batches)
  new LongWork(manualCompute(clock, () => disk)).checkRestored(log, records, (result) =>
    results.push(result),
  )
  // The network uses its memory again.
  records.fill(0)
  clock.advance(0)
  const [result] = results
  assert.ok(result !== undefined)
  return result instanceof Rejection ? result : Buffer.from(result)
}

test('a restore may have gaps and empty batches, and may reach each of its limits', () => {
  for (const batches of [
    [
      restored({ offsetDeltas: [1, 3], lastOffsetDelta: 4 }),
      empty(5, 2),
      restored({ baseOffset: 8 }),
    ],
    [restored({ compression: 'gzip', offsetDeltas: Array.from({ length: 20 }, (_, at) => at) })],
    [restored({ logAppendTimeMs: 5000 })],
    [restored({ baseOffset: maxEndOffset - 1 })],
    [empty(7), empty(8, maxOffsetSpan - 2)],
    emptyBatches(maxCount),
  ])
    assert.deepEqual(check(batches), Buffer.concat(batches))
})

test('the largest timestamp of a restored batch is taken from its records', () => {
  const batch = (): Buffer => restored({ offsetDeltas: [0, 1] })
  const wrong = changed(batch(), (header) => header.setMaxTimestamp('CreateTime', 5))
  assert.deepEqual(check([wrong]), batch())
})

test('a restore that breaks a rule is rejected with INVALID_RECORD, and told which', () => {
  const twice = restored({ offsetDeltas: [0, 1] })
  // The offset delta of the second record, in front of its key, value and headers.
  twice[twice.length - VALUE.length - 5] = 0
  const compressedNothing = changed(empty(), ({ buffer }) => buffer.writeInt16BE(1, 21))
  const cases: [RegExp, ...Buffer[]][] = [
    [/not whole batches/],
    [/not whole batches/, restored(), restored({ baseOffset: 1 }).subarray(0, -1)],
    [/too many batches/, ...emptyBatches(maxCount + 1)],
    [/wrong checksum/, restored().fill(1, 100)],
    [/transaction/, restored({ isTransactional: true })],
    [/transaction/, restored({ isControlBatch: true })],
    [/producer/, restored({ producerId: firstProducerId - 1 })],
    [/producer/, restored({ producerEpoch: 1 })],
    [/producer/, restored({ baseSequence: -1 })],
    [
      /offset 1 .*producer/,
      restored(),
      restored({ baseOffset: 1, producerId: firstProducerId + 1 }),
    ],
    [/offset 2 does not continue/, restored(), restored({ baseOffset: 2 })],
    [/range of offsets/, restored({ baseOffset: -1 })],
    [/range of offsets/, empty(3, -1)],
    [/range of offsets/, restored({ baseOffset: maxEndOffset })],
    [/range of offsets/, empty(7), empty(8, maxOffsetSpan - 1)],
    [/record count/, withCount(restored(), 0)],
    [/record count/, withCount(empty(), -1)],
    [/record count/, compressedNothing],
    [/cannot be read/, withCount(restored(), 2)],
    [/outside its offsets/, restored({ offsetDeltas: [0, 2], lastOffsetDelta: 1 })],
    [/out of order/, changed(twice, () => {})],
    [/invalid timestamp/, restored({ logAppendTimeMs: 2 ** 60 })],
  ]
  for (const [reason, ...batches] of cases) {
    const result = check(batches)
    assert.ok(result instanceof Rejection, String(reason))
    assert.equal(result.errorCode, errorCodes.INVALID_RECORD)
    assert.match(result.errorMessage ?? '', reason)
  }
})

test('a restored record must not exceed max.decompressed.message.bytes', () => {
  assert.ok(check([restored({ compression: 'gzip' })], VALUE.length - 1) instanceof Rejection)
})

test('a restore whose worker fails is rejected with UNKNOWN_SERVER_ERROR', () => {
  const results: unknown[] = []
  const work = new LongWork({
    submit: (_job, _input, done) => done(new Error('no memory'), undefined),
  })
  work.checkRestored(new LogWorld().log, restored(), (result) => results.push(result))
  assert.deepEqual(results, [new Rejection('UNKNOWN_SERVER_ERROR', 'no memory')])
})
