import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Prng } from '@samsa/stdx'
import { SegmentWorld } from '../../test/segment-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import type { PartitionLog } from '../index.ts'

function logStartingAt6(world: StoreWorld): PartitionLog {
  const log = world.create('words', 0, TOPIC_ID)
  for (let count = 0; count < 10; count++) append(world, log, 'old')
  assert.equal(log.deleteRecordsBefore(6), 6)
  log.flushNow()
  return log
}

test('records that follow a truncation below the marked start survive a loss of power', () => {
  for (let seed = 1; seed <= 10; seed++) {
    const world = new StoreWorld(['/a'])
    const log = logStartingAt6(world)
    if (seed % 2 === 0) log.truncateTo(3)
    else log.truncateFullyAndStartAt(3)
    for (let count = 0; count < 5; count++) append(world, log, 'new')
    log.flushNow()
    world.losePower(new Prng(seed))
    const loaded = world.open().log('words', 0)
    assert.deepEqual([loaded?.logStartOffset, loaded?.logEndOffset], [3, 8])
  }
})

test('after a clean stop the checkpoint corrects a mark that another broker has ignored', () => {
  const world = new StoreWorld(['/a'])
  logStartingAt6(world)
  world.close(1)
  const checkpoint = new TextEncoder().encode('0\n1\nwords 0 2\n')
  world.disk.writeFile('/a/log-start-offset-checkpoint', checkpoint)
  assert.equal(world.open().log('words', 0)?.logStartOffset, 2)
  world.kill()
  assert.equal(world.open().log('words', 0)?.logStartOffset, 2)
})

test('of several marks the highest counts, and the others are removed', () => {
  const world = new SegmentWorld()
  for (const offset of ['04', '10', '07'])
    world.disk.writeFile(`/log/${offset.padStart(20, '0')}.start`, new Uint8Array(0))
  assert.equal(world.log.startMark.load(world.disk.list('/log')), 10)
  assert.deepEqual(world.names('.start'), ['10'])
})

test('a lowered mark survives a loss of power, and one that is low enough needs no disk', () => {
  const world = new SegmentWorld()
  const { startMark } = world.log
  startMark.moveTo(6)
  world.disk.syncDirectory('/log')
  startMark.lowerTo(3)
  const disk = world.losePower()
  // The old disk rejects every call now.
  for (const offset of [3, 4]) startMark.lowerTo(offset)
  assert.deepEqual(world.names('.start', disk), ['3'])
})
