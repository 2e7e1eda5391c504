// INVALID_TXN_STATE would end the transaction, so these batches need an error that clients retry.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { buildBatch, errorCodes, ProduceRequest, ProduceResponse } from '@samsa/protocol'
import { simNodes } from './sim-nodes.ts'

const RETRY = errorCodes.NOT_LEADER_OR_FOLLOWER
const [LED, FOLLOWED] = [
  { topic: 'led', partition: 0 },
  { topic: 'followed', partition: 0 },
]

/**
 * Sends a transactional batch for `LED` and `FOLLOWED` to broker 2, and makes a change while that
 * waits for the coordinator. Returns their error codes, and those of the same request sent again.
 */
async function produceDuring(
  change: (admins: { brokers: Admin; controllers: Admin }) => Promise<unknown>,
  settings: Readonly<Record<string, string>> = {},
): Promise<number[][]> {
  const config = {
    'log.dirs': '/data/a,/data/b',
    'transaction.state.log.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    ...settings,
  }
  const roles = { 1: 'broker', 2: 'broker', 3: 'controller' } as const
  const cluster = simNodes(1, roles, { config, notStarted: [2] })
  await cluster.ready(1)
  return await cluster.client(async (connect, world) => {
    // The coordinator is on the first node, because the second one starts later.
    const transactionalId = 'id'
    await using kafka = new Kafka({ bootstrapServers: 'node1:9092', world })
    await kafka.producer({ transactionalId }).initTransactions()
    const brokers = kafka.admin()
    const controllers = kafka.admin({ bootstrapControllers: 'node3:9093' })
    const described = await brokers.describeTransactions([transactionalId])
    const { producerId, producerEpoch } = described.one(transactionalId)
    cluster.machine(2).start()
    await sleep(world.clock, 5000)
    const created = await brokers.createTopics([
      { name: LED.topic, assignments: new Map([[0, [2]]]) },
      { name: FOLLOWED.topic, assignments: new Map([[0, [1, 2]]]) },
    ])
    created.all()
    await brokers.alterPartitionReassignments([{ ...FOLLOWED, replicas: [2, 1] }])
    await brokers.alterReplicaLogDirs([{ ...LED, brokerId: 2, path: '/data/a' }])
    await sleep(world.clock, 1000)

    const records = buildBatch(
      { producerId, producerEpoch, baseSequence: 0, isTransactional: true },
      [{ timestamp: world.clock.nowMs(), value: Buffer.from('value') }],
    )
    const partitionData = [{ index: 0, records }]
    const topicData = [LED, FOLLOWED].map(({ topic }) => ({ name: topic, partitionData }))
    const produce = async (): Promise<number[]> => {
      const request = { transactionalId, acks: 1, timeoutMs: 5000, topicData }
      const api = { request: ProduceRequest, response: ProduceResponse }
      const { responses } = await connect(2).request(api, 12, request)
      return responses.map(({ partitionResponses }) => partitionResponses[0]?.errorCode ?? -1)
    }
    cluster.machine(1).pause()
    const during = produce()
    await sleep(world.clock, 100)
    await change({ brokers, controllers })
    await sleep(world.clock, 500)
    cluster.machine(1).resume()
    return [await during, await produce()]
  })
}

for (const verifies of ['true', 'false'])
  test(`a broker that has become the leader meanwhile asks for the batch again (verification ${verifies})`, async () => {
    const codes = await produceDuring(
      ({ controllers }) => controllers.electLeaders('PREFERRED', [FOLLOWED]),
      { 'transaction.partition.verification.enable': verifies },
    )
    assert.deepEqual(codes, [
      [0, RETRY],
      [0, 0],
    ])
  })

test('so does a broker that has moved the log to another directory', async () => {
  const codes = await produceDuring(({ brokers }) =>
    brokers.alterReplicaLogDirs([{ ...LED, brokerId: 2, path: '/data/b' }]),
  )
  assert.deepEqual(codes, [
    [RETRY, RETRY],
    [0, RETRY],
  ])
})
