import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import {
  apiKeys,
  ApiVersionsRequest,
  ApiVersionsResponse,
  CreateAclsRequest,
  decodeMessage,
  decodeResponseHeader,
  DeleteAclsRequest,
  DescribeAclsRequest,
  DescribeClusterRequest,
  DescribeClusterResponse,
  encodeRequestFrame,
  errorByCode,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
  InitProducerIdRequest,
  MetadataRequest,
} from '@samsa/protocol'
import { simCluster } from './sim-cluster.ts'

interface Talk {
  /** The bytes that have arrived. */
  readonly received: () => Buffer
  readonly isClosed: () => boolean
  send(bytes: Uint8Array): void
  wait(delayMs: number): Promise<void>
  close(): void
}

/** Opens a plain connection to a port of the broker. */
function dial(world: World, port: number): Talk {
  const chunks: Buffer[] = []
  let isClosed = false
  const connection = world.network.connect(
    { host: 'broker', port },
    {
      data: (chunk) => void chunks.push(Buffer.from(chunk)),
      closed: () => {
        isClosed = true
      },
    },
  )
  return {
    received: () => Buffer.concat(chunks),
    isClosed: () => isClosed,
    send: (bytes) => connection.write([Buffer.from(bytes)]),
    wait: (delayMs) => sleep(world.clock, delayMs),
    close: () => connection.destroy(),
  }
}

function request(version: number, meant: { clusterId?: string; nodeId?: number } = {}): Buffer {
  const software = { clientSoftwareName: 'test', clientSoftwareVersion: '1', ...meant }
  return Buffer.concat(
    encodeRequestFrame(
      ApiVersionsRequest,
      version,
      { correlationId: 7, clientId: 'me' },
      version < 3 ? {} : software,
    ),
  )
}

test('ApiVersions with an unknown version gets a response with version 0 and error 35', async () => {
  const cluster = simCluster(11)
  await cluster.ready()
  await cluster.client(async (world) => {
    const talk = dial(world, 9092)
    await talk.wait(20)
    const frame = request(4)
    frame.writeInt16BE(99, 6)
    talk.send(frame)
    await talk.wait(50)
    const response = talk.received().subarray(4)
    assert.equal(decodeResponseHeader(ApiVersionsResponse, 0, response).correlationId, 7)
    const { errorCode, apiKeys } = decodeMessage(ApiVersionsResponse, 0, response, 4)
    assert.equal(errorCode, 35)
    assert.deepEqual(apiKeys, [{ apiKey: 18, minVersion: 0, maxVersion: 5 }])
    // The connection stays open.
    talk.send(request(3))
    await talk.wait(50)
    assert.ok(talk.received().byteLength > response.byteLength + 100)
    assert.equal(talk.isClosed(), false)
    talk.close()
  })
})

test('a client that expects another cluster or node gets REBOOTSTRAP_REQUIRED', async () => {
  const cluster = simCluster(13)
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    const { clusterId } = await rpc.request(
      { request: DescribeClusterRequest, response: DescribeClusterResponse },
      1,
      {},
    )
    rpc.close()
    const talk = dial(world, 9092)
    await talk.wait(20)
    const cases = [
      [{}, 'NONE'],
      [{ clusterId: clusterId ?? '', nodeId: 1 }, 'NONE'],
      [{ clusterId: 'another', nodeId: 1 }, 'REBOOTSTRAP_REQUIRED'],
      [{ clusterId: clusterId ?? '', nodeId: 2 }, 'REBOOTSTRAP_REQUIRED'],
      [{ nodeId: 1 }, 'INVALID_REQUEST'],
      [{ clusterId: clusterId ?? '' }, 'INVALID_REQUEST'],
    ] as const
    for (const [meant, expected] of cases) {
      const before = talk.received().byteLength
      talk.send(request(5, meant))
      await talk.wait(50)
      const { errorCode } = decodeMessage(
        ApiVersionsResponse,
        5,
        talk.received().subarray(before + 4),
        4,
      )
      assert.equal(errorByCode(errorCode).name, expected, JSON.stringify(meant))
    }
    talk.close()
  })
})

