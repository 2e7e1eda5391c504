import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { after, test } from 'node:test'

import { createNodeWorld } from '@samsa/node-runtime'
import { DiskError } from '@samsa/ports'
import type { ObjectStore } from '@samsa/ports'
import { FolderStore } from './folder-store.ts'

import { openObjectStore, parseStoreUrl } from './open.ts'

const world = createNodeWorld()
const folder = mkdtempSync(`${tmpdir()}/object-store-`)
after(() => rmSync(folder, { recursive: true }))

test('a folder store puts, gets, lists and deletes objects', async () => {
  await useEachCall(await openObjectStore(`file:${folder}/one`, world))
})

test('it does the same in threads of its own', async () => {
  const openThreads = () => world.openDiskThreads?.((callbacks) => callbacks())
  await useEachCall(await openObjectStore(`file:${folder}/threads`, world, {}, openThreads))
})

async function useEachCall(store: ObjectStore): Promise<void> {
  const bytes = randomBytes(1_300_000)
  assert.deepEqual(await store.list(''), [])
  await store.put('a/b/c', bytes)
  await store.put('a.b', new Uint8Array())
  await store.put('b', bytes.subarray(0, 3))
  assert.deepEqual(await store.get('a/b/c'), bytes)
  assert.deepEqual(
    await store.get('a/b/c', { position: 1_299_990, length: 100 }),
    bytes.subarray(1_299_990),
  )
  assert.equal((await store.get('b', { position: 9, length: 1 }))?.length, 0)
  assert.deepEqual(await store.list('a'), [
    { key: 'a.b', sizeBytes: 0 },
    { key: 'a/b/c', sizeBytes: 1_300_000 },
  ])
  await store.delete('a/b/c')
  await store.delete('a/b/c')
  assert.equal(await store.get('a/b/c'), undefined)
  assert.deepEqual(await store.list('a/'), [])
  await assert.rejects(store.get('../two/x'), /not a valid key/)
  store.close()
}

test('a range of a file is put whole or not at all', async () => {
  const store = await openObjectStore(`file://${folder}/two`, world)
  const bytes = randomBytes(700_000)
  writeFileSync(`${folder}/source`, bytes)
  const file = world.disk.open(`${folder}/source`)
  await store.put('x', { file, position: 10, byteLength: 600_000 })
  await assert.rejects(
    store.put('x', { file, position: 0, byteLength: 800_000 }),
    /Cannot write file:.*two\/x: .* ends at byte 700000/,
  )
  file.close()
  assert.deepEqual(await store.get('x'), bytes.subarray(10, 600_010))
  assert.deepEqual(readdirSync(`${folder}/two`), ['x'])
})

test('a put syncs the folders that another put has created and not synced', async (t) => {
  const store = await openObjectStore(`file:${folder}/three`, world)
  writeFileSync(`${folder}/empty`, '')
  const file = world.disk.open(`${folder}/empty`)
  await assert.rejects(store.put('a/b/first', { file, position: 0, byteLength: 1 }))
  file.close()
  const syncs = t.mock.method(world.disk, 'syncDirectoryLater')
  await store.put('a/b/second', new Uint8Array(1))
  assert.deepEqual(
    syncs.mock.calls.map((call) => call.arguments[0]),
    [`${folder}/three/a/b`, `${folder}/three/a`, `${folder}/three`, folder],
  )
})

test('a URL names a folder or a bucket', () => {
  assert.deepEqual(parseStoreUrl('file:cold'), { kind: 'folder', path: 'cold' })
  assert.deepEqual(parseStoreUrl('s3://lake'), { kind: 's3', bucket: 'lake', prefix: '' })
  assert.deepEqual(parseStoreUrl('s3://lake/a/b/'), { kind: 's3', bucket: 'lake', prefix: 'a/b/' })
  for (const url of ['cold', 'file:', 'file://host/x', 's3://', 's3://key:secret@lake'])
    assert.throws(() => parseStoreUrl(url), /^(?!.*secret).*is not the URL of a store/)
})

test('of several writers that create an object, one succeeds', async () => {
  const store = new FolderStore(`${folder}/created`, world)
  const created = await Promise.all([0, 1, 2].map((n) => store.create('a', Buffer.of(n))))
  assert.equal(created.filter(Boolean).length, 1)
  assert.deepEqual(await store.get('a'), Buffer.of(created.indexOf(true)))
  assert.deepEqual(readdirSync(`${folder}/created`), ['a'])
})

test('a full disk may pass, and a rejection does not', async () => {
  for (const code of ['ENOSPC', 'EPERM']) {
    const link = (path: string): never => {
      throw new DiskError(code, path, code)
    }
    const store = new FolderStore(folder, { ...world, disk: { ...world.disk, link } })
    await assert.rejects(store.create('b', Buffer.of()), { isTransient: code === 'ENOSPC' })
  }
})
