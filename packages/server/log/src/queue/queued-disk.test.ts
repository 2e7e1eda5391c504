import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError } from '@samsa/ports'
import type { Disk, File, FileStat } from '@samsa/ports'
import { MemoryDisk, SimDiskThreads } from '@samsa/sim'
import { Prng } from '@samsa/stdx'
import { WorstCase } from '../../test/log-world.ts'
import { QueueWorld } from '../../test/queue-world.ts'
import { DiskLatency } from './disk-latency.ts'
import { QueuedDisk } from './queued-disk.ts'

/** A queued disk whose timers and thread advance one step at a time. */
function queuedDisk(prng = new Prng(1)) {
  const device = new MemoryDisk()
  device.makeDirectory('/d')
  const due: (() => void)[] = []
  const later = (_: unknown, run: () => void) => {
    let isCancelled = false
    due.push(() => void (isCancelled || run()))
    return { cancel: () => void (isCancelled = true) }
  }
  const clock = { nowMs: () => 0, monotonicMs: () => 0, after: later }
  const state = { isQueued: true, failures: [] as string[] }
  const disk = new QueuedDisk('/d', {
    disk: device,
    clock,
    latency: new DiskLatency({ clock, slowMs: () => 1000 }),
    threads: new SimDiskThreads({ disk: device, prng, defer: later }),
    threadsTake: () => (state.isQueued ? 'all' : 'nothing'),
    onFailed: ({ code }) => state.failures.push(code),
  })
  const step = (): void => due.shift()?.()
  const drain = (): void => {
    for (device.settle(); due.length > 0; device.settle()) step()
  }
  return { device, disk, state, step, drain }
}

const FOLDERS = ['/d/a', '/d/b', '/d/c']
const FILES = FOLDERS.flatMap((folder) => [`${folder}/x`, `${folder}/y`])

type Call = (disk: Disk, files: File[]) => unknown

function randomCall(prng: Prng): Call {
  const pick = (items: readonly string[]): string => prng.pick(items) ?? ''
  const [path, to, folder, otherFolder] = [pick(FILES), pick(FILES), pick(FOLDERS), pick(FOLDERS)]
  const [slot, position, length] = [prng.below(3), prng.below(20), prng.between(1, 12)]
  const bytes = new Uint8Array(length).fill(prng.between(1, 200))
  const create = prng.chance(0.7)
  const write: Call = (_, files) => files[slot]?.write([bytes], position)
  const read: Call = (_, files) => {
    const into = new Uint8Array(2 * length).fill(7)
    return [...into.subarray(0, files[slot]?.read(into, 0, into.length, position))]
  }
  const calls: [Call, ...Call[]] = [
    write,
    write,
    read,
    read,
    (disk, files) => {
      const file = disk.open(path, { create })
      files[slot]?.close()
      files[slot] = file
    },
    (_, files) => files[slot]?.truncate(position),
    (_, files) => files[slot]?.syncNow(),
    (_, files) => files[slot]?.size(),
    (disk) => disk.writeFile(path, bytes),
    (disk) => [...disk.readFile(path)],
    (disk) => disk.stat(path)?.sizeBytes,
    (disk) => disk.list(create ? folder : '/d'),
    (disk) => disk.makeDirectory(folder),
    (disk) => disk.stat(to.slice(0, -2)) && disk.rename(path, to),
    (disk) => (disk.stat(otherFolder) ? 'taken' : disk.rename(folder, otherFolder)),
    (disk) => (create ? disk.remove(path) : disk.removeTree(folder)),
  ]
  return prng.pick(calls)
}

function outcomeOf(call: Call, disk: Disk, files: File[]): unknown {
  try {
    return call(disk, files)
  } catch (error) {
    if (error instanceof DiskError) return error.code
    throw error
  }
}

