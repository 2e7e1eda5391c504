// The broker shares the blocked event loop here. tests/e2e/blocked-loop has separate processes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { startKafka } from '@samsa/testing'
import { CommitFailedError, Kafka } from '../src/index.ts'
import type { Consumer, ConsumerConfig } from '../src/index.ts'

const LIMIT_MS = 3000
const options = { topics: ['t'], config: { 'group.min.session.timeout.ms': LIMIT_MS } }
const place = { topic: 't', partition: 0 }

function block(durationMs: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs)
}

async function join(kafka: Kafka, config: ConsumerConfig): Promise<Consumer> {
  const consumer = kafka.consumer({ groupId: 'g', enableAutoCommit: false, ...config })
  consumer.subscribe('t')
  while (consumer.assignment().length === 0) await consumer.poll({ timeoutMs: 50 })
  return consumer
}

// This one comes first, since a block is remembered.
test('consumers that are alone start a thread only after a block, and share it', async () => {
  let threads = 0
  process.on('worker', ({ threadName }) => threadName === 'heartbeat' && threads++)
  await using broker = await startKafka(options)
  const kafka = broker.client()
  await join(kafka, {})
  const consumer = await join(kafka, { groupId: 'other', groupProtocol: 'consumer' })
  await setTimeout(600)
  assert.equal(threads, 0)
  block(1100)
  await consumer.poll({ timeoutMs: 600 })
  assert.equal(threads, 1)
})

test('a broker in the blocked process ends no session', async () => {
  await using broker = await startKafka(options)
  const consumer = await join(broker.client(), {
    sessionTimeoutMs: LIMIT_MS,
    heartbeatIntervalMs: 200,
  })
  const before = consumer.groupMetadata()
  block(LIMIT_MS + 500)
  await consumer.commitSync([{ ...place, offset: 0 }])
  assert.deepEqual(consumer.groupMetadata(), before)
})

test('requests do not time out because of a block', async () => {
  await using broker = await startKafka(options)
  const { bootstrapServers } = broker
  await using kafka = new Kafka({ bootstrapServers, requestTimeoutMs: LIMIT_MS })
  const producer = kafka.producer({ deliveryTimeoutMs: LIMIT_MS + 100, lingerMs: 50 })
  const admin = kafka.admin({ retries: 0, defaultApiTimeoutMs: LIMIT_MS })
  const ask = () => Promise.all([producer.send({ topic: 't', value: 'v' }), admin.listTopics()])
  await ask()
  await setImmediate()
  const asked = ask()
  await setImmediate()
  block(LIMIT_MS + 500)
  assert.equal((await asked)[0].offset, 1)
})

for (const [
  name,
  { blockMs = 1100, maxPollIntervalMs = 300_000, offset = 6, hasSuccessor = false },
] of Object.entries<{
  blockMs?: number
  maxPollIntervalMs?: number
  offset?: number
  hasSuccessor?: boolean
}>({
  'without a block': { blockMs: 0 },
  'past max.poll.interval.ms': { blockMs: LIMIT_MS + 100, maxPollIntervalMs: LIMIT_MS },
  'behind the offset of the group': { offset: 4 },
  'if the group has another member': { hasSuccessor: true },
}))
  test(`an expelled member cannot commit ${name}`, async () => {
    await using broker = await startKafka(options)
    const kafka = broker.client()
    const consumer = await join(kafka, { maxPollIntervalMs })
    await consumer.commitSync([{ ...place, offset: 5 }])
    await broker.clock.advance(60_000)
    if (hasSuccessor) await join(kafka, {})
    block(blockMs)
    await assert.rejects(consumer.commitSync([{ ...place, offset }]), CommitFailedError)
  })
