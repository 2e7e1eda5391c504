import assert from 'node:assert/strict'
import { test } from 'node:test'
import { present } from '@samsa/stdx'
import { SubscriptionState } from '../positions/subscription-state.ts'
import { FetchBuffer } from './fetch-buffer.ts'
import { FetchPlanner } from './fetch-planner.ts'
import { MemoryBudget } from './memory-budget.ts'

test('a partition whose batch did not fit into a response is fetched alone, once', () => {
  const subscription = new SubscriptionState()
  subscription.assign(
    ['idle', 'large', 'small'].map((topic) => ({ topic, partition: 0 })),
    0,
  )
  for (const state of subscription.assigned.values()) {
    state.seek(0, -1, 0)
    state.highWatermark = state.topic === 'idle' ? 0 : 5
  }
  const budget = new MemoryBudget(100_000)
  const sizes = { minBytes: 1, maxBytes: 10_000, maxPartitionBytes: 1000, readCommitted: false }
  const planner = new FetchPlanner(
    subscription,
    new FetchBuffer(subscription, budget),
    budget,
    sizes,
  )
  const requests = ['small', 'large', 'small'].map((served) => {
    const fetch = present(planner.plan(() => 1, false)[0], 'a fetch')
    planner.ended(fetch, new Set([subscription.must(served, 0)]))
    return fetch.states.map(({ topic }) => topic).join(' ')
  })
  assert.deepEqual(requests, ['idle large small', 'large', 'idle large small'])
})
