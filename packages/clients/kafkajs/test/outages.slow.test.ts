// What the clients do while their broker or their token provider is away.
import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { unsecuredToken } from '@samsa/auth'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import { Kafka } from '../src/index.ts'
import type { KafkaConfig, Mechanism } from '../src/index.ts'
import { outcome, Trial } from './differential/trial.ts'

const SHORT = { retries: 2, initialRetryTime: 20 }
const EXCEEDED = 'KafkaJSNumberOfRetriesExceeded 2'

function scenario(title: string, run: (trial: Trial, broker: TestKafka) => Promise<void>): void {
  test(title, { timeout: 170_000 }, async () => {
    await using broker = await startKafka({
      topics: ['t'],
      listeners: { LOGIN: 0 },
      config: {
        'listener.security.protocol.map':
          'LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
        'sasl.plain.user.a': 'b',
        'listener.name.login.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
        'connections.max.reauth.ms': 5000,
      },
    })
    await using trial = new Trial(broker, Kafka, 't')
    await run(trial, broker)
  })
}

/** Runs a consumer until it has handled the message `before`. */
async function reading(trial: Trial, config: Partial<KafkaConfig>, handled?: () => Promise<void>) {
  const seen = { values: [] as string[], lines: [] as string[], restarts: [] as boolean[] }
  const consumer = await trial.consumer(
    {},
    {
      ...config,
      logLevel: 2,
      logCreator:
        () =>
        ({ log }) =>
          void seen.lines.push(log.message),
    },
  )
  consumer.on(consumer.events.CRASH, ({ payload }) => void seen.restarts.push(payload.restart))
  await trial.broker.produce('t', 'before')
  await consumer.subscribe({ topic: 't', fromBeginning: true })
  await consumer.run({
    async eachMessage({ message }) {
      if (seen.values.length === 0) await handled?.()
      seen.values.push(String(message.value))
    },
  })
  await until(() => seen.values.length > 0, 'it reads')
  const readsAgain = async (): Promise<void> => {
    await trial.broker.produce('t', 'after')
    await until(() => seen.values.includes('after'), 'it reads again')
  }
  return { ...seen, readsAgain }
}

function customPlain(password: () => string): Mechanism {
  const request = { encode: () => Buffer.from(`\0\0\0\u0004\0a\0${password()}`) }
  return {
    mechanism: 'plain',
    authenticationProvider: ({ saslAuthenticate }) => ({
      authenticate: async () => void (await saslAuthenticate({ request })),
    }),
  }
}

