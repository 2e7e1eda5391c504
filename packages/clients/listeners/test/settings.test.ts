import assert from 'node:assert/strict'
import { test } from 'node:test'
import { until } from '@samsa/waits'
import { fixture, numbers } from './fixture.ts'

test('an option that is undefined leaves its default in place', async (t) => {
  const { kafka, application } = await fixture(t)
  await kafka.produce('orders', numbers(1))
  const app = application({ listeners: { deadLetterTopic: false, retries: 0 } })
  const options: object = { deadLetterTopic: undefined, consumer: { autoOffsetReset: undefined } }
  const listener = app.listen({ topics: 'orders', ...options }, () => Promise.reject(new Error()))
  await app.start()
  await until(() => listener.status().state === 'failed')
})
