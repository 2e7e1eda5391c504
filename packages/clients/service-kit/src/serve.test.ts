import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'
import { serve } from './serve.ts'
import type { HttpService, HttpServiceHost } from './service.ts'

type Host = Pick<HttpServiceHost, 'network' | 'address'>

test('a service that does not become ready is closed, and its port is free again', async () => {
  const world = createNodeWorld()
  await using running = new AsyncDisposableStack()
  running.defer(() => world.close())
  const [started, closed]: [number[], number[]] = [[], []]
  const start = (ready: () => Promise<void>, port: number): ReturnType<typeof serve> =>
    serve(
      ({ address }: Host): HttpService => {
        started.push(address.port)
        return {
          ready: ready(),
          accept: () => ({ data() {}, closed() {} }),
          close: async () => void closed.push(address.port),
        }
      },
      { network: world.network, address: { scheme: 'http', host: '127.0.0.1', port } },
    )

  await assert.rejects(
    start(() => Promise.reject(new Error('no topic')), 0),
    /no topic/,
  )
  const [port = 0] = started
  assert.ok(port > 0)
  assert.deepEqual(closed, [port])

  const { url } = running.use(await start(async () => {}, port))
  assert.equal(url, `http://127.0.0.1:${port}`)
  await assert.rejects(
    start(async () => {}, port),
    { code: 'EADDRINUSE' },
  )
  assert.deepEqual(started, [port, port])
})
