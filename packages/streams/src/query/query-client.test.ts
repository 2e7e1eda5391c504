import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'

import { QueryClient } from './query-client.ts'
import type { QueryRequest } from './query-messages.ts'

test('a query without a time limit is sent', async (context) => {
  await using server = createServer((_request, response) => response.end('[]')).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = new QueryClient({})
  context.after(() => client.close())
  const { port } = server.address() as AddressInfo
  assert.deepEqual(await client.send({ host: '127.0.0.1', port }, { store: 'counts' } as QueryRequest, Infinity), [])
})
