import assert from 'node:assert/strict'
import { test } from 'node:test'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'

test('a start logs its progress when more than a second has passed since the last line', () => {
  const world = new StoreWorld(['/a'], {}, { recoveryThreadsPerDirectory: 1 })
  for (const partition of [0, 1, 2, 3, 4]) world.create('words', partition, TOPIC_ID)
  world.close(1)
  world.open({
    configFor: () => {
      world.clock.timeMs += 500
      return world.config
    },
  })
  assert.deepEqual(
    world.logger.lines.filter((line) => line.includes('Loaded logs')),
    ['INFO Loaded logs {"loaded":3,"total":5}'],
  )
})

test("a start loads neither the metadata log nor a file that has a partition's name", () => {
  const world = new StoreWorld(['/a'])
  world.close(1)
  world.disk.makeDirectory('/a/__cluster_metadata-0')
  world.disk.writeFile('/a/words-0', new Uint8Array(0))
  assert.deepEqual([world.open().logCount, world.failures], [0, []])
})

test('a log whose file has lost the topic id gets it from the metadata, and keeps it', () => {
  const world = new StoreWorld(['/a'])
  world.create('words', 0, TOPIC_ID)
  world.close(1)
  world.disk.writeFile('/a/words-0/partition.metadata', new Uint8Array(0))
  assert.equal(world.open({ topicIdOf: () => TOPIC_ID }).log('words', 0)?.topicId, TOPIC_ID)
  world.close(2)
  assert.equal(world.open().log('words', 0)?.topicId, TOPIC_ID)
})

test('the second copy of a partition is set aside also while a worker recovers the first', () => {
  const world = new StoreWorld(['/a', '/b'])
  append(world, world.create('words', 0, TOPIC_ID), 'long'.repeat(20_000))
  world.disk.makeDirectory('/b/words-0')
  world.kill()
  assert.equal(world.open().log('words', 0)?.logEndOffset, 1)
  assert.match(world.folders('/b').join(), /^words-0\.\w+-stray$/)
})

test('a stop during a start ends the loading', () => {
  const world = new StoreWorld(['/a'])
  world.create('words', 0, TOPIC_ID)
  world.kill()
  world.store = world.openSecond()
  world.store.load({ configFor: () => world.config }, () => assert.fail('the loading continued'))
  world.clock.advanceOne()
  world.close(1)
  assert.equal(world.store.logCount, 0)
})
