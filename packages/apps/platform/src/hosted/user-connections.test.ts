import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import type { WebRequest } from '@samsa/ports'
import { RELAY_HEADER } from '@samsa/wire'
import type { NodeInfo } from '../node/node-info.ts'
import { userConnections } from './user-connections.ts'

test("the relay key goes only to the node's own services, and never through a proxy", async () => {
  const sent: unknown[] = []
  const request = async ({ headers, proxy }: WebRequest) => {
    sent.push([headers[RELAY_HEADER], proxy])
    return { status: 200, body: '' }
  }
  const info = {
    forClients: { protocol: 'PLAINTEXT' },
    addresses: { registry: { url: 'http://node:8081' } },
    relayKey: 'key',
  } as NodeInfo
  const { web } = userConnections({ ...createNodeWorld(), web: { request } }, info)
  for (const url of ['http://node:8081/subjects', 'http://node:8082/subjects'])
    await web?.request({ url, headers: {}, timeoutMs: 1000 })
  assert.deepEqual(sent, [
    ['key', false],
    [undefined, undefined],
  ])
})
