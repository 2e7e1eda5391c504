import assert from 'node:assert/strict'
import { test } from 'node:test'
import { plainMessage } from '@samsa/auth'
import type { World } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import { digests } from '@samsa/wire'
import type { RpcClient } from '@samsa/wire'
import { API_VERSIONS, authenticate, password, pause, saslNodes } from './sasl-nodes.ts'

const HANDSHAKE = {
  request: protocol.SaslHandshakeRequest,
  response: protocol.SaslHandshakeResponse,
}
const AUTHENTICATE = {
  request: protocol.SaslAuthenticateRequest,
  response: protocol.SaslAuthenticateResponse,
}
const METADATA = { request: protocol.MetadataRequest, response: protocol.MetadataResponse }
const ALTER = {
  request: protocol.IncrementalAlterConfigsRequest,
  response: protocol.IncrementalAlterConfigsResponse,
}
const ALTER_SCRAM = {
  request: protocol.AlterUserScramCredentialsRequest,
  response: protocol.AlterUserScramCredentialsResponse,
}
const CLOSED = { reason: 'closed' }

const nodes = saslNodes({
  'connections.max.reauth.ms': '5000',
  'queued.max.request.bytes': '2000000',
  'socket.request.max.bytes': '2000000',
})
await nodes.ready()

function scenario(
  name: string,
  run: (connect: () => RpcClient, world: World) => Promise<void>,
): void {
  test(name, () => nodes.client((connect, world) => run(() => connect(1), world)))
}

async function plain(
  rpc: RpcClient,
  user: string,
  secret = `${user}-secret`,
): Promise<protocol.SaslAuthenticateResponse> {
  await rpc.request(HANDSHAKE, 1, { mechanism: 'PLAIN' })
  return await rpc.request(AUTHENTICATE, 2, { authBytes: plainMessage(user, secret) })
}

/** Announces a frame and sends only a part of it. */
function partOfFrame({ network }: World, frameBytes: number): { isClosed: boolean } {
  const state = { isClosed: false }
  const start = Buffer.alloc(100)
  start.writeInt32BE(frameBytes)
  network
    .connect({ host: 'node1', port: 9092 }, { data() {}, closed: () => (state.isClosed = true) })
    .write([start])
  return state
}

scenario(
  'no request is served before authentication, in the middle of one, or behind a failed one',
  async (connect) => {
    const beginnings: Record<string, (rpc: RpcClient) => unknown> = {
      nothing: () => undefined,
      versions: (rpc) => rpc.request(API_VERSIONS, 0, {}),
      handshake: (rpc) => rpc.request(HANDSHAKE, 1, { mechanism: 'PLAIN' }),
      'a second handshake': async (rpc) => [
        await plain(rpc, 'alice'),
        await rpc.request(HANDSHAKE, 1, { mechanism: 'PLAIN' }),
      ],
      'a wrong password and a right one, without waiting': (rpc) => {
        rpc.send(HANDSHAKE, 1, { mechanism: 'PLAIN' }, () => {})
        for (const secret of ['wrong', 'alice-secret'])
          rpc.send(AUTHENTICATE, 2, { authBytes: plainMessage('alice', secret) }, () => {})
      },
    }
    for (const [name, begin] of Object.entries(beginnings)) {
      const rpc = connect()
      await begin(rpc)
      await assert.rejects(rpc.request(METADATA, 9, {}), CLOSED, name)
    }
  },
)

scenario(
  'a failed authentication gets a response after the configured delay',
  async (connect, { clock }) => {
    const beganMs = clock.monotonicMs()
    assert.equal(
      (await plain(connect(), 'alice', 'wrong')).errorCode,
      protocol.errorCodes.SASL_AUTHENTICATION_FAILED,
    )
    const tookMs = clock.monotonicMs() - beganMs
    assert.ok(tookMs >= 100 && tookMs < 130, `${tookMs} ms`)
  },
)

scenario(
  'a session ends unless the same user logs in again with the same mechanism',
  async (connect, world) => {
    const [kept, expired, otherUser, otherMechanism] = [connect(), connect(), connect(), connect()]
    for (const rpc of [kept, expired, otherUser, otherMechanism])
      assert.equal((await plain(rpc, 'alice')).sessionLifetimeMs, 5000)
    await pause(world, 5100)
    await plain(kept, 'alice')
    assert.equal(
      (await kept.request(HANDSHAKE, 1, { mechanism: 'PLAIN' })).errorCode,
      protocol.errorCodes.ILLEGAL_SASL_STATE,
      'too soon',
    )
    await kept.request(METADATA, 9, {})
    assert.match((await plain(otherUser, 'bob')).errorMessage ?? '', /Cannot change principals/)
    await otherMechanism.request(HANDSHAKE, 1, { mechanism: 'SCRAM-SHA-256' })
    await assert.rejects(otherMechanism.request(AUTHENTICATE, 2, {}), CLOSED)
    for (const rpc of [expired, otherUser, otherMechanism])
      await assert.rejects(rpc.request(METADATA, 9, {}), CLOSED)
  },
)

