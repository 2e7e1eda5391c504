import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Connection, Network, World } from '@samsa/ports'
import {
  ApiVersionsRequest,
  ApiVersionsResponse,
  encodeResponseFrame,
  ProduceRequest,
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
} from '@samsa/protocol'
import { sleep } from '@samsa/ports'
import { Simulation } from '@samsa/sim'
import { RpcClient, RpcError } from '../src/index.ts'

const api = { request: ApiVersionsRequest, response: ApiVersionsResponse }

/** Overwrites each chunk after its delivery, as the next read of a real socket does. */
function reusingMemory(network: Network): Network {
  return {
    ...network,
    connect: (address, handler) =>
      network.connect(address, {
        ...handler,
        data(chunk) {
          handler.data(chunk)
          chunk.fill(0xff)
        },
      }),
  }
}

/** Creates a server that calls `response` for each chunk, and a client that is connected to it. */
async function talk(
  response: (connection: Connection, chunk: Uint8Array) => void,
  workload: (rpc: RpcClient, world: World) => Promise<void>,
): Promise<void> {
  const simulation = new Simulation({ seed: 1 })
  const server = simulation.node('server', (world) => {
    world.network.listen(
      { host: 'server', port: 1 },
      {
        listening() {},
        failed: (error) => simulation.fail(error),
        accepted: (connection) => ({ data: (chunk) => response(connection, chunk), closed() {} }),
      },
    )
  })
  let isDone = false
  const client = simulation.node('client', async (world) => {
    const { clock } = world
    const network = reusingMemory(world.network)
    const rpc = new RpcClient({
      network,
      clock,
      host: 'server',
      port: 1,
      clientId: 'me',
      requestTimeoutMs: 1000,
      connectTimeoutMs: 500,
    })
    await workload(rpc, world)
    rpc.close()
    isDone = true
  })
  server.start()
  await simulation.run(10)
  client.start()
  assert.ok(await simulation.until(() => isDone, 60_000))
}

/** The correlation ids of the requests in a chunk of complete frames. */
function correlationIds(chunk: Uint8Array): number[] {
  const bytes = Buffer.from(chunk)
  const ids: number[] = []
  for (let at = 0; at < bytes.byteLength; at += 4 + bytes.readInt32BE(at))
    ids.push(bytes.readInt32BE(at + 8))
  return ids
}

test('requests in flight get responses in order', async () => {
  await talk(
    (connection, chunk) => {
      for (const id of correlationIds(chunk))
        connection.write(encodeResponseFrame(ApiVersionsResponse, 0, id, { errorCode: id }))
    },
    async (rpc) => {
      const responses = await Promise.all([0, 1, 2].map(() => rpc.request(api, 0, {})))
      assert.deepEqual(
        responses.map((response) => response.errorCode),
        [0, 1, 2],
      )
    },
  )
})

test('a request that times out closes the connection', async () => {
  await talk(
    () => {},
    async (rpc, world) => {
      const startMs = world.clock.monotonicMs()
      await assert.rejects(
        rpc.request(api, 0, {}),
        (error) => error instanceof RpcError && error.reason === 'timeout',
      )
      assert.ok(world.clock.monotonicMs() - startMs >= 1000)
      assert.ok(rpc.isClosed)
      await assert.rejects(
        rpc.request(api, 0, {}),
        (error) => error instanceof RpcError && error.reason === 'closed',
      )
    },
  )
})

test('a response with a wrong correlation id closes the connection', async () => {
  await talk(
    (connection) => connection.write(encodeResponseFrame(ApiVersionsResponse, 0, 77, {})),
    async (rpc) => {
      await assert.rejects(
        rpc.request(api, 0, {}),
        (error) => error instanceof RpcError && error.reason === 'malformed',
      )
    },
  )
})

test('requests in flight fail when the peer closes the connection', async () => {
  await talk(
    (connection) => connection.destroy(),
    async (rpc) => {
      await assert.rejects(
        rpc.request(api, 0, {}),
        (error) => error instanceof RpcError && error.reason === 'closed',
      )
    },
  )
})

test('the bytes of a response do not change when later ones arrive', async () => {
  const withBytes = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse }
  await talk(
    (connection, chunk) => {
      for (const id of correlationIds(chunk))
        connection.write(
          encodeResponseFrame(withBytes.response, 0, id, { authBytes: Uint8Array.of(id) }),
        )
    },
    async (rpc) => {
      const responses = []
      for (let count = 0; count < 3; count++) responses.push(await rpc.request(withBytes, 0, {}))
      assert.deepEqual(
        responses.map(({ authBytes }) => authBytes[0]),
        [0, 1, 2],
      )
    },
  )
})

function cast(rpc: RpcClient, bytes: number): Promise<void> {
  const partitionData = [{ index: 0, records: new Uint8Array(bytes) }]
  return rpc.sendWithoutResponse(ProduceRequest, 9, {
    acks: 0,
    topicData: [{ name: 't', partitionData }],
  })
}

test('a request without a response resolves when it is written, after a throttle or an authentication', async () => {
  for (const obstacle of ['throttle', 'login']) {
    let receivedBytes = 0
    await talk(
      (_connection, chunk) => (receivedBytes += chunk.length),
      async (rpc, { clock }) => {
        if (obstacle === 'throttle') rpc.throttle(5000)
        else void rpc.authenticate(() => sleep(clock, 500).then(() => Infinity))
        await cast(rpc, 1000)
        rpc.close()
        await sleep(clock, 1000)
      },
    )
    assert.ok(receivedBytes > 1000, obstacle)
  }
})

test('a request without a response fails if it cannot be written', async () => {
  for (const [action, reason] of [
    ['pause', 'timeout'],
    ['destroy', 'closed'],
  ] as const) {
    await talk(
      (connection) => connection[action](),
      async (rpc) => {
        await assert.rejects(cast(rpc, 8 * 1024 * 1024), { reason })
        await assert.rejects(cast(rpc, 1), { reason: 'closed' })
      },
    )
  }
})
