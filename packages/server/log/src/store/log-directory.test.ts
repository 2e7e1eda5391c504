import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { errorCodes } from '@samsa/protocol'
import { WorstCase } from '../../test/log-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'

const DIRECTORY_ID = 'directorydirectorydiAA'

test('a directory that the store has made survives a loss of power', () => {
  const world = new StoreWorld(['/a'])
  world.losePower(new WorstCase())
  assert.equal(world.disk.stat('/a')?.isDirectory, true)
})

test('a stop is clean from its end until the next start, also over a loss of power', () => {
  const world = new StoreWorld(['/a'])
  world.close(7)
  const marks = [0, 1].map(() => {
    world.losePower(new WorstCase())
    const [directory] = world.open().directories
    return [directory?.wasCleanShutdown, directory?.previousBrokerEpoch]
  })
  assert.deepEqual(marks, [
    [true, 7],
    [false, -1],
  ])
})

test('a log that is created again gets none of the three checkpoints of the deleted one', () => {
  const world = new StoreWorld(['/a'])
  const old = world.create('words', 0, TOPIC_ID)
  for (const value of ['one', 'two']) append(world, old, value)
  old.deleteRecordsBefore(1)
  world.close(1)
  world.open().deleteLog('words', 0)
  world.create('words', 0, TOPIC_ID)
  world.losePower(new WorstCase())
  assert.deepEqual(
    ['log-start', 'recovery-point', 'replication'].map((name) =>
      world.text(`/a/${name}-offset-checkpoint`),
    ),
    ['0\n0\n', '0\n1\nwords 0 0\n', '0\n1\nwords 0 0\n'],
  )
})

test('a new log flushes nothing if no checkpoint has a higher offset for it', () => {
  const world = new StoreWorld(['/a'])
  world.volume.fault = (action) => (action.startsWith('sync') ? 'EIO' : undefined)
  world.create('words', 0, TOPIC_ID)
  assert.deepEqual(world.failures, [])
})

test('the start of a tiered log is durable before retention deletes uncopied segments', () => {
  const world = new StoreWorld(['/a', '/b'], {
    remoteStorageEnable: true,
    remoteLogCopyDisable: true,
    retentionMs: 5,
  })
  const [log] = [0, 1].map((partition) => world.create('words', partition, TOPIC_ID))
  assert.ok(log)
  append(world, log, 'old')
  world.pass(20)
  log.deleteOldSegments(world.clock.timeMs)
  world.losePower(new WorstCase())
  assert.equal(world.text('/a/log-start-offset-checkpoint'), '0\n1\nwords 0 1\n')
})

test("the cleaner's checkpoint loses deleted partitions, and a clean stop completes it", () => {
  const world = new StoreWorld(['/a'], { cleanupPolicy: ['compact'] })
  const path = '/a/cleaner-offset-checkpoint'
  for (const partition of [0, 1, 2]) world.create('my-words', partition, TOPIC_ID)
  world.close(1)
  world.disk.writeFile(path, Buffer.from('0\n3\nmy-words 0 0\nmy-words 1 0\ngone 0 9\n'))
  const store = world.open()
  // The write in the background fails.
  world.volume.fault = (action, file) =>
    action === 'open' && file === `${path}.tmp` ? 'ENOMEM' : undefined
  store.deleteLog('my-words', 0)
  world.volume.fault = undefined
  world.close(2)
  assert.equal(world.text(path), '0\n1\nmy-words 1 0\n')
})

test('a checkpoint that cannot be read is reported, and its logs are loaded without it', () => {
  const world = new StoreWorld(['/a'])
  append(world, world.create('words', 0, TOPIC_ID), 'kept')
  world.close(1)
  world.disk.writeFile('/a/replication-offset-checkpoint', Buffer.from('0\n2\nwords 0 1\n'))
  const log = world.open().log('words', 0)
  assert.deepEqual([log?.highWatermark, log?.logEndOffset], [0, 1])
  assert.match(world.logger.lines.join(), /Ignoring a checkpoint.*replication-offset/)
})

test('an offline directory has no usage, takes no log, and keeps deleted ones', () => {
  const world = new StoreWorld(['/a', '/b'])
  world.close(1)
  world.disk.writeFile('/a/meta.properties', Buffer.from(`version=1\ndirectory.id=${DIRECTORY_ID}`))
  const store = world.open()
  const [a] = store.directories
  assert.ok(a)
  world.create('words', 0, TOPIC_ID)
  assert.equal(store.usage(a)?.totalBytes, world.disk.space('/a').totalBytes)
  store.fail('/a', new DiskError('EIO', '/a', 'broken'))
  assert.deepEqual([store.usage(a), world.failures], [undefined, ['/a EIO']])
  const options = { topicId: TOPIC_ID, config: world.config, directoryId: DIRECTORY_ID }
  const created = store.createLog('words', 1, options)
  assert.equal('errorCode' in created && created.errorCode, errorCodes.KAFKA_STORAGE_ERROR)
  store.deleteLog('words', 0)
  world.pass(60_000)
  assert.deepEqual(world.folders('/a'), ['words-0'])
})

test('a stop syncs the volume of a directory at once from 64 logs on', () => {
  const syncsVolume = (logCount: number): boolean => {
    const world = new StoreWorld(['/a'])
    for (let partition = 0; partition < logCount; partition++)
      world.create('words', partition, TOPIC_ID)
    const calls = new Set<string>()
    world.volume.fault = (action, path) => void calls.add(`${action} ${path}`)
    world.close(1)
    return calls.has('sync /a')
  }
  assert.deepEqual([63, 64].map(syncsVolume), [false, true])
})

test('a checkpoint that is under way is not put in place after the lock is released', () => {
  const world = new StoreWorld(['/a', '/b'])
  world.store.checkpoint()
  world.store.fail('/a', new DiskError('EIO', '/a', 'broken'))
  world.store.close(1, () => {})
  world.pass(1)
  assert.equal(world.volume.locks.size, 0)
  assert.equal(world.disk.stat('/a/replication-offset-checkpoint'), undefined)
})
