// The features of the suites old-kafka-*, on a Samsa that announces the API versions of each release.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { suite, test } from 'node:test'
import { Admin } from '@samsa/client'
import { apiKeys } from '@samsa/protocol'
import type { ApiVersionsResponse } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'
import { SECURITY, USER } from '../../harness/servers/old-kafka.ts'
import { features } from './features.ts'
import { application, countWords, failInListener, failInNest } from './frameworks.ts'
import { releases } from './releases.ts'
import { provision } from './rights.ts'
import { BROKER_SETTINGS, Trial, tryFeature } from './trial.ts'

/** `newest` returns the version to announce for an API, or undefined to hide it. */
async function startBroker(release: string, newest: (apiKey: number) => number | undefined) {
  const kafka = await startKafka({
    listeners: { SASL: 0 },
    config: { ...SECURITY, ...BROKER_SETTINGS, 'delegation.token.secret.key': 'tokens' },
  })
  const credentials = {
    user: USER.username,
    password: USER.password,
    mechanism: 'SCRAM-SHA-256',
  } as const
  ;(await kafka.client().admin().alterUserScramCredentials([credentials])).all()
  kafka.faults.rewrite('ApiVersions', {
    next: Infinity,
    edit(response) {
      response['apiKeys'] = (response['apiKeys'] as ApiVersionsResponse['apiKeys']).flatMap(
        (api) => {
          const version = newest(api.apiKey)
          return version === undefined
            ? []
            : { ...api, maxVersion: Math.min(version, api.maxVersion) }
        },
      )
    },
  })
  return {
    release,
    bootstrap: kafka.bootstrapServers,
    saslBootstrap: `127.0.0.1:${kafka.broker(1).port('SASL')}`,
    [Symbol.asyncDispose]: () => kafka.close(),
  }
}

suite('older releases', { concurrency: true, timeout: 600_000 }, () => {
  for (const { release, apiVersions } of releases)
    test(`with the API versions of Kafka ${release}`, { concurrency: 1 }, async (t) => {
      await using broker = await startBroker(release, (apiKey) => apiVersions[apiKey])
      for (const feature of features.filter(({ needsRealBroker }) => !needsRealBroker))
        await t.test(feature.name, () => tryFeature(feature, broker))
    })
})

test('on a service that lacks the APIs for administration', async (t) => {
  const missing = Object.entries(apiKeys)
    .filter(([name]) => /^(Create|Delete|Describe|Alter|Incremental|OffsetForLeader)/.test(name))
    .map(([, key]): number => key)
  let isHiding = false
  await using broker = await startBroker('4.4', (key) =>
    isHiding && missing.includes(key) ? undefined : Infinity,
  )
  const check = (name: string, run: (trial: Trial) => Promise<void>) =>
    t.test(name, async () => {
      await using trial = new Trial(broker)
      // The trial's admin keeps the connections on which it has seen all APIs.
      isHiding = false
      await trial.topic('-first')
      isHiding = true
      await run(trial)
    })

  await check('listeners use existing topics', async (trial) => {
    await failInListener(trial, { ...(await provision(trial)), transactionalIdPrefix: trial.id })
    assert.match(trial.warnings.join(), /can be neither checked/)
  })
  await check(
    'Nest uses existing topics',
    async (trial) => await failInNest(trial, await provision(trial)),
  )
  await check('Streams uses existing topics', async (trial) => {
    for (const kind of ['repartition', 'changelog']) await trial.topic(`-counts-${kind}`)
    await countWords(trial, { repartitionPurgeIntervalMs: 100 })
  })
  await check('the error for a missing topic names it and the API', async (trial) => {
    const app = application(trial, { topics: [{ name: 'new' }] })
    await assert.rejects(app.start(), /Topic new cannot be created: .* not support CreateTopics/)
    await assert.rejects(countWords(trial), /internal topic \S+-counts-.* not support CreateTopics/)
  })
})

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')

test('the guide has each feature in the row of its release', () => {
  const rows = read('../../../docs/develop/older-brokers.md').replaceAll('`', '').split('\n')
  for (const { name, since } of features.filter((feature) => feature.since !== undefined)) {
    const row = rows.find((line) => line.startsWith(`| ${since} |`))
    assert.ok(row?.split(/ ?[|;] ?/).includes(name), `${name} is not listed for ${since}`)
  }
})

test('the features call each operation of the admin', () => {
  const files = ['admin-cluster', 'admin-groups', 'admin-topics', 'client', 'trial']
  const sources = files.map((name) => read(`${name}.ts`)).join()
  const operations = Object.getOwnPropertyNames(Admin.prototype)
  const aliases = ['deleteConsumerGroups', 'deleteShareGroups', 'deleteStreamsGroups']
  assert.deepEqual(
    operations.filter((name) => !sources.includes(`.${name}(`)),
    ['constructor', ...aliases],
  )
})
