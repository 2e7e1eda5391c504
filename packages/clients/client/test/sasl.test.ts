import assert from 'node:assert/strict'
import { test } from 'node:test'
import { unsecuredToken } from '@samsa/auth'
import { startNode } from '@samsa/broker'
import { BrokerConfig } from '@samsa/config'
import { MetricRegistry } from '@samsa/metrics'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { simLogging, Simulation, SINGLE_NODE } from '@samsa/sim'
import { Kafka } from '../src/index.ts'
import type { KafkaClientError, KafkaConfig } from '../src/index.ts'

const BROKER = {
  ...SINGLE_NODE,
  listeners: 'LOGIN://broker:9092,CONTROLLER://broker:9093,PLAINTEXT://broker:9094',
  'listener.security.protocol.map': 'LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  'group.initial.rebalance.delay.ms': '0',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  'sasl.plain.user.alice': 'secret',
  'listener.name.login.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
  'connections.max.reauth.ms': '10000',
}
const ALICE = { mechanism: 'PLAIN', username: 'alice', password: 'secret' } as const
const REJECTED = { errorName: 'SASL_AUTHENTICATION_FAILED' }

interface Scene {
  readonly world: World
  readonly kafka: (config: KafkaConfig) => Kafka
  readonly metric: (name: string) => number
}

function workload(name: string, run: (scene: Scene) => Promise<void>): void {
  test(name, async () => {
    const simulation = new Simulation({ seed: 1 })
    const registry = new MetricRegistry()
    const config = new BrokerConfig(new Map(Object.entries(BROKER)))
    simulation
      .node(
        'broker',
        (world) => startNode({ world, config, registry, logging: simLogging() }).ready,
      )
      .start()
    const metric = (suffix: string): number =>
      Number(new RegExp(`_${suffix}\\{.*\\} (.*)`).exec(registry.expose())?.[1])
    let isDone = false
    const client = simulation.node('client', async (world) => {
      await run({
        world,
        metric,
        kafka: (own) => new Kafka({ world, bootstrapServers: 'broker:9092', ...own }),
      })
      isDone = true
    })
    client.start()
    assert.ok(
      await simulation.until(() => isDone, 50_000),
      'ends before the timeout of an operation',
    )
  })
}

function tokenFor(seconds: number, { clock }: World): string {
  const options = {
    unsecuredLoginStringClaim_sub: 'alice',
    unsecuredLoginLifetimeSeconds: String(seconds),
  }
  return unsecuredToken(new Map(Object.entries(options)), clock.nowMs())
}

workload('a wrong password fails every kind of client at once', async ({ kafka }) => {
  const wrong = kafka({ sasl: { ...ALICE, password: 'wrong' } })
  await assertAllRejected(wrong, /^Authentication failed: Invalid username or password$/)
})

