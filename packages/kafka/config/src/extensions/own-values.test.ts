import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SINGLE_NODE } from '@samsa/sim'
import { BrokerConfig } from '../broker/broker-config.ts'
import { DynamicBrokerConfig } from '../broker/dynamic-broker-config.ts'
import { describeBroker } from '../describe.ts'
import { loadBrokerConfig, unknownKeys } from '../sources/loading.ts'
import { schemaValidationConfig } from './schema-validation-config.ts'

const URL_KEY = 'schema.validation.registry.url'
const map = (given: Record<string, string>) => new Map(Object.entries(given))

function running(): DynamicBrokerConfig {
  const properties = map({
    ...SINGLE_NODE,
    'config.providers': 'env',
    'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
  })
  return new DynamicBrokerConfig(new BrokerConfig(properties), {
    environment: { GOOD: 'http://a:hush@b', BAD: 'hush' },
  })
}

test('a change that would have no effect is rejected, and a stored one spoils no other', () => {
  const changes: [string, string, RegExp][] = [
    ['log.scrub.enable', 'false', /Cannot update these configs dynamically/],
    ['console.read.only', 'true', /Cannot update these configs dynamically/],
    ['log.scrub.interval.ms', '0', /expected an integer, 1 or more/],
    ['log.scrub.intervall.ms', '1', /did you mean log.scrub.interval.ms/],
    ['delayed.delivery.a', 'no', /expected true or false/],
    ['delayed.delivry.a.b', 'true', /did you mean delayed.delivery.a.b/],
    ['schema.validation.orders', 'id', /use schema.validation.value.TOPIC/],
    ['schema.validation.value.a*', 'id', /Unknown configuration/],
    ['schema.validation.value.a', '', /expected none, id or payload/],
    [URL_KEY, '${env:BAD}', /config provider/],
  ]
  for (const [name, value, reason] of changes) {
    const config = running()
    const both = map({ 'network.threads.mode': 'NEVER', [name]: value })
    assert.match(config.validate(both, false)?.errorMessage ?? 'accepted', reason)
    assert.ok(config.setDefaultConfigs(both).join().includes(name), name)
    assert.equal(config.current.properties.has(name), false)
    assert.equal(config.current.get('network.threads.mode'), 'never')
  }
  assert.equal(running().validate(map({ 'some.plugin.key': '1' }), false), undefined)
})

test('delayed delivery is set while running, for all brokers', () => {
  const on = map({ 'delayed.delivery.a': 'true' })
  assert.equal(running().validate(on, false), undefined)
  assert.match(running().validate(on, true)?.errorMessage ?? '', /only be set for all brokers/)
  assert.match(running().setBrokerConfigs(on).join(), /will be ignored/)
  assert.match(unknownKeys(on)[0]?.hint ?? '', /only be set while running/)
})

test('dynamic values take effect and can be read back, but not the secret ones', () => {
  const config = running()
  const shown = {
    'log.scrub.interval.ms': '7',
    'schema.validation.key.a.b': 'id',
    'schema.validation.value.a.b': 'payload:record',
    'schema.validation.value.c': 'id',
    'schema.validation.value.d': 'none',
  }
  assert.deepEqual(config.setDefaultConfigs(map({ ...shown, [URL_KEY]: '${env:GOOD}' })), [])
  assert.equal(config.current.get('log.scrub.interval.ms') satisfies number, 7)
  const { rules, registryUrls } = schemaValidationConfig(config.current)
  assert.deepEqual(registryUrls, ['http://a:hush@b'])
  assert.deepEqual(Object.fromEntries(rules), {
    'a.b': [
      { part: 'key', level: 'id', strategy: 'topic' },
      { part: 'value', level: 'payload', strategy: 'record' },
    ],
    c: [{ part: 'value', level: 'id', strategy: 'topic' }],
  })
  const entries = describeBroker(config, false, {}).map(({ name, value }) => [name, value])
  assert.deepEqual(Object.fromEntries(entries), { ...shown, [URL_KEY]: null })
})

test("the variables of Kafka's image also set our keys", () => {
  const environment = { KAFKA_AUDIT_LOG_TOPIC: 'audit', KAFKA_CONNECT_URL: 'of another program' }
  const { config, properties } = loadBrokerConfig({ defaults: map(SINGLE_NODE), environment })
  assert.equal(config?.get('audit.log.topic'), 'audit')
  assert.equal(properties.has('connect.url'), false)
})
