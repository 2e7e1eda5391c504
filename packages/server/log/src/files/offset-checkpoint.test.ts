import assert from 'node:assert/strict'
import { test } from 'node:test'
import { MemoryDisk } from '@samsa/sim'
import { chunksOf } from '@samsa/stdx'
import { OffsetCheckpoint, readOffsetCheckpoint } from './offset-checkpoint.ts'
import type { PartitionOffset } from './offset-checkpoint.ts'

const PATH = '/data/recovery-point-offset-checkpoint'

function directory(): MemoryDisk {
  const disk = new MemoryDisk()
  disk.makeDirectory('/data')
  return disk
}

const text = (disk: MemoryDisk): string => new TextDecoder().decode(disk.readFile(PATH))

test("the file is Kafka's, and reads back", () => {
  const disk = directory()
  const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
  checkpoint.write([
    { topic: 'words', partition: 0, offset: 12 },
    { topic: 'my-topic', partition: 11, offset: 0 },
  ])
  disk.settle()
  assert.equal(text(disk), '0\n2\nwords 0 12\nmy-topic 11 0\n')
  assert.deepEqual(
    readOffsetCheckpoint(disk, PATH),
    new Map([
      ['words-0', 12],
      ['my-topic-11', 0],
    ]),
  )
})

test('a write in steps gives the same file, and never an offset from before a truncation', () => {
  for (let truncatedAt = 0; truncatedAt <= 6; truncatedAt++) {
    const disk = directory()
    const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
    const offsets = Array.from({ length: 1200 }, (_, at) => ({
      topic: 'words',
      partition: at,
      offset: 9,
    }))
    const steps = checkpoint.writeInSteps(() => chunksOf(offsets, 500))
    for (let step = 0; steps.next().done !== true; step++) {
      if (step !== truncatedAt) continue
      offsets[0] = { topic: 'words', partition: 0, offset: 3 }
      assert.equal(checkpoint.mayExceed('words-0', 3), false)
    }
    disk.settle()
    const lines = offsets.map(({ partition, offset }) => `words ${partition} ${offset}\n`)
    assert.equal(text(disk), `0\n1200\n${lines.join('')}`, `truncated at step ${truncatedAt}`)
  }
})

test('of the writes that are requested during another one, only the newest is carried out', () => {
  const disk = directory()
  const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
  for (const offset of [1, 2, 3]) checkpoint.write([{ topic: 'words', partition: 0, offset }])
  disk.settle()
  assert.equal(text(disk), '0\n1\nwords 0 3\n')
})

test('a write that waited behind a failed one does not overwrite a later one', () => {
  const disk = directory()
  const codes: string[] = []
  const checkpoint = new OffsetCheckpoint(disk, PATH, ({ code }) => codes.push(code))
  const write = (offset: number): void =>
    checkpoint.write([{ topic: 'words', partition: 0, offset }])
  write(1)
  write(2)
  disk.volume.fault = () => (codes.length === 0 ? 'ENOMEM' : undefined)
  disk.settle()
  write(3)
  disk.settle()
  assert.deepEqual([codes, text(disk)], [['ENOMEM'], '0\n1\nwords 0 3\n'])
})

test('the last write overtakes one that is under way', () => {
  const disk = directory()
  const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
  checkpoint.write([{ topic: 'words', partition: 0, offset: 1 }])
  checkpoint.writeNow([{ topic: 'words', partition: 0, offset: 2 }])
  disk.settle()
  assert.equal(text(disk), '0\n1\nwords 0 2\n')
})

test('a damaged file is rejected with the reason, so that no wrong recovery point is used', () => {
  const disk = directory()
  for (const damaged of [
    '1\n0\n',
    '0\n2\nwords 0 12\n',
    '0\n1\nwords 12\n',
    '0\n1\nwords 0 l2\n',
    '0\n1\nwords x 12\n',
    '0\n\n',
  ]) {
    disk.writeFile(PATH, new TextEncoder().encode(damaged))
    assert.equal(typeof readOffsetCheckpoint(disk, PATH), 'string', JSON.stringify(damaged))
  }
})

test('a crash may leave the stored offset, the one being written, or the one that waits', () => {
  const disk = directory()
  const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
  /** The lowest and the highest offset that a start could read. */
  const range = (): unknown[] => {
    const offsets = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]
    return [
      offsets.findLast((offset) => !checkpoint.mayBeBelow('words-0', offset)),
      offsets.find((offset) => !checkpoint.mayExceed('words-0', offset)),
    ]
  }
  checkpoint.loaded(new Map([['words-0', 5]]))
  assert.deepEqual(range(), [5, 5])
  checkpoint.write([{ topic: 'words', partition: 0, offset: 7 }])
  assert.deepEqual(range(), [5, 7])
  checkpoint.write([{ topic: 'words', partition: 0, offset: 3 }])
  assert.deepEqual(range(), [3, 7])
  disk.settle()
  assert.deepEqual(range(), [3, 3])
})

test('the file is written again only if a topic, a partition or an offset has changed', () => {
  const first = { topic: 'words', partition: 0, offset: 1 }
  const isWrittenAgain = (offsets: PartitionOffset[]): boolean => {
    const disk = directory()
    const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
    checkpoint.write([first])
    disk.settle()
    disk.remove(PATH)
    Array.from(checkpoint.writeInSteps(() => chunksOf(offsets, 500)))
    disk.settle()
    return disk.stat(PATH) !== undefined
  }
  assert.equal(isWrittenAgain([{ ...first }]), false)
  for (const change of [{ topic: 'other' }, { partition: 1 }, { offset: 2 }])
    assert.equal(isWrittenAgain([{ ...first, ...change }]), true, JSON.stringify(change))
  assert.equal(isWrittenAgain([]), true)
})

test('a directory without logs gets a checkpoint without entries', () => {
  const disk = directory()
  new OffsetCheckpoint(disk, PATH, assert.ifError).write([])
  disk.settle()
  assert.equal(text(disk), '0\n0\n')
})

test('a closed checkpoint is not replaced, since another process may have the directory', () => {
  const disk = directory()
  const checkpoint = new OffsetCheckpoint(disk, PATH, assert.ifError)
  checkpoint.write([{ topic: 'words', partition: 0, offset: 1 }])
  checkpoint.close()
  disk.settle()
  assert.equal(disk.stat(PATH), undefined)
})
