import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { parseSettings, RetriableError } from '@samsa/connect'
import { createNodeWorld } from '@samsa/node-runtime'
import { openBucket } from './bucket.ts'
import { settings } from './settings.ts'

test('a write fails if another task was first, and is repeated only if that can help', async (t) => {
  const seen: unknown[] = []
  await using server = createServer(({ url = '', headers }, response) => {
    seen.push(
      [
        headers['if-match'] ?? headers['if-none-match'],
        headers['x-amz-server-side-encryption'],
      ].join(),
    )
    response.writeHead(Number(/\d+/.exec(url))).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const config = parseSettings(settings, {
    'store.url': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    's3.bucket.name': 'lake',
    's3.ssea.name': 'AES256',
    'aws.access.key.id': 'id',
    'aws.secret.access.key': 'secret',
  })
  const bucket = openBucket(config, createNodeWorld().clock)
  t.after(() => bucket.close())
  await assert.rejects(bucket.put('a//412', Buffer.of(1), 'old'), /another task has changed it/)
  await assert.rejects(bucket.put('409', Buffer.of(1), null), RetriableError)
  await assert.rejects(
    bucket.put('403', Buffer.of(1)),
    (error) => !(error instanceof RetriableError),
  )
  assert.deepEqual(seen, ['old,AES256', '*,AES256', ',AES256'])
})
