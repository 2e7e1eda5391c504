import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import type { RecordsSlice } from '../index.ts'
import { LogWorld } from '../../test/log-world.ts'

function readRecords(world: LogWorld): RecordsSlice {
  const read = world.log.read(0, 1_000_000, { isolation: 'logEnd', minOneMessage: true })
  assert.ok('records' in read)
  return read.records
}

/** As the thread pool reads them. */
function readCold(
  world: LogWorld,
  records: RecordsSlice,
): { bytes: Uint8Array; count: number | undefined } {
  const bytes = new Uint8Array(records.sizeBytes)
  let count: number | undefined
  records.readCold(bytes, 0, (read) => (count = read))
  assert.equal(count, undefined)
  world.disk.settle()
  return { bytes, count }
}

test('records are read in the background until reads have shown that they are cached', () => {
  const world = new LogWorld()
  world.append({ values: ['value'] })
  const written = readRecords(world).bytes()
  assert.equal(readRecords(world).hot, true)
  assert.ok(world.log.close())
  world.open(true, 1)
  assert.equal(readRecords(world).hot, false)
  for (let reads = 0; !readRecords(world).hot; reads++) {
    assert.ok(reads < 100, 'fast reads teach nothing')
    assert.deepEqual(readCold(world, readRecords(world)), { bytes: written, count: written.length })
  }
  world.log.close()
  assert.equal(world.disk.openFiles.size, 0)
})

test('a retained slice can be read after its segment was deleted, and holds its file no longer than that', () => {
  const world = new LogWorld({ segmentBytes: 150 })
  for (let count = 0; count < 3; count++) world.append({ values: ['value'.repeat(10)] })
  const records = readRecords(world)
  const written = records.bytes()
  const letGo = records.retain()
  world.log.updateHighWatermark(3)
  assert.equal(world.log.deleteRecordsBefore(3), 3)
  assert.equal(world.log.deleteOldSegments(world.clock.timeMs), 2)
  world.clock.advance(world.config.fileDeleteDelayMs)
  assert.equal(world.disk.stat(`${world.path}/00000000000000000000.log.deleted`), undefined)
  assert.deepEqual(records.bytes(), written)
  letGo()
  letGo()
  assert.ok(world.log.close())
  world.disk.settle()
  assert.equal(world.disk.openFiles.size, 0)
})

test('a slice names its range of the file, unless it is empty', () => {
  const world = new LogWorld()
  assert.equal(readRecords(world).fileRange(), undefined)
  world.append({ values: ['value'] })
  const records = readRecords(world)
  assert.partialDeepStrictEqual(records.fileRange(), {
    position: 0,
    byteLength: records.bytes().length,
  })
})

test('a read that stalls makes its segment cold, unless the system reports what is cached', () => {
  const world = new LogWorld()
  const report = (isCached: boolean): void => {
    for (const file of world.disk.openFiles) Object.assign(file, { isCached: () => isCached })
  }
  world.append({ values: ['value'] })
  world.volume.fault = () => void (world.clock.timeMs += 10)
  readRecords(world).bytes()
  assert.equal(readRecords(world).hot, false)
  report(true)
  assert.equal(readRecords(world).hot, true)
  world.append({ values: ['v'.repeat(70_000)] })
  report(false)
  assert.equal(readRecords(world).hot, false)
})

test('a read in the background that cannot start reports the failure and holds no file', () => {
  const world = new LogWorld()
  world.append({ values: ['value'] })
  const records = readRecords(world)
  const fail = (): never => {
    throw new DiskError('EIO', world.path, 'cannot read')
  }
  for (const file of world.disk.openFiles) Object.assign(file, { readCold: fail })
  const counts: number[] = []
  records.readCold(new Uint8Array(records.sizeBytes), 0, (count) => counts.push(count))
  assert.deepEqual([counts, world.log.isOffline, world.disk.openFiles.size], [[-1], true, 0])
})
