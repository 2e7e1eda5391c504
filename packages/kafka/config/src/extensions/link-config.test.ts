import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SINGLE_NODE } from '@samsa/sim'
import { BrokerConfig } from '../broker/broker-config.ts'
import { DynamicBrokerConfig } from '../broker/dynamic-broker-config.ts'
import { linkKeys } from './link-config.ts'

test('the state of a mirror is stored without reconfiguring the broker', () => {
  const config = new DynamicBrokerConfig(new BrokerConfig(new Map(Object.entries(SINGLE_NODE))))
  let changes = 0
  config.onChange(() => changes++)
  const stored = new Map([[linkKeys.secrets('old'), '{}']])
  config.setDefaultConfigs(stored)
  config.setDefaultConfigs(stored.set(linkKeys.mirror('orders'), '{}'))
  assert.deepEqual([changes, config.defaultConfigs], [1, stored])
  config.setDefaultConfigs(stored)
  assert.equal(changes, 2, 'a key that gets its value again reloads its file')
})
