import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Clock } from '@samsa/ports'
import { until } from '@samsa/waits'
import { defaultHttpLimits } from '@samsa/wire'
import { HttpServer } from './http-server.ts'
import { readBody } from './request.ts'

const post = (path: string, bytes = 0): string =>
  `POST ${path} HTTP/1.1\r\nHost: a\r\nContent-Length: ${bytes}\r\n\r\n`

/** A server on a real socket, whose time only passes when the test says so. */
async function serve(t: TestContext) {
  const { network, clock: real } = createNodeWorld()
  const state = { nowMs: 0, accepted: 0, requests: 0, slow: Promise.withResolvers<void>() }
  const clock: Clock = {
    nowMs: () => state.nowMs,
    monotonicMs: () => state.nowMs,
    after: (_delayMs, run) => real.after(1, run),
  }
  const server = new HttpServer(
    clock,
    async (request) => {
      state.requests++
      const status = await readBody(request, request.url === '/small' ? 10 : 10_000).then(
        () => 200,
        () => 413,
      )
      if (request.url === '/slow') await state.slow.promise
      return { status, body: '' }
    },
    { ...defaultHttpLimits(), maxBufferedBytes: 2000 },
  )
  const { promise, resolve: listening, reject: failed } = Promise.withResolvers<number>()
  const accepted: HttpServer['accept'] = (connection) => {
    state.accepted++
    return server.accept(connection)
  }
  const listener = network.listen({ host: '127.0.0.1', port: 0 }, { listening, failed, accepted })
  t.after(() => listener.close(() => server.close()))
  const port = await promise
  const open = async (text: string) => {
    const before = { ...state }
    const socket = Object.assign(connect(port, '127.0.0.1'), { received: '' })
    socket
      .on('error', () => {})
      .on('data', (chunk) => (socket.received += String(chunk)))
      .write(text)
    await until(() =>
      text.includes('\r\n\r\n')
        ? state.requests > before.requests
        : state.accepted > before.accepted,
    )
    return socket
  }
  return { state, open }
}

test('headers, bodies and idle connections have timeouts, and a slow handler has none', async (t) => {
  const { state, open } = await serve(t)
  const [silent, headers, body] = [
    await open(''),
    await open('GET / HTTP/1.1\r\n'),
    await open(post('/', 5)),
  ]
  const [idle, slow] = [await open(post('/')), await open(post('/slow'))]
  state.nowMs = 20_000
  await until(() => silent.closed && headers.closed)
  assert.equal(body.closed, false)
  state.nowMs = 60_000
  await until(() => body.closed)
  assert.match(body.received, /^HTTP\/1.1 408 .*http.body.timeout.ms/s)
  assert.equal(idle.closed, false)
  state.nowMs = 75_000
  await until(() => idle.closed)
  state.slow.resolve()
  await until(() => slow.received.includes('200 OK'))
})

test('a body is rejected as soon as it passes its own limit or that of all bodies', async (t) => {
  const { open } = await serve(t)
  const long = await open(post('/small', 100) + 'x'.repeat(11))
  await until(() => long.received.includes('413'))
  const both = [await open(post('/', 502)), await open(post('/', 502))]
  for (const socket of both) socket.write('x'.repeat(501))
  await until(() =>
    both.some(({ closed, received }) => closed && /503.*http.max.buffered.bytes/s.test(received)),
  )
  // The bytes of both requests are free again afterwards.
  const other = both.find(({ closed }) => !closed) ?? assert.fail()
  other.write('x')
  await until(() => other.received.includes('200 OK'))
  const next = await open(post('/', 1000))
  next.write('x'.repeat(1000))
  await until(() => next.received.includes('200 OK'))
})

test('a connection may have 16 requests without a response', async (t) => {
  const { state, open } = await serve(t)
  const socket = await open(post('/').repeat(16))
  await until(() => socket.received.match(/200 OK/g)?.length === 16)
  socket.write(post('/slow').repeat(17))
  await until(() => socket.closed)
  assert.equal(state.requests, 32)
})
