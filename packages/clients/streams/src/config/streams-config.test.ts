import assert from 'node:assert/strict'
import { test } from 'node:test'

import { readStreamsConfig } from './streams-config.ts'

test('the properties of a Java application are understood', () => {
  const config = readStreamsConfig({
    'application.id': 'app',
    'processing.guarantee': 'exactly_once_v2',
    'cache.max.bytes.buffering': '5',
    'default.timestamp.extractor': 'org.apache.kafka.streams.processor.WallclockTimestampExtractor',
    'deserialization.exception.handler':
      'org.apache.kafka.streams.errors.LogAndContinueExceptionHandler',
    'default.key.serde': 'org.apache.kafka.common.serialization.Serdes$StringSerde',
    'session.timeout.ms': '9000',
    'main.consumer.fetch.min.bytes': '7',
    'topic.segment.ms': 10,
    'num.standby.replica': '1',
  })
  assert.partialDeepStrictEqual(config, {
    commitIntervalMs: 100,
    statestoreCacheMaxBytes: 5,
    defaultTimestampExtractor: 'wallclock',
    clients: { sessionTimeoutMs: '9000' },
    mainConsumer: { fetchMinBytes: '7' },
    topic: { 'segment.ms': '10' },
  })
  assert.equal(config.deserializationExceptionHandler.name, 'continue')
  assert.deepEqual(config.warnings, [
    "The configuration 'num.standby.replica' is not known: did you mean 'num.standby.replicas'?",
  ])
})

test('an invalid setting is named', () => {
  assert.throws(() => readStreamsConfig({}), /application.id is required/)
  assert.throws(() => readStreamsConfig({ applicationId: '../x' }), /application.id/)
  for (const key of [
    'application.server',
    'processing.exception.handler',
    'rack.aware.assignment.tags',
    'commit.interval.ms',
    'default.value.serde',
    'upgrade.from',
  ] as const)
    assert.throws(() => readStreamsConfig({ applicationId: 'app', [key]: 'nonsense' }), {
      name: 'ConfigError',
      key,
    })
})
