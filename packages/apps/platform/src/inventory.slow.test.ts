import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { enableDelays } from '@samsa/delay'
import { Links } from '@samsa/link'
import { applyResources } from '@samsa/resources'
import { SqlClient } from '@samsa/sql-client'
import { findState, INVENTORY } from '@samsa/stdx/inventory'
import type { StateType } from '@samsa/stdx/inventory'
import { eventually } from '@samsa/waits'
import { startPlatform } from './index.ts'
import type { Platform } from './index.ts'

const ALL_BROKERS = { type: 'BROKER', name: '' } as const
/** The names that the test chooses. */
const OF_USERS = /^mine(\.\w+)?$/
/** They need an object store, a JVM, a second broker, or a process of their own. */
const NOT_USED =
  /^(__remote_log|_samsa-connect_java|_samsa_balance|_streams-reports|__samsa_canary)/

async function post(url: string, body: object): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
  assert.ok(response.ok, await response.text())
}

async function useEveryFeature({ urls }: Platform, kafka: Kafka, folder: string): Promise<void> {
  const admin = kafka.admin()
  await applyResources(admin, { owner: 'me', topics: [{ name: 'mine', partitions: 1 }] })
  await enableDelays(admin.cluster, 'mine')
  const configs = [{ name: 'schema.validation.key.other', operation: 'SET', value: 'id' }] as const
  ;(await admin.incrementalAlterConfigs([{ ...ALL_BROKERS, configs }])).all()
  ;(await admin.alterShareGroupOffsets('mine', [{ topic: 'mine', partition: 0, offset: 0 }])).all()
  const names = { topics: [], excludedTopics: [], groups: [], excludedGroups: [] }
  const source = { properties: { 'bootstrap.servers': '127.0.0.1:1' }, files: {} }
  await new Links(admin).create('old', { source: '', ...names, acls: 'none' }, { source })
  const connectors = {
    source: {
      'connector.class': 'Datagen',
      'kafka.topic': 'mine.made',
      quickstart: 'orders',
      iterations: '1',
    },
    sink: { 'connector.class': 'FileStreamSink', topics: 'mine.made', file: join(folder, 'out') },
  }
  await Promise.all([
    ...Object.entries(connectors).map(([name, config]) =>
      post(`${urls.connect}/connectors`, { name, config }),
    ),
    post(`${urls.registry}/subjects/mine-value/versions`, { schema: '"string"' }),
    post(`${urls.monitor}/silences`, { group: 'mine', durationMs: 60_000 }),
    post(`${urls.gateway}/topics/mine.delayed/records`, { value: 'tea' }),
    post(`${urls.console}/api/createTopic`, { topic: 'mine.console' }),
    new SqlClient({ url: String(urls.sql) }).execute(
      `CREATE STREAM words (word STRING) WITH (kafka_topic = 'mine', value_format = 'KAFKA');
      CREATE TABLE counts WITH (kafka_topic = 'mine.counts', value_format = 'JSON')
        AS SELECT word, COUNT(*) AS n FROM words GROUP BY word;`,
    ),
  ])
}

async function resourcesIn(admin: Admin): Promise<(readonly [StateType, string])[]> {
  const [settings = []] = (await admin.describeConfigs([ALL_BROKERS])).all().values()
  const transactions = await admin.listTransactions()
  return [
    ...(await admin.listTopics({ includeInternal: true })).map(
      ({ name }) => ['Topic', name] as const,
    ),
    ...(await admin.listGroups()).groups.map(({ groupId }) => ['Group', groupId] as const),
    ...transactions.map(({ transactionalId }) => ['TransactionalId', transactionalId] as const),
    ...settings
      .filter(({ name }) => name !== 'min.insync.replicas')
      .map(({ name }) => ['Setting', name] as const),
  ]
}

test('a platform that uses every feature has only resources that are declared', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-inventory-'))
  using files = mkdtempDisposableSync(join(tmpdir(), 'samsa-inventory-'))
  await using platform = await startPlatform({
    dataDirectory: folder.path,
    config: {
      'connect.exactly.once.source.support': 'enabled',
      'connect.connector.file.directories': files.path,
      'balance.enable': true,
    },
    logLevel: 'ERROR',
  })
  await using kafka = new Kafka({ bootstrapServers: platform.bootstrapServers })
  await useEveryFeature(platform, kafka, files.path)
  const expected = INVENTORY.filter(({ type, name }) => {
    const isOfService = name.includes('_samsa-sql-') || name === 'connect-*'
    return (type === 'Topic' && !name.includes('*') && !NOT_USED.test(name)) || isOfService
  }).filter(({ name }) => !name.endsWith('*commands'))
  // A feature that is declared and has not shown up has not run yet.
  const found = await eventually(async () => {
    const resources = await resourcesIn(kafka.admin())
    const declared = new Set(resources.map(([type, name]) => findState(type, name)))
    assert.deepEqual(
      expected.filter((resource) => !declared.has(resource)).map(({ name }) => name),
      [],
    )
    return resources
  })
  const undeclared = found.filter(([type, name]) => !OF_USERS.test(name) && !findState(type, name))
  assert.deepEqual(undeclared, [], 'Declare them in packages/foundation/stdx/src/inventory.ts')
})
