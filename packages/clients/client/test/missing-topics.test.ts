import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import { ClientCluster } from '../scenarios/client-cluster.ts'

const record = { topic: 'new', value: 'a' }

test('a producer that creates no topics waits for a broker to learn of a new one', async () => {
  const cluster = new ClientCluster(1)
  await cluster.ready()
  await cluster.client(async (make, { clock }) => {
    const kafka = make()
    const [sent] = await Promise.all([
      kafka.producer({ allowAutoCreateTopics: false }).send(record),
      sleep(clock, 3000).then(() => kafka.admin().createTopics([{ name: record.topic }])),
    ])
    assert.equal(sent.offset, 0)
  })
})

for (const [maxBlockMs, mostMs] of [
  [60_000, 5100],
  [1000, 1100],
] as const)
  test(`a topic that stays missing is named within ${mostMs} ms at max.block.ms=${maxBlockMs}`, async () => {
    const cluster = new ClientCluster(1)
    await cluster.ready()
    await cluster.client(async (make, { clock }) => {
      const producer = make().producer({ allowAutoCreateTopics: false, maxBlockMs })
      const startMs = clock.monotonicMs()
      await assert.rejects(producer.send(record), /Topic 'new' does not exist/)
      assert.ok(clock.monotonicMs() - startMs < mostMs)
    })
  })
