import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { UnavailableError } from '../errors.ts'
import { Storages } from './storages.ts'

test('each location has its own bucket, and gets the newest credentials', async (t) => {
  const seen: string[] = []
  await using server = createServer(({ url = '', headers }, response) => {
    seen.push([url.split('?')[0], headers.range, headers['x-amz-security-token']].join())
    response.writeHead(url.includes('busy') ? 409 : 200).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const properties = {
    's3.endpoint': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    's3.access-key-id': 'id',
    's3.secret-access-key': 'secret',
  }
  const storage = new Storages(properties, undefined, createNodeWorld())
  t.after(() => storage.close())
  await storage.read('s3://one/a//b', { start: 2, end: 5 })
  await assert.rejects(storage.read('s3a://two/busy'), UnavailableError)
  storage.configure({ ...properties, 's3.session-token': 'new' })
  await storage.delete('s3://one/a')
  assert.deepEqual(seen, ['/one/a//b,bytes=2-4,', '/two/busy,,', '/one/a,,new'])
})

test('a local file must be below the root, and allowed', async () => {
  const world = { ...createNodeWorld(), checkPath: () => assert.fail('not allowed') }
  const storage = new Storages({}, '/lake', world)
  for (const location of ['/lake2/a', 'file:/lake/../a'])
    await assert.rejects(storage.read(location), /it is outside/)
  await assert.rejects(storage.read('/lake/a'), /not allowed/)
})
