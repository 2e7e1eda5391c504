// A program that embeds two platforms. It does not call `process.exit`, so a leaked handle makes it
// hang.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { cachedDataVersionTag } from 'node:v8'
import { startPlatform } from '../src/index.ts'

async function request(url: string, body?: object): Promise<string> {
  const post = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }
  const response = await fetch(url, body && post)
  const text = await response.text()
  assert.ok(response.ok, `${url}: ${text}`)
  return text
}

// The tag is a hash of V8's version and flags.
const flags = cachedDataVersionTag()
const [first, second] = await Promise.all([
  startPlatform({ dataDirectory: 'first' }),
  startPlatform({ dataDirectory: 'second', services: ['registry'] }),
])
const { urls } = first
await request(`${urls.registry}/subjects/orders-value/versions`, { schema: '"string"' })
assert.equal(await request(`${urls.registry}/subjects`), '["orders-value"]')
assert.equal(await request(`${second.urls.registry}/subjects`), '[]')
await second.close()

const config = { 'connector.class': 'Datagen', 'kafka.topic': 'orders', quickstart: 'orders' }
await request(`${urls.connect}/connectors`, { name: 'orders', config })
while (!(await request(`${urls.metrics}`)).includes('topic="orders"')) await sleep(100)
assert.match(await request(`${urls.gateway}/topics/orders/records`, { value: 'tea' }), /"offset"/)
assert.match(await request(`${urls.console}/api/subjects`, {}), /orders-value/)
await request(`${urls.monitor}/groups`)
assert.match(await request(`${urls.sql}/ksql`, { ksql: 'SHOW TOPICS;' }), /"orders"/)

for (const event of ['SIGINT', 'SIGTERM', 'uncaughtException'])
  assert.equal(process.listenerCount(event), 0, event)
await first.close()
await assert.rejects(fetch(`${urls.registry}/subjects`))
assert.equal(cachedDataVersionTag(), flags)
console.log('closed')
