import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import * as fc from 'fast-check'
import {
  buildBatch,
  compressionTypes,
  DecompressionBuffer,
  errors,
  INT64_MAX,
  RecordBatch,
  summarizeBatch,
  validateProducedBatch,
} from '../index.ts'
import type { BatchOptions, ProduceValidationOptions } from '../index.ts'

const NOW = 1_700_000_000_000
const scratch = new DecompressionBuffer()
const defaults: ProduceValidationOptions = {
  topicPartition: 't-0',
  baseOffset: 1000,
  partitionLeaderEpoch: 4,
  origin: 'client',
  nowMs: NOW,
  isCompacted: false,
  timestampType: 'CreateTime',
  timestampBeforeMaxMs: INT64_MAX,
  timestampAfterMaxMs: 3_600_000,
  compressionType: 'producer',
  maxMessageBytes: 1_048_588,
  maxWholeBytes: 1_000_000,
  scratch,
}

function batch(options: BatchOptions = {}, count = 3): Buffer {
  return buildBatch(
    options,
    Array.from({ length: count }, (_, index) => ({
      timestamp: NOW + (index % 2),
      key: Buffer.from(`k${index}`),
      value: Buffer.alloc(20, 'v'),
    })),
  )
}

describe('the log validator', () => {
  test('assigns offsets and epoch in place and reports what it found', () => {
    const bytes = batch()
    const { crc } = new RecordBatch(bytes)
    const outcome = validateProducedBatch(bytes, defaults)
    assert.ok(outcome.errorCode === 0)
    const {
      baseOffset,
      lastOffset,
      recordCount,
      maxTimestampMs,
      offsetOfMaxTimestamp,
      logAppendTimeMs,
      isRebuilt,
      records,
    } = outcome
    assert.deepEqual(
      {
        baseOffset,
        lastOffset,
        recordCount,
        maxTimestampMs,
        offsetOfMaxTimestamp,
        logAppendTimeMs,
        isRebuilt,
      },
      {
        baseOffset: 1000,
        lastOffset: 1002,
        recordCount: 3,
        maxTimestampMs: NOW + 1,
        offsetOfMaxTimestamp: 1001,
        logAppendTimeMs: -1,
        isRebuilt: false,
      },
    )
    assert.equal(records.buffer, bytes.buffer)
    assert.deepEqual(
      [outcome.batch.baseOffset, outcome.batch.partitionLeaderEpoch, outcome.batch.crc],
      [1000, 4, crc],
    )
  })

  test('drops trailing bytes that are not a whole batch', () => {
    const one = batch()
    const outcome = validateProducedBatch(Buffer.concat([one, batch().subarray(0, 40)]), defaults)
    assert.ok(outcome.errorCode === 0)
    assert.equal(outcome.records.length, one.length)
  })

  const rejections: readonly [string, Buffer, Partial<ProduceValidationOptions>, number, RegExp][] =
    [
      ['nothing', Buffer.alloc(0), {}, 87, /no batches/],
      [
        'a base offset',
        batch({ baseOffset: 3 }),
        {},
        87,
        /^The baseOffset of the record batch in the append to t-0 should be 0, but it is 3$/,
      ],
      [
        'too large',
        batch(),
        { maxMessageBytes: 100 },
        10,
        /which exceeds the maximum configured value of 100\)\.$/,
      ],
      ['two batches', Buffer.concat([batch(), batch()]), {}, 87, /more than one batch/],
      [
        'larger when recompressed',
        batch({ compression: 'gzip' }, 500),
        { compressionType: 'uncompressed', maxMessageBytes: 10_000 },
        10,
        /maximum configured size/,
      ],
    ]
  for (const [name, bytes, options, code, reason] of rejections) {
    test(`rejects ${name}`, () => {
      const outcome = validateProducedBatch(bytes, { ...defaults, ...options })
      assert.equal(outcome.errorCode, code)
      assert.ok(outcome.errorCode !== 0)
      assert.match(outcome.reason, reason)
      assert.equal(outcome.errorMessage, null)
    })
  }

  test('rejects a wrong CRC and an unknown codec', () => {
    const wrong = batch()
    wrong[70]! ^= 1
    assert.equal(validateProducedBatch(wrong, defaults).errorCode, errors.CORRUPT_MESSAGE.code)
    const unknown = batch()
    unknown[22] = 5
    new RecordBatch(unknown).updateCrc()
    assert.equal(
      validateProducedBatch(unknown, defaults).errorCode,
      errors.UNKNOWN_SERVER_ERROR.code,
    )
  })

  test('corrects wrong offset deltas of an uncompressed batch', () => {
    const bytes = batch()
    // The second record's offset delta, after its length, attributes and timestamp delta.
    bytes[61 + (bytes[61] as number) / 2 + 1 + 3] = 8
    new RecordBatch(bytes).updateCrc()
    const outcome = validateProducedBatch(bytes, defaults)
    assert.ok(outcome.errorCode === 0)
    assert.equal(outcome.isRebuilt, true)
    assert.deepEqual(
      [...outcome.batch.records()].map(({ offset }) => offset),
      [1000, 1001, 1002],
    )
  })

  test('keeps the records with any codec of the topic', () => {
    for (const source of compressionTypes) {
      for (const target of compressionTypes) {
        const bytes = batch(
          {
            compression: source,
            producerId: 9,
            producerEpoch: 1,
            baseSequence: 5,
            isTransactional: true,
          },
          50,
        )
        const before = [...new RecordBatch(bytes).records()].map(
          ({ key, value, timestamp, sequence }) => ({
            key,
            value,
            timestamp,
            sequence,
          }),
        )
        const outcome = validateProducedBatch(bytes, { ...defaults, compressionType: target })
        assert.ok(outcome.errorCode === 0)
        assert.equal(outcome.isRebuilt, source !== target)
        assert.equal(outcome.batch.compressionType, target)
        assert.equal(outcome.batch.isTransactional, true)
        assert.deepEqual(
          [outcome.batch.isCrcValid, outcome.batch.baseOffset, outcome.batch.partitionLeaderEpoch],
          [true, 1000, 4],
        )
        const after = [...outcome.batch.records()].map(({ key, value, timestamp, sequence }) => ({
          key,
          value,
          timestamp,
          sequence,
        }))
        assert.deepEqual(after, before)
      }
    }
  })

  test('a batch with changed bytes and a valid CRC is either readable or rejected', async () => {
    const change = fc.tuple(fc.nat(), fc.nat(255))
    await fc.assert(
      fc.property(
        fc.constantFrom(...compressionTypes),
        fc.constantFrom('producer', ...compressionTypes),
        fc.array(change, { minLength: 1, maxLength: 4 }),
        fc.boolean(),
        (source, target, changes, inHeader) => {
          const bytes = batch({ compression: source }, 5)
          for (const [at, value] of changes)
            bytes[inHeader ? 21 + (at % 40) : 61 + (at % (bytes.length - 61))] = value
          new RecordBatch(bytes).updateCrc()
          const outcome = validateProducedBatch(bytes, { ...defaults, compressionType: target })
          if (outcome.errorCode !== 0) return
          const offsets = [...outcome.batch.records()].map(({ offset }) => offset)
          assert.deepEqual(
            offsets,
            offsets.map((_, index) => 1000 + index),
          )
          assert.equal(offsets.length, outcome.recordCount)
          assert.equal(outcome.batch.isCrcValid, true)
        },
      ),
      { numRuns: 3000 },
    )
  })

  test('random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (random) => {
        assert.notEqual(validateProducedBatch(random, defaults).errorCode, 0)
      }),
    )
  })
})

