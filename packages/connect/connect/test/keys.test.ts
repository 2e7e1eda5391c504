import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { findOtherKey } from '../src/api/other-keys.ts'
import { reviewKeys, workerKeyWarnings } from '../src/config/key-review.ts'
import { buildCommonSettings } from '../src/config/validation.ts'
import { WorkerConfig } from '../src/config/worker-config.ts'
import { otherKeys, setting, testConnect } from '../src/index.ts'
import type { Properties } from '../src/index.ts'
import { PluginCatalog } from '../src/plugins/catalog.ts'
import { loadBuiltIn, loadLocation, ownLocations } from '../src/plugins/discovery.ts'
import { counter } from './plugins.ts'

const plugins = new PluginCatalog()
plugins.add((await Promise.all([loadBuiltIn(), ...ownLocations().map(loadLocation)])).flat())

const originals: { className: string; keys: string[] }[] = readFileSync(
  new URL('../../../../tests/fixtures/connect/original-keys.jsonl', import.meta.url),
  'utf8',
)
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

test('each key of each Java plugin whose name we take is accounted for', () => {
  const missing = plugins.all.flatMap((installed) => {
    const { plugin } = installed
    const settings = Object.entries({ ...buildCommonSettings(installed), ...plugin.settings })
    const known = new Set(settings.flatMap(([key, { aliases = [] }]) => [key, ...aliases]))
    const names = [plugin.className, ...(plugin.aliases ?? [])]
    return names
      .filter((name) => !name.startsWith('samsa.'))
      .flatMap((name) => {
        const keys = originals.find(({ className }) => className === name)?.keys
        return (keys ?? ['(its keys are not recorded)'])
          .filter((key) => !known.has(key) && !findOtherKey(plugin.otherKeys ?? {}, key))
          .map((key) => `${name}: ${key}`)
      })
  })
  assert.deepEqual(missing, [])
})

test('keys are reviewed for the connector, its converters, transforms and predicates', () => {
  const base = {
    'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
    'value.converter': 'AvroConverter',
    'topic.prefix': 'shop',
    transforms: 'a,a.b',
    'transforms.a.type': 'ExtractNewRecordState',
    'transforms.a.b.type': 'ReplaceField$Value',
    predicates: 'p',
    'predicates.p.type': 'RecordIsTombstone',
  }
  const cases: [key: string, value: string, verdict: RegExp][] = [
    ['table.whitelist', 'a', /^accepted$/],
    ['database.server.name', 'shop', /^accepted$/],
    ['database.server.name', 'other', /^warning .* topic.prefix replaces it/],
    ['max.queue.size', '1', /^accepted$/],
    ['column.mask.with.3.chars', 'a', /^accepted$/],
    ['gtid.source.includes', '', /^accepted$/],
    ['gtid.source.includes', 'a', /^error The key gtid.source.includes is not supported\. \w/],
    ['source.struct.version', ' V2', /^accepted$/],
    ['source.struct.version', 'v1', /^error .* can only be v2\. \w/],
    ['schema.history.internal', 'io.debezium.KafkaSchemaHistory', /^accepted$/],
    ['schema.history.internal', 'io.debezium.FileSchemaHistory', /^error/],
    ['schema.include.list', 'a', /^warning .* use `database.include.list`/],
    ['table.includ.list', 'a', /^warning .* Did you mean table.include.list\?/],
    ['constructor', 'a', /^warning .* the connector has no such key/],
    ['value.converter.bearer.auth.client.id', 'a', /^error/],
    ['value.converter.schema.registry.ssl.truststore.type', 'PEM', /^accepted$/],
    ['value.converter.schemas.enable', 'true', /^warning .* the converter has no such key/],
    ['key.converter.schemas.enable', 'true', /^warning .* without key.converter/],
    ['transforms.a.drop.fields.header.name', 'a', /^error/],
    ['transforms.a.b.blacklist', 'a', /^accepted$/],
    ['transforms.a.predicate', 'p', /^$/],
    ['transforms.c.type', 'Filter', /^warning .* does not list its alias/],
    ['predicates.p.negate', 'true', /^warning .* the predicate has no such key/],
    ['topic.creation.default.cleanup.policy', 'compact', /^$/],
    ['topic.creation.other.partitions', '1', /^warning .* topic.creation.groups/],
    ['producer.linger.ms', '1', /^warning .* producer.override/],
    ['producer.override.linger.ms', '1', /^$/],
    ['producer.override.lingr.ms', '1', /^warning .* Did you mean producer.override.linger.ms/],
    ['admin.override.acks', '1', /^warning .* the admin has no such key/],
  ]
  for (const [key, value, verdict] of cases) {
    const findings = reviewKeys(plugins, { ...base, [key]: value })
    const text = findings.map((found) =>
      'message' in found ? `${found.level} ${found.message}` : found.level,
    )
    assert.match(text.join('\n'), verdict, key)
  }
})

