import assert from 'node:assert/strict'
import { test } from 'node:test'
import { apis } from '@samsa/protocol'
import { simNodes } from './sim-nodes.ts'

const LIMIT = 10_000
const UNKNOWN_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAQQ'

for (const isRenewAck of [false, true]) {
  const kind = isRenewAck ? 'a renewal of locks' : 'a fetch'
  test(`after ${kind} a share session has a limited number of unknown partitions`, async () => {
    const cluster = simNodes(1, { 1: 'broker,controller' })
    await cluster.ready()
    await cluster.client(async (connect) => {
      const rpc = connect(1)
      const member = { groupId: 'g', memberId: 'm', maxBytes: 0 }
      const partitions = Array.from({ length: LIMIT + 1 }, (_, partitionIndex) => ({
        partitionIndex,
      }))
      const topics = [{ topicId: UNKNOWN_TOPIC_ID, partitions }]
      await rpc.request(apis.ShareFetch, 2, { ...member, shareSessionEpoch: 0, isRenewAck, topics })
      assert.equal(cluster.metric(1, 'kafka_server_sharesessioncache_sharepartitionscount'), LIMIT)
    })
  })
}
