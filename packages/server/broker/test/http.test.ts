import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { createTopic, simCluster } from './sim-cluster.ts'
import { simNodes } from './sim-nodes.ts'

/** The bytes that the endpoint sends until it closes the connection or `untilMs` have passed. */
async function exchange(
  world: World,
  requests: readonly string[],
  limitMs: number,
): Promise<{ readonly text: string; readonly closedMs: number | undefined }> {
  const startedMs = world.clock.monotonicMs()
  let text = ''
  let closedMs: number | undefined
  const over = Promise.withResolvers<void>()
  const connection = world.network.connect(
    { host: 'broker', port: 8080 },
    {
      data: (chunk) => void (text += Buffer.from(chunk).toString()),
      closed: () => {
        closedMs = world.clock.monotonicMs() - startedMs
        over.resolve()
      },
    },
  )
  for (const request of requests) {
    connection.write([Buffer.from(request)])
    await sleep(world.clock, 1000)
  }
  world.clock.after(limitMs, over.resolve)
  await over.promise
  connection.destroy()
  return { text, closedMs }
}

test('metrics are sent in chunks, and pipelined requests get responses in order', async () => {
  const cluster = simCluster(1)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    await createTopic(connect(), 'many', 500)
    // The logs are created at the pace of the disk.
    await sleep(world.clock, 1000)
    const get = (path: string, close = ''): string => `GET ${path} HTTP/1.1\r\n${close}\r\n`
    const requests =
      get('/metrics') +
      get('/health/live') +
      get('/nothing') +
      get('/health', 'Connection: close\r\n')
    const { text, closedMs } = await exchange(world, [requests], 10_000)
    assert.notEqual(closedMs, undefined)
    assert.deepEqual(text.match(/HTTP\/1\.1 \d+/g), [
      'HTTP/1.1 200',
      'HTTP/1.1 200',
      'HTTP/1.1 404',
      'HTTP/1.1 200',
    ])
    const body = extractBody(text)
    assert.equal(
      body.match(/^kafka_log_log_size\{topic="many",partition="\d+"\} 0$/gm)?.length,
      500,
    )
    const names = body.match(/(?<=^# TYPE )\S+/gm) ?? []
    assert.deepEqual(names, names.toSorted())
  })
})

test('idle connections, and those with an incomplete request, are closed', async () => {
  const cluster = simCluster(2, { 'http.idle.timeout.ms': '60000' })
  await cluster.ready()
  await cluster.client(async (world) => {
    const silent = await exchange(world, [], 200_000)
    assert.ok(
      silent.closedMs !== undefined && silent.closedMs >= 20_000 && silent.closedMs < 40_000,
      `${silent.closedMs}`,
    )
    const idle = await exchange(world, ['GET /health HTTP/1.1\r\n\r\n'], 200_000)
    assert.ok(
      idle.closedMs !== undefined && idle.closedMs >= 60_000 && idle.closedMs < 80_000,
      `${idle.closedMs}`,
    )
    const slow = await exchange(
      world,
      'GET /health HTTP/1.1 and so it goes on, a byte each second'.split(''),
      0,
    )
    assert.ok(slow.closedMs !== undefined && slow.closedMs < 50_000, `${slow.closedMs}`)
    const old = await exchange(world, ['GET /metrics HTTP/1.0\r\n\r\n'], 10_000)
    assert.match(old.text, /^HTTP\/1\.1 200 OK\r\n[^#]*Connection: close\r\n\r\n# HELP/)
    assert.notEqual(old.closedMs, undefined)
  })
})

/** The body of the first response, which is chunked. */
function extractBody(text: string): string {
  let body = ''
  for (let at = text.indexOf('\r\n\r\n') + 4; ;) {
    const lineEnd = text.indexOf('\r\n', at)
    const length = Number.parseInt(text.slice(at, lineEnd), 16)
    if (length === 0) return body
    body += text.slice(lineEnd + 2, lineEnd + 2 + length)
    at = lineEnd + 2 + length + 2
  }
}

test('the next connection loads the HTTP server if that has failed', async () => {
  let loads = 0
  const loadingHttp = (): void => assert(++loads > 1, 'too many open files')
  const options = { hostOf: () => 'broker', httpPort: 8080, loadingHttp }
  const nodes = simNodes(1, { 1: 'broker,controller' }, options)
  await nodes.ready()
  await nodes.client(async (_connect, world) => {
    const probe = () => exchange(world, ['GET /health/live HTTP/1.1\r\n\r\n'], 1000)
    assert.equal((await probe()).text, '')
    assert.match((await probe()).text, /^HTTP\/1.1 200/)
  })
})
