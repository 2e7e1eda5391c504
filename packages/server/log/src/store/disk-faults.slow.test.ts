import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import { errorCodes } from '@samsa/protocol'
import { LogWorld, WorstCase } from '../../test/log-world.ts'
import { append, StoreWorld, TOPIC_ID } from '../../test/store-world.ts'
import { adviceOn, readMetaProperties } from '../files/meta-properties.ts'
import { openPartitionLog } from '../index.ts'
import type { PartitionLog } from '../index.ts'

const READ_ALL = { isolation: 'logEnd', minOneMessage: true } as const
const LIMITS = {
  dedupeBufferBytes: 10_000,
  loadFactor: 0.9,
  ioBufferBytes: 300,
  sliceBytes: 1000,
  pace: () => 0,
}

/** Each calls `ended` when it has succeeded or failed. */
const OPERATIONS: Record<
  string,
  (world: StoreWorld, log: PartitionLog, ended: (result?: unknown) => void) => void
> = {
  'an append in a new epoch': (world, log, ended) => ended(append(world, log, 'next', 2)),
  'a flush': (_world, log, ended) => log.flush(ended),
  'a flush at once': (_world, log, ended) => ended(log.flushNow()),
  'a truncation': (_world, log, ended) => ended(log.truncateTo(1)),
  'a new start': (_world, log, ended) => {
    log.truncateFullyAndStartAt(100)
    ended()
  },
  'a read': (_world, log, ended) => {
    const read = log.read(0, 1000, READ_ALL)
    if (!('records' in read) || read.records.bytes().length === 0) ended()
    else read.records.readCold(new Uint8Array(1000), 0, ended)
  },
  retention: (world, log, ended) => {
    log.deleteRecordsBefore(2)
    ended(log.deleteOldSegments(world.clock.timeMs))
  },
  cleaning: (world, log, ended) => {
    if (world.store.compaction.clean(log, LIMITS, world.clock.timeMs, ended) === undefined) ended()
  },
  'a deletion': (world, _log, ended) => ended(world.store.deleteLog('words', 0)),
  'a clean stop': (world, _log, ended) => world.store.close(1, ended),
}

/** These cannot be undone halfway. */
const FINAL_OPERATIONS = ['a truncation', 'a new start', 'retention', 'cleaning', 'a deletion']

function prepared(): { world: StoreWorld; log: PartitionLog } {
  const world = new StoreWorld(['/a'], {
    fileDeleteDelayMs: 1,
    cleanupPolicy: ['compact', 'delete'],
  })
  const log = world.create('words', 0, TOPIC_ID)
  for (const epoch of [0, 1]) {
    append(world, log, 'sealed', epoch)
    log.roll(world.clock.timeMs)
  }
  append(world, log, 'active', 1)
  world.pass(20)
  return { world, log }
}

/** Fails one call of the disk. Returns a function that names the call, once it has happened. */
function failCall(world: StoreWorld, index: number, code: string): () => string | undefined {
  let calls = 0
  let failed: string | undefined
  world.volume.fault = (action, path) => {
    if (!path.startsWith('/a') || calls++ !== index) return undefined
    failed = `${action} ${path}`
    return code
  }
  return () => failed
}

for (const [name, run] of Object.entries(OPERATIONS)) {
  test(`${name} ends whichever call of the disk fails, and only a real fault takes the directory offline`, () => {
    for (const code of ['EIO', 'ENOMEM']) {
      for (let index = 0; ; index++) {
        const { world, log } = prepared()
        const failed = failCall(world, index, code)
        let ends = 0
        run(world, log, () => ends++)
        for (let turn = 0; turn < 30; turn++) world.pass(1)
        assert.equal(ends, 1, `${code} ${failed()}`)
        if (failed() === undefined) break
        // Only a restart repairs an incomplete change.
        const isIncomplete = world.logger.lines.some((line) => line.includes('is incomplete'))
        assert.ok(!isIncomplete || FINAL_OPERATIONS.includes(name))
        assert.deepEqual(
          world.failures,
          code === 'EIO' || isIncomplete ? ['/a EIO'] : [],
          `${code} ${failed()}`,
        )
        if (code === 'EIO')
          assert.equal(log.read(0, 1000, READ_ALL).errorCode, errorCodes.KAFKA_STORAGE_ERROR)
      }
    }
  })
}

test('after a temporary fault only the next flush syncs the folder again', () => {
  const world = new StoreWorld(['/a'])
  const log = world.create('words', 0, TOPIC_ID)
  const syncsOfFlush = (code?: string): number => {
    let syncs = 0
    world.volume.fault = (action, path) => {
      if (action !== 'syncDirectory' || path !== '/a/words-0') return undefined
      // The first sync is that of the leader epochs.
      return syncs++ === 1 ? code : undefined
    }
    append(world, log, 'value')
    log.flush(() => {})
    for (let turn = 0; turn < 30; turn++) world.pass(1)
    return syncs
  }
  assert.deepEqual([syncsOfFlush('ENOMEM'), syncsOfFlush(), syncsOfFlush()], [2, 1, 0])
})

test('a store starts with its other directory whichever call of the disk fails', () => {
  for (let index = 0; ; index++) {
    const world = new StoreWorld(['/a', '/b'])
    for (const partition of [0, 1])
      append(world, world.create('words', partition, TOPIC_ID), 'kept')
    world.kill()
    const failed = failCall(world, index, 'EIO')
    const store = world.open()
    if (failed() === undefined) break
    assert.match(world.failures.join(), /^\/a \w+$/, failed())
    assert.equal(store.log('words', 1)?.logEndOffset, 1)
    assert.equal(world.create('more', 0, TOPIC_ID).directory, '/b')
  }
})

