import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { exchange } from './http-client.ts'
import { HttpServer } from './http-server.ts'
import { readBody } from './request.ts'

test('the body of every method arrives as a body, and not as another request', async (t) => {
  const { network, clock } = createNodeWorld()
  const server = new HttpServer(clock, async (request) => ({
    status: 200,
    body: await readBody(request, 100),
  }))
  const { promise, resolve: listening, reject: failed } = Promise.withResolvers<number>()
  const listener = network.listen(
    { host: '127.0.0.1', port: 0, backlog: 8 },
    { listening, failed, accepted: (connection) => server.accept(connection) },
  )
  t.after(() => {
    listener.close(() => {})
    server.close()
  })
  const address = { host: '127.0.0.1', port: await promise }
  for (const method of ['POST', 'DELETE', 'GET']) {
    for (const body of ['', '{"name":"é"}', 'DELETE /other HTTP/1.1\r\nHost: a\r\n\r\n'])
      assert.deepEqual(
        await exchange(network, clock, address, { method, path: '/', body }),
        { status: 200, body },
        method,
      )
  }
})

test('a response without a length ends with its connection, and one that is cut short is an error', async () => {
  const { network, clock } = createNodeWorld()
  const respondWith = async (response: string): Promise<unknown> => {
    await using server = createServer((socket) =>
      socket.once('data', () => socket.end(response)),
    ).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = server.address()
    assert.ok(typeof address === 'object' && address !== null)
    return await exchange(
      network,
      clock,
      { host: '127.0.0.1', port: address.port },
      { method: 'GET', path: '/', body: '' },
    )
  }
  for (const body of ['', 'abc', 'x'.repeat(300_000)])
    assert.deepEqual(await respondWith(`HTTP/1.1 200 OK\r\n\r\n${body}`), { status: 200, body })
  await assert.rejects(
    respondWith('HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nabc'),
    /closed before the end/,
  )
  await assert.rejects(respondWith(''), /socket hang up/)
})

test('a path is sent unchanged, and the connection is closed after the response', async () => {
  const { network, clock } = createNodeWorld()
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = { host: '127.0.0.1', port: Object(server.address()).port }
  const path = "/a/%2E%2E/{b}?c='d'"
  const reply = exchange(network, clock, address, { method: 'GET', path, body: '' })
  const [socket] = await once(server, 'connection')
  socket.write('HTTP/1.1 204 No Content\r\n\r\n')
  assert.equal(String(await socket.toArray()).split(' ')[1], path)
  assert.equal((await reply).status, 204)
})
