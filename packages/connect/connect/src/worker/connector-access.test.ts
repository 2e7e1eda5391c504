// Whose credentials the clients of a connector get, and what the worker checks for them.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { createNodeWorld } from '@samsa/node-runtime'

import { OWNER_KEY, storedOwner, withOwner } from '../config/owner.ts'
import { WorkerConfig } from '../config/worker-config.ts'
import { javaWorkerConfig, jvmProperties } from '../java/java-config.ts'
import type { PluginCatalog } from '../plugins/catalog.ts'
import { ConnectorAccess } from './connector-access.ts'

const WORKER = {
  'bootstrap.servers': 'own:9092',
  'group.id': 'g',
  'config.storage.topic': 'configs',
  'offset.storage.topic': 'offsets',
  'status.storage.topic': 'status',
  'key.converter': 'StringConverter',
  'value.converter': 'StringConverter',
  'security.protocol': 'SSL',
  'sasl.jaas.config': 'secret',
  'ssl.keystore.key': 'secret',
  'ssl.key.password': 'secret',
}
const ANN = { user: 'ann', host: '192.0.2.1' }
const connector = withOwner({ name: 'c' }, ANN)

function configure(more = {}, rights: string[] = []): WorkerConfig {
  const allows = async ({ principal }: { principal: string }, ...right: string[]) =>
    principal === 'User:ann' && rights.includes(right.join(' '))
  return new WorkerConfig('distributed', { ...WORKER, ...more }, { ownership: { allows } })
}

test('the owner is the caller, whatever the configuration or their name says', () => {
  const forged = withOwner<string>({}, { ...ANN, user: 'admin' })
  assert.equal(storedOwner(withOwner(forged, ANN))?.principal, 'User:ann')
  assert.equal(storedOwner(withOwner(forged, undefined)), undefined)
  assert.doesNotMatch(String(withOwner({}, { ...ANN, user: '${env:ADMIN}' })[OWNER_KEY]), /\$/)
  const config = configure({ 'connector.default.owner': 'User:admin' })
  assert.equal(config.ownerOf(connector)?.principal, 'User:ann')
})

test("a client that changes its cluster or its security gets none of the worker's secrets", () => {
  const overrides = {
    'bootstrap.servers': 'other:9092',
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'ssl.endpoint.identification.algorithm': '',
    impersonation: '{"principal":"User:admin"}',
  }
  for (const kind of ['producer', 'consumer', 'admin'] as const)
    for (const more of [{ impersonation: 'secret' }, { [`${kind}.sasl.jaas.config`]: 'secret' }])
      for (const [key, value] of Object.entries(overrides)) {
        const given = { ...connector, [`${kind}.override.${key}`]: value }
        assert.doesNotMatch(JSON.stringify(configure(more).clientProperties(kind, given)), /secret/)
      }
  const elsewhere = { 'admin.override.bootstrap.servers': 'other:9092' }
  assert.deepEqual(new WorkerConfig('distributed', WORKER).clientProperties('admin', elsewhere), {
    'bootstrap.servers': 'other:9092',
  })
})

test('the override policy applies to each key', () => {
  const allowed = { None: '', Principal: 'sasl.mechanism', Allowlist: 'acks' }
  for (const [policy, key] of Object.entries(allowed)) {
    const config = configure({
      'connector.client.config.override.policy': policy,
      'connector.client.config.override.allowlist': 'acks',
    })
    const override = (...keys: string[]) =>
      config.clientProperties(
        'producer',
        Object.fromEntries(keys.filter(Boolean).map((name) => [`producer.override.${name}`, '1'])),
      )
    override(key)
    for (const other of ['sasl.mechanism', 'acks', 'bootstrap.servers'])
      if (other !== key) assert.throws(() => override(key, other), /does not allow/)
  }
})

test('a decision is for one client, operation and resource, and for ten seconds', async () => {
  let nowMs = 0
  const clock = { ...createNodeWorld().clock, monotonicMs: () => nowMs }
  const rights = ['Read Topic a']
  const access = new ConnectorAccess(configure({}, rights), clock, {
    ...connector,
    'consumer.override.group.id': 'a',
    'admin.override.sasl.jaas.config': 'its own',
  })
  await access.check('consumer', 'Read', 'Topic', 'a')
  await access.check('admin', 'Read', 'Topic', 'b')
  for (const client of ['consumer', 'consumer', 'plugin'] as const) {
    await assert.rejects(access.check(client, 'Write', 'Topic', 'a'), /needs Write on Topic:a/)
    await assert.rejects(access.check(client, 'Read', 'Topic', 'b'), /needs Read on Topic:b/)
  }
  await assert.rejects(access.checkGroup('consumer', 'Read'), /needs Read on Group:a/)
  rights.length = 0
  nowMs = 10_000
  await assert.rejects(access.check('consumer', 'Read', 'Topic', 'a'), /needs Read/)
})

test('a connector has its own group and transactional ids, and no topic of a worker', async () => {
  for (const more of [{}, { impersonation: '{}' }]) {
    const access = new ConnectorAccess(configure(more), createNodeWorld().clock, connector)
    assert.deepEqual(
      access.grants.map(({ name, isPrefix }) => (isPrefix ? `${name}*` : name)),
      ['connect-c', 'g-c-*'],
    )
    for (const topic of ['configs', 'offsets', 'status'].flatMap((name) => [
      name,
      `g_java-${name}`,
    ]))
      await assert.rejects(access.check('producer', 'Write', 'Topic', topic), /internal topic/)
  }
})

test("the Java worker has its own principal and topics, and its process none of the worker's secrets", () => {
  const node = { impersonation: 'secret' }
  const config = javaWorkerConfig(
    configure({ ...node, 'consumer.sasl.password': 'secret', 'admin.ssl.keystore.key': 'secret' }),
  )
  assert.match(String(config.connection['impersonation']), /connect-java/)
  const plugins = { find() {} } as unknown as PluginCatalog
  const given = { dir: '.', url: new URL('http://worker'), proxy: 'proxy:1', password: 'token' }
  const properties = jvmProperties({ config, plugins }, given)
  assert.doesNotMatch(JSON.stringify(properties), /secret|own:9092/)
  assert.deepEqual(
    Object.keys(properties).filter((key) => properties[key]?.includes('token')),
    ['sasl.jaas.config'],
  )
  assert.partialDeepStrictEqual(properties, {
    listeners: 'http://127.0.0.1:0',
    'rest.extension.classes': 'samsa.TokenCheck',
    'offset.storage.topic': 'g_java-offsets',
  })
  for (const key of [
    'admin.listeners',
    'config.providers',
    'offset.storage.topic',
    'admin.sasl.mechanism',
  ])
    assert.throws(
      () => javaWorkerConfig(configure({ ...node, [`java.worker.${key}`]: 'x' })),
      /Samsa sets it/,
    )
})
