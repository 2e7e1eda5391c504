import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:http'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { ConnectClient, unlessStatus } from './connect-client.ts'

/** A server with these responses, which then drops its connections. */
async function serve(context: TestContext, ...responses: [status: number, body: string][]) {
  const seen: string[] = []
  const server = createServer(({ method, url, headers }, response) => {
    seen.push(`${method} ${url}`)
    const next = responses.shift()
    if (next === undefined || headers.authorization !== `Basic ${btoa('u:hidden')}`)
      response.destroy()
    else response.writeHead(next[0]).end(next[1])
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  context.after(() => server.close())
  const url = new URL(`http://u:hidden@127.0.0.1:${Object(server.address()).port}/base/`)
  return { client: new ConnectClient({ url, world: createNodeWorld() }), seen }
}

test('only a rebalance repeats a request', async (context) => {
  const rebalance = '{"message":"a rebalance"}'
  const { client } = await serve(
    context,
    [409, rebalance],
    [500, rebalance],
    [409, '{"message":"It exists"}'],
    [400, rebalance],
    [200, '<html>'],
    [404, '<html>'],
  )
  await assert.rejects(client.create('a', {}), { status: 409, message: 'It exists' })
  await assert.rejects(unlessStatus([404], client.delete('a')), { status: 400 })
  await assert.rejects(client.names(), /is not JSON/)
  assert.equal(await unlessStatus([404], client.status('a')), undefined)
  await assert.rejects(client.delete('a'), { status: 0, message: /responds at http:\/\/127/ })
})

test('a call reaches only the connector and the tasks that it names', async (context) => {
  const { client, seen } = await serve(context, [204, ''], [202, ''], [202, ''])
  // With ".", this would delete the connector "offsets".
  for (const name of ['', '.', '..'])
    await assert.rejects(client.resetOffsets(name), /A name cannot/)
  for (const which of [0, 'failed', 'all'] as const) await client.restart('a/b', which)
  assert.deepEqual(seen, [
    'POST /base/connectors/a%2Fb/tasks/0/restart?encoded=true',
    'POST /base/connectors/a%2Fb/restart?includeTasks=true&onlyFailed=true&encoded=true',
    'POST /base/connectors/a%2Fb/restart?includeTasks=true&onlyFailed=false&encoded=true',
  ])
})
