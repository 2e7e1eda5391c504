// The service and its plugins load the same @samsa/kafkajs, also by the paths of kafkajs's files.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { Kafka, KafkaJSProtocolError, Partitioners } from 'kafkajs'
import { createErrorFromCode } from 'kafkajs/src/protocol/error.js'

const require = createRequire(import.meta.url)
assert.equal(require('kafkajs/package.json').name, '@samsa/kafkajs')
for (const plugin of ['@midwayjs/kafka', 'kafkajs-stream'])
  assert.equal(createRequire(require.resolve(plugin))('kafkajs').Kafka, Kafka, plugin)

assert.ok(createErrorFromCode(3) instanceof KafkaJSProtocolError)
assert.equal(require('kafkajs/src'), Kafka)
assert.equal(require('kafkajs/src/errors').KafkaJSProtocolError, KafkaJSProtocolError)
assert.equal(require('kafkajs/src/producer/partitioners'), Partitioners)
assert.equal(typeof require('kafkajs/src/cluster').prototype.findBroker, 'function')
assert.throws(() => require('kafkajs/src/network/connection'), /Use the public API/)
