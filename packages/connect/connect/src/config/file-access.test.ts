import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { Properties } from '../api/settings.ts'
import { WorkerConfig } from './worker-config.ts'
import type { Surroundings } from './worker-config.ts'

const skip = process.platform === 'win32' && 'it needs symbolic links'

const WORKER = {
  'bootstrap.servers': 'broker:9092',
  'key.converter': 'StringConverter',
  'value.converter': 'StringConverter',
}
const REJECTION = /connector\.file\.directories/
const PROVIDERS = {
  'config.providers': 'file,dir,env',
  'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
  'config.providers.dir.class': 'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
  'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
}

const worker = (properties: Properties, surroundings?: Surroundings) =>
  new WorkerConfig('standalone', { ...WORKER, ...properties }, surroundings)

const waysToName = (path: string): Properties[] => [
  { file: path },
  { file: `${path} ` },
  { 'iceberg.catalog.warehouse': `file://${path}` },
  { 'schema.filename': path },
  { 'database.sslkey': path },
  { 'connection.url': `jdbc:sqlite:file:${path}?a=b` },
  { 'connection.url': `jdbc:postgresql://h/d?sslrootcert=${encodeURIComponent(path)}` },
  { 'connection.uri': `mongodb://h/?tlsCAFile=${path}` },
  { 'mongodb.connection.string': `mongodb://h/?tlsCertificateKeyFile=${path}` },
  { 'mongodb.ssl.keystore': path },
  { 'producer.override.sslTruststoreLocation': path },
  { 'value.converter.schema.registry.ssl.keystore.location': path },
  { 'source.cluster.sasl.oauthbearer.token.endpoint.url': `file:${path}` },
  {
    'admin.override.sasl.jaas.config': `Module required useTicketCache=true ticketCache="${path}";`,
  },
  { topic: `\${dir:${path.replace(/\/(?=[^/]*$)/, ':')}}` },
]

test('the files of connectors', { skip }, async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'files-'))
  const at = (path: string): string => `${folder.path}/${path}`
  for (const path of [
    'open/a',
    'open/key.pem',
    'open/own',
    'open/logs/meta.properties',
    'open/ca/ca-key.pem',
    'open/cluster/cluster-id',
    'opened/a',
  ]) {
    mkdirSync(dirname(at(path)), { recursive: true })
    writeFileSync(at(path), 'name=value')
  }
  for (const [link, target] of Object.entries({
    inward: 'a',
    outward: '../opened',
    dangling: '../new',
    key: 'key.pem',
  }))
    symlinkSync(target, at(`open/${link}`))
  const own = {
    'ssl.keystore.location': at('open/key.pem'),
    'ssl.key.password': `\${file:${at('open/own')}:name}`,
  }
  const listing = worker(
    { ...PROVIDERS, ...own, 'connector.file.directories': at('open') },
    { protectedPaths: [at('open/node/data')] },
  )

  await t.test('must be below a listed folder, and not those of a node', () => {
    for (const config of ['open/a', 'open/new/b', 'open/inward'].map(at).flatMap(waysToName))
      listing.resolve(config)
    const outside = [
      'opened/a',
      'open/../opened/a',
      'open/outward/a',
      'open/outward/../a',
      'open/dangling',
    ]
    const ofNodes = [
      'open/key.pem',
      'open/key',
      'open/own',
      'open/logs/t-0/0.log',
      'open/ca/admin',
      'open/cluster/a',
      'open/node/data/a',
      'open/node',
    ]
    for (const config of [...outside, ...ofNodes].map(at).flatMap(waysToName))
      assert.throws(() => listing.resolve(config), REJECTION, JSON.stringify(config))
  })

  await t.test('must be named plainly', () => {
    for (const config of [
      { 'connector.class': 'FileStreamSink', file: ' ' },
      { 'token.url': `file:${at('open/%61')}` },
      { 'connection.url': `jdbc:postgresql://h/d?sslkey=${at('open/a')}#b` },
      { 'connection.uri': 'mongodb://h/?authMechanismProperties=ENVIRONMENT:k8s' },
    ])
      assert.throws(() => listing.resolve(config), REJECTION)
    listing.resolve({
      'offset-syncs.topic.location': 'source',
      'file.delim': '+',
      'iceberg.catalog.warehouse': 's3://lake',
      'aws.profile': 'a',
      'connection.url': 'jdbc:postgresql://h/d?sslmode=require',
    })
  })

  await t.test('include what the providers list, but only for variables', () => {
    const variables = { a: `\${file:${at('opened/a')}:name}`, b: '${env:PATH}' }
    assert.throws(() => listing.resolve({ a: variables.a }), REJECTION)
    assert.throws(() => listing.resolve({ b: variables.b }), /allowlist.pattern/)
    const lists = {
      'config.providers.file.param.allowed.paths': at('opened'),
      'config.providers.env.param.allowlist.pattern': 'PATH',
    }
    const providing = worker({ ...PROVIDERS, ...lists }, { isHosted: true })
    assert.deepEqual(providing.resolve(variables), { a: 'value', b: process.env['PATH'] })
    assert.throws(() => providing.resolve({ file: at('opened/a') }), REJECTION)
  })

  await t.test('are by default only open on a worker of its own without authentication', () => {
    const directories = (properties: Properties) =>
      [{}, { isHosted: true }, { hasAuthentication: true }].map(
        (where) => worker(properties, where).fileRules?.directories,
      )
    assert.deepEqual(directories({}), [undefined, [], []])
    assert.deepEqual(directories({ 'connector.file.directories': '' }), [[], [], []])
    assert.deepEqual(directories({ 'connector.file.access': 'false' }), [[], [], []])
    assert.deepEqual(directories({ 'connector.file.access': 'true' }), [undefined, ['/'], []])
    assert.throws(
      () => worker({ 'connector.file.access': 'false', 'connector.file.directories': 'a' }),
      /contradicts/,
    )
    assert.throws(() => worker({ 'connector.file.directories': 'a,' }), /empty/)
    assert.throws(
      () => worker({ 'connector.file.directories': '/' }).resolve({ file: '/dev/null' }),
      REJECTION,
    )
  })
})
