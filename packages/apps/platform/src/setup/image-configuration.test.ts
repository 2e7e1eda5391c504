import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULTS } from './configuration.ts'
import { loadInImage } from './image-configuration.ts'
import { requireOnlyBroker } from './zookeeper.ts'

function load(environment: Record<string, string>, files: Record<string, string> = {}) {
  const readFile = (path: string) => files[path]
  return loadInImage({ environment, readFile, realPath: readFile }, DEFAULTS)
}

const ZOOKEEPER = {
  KAFKA_ZOOKEEPER_CONNECT: 'keeper:2181',
  KAFKA_BROKER_ID: '0',
  KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9093',
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
}

test('the only broker of a ZooKeeper becomes its own controller, and one of several fails', () => {
  const { config, problems, warnings } = load(ZOOKEEPER)
  assert.deepEqual([problems, config?.nodeId, config?.isController], [[], 0, true])
  assert.match(warnings.join(), /no metadata in ZooKeeper/)
  const replicated = { ...ZOOKEEPER, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '2' }
  assert.throws(() => load(replicated), /one of several/)
})

test('ZooKeeper knows a broker by its id, or else by its address', () => {
  assert.deepEqual(load(ZOOKEEPER).zooKeeper, { connect: 'keeper:2181', broker: 'broker.id=0' })
  const { zooKeeper, problems } = load({ ...ZOOKEEPER, KAFKA_BROKER_ID: '-1' })
  assert.deepEqual(
    [problems, zooKeeper?.broker],
    [[], 'advertised.listeners=PLAINTEXT://kafka:9093'],
  )
})

test('a broker does not start if its ZooKeeper cannot be asked', async () => {
  await assert.rejects(
    requireOnlyBroker({ connect: '127.0.0.1:1/kafka', broker: 'broker.id=0' }, 1),
    /ECONNREFUSED.*remove KAFKA_ZOOKEEPER_CONNECT/,
  )
})

test('a member of a cluster gets no defaults of a single node', () => {
  const { properties } = load({ KAFKA_CONTROLLER_QUORUM_VOTERS: '1@other:9093' })
  assert.deepEqual([...properties.keys()], ['log.dirs', 'controller.quorum.voters'])
})

test('the data goes to the configured folder, or else to a mounted one', () => {
  const mounted = { '/tmp/kafka-logs': '' }
  assert.deepEqual(load({}).config?.logDirs, ['/var/lib/kafka/data'])
  assert.deepEqual(load({}, mounted).config?.logDirs, ['/tmp/kafka-logs'])
  for (const variable of ['KAFKA_LOG_DIR', 'KAFKA_LOG_DIRS'])
    assert.deepEqual(load({ [variable]: '/disk' }, mounted).config?.logDirs, ['/disk'])
})

test('keystores and their passwords come from the folder of secrets', () => {
  const variables = {
    KAFKA_SSL_KEYSTORE_FILENAME: 'node.jks',
    KAFKA_SSL_KEY_CREDENTIALS: 'word',
    KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
  }
  const { properties, warnings } = load(variables, { '/etc/kafka/secrets/word': 'secret\n' })
  assert.equal(properties.get('ssl.keystore.location'), '/etc/kafka/secrets/node.jks')
  assert.equal(properties.get('ssl.key.password'), 'secret')
  assert.equal(properties.get('ssl.endpoint.identification.algorithm'), '')
  assert.deepEqual(warnings, [])
  assert.throws(() => load(variables), /KAFKA_SSL_KEY_CREDENTIALS must name a readable file/)
})

test('an unknown variable gets a warning', () => {
  assert.match(load({ KAFKA_CREATE_TOPICS: 'a:1:1' }).warnings.join(), /create\.topics/)
})
