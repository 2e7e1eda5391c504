import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'

import { recreatedTopics } from './topic-identity.ts'

const orders = (topicId: string) => new Map([['orders', { topicId, partitions: [] }]])

test('a topic that gets its first id at an upgrade of the brokers is the same topic', () => {
  const current = orders('YmFyZm9vYmF6cXV4MDEyMw')
  assert.deepEqual(recreatedTopics(orders(ZERO_UUID), current), [])
  assert.deepEqual(recreatedTopics(orders('Zm9vYmFyYmF6cXV4MDEyMw'), current), ['orders'])
})
