import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { File } from '@samsa/ports'
import { QueueWorld } from '../../test/queue-world.ts'

/** The bytes of a cold read, or the code of its error. */
function readCold(world: QueueWorld, file: File, position: number, length: number): unknown {
  const into = new Uint8Array(length)
  let outcome: unknown
  file.readCold(into, 0, length, position, (error, count) => {
    outcome = error?.code ?? [...into.subarray(0, count)]
  })
  assert.equal(outcome, undefined, 'it completes in a later turn')
  file.close()
  world.drain()
  return outcome
}

test('a range is written unless a queued write or truncation touches it', () => {
  const world = new QueueWorld()
  const file = world.openStored('/d/x', 1, 2, 3, 4, 5, 6)
  const written = (): unknown[] => [0, 1, 2, 3, 4, 5].filter((at) => file.isWritten?.(at, 1))
  file.write([Uint8Array.of(9, 9)], 1)
  assert.deepEqual(written(), [0, 3, 4, 5])
  file.truncate(4)
  assert.deepEqual(written(), [0, 3])
  world.drain()
  assert.equal(file.isWritten?.(0, 4), true)
  assert.equal(world.disk.open('/d/new', { create: true }).isWritten?.(0, 0), false)
})

test('a cold read returns queued bytes too, and its file is closed after it', () => {
  for (const [position, expected] of [
    [0, [1, 2]],
    [1, [2, 9]],
    [3, [9]],
  ] as const) {
    const world = new QueueWorld()
    const file = world.openStored('/d/x', 1, 2)
    file.write([Uint8Array.of(9, 9)], 2)
    assert.deepEqual(readCold(world, file, position, 2), expected)
    assert.equal(world.device.openFiles.size, 0)
  }
})

test('a cold read of stored and queued bytes reports the error of the device', () => {
  const world = new QueueWorld()
  const file = world.openStored('/d/x', 1)
  file.write([Uint8Array.of(9)], 1)
  world.device.volume.fault = (action) => (action === 'read' ? 'EIO' : undefined)
  assert.equal(readCold(world, file, 0, 2), 'EIO')
})

test('bytes that are all in the queue are not read from the device, which may be locked', () => {
  const world = new QueueWorld()
  const file = world.openStored('/d/x', 1)
  file.write([Uint8Array.of(2)], 1)
  file.write([Uint8Array.of(3)], 2)
  world.device.volume.fault = (action) => (action === 'read' ? 'EIO' : undefined)
  const into = new Uint8Array(2)
  assert.deepEqual([file.read(into, 0, 2, 1), ...into], [2, 2, 3])
})

test('a change of a file that is open for reading throws at once, and queues nothing', () => {
  const { device, disk } = new QueueWorld()
  device.writeFile('/d/x', Uint8Array.of(1))
  const file = disk.open('/d/x', { readOnly: true })
  assert.throws(() => file.write([Uint8Array.of(2)], 0), { code: 'EBADF' })
  assert.throws(() => file.truncate(0), { code: 'EBADF' })
  assert.equal(disk.queue.added, 0)
})

test('a closed file keeps its descriptor for a flush in a thread, but not in the pool', () => {
  for (const [threadsTake, stillOpen] of [
    ['background', 1],
    ['nothing', 0],
  ] as const) {
    const world = new QueueWorld(threadsTake)
    const file = world.openStored('/d/x')
    file.sync(assert.ifError)
    file.close()
    assert.equal(world.device.openFiles.size, stillOpen, threadsTake)
    world.drain()
    assert.equal(world.device.openFiles.size, 0, threadsTake)
  }
})
