import assert from 'node:assert/strict'
import { test } from 'node:test'

import { BrokerConfig } from '../broker/broker-config.ts'
import { networkThreadsConfig } from './network-threads-config.ts'

const NODE = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  listeners: 'SSL://localhost:9092,CONTROLLER://localhost:9093',
  'inter.broker.listener.name': 'SSL',
  'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:SSL',
  'controller.quorum.voters': '1@localhost:9093',
}

/** The numbers of threads on 1, 2 and 32 cores. */
function counts(settings: Record<string, string>): number[] {
  const config = new BrokerConfig(new Map(Object.entries({ ...NODE, ...settings })))
  return [1, 2, 32].map((cores) => networkThreadsConfig(config, 'SSL', cores).count)
}

test('the default leaves a core to the event loop, and a setting is taken as it is', () => {
  assert.deepEqual(counts({}), [0, 1, 3])
  assert.deepEqual(counts({ 'num.network.threads': '8' }), [8, 8, 8])
  assert.deepEqual(counts({ 'listener.name.ssl.num.network.threads': '2' }), [2, 2, 2])
  assert.deepEqual(counts({ 'network.threads.mode': 'always' }), [1, 1, 3])
  assert.deepEqual(
    counts({ 'network.threads.mode': 'never', 'num.network.threads': '8' }),
    [0, 0, 0],
  )
})
