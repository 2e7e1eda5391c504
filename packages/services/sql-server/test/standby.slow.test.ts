import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'

const QUERY = `CREATE STREAM a (n INT) WITH (KAFKA_TOPIC='a', PARTITIONS=1, VALUE_FORMAT='JSON');
  CREATE STREAM b WITH (KAFKA_TOPIC='b') AS SELECT * FROM a;`

test('a server stops its queries while a link mirrors its commands, without a restart', async () => {
  await using kafka = await startKafka()
  await using sql = await startServer(kafka, { 'service.id': 'site_' })
  const admin = kafka.client().admin()
  const store = async (values: Record<string, object>): Promise<void> => {
    const configs = Object.entries(values).map(
      ([name, value]) => ({ name, operation: 'SET', value: JSON.stringify(value) }) as const,
    )
    ;(await admin.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  }
  const isRunning = async (): Promise<boolean> =>
    (await admin.listGroups()).groups.some(({ state }) => state !== 'Empty')
  await sql.run(QUERY)
  await becomes(isRunning, true)
  const lists = { topics: [], excludedTopics: [], groups: [], excludedGroups: [] }
  const key = 'link.mirror._samsa-sql-site_commands'
  await store({
    'link.settings.back': { source: '', acls: 'none', ...lists },
    'link.secrets.back': { source: { properties: {}, files: {} } },
    [key]: { link: 'back', state: 'creating' },
  })
  await becomes(isRunning, false)
  await eventually(() => assert.rejects(sql.run('SHOW QUERIES;'), /standby .* link back/))
  await store({ [key]: { link: 'back', state: 'promoted' } })
  await becomes(isRunning, true)
  await sql.run('INSERT INTO a VALUES (1);')
  await becomes(async () => (await kafka.records('b')).length, 1)
})

for (const error of ['INVALID_REQUEST', 'POLICY_VIOLATION'] as const)
  test(`a server is no standby if a hosted service responds with ${error}`, async () => {
    await using kafka = await startKafka()
    await using first = await startServer(kafka, {})
    await first.run('CREATE TYPE t AS INT;')
    kafka.faults.fail('DescribeConfigs', { error, next: Infinity })
    await using second = await startServer(kafka, {})
    await second.run('SHOW TYPES;')
  })