test('a request for ACLs with an UNKNOWN element closes its connection', async () => {
  const cluster = simCluster(14)
  await cluster.ready()
  await cluster.client(async (world) => {
    const filter = {
      resourceTypeFilter: 2,
      resourceNameFilter: null,
      principalFilter: null,
      hostFilter: null,
      operation: 1,
      permissionType: 1,
    }
    const created = {
      resourceType: 2,
      resourceName: 't',
      principal: 'User:a',
      host: '*',
      operation: 3,
      permissionType: 3,
    }
    const header = { correlationId: 1, clientId: 'me' }
    const described = (body: object): Uint8Array[] =>
      encodeRequestFrame(DescribeAclsRequest, 3, header, { ...filter, ...body })
    const deleted = (body: object): Uint8Array[] =>
      encodeRequestFrame(DeleteAclsRequest, 3, header, {
        filters: [filter, { ...filter, ...body }],
      })
    const made = (body: object): Uint8Array[] =>
      encodeRequestFrame(CreateAclsRequest, 3, header, { creations: [{ ...created, ...body }] })
    const cases = [
      [described({}), false],
      [described({ resourceTypeFilter: 0 }), true],
      [described({ operation: 0 }), true],
      [described({ permissionType: 0 }), true],
      [described({ patternTypeFilter: 0 }), true],
      // The code is not defined in any version, but it is not the code of UNKNOWN.
      [described({ resourceTypeFilter: 99 }), false],
      [deleted({}), false],
      [deleted({ resourceTypeFilter: 0 }), true],
      [made({}), false],
      [made({ resourcePatternType: 0 }), true],
    ] as const
    for (const [index, [frame, isClosed]] of cases.entries()) {
      const talk = dial(world, 9092)
      await talk.wait(20)
      talk.send(Buffer.concat(frame))
      await talk.wait(100)
      assert.deepEqual(
        [talk.isClosed(), talk.received().byteLength > 0],
        [isClosed, !isClosed],
        `case ${index}`,
      )
      talk.close()
    }
  })
})

test('unstable versions are advertised and supported only if the configuration enables them', async () => {
  for (const [setting, highest] of [
    ['false', 5],
    ['true', 6],
  ] as const) {
    const cluster = simCluster(12, { 'unstable.api.versions.enable': setting })
    await cluster.ready()
    await cluster.client(async (world) => {
      const talk = dial(world, 9092)
      await talk.wait(20)
      talk.send(request(3))
      await talk.wait(50)
      const response = talk.received().subarray(4)
      const { apiKeys: offered } = decodeMessage(ApiVersionsResponse, 3, response, 4)
      assert.equal(
        offered.find(({ apiKey }) => apiKey === apiKeys.InitProducerId)?.maxVersion,
        highest,
      )
      talk.send(
        Buffer.concat(
          encodeRequestFrame(
            InitProducerIdRequest,
            6,
            { correlationId: 8, clientId: 'me' },
            { transactionTimeoutMs: 1000 },
          ),
        ),
      )
      await talk.wait(200)
      assert.equal(talk.isClosed(), highest < 6)
      talk.close()
    })
  }
})

test('a malformed request closes its connection and no other', async () => {
  const cluster = simCluster(12)
  await cluster.ready()
  await cluster.client(async (world) => {
    const other = dial(world, 9092)
    const metadata = Buffer.concat(
      encodeRequestFrame(
        MetadataRequest,
        12,
        { correlationId: 1, clientId: 'me' },
        { topics: [{ name: 'x' }] },
      ),
    )
    const cut = Buffer.from(metadata)
    cut.writeInt32BE(metadata.byteLength - 4 - 6, 0)
    const unknownVersion = Buffer.from(metadata)
    unknownVersion.writeInt16BE(77, 6)
    const oversized = Buffer.from([0x7f, 0xff, 0xff, 0xff])
    const negative = Buffer.from([0xff, 0xff, 0xff, 0xff])
    for (const bytes of [
      cut.subarray(0, -6),
      unknownVersion,
      oversized,
      negative,
      Buffer.from('GET / HTTP/1.1\r\n\r\n'),
    ]) {
      const talk = dial(world, 9092)
      await talk.wait(20)
      talk.send(bytes)
      await talk.wait(50)
      assert.equal(talk.isClosed(), true)
    }
    other.send(request(3))
    await other.wait(50)
    assert.ok(other.received().byteLength > 100)
    other.close()
  })
})

