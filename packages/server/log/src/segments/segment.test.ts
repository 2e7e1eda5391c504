import assert from 'node:assert/strict'
import { test } from 'node:test'
import { batchHeader, LOG_OVERHEAD, RECORD_BATCH_OVERHEAD, writeInt32 } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import * as fc from 'fast-check'
import { buildTestBatch } from '../../test/log-world.ts'
import { OpenFiles } from '../files/open-files.ts'
import { NO_QUEUE } from '../queue/queue-api.ts'
import { EarlyIndexWrites } from './early-index-writes.ts'
import { Segment } from './segment.ts'
import type { SegmentHome } from './segment.ts'

const BASE = 1000
const LIMITS = { segmentIndexBytes: 4096, indexIntervalBytes: 150 }

interface Batch {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly position: number
  readonly sizeBytes: number
  readonly timestampMs: number
}

type Step =
  | {
      readonly do: 'append'
      readonly count: number
      readonly gap: number
      readonly timestampMs: number
      readonly bytes: number
    }
  | { readonly do: 'truncate'; readonly at: number }
  | { readonly do: 'reopen' | 'rebuild' | 'unload' }

const steps: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    {
      weight: 10,
      arbitrary: fc.record({
        do: fc.constant('append' as const),
        count: fc.integer({ min: 1, max: 3 }),
        gap: fc.constantFrom(0, 0, 0, 2),
        timestampMs: fc.integer({ min: 1, max: 50 }),
        bytes: fc.integer({ min: 0, max: 120 }),
      }),
    },
    {
      weight: 1,
      arbitrary: fc.record({ do: fc.constant('truncate' as const), at: fc.nat({ max: 1000 }) }),
    },
    { weight: 1, arbitrary: fc.record({ do: fc.constantFrom('reopen', 'rebuild', 'unload') }) },
  ),
  { maxLength: 60, size: 'max' },
)

/** A segment, and the list of its batches that it must agree with. */
class Model {
  readonly disk = new MemoryDisk()
  readonly #home: SegmentHome
  segment: Segment
  batches: Batch[] = []
  nowMs = 0

  constructor() {
    this.disk.makeDirectory('/log')
    const openFiles = new OpenFiles(this.disk, 4)
    this.#home = {
      disk: this.disk,
      openFiles,
      folder: { path: '/log' },
      queue: NO_QUEUE,
      written: { total: 0 },
      earlyIndexWrites: new EarlyIndexWrites({ monotonicMs: () => this.nowMs }),
      monotonicMs: () => 0,
    }
    this.segment = Segment.create(this.#home, BASE, LIMITS, 7, 0)
  }

  get end(): number {
    return (this.batches.at(-1)?.lastOffset ?? BASE - 1) + 1
  }

