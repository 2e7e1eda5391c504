import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import type { RpcClient } from '@samsa/wire'
import { permissionsReference } from '../../src/handlers/permissions-reference.ts'
import { code } from '../../src/base/error-codes.ts'
import { brokerHandlers } from '../../src/handlers/broker-handlers.ts'
import { controllerHandlers } from '../../src/handlers/controller-handlers.ts'
import { acl, createAcls, openAuthorizer } from '../sim-acls.ts'
import { encodeBatch, createTopic, produce, simCluster, decodeValues } from '../sim-cluster.ts'
import type { SimCluster } from '../sim-cluster.ts'

const metadata = { request: protocol.MetadataRequest, response: protocol.MetadataResponse }
const fetch = { request: protocol.FetchRequest, response: protocol.FetchResponse }
const deleteAcls = { request: protocol.DeleteAclsRequest, response: protocol.DeleteAclsResponse }
const findCoordinator = {
  request: protocol.FindCoordinatorRequest,
  response: protocol.FindCoordinatorResponse,
}
const heartbeat = {
  request: protocol.ConsumerGroupHeartbeatRequest,
  response: protocol.ConsumerGroupHeartbeatResponse,
}
const describeTopics = {
  request: protocol.DescribeTopicPartitionsRequest,
  response: protocol.DescribeTopicPartitionsResponse,
}
const DENIED = code.TOPIC_AUTHORIZATION_FAILED

/** A node with the topics `open` and `secret`. */
async function started(print?: (line: string) => void): Promise<SimCluster> {
  const cluster = simCluster(
    41,
    {
      ...openAuthorizer,
      'offsets.topic.replication.factor': '1',
      'offsets.topic.num.partitions': '1',
    },
    print,
  )
  await cluster.ready()
  await cluster.client(async (_world, connect) => {
    const rpc = connect()
    for (const topic of ['open', 'secret']) await createTopic(rpc, topic, 1)
    await createAcls(rpc, acl('DENY', 'All', 'Topic', 'secret'))
  })
  return cluster
}

async function produceError(rpc: RpcClient, topic: string): Promise<number> {
  return (await produce(rpc, topic, 0, encodeBatch(['a'], 0))).errorCode
}

test('an ACL survives a restart, is logged when it denies, and ends when it is deleted', async () => {
  const lines: string[] = []
  const cluster = await started((line) => lines.push(line))
  cluster.broker.kill()
  cluster.broker.start()
  await cluster.ready()
  await cluster.client(async (_world, connect) => {
    const rpc = connect()
    assert.deepEqual(
      [await produceError(rpc, 'open'), await produceError(rpc, 'secret')],
      [0, DENIED],
    )
    const any = {
      resourceTypeFilter: 1,
      patternTypeFilter: 1,
      operation: 1,
      permissionType: 1,
      principalFilter: null,
      hostFilter: null,
    }
    await rpc.request(deleteAcls, 3, { filters: [{ ...any, resourceNameFilter: 'secret' }] })
    assert.equal((await produce(rpc, 'secret', 0, encodeBatch(['b'], 0))).baseOffset, 0)
  })
  assert.match(lines.join('\n'), /operation denied.*DENY User:\* All on Topic:LITERAL:secret/)
})

test('a new ACL applies to open connections and fetch sessions', async () => {
  await (
    await started()
  ).client(async (_world, connect) => {
    const rpc = connect()
    await produceError(rpc, 'open')
    const topics = [{ topic: 'open', partitions: [{ partition: 0, partitionMaxBytes: 1000 }] }]
    const { sessionId, responses } = await rpc.request(fetch, 12, { sessionEpoch: 0, topics })
    assert.deepEqual(decodeValues(responses[0]?.partitions[0]?.records ?? null), ['0:a'])
    await createAcls(rpc, acl('DENY', 'All', 'Topic', 'open'))
    const next = (await rpc.request(fetch, 12, { sessionId, sessionEpoch: 1 })).responses[0]
      ?.partitions[0]
    assert.deepEqual(
      [next?.errorCode, next?.records?.length, await produceError(rpc, 'open')],
      [DENIED, 0, DENIED],
    )
  })
})

