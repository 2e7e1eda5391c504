import assert from 'node:assert/strict'
import { test } from 'node:test'
import { fromStored, parseUser, toStored } from './stored-config.ts'

test("a connector's clients cannot leave the proxy, and its user sees what they wrote", () => {
  const config = {
    name: 'a "b".č',
    'admin.override.bootstrap.servers': 'other:9092',
    'consumer.override.sasl.jaas.config': '${file:/secrets:jaas}',
    'producer.override.linger.ms': '5',
  }
  const stored = toStored(config, { kind: 'sink', secretKeys: [], password: 'secret' })
  assert.doesNotMatch(JSON.stringify(stored), /other:9092|\$\{/)
  assert.equal(stored['producer.override.linger.ms'], '5')
  const user = /username="(.*?)"/.exec(stored['admin.override.sasl.jaas.config'] ?? '')?.[1]
  assert.deepEqual(parseUser(user ?? ''), { kind: 'admin', connector: config.name })
  assert.deepEqual(fromStored(stored).config, config)
})
