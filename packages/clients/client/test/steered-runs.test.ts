// The program seeks, or reads its position, while a run has unfinished records.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'

const COUNT = 200
const all = Array.from({ length: COUNT }, (_, offset) => offset)
const place = { topic: 'in', partition: 0 }
const broker = await startKafka({ topics: ['in'] })
await broker.produce(
  'in',
  all.map((offset) => ({ key: `${offset % 4}`, value: '' })),
)
const kafka = broker.client()
after(async () => {
  await kafka.close()
  await broker.close()
})

function member(groupId: string) {
  const consumer = kafka.consumer({ groupId, autoOffsetReset: 'earliest', fetchMaxWaitMs: 20 })
  consumer.subscribe('in')
  return consumer
}

test('a seek to its own record keeps the earlier records of other keys', async () => {
  await using consumer = member('keys')
  const handled: number[] = []
  let hasSought = false
  consumer.run({
    orderedBy: 'key',
    eachRecord({ offset }) {
      if (offset !== 100 || hasSought) return void handled.push(offset)
      hasSought = true
      consumer.seek(place, offset)
    },
  })
  await until(() => handled.length >= COUNT, 'all records are handled')
  assert.deepEqual(
    handled.toSorted((a, b) => a - b),
    all,
  )
})

test('of two handlers that go back to their own records, the earlier record counts', async () => {
  await using consumer = member('two-seeks')
  const handled = new Set<number>()
  const [begun, sought] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  const failing = new Set([50, 53])
  consumer.run({
    orderedBy: 'key',
    concurrency: 4,
    async eachRecord({ offset }) {
      if (!failing.delete(offset)) return void handled.add(offset)
      if (offset === 53) begun.resolve()
      await (offset === 50 ? begun : sought).promise
      consumer.seek(place, offset)
      sought.resolve()
    },
  })
  await until(() => handled.size === COUNT, 'all records are handled')
})

test('a seek does not commit an earlier record that is deferred', async () => {
  const consumer = member('deferred')
  let [last, hasSought] = [-1, false]
  consumer.run({
    eachRecord({ offset }, { defer }) {
      if (offset === 2) defer()
      if (offset === 5 && !hasSought) consumer.seek(place, offset)
      hasSought ||= offset === 5
      last = offset
    },
  })
  await until(() => last === COUNT - 1, 'the last record is handled')
  await consumer.close()
  assert.equal(await broker.groups.lag('deferred', 'in'), COUNT - 2)
})

test('a seek past a record ends its retries', async () => {
  await using consumer = member('poison')
  const seen: number[] = []
  consumer.run({
    retries: Infinity,
    retryBackoff: { firstMs: 1, largestMs: 1 },
    onError: () => consumer.seek(place, COUNT - 1),
    eachRecord({ offset }) {
      seen.push(offset)
      if (offset === 0) throw new Error('poison')
    },
  })
  await until(() => seen.length > 1, 'a second call')
  assert.deepEqual(seen, [0, COUNT - 1])
})

test('a handler may unsubscribe, and the position at the revocation follows the handlers', async () => {
  await using consumer = member('position')
  const position = Promise.withResolvers<number>()
  consumer.subscribe('in', {
    revoked: async () => position.resolve(await consumer.position(place)),
  })
  let handled = 0
  const run = consumer.run({
    async eachRecord() {
      await sleep(10)
      if (++handled !== 3) return
      await consumer.unsubscribe()
      assert.throws(() => consumer.subscribe('other'), /unsubscribe\(\) has not finished/)
    },
  })
  assert.equal(await position.promise, handled)
  await consumer.close()
  await run.finished
  assert.ok(handled < COUNT)
  assert.ok((await broker.groups.lag('position', 'in')) >= COUNT - handled)
})