describe('outages', { concurrency: true }, () => {
  for (const state of ['idle', 'about to commit'])
    scenario(`a consumer that is ${state} waits a minute for its broker`, async (trial, broker) => {
      const run = await reading(trial, {}, state === 'idle' ? undefined : () => broker.stop())
      if (state === 'idle') await sleep(1000).then(() => broker.stop())
      await sleep(60_000)
      await broker.start()
      await run.readsAgain()
      assert.deepEqual(run.restarts, [])
      assert.match(run.lines.join(), /be reached/)
    })

  for (const provider of ['oauthBearerProvider', 'authenticationProvider'])
    scenario(`a consumer waits a minute for its ${provider}`, async (trial, broker) => {
      let isDown = false
      let failures = 0
      const fetched = (secret: string): string => {
        if (!isDown) return secret
        failures++
        throw new TypeError('fetch failed')
      }
      const claims = new Map([['unsecuredLoginStringClaim_sub', 'a']])
      const oauthBearerProvider = async () => ({
        value: fetched(unsecuredToken(claims, Date.now())),
      })
      const run = await reading(trial, {
        brokers: [broker.bootstrapServersOf('LOGIN')],
        sasl:
          provider === 'oauthBearerProvider'
            ? { mechanism: 'oauthbearer', oauthBearerProvider }
            : customPlain(() => fetched('b')),
      })
      isDown = true
      await sleep(60_000)
      isDown = false
      await run.readsAgain()
      assert.deepEqual(run.restarts, [])
      assert.ok(run.lines.includes(`${provider} threw: fetch failed`))
      assert.ok(failures < 300, `${failures} calls`)
    })

  scenario('connect() outlasts more than five failures of a provider', async (trial, broker) => {
    let calls = 0
    const sasl = customPlain(() => 'b')
    const authenticationProvider: Mechanism['authenticationProvider'] = (given) => {
      if (++calls <= 12) throw new TypeError('fetch failed')
      return sasl.authenticationProvider(given)
    }
    const brokers = [broker.bootstrapServersOf('LOGIN')]
    await reading(trial, { brokers, sasl: { ...sasl, authenticationProvider } })
    assert.ok(calls > 12)
  })

  scenario('a wrong password is tried once, and ends a running consumer', async (trial, broker) => {
    const brokers = [broker.bootstrapServersOf('LOGIN')]
    let attempts = 0
    const sasl = customPlain(() => `${attempts++}`)
    assert.deepEqual(
      [await outcome(trial.producer({}, { brokers, sasl })), attempts],
      ['KafkaJSSASLAuthenticationError', 1],
    )
    let password = 'b'
    const { restarts } = await reading(trial, { brokers, sasl: customPlain(() => password) })
    password = 'x'
    await until(() => restarts.length > 0, 'it has crashed')
    assert.deepEqual(restarts, [false])
  })

  scenario(
    'a consumer with retries restarts until the broker and its discovery are back',
    async (trial, broker) => {
      let isDown = false
      const brokers = () => (isDown ? assert.fail('no discovery') : [broker.bootstrapServers])
      const run = await reading(trial, { brokers, retry: SHORT })
      isDown = true
      await broker.stop()
      await until(() => run.restarts.length > 4, 'it has crashed often')
      await broker.start()
      isDown = false
      // The group waits for the member that could not leave.
      await sleep(30_000)
      await run.readsAgain()
    },
  )

  scenario('calls last as long as their retries, each from its start', async (trial, broker) => {
    const retry = { retries: Infinity, maxRetryTime: 500 }
    const kinds = [{}, { idempotent: true }]
    const patient = await Promise.all(kinds.map((kind) => trial.producer({ ...kind, retry })))
    const hasty = await Promise.all(kinds.map((kind) => trial.producer({ ...kind, retry: SHORT })))
    const [usual, leaving] = [await trial.producer(), await trial.producer({ retry })]
    const admin = await trial.admin({ retry })
    const transaction = await (await trial.producer({ transactionalId: 'x', retry })).transaction()
    for (const sender of [...patient, ...hasty, usual, leaving, transaction])
      await sender.send(trial.record)
    await broker.stop()
    const back = sleep(65_000).then(() => broker.start())
    const lasting = [
      ...patient.map((producer) => producer.send(trial.record)),
      admin.listTopics(),
      transaction.commit(),
      trial.producer({}, { retry }),
    ].map(outcome)
    const ending = [usual.send(trial.record), leaving.send(trial.record), leaving.disconnect()].map(
      outcome,
    )
    const failing = []
    for (let call = 0; call < 20; call++) {
      failing.push(...hasty.map((producer) => outcome(producer.send(trial.record))))
      await sleep(5)
    }
    assert.deepEqual(
      new Set(await Promise.race([Promise.all(failing), sleep(15_000, [])])),
      new Set([EXCEEDED]),
    )
    await back
    assert.deepEqual(
      (await Promise.all(ending)).map((result) => result === 'ok'),
      [false, false, true],
    )
    assert.deepEqual(new Set(await Promise.all(lasting)), new Set(['ok']))
  })

  scenario(
    'a transaction can follow a commit that has used up its retries',
    async (trial, broker) => {
      await (await trial.producer({ transactionalId: 'x' })).transaction()
      const producer = await trial.producer({ transactionalId: 'x' }, { retry: SHORT })
      const first = await producer.transaction()
      await first.send(trial.record)
      const fault = broker.faults.disconnect('EndTxn', { ...trial.always, at: 'request' })
      assert.deepEqual([await outcome(first.commit()), first.isActive()], [EXCEEDED, false])
      fault.remove()
      const second = await producer.transaction()
      await second.send(trial.record)
      await second.commit()
    },
  )

  scenario('concurrent commits do not retry one after another', async (trial, broker) => {
    const consumer = await trial.consume({ retry: SHORT }, undefined, { retry: { retries: 20 } })
    using fault = broker.faults.fail('OffsetCommit', {
      ...trial.always,
      error: 'COORDINATOR_LOAD_IN_PROGRESS',
    })
    const commits = Array.from({ length: 20 }, () =>
      outcome(consumer.commitOffsets([{ topic: 't', partition: 0, offset: '0' }])),
    )
    assert.deepEqual(new Set(await Promise.all(commits)), new Set([EXCEEDED]))
    assert.ok(fault.hits <= 4, `${fault.hits} requests`)
  })

  scenario(
    'a commit with endless retries does not keep a consumer from stopping',
    async (trial, broker) => {
      await trial.fill(1)
      broker.faults.fail('OffsetCommit', { ...trial.always, error: 'COORDINATOR_LOAD_IN_PROGRESS' })
      const consumer = await trial.consume({ retry: { retries: Infinity, maxRetryTime: 500 } })
      await trial.first('OffsetCommit', 'groupId')
      await consumer.disconnect()
    },
  )

  scenario(
    'the last commit and the leave share the time of disconnect()',
    async (trial, broker) => {
      await trial.fill(1)
      const commits = broker.faults.drop('OffsetCommit', trial.always)
      broker.faults.drop('LeaveGroup', trial.always)
      const consumer = await trial.consume({})
      await until(() => commits.hits > 0, 'it commits')
      const late = sleep(50_000, 'late', { ref: false })
      assert.equal(await Promise.race([outcome(consumer.disconnect()), late]), 'ok')
    },
  )

  scenario('a send to a partition without a leader has its retries', async (trial, broker) => {
    const producer = await trial.producer({ retry: SHORT })
    using fault = broker.faults.rewrite('Metadata', {
      ...trial.always,
      edit({ topics }) {
        for (const { partitions } of topics as { partitions: { leaderId: number }[] }[])
          for (const partition of partitions) partition.leaderId = -1
      },
    })
    assert.deepEqual([await outcome(producer.send(trial.record)), fault.hits], [EXCEEDED, 4])
  })

  scenario('the last call of connect and disconnect decides', async (trial) => {
    const producer = await trial.producer()
    await Promise.all([producer.send(trial.record), producer.disconnect(), producer.connect()])
    await producer.send(trial.record)
    await Promise.all([producer.disconnect(), producer.connect(), producer.disconnect()])
    await assert.rejects(producer.send(trial.record), /is disconnected/)
    const lost = trial.kafka({ brokers: ['127.0.0.1:1'], retry: { retries: Infinity } }).admin()
    await Promise.all([
      assert.rejects(lost.connect(), /disconnect\(\) was called/),
      lost.disconnect(),
    ])
  })
})
