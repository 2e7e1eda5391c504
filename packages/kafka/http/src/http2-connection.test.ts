import assert from 'node:assert/strict'
import { request as requestHttp1 } from 'node:http'
import type { IncomingMessage } from 'node:http'
import { connect } from 'node:http2'
import type { ClientHttp2Session } from 'node:http2'
import type { Readable, Writable } from 'node:stream'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Clock } from '@samsa/ports'
import { until } from '@samsa/waits'
import { defaultHttpLimits } from '@samsa/wire'
import { HttpServer } from './http-server.ts'
import type { ServerReply } from './reply.ts'
import { readBody } from './request.ts'

/** A server on a real socket, whose time only passes when the test says so. */
async function serve(t: TestContext) {
  const { network, clock: real } = createNodeWorld()
  const state = { nowMs: 0, requests: 0, closed: 0, parts: 0, bodies: Array.of<string>() }
  const slow = Promise.withResolvers<void>()
  const clock: Clock = {
    nowMs: () => state.nowMs,
    monotonicMs: () => state.nowMs,
    after: (_delayMs, run) => real.after(1, run),
  }
  async function* parts(request: IncomingMessage): AsyncIterable<string> {
    if (request.url === '/echo') return yield* request
    if (request.url === '/quiet') return yield* ['first', slow.promise.then(() => 'last')]
    for (; ; state.parts++) yield 'x'.repeat(32_768)
  }
  const app = async (request: IncomingMessage): Promise<ServerReply> => {
    state.requests++
    const { url, method, headers } = request
    const onClose = (): void => void state.closed++
    if (['/echo', '/quiet', '/endless'].includes(url ?? ''))
      return { status: 200, body: parts(request), isDuplex: url === '/echo', onClose }
    if (url === '/denied') return { status: 401, body: 'no' }
    if (url === '/slow') await slow.promise
    const body = await readBody(request, 10_000).catch(() => 'cut off')
    state.bodies.push(body)
    return { status: 200, body: `${method} ${url} ${headers.host?.split(':')[0]} ${body}` }
  }
  const server = new HttpServer(clock, app, { ...defaultHttpLimits(), maxBufferedBytes: 2000 })
  server.offerHttp2()
  const { promise, resolve: listening, reject: failed } = Promise.withResolvers<number>()
  const accepted: HttpServer['accept'] = (connection) => server.accept(connection)
  const listener = network.listen({ host: '127.0.0.1', port: 0 }, { listening, failed, accepted })
  t.after(() => listener.close(() => server.close()))
  const url = `http://127.0.0.1:${await promise}`
  return { state, slow, url, session: connect(url).on('error', () => {}) }
}

interface Call {
  readonly out: Writable
  from?: Readable
  status?: number | undefined
  text: string
  isClosed: boolean
}

function post(target: ClientHttp2Session | string, path: string, reads = true): Call {
  const out =
    typeof target === 'string'
      ? requestHttp1(target + path, { method: 'POST', agent: false })
      : target.request({ ':method': 'POST', ':path': path })
  const call: Call = { out, text: '', isClosed: false }
  const events: Writable = out
  events.on('error', () => {}).on('close', () => (call.isClosed = true))
  events.on('response', (response: IncomingMessage & { ':status'?: number }) => {
    call.status = response.statusCode ?? response[':status']
    call.from = ('pipe' in response ? response : (out as Writable & Readable)).on('error', () => {})
    if (reads) call.from.on('data', (chunk) => (call.text += String(chunk)))
  })
  return call
}

for (const protocol of ['HTTP/1.1', 'HTTP/2']) {
  const start = async (t: TestContext) => {
    const served = await serve(t)
    return { ...served, target: protocol === 'HTTP/2' ? served.session : served.url }
  }

  test(`${protocol}: a handler gets the same request, and never half a body`, async (t) => {
    const { state, target } = await start(t)
    const whole = post(target, '/a?b')
    whole.out.end('body')
    await until(() => whole.isClosed)
    assert.equal(whole.text, 'POST /a?b 127.0.0.1 body')
    const half = post(target, '/')
    half.out.write('half')
    await until(() => state.requests === 2)
    half.out.destroy(new Error('leaves'))
    await until(() => state.bodies.length === 2)
    assert.equal(state.bodies[1], 'cut off')
  })

  test(`${protocol}: a body is answered while it arrives, without a time limit`, async (t) => {
    const { state, target } = await start(t)
    const [echo, late] = [post(target, '/echo'), post(target, '/')]
    for (const { out } of [echo, late]) out.write('a')
    await until(() => echo.text === 'a' && state.requests === 2)
    state.nowMs = 600_000
    await until(() => late.status === 408)
    echo.out.end('b'.repeat(500_000))
    await until(() => echo.text.length === 500_001 && state.closed === 1)
  })

  test(`${protocol}: a stream waits for its client, and learns that it has left`, async (t) => {
    const { state, target } = await start(t)
    const [quiet, stalled] = [post(target, '/quiet'), post(target, '/endless', false)]
    for (const { out } of [quiet, stalled]) out.end()
    await until(() => quiet.text === 'first' && state.parts > 0)
    for (let before = -1; before !== state.parts; await sleep(30)) before = state.parts
    assert.ok(state.parts < 1000)
    await until(() => (state.nowMs += 75_000) > 0 && state.closed === 1)
    assert.equal(quiet.isClosed, false)
    quiet.out.destroy()
    await until(() => state.closed === 2)
  })

  test(`${protocol}: bodies count for the limit of the server`, async (t) => {
    const { state, target } = await start(t)
    const large = post(target, '/')
    large.out.write('x')
    await until(() => state.requests === 1)
    large.out.write('x'.repeat(1500))
    await until(() => large.status === 503 && state.bodies.length === 1)
    const next = post(target, '/')
    next.out.end('x'.repeat(900))
    await until(() => next.status === 200)
  })
}

test('HTTP/2: a response closes a stream whose body nobody reads', async (t) => {
  const { session } = await serve(t)
  const denied = post(session, '/denied')
  denied.out.write('x')
  await until(() => denied.isClosed)
  assert.deepEqual([denied.status, denied.text], [401, 'no'])
})

test('HTTP/2: streams that were reset count until their handlers return', async (t) => {
  const { state, slow, session } = await serve(t)
  const calls = Array.from({ length: 100 }, () => post(session, '/slow'))
  await until(() => state.requests === 100)
  for (const { out } of calls) out.destroy()
  const refused = post(session, '/')
  await until(() => refused.isClosed)
  assert.equal(state.requests, 100)
  slow.resolve()
  await until(() => state.bodies.length === 100)
  const next = post(session, '/')
  next.out.end()
  await until(() => next.status === 200)
})

test('HTTP/2: an idle connection is closed, and one that is lost ends its streams', async (t) => {
  const { state, url, session } = await serve(t)
  const other = connect(url).on('error', () => {})
  const quiet = post(other, '/quiet')
  quiet.out.end()
  await until(() => quiet.text === 'first')
  state.nowMs = 75_000
  await until(() => session.closed || session.destroyed)
  assert.equal(state.closed, 0)
  other.destroy()
  await until(() => state.closed === 1)
})