test('a log that a temporary fault kept from loading is not replaced by an empty one', () => {
  for (let index = 0; ; index++) {
    const world = new StoreWorld(['/a', '/b'])
    append(world, world.create('words', 0, TOPIC_ID), 'kept')
    world.kill()
    const failed = failCall(world, index, 'ENOMEM')
    const store = world.open()
    if (failed() === undefined) break
    if (store.directoryByPath('/a')?.isOffline === false)
      assert.equal(world.create('words', 0, TOPIC_ID).logEndOffset, 1, failed())
  }
})

test('a stop that could not flush a log is not clean', () => {
  const { world } = prepared()
  world.volume.fault = (action, path) =>
    action === 'sync' && path.endsWith('.log') ? 'ENOMEM' : undefined
  world.close(1)
  assert.equal(world.disk.stat('/a/.kafka_cleanshutdown'), undefined)
})

test('a log that cannot be created takes its directory offline, and without a directory a store does not open', () => {
  const world = new StoreWorld(['/a'])
  world.volume.fault = () => 'EIO'
  assert.throws(() => world.create('words', 0, TOPIC_ID), /Error while creating log for words-0/)
  assert.throws(() => world.create('words', 0, TOPIC_ID), /No log directory is online/)
  world.kill()
  assert.throws(
    () => world.open(),
    /none of the specified log dirs from \/a can be created or validated: .*EIO/,
  )
})

test('a removal that the system rejects for the moment is tried again', () => {
  const { world } = prepared()
  world.store.deleteLog('words', 0)
  world.volume.fault = () => 'ENOMEM'
  world.pass(10)
  world.volume.fault = undefined
  assert.equal(world.folders('/a').length, 1)
  world.pass(1000)
  assert.deepEqual(world.folders('/a'), [])
})

test('a checkpoint that cannot be written takes its directory offline', () => {
  const { world } = prepared()
  failCall(world, 0, 'EIO')
  world.pass(5000)
  assert.deepEqual(world.failures, ['/a EIO'])
})

test('a log that is being cleaned is not offered for cleaning', () => {
  const { world, log } = prepared()
  const { compaction } = world.store
  assert.ok(compaction.examine(log, world.clock.timeMs))
  compaction.clean(log, LIMITS, world.clock.timeMs, () => {})
  assert.equal(compaction.examine(log, world.clock.timeMs), undefined)
})

test('an invalid meta.properties is reported, and each error has its advice', () => {
  const world = new StoreWorld(['/a'])
  world.disk.writeFile('/a/meta.properties', Buffer.from('version=1\nnode.id=-1'))
  assert.equal(readMetaProperties(world.disk, '/a'), 'No valid node.id in /a/meta.properties')
  world.disk.writeFile('/a/meta.properties', Buffer.from('version=2\nnode.id=1'))
  assert.equal(readMetaProperties(world.disk, '/a'), 'No valid version in /a/meta.properties')
  for (const [code, advice] of Object.entries({
    EINVAL: /Do not format/,
    EACCES: /chown/,
    EPERM: /chown/,
    ENOSPC: /free some space/,
    EDQUOT: /free some space/,
    EIO: /Check the disk/,
  })) {
    assert.match(adviceOn(new DiskError(code, '/a', '')), advice)
  }
})

test('a log without a store reports a removal that fails in the background', () => {
  const world = new LogWorld()
  const { disk, clock, logger, path } = world
  const failures: string[] = []
  world.log = openPartitionLog({
    disk,
    clock,
    logger,
    path,
    topicId: TOPIC_ID,
    wasCleanShutdown: true,
    onFailed: ({ code }) => failures.push(code),
  })
  world.append({ values: ['value'] })
  world.log.updateHighWatermark(1)
  world.log.deleteOldSegments(Number.MAX_SAFE_INTEGER)
  world.volume.fault = () => 'EIO'
  clock.advance(60_000)
  assert.deepEqual(failures, ['EIO'])
})

test('a flush is counted, and one that waits while its log is deleted fails', () => {
  const { world, log } = prepared()
  assert.ok(world.flushes > 0)
  const results: boolean[] = []
  log.flush((isDurable) => results.push(isDurable))
  world.store.deleteLog('words', 0)
  assert.deepEqual(results, [false])
})

test('a creation that has failed leaves no folder that would replace the log in another directory', () => {
  for (let index = 0; ; index++) {
    const world = new StoreWorld(['/a', '/b'])
    const failed = failCall(world, index, 'EMFILE')
    const first = world.store.createLog('words', 0, { topicId: TOPIC_ID, config: world.config })
    if ('append' in first) break
    world.create('other', 0, TOPIC_ID)
    append(world, world.create('words', 0, TOPIC_ID), 'kept')
    world.close(1)
    assert.equal(world.open().log('words', 0)?.logEndOffset, 1, failed())
  }
})

test('the folder of a failed creation does not come back after a second fault and a loss of power', () => {
  const cordoned = new Set<string>()
  const world = new StoreWorld(['/a', '/b'], {}, { cordoned: () => cordoned })
  for (const failing of ['open', 'syncDirectory']) {
    world.volume.fault = (action) => (action === failing ? 'EMFILE' : undefined)
    assert.throws(() => world.create('words', 0, TOPIC_ID))
    world.volume.fault = undefined
    if (failing === 'open') world.disk.syncDirectory('/a')
  }
  cordoned.add('/a')
  const log = world.create('words', 0, TOPIC_ID)
  assert.equal(log.directory, '/b')
  append(world, log, 'kept')
  assert.ok(log.flushNow())
  world.losePower(new WorstCase())
  assert.equal(world.open().log('words', 0)?.logEndOffset, 1)
})
