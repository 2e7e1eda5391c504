// Runs each row on kafkajs and on this package, with the same broker.
import assert from 'node:assert/strict'
import { after, describe, test } from 'node:test'
import { createCa, issueCertificate } from '@samsa/node-runtime/certificates'
import { startKafka } from '@samsa/testing'
import original from 'kafkajs'
import { Kafka } from '../../src/index.ts'
import { rows } from './rows.ts'
import { Trial } from './trial.ts'

const validity = { nowMs: Date.now(), days: 1 }
const { certificate, key } = await issueCertificate(
  await createCa({ subject: 'CN=ca', ...validity }),
  { subject: 'CN=broker', ...validity },
)
const broker = await startKafka({
  listeners: { LOGIN: 0, SSL: 0 },
  config: {
    'listener.security.protocol.map':
      'LOGIN:SASL_PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'listener.name.login.oauthbearer.sasl.jaas.config': 'OAuthBearerLoginModule required;',
    'connections.max.reauth.ms': 60_000,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': key,
    'ssl.keystore.certificate.chain': certificate,
  },
})
after(() => broker.close())

// Rows count their retries, so the coordinators must be ready.
{
  await using trial = new Trial(broker, Kafka, 'first')
  await broker.createTopic(trial.name)
  await trial.consume()
  await (await trial.producer({ transactionalId: trial.name })).transaction()
}

/** Removes the fields of objects that `expected` does not have. */
function trimmed(actual: unknown, expected: unknown): unknown {
  if (!(actual instanceof Object) || !(expected instanceof Object)) return actual
  const part = (name: string | number) =>
    trimmed(Reflect.get(actual, name), Reflect.get(expected, name))
  if (Array.isArray(actual)) return actual.map((_, index) => part(index))
  return Object.fromEntries(Object.keys(expected).map((name) => [name, part(name)]))
}

describe('the effect of options', { concurrency: 4 }, () => {
  for (const [index, row] of rows.entries())
    for (const [face, Client, expected] of [
      ['kafkajs', original.Kafka as unknown as typeof Kafka, row.expected],
      ['samsa', Kafka, row.ours ?? row.expected],
    ] as const)
      test(`${face}: ${row.title}`, { timeout: 60_000 }, async () => {
        await using trial = new Trial(broker, Client, `${face}-${index}`)
        await broker.createTopic(trial.name, { partitions: 2 })
        const observed = JSON.stringify((await row.observe(trial)) ?? null).replaceAll(
          trial.name,
          'NAME',
        )
        assert.deepEqual(trimmed(JSON.parse(observed), expected), expected)
      })
})
