import assert from 'node:assert/strict'
import { test } from 'node:test'
import { apis, buildBatch } from '@samsa/protocol'
import { createTopic, simCluster } from './sim-cluster.ts'

test('a producer is described the same in a long list as in a short one', async () => {
  const cluster = simCluster(3, { 'transaction.partition.verification.enable': 'false' })
  await cluster.ready()
  await cluster.client(async (world, connect) => {
    const rpc = connect()
    await createTopic(rpc, 't', 1)
    const lists = []
    for (let producerId = 1; producerId <= 20; producerId++) {
      const producer = { producerId, producerEpoch: 3, baseSequence: 0, isTransactional: true }
      const record = { timestamp: world.clock.nowMs(), key: null, value: null }
      const partitionData = [{ index: 0, records: buildBatch(producer, [record, record]) }]
      const topicData = [{ name: 't', partitionData }]
      await rpc.request(apis.Produce, 9, { transactionalId: 'x', acks: -1, topicData })
      const { topics } = await rpc.request(apis.DescribeProducers, 0, {
        topics: [{ name: 't', partitionIndexes: [0] }],
      })
      lists.push(topics[0]?.partitions[0]?.activeProducers ?? [])
    }
    const all = lists.at(-1) ?? []
    assert.equal(all.at(-1)?.currentTxnStartOffset, 38)
    for (const [at, list] of lists.entries()) assert.deepEqual(list, all.slice(0, at + 1))
  })
})