test('the connections of one address are limited, and idle ones are closed', async () => {
  const cluster = simCluster(13, {
    'max.connections.per.ip': '2',
    'connections.max.idle.ms': '1000',
  })
  await cluster.ready()
  await cluster.client(async (world) => {
    const first = dial(world, 9092)
    const second = dial(world, 9092)
    await first.wait(50)
    const third = dial(world, 9092)
    await first.wait(50)
    assert.deepEqual([first.isClosed(), second.isClosed(), third.isClosed()], [false, false, true])
    await first.wait(700)
    first.send(request(3))
    await first.wait(700)
    assert.deepEqual([first.isClosed(), second.isClosed()], [false, true])
    await first.wait(1500)
    assert.equal(first.isClosed(), true)
  })
})

test('an override for an address applies, and can be changed', async () => {
  // The client is the second machine of the simulation.
  const cluster = simCluster(13, { 'max.connections.per.ip.overrides': '10.0.0.2:1' })
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const admin = connect()
    await sleep(world.clock, 50)
    const rejected = dial(world, 9092)
    await rejected.wait(50)
    const api = {
      request: IncrementalAlterConfigsRequest,
      response: IncrementalAlterConfigsResponse,
    }
    const resources = [
      {
        resourceType: 4,
        resourceName: '1',
        configs: [{ name: 'max.connections.per.ip.overrides', value: '10.0.0.2:2' }],
      },
    ]
    assert.equal((await admin.request(api, 1, { resources })).responses[0]?.errorCode, 0)
    await sleep(world.clock, 200)
    const accepted = dial(world, 9092)
    await accepted.wait(50)
    assert.deepEqual([rejected.isClosed(), accepted.isClosed()], [true, false])
  })
})

test('after max.connections a new connection waits until another one is closed', async () => {
  const cluster = simCluster(14, {
    'max.connections': '1',
    'inter.broker.listener.name': 'PLAINTEXT',
    'controlled.shutdown.enable': 'false',
  })
  await cluster.ready()
  await cluster.client(async (world) => {
    const first = dial(world, 9093)
    await first.wait(50)
    const second = dial(world, 9093)
    await first.wait(20)
    second.send(request(3))
    await first.wait(100)
    assert.equal(second.received().byteLength, 0)
    first.close()
    await first.wait(100)
    assert.ok(second.received().byteLength > 100)
    second.close()
  })
})

test('at max.connections each connection between brokers replaces one that is served, also after a wait', async () => {
  const cluster = simCluster(14, {
    listeners: 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093,EXTRA://broker:9099',
    'advertised.listeners': 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093,EXTRA://broker:9099',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'max.connections': '4',
    'listener.name.plaintext.max.connection.creation.rate': '1',
    'quota.window.num': '2',
  })
  await cluster.ready()
  await cluster.client(async (world) => {
    const served = Array.from({ length: 4 }, () => dial(world, 9099))
    await sleep(world.clock, 50)
    const waiting = dial(world, 9099)
    await waiting.wait(50)
    for (const talk of served) talk.send(request(0))
    await waiting.wait(50)
    const brokers = [dial(world, 9092), dial(world, 9092)]
    const closed = (): number => served.filter((talk) => talk.isClosed()).length
    await waiting.wait(50)
    assert.deepEqual([closed(), waiting.isClosed()], [1, false])
    await waiting.wait(2000)
    assert.deepEqual([closed(), waiting.isClosed()], [2, false])
    for (const talk of [...served, waiting, ...brokers]) talk.close()
  })
})

test('connections that exceed the creation rate are served later', async () => {
  const cluster = simCluster(18, { 'max.connection.creation.rate': '2', 'quota.window.num': '2' })
  await cluster.ready()
  await cluster.client(async (world) => {
    const talks = Array.from({ length: 5 }, () => dial(world, 9092))
    for (const talk of talks) talk.send(request(0))
    const responded = (): number => talks.filter((talk) => talk.received().length > 0).length
    await talks[0]?.wait(100)
    assert.equal(responded(), 2, 'the connections of one window are served immediately')
    await talks[0]?.wait(500)
    assert.equal(responded(), 3)
    await talks[0]?.wait(1000)
    assert.equal(responded(), 5)
    for (const talk of talks) talk.close()
  })
})

