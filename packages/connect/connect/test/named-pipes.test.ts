import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  closeSync,
  constants,
  existsSync,
  mkdtempDisposableSync,
  openSync,
  readFileSync,
} from 'node:fs'
import { open } from 'node:fs/promises'
import { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { testConnect } from '../src/index.ts'

test('named pipes block no thread', { skip: process.platform === 'win32' }, async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-pipes-'))
  const file = join(folder.path, 'pipe')
  execFileSync('mkfifo', [file])
  await using kafka = await startKafka({ topics: ['lines', 'short'] })
  await using connect = await testConnect(kafka, {
    properties: { 'value.converter': 'StringConverter', 'connector.file.directories': folder.path },
  })
  const create = (name: string, config: object) =>
    connect.request('PUT', `/connectors/${name}/config`, { file, ...config })
  const reports = async (path: string, text: string): Promise<boolean> =>
    (await (await connect.request('GET', `/connectors/${path}`)).text()).includes(text)

  await t.test('a source rejects one', async () => {
    await create('in', { 'connector.class': 'FileStreamSource', topic: 'lines' })
    await connect.until(() => reports('in/status', 'is a named pipe'))
  })

  await t.test('a sink waits for a reader, and then for room', async () => {
    // Each is larger than a pipe, and the reader is in the task's thread.
    const values = ['a', 'b', 'c'].map((letter) => letter.repeat(100_000))
    await kafka.produce(
      'lines',
      values.map((value) => ({ value, key: '1' })),
    )
    await create('out', { 'connector.class': 'FileStreamSink', topics: 'lines' })
    await connect.until(() => reports('out/diagnostics', 'waits for a reader'))
    const fd = openSync(file, constants.O_RDWR | constants.O_NONBLOCK)
    const reader = new Socket({ fd, writable: false })
    t.after(() => reader.destroy())
    let text = ''
    reader.on('data', (bytes) => (text += bytes.toString()))
    await connect.until(() => text.endsWith('c\n'))
    assert.equal(text, `${values.join('\n')}\n`)
  })

  const skip = process.platform !== 'linux' && 'other systems write less at once'
  await t.test(
    'a full one ends with a whole line, so that sinks can share it',
    { skip },
    async () => {
      const shared = join(folder.path, 'shared')
      execFileSync('mkfifo', [shared])
      const fd = openSync(shared, constants.O_RDWR | constants.O_NONBLOCK)
      const reader = new Socket({ fd, writable: false })
      t.after(() => reader.destroy())
      // Each read empties the pipe.
      const reads: string[] = []
      reader.on('data', (bytes) => reads.push(bytes.toString()))
      const records = Array.from({ length: 300 }, () => ({ value: 'x'.repeat(999) }))
      await kafka.produce('short', records)
      await create('short', { 'connector.class': 'FileStreamSink', topics: 'short', file: shared })
      await connect.until(() => reads.join('').length === 300_000)
      assert.deepEqual(new Set(reads.map((text) => text.at(-1))), new Set('\n'))
    },
  )

  await t.test("a sink needs none of libuv's threads", async () => {
    const [unopened, copy] = [join(folder.path, 'unopened'), join(folder.path, 'copy')]
    execFileSync('mkfifo', [unopened])
    const hanging = Array.from({ length: 4 }, () => open(unopened))
    try {
      await create('copy', { 'connector.class': 'FileStreamSink', topics: 'lines', file: copy })
      await connect.until(() => existsSync(copy) && readFileSync(copy, 'utf8').endsWith('c\n'))
    } finally {
      const writer = openSync(unopened, constants.O_RDWR)
      for (const handle of await Promise.all(hanging)) await handle.close()
      closeSync(writer)
    }
  })
})