  run(step: Step): void {
    switch (step.do) {
      case 'append': {
        const values = Array.from({ length: step.count }, () => 'v'.repeat(step.bytes))
        const bytes = buildTestBatch({ values, timestampMs: step.timestampMs }, 0)
        const baseOffset = this.end + step.gap
        batchHeader.setBaseOffset(bytes, 0, baseOffset)
        const position = this.segment.sizeBytes
        this.segment.append(bytes, LIMITS.indexIntervalBytes)
        const lastOffset = baseOffset + step.count - 1
        this.batches.push({
          baseOffset,
          lastOffset,
          position,
          sizeBytes: bytes.length,
          timestampMs: step.timestampMs,
        })
        return
      }
      case 'truncate': {
        const at =
          this.batches[Math.floor((step.at * this.batches.length) / 1001)]?.baseOffset ?? this.end
        const before = this.segment.sizeBytes
        const kept = this.batches.filter(({ lastOffset }) => lastOffset < at)
        const keptBytes = kept.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
        assert.equal(this.segment.truncateTo(at, 9), before - keptBytes)
        this.batches = kept
        return
      }
      case 'reopen': {
        this.segment.seal()
        const { sizeBytes } = this.segment
        this.segment.file.close()
        this.segment = new Segment(this.#home, BASE, LIMITS, {
          sizeBytes,
          createdMs: 7,
          jitterMs: 0,
          hasTransactionIndex: false,
        })
        return
      }
      case 'rebuild':
        return this.segment.rebuildIndexes()
      case 'unload':
        this.segment.writeIndexes()
        return this.segment.unloadIndexes()
    }
  }

  check(): void {
    const { segment, batches } = this
    assert.equal(
      segment.sizeBytes,
      batches.at(-1) === undefined
        ? 0
        : (batches.at(-1)?.position ?? 0) + (batches.at(-1)?.sizeBytes ?? 0),
    )
    assert.equal(segment.file.sizeOnDisk(), segment.sizeBytes)
    assert.equal(segment.nextOffset(), this.end)
    assert.equal(segment.firstTimestampMs, batches[0]?.timestampMs ?? -1)
    const largestMs = Math.max(-1, ...batches.map(({ timestampMs }) => timestampMs))
    assert.equal(segment.largest.timestampMs, largestMs)
    // The first batch with that timestamp holds it.
    const holder = batches.find(({ timestampMs }) => timestampMs === largestMs)
    if (holder !== undefined) assert.equal(segment.largest.offset, holder.lastOffset)
    for (let offset = BASE; offset <= this.end; offset++) {
      const batch = batches.find(({ lastOffset }) => lastOffset >= offset)
      const expected =
        batch === undefined ? undefined : { position: batch.position, sizeBytes: batch.sizeBytes }
      assert.deepEqual(segment.find(offset), expected, `offset ${offset}`)
      assert.equal(segment.positionOf(offset), batch?.position ?? segment.sizeBytes)
      assert.ok(segment.isWholeFrom(offset))
      const indexed = segment.indexedPosition(offset)
      assert.ok(indexed <= (batch?.position ?? segment.sizeBytes))
      assert.ok(indexed === 0 || batches.some(({ position }) => position === indexed))
    }
  }
}

test('a segment agrees with a list of its batches after truncations, restarts and rebuilt indexes', async () => {
  await fc.assert(
    fc.property(steps, (script) => {
      const model = new Model()
      for (const step of script) model.run(step)
      model.check()
    }),
  )
})

test('an index entry comes with the first batch after each interval', () => {
  const model = new Model()
  for (let count = 0; count < 12; count++)
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: count + 1, bytes: 0 })
  const size = model.batches[0]?.sizeBytes ?? 0
  // The interval is 150 bytes: passed by three batches of 68.
  assert.ok(size * 2 < 150 && size * 3 > 150, `${size} bytes`)
  assert.deepEqual(
    [BASE + 2, BASE + 3, BASE + 5, BASE + 6, BASE + 11].map(
      (offset) => model.segment.indexedPosition(offset) / size,
    ),
    [0, 3, 3, 6, 9],
  )
})

test('an index entry that points to another batch is not used', () => {
  const model = new Model()
  for (let count = 0; count < 6; count++)
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 120 })
  model.run({ do: 'reopen' })
  const index = model.disk.open(`/log/${'1000'.padStart(20, '0')}.index`)
  const position = new Uint8Array(4)
  writeInt32(position, 0, model.batches[4]?.position ?? 0)
  // The first entry is the second batch's.
  index.write([position], 4)
  index.close()
  model.check()
})

test('the index files of a sealed segment hold every entry', () => {
  const model = new Model()
  for (let count = 0; count < 95; count++)
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: count + 1, bytes: 0 })
  const indexed = (): number[] =>
    model.batches.map(({ baseOffset }) => model.segment.indexedPosition(baseOffset))
  const before = indexed()
  model.run({ do: 'reopen' })
  assert.deepEqual(indexed(), before)
})