test('every call has the result of a direct one, however far the thread is behind', () => {
  for (let seed = 0; seed < Number(process.env['QUEUE_SEEDS'] ?? 100); seed++) {
    const prng = new Prng(seed)
    const { device, disk, state, step, drain } = queuedDisk(prng.fork())
    const model = new MemoryDisk()
    model.makeDirectory('/d')
    const [files, modelFiles]: [File[], File[]] = [[], []]
    const speed = prng.pick([0.1, 0.4, 0.7])
    for (let count = 0; count < 150; count++) {
      const call = randomCall(prng)
      const expected = outcomeOf(call, model, modelFiles)
      assert.deepEqual(
        outcomeOf(call, disk, files),
        expected,
        `seed ${seed}, call ${count}: ${String(call)}`,
      )
      while (prng.chance(speed)) step()
      if (prng.chance(0.02)) state.isQueued = !state.isQueued
    }
    for (const file of files) file?.close()
    drain()
    assert.deepEqual(state.failures, [], `seed ${seed}`)
    assert.deepEqual(device.volume.contents(), model.volume.contents(), `seed ${seed}`)
    assert.equal(device.openFiles.size, 0, `seed ${seed}`)
  }
})

test('after a failed change no later one is made, and none counts as done', () => {
  const { device, disk, state, drain } = queuedDisk()
  device.volume.fault = (action, path) =>
    action === 'write' && path === '/d/2' ? 'EIO' : undefined
  const outcomes: string[] = []
  for (const name of ['1', '2', '3']) {
    disk.writeFile(`/d/${name}`, new Uint8Array(1))
    disk.queue.whenDone((error) => outcomes.push(`${error?.code} ${state.failures.length}`))
  }
  drain()
  assert.deepEqual(outcomes, ['undefined 0', 'EIO 1', 'EIO 1'])
  assert.equal(device.stat('/d/3'), undefined)
  assert.equal(disk.queue.isDone(disk.queue.added), false)
  assert.throws(() => disk.writeFile('/d/4', new Uint8Array(1)), { code: 'EIO' })
})

test('a disk that holds up the event loop again and again stays with its thread ever longer', () => {
  let nowMs = 0
  const latency = new DiskLatency({ clock: { monotonicMs: () => nowMs }, slowMs: () => 2000 })
  const heldSeconds = (afterMs: number): number => {
    const startedMs = (nowMs += afterMs)
    latency.took('write', 300)
    while (latency.holdsUp) nowMs += 1000
    return (nowMs - startedMs) / 1000
  }
  // A fifth of the time in slow writes is bearable.
  for (; nowMs < 10_000; nowMs += 500) latency.took('write', 100)
  assert.equal(latency.holdsUp, false)
  assert.deepEqual([0, 1000, 60_000, 3_600_000].map(heldSeconds), [30, 60, 120, 30])
})

test('a flush that waits for a thread of the pool does not make the disk seem slower', () => {
  let nowMs = 0
  const inPool: (() => void)[] = []
  const device = new MemoryDisk(undefined, { defer: (_, finish) => void inPool.push(finish) })
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs, after: () => assert.fail() }
  const latency = new DiskLatency({ clock, slowMs: () => 1000 })
  const options = { disk: device, clock, latency, threads: undefined, onFailed: assert.fail }
  const disk = new QueuedDisk('/', { ...options, threadsTake: () => 'nothing' })
  const slowestMs = (flushMs: number): number => {
    for (let count = 0; count < 40; count++) disk.syncDirectoryLater('/', () => {})
    while (inPool.length > 0) {
      nowMs += flushMs
      for (const finish of inPool.splice(0, 4)) finish()
    }
    return latency.slowestMs
  }
  assert.deepEqual([slowestMs(400), slowestMs(1200)], [0, 1200])
})

test('a file that is removed before it was on the device keeps its bytes for its reader', () => {
  const { disk, drain } = queuedDisk()
  const file = disk.open('/d/short-lived', { create: true })
  file.write([Uint8Array.of(1, 2)], 0)
  disk.remove(file.path)
  drain()
  const bytes = new Uint8Array(2)
  assert.deepEqual([file.read(bytes, 0, 2, 0), ...bytes], [2, 1, 2])
})

test('a change that lacks a descriptor is made again, before the later ones', () => {
  const { device, disk, state, drain } = queuedDisk()
  let faults = 3
  device.volume.fault = (action) => (action === 'open' && faults-- > 0 ? 'EMFILE' : undefined)
  disk.writeFile('/d/new', Uint8Array.of(5))
  disk.rename('/d/new', '/d/final')
  drain()
  assert.deepEqual([...device.volume.contents()], [['/d/final', Uint8Array.of(5)]])
  assert.deepEqual(state.failures, [])
})

