import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  buildBatch,
  compressionTypes,
  INT64_MAX,
  RecordBatch,
  validateBriefly,
  validateProducedBatch,
} from '../index.ts'
import type { CompressionType, ProduceValidationOptions, RecordInput } from '../index.ts'
import { decompressedChunks } from '../compression/decompressed-chunks.ts'
import { RecordStream } from './record-stream.ts'

const NOW = 1_700_000_000_000
const MIB = 1024 * 1024
const packed = compressionTypes.filter((type) => type !== 'none')
const defaults: ProduceValidationOptions = {
  topicPartition: 't-0',
  baseOffset: 7,
  partitionLeaderEpoch: 1,
  origin: 'client',
  nowMs: NOW,
  isCompacted: false,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: INT64_MAX,
  timestampAfterMaxMs: 3_600_000,
  compressionType: 'producer',
  maxMessageBytes: 4 * MIB,
}

function createStream(bytes: Uint8Array, options = {}): RecordStream {
  const batch = new RecordBatch(bytes)
  const type = batch.compressionType as CompressionType
  return new RecordStream(decompressedChunks(type, bytes.subarray(61)), batch.recordCount, options)
}

/** Few bytes that hold `count` records of `valueBytes` zeros. */
function bomb(
  compression: CompressionType,
  count: number,
  valueBytes: number,
  more: Partial<RecordInput> = {},
): Buffer {
  const value = Buffer.alloc(valueBytes)
  return buildBatch(
    { compression },
    Array.from({ length: count }, () => ({ timestamp: NOW, value, ...more })),
  )
}

describe('records walked while they are decompressed', () => {
  test('are those that a cursor finds', async () => {
    const text = fc.option(fc.string({ maxLength: 300 }), { nil: null })
    const header = fc.record({ key: fc.string({ maxLength: 10 }), value: fc.constant(null) })
    const record = fc.record({
      key: text,
      value: text,
      timestamp: fc.nat(),
      headers: fc.array(header, { maxLength: 3 }),
    })
    await fc.assert(
      fc.property(
        fc.constantFrom(...packed),
        fc.array(record, { minLength: 1, maxLength: 40 }),
        (compression, records) => {
          const bytes = buildBatch(
            { compression },
            records.map(({ key, value, ...rest }) => ({
              ...rest,
              key: key === null ? null : Buffer.from(key),
              value: value === null ? null : Buffer.from(value),
            })),
          )
          const cursor = new RecordBatch(bytes).cursor()
          const stream = createStream(bytes, { withKeys: true })
          while (cursor.next()) {
            assert.equal(stream.next(), true, stream.error)
            if (cursor.keyLength >= 0)
              assert.deepEqual(stream.buffer.subarray(0, stream.keyLength), cursor.key())
            for (const field of [
              'timestampDelta',
              'offsetDelta',
              'keyLength',
              'valueLength',
              'read',
            ] as const)
              assert.equal(stream[field], cursor[field], field)
          }
          assert.deepEqual([stream.next(), stream.error], [false, undefined])
        },
      ),
    )
  })

  test('changed bytes are an error or records, and the same as for a cursor', async () => {
    const change = fc.tuple(fc.nat(), fc.nat(255))
    await fc.assert(
      fc.property(
        fc.constantFrom(...compressionTypes),
        fc.array(change, { minLength: 1, maxLength: 4 }),
        (compression, changes) => {
          const bytes = bomb(compression, 5, 20, { key: Buffer.from('key') })
          for (const [at, value] of changes) bytes[61 + (at % (bytes.length - 61))] = value
          const cursor = new RecordBatch(bytes).cursor()
          while (cursor.next());
          const stream = createStream(bytes)
          while (stream.next());
          assert.equal(
            stream.error === undefined,
            cursor.error === undefined,
            `${stream.error} / ${cursor.error}`,
          )
        },
      ),
      { numRuns: 3000 },
    )
  })
})

describe('a batch that grows beyond memory', () => {
  for (const compression of packed) {
    test(`is accepted in bounded memory: ${compression}`, () => {
      const bytes = bomb(compression, 3, 8 * MIB)
      const before = process.memoryUsage()
      const outcome = validateProducedBatch(bytes, { ...defaults, maxWholeBytes: MIB })
      const after = process.memoryUsage()
      assert.ok(outcome.errorCode === 0, JSON.stringify(outcome))
      assert.deepEqual([outcome.baseOffset, outcome.lastOffset, outcome.isRebuilt], [7, 9, false])
      assert.ok(
        after.arrayBuffers - before.arrayBuffers < 8 * MIB,
        `${(after.arrayBuffers - before.arrayBuffers) / MIB} MiB`,
      )
    })

    test(`is deferred unchanged by the brief validation: ${compression}`, () => {
      const bytes = bomb(compression, 3, 2 * MIB)
      const copy = Buffer.from(bytes)
      assert.equal(validateBriefly(bytes, defaults), undefined)
      assert.deepEqual(bytes, copy)
      const few = bomb(compression, 3, 1000)
      assert.equal(validateBriefly(few, defaults)?.errorCode, 0)
    })
  }

  test('is rejected if a record is too large, however the batch is read', () => {
    for (const compression of packed) {
      for (const maxWholeBytes of [1000, 16 * MIB]) {
        const options = { ...defaults, maxWholeBytes, maxRecordBytes: 50_000 }
        const rejected = validateProducedBatch(bomb(compression, 2, 60_000), options)
        assert.ok(rejected.errorCode !== 0)
        assert.equal(rejected.errorCode, 87)
        assert.match(
          rejected.reason,
          /^Invalid record size: 600\d\d exceeds the configured maximum record size of 50000\.$/,
        )
        assert.equal(validateProducedBatch(bomb(compression, 2, 40_000), options).errorCode, 0)
      }
    }
    assert.equal(
      validateProducedBatch(bomb('none', 2, 60_000), { ...defaults, maxRecordBytes: 50_000 })
        .errorCode,
      0,
    )
  })

  test('has the errors of its records reported like any other', () => {
    const options = { ...defaults, isCompacted: true }
    const small = validateProducedBatch(bomb('gzip', 3, 10), options)
    const large = validateProducedBatch(bomb('gzip', 3, 10), { ...options, maxWholeBytes: 10 })
    assert.ok(small.errorCode !== 0)
    assert.equal(small.recordErrors.length, 3)
    assert.deepEqual(large, small)
  })

  test('reports the first ten thousand of its errors, and how many there are', () => {
    const bytes = bomb('gzip', 30_000, 1)
    assert.equal(validateBriefly(bytes, { ...defaults, isCompacted: true }), undefined)
    const rejected = validateProducedBatch(bytes, { ...defaults, isCompacted: true })
    assert.ok(rejected.errorCode !== 0)
    assert.equal(rejected.recordErrors.length, 10_000)
    assert.match(rejected.reason, /due to 30000 record errors in total/)
  })
})
