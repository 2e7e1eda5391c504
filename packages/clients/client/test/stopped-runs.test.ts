// A run is stopped while a handler works.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import type { Kafka } from '../src/index.ts'

const broker = await startKafka({ topics: ['in', 'out', 'dead'] })
await broker.produce('in', 'a')
after(() => broker.close())

function member(kafka: Kafka, groupId: string) {
  const consumer = kafka.consumer({ groupId, autoOffsetReset: 'earliest' })
  consumer.subscribe('in')
  return consumer
}

test('a Kafka that a handler closes keeps its producers until the handler has ended', async () => {
  await using kafka = broker.client()
  const producer = kafka.producer()
  await member(kafka, 'inside').run({
    async eachRecord() {
      await kafka.close()
      await sleep(20)
      await producer.send({ topic: 'out', value: 'b' })
    },
  }).finished
  assert.equal(await broker.groups.lag('inside', 'in'), 0)
})

test('a timer of a handler that has ended waits for the close', async () => {
  await using kafka = broker.client()
  const consumer = member(kafka, 'timer')
  const closed = Promise.withResolvers<void>()
  consumer.run({ eachRecord: () => void setTimeout(() => closed.resolve(consumer.close()), 20) })
  await closed.promise
  assert.equal(consumer.groupMetadata().memberId, '')
})

test('a timer of a handler that has ended waits for the next handler too', async () => {
  await broker.createTopic('two')
  await broker.produce('two', ['a', 'b'])
  await using kafka = broker.client()
  const consumer = member(kafka, 'next')
  consumer.subscribe('two')
  const closed = Promise.withResolvers<void>()
  const handled: number[] = []
  consumer.run({
    async eachRecord({ offset }) {
      if (offset === 0) setTimeout(() => closed.resolve(kafka.close()), 20)
      else await sleep(100)
      handled.push(offset)
    },
  })
  await closed.promise
  assert.equal(await broker.groups.lag('next', 'two'), 2 - handled.length)
  assert.equal(consumer.groupMetadata().memberId, '')
})

test('a handler that fails by the signal of its run leaves no dead letter', async () => {
  await using kafka = broker.client()
  const stop = new AbortController()
  await member(kafka, 'aborted').run({
    signal: stop.signal,
    producer: kafka.producer(),
    deadLetterTopic: 'dead',
    async eachRecord() {
      stop.abort()
      await sleep(1000, undefined, { signal: stop.signal })
    },
  }).finished
  assert.deepEqual(
    [await broker.records('dead'), await broker.groups.lag('aborted', 'in')],
    [[], 1],
  )
})

test('a close that times out aborts the handler, and commits nothing of it', async () => {
  await using kafka = broker.client()
  const consumer = member(kafka, 'late')
  const begun = Promise.withResolvers<AbortSignal>()
  const run = consumer.run({
    async eachRecord(_record, { signal }) {
      begun.resolve(signal)
      await once(signal, 'abort')
    },
  })
  const signal = await begun.promise
  await consumer.close({ timeoutMs: 50 })
  assert.ok(signal.aborted)
  await run.finished
  assert.equal(await broker.groups.lag('late', 'in'), 1)
})