test('a flush in the background covers the writes that were still queued', () => {
  for (let seed = 0; seed < 10; seed++) {
    const { device, disk, drain } = queuedDisk()
    const file = disk.open('/d/log', { create: true })
    file.write([new Uint8Array(5000).fill(1)], 0)
    let flushes = 0
    file.sync(() => flushes++)
    disk.syncDirectoryLater('/d', () => flushes++)
    device.syncDirectory('/')
    drain()
    assert.equal(flushes, 2)
    device.volume.losePower(new Prng(seed))
    assert.deepEqual(device.volume.contents().get('/d/log'), new Uint8Array(5000).fill(1))
  }
})

test('a queued directory is made with its parents', () => {
  const { device, disk, drain } = queuedDisk()
  disk.makeDirectory('/d/a/b')
  assert.deepEqual(disk.list('/d/a'), ['b'])
  drain()
  assert.equal(device.stat('/d/a/b')?.isDirectory, true)
})

test('a flush reports its own failure and that of an earlier write, but not a missing file', () => {
  const { device, disk, drain } = queuedDisk()
  const codes: unknown[] = []
  const flush = (method: 'syncFileLater' | 'syncVolumeLater', path: string): void => {
    disk[method](path, (error) => codes.push(error?.code))
    drain()
  }
  flush('syncFileLater', '/d/missing')
  disk.writeFile('/d/x', new Uint8Array(1))
  drain()
  device.volume.fault = (action) => (action === 'stat' ? undefined : 'EIO')
  flush('syncFileLater', '/d/x')
  disk.writeFile('/d/x', new Uint8Array(2))
  flush('syncVolumeLater', '/d')
  assert.deepEqual(codes, [undefined, 'EIO', 'EIO'])
})

test('a flush of the volume covers the changes that were still queued', () => {
  const world = new QueueWorld()
  const outcomes: unknown[] = []
  world.disk.writeFile('/d/x', Uint8Array.of(1))
  world.disk.syncVolumeLater('/d', (error) => outcomes.push(error))
  world.drain()
  world.device.volume.losePower(new WorstCase())
  assert.deepEqual(outcomes, [undefined])
  assert.deepEqual([...world.device.volume.contents()], [['/d/x', Uint8Array.of(1)]])
})

test('the space is that of the last measurement only while a thread makes the calls', () => {
  const world = new QueueWorld()
  const totalBytesAt = (capacityBytes: number): number => {
    world.device.volume.quota.capacityBytes = capacityBytes
    const { totalBytes } = world.disk.space('/d')
    world.drain()
    return totalBytes
  }
  assert.deepEqual([100, 200, 300].map(totalBytesAt), [100, 100, 200])
  world.threadsTake = 'nothing'
  assert.deepEqual([400, 500].map(totalBytesAt), [400, 500])
})

/** Finds the names that it has in lower case by any spelling. */
class CaseBlindDisk extends MemoryDisk {
  override open(...[path, options]: Parameters<Disk['open']>): ReturnType<MemoryDisk['open']> {
    return super.open(path.toLowerCase(), options)
  }

  override stat(path: string): FileStat | undefined {
    return super.stat(path.toLowerCase())
  }

  hasOtherCase(path: string): boolean {
    return path !== path.toLowerCase() && this.stat(path) !== undefined
  }
}

test('a file system that ignores case finds a name in another case, also a queued one', () => {
  for (const threadsTake of ['all', 'nothing'] as const)
    for (const Device of [MemoryDisk, CaseBlindDisk]) {
      const { device, disk } = new QueueWorld(threadsTake, Device)
      device.writeFile('/d/meta.properties', new Uint8Array(0))
      disk.makeDirectory('/d/words-0')
      assert.deepEqual(
        ['/d/Words-0', '/d/words-0', '/d/Other-0'].map((path) => disk.hasOtherCase(path)),
        [Device === CaseBlindDisk, false, false],
      )
    }
})

test('a name that was used in another case is listed only as it is stored', () => {
  const { device, disk } = new QueueWorld('all', CaseBlindDisk)
  device.writeFile('/d/x', new Uint8Array(0))
  disk.makeDirectory('/d/queued')
  assert.equal(disk.stat('/d/X')?.sizeBytes, 0)
  assert.deepEqual(disk.list('/d'), ['queued', 'x'])
  disk.open('/d/X').close()
  assert.deepEqual(disk.list('/d'), ['queued', 'x'])
})
