import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from '@samsa/sim'
import * as fc from 'fast-check'
import { IndexFile } from './index-file.ts'
import { OffsetIndex } from './offset-index.ts'
import { TIME_ENTRIES, TimeIndex } from './time-index.ts'
import { TransactionIndex } from './transaction-index.ts'
import type { AbortedEntry } from './transaction-index.ts'

const BASE = 1_000_000_000_000

interface Entry {
  readonly offset: number
  readonly position: number
}

const entries: fc.Arbitrary<Entry[]> = fc
  .array(fc.tuple(fc.integer({ min: 1, max: 1000 }), fc.integer({ min: 1, max: 5000 })), {
    maxLength: 40,
    size: 'max',
  })
  .map((steps) => {
    let offset = BASE
    let position = 0
    return steps.map(([offsetStep, positionStep]) => ({
      offset: (offset += offsetStep),
      position: (position += positionStep),
    }))
  })

function indexFile(): { disk: MemoryDisk; file: IndexFile } {
  const disk = new MemoryDisk()
  disk.makeDirectory('/log')
  return { disk, file: new IndexFile(disk, { path: '/log' }, { base: '', suffix: '' }, 'index') }
}

test('offset index: look-ups, truncations and reloaded entries agree with a list', async () => {
  await fc.assert(
    fc.property(entries, fc.nat(1000), fc.nat(1000), (list, first, second) => {
      const { disk, file } = indexFile()
      const index = new OffsetIndex(file, BASE, 8 * 400)
      index.create()
      for (const { offset, position } of list) index.append(offset, position)
      const at = (share: number): number =>
        BASE + Math.floor((((list.at(-1)?.offset ?? BASE) - BASE + 2) * share) / 1000)
      const floor = (known: Entry[], offset: number): number =>
        known.findLast((entry) => entry.offset <= offset)?.position ?? 0
      assert.equal(index.floor(at(first))?.position ?? 0, floor(list, at(first)))
      // A crash before the entries were written leaves a shorter index, never a wrong one.
      const early = new OffsetIndex(file, BASE, 8 * 400)
      assert.equal(early.count, 0)
      index.writeOut()
      const cut = at(second)
      index.truncateTo(cut)
      const kept = list.filter(({ offset }) => offset < cut)
      assert.equal(index.count, kept.length)
      assert.equal(
        new OffsetIndex(file, BASE, 8 * 400).count,
        kept.length,
        'what was cut is gone from the file too',
      )
      assert.equal(index.floor(at(first))?.position ?? 0, floor(kept, at(first)))
      assert.equal(index.lastOffset, kept.at(-1)?.offset ?? BASE)
      index.trim()
      assert.equal(disk.stat('/log/index')?.sizeBytes, kept.length * 8)
      const again = new OffsetIndex(file, BASE, 8 * 400)
      assert.equal(again.floor(at(first))?.position ?? 0, floor(kept, at(first)))
      index.preallocate(8 * 400)
      assert.equal(disk.stat('/log/index')?.sizeBytes, 8 * 400)
      assert.equal(new OffsetIndex(file, BASE, 8 * 400).count, kept.length)
    }),
  )
})

test('time index: only increasing timestamps are kept; look-ups and truncations agree with a list', async () => {
  const noted = fc.array(
    fc.tuple(fc.integer({ min: -1, max: 1000 }), fc.integer({ min: 1, max: 9 })),
    { maxLength: 100 },
  )
  await fc.assert(
    fc.property(noted, fc.integer({ min: -2, max: 1001 }), fc.nat(1000), (list, when, share) => {
      const { disk, file } = indexFile()
      const index = new TimeIndex(file, BASE, 12 * 400)
      index.create()
      let offset = BASE
      const known: { timestampMs: number; offset: number }[] = []
      for (const [timestampMs, step] of list) {
        offset += step
        index.maybeAppend(timestampMs, offset)
        if (timestampMs > (known.at(-1)?.timestampMs ?? -1)) known.push({ timestampMs, offset })
      }
      const none = { timestampMs: -1, offset: BASE }
      assert.deepEqual(
        index.lookup(when),
        known.findLast((entry) => entry.timestampMs <= when) ?? none,
      )
      const cut = BASE + Math.floor(((offset - BASE + 2) * share) / 1000)
      index.truncateTo(cut)
      const kept = known.filter((entry) => entry.offset < cut)
      assert.deepEqual(index.lastEntry, kept.at(-1) ?? none)
      index.trim()
      assert.equal(disk.stat('/log/index')?.sizeBytes, kept.length * 12)
      assert.deepEqual(new TimeIndex(file, BASE, 12 * 400).lastEntry, kept.at(-1) ?? none)
      const again = new TimeIndex(file, BASE, 12 * 400)
      assert.deepEqual(
        again.lookup(when),
        kept.findLast((entry) => entry.timestampMs <= when) ?? none,
      )
    }),
  )
})

