import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'

import { recreatedTopics } from './topic-identity.ts'

test('a topic that gets its first id at an upgrade of the brokers is the same topic', async () => {
  await using kafka = await startKafka({ topics: ['orders'] })
  const known = [ZERO_UUID, 'Zm9vYmFyYmF6cXV4MDEyMw'].map(
    (topicId) => new Map([['orders', { topicId, partitions: [] }]]),
  )
  assert.deepEqual(await recreatedTopics(kafka.client().admin(), known), [[], ['orders']])
})