workload('missing credentials fail every kind of client at once', async ({ kafka }) => {
  await assertAllRejected(kafka({}), /broker:9092 requires SASL authentication \(PLAIN, SCRAM/)
})

async function assertAllRejected(wrong: Kafka, message: RegExp): Promise<void> {
  await assert.rejects(wrong.admin().listTopics({ timeoutMs: 1000 }), { ...REJECTED, message })
  await assert.rejects(wrong.producer().send({ topic: 't', value: 'v' }), REJECTED)
  await assert.rejects(wrong.producer({ transactionalId: 'x' }).initTransactions(), REJECTED)
  for (const groupProtocol of ['classic', 'consumer'] as const) {
    const consumer = wrong.consumer({ groupId: 'g', groupProtocol })
    consumer.subscribe(['t'])
    await assert.rejects(consumer.poll({ timeoutMs: 5000 }), REJECTED, groupProtocol)
  }
  const matching = wrong.consumer({ groupId: 'g' })
  matching.subscribe(/t/)
  await assert.rejects(matching.poll({ timeoutMs: 5000 }), REJECTED)
  const assigned = wrong.consumer()
  assigned.assign([{ topic: 't', partition: 0 }])
  await assert.rejects(assigned.poll({ timeoutMs: 5000 }), REJECTED)
  const sharing = wrong.shareConsumer({ groupId: 's' })
  sharing.subscribe(['t'])
  await assert.rejects(sharing.poll({ timeoutMs: 5000 }), REJECTED)
}

workload('errors name the mistake in the settings', async ({ kafka }) => {
  const list = async (config: KafkaConfig): Promise<unknown> =>
    await kafka(config).admin().listTopics()
  await assert.rejects(
    list({ sasl: { ...ALICE, mechanism: 'SCRAM-SHA-512' } }),
    /enabled mechanisms are \[PLAIN, SCRAM-SHA-256, OAUTHBEARER\]/,
  )
  await assert.rejects(
    list({ sasl: ALICE, bootstrapServers: 'broker:9094' }),
    /does not expect SASL authentication/,
  )
  await assert.rejects(list({ sasl: { ...ALICE, password: '' } }), {
    name: 'ConfigError',
    key: 'sasl.password',
  })
  await assert.rejects(
    list({ securityProtocol: 'SASL_PLAINTEXT', saslMechanism: 'SCRAM' }),
    /unknown mechanism SCRAM/,
  )
  await assert.rejects(
    list({ sasl: { mechanism: 'OAUTHBEARER', token: () => 'nonsense' } }),
    /invalid_token/,
  )
})

workload(
  'a deleted SCRAM user loses its connections when their sessions end',
  async ({ kafka, world }) => {
    const admin = kafka({ sasl: ALICE }).admin()
    const bob = { user: 'b=o,b', mechanism: 'SCRAM-SHA-256' } as const
    await admin.alterUserScramCredentials([{ ...bob, password: 'pä"ss' }])
    const ofBob = kafka({
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.mechanism': 'SCRAM-SHA-256',
      'sasl.jaas.config': String.raw`org.apache.kafka.common.security.scram.ScramLoginModule required username="b=o,b" password="pä\"ss";`,
    })
    const producer = ofBob.producer()
    await producer.send({ topic: 't', value: 'v' })
    const consumer = ofBob.consumer({ groupId: 'g', autoOffsetReset: 'earliest' })
    consumer.subscribe(['t'])
    assert.equal((await consumer.poll({ timeoutMs: 5000 })).count, 1)
    await admin.alterUserScramCredentials([{ ...bob, delete: true }])
    await sleep(world.clock, 10_000)
    await assert.rejects(producer.send({ topic: 't', value: 'v' }), REJECTED)
    await assert.rejects(consumer.poll({ timeoutMs: 5000 }), REJECTED)
  },
)

for (const groupProtocol of ['classic', 'consumer'] as const)
  workload(
    `a ${groupProtocol} member continues when its password is accepted again`,
    async ({ kafka, world }) => {
      const alice = kafka({ sasl: ALICE })
      const bob = { user: 'bob', mechanism: 'SCRAM-SHA-256' } as const
      const setPassword = (password: string) =>
        alice.admin().alterUserScramCredentials([{ ...bob, password }])
      await setPassword('old')
      await alice.producer().send({ topic: 't', value: 'first' })
      const consumer = kafka({
        sasl: { mechanism: bob.mechanism, username: bob.user, password: 'old' },
      }).consumer({ groupId: 'g', groupProtocol, autoOffsetReset: 'earliest' })
      consumer.subscribe(['t'])
      assert.equal((await consumer.poll({ timeoutMs: 5000 })).count, 1)
      const pollFor = async (durationMs: number): Promise<Set<unknown>> => {
        const seen = new Set<unknown>()
        for (const endMs = world.clock.nowMs() + durationMs; world.clock.nowMs() < endMs;) {
          await consumer.poll({ timeoutMs: 100 }).then(
            (records) => [...records].forEach(({ value }) => seen.add(String(value))),
            (error: KafkaClientError) => seen.add(error.errorName),
          )
          await sleep(world.clock, 100)
        }
        return seen
      }

      await setPassword('new')
      await pollFor(12_000)
      // A classic member joins again for this.
      consumer.subscribe(['t', 'u'])
      assert.deepEqual(await pollFor(6000), new Set([REJECTED.errorName]))
      await setPassword('old')
      await alice.producer().send({ topic: 't', value: 'second' })
      assert.ok((await pollFor(10_000)).has('second'))
    },
  )

workload(
  'a producer refreshes its token and keeps its connection, with requests in flight',
  async ({ kafka, world, metric }) => {
    let calls = 0
    const token = (): string => {
      if (++calls === 1) throw new Error('the provider is down')
      return tokenFor(4, world)
    }
    const producer = kafka({ sasl: { mechanism: 'OAUTHBEARER', token } }).producer({
      lingerMs: 0,
      batchSize: 1,
    })
    await producer.send({ topic: 't', value: 'first' })
    const authentications = metric('successful_authentication_total')
    for (let round = 0; round < 48; round++) {
      const sent = await Promise.all([1, 2, 3].map(() => producer.send({ topic: 't', value: 'v' })))
      assert.deepEqual(
        sent.map(({ offset }) => offset - 3 * round),
        [1, 2, 3],
      )
      await sleep(world.clock, 250)
    }
    assert.equal(calls, 5)
    assert.equal(metric('successful_reauthentication_total'), 3)
    assert.equal(metric('successful_authentication_total'), authentications)
  },
)

workload('a callback that never returns does not block close', async ({ kafka }) => {
  const admin = kafka({
    requestTimeoutMs: 1000,
    sasl: { mechanism: 'OAUTHBEARER', token: () => new Promise(() => {}) },
  }).admin()
  await assert.rejects(admin.listTopics({ timeoutMs: 3000 }), /Timed out/)
  await admin.close()
})

workload(
  'a token that expires while its provider is down fails no send',
  async ({ kafka, world }) => {
    const downUntilMs = world.clock.nowMs() + 15_000
    let calls = 0
    const token = (): string => {
      if (++calls > 1 && world.clock.nowMs() < downUntilMs) throw new Error('the provider is down')
      return tokenFor(10, world)
    }
    // The token then expires for the broker first, as it does on a slow network.
    const clock = { ...world.clock, nowMs: () => world.clock.nowMs() - 1000 }
    const producer = kafka({
      world: { ...world, clock },
      sasl: { mechanism: 'OAUTHBEARER', token },
    }).producer()
    while (world.clock.nowMs() < downUntilMs) {
      await producer.send({ topic: 't', value: 'v' })
      await sleep(world.clock, 100)
    }
  },
)

workload(
  'a token that has already expired at its source is not retried',
  async ({ kafka, world }) => {
    const old = tokenFor(1, world)
    await sleep(world.clock, 2000)
    await assertAllRejected(
      kafka({ sasl: { mechanism: 'OAUTHBEARER', token: () => old } }),
      /invalid_token/,
    )
  },
)

workload('a token that is no longer accepted is replaced', async ({ kafka, world }) => {
  // The client's clock stands still, so it sees no reason to replace a token, as after the provider
  // has retired its key.
  const startMs = world.clock.nowMs()
  let token = tokenFor(10, world)
  const admin = kafka({
    world: { ...world, clock: { ...world.clock, nowMs: () => startMs } },
    sasl: { mechanism: 'OAUTHBEARER', token: () => token },
  }).admin({ connectionsMaxIdleMs: 1000 })
  await admin.listTopics()
  await sleep(world.clock, 12_000)
  token = tokenFor(10, world)
  await admin.listTopics()
  await sleep(world.clock, 12_000)
  await assert.rejects(admin.listTopics(), REJECTED, 'its replacement is rejected too')
})

workload('no simulated time passes while a password is salted', async ({ kafka, world }) => {
  const admin = kafka({ sasl: ALICE }).admin()
  await admin.listTopics()
  const startMs = world.clock.nowMs()
  const bob = {
    user: 'bob',
    mechanism: 'SCRAM-SHA-512',
    password: 'p',
    iterations: 16_384,
  } as const
  const users = Array.from({ length: 10 }, (_, index) => ({ ...bob, user: `bob${index}` }))
  ;(await admin.alterUserScramCredentials(users)).all()
  assert.ok(world.clock.nowMs() - startMs < 100, `${world.clock.nowMs() - startMs} ms`)
})