test('early writes of the indexes stop after a burst, and come back with time', () => {
  const model = new Model()
  const { offsetIndex } = model.segment
  // Each batch but the first gets an entry.
  const append = (): void =>
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 200 })
  for (let count = 0; count < 10; count++) append()
  assert.deepEqual([offsetIndex.count, offsetIndex.unwrittenCount], [9, 0])
  for (let count = 0; count < 300; count++) {
    append()
    model.segment.writeIndexesEarly()
  }
  assert.deepEqual([offsetIndex.count, offsetIndex.unwrittenCount], [309, 109])
  model.nowMs += 500
  append()
  assert.equal(offsetIndex.unwrittenCount, 0)
})

test('a page of index entries is written also while early writes are not', () => {
  const model = new Model()
  const { offsetIndex } = model.segment
  let mostUnwritten = 0
  for (let count = 0; count < 1000; count++) {
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 200 })
    model.segment.writeIndexesEarly()
    mostUnwritten = Math.max(mostUnwritten, offsetIndex.unwrittenCount)
  }
  assert.equal(mostUnwritten, 511)
})

test('the indexes of a sealed segment that are rebuilt are in its files', () => {
  const model = new Model()
  // Equal timestamps: only the offset index has more than one entry.
  for (let count = 0; count < 95; count++)
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 0 })
  model.run({ do: 'reopen' })
  const indexBytes = (): number | undefined =>
    model.disk.stat(`/log/${'1000'.padStart(20, '0')}.index`)?.sizeBytes
  const before = indexBytes()
  model.run({ do: 'rebuild' })
  assert.equal(indexBytes(), before)
})

test('a batch whose records were all cleaned counts, also as the last one', () => {
  const model = new Model()
  const empty = buildTestBatch({ values: ['cleaned'] }, 0).slice(0, RECORD_BATCH_OVERHEAD)
  writeInt32(empty, 8, RECORD_BATCH_OVERHEAD - LOG_OVERHEAD)
  batchHeader.setBaseOffset(empty, 0, BASE)
  model.segment.append(empty, LIMITS.indexIntervalBytes)
  assert.equal(model.segment.nextOffset(), BASE + 1)
})

test('the age of a segment counts from its first timestamp, or without one from when it became empty', () => {
  const { segment } = new Model()
  const append = (timestampMs: number): void => {
    const bytes = buildTestBatch({ values: ['value'] }, timestampMs)
    batchHeader.setBaseOffset(bytes, 0, BASE)
    segment.append(bytes, LIMITS.indexIntervalBytes)
  }
  append(0)
  assert.equal(segment.ageMs(500, 30), 30)
  segment.truncateTo(BASE, 400)
  assert.equal(segment.ageMs(500, 30), 100)
  assert.deepEqual(
    [segment.canHold(BASE + 2 ** 31 - 1), segment.canHold(BASE + 2 ** 31)],
    [true, false],
  )
})

test('index entries reach the file while the segment is active, and look-ups write nothing', () => {
  const model = new Model()
  for (let count = 0; count < 95; count++)
    model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 0 })
  assert.ok(model.segment.offsetIndex.unwrittenCount < 4)
  model.run({ do: 'reopen' })
  model.segment.indexedPosition(BASE + 50)
  model.segment.writeIndexes()
  model.segment.finish()
  assert.equal(model.segment.indexesDirty, false)
  model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 0 })
  assert.equal(model.segment.offsetIndex.file.read().length, LIMITS.segmentIndexBytes)
})

test('a rebuild discards wrong entries of the time index and wrong cached positions', () => {
  const model = new Model()
  model.run({ do: 'append', count: 1, gap: 0, timestampMs: 1, bytes: 0 })
  const { segment } = model
  for (const rebuild of [() => segment.rebuildIndexes(), () => segment.resetForRecovery()]) {
    segment.timeIndex.maybeAppend(999, BASE)
    segment.writeIndexes()
    segment.recent.add(BASE + 9, 5)
    rebuild()
    assert.equal(segment.recent.positionOf(BASE + 9), -1)
    assert.deepEqual([segment.timeIndex.count, segment.timeIndex.file.read().length], [0, 0])
  }
})
