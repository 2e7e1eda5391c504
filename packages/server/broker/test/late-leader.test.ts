import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { buildBatch, errorCodes, ProduceRequest, ProduceResponse } from '@samsa/protocol'
import { simNodes } from './sim-nodes.ts'

test('a broker that becomes the leader while it asks the coordinator does not end the transaction', async () => {
  const config = {
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
  }
  const roles = { 1: 'broker', 2: 'broker', 3: 'controller' } as const
  const cluster = simNodes(1, roles, { config, notStarted: [2] })
  await cluster.ready(1)
  await cluster.client(async (connect, world) => {
    // The coordinator is on the first node, because the second one starts later.
    const transactionalId = 'id'
    await using first = new Kafka({ bootstrapServers: 'node1:9092', world })
    await first.producer({ transactionalId }).initTransactions()
    const described = await first.admin().describeTransactions([transactionalId])
    const { producerId, producerEpoch } = described.one(transactionalId)
    cluster.machine(2).start()
    await sleep(world.clock, 5000)
    await using admin = first.admin({ bootstrapControllers: 'node3:9093' })
    const create = async (name: string, replicas: number[]): Promise<unknown> =>
      (await first.admin().createTopics([{ name, assignments: new Map([[0, replicas]]) }])).all()
    await create('led', [2])
    await create('followed', [1, 2])
    const followed = { topic: 'followed', partition: 0 }
    ;(await admin.alterPartitionReassignments([{ ...followed, replicas: [2, 1] }])).all()
    await sleep(world.clock, 1000)

    const records = buildBatch(
      { producerId, producerEpoch, baseSequence: 0, isTransactional: true },
      [{ timestamp: world.clock.nowMs(), value: Buffer.from('value') }],
    )
    const topicData = ['led', 'followed'].map((name) => ({
      name,
      partitionData: [{ index: 0, records }],
    }))
    const produce = async (): Promise<number[]> => {
      const request = { transactionalId, acks: 1, timeoutMs: 5000, topicData }
      const api = { request: ProduceRequest, response: ProduceResponse }
      const { responses } = await connect(2).request(api, 12, request)
      return responses.map(({ partitionResponses }) => partitionResponses[0]?.errorCode ?? -1)
    }
    cluster.machine(1).pause()
    const during = produce()
    await sleep(world.clock, 100)
    await admin.electLeaders('PREFERRED', [followed])
    await sleep(world.clock, 500)
    cluster.machine(1).resume()
    assert.deepEqual(await during, [0, errorCodes.NOT_LEADER_OR_FOLLOWER])
    assert.deepEqual(await produce(), [0, 0])
  })
})