test('metrics and health are served over HTTP', async () => {
  const cluster = simCluster(15)
  await cluster.ready()
  await cluster.client(async (world) => {
    const talk = dial(world, 8080)
    await talk.wait(20)
    const get = async (path: string): Promise<string> => {
      const before = talk.received().byteLength
      talk.send(Buffer.from(`GET ${path} HTTP/1.1\r\nHost: broker\r\n\r\n`))
      await talk.wait(100)
      return talk.received().subarray(before).toString('utf8')
    }
    assert.match(
      await get('/metrics'),
      /^HTTP\/1\.1 200 OK\r\n[^]*kafka_server_replicamanager_leadercount/i,
    )
    assert.match(await get('/health'), /^HTTP\/1\.1 200 [^]*"ready":true/)
    assert.match(await get('/health/ready'), /^HTTP\/1\.1 200 /)
    assert.match(await get('/nothing'), /^HTTP\/1\.1 404 /)
    talk.send(Buffer.from('POST /metrics HTTP/1.1\r\n\r\n'))
    await talk.wait(100)
    assert.match(talk.received().toString('utf8'), /HTTP\/1\.1 405 /)
    assert.equal(talk.isClosed(), true)
  })
})

test('a waiting connection that is closed frees no slot, and controller connections are counted separately', async () => {
  const cluster = simCluster(16, { 'max.connections': '1', 'connections.max.idle.ms': '1000' })
  await cluster.ready()
  await cluster.client(async (world) => {
    const first = dial(world, 9092)
    const toController = dial(world, 9093)
    await first.wait(50)
    first.send(request(3))
    toController.send(request(3))
    await first.wait(50)
    assert.ok(first.received().byteLength > 100 && toController.received().byteLength > 0)
    const second = dial(world, 9092)
    await first.wait(500)
    first.send(request(3))
    const third = dial(world, 9092)
    third.send(request(3))
    // The second connection has now waited for longer than the idle timeout, and is closed.
    await first.wait(800)
    assert.deepEqual(
      [first.isClosed(), second.isClosed(), third.received().byteLength],
      [false, true, 0],
    )
    first.close()
    await third.wait(100)
    assert.ok(third.received().byteLength > 100)
    third.close()
    toController.close()
  })
})

test('a connection that waits on a removed listener frees no slot', async () => {
  const kept = 'PLAINTEXT://broker:9092,CONTROLLER://broker:9093'
  const cluster = simCluster(15, {
    'max.connections': '1',
    listeners: `${kept},EXTRA://broker:9099`,
    'advertised.listeners': kept,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,EXTRA:PLAINTEXT',
  })
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const admin = connect()
    await sleep(world.clock, 50)
    const waiting = dial(world, 9099)
    await waiting.wait(50)
    const api = {
      request: IncrementalAlterConfigsRequest,
      response: IncrementalAlterConfigsResponse,
    }
    const resources = [
      { resourceType: 4, resourceName: '1', configs: [{ name: 'listeners', value: kept }] },
    ]
    assert.equal((await admin.request(api, 1, { resources })).responses[0]?.errorCode, 0)
    await waiting.wait(200)
    const next = dial(world, 9092)
    await next.wait(20)
    next.send(request(3))
    await next.wait(100)
    assert.equal(next.received().byteLength, 0)
    admin.close()
    await next.wait(100)
    assert.ok(next.received().byteLength > 100)
  })
})

test('a client that pipelines scrapes gets responses only as fast as it reads them', async (t) => {
  const warn = t.mock.method(process, 'emitWarning')
  const cluster = simCluster(17)
  await cluster.ready()
  await cluster.client(async (world) => {
    const talk = dial(world, 8080)
    await talk.wait(20)
    const count = 60
    talk.send(Buffer.from('GET /metrics HTTP/1.1\r\n\r\n'.repeat(count)))
    await talk.wait(5000)
    assert.equal(talk.received().toString('latin1').split('HTTP/1.1 200').length - 1, count)
    talk.close()
  })
  assert.equal(warn.mock.callCount(), 0)
})

test('ApiVersions lists each API once, from Produce on', async () => {
  const cluster = simCluster(11)
  await cluster.ready()
  await cluster.client(async (world) => {
    const talk = dial(world, 9092)
    await talk.wait(20)
    talk.send(request(4))
    await talk.wait(50)
    const keys = decodeMessage(ApiVersionsResponse, 4, talk.received(), 8).apiKeys.map(
      ({ apiKey }) => apiKey,
    )
    assert.equal(new Set(keys).size, keys.length)
    assert.deepEqual(keys.slice(0, 6), [0, 1, 2, 3, 8, 9])
  })
})
