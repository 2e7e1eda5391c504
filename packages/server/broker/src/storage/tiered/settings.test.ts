import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BrokerConfig } from '@samsa/config'
import { tieredSettings } from './settings.ts'

const NODE = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  listeners: 'PLAINTEXT://a:9092,CONTROLLER://a:9093',
  'controller.quorum.voters': '1@a:9093',
}
const buildSettings = (given: Record<string, string>) =>
  tieredSettings(new BrokerConfig(new Map(Object.entries({ ...NODE, ...given }))))

test("the properties of Kafka's LocalTieredStorage name its folder", () => {
  const { url, topic, warnings } = buildSettings({
    'remote.log.storage.manager.class.name':
      'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
    'remote.log.storage.manager.impl.prefix': 'cold.',
    'cold.dir': '/cold',
    'cold.cache.byte': '1',
    'rlmm.config.remote.log.metadata.topic.replication.factor': '1',
  })
  assert.deepEqual(
    [url, topic],
    [
      'file:/cold/kafka-tiered-storage',
      { partitions: 50, replicas: 1, minIsr: 1, retentionMs: -1 },
    ],
  )
  assert.deepEqual(warnings, [
    'Unknown configuration cold.cache.byte is ignored; did you mean cold.cache.bytes?',
  ])
})

test('a wrong setting is named', () => {
  assert.throws(() => buildSettings({}), /set rsm.config.url to file:/)
  for (const [key, value] of Object.entries({
    'rsm.config.url': '/cold',
    'rsm.config.dir': '/cold',
    'rsm.config.cache.bytes': '1000',
    'rsm.config.s3.endpoint': 'minio:9000',
    'rsm.config.s3.path.style': 'yes',
    'rsm.config.s3.secret.access.key': 'hush',
    'rlmm.config.remote.log.metadata.topic.num.partitions': 'many',
    'remote.log.storage.manager.class.name': 'io.aiven.kafka.tieredstorage.RemoteStorageManager',
    'remote.log.metadata.manager.class.name': 'org.example.Metadata',
    'remote.log.metadata.manager.listener.name': 'OTHER',
  })) {
    const isNamed = ({ name, message }: Error): boolean =>
      /^(NodeStart|Config)Error$/.test(name) && message.includes(key) && !message.includes('hush')
    assert.throws(
      () => buildSettings({ 'rsm.config.url': 's3://lake', [key]: value }),
      isNamed,
      key,
    )
  }
})
