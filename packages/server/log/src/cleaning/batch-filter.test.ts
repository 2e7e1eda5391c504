import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildBatch, buildEndTxnMarker, RecordBatch } from '@samsa/protocol'
import * as fc from 'fast-check'
import { BatchFilter } from './batch-filter.ts'
import type { BatchFilterOptions } from './batch-filter.ts'
import { OffsetMap } from './offset-map.ts'
import { NO_TRANSACTIONS, TransactionFilter } from './transaction-filter.ts'

const SLOTS = 64

function filterOver(
  keys: readonly (readonly [number, number])[],
  latestOffset: number,
  maxWholeBytes: number,
  more: Partial<BatchFilterOptions> = {},
): BatchFilter {
  const map = new OffsetMap({
    table: new SharedArrayBuffer(SLOTS * 24),
    slots: SLOTS,
    entries: 0,
    latestOffset,
    marks: undefined,
  })
  for (const [key, offset] of keys) map.put(Buffer.from(`k${key}`), 0, 2, offset)
  map.settle()
  return new BatchFilter({
    map,
    transactions: new TransactionFilter(NO_TRANSACTIONS),
    lastOfProducers: new Map(),
    nowMs: 1000,
    deleteRetentionMs: 10,
    roundEndOffset: 1000,
    maxWholeBytes,
    ...more,
  })
}

test('a batch that is read piece by piece is cleaned like any other', async () => {
  const record = fc.record({
    key: fc.option(fc.nat(5), { nil: null, freq: 20 }),
    isTombstone: fc.nat(9).map((value) => value === 0),
  })
  await fc.assert(
    fc.property(
      fc.array(record, { minLength: 1, maxLength: 6 }),
      fc.array(fc.tuple(fc.nat(5), fc.nat(9)), { maxLength: 4 }),
      fc.nat(9),
      (records, keys, latestOffset) => {
        const bytes = buildBatch(
          { compression: 'gzip', baseOffset: 0 },
          records.map(({ key, isTombstone }, index) => ({
            timestamp: index,
            key: key === null ? null : Buffer.from(`k${key}`),
            value: isTombstone ? null : Buffer.from('value'),
          })),
        )
        const whole = filterOver(keys, latestOffset, 1e6)
        const pieces = filterOver(keys, latestOffset, 1)
        assert.deepEqual(pieces.filter(bytes, 0), whole.filter(bytes, 0))
        assert.deepEqual(
          [pieces.messagesRead, pieces.messagesWritten],
          [whole.messagesRead, whole.messagesWritten],
        )
      },
    ),
  )
})

function encodeBatch(...records: (readonly [key: string | null, value: string | null])[]): Buffer {
  const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text))
  return buildBatch(
    { compression: 'gzip', baseOffset: 0 },
    records.map(([key, value], timestamp) => ({
      timestamp,
      key: bytesOf(key),
      value: bytesOf(value),
    })),
  )
}

function rebuilt(result: ReturnType<BatchFilter['filter']>): Buffer {
  assert.ok(result instanceof Uint8Array)
  return Buffer.from(result)
}

for (const [how, maxWholeBytes] of [
  ['whole', 1e6],
  ['in pieces', 1],
] as const) {
  test(`read ${how}: empty keys and values stay, and records without a key are removed`, () => {
    const filter = filterOver([], 0, maxWholeBytes)
    assert.equal(filter.filter(encodeBatch(['', '']), 0), 'same')
    assert.equal(filter.filter(encodeBatch([null, 'value']), 0), undefined)
  })

  test(`read ${how}: a tombstone stays until its delete horizon`, () => {
    const marked = rebuilt(filterOver([], 0, maxWholeBytes).filter(encodeBatch(['k0', null]), 0))
    assert.deepEqual(
      [1009, 1010].map((nowMs) => filterOver([], 0, maxWholeBytes, { nowMs }).filter(marked, 0)),
      ['same', undefined],
    )
  })
}

test('a batch of thousands of records keeps the offsets and timestamps of those that stay', () => {
  const offsets = Array.from({ length: 3000 }, (_, offset) => offset)
  const bytes = encodeBatch(...offsets.map((offset) => [`k${offset % 2}`, 'value'] as const))
  const batch = new RecordBatch(rebuilt(filterOver([[1, 5000]], 5000, 1e6).filter(bytes, 0)))
  assert.deepEqual(
    Array.from(batch.records(), ({ offset, timestamp }) => [offset, timestamp]),
    offsets.filter((offset) => offset % 2 === 0).map((offset) => [offset, offset]),
  )
})

test('the expired marker of a producer without data stays as an empty batch only in its current epoch', () => {
  const marker = Buffer.from(
    buildEndTxnMarker({
      type: 'ABORT',
      producerId: 0,
      producerEpoch: 3,
      coordinatorEpoch: 0,
      timestampMs: 0,
    }),
  )
  const marked = rebuilt(filterOver([], 0, 1e6).filter(marker, 0))
  const filtered = (producerEpoch: number) =>
    filterOver([], 0, 1e6, {
      nowMs: 2000,
      lastOfProducers: new Map([[0, { lastDataOffset: -1, producerEpoch }]]),
    }).filter(marked, 0)
  assert.deepEqual([new RecordBatch(rebuilt(filtered(3))).recordCount, filtered(4)], [0, undefined])
})

test('a batch of which only the header stays keeps its largest timestamp', () => {
  const bytes = encodeBatch(['k0', 'old'], ['k0', 'old'], ['k0', 'old'])
  const filter = filterOver([[0, 9]], 9, 1e6, { roundEndOffset: 3 })
  const { recordCount, maxTimestamp } = new RecordBatch(rebuilt(filter.filter(bytes, 0)))
  assert.deepEqual([recordCount, maxTimestamp], [0, 2])
})