scenario(
  'unauthenticated clients have little memory and time, and take none from other clients',
  async (connect, world) => {
    const oversized = partOfFrame(world, 512 * 1024 + 1)
    await pause(world, 50)
    assert.ok(oversized.isClosed)
    const unauthenticated = Array.from({ length: 100 }, () => partOfFrame(world, 512 * 1024))
    // They are read in rotation.
    await pause(world, 200)
    assert.equal(unauthenticated.filter(({ isClosed }) => !isClosed).length, 32)
    const rpc = await authenticate(connect(), world, password('PLAIN', 'alice'))
    await rpc.request(AUTHENTICATE, 2, { authBytes: new Uint8Array(600_000) }, 1000)
    await pause(world, 30_000)
    assert.ok(unauthenticated.every(({ isClosed }) => isClosed))
    assert.match(
      (await plain(connect(), 'alice', 'x'.repeat(100_000))).errorMessage ?? '',
      /Invalid username/,
      'the memory is free again',
    )
  },
)

test("only the controller listener accepts the node's own SCRAM password, also beside a stored one", () =>
  nodes.client(async (connect, world) => {
    const asNode = (port: number, secret?: string) =>
      authenticate(connect(1, port), world, password('SCRAM-SHA-256', 'node', secret))
    await assert.rejects(asNode(9092), /invalid credentials/)
    const salt = Buffer.from('salt')
    const saltedPassword = digests.pbkdf2('sha256', Buffer.from('stored'), salt, 5000)
    await (
      await asNode(9093)
    ).request(ALTER_SCRAM, 0, {
      upsertions: [{ name: 'node', mechanism: 1, iterations: 5000, salt, saltedPassword }],
    })
    await Promise.all([asNode(9093), asNode(9093, 'stored'), asNode(9092, 'stored')])
    await assert.rejects(asNode(9092), /invalid credentials/)
    await assert.rejects(asNode(9093, 'wrong'), /invalid credentials/)
  }))

test('a single node starts with JAAS modules that lack its own credentials', async () => {
  const modules = ['plaintext.plain', 'controller.scram-sha-256'].map((scope) => [
    `listener.name.${scope}.sasl.jaas.config`,
    'Module required;',
  ])
  await saslNodes({ ...Object.fromEntries(modules), 'sasl.password': '' }).ready()
})

scenario(
  'sasl.jaas.config changes while the node runs; keys that Kafka cannot update do not',
  async (connect, world) => {
    const rpc = await authenticate(connect(), world, password('PLAIN', 'alice'))
    const configs = [
      {
        name: 'listener.name.plaintext.plain.sasl.jaas.config',
        value: 'PlainLoginModule required user_dave="dave-secret";',
      },
      { name: 'listener.name.plaintext.sasl.plain.user.eve', value: 'eve-secret' },
    ]
    await rpc.request(ALTER, 1, { resources: [{ resourceType: 4, resourceName: '1', configs }] })
    assert.equal((await plain(connect(), 'dave')).errorCode, 0)
    assert.notEqual((await plain(connect(), 'eve')).errorCode, 0)
  },
)

test('a node does not start with settings that would leave a listener open or unusable', async () => {
  const oauth = { 'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER' }
  const withJaas = {
    ...oauth,
    'listener.name.plaintext.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
  }
  const handler = 'listener.name.plaintext.oauthbearer.sasl.server.callback.handler.class'
  for (const [config, message] of [
    [oauth, /jwks.endpoint.url/],
    [
      {
        ...withJaas,
        [handler]:
          'org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler',
      },
      /jwks.endpoint.url/,
    ],
    [
      { ...withJaas, [handler]: 'org.example.Validator' },
      /cannot run the Java class org.example.Validator/,
    ],
    [{ 'sasl.password': '' }, /Listener CONTROLLER, mechanism SCRAM-SHA-256: sasl.password/],
  ] as const) {
    await assert.rejects(saslNodes(config).ready(), message)
  }
})