test('a client cannot find out whether a forbidden topic exists', async () => {
  await (
    await started()
  ).client(async (_world, connect) => {
    const rpc = connect()
    await createAcls(rpc, acl('DENY', 'All', 'Topic', 'absent'))
    const [secret, absent] = (
      await rpc.request(metadata, 12, { topics: [{ name: 'secret' }, { name: 'absent' }] })
    ).topics
    assert.deepEqual(secret, { ...absent, name: 'secret', errorCode: DENIED })
    const lists = [
      await rpc.request(metadata, 12, { topics: null }),
      await rpc.request(metadata, 0, { topics: [] }),
      await rpc.request(describeTopics, 0, { topics: [], responsePartitionLimit: 1 }),
      await rpc.request(describeTopics, 0, {
        topics: [],
        cursor: { topicName: '', partitionIndex: -1 },
      }),
    ]
    assert.deepEqual(
      lists.map(({ topics }) => topics.length),
      [1, 1, 1, 0],
    )
    assert.doesNotMatch(JSON.stringify(lists), /secret/)
  })
})

test('AlterShareGroupOffsets does not return the id of a forbidden topic', async () => {
  await (
    await started()
  ).client(async ({ clock }, connect) => {
    const rpc = connect()
    await createAcls(rpc, acl('DENY', 'All', 'Topic', 'absent'))
    await rpc.request(findCoordinator, 4, { coordinatorKeys: ['g'] })
    await sleep(clock, 2000)
    const partitions = [{ partitionIndex: 0, startOffset: 0 }]
    const topics = ['secret', 'absent'].map((topicName) => ({ topicName, partitions }))
    const [secret, absent] = (
      await rpc.request(protocol.apis.AlterShareGroupOffsets, 0, { groupId: 'g', topics })
    ).responses
    assert.equal(secret?.partitions[0]?.errorCode, DENIED)
    assert.deepEqual(secret, { ...absent, topicName: 'secret', topicId: protocol.ZERO_UUID })
  })
})

test('a regular expression matches only topics that the member may describe, and the broker creates the offsets topic itself', async () => {
  await (
    await started()
  ).client(async ({ clock }, connect) => {
    const rpc = connect()
    const pause = (): Promise<void> => sleep(clock, 2000)
    await createAcls(
      rpc,
      acl('DENY', 'All', 'Topic', '__consumer_offsets'),
      acl('DENY', 'All', 'Cluster', 'kafka-cluster'),
    )
    await rpc.request(findCoordinator, 4, { coordinatorKeys: ['g'] })
    await pause()
    const member = {
      groupId: 'g',
      memberId: 'm',
      rebalanceTimeoutMs: 10_000,
      subscribedTopicRegex: '.*',
      topicPartitions: [],
    }
    const { memberEpoch } = await rpc.request(heartbeat, 1, member)
    await pause()
    const { assignment } = await rpc.request(heartbeat, 1, { ...member, memberEpoch })
    const [open] = (await rpc.request(metadata, 12, { topics: null })).topics
    assert.deepEqual(assignment?.topicPartitions, [{ topicId: open?.topicId, partitions: [0] }])
  })
})

test('docs/reference/permissions.md is up to date', () => {
  const written = readFileSync(
    new URL('../../../../../docs/reference/permissions.md', import.meta.url),
    'utf8',
  )
  assert.equal(
    written,
    permissionsReference(),
    'run node packages/server/broker/scripts/write-reference.ts',
  )
})

test('only the APIs that Kafka serves to all clients declare no permission', () => {
  const byName = Map.groupBy([...brokerHandlers, ...controllerHandlers], ({ name }) => name)
  const free = [...byName].flatMap(([name, handlers]) =>
    handlers.every(({ needs }) => needs.length === 0) ? name : [],
  )
  assert.deepEqual(free, [
    'SaslHandshake',
    'ApiVersions',
    'SaslAuthenticate',
    'RenewDelegationToken',
    'ExpireDelegationToken',
    'GetTelemetrySubscriptions',
    'PushTelemetry',
  ])
})
