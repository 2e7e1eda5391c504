import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SteppedWorld } from '../../test/stepped-world.ts'
import { decodeEpochs, LeaderEpochs } from './leader-epochs.ts'

/** The epochs in `/data`, with epoch 0 on the device. */
function createEpochs(world: SteppedWorld, folder = { path: '/data' }): LeaderEpochs {
  const epochs = new LeaderEpochs(world.disk, folder, ({ code }) => void world.failures.push(code))
  epochs.assign(0, 0)
  epochs.settleNow()
  return epochs
}

/** Returns the code of the error, if there is one. */
function settle(world: SteppedWorld, epochs: LeaderEpochs): string | undefined {
  return world.wait((done) => {
    if (epochs.settle((error) => done(error?.code))) done(undefined)
  })
}

function storedEpochs({ disk }: SteppedWorld, path = '/data'): number[] | string {
  const entries = decodeEpochs(disk.readFile(`${path}/leader-epoch-checkpoint`))
  return typeof entries === 'string' ? entries : entries.map(({ epoch }) => epoch)
}

/** The write of the file takes two background operations. */
const STEPS = [0, 1, 2]

function step(world: SteppedWorld, count: number): void {
  for (let done = 0; done < count; done++) world.step()
}

test('an epoch that comes at any step of a write is durable when the file is settled', () => {
  const ways = [settle, (_world: SteppedWorld, epochs: LeaderEpochs) => epochs.settleNow()]
  for (const way of ways) {
    for (const count of STEPS) {
      const world = new SteppedWorld()
      const epochs = createEpochs(world)
      epochs.assign(1, 10)
      step(world, count)
      epochs.assign(2, 20)
      assert.equal(way(world, epochs), undefined)
      world.losePower()
      assert.deepEqual(storedEpochs(world), [0, 1, 2], `${count} steps`)
    }
  }
})

test('a write that was overtaken neither replaces the file nor settles a later write', () => {
  for (const count of STEPS) {
    const world = new SteppedWorld()
    const epochs = createEpochs(world)
    epochs.assign(1, 10)
    step(world, count)
    epochs.settleNow()
    epochs.assign(2, 20)
    assert.equal(settle(world, epochs), undefined)
    world.losePower()
    assert.deepEqual([storedEpochs(world), world.failures], [[0, 1, 2], []], `${count} steps`)
  }
})

test('a loss of power while the file is replaced leaves the old or the new epochs', () => {
  for (const count of STEPS) {
    const world = new SteppedWorld()
    createEpochs(world)
    const loaded = new LeaderEpochs(world.disk, { path: '/data' }, () => {})
    loaded.load()
    const written: string[] = []
    world.volume.fault = (action, path) => void (action === 'write' && written.push(path))
    loaded.assign(1, 10)
    step(world, count)
    assert.deepEqual(written, ['/data/leader-epoch-checkpoint.tmp'])
    world.losePower()
    assert.deepEqual(storedEpochs(world), count < 2 ? [0] : [0, 1])
  }
})

test('a passing fault fails those who wait for the file, and the next one writes it again', () => {
  for (let index = 0, hasFailed = true; hasFailed; index++) {
    const world = new SteppedWorld()
    const epochs = createEpochs(world)
    const removeFault = world.failOperation(index, 'ENOMEM')
    epochs.assign(1, 10)
    const code = settle(world, epochs)
    hasFailed = removeFault()
    if (code !== undefined) assert.deepEqual([code, settle(world, epochs)], ['ENOMEM', undefined])
    world.losePower()
    assert.deepEqual([storedEpochs(world), world.failures], [[0, 1], []], `operation ${index}`)
  }
})

test('a failed disk is reported once, at whichever step of a write', () => {
  for (let index = 0; ; index++) {
    const world = new SteppedWorld()
    const epochs = createEpochs(world)
    const removeFault = world.failOperation(index, 'EIO')
    epochs.assign(1, 10)
    world.settle()
    if (!removeFault()) break
    assert.deepEqual(world.failures, ['EIO'], `operation ${index}`)
  }
})

test('a write follows its folder to a new name', () => {
  const world = new SteppedWorld()
  const folder = { path: world.path }
  const epochs = createEpochs(world, folder)
  epochs.assign(1, 10)
  folder.path = '/data/moved'
  world.disk.rename(world.path, folder.path)
  world.settle()
  assert.deepEqual([storedEpochs(world, folder.path), world.failures], [[0, 1], []])
})

test('closed epochs neither complete a write nor begin one', () => {
  const world = new SteppedWorld()
  const epochs = createEpochs(world)
  epochs.assign(1, 10)
  epochs.close()
  epochs.assign(2, 20)
  world.settle()
  assert.deepEqual(storedEpochs(world), [0])
})

test('each change of the epochs reaches the file, and what changes nothing is not written', () => {
  const cases: [(epochs: LeaderEpochs) => void, number[] | undefined][] = [
    [(epochs) => epochs.truncateFromEnd(10), [0]],
    [(epochs) => epochs.truncateFromStart(10), [1]],
    [(epochs) => epochs.clear(), []],
    [(epochs) => epochs.assign(0, 15), [0]],
    [(epochs) => epochs.truncateFromEnd(11), undefined],
    [(epochs) => epochs.truncateFromStart(0), undefined],
    [(epochs) => epochs.assign(1, 10), undefined],
    [(epochs) => epochs.assign(2, 20, true), undefined],
  ]
  for (const [change, expected] of cases) {
    const world = new SteppedWorld()
    const epochs = createEpochs(world)
    epochs.assign(1, 10)
    world.settle()
    let isWritten = false
    world.volume.fault = () => void (isWritten = true)
    change(epochs)
    settle(world, epochs)
    assert.deepEqual(isWritten ? storedEpochs(world) : undefined, expected, String(change))
  }
})

test('a log without epochs writes no file for them, and its first one at once', () => {
  const world = new SteppedWorld()
  world.kill()
  world.open().flushNow()
  assert.equal(world.disk.stat(`${world.path}/leader-epoch-checkpoint`), undefined)
  world.append({}, 3)
  assert.deepEqual(storedEpochs(world, world.path), [3])
})

test('an epoch whose write was overtaken by one that failed is written by the next settle', () => {
  for (const isVolumeSynced of [false, true]) {
    const world = new SteppedWorld()
    const epochs = createEpochs(world)
    epochs.assign(1, 10)
    const removeFault = world.failOperation(0, 'EMFILE')
    assert.throws(() => epochs.settleNow(), { code: 'EMFILE' })
    removeFault()
    world.settle()
    if (isVolumeSynced) epochs.volumeSynced()
    epochs.settleNow()
    world.losePower()
    assert.deepEqual(storedEpochs(world), [0, 1])
  }
})