test("the keys of the worker's own configuration are reviewed", () => {
  const config = new WorkerConfig('standalone', {
    'bootstrap.servers': 'kafka:9092',
    'key.converter': 'StringConverter',
    'value.converter': 'JsonConverter',
    'value.converter.schemas.enable': 'false',
    'offset.storage.file.filename': 'offsets',
    'sasl.mechanism': 'PLAIN',
    'producer.linger.ms': '1',
    'task.restart.max.attempts': '1',
    'plugin.discovery': 'service_load',
    'plugin.paht': 'a',
    'value.converter.schema.enable': 'false',
    'consumer.max.pol.records': '1',
    'rest.port': '1',
    'group.id': 'a',
  })
  assert.deepEqual(
    workerKeyWarnings(plugins, config).map((text) => text.replace(/^The key | has no effect/g, '')),
    [
      'plugin.paht: the standalone worker has no such key. Did you mean plugin.path?',
      'value.converter.schema.enable: the converter has no such key. Did you mean value.converter.schemas.enable?',
      'consumer.max.pol.records: the consumer has no such key. Did you mean consumer.max.poll.records?',
      'rest.port: use listeners.',
      'group.id: the standalone worker has no such key.',
    ],
  )
})

test('a setting can warn about a part of its value', () => {
  const review = (url: string) =>
    reviewKeys(plugins, { 'connector.class': 'JdbcSink', 'connection.url': url })
  assert.deepEqual(review('jdbc:mysql://db/shop?useSSL=true&cachePrepStmts=true'), [])
  assert.match(JSON.stringify(review('jdbc:mysql://db/shop?socketTimeout=5')), /: socketTimeout\./)
  assert.match(
    JSON.stringify(review('jdbc:mysql://db/shop?password=se&same&tinyInt1isBit=false')),
    /without effect: …, tinyInt1isBit\./,
  )
})

test('a worker rejects unsupported keys, and shows warnings in members that Kafka has', async () => {
  const plugin = {
    ...counter,
    settings: { ...counter.settings, topic: setting.string({ doc: '', aliases: ['target'] }) },
    otherKeys: otherKeys.unsupported('Use last.', ['limit']),
  }
  await using kafka = await startKafka({ topics: ['numbers'] })
  await using connect = await testConnect(kafka, {
    plugins: [plugin],
    properties: {
      'config.providers': 'env',
      'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
      'key.converter': 'AvroConverter',
      'key.converter.schema.registry.url': 'http://127.0.0.1:1',
      'key.converter.use.schema.guid': 'a',
    },
  })
  const inherited = { 'connector.class': 'Counter', target: 'numbers' }
  const config = { ...inherited, 'key.converter': 'StringConverter', colour: 'sesame' }
  const validate = async (given: Properties): Promise<string> =>
    (
      await connect.request('PUT', '/connector-plugins/Counter/config/validate', {
        ...given,
        name: 'c',
      })
    ).text()
  const warning = 'Warning: The key colour has no effect: the connector has no such key.'

  const report = await validate(config)
  assert.deepEqual(Object.keys(JSON.parse(report)), ['name', 'error_count', 'groups', 'configs'])
  assert.ok(report.includes('"error_count":0') && report.includes(`"documentation":"${warning}"`))
  assert.doesNotMatch(report, /sesame/)
  assert.match(await validate({ ...config, target: '${env:PATH}' }), /"value":"\$\{env:PATH}"/)
  await assert.rejects(
    connect.run('c', { ...config, limit: 1 }),
    /limit is not supported. Use last/,
  )

  await connect.run('c', config)
  await kafka.records('numbers', { atLeast: 3 })
  assert.equal(connect.worker.status('c')?.connector.trace, warning)
  await assert.rejects(
    connect.run('d', inherited),
    /key.converter.use.schema.guid is not supported/,
  )
})
