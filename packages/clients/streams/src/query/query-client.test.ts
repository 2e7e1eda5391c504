import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'

import { QueryClient } from './query-client.ts'
import type { QueryRequest } from './query-messages.ts'
import { isAuthorized } from './query-signature.ts'

test('a query without a time limit is sent', async (context) => {
  await using server = createServer((_request, response) => response.end('[]')).listen(
    0,
    '127.0.0.1',
  )
  await once(server, 'listening')
  const client = new QueryClient({}, { nowMs: () => 0 })
  context.after(() => client.close())
  const { port } = server.address() as AddressInfo
  assert.deepEqual(
    await client.send({ host: '127.0.0.1', port }, { store: 'counts' } as QueryRequest, Infinity),
    [],
  )
})

test('another instance gets no token, but a signature that is of no use elsewhere or later', async (context) => {
  await using server = createServer(({ headers }, response) =>
    response.end(JSON.stringify([headers.authorization])),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = new QueryClient({ token: 'the-token' }, { nowMs: () => 0 })
  context.after(() => client.close())
  const to = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const body = '{"store":"counts"}'
  const [sent]: unknown[] = await client.send(to, JSON.parse(body), Infinity)
  const header = String(sent)
  assert.doesNotMatch(header, /the-token/)
  assert.ok(isAuthorized(header, 'the-token', to, body, 60_000))
  assert.ok(!isAuthorized(header, 'the-token', to, body, 60_001))
  assert.ok(!isAuthorized(header, 'the-token', to, '{}', 0))
  assert.ok(!isAuthorized(header, 'the-token', { ...to, port: 1 }, body, 0))
  assert.ok(!isAuthorized(header, 'the-token', { ...to, host: 'other' }, body, 0))
  assert.ok(isAuthorized('Bearer the-token', 'the-token', to, body, 0))
  assert.ok(!isAuthorized('Bearer the', 'the-token', to, body, 0))
  assert.ok(!isAuthorized(header, 'another', to, body, 0))
})
