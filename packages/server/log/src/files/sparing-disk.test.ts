import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { MemoryDisk } from '@samsa/sim'
import { SegmentFile } from '../segments/segment-file.ts'
import { OpenFiles } from './open-files.ts'
import { sparingDisk } from './sparing-disk.ts'

test('if descriptors run out, idle files are closed and the limit is lowered', () => {
  const disk = new MemoryDisk()
  disk.makeDirectory('/d')
  const files = new OpenFiles(disk, 1000)
  const spare = sparingDisk(disk, files)
  disk.volume.fault = (action) => (action === 'open' && files.count >= 40 ? 'EMFILE' : undefined)
  const segments = Array.from(
    { length: 100 },
    (_, i) => new SegmentFile(disk, files, { path: '/d' }, { base: `${i}`, suffix: '' }),
  )
  for (const [i, segment] of segments.entries()) {
    segment.get().write([Buffer.from([i])], 0)
    spare.open('/d/index', { create: true }).close()
  }
  assert.ok(files.count < 40)
  for (const [i, segment] of segments.entries()) {
    const byte = new Uint8Array(1)
    segment.get().read(byte, 0, 1, 0)
    assert.equal(byte[0], i)
  }
  // No file can be closed: the error is passed on.
  for (const segment of segments) segment.close()
  disk.volume.fault = () => 'EMFILE'
  assert.throws(
    () => spare.open('/d/index'),
    (error) => error instanceof DiskError && error.code === 'EMFILE',
  )
})

test('no more files are open than the limit allows, and at most 32 are synced at a time', () => {
  const disk = new MemoryDisk()
  disk.makeDirectory('/d')
  const files = new OpenFiles(disk, 3)
  const counts = [0, 1, 2, 3, 4].map((base) => {
    new SegmentFile(disk, files, { path: '/d' }, { base: `${base}`, suffix: '' }).get()
    return disk.openFiles.size
  })
  assert.deepEqual(counts, [1, 2, 3, 3, 3])
  let started = 0
  for (let sync = 0; sync < 40; sync++) files.whenSyncing('/data', () => started++)
  assert.equal(started, 32)
})

test('a sync frees its place when it succeeds, fails or finds its file closed', () => {
  for (const fate of ['succeeds', 'fails', 'closed']) {
    const disk = new MemoryDisk()
    disk.makeDirectory('/d')
    const file = new SegmentFile(
      disk,
      new OpenFiles(disk, 3),
      { path: '/d' },
      { base: '0', suffix: '' },
    )
    if (fate === 'fails') disk.volume.fault = () => 'ENOMEM'
    if (fate === 'closed') file.close()
    let ended = 0
    for (let sync = 0; sync < 40; sync++) file.sync(() => ended++)
    disk.settle()
    assert.equal(ended, 40, fate)
  }
})

test('a disk that cannot look for names in another case has none', () => {
  const disk = new MemoryDisk()
  assert.equal(sparingDisk(disk, new OpenFiles(disk, 3)).hasOtherCase?.('/words-0'), false)
})