describe('a summary from another thread', () => {
  const records = fc.array(
    fc.record({
      timestamp: fc.oneof(fc.integer({ min: NOW - 200, max: NOW + 200 }), fc.constant(0)),
      key: fc.constantFrom(null, Buffer.from('k'), Buffer.from('key')),
      value: fc.uint8Array({ maxLength: 200, size: 'large' }),
    }),
    { minLength: 1, maxLength: 4 },
  )
  const topic = fc.record({
    isCompacted: fc.boolean(),
    timestampType: fc.constantFrom('CreateTime', 'LogAppendTime'),
    timestampBeforeMaxMs: fc.constantFrom(INT64_MAX, 100),
    timestampAfterMaxMs: fc.constantFrom(INT64_MAX, 100),
    compressionType: fc.constantFrom('producer', 'producer', 'uncompressed', 'gzip'),
    maxRecordBytes: fc.constantFrom(Infinity, 100),
  })
  const damagedAt = fc.option(fc.nat(), { freq: 2 })

  test('never changes the outcome, also for damaged batches', async () => {
    const codec = fc.constantFrom(...compressionTypes)
    await fc.assert(
      fc.property(codec, records, topic, damagedAt, (compression, sent, rules, at) => {
        const bytes = buildBatch({ compression }, sent)
        if (at !== null) bytes[at % bytes.length]! ^= 1
        const summary = summarizeBatch(bytes, 1_000_000)
        assert.deepEqual(
          validateProducedBatch(Buffer.from(bytes), { ...defaults, ...rules, summary }),
          validateProducedBatch(Buffer.from(bytes), { ...defaults, ...rules }),
        )
      }),
      { numRuns: 2000 },
    )
  })

  test('saves reading the records, unless it is of another batch', () => {
    const bytes = batch({ compression: 'gzip' })
    const summary = summarizeBatch(bytes, 1000)
    const other = summarizeBatch(batch({ compression: 'gzip' }, 4), 1000)
    bytes.fill(0, bytes.length - 10)
    assert.equal(validateProducedBatch(Buffer.from(bytes), { ...defaults, summary }).errorCode, 0)
    assert.equal(
      validateProducedBatch(bytes, { ...defaults, summary: other }).errorCode,
      errors.CORRUPT_MESSAGE.code,
    )
  })
})
