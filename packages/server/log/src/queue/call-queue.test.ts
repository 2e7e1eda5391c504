import assert from 'node:assert/strict'
import { test } from 'node:test'
import { WorstCase } from '../../test/log-world.ts'
import { QueueWorld, SLOW_MS } from '../../test/queue-world.ts'

const KIB = 1024
const MIB = 1024 * KIB
/** What the queue counts for a call beside its bytes. */
const CALL_BYTES = 512
const BYTE = Uint8Array.of(1)

/** Queues a write that counts as `sizeBytes`. The bytes are not copied, so they cost no time. */
function queueBytes({ disk }: QueueWorld, sizeBytes: number): void {
  const bytes = new Uint8Array(sizeBytes - CALL_BYTES)
  disk.queue.add({ do: 'write', path: '/d/x', bytes, position: 0 })
}

test('bulk work waits from 16 queued calls on, but not for a thread that is stalled', () => {
  const { disk, clock } = new QueueWorld()
  const { queue } = disk
  for (let count = 0; count < 15; count++) disk.syncDirectory('/d')
  assert.deepEqual([queue.isBusy, queue.waitingMs], [false, 0])
  disk.syncDirectory('/d')
  clock.advance(199)
  assert.deepEqual([queue.isBusy, queue.isStalled, queue.waitingMs], [true, false, 199])
  clock.advance(1)
  assert.deepEqual([queue.isBusy, queue.isStalled], [false, true])
})

test('the queue is full from 16 MiB on', () => {
  const areFull = [16 * MIB - 1, 16 * MIB].map((sizeBytes) => {
    const world = new QueueWorld()
    queueBytes(world, sizeBytes)
    return world.disk.queue.isFull
  })
  assert.deepEqual(areFull, [false, true])
})

test('a directory that hangs fails above 256 MiB, and its files stay open for the thread', () => {
  const world = new QueueWorld()
  const { disk, clock, failures } = world
  const file = world.openStored('/d/x', 1)
  file.read(new Uint8Array(1), 0, 1, 0)
  disk.syncDirectory('/d')
  clock.advance(SLOW_MS)
  queueBytes(world, 256 * MIB - disk.queue.sizeBytes)
  clock.advance(0)
  assert.deepEqual(failures, [])
  file.close()
  clock.advance(0)
  assert.deepEqual([failures, disk.queue.sizeBytes], [['EIO'], 0])
  world.drain()
  assert.deepEqual([disk.queue.isDone(1), world.device.openFiles.size], [false, 1])
})

test('files are closed although the queue fails, before or after their close', () => {
  const world = new QueueWorld()
  const [early, late] = [world.openStored('/d/early', 1), world.openStored('/d/late', 1)]
  for (const file of [early, late]) {
    file.read(new Uint8Array(1), 0, 1, 0)
    file.write([BYTE], 0)
  }
  early.close()
  world.device.volume.fault = () => 'EIO'
  world.drain()
  assert.deepEqual(
    Array.from(world.device.openFiles, ({ path }) => path),
    ['/d/late'],
  )
  late.close()
  world.drain()
  assert.equal(world.device.openFiles.size, 0)
})

for (const threadsTake of ['all', 'nothing'] as const) {
  test(`a synchronous flush reaches the device if threads take ${threadsTake}`, () => {
    const world = new QueueWorld(threadsTake)
    const file = world.disk.open('/d/x', { create: true })
    file.write([BYTE], 0)
    file.syncNow()
    world.disk.syncDirectory('/d')
    assert.throws(() => world.disk.syncDirectory('/d/missing'), { code: 'ENOENT' })
    world.drain()
    world.device.volume.losePower(new WorstCase())
    assert.deepEqual([...world.device.volume.contents()], [['/d/x', BYTE]])
  })
}

test('lastFlush is the count of the last flush of a file or a directory', () => {
  const world = new QueueWorld()
  const file = world.openStored('/d/x')
  const write = (): void => file.write([BYTE], 0)
  const calls = [write, () => file.syncNow(), write, () => world.disk.syncDirectory('/d'), write]
  const counts = calls.map((call) => {
    call()
    return world.disk.queue.lastFlush
  })
  assert.deepEqual(counts, [0, 2, 2, 4, 4])
})

test('appends are gathered until a turn adds none, for at most 0.4 ms', () => {
  /** The thread's first list, if each of five turns adds a write and takes this long. */
  const gathered = (turnMs: number): number | undefined => {
    const world = new QueueWorld()
    const file = world.openStored('/d/x')
    world.clock.timeMs = 0
    for (let turn = 0; turn < 5; turn++) {
      file.write([BYTE], 0)
      world.clock.timeMs += turnMs
      world.clock.advanceOne()
    }
    world.clock.advanceOne()
    return world.listLengths[0]
  }
  assert.deepEqual([0, 0.2, 0.4].map(gathered), [5, 2, 1])
})

test('320 KiB of appends go to the thread at once, and only once', () => {
  const world = new QueueWorld()
  world.openStored('/d/x')
  queueBytes(world, 319 * KIB)
  assert.deepEqual(world.listLengths, [])
  queueBytes(world, KIB)
  assert.deepEqual(world.listLengths, [2])
  world.drain()
  assert.deepEqual(world.listLengths, [2])
})

test('the thread gets at most 128 calls or 4 MiB at a time', () => {
  const world = new QueueWorld()
  for (let count = 0; count < 130; count++) world.disk.syncDirectory('/d')
  world.drain()
  assert.deepEqual(world.listLengths.splice(0), [128, 2])
  for (let count = 0; count < 3; count++)
    world.disk.writeFile('/d/x', new Uint8Array(2 * MIB - CALL_BYTES))
  world.clock.advance(0)
  assert.deepEqual(world.listLengths, [2])
})

test('a disk is slow while its thread hangs, and for 30 s after that', () => {
  const world = new QueueWorld()
  const { disk, clock } = world
  const isSlowAfter = (durationMs: number): boolean => {
    clock.advance(durationMs)
    return disk.queue.isSlow
  }
  disk.writeFile('/d/x', BYTE)
  assert.deepEqual([SLOW_MS - 1, 1].map(isSlowAfter), [false, true])
  world.drain()
  assert.deepEqual([29_999, 1].map(isSlowAfter), [true, false])
  assert.deepEqual(world.timed, [`write ${SLOW_MS}`])
})

test('direct changes are timed as writes, and opening an existing file is not', () => {
  const { disk, device, clock, timed } = new QueueWorld('nothing')
  device.volume.fault = () => void (clock.timeMs += 7)
  disk.open('/d/x', { create: true })
  assert.deepEqual(timed, ['write 7'])
  disk.open('/d/x')
  assert.deepEqual(timed, ['write 7'])
})

test('the queue is idle only after its flushes and the changes that follow them', () => {
  const world = new QueueWorld()
  const { disk } = world
  const events: string[] = []
  disk.writeFile('/d/x.tmp', BYTE)
  disk.syncFileLater('/d/x.tmp', () => events.push('flushed'))
  disk.syncDirectoryLater('/d', () => {
    disk.rename('/d/x.tmp', '/d/x')
    disk.queue.whenDone(() => events.push('renamed'))
  })
  disk.queue.whenIdle(() => events.push('idle'))
  world.drain()
  assert.deepEqual(events, ['flushed', 'renamed', 'idle'])
})
