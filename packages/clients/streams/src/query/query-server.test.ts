import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { listenForQueries } from './query-server.ts'
import { signQuery } from './query-signature.ts'

test('after five wrong tokens an address has to wait', async () => {
  await using server = await listenForQueries(
    createNodeWorld(),
    { host: '127.0.0.1', port: 0 },
    { stores: [], token: 'right' },
    async () => [],
  )
  const send = (token: string): Promise<Response> =>
    fetch(`http://127.0.0.1:${Object(server.address()).port}`, {
      headers: { authorization: `Bearer ${token}` },
    })
  for (let n = 0; n < 5; n++)
    assert.deepEqual([(await send('right')).status, (await send('wrong')).status], [404, 401])
  const { status, headers } = await send('right')
  assert.deepEqual([status, headers.has('retry-after')], [429, true])
})

test('a signature opens one query of a served store, and no other route has data', async () => {
  const address = { host: '127.0.0.1', port: 0 }
  const options = { stores: ['open'], token: 'right' }
  await using server = await listenForQueries(createNodeWorld(), address, options, async () => [])
  const send = (method: string, path: string, body = '', signed = body): Promise<Response> =>
    fetch(`http://127.0.0.1:${Object(server.address()).port}${path}`, {
      method,
      headers: { authorization: signQuery('right', address, signed, Date.now()) },
      body: body || null,
    })
  const responses = [
    await send('POST', '/v1/query', '{"store":"open"}'),
    await send('POST', '/v1/query', '{"store":"open"}', '{"store":"other"}'),
    await send('POST', '/v1/query', '{"store":"closed"}'),
    await send('DELETE', '/v1/query', '{"store":"open"}'),
  ]
  assert.equal(responses.map(({ status }) => status).join(), '200,401,403,404')
  const { paths } = Object(await (await send('GET', '/openapi.json')).json())
  assert.deepEqual(
    Object.entries<object>(paths).map(
      ([path, methods]) => `${Object.keys(methods).join()} ${path}`,
    ),
    ['post /v1/query', 'get /openapi.json'],
  )
})
