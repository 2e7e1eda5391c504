import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DiskError, windowsDisk } from '@samsa/ports'
import type { Disk, File } from '@samsa/ports'
import { Prng } from '@samsa/stdx'
import { MemoryDisk } from './memory-disk.ts'
import { MemoryVolume } from './memory-volume.ts'

function mount(): { raw: MemoryDisk; disk: Disk } {
  const raw = new MemoryDisk(new MemoryVolume(), { hasWindowsRules: true })
  fill(raw)
  return { raw, disk: windowsDisk(raw, queueMicrotask) }
}

function fill(disk: MemoryDisk): void {
  disk.makeDirectory('/a')
  disk.writeFile('/a/x', Buffer.from('old'))
  disk.writeFile('/a/y', Buffer.from('new'))
  disk.syncVolumeLater('/', () => {})
  disk.settle()
}

function textOf(file: File): string {
  const bytes = Buffer.alloc(file.size())
  file.read(bytes, 0, bytes.length, 0)
  return bytes.toString()
}

test('the rules of Windows reject what POSIX allows with an open file', () => {
  const { raw } = mount()
  const file = raw.open('/a/x', { readOnly: true })
  for (const action of [
    () => file.syncNow(),
    () => raw.rename('/a/y', '/a/x'),
    () => raw.rename('/a', '/b'),
    () => raw.remove('/a/x'),
    () => raw.removeTree('/a'),
  ])
    assert.throws(action, { code: 'EPERM' })
})

/** Returns all that random operations have observed. */
function play(disk: Disk, seed: number): unknown[] {
  const prng = new Prng(seed)
  const files: File[] = []
  const folder = (): string => `/${prng.pick(['a', 'ab'])}`
  const path = (): string => `${folder()}/${prng.pick(['x', 'y'])}`
  const actions = [
    () => files.push(disk.open(path(), { create: true })),
    () => files.push(disk.open(path(), { readOnly: true })),
    () => files.at(-1)?.write([Buffer.from(`${prng.below(100)}`)], prng.below(4)),
    () => files.at(0)?.syncNow(),
    () => files.shift()?.close(),
    () => disk.rename(path(), path()),
    () => disk.stat('/ab') === undefined && disk.rename('/a', '/ab'),
    () => disk.remove(path()),
    () => disk.removeTree('/ab'),
    () => disk.makeDirectory('/a'),
    () => disk.list(folder()),
  ]
  const seen = Array.from({ length: 40 }, () => {
    try {
      return [prng.pick(actions)?.(), files.map(textOf)]
    } catch (error) {
      assert.ok(error instanceof DiskError)
      return error.code
    }
  })
  for (const file of files) file.close()
  return seen
}

test('under these rules, windowsDisk behaves as a POSIX disk and leaves the same files', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const { raw, disk } = mount()
    const posix = new MemoryDisk()
    fill(posix)
    assert.deepEqual(play(disk, seed), play(posix, seed), `seed ${seed}`)
    assert.deepEqual(raw.volume.contents(), posix.volume.contents(), `seed ${seed}`)
    assert.equal(raw.openFiles.size, 0)
  }
})

test('a loss of power during the replacement of an open file leaves the old or the new one', () => {
  const outcomes = new Set<string>()
  for (let seed = 1; seed <= 30; seed++) {
    const { raw, disk } = mount()
    disk.open('/a/x')
    disk.rename('/a/y', '/a/x')
    raw.volume.losePower(new Prng(seed))
    const restarted = windowsDisk(new MemoryDisk(raw.volume), queueMicrotask)
    outcomes.add(textOf(restarted.open('/a/x')))
    assert.equal(restarted.list('/a').length, raw.volume.contents().size)
  }
  assert.deepEqual(outcomes, new Set(['old', 'new']))
})

test('a flush reports its error, and covers the writes before a rename of the directory', async () => {
  for (let seed = 1; seed <= 10; seed++) {
    const { raw, disk } = mount()
    const file = disk.open('/a/x')
    const sync = (): Promise<DiskError | undefined> => new Promise((done) => file.sync(done))
    file.write([Buffer.from('acknowledged')], 0)
    disk.rename('/a', '/b')
    disk.syncDirectory('/')
    raw.volume.fault = () => 'EIO'
    assert.equal((await sync())?.code, 'EIO')
    raw.volume.fault = undefined
    assert.equal(await sync(), undefined)
    raw.volume.losePower(new Prng(seed))
    assert.equal(textOf(new MemoryDisk(raw.volume).open('/b/x')), 'acknowledged')
  }
})
