import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogWorld, readFiles, WorstCase } from '../../test/log-world.ts'
import { FIRST } from '../../test/replica.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import { StoredLog } from './stored-log.ts'

function appendTo(world: LogWorld, endOffset: number): void {
  while (world.log.logEndOffset < endOffset)
    assert.equal(world.append({ values: ['value'] }).errorCode, 0)
}

test('a flush that began before a truncation does not cover later appends', () => {
  const world = new LogWorld()
  const results: unknown[] = []
  const ask = (offset: number): void =>
    world.log.whenFlushed(offset, (durable) =>
      results.push({ offset, durable, recoveryPoint: world.log.recoveryPoint }),
    )
  appendTo(world, 3)
  ask(3)
  world.log.truncateTo(1)
  appendTo(world, 5)
  ask(2)
  world.disk.settle()
  // The first flush would have moved the recovery point to 3.
  assert.deepEqual(results, [
    { offset: 3, durable: false, recoveryPoint: 0 },
    { offset: 2, durable: true, recoveryPoint: 5 },
  ])
})

test('a wait for durable records ends at once, and a synchronous flush serves waiters', () => {
  const world = new LogWorld()
  const results: boolean[] = []
  appendTo(world, 1)
  world.log.whenFlushed(1, (durable) => results.push(durable))
  world.log.flushNow()
  assert.deepEqual(results, [true])
  world.log.whenFlushed(1, (durable) => results.push(durable))
  assert.deepEqual(results, [true, true])
})

test('once the names and epochs are durable, a flush syncs only the batches', () => {
  const world = new LogWorld()
  const synced: string[] = []
  const flush = (): void => {
    world.log.flush()
    world.disk.settle()
  }
  appendTo(world, 1)
  flush()
  world.volume.fault = (action, path) => void (action.startsWith('sync') && synced.push(path))
  appendTo(world, 2)
  flush()
  appendTo(world, 3)
  world.log.flushNow()
  assert.deepEqual(synced, [`${FIRST}.log`, `${FIRST}.log`])
})

test('a flush writes the index entries that were waiting in memory', () => {
  const world = new LogWorld({ indexIntervalBytes: 1 })
  for (const lastOffset of [40, 41]) {
    appendTo(world, lastOffset + 1)
    world.log.flush()
    world.disk.settle()
    const index = Buffer.from(world.disk.readFile(`${FIRST}.index`))
    // Every batch but the first has an entry of 8 bytes, which begins with its offset.
    assert.equal(index.readInt32BE((lastOffset - 1) * 8), lastOffset)
  }
})

test('a flush fails if it cannot remove the note of an unflushed end', () => {
  const world = new LogWorld({ cleanupPolicy: ['compact'] })
  const results: boolean[] = []
  world.append({ keys: ['key'], values: ['value'] })
  world.log.roll(0)
  world.volume.fault = (action) => (action === 'remove' ? 'EIO' : undefined)
  world.log.flush((durable) => results.push(durable))
  world.disk.settle()
  assert.deepEqual([results, world.log.isOffline], [[false], true])
})

test('the name of the first segment is durable before a second one gets records', () => {
  const world = new LogWorld()
  appendTo(world, 1)
  world.log.roll(0)
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.ok(world.disk.stat(`${FIRST}.log`))
})

test('a store is told of each flush', () => {
  const world = new StoreWorld(['/data'])
  const log = world.create('words', 0, TOPIC_ID)
  append(world, log, 'value')
  log.flush()
  world.pass(0)
  assert.equal(world.flushes, 1)
})

test('the flush of a clean stop covers the snapshot, also if the records are durable', () => {
  const world = new LogWorld()
  const { log } = world
  assert.ok(log instanceof StoredLog)
  const events: string[] = []
  appendTo(world, 1)
  log.flushNow()
  log.observer = { changed: () => void events.push('offline') }
  log.settle()
  log.flush(() => events.push('flushed'))
  world.disk.settle()
  world.clock.advance(1)
  log.flush(() => events.push('nothing left'))
  assert.ok(log.lastFlushMs < world.clock.timeMs, 'the second request needs no flush')
  assert.deepEqual(events, ['offline', 'flushed', 'nothing left'])
  const files = readFiles(world.disk, world.path)
  world.crash((volume) => volume.losePower(new WorstCase()))
  assert.deepEqual(readFiles(world.disk, world.path), files)
})
