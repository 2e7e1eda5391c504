import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULTS } from './configuration.ts'
import { loadInImage } from './image-configuration.ts'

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
  assert.match(warnings.join(), /does not use ZooKeeper/)
  for (const variable of ['KAFKA_BROKER_ID', 'KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR'])
    assert.throws(() => load({ ...ZOOKEEPER, [variable]: '2' }), /one of several/)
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
