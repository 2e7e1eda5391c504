import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import type { Worker } from 'node:worker_threads'
import type { CallsOutcome, DiskCall, File } from '@samsa/ports'
import { Prng } from '@samsa/stdx'
import { NodeDiskThreads } from './disk-threads.ts'
import { nodeDisk } from './disk.ts'
import { SharedRing } from './shared-ring.ts'
import { IS_WINDOWS } from './windows.ts'

test('threads make calls in order, stop at an error, and read', { skip: IS_WINDOWS }, async (t) => {
  const folder = mkdtempSync(`${tmpdir()}/samsa-threads-`)
  const threads = new NodeDiskThreads((callbacks) => callbacks())
  threads.prepare()
  t.after(() => {
    threads.close()
    rmSync(folder, { recursive: true })
  })
  const inOrder = (...calls: DiskCall[]) =>
    new Promise<CallsOutcome>((resolve) => threads.inOrder(calls, resolve))
  const [path, to] = [`${folder}/a`, `${folder}/b`]
  const file = nodeDisk.open(path, { create: true })
  const { count, error } = await inOrder(
    {
      do: 'write',
      path,
      file,
      bytes: threads.copy([Buffer.from('ab'), Buffer.from('c')]),
      position: 0,
    },
    { do: 'write', path, bytes: threads.copy([Buffer.from('de')]), position: 3 },
    { do: 'rename', path, to },
    { do: 'truncate', path, sizeBytes: 0 },
    { do: 'remove', path: to },
  )
  assert.deepEqual([count, error?.code, readFileSync(to, 'utf8')], [3, 'ENOENT', 'abcde'])
  const bytes = Buffer.alloc(8, '.')
  const bytesRead = await new Promise((resolve) =>
    threads.aside({ do: 'read', path, file, bytes, position: 1 }, ({ bytesRead }) =>
      resolve(bytesRead),
    ),
  )
  assert.deepEqual([bytesRead, bytes.toString()], [4, 'bcde....'])
  assert.equal((await inOrder({ do: 'close', path, file })).count, 1)
})

test(
  'appends are complete after their callback, and a failed one is named',
  { skip: IS_WINDOWS },
  async (t) => {
    const folder = mkdtempSync(`${tmpdir()}/samsa-threads-`)
    const threads = new NodeDiskThreads((callbacks) => callbacks())
    const file = nodeDisk.open(`${folder}/a`, { create: true })
    const readOnly = nodeDisk.open(file.path, { readOnly: true })
    t.after(() => {
      threads.close()
      for (const opened of [file, readOnly]) opened.close()
      rmSync(folder, { recursive: true })
    })
    let position = 0
    const append = (bytes: number, ...files: File[]) => {
      const calls = files.map((to): DiskCall => {
        const copy = threads.copy([Buffer.alloc(bytes)])
        position += bytes
        return { do: 'write', path: to.path, file: to, bytes: copy, position: position - bytes }
      })
      return new Promise<CallsOutcome>((resolve) => threads.inOrder(calls, resolve))
    }
    // Small lists are waited for once the thread is quick, and large ones are not.
    for (let round = 0; round < 60; round++) {
      const bytes = round % 10 === 9 ? 100_000 : 10
      assert.deepEqual([(await append(bytes, file, file)).count, file.size()], [2, position])
      const { count, error } = await append(bytes, file, readOnly, file)
      position -= 2 * bytes
      assert.deepEqual([count, error?.code, error?.path], [1, 'EBADF', file.path])
      assert.ok(error?.message.includes(file.path) && file.size() === position)
    }
  },
)

test(
  'calls that hang get more threads, which start one by one',
  { skip: IS_WINDOWS, timeout: 60_000 },
  async (t) => {
    const folder = mkdtempSync(`${tmpdir()}/samsa-threads-`)
    const threads = new NodeDiskThreads((callbacks) => callbacks())
    const aside = (call: DiskCall) =>
      new Promise<CallsOutcome>((resolve) => threads.aside(call, resolve))
    await aside({ do: 'stat', path: folder })
    const events: string[] = []
    const started = (worker: Worker): void => {
      events.push('starts')
      worker.once('online', () => events.push('runs'))
    }
    process.on('worker', started)
    // Opening a pipe hangs until it has a writer.
    const pipe = `${folder}/pipe`
    execFileSync('mkfifo', [pipe])
    const hung = [1, 2, 3].map(() => aside({ do: 'open', path: pipe, options: { readOnly: true } }))
    t.after(async () => {
      process.off('worker', started)
      const writer = openSync(pipe, 'r+')
      for (const { opened } of await Promise.all(hung)) opened?.file.close()
      closeSync(writer)
      threads.close()
      rmSync(folder, { recursive: true })
    })
    assert.deepEqual((await aside({ do: 'list', path: folder })).names, ['pipe'])
    assert.deepEqual(events, ['starts', 'runs', 'starts', 'runs', 'starts', 'runs'])
  },
)

test('the ring keeps each copy until it is released, and uses its memory again', () => {
  const prng = new Prng(1)
  const ring = new SharedRing(100)
  const held: (readonly [copy: Uint8Array, original: Uint8Array])[] = []
  let sharedCount = 0
  for (let count = 0; count < 2000; count++) {
    const original = new Uint8Array(prng.below(40)).fill(count)
    const copy = ring.copy([original])
    if (copy.buffer instanceof SharedArrayBuffer) sharedCount++
    held.push([copy, original])
    for (const [oldest, bytes] of held.splice(0, held.length - prng.below(6))) {
      assert.deepEqual([...oldest], [...bytes])
      ring.release(oldest)
    }
  }
  assert.ok(sharedCount > 1500 && sharedCount < 2000, `${sharedCount} copies were shared`)
})