test('offset index: it is full at its size, and an entry that does not grow ends its file', () => {
  const { file } = indexFile()
  const index = new OffsetIndex(file, 0, 16)
  const full = [100, 200].map((position) => {
    index.append(5, position)
    return index.isFull
  })
  index.trim()
  assert.deepEqual(
    [full, index.floorByPosition(100)?.position, new OffsetIndex(file, 0, 16).count],
    [[false, true], 100, 1],
  )
})

test('time index: the entries end at damage or at the zeros of a preallocated file', () => {
  /** The entries are written as `timestamp:offset`. */
  const countOf = (text: string): number => {
    const { file } = indexFile()
    for (const [slot, entry] of text.split(' ').entries()) {
      const [timestampMs = 0, offset = 0] = entry.split(':').map(Number)
      const bytes = new Uint8Array(12)
      TIME_ENTRIES.write(bytes, 0, timestampMs, offset)
      file.write(bytes, slot * 12)
    }
    return new TimeIndex(file, 0, 120).count
  }
  const counts = {
    '0:0': 1,
    '0:0 0:0': 0,
    '0:0 5:1': 2,
    '5:0 0:0': 1,
    '0:3 0:0': 1,
    '5:1 5:2': 1,
    '5:1 6:1': 2,
    '5:2 6:1': 1,
  }
  for (const [text, count] of Object.entries(counts)) assert.equal(countOf(text), count, text)
})

test('time index: the last entry is read without the others, unless the file is preallocated', () => {
  const { disk, file } = indexFile()
  const index = new TimeIndex(file, BASE, 120)
  index.create()
  index.maybeAppend(7, BASE + 1)
  index.writeOut()
  let reads = 0
  const read = file.read.bind(file)
  file.read = () => {
    reads++
    return read()
  }
  for (let round = 0; round < 2; round++) {
    index.unload()
    assert.deepEqual(
      [index.lastEntry, reads, disk.openFiles.size],
      [{ timestampMs: 7, offset: BASE + 1 }, 1, 0],
    )
    index.trim()
  }
})

test('transaction index: ranges and truncations include their first offset and exclude their last', () => {
  const { file } = indexFile()
  const index = new TransactionIndex(file, true)
  for (const firstOffset of [10, 20])
    index.append({
      producerId: 1,
      firstOffset,
      lastOffset: firstOffset + 5,
      lastStableOffset: firstOffset + 6,
    })
  const collect = (from: number, to: number) => {
    const found: AbortedEntry[] = []
    return [index.collect(from, to, found), ...found.map(({ firstOffset }) => firstOffset)]
  }
  assert.deepEqual(
    [collect(15, 20), collect(16, 26), collect(0, 27)],
    [
      [true, 10],
      [true, 20],
      [false, 10, 20],
    ],
  )
  assert.deepEqual([index.isDamaged(15), index.isDamaged(16)], [false, true])
  const stored = () => new TransactionIndex(file, false).entries().length
  for (const [offset, count] of [
    [26, 2],
    [25, 1],
    [15, 0],
  ] as const) {
    index.truncateTo(offset)
    assert.equal(stored(), count)
  }
  index.append({ producerId: 1, firstOffset: 1, lastOffset: 2, lastStableOffset: 3 })
  index.reset()
  assert.equal(stored(), 0)
})

test('offset index: a truncation to the offset of the first entry removes it', () => {
  const index = new OffsetIndex(indexFile().file, 0, 16)
  index.append(5, 100)
  index.truncateTo(5)
  assert.equal(index.count, 0)
})
