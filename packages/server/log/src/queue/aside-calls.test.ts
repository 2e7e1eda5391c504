import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QueueWorld, SLOW_MS } from '../../test/queue-world.ts'

const LARGE_BYTES = 4 * 1024 * 1024

for (const [threadsTake, atOnce] of [
  ['background', 4],
  ['nothing', 16],
] as const) {
  test(`${atOnce} flushes and as many reads run at once if threads take ${threadsTake}`, () => {
    const world = new QueueWorld(threadsTake)
    const file = world.openStored('/d/x', 1)
    const running = (): number[] =>
      ['sync', 'readCold'].map(
        (kind) => world.underWay.filter(({ action }) => action === kind).length,
      )
    let completed = 0
    for (let count = 0; count < 20; count++) {
      world.disk.syncDirectoryLater('/d', () => completed++)
      file.sync(() => completed++)
    }
    assert.deepEqual(running(), [atOnce, 0])
    for (let count = 0; count < 20; count++)
      file.readCold(new Uint8Array(1), 0, 1, 0, () => completed++)
    assert.deepEqual(running(), [atOnce, atOnce])
    world.drain()
    assert.equal(completed, 60)
  })
}

test('a flush that hangs makes the disk slow, also if it had to wait for the pool', () => {
  for (const earlier of [0, 4]) {
    const world = new QueueWorld('nothing')
    for (let count = 0; count <= earlier; count++) world.disk.syncDirectoryLater('/d', () => {})
    for (let count = 0; count < earlier; count++) world.step()
    world.clock.advance(SLOW_MS)
    assert.equal(world.disk.queue.isSlow, true, `behind ${earlier} flushes`)
  }
})

test('a flush or a read of 4 MiB is timed, but may take long on a healthy disk', () => {
  const bytes = new Uint8Array(LARGE_BYTES)
  for (const kind of ['flush', 'read'])
    for (const length of [LARGE_BYTES - 1, LARGE_BYTES]) {
      const world = new QueueWorld('background')
      const file = world.openStored('/d/x')
      if (kind === 'read') file.readCold(bytes, 0, length, 0, assert.ifError)
      else {
        file.write([bytes.subarray(0, length)], 0)
        file.sync(assert.ifError)
      }
      world.clock.advance(SLOW_MS)
      world.drain()
      assert.equal(world.timed.at(-1), `${kind} ${SLOW_MS}`)
      assert.equal(world.disk.queue.isSlow, length < LARGE_BYTES, `${kind} of ${length} bytes`)
    }
})

test('a flush whose thread lacks a descriptor is made again', () => {
  const world = new QueueWorld()
  const outcomes: unknown[] = []
  world.device.volume.fault = () => 'EMFILE'
  world.disk.syncDirectoryLater('/d', (error) => outcomes.push(error))
  world.drain()
  world.device.volume.fault = undefined
  world.clock.advance(50)
  world.drain()
  assert.deepEqual(outcomes, [undefined])
})

test('a prefetch reads from the device, and completes later even without its file', () => {
  for (const threadsTake of ['all', 'nothing'] as const) {
    const world = new QueueWorld(threadsTake)
    world.device.writeFile('/d/x', Uint8Array.of(1))
    const read: string[] = []
    world.device.volume.fault = (action, path) =>
      void (action.startsWith('read') && read.push(path))
    let completed = 0
    for (const path of ['/d/x', '/d/missing'])
      world.disk.queue.prefetch(path, 0, 1, () => completed++)
    assert.equal(completed, 0)
    world.drain()
    assert.deepEqual([completed, read, world.failures], [2, ['/d/x'], []])
  }
})
