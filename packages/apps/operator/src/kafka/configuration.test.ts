import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseProperties } from '@samsa/config'
import { nodeProperties } from './configuration.ts'
import { buildPools } from './pools.ts'
import type { Config, KafkaSpec, NodePool } from './spec.ts'

const pool: NodePool = {
  name: 'node',
  replicas: 3,
  roles: ['controller', 'broker'],
  firstNodeId: 0,
  storage: { type: 'ephemeral', deleteClaim: false },
}
const spec: KafkaSpec = {
  nodePools: [pool],
  listeners: [
    { name: 'tls', port: 9093, type: 'internal', tls: true, authentication: { type: 'tls' } },
  ],
  certificates: { validityDays: 365, renewalDays: 30 },
  rebalance: { onScaleUp: true },
}
const withConfig = (config: Config, brokers = 3) =>
  new Map(parseProperties(nodeProperties({ ...spec, config }, pool, brokers)))

test('the defaults follow the number of brokers, and the config overrides them', () => {
  assert.equal(withConfig({}, 5).get('default.replication.factor'), '3')
  assert.equal(withConfig({}, 1).get('min.insync.replicas'), '1')
  assert.equal(withConfig({ 'min.insync.replicas': 3 }).get('min.insync.replicas'), '3')
})

test('a config with which no node would start is rejected', () => {
  assert.throws(
    () => withConfig({ 'num.partitions': 'many' }),
    /spec.config: .*many.*num.partitions/,
  )
  assert.equal(
    withConfig({ 'config.providers': 'env', 'num.partitions': '${env:N}' }).get('num.partitions'),
    '${env:N}',
  )
})

test('the config cannot replace the keys of the operator', () => {
  for (const key of [
    'listeners',
    'super.users',
    'listener.name.tls.ssl.client.auth',
    'listener.name.replication.ssl.truststore.location',
  ])
    assert.throws(() => withConfig({ [key]: 'x' }), /is set by the operator/)
  assert.throws(() => withConfig({ 'a\nsuper.users': 'x' }), /not the name of a key/)
  assert.equal(
    withConfig({ 'audit.log.file': 'a\nsuper.users=User:x' }).get('super.users'),
    undefined,
  )
})

test('two pools cannot have the same node', () => {
  assert.throws(
    () => buildPools([pool, { ...pool, name: 'more', firstNodeId: 2 }], []),
    /node and more both have the node 2/,
  )
  assert.equal(buildPools([pool, { ...pool, name: 'more', firstNodeId: 3 }], []).length, 2)
})
