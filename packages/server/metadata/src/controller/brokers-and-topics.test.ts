import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as protocol from '@samsa/protocol'
import { Cluster, context, features } from '../../test/cluster.ts'
import { filled } from '../../test/messages.ts'
import { makeRecord } from '../records/make-record.ts'
import { uuidOf } from '../testing/scripted-controller.ts'
import { activationRecords } from './activation.ts'
import { completeReassignment, planReassignment } from './reassignment.ts'

const code = protocol.errorCodes

test('a dead broker is fenced once, by its own epoch, and its successor registers at once', () => {
  const cluster = new Cluster().begin().addBrokers([1, 2])
  cluster.create('t', [2, 1])
  cluster.failOver()
  assert.equal(cluster.register(2), code.DUPLICATE_BROKER_REGISTRATION)
  const fence = (epoch: number): boolean =>
    cluster.apply(cluster.controller.fenceDeadBroker(context, 2, epoch, 'dead'))
  assert.deepEqual([0, cluster.epochOf(2), cluster.epochOf(2)].map(fence), [false, true, false])
  assert.equal(cluster.partitionOf('t')?.leader, 1)
  assert.equal(cluster.register(2), 0)
  assert.equal(cluster.register(1), 0, "the controller's own broker ended with its process")
})

test('a broker is caught up with the record of its registration', () => {
  const cluster = new Cluster().begin().addBrokers([1])
  assert.equal(cluster.register(2, { logDirs: [uuidOf(1001)] }), code.INVALID_REGISTRATION)
  assert.equal(cluster.register(2, { features: features.slice(0, 2) }), code.UNSUPPORTED_VERSION)
  cluster.register(2)
  const results = [-1, 0].map((ahead) =>
    cluster.heartbeat(2, { currentMetadataOffset: cluster.epochOf(2) + ahead }),
  )
  assert.deepEqual(
    results.map(({ isCaughtUp, isFenced }) => `${isCaughtUp} ${isFenced}`),
    ['false true', 'true false'],
  )
})

test('the last replica stays eligible after a clean stop only', () => {
  for (const isClean of [true, false]) {
    const cluster = new Cluster().begin().addBrokers([1])
    cluster.create('t', [1])
    cluster.register(1, { previousBrokerEpoch: isClean ? cluster.epochOf(1) : -1 })
    assert.deepEqual(cluster.partitionOf('t')?.elr, isClean ? [1] : [])
  }
})

test('a partition without a leader gets one again after min.insync.replicas has changed', () => {
  const resources = [
    { resourceType: 2, resourceName: 't' },
    { resourceType: 4, resourceName: '' },
  ]
  for (const resource of resources) {
    const cluster = new Cluster().begin().addBrokers([1, 2])
    const setMinIsr = (value: string): void => {
      const request = filled(protocol.IncrementalAlterConfigsRequest, {
        resources: [{ ...resource, configs: [{ name: 'min.insync.replicas', value }] }],
      })
      cluster.apply(cluster.controller.incrementalAlterConfigs(context, request))
    }
    const state = () => {
      const { leader, elr, lastKnownElr } = cluster.partitionOf('t') ?? {}
      return { leader, elr, lastKnownElr }
    }
    cluster.create('t', [1, 2])
    setMinIsr('2')
    for (const id of [2, 1]) cluster.heartbeat(id, { wantFence: true })
    setMinIsr('1')
    assert.deepEqual(state(), { leader: -1, elr: [1, 2], lastKnownElr: [1] })
    cluster.heartbeat(2)
    // This leader now commits records alone, so the other replica must not stay eligible.
    assert.deepEqual(state(), { leader: 2, elr: [], lastKnownElr: [] })
  }
})

test('a partition does not wait for an eligible leader that was unregistered', () => {
  const cluster = new Cluster().begin().addBrokers([1, 2])
  cluster.create('t', [1, 2])
  const config = { resourceType: 2, resourceName: 't', name: 'min.insync.replicas', value: '2' }
  cluster.replay([makeRecord('ConfigRecord', 0, config)])
  cluster.heartbeat(2, { wantFence: true })
  assert.deepEqual(cluster.partitionOf('t')?.elr, [2])
  cluster.apply(cluster.controller.unregisterBroker(context, { brokerId: 2 }))
  cluster.register(1)
  cluster.heartbeat(1)
  assert.equal(cluster.partitionOf('t')?.leader, 1)
})

test('a failed directory gives up its partitions, and the others keep theirs', () => {
  const cluster = new Cluster().begin().addBrokers([2])
  const logDirs = [uuidOf(501), uuidOf(502)]
  cluster.register(1, { logDirs })
  cluster.heartbeat(1)
  for (const [index, id] of logDirs.entries()) {
    cluster.create(`t${index}`, [1, 2])
    const topicId = cluster.controller.image.topics.byName.get(`t${index}`)?.id ?? ''
    const directories = [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }]
    cluster.apply(
      cluster.controller.assignReplicasToDirs(context, {
        brokerId: 1,
        brokerEpoch: cluster.epochOf(1),
        directories,
      }),
    )
  }
  cluster.heartbeat(1, { offlineLogDirs: [uuidOf(501)] })
  assert.deepEqual([cluster.partitionOf('t0')?.isr, cluster.partitionOf('t1')?.isr], [[2], [1, 2]])
  assert.deepEqual(cluster.controller.image.cluster.brokers.get(1)?.directories, [uuidOf(502)])
  cluster.heartbeat(1, { cordonedLogDirs: [uuidOf(502)] })
  const written = cluster.log.length
  cluster.heartbeat(1, { cordonedLogDirs: [uuidOf(502)], offlineLogDirs: [uuidOf(501)] })
  assert.equal(cluster.log.length, written, 'the same report writes nothing')
})

test('a broker that was unregistered does not delay the controlled shutdown of another', () => {
  const cluster = new Cluster().begin().addBrokers([1, 2, 3])
  cluster.create('t', [1, 2])
  cluster.heartbeat(1, { wantShutDown: true })
  cluster.heartbeat(2)
  assert.equal(cluster.heartbeat(1, { wantShutDown: true }).shouldShutDown, false)
  cluster.apply(cluster.controller.unregisterBroker(context, { brokerId: 3 }))
  assert.equal(cluster.heartbeat(1, { wantShutDown: true }).shouldShutDown, true)
})

test('names collide for as long as the other topic exists, also after a failover', () => {
  const cluster = new Cluster().begin().addBrokers([1])
  assert.equal(cluster.create('a.b'), 0)
  cluster.failOver()
  assert.equal(cluster.create('a_b'), code.INVALID_TOPIC_EXCEPTION)
  cluster.delete([{ name: 'a.b' }])
  assert.equal(cluster.create('a_b'), 0)
  assert.deepEqual(
    [249, 250].map((length) => cluster.create('x'.repeat(length))),
    [0, code.INVALID_TOPIC_EXCEPTION],
  )
})

test('a topic that is named twice or ambiguously is not deleted', () => {
  const cluster = new Cluster().begin().addBrokers([1])
  cluster.create('t')
  const byId = { topicId: cluster.controller.image.topics.byName.get('t')?.id ?? '' }
  const byName = { name: 't' }
  for (const topics of [
    [{}],
    [byId, byId],
    [byName, byName],
    [byId, byName],
    [{ ...byId, ...byName }],
  ]) {
    assert.deepEqual(cluster.delete(topics), [code.INVALID_REQUEST])
  }
  assert.deepEqual([cluster.delete([byId]), cluster.delete([byId])], [[0], [code.UNKNOWN_TOPIC_ID]])
  const keeping = new Cluster({ deleteTopicEnable: false }).begin()
  assert.deepEqual(
    [2, 3].flatMap((version) => keeping.delete([byName], version)),
    [code.INVALID_REQUEST, code.TOPIC_DELETION_DISABLED],
  )
})

test('new partitions need an active broker, and are at most 10,000', () => {
  const cluster = new Cluster().begin().addBrokers([1, 2])
  cluster.create('t', [1])
  cluster.heartbeat(2, { wantFence: true })
  const grow = (...topics: { count: number; assignments?: { brokerIds: number[] }[] }[]) => {
    const request = {
      topics: topics.map((topic) => ({ name: 't', assignments: null, ...topic })),
      timeoutMs: 1,
      validateOnly: true,
    }
    return cluster.controller.createPartitions(context, request).response.results?.[0]?.errorCode
  }
  assert.equal(
    grow({ count: 2, assignments: [{ brokerIds: [2] }] }),
    code.INVALID_REPLICA_ASSIGNMENT,
  )
  assert.equal(grow({ count: 2 }, { count: 3 }), code.INVALID_REQUEST)
  assert.deepEqual([grow({ count: 10_001 }), grow({ count: 10_002 })], [0, code.POLICY_VIOLATION])
})

test('the leader balance moves 1,000 partitions at a time, and continues soon', () => {
  const cluster = new Cluster({ brokerSessionTimeoutMs: Infinity }).begin().addBrokers([0, 1])
  cluster.heartbeat(0, { wantFence: true })
  const replicas = Array.from({ length: 1001 }, () => [0, 1])
  cluster.create('t', ...replicas)
  cluster.heartbeat(0)
  const topicId = cluster.controller.image.topics.byName.get('t')?.id ?? ''
  const partitions = replicas.map((isr, partitionIndex) => ({
    partitionIndex,
    newIsrWithEpochs: isr.map((brokerId) => ({ brokerId })),
  }))
  const request = filled(protocol.AlterPartitionRequest, {
    brokerId: 1,
    brokerEpoch: cluster.epochOf(1),
    topics: [{ topicId, partitions }],
  })
  cluster.apply(cluster.controller.alterPartition(context, request))
  for (const [nowMs, expected] of [
    [301_000, 1000],
    [301_010, 1],
  ] as const) {
    const records = cluster.controller.tick(nowMs)
    assert.equal(records.length, expected)
    cluster.replay(records)
  }
})

test('a new cluster without ELR stores no min.insync.replicas, and an open transaction is aborted first', () => {
  const bootstrapRecords = new Cluster().begin(33, false).log
  const { records } = activationRecords({
    metadataVersion: undefined,
    openTransaction: true,
    bootstrapRecords,
    defaultMinInSyncReplicas: 1,
  })
  assert.deepEqual(
    records.map(({ type }) => type),
    [
      'AbortTransactionRecord',
      'BeginTransactionRecord',
      'FeatureLevelRecord',
      'EndTransactionRecord',
    ],
  )
})

test('a broker must support the kraft.version of the quorum', () => {
  const older = features.filter(({ name }) => name !== 'kraft.version')
  assert.equal(new Cluster().begin().register(2, { features: older }), code.UNSUPPORTED_VERSION)
})

test('a fenced broker does not delay the controlled shutdown of another', () => {
  for (const isDead of [true, false]) {
    const cluster = new Cluster().begin().addBrokers([1, 2, 3])
    const heartbeat = (brokerId: number, wantShutDown: boolean) =>
      cluster.heartbeat(brokerId, { wantShutDown }, 8000).shouldShutDown
    cluster.create('t', [1, 2])
    cluster.heartbeat(3)
    heartbeat(1, true)
    heartbeat(2, false)
    if (isDead)
      cluster.apply(cluster.controller.fenceDeadBroker(context, 3, cluster.epochOf(3), 'dead'))
    else cluster.replay(cluster.controller.tick(11_000))
    assert.equal(heartbeat(1, true), true)
  }
})

test('a reassignment is listed by topic, and another one with the same replication factor may replace it', () => {
  const cluster = new Cluster().begin().addBrokers([1, 2, 3])
  cluster.create('t', [1])
  for (const replicas of [[2], [3]]) {
    const request = {
      timeoutMs: 1,
      allowReplicationFactorChange: false,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
    }
    cluster.apply(cluster.controller.alterPartitionReassignments(context, request))
  }
  const topics = ['t', 'unknown'].map((name) => ({ name, partitionIndexes: [0, 9] }))
  assert.deepEqual(
    cluster.controller.listPartitionReassignments(context, { timeoutMs: 1, topics }).response
      .topics,
    [
      {
        name: 't',
        partitions: [
          { partitionIndex: 0, replicas: [3, 1, 2], addingReplicas: [3], removingReplicas: [1, 2] },
        ],
      },
    ],
  )
  assert.equal(completeReassignment(planReassignment([1], []), [1]), undefined)
})

test('unclean elections are held for 1,000 partitions at a time, and continue soon', () => {
  const cluster = new Cluster({ brokerSessionTimeoutMs: Infinity }).begin().addBrokers([0, 1])
  cluster.create('t', ...Array.from({ length: 1001 }, () => [0, 1]))
  for (const brokerId of [0, 1]) cluster.heartbeat(brokerId, { wantFence: true })
  cluster.heartbeat(0)
  cluster.replay([
    makeRecord('ConfigRecord', 0, {
      resourceType: 2,
      resourceName: 't',
      name: 'unclean.leader.election.enable',
      value: 'true',
    }),
  ])
  cluster.failOver()
  const elections = [300_000, 300_010].map((nowMs) => {
    const records = cluster.controller.tick(nowMs)
    cluster.replay(records)
    return records.length
  })
  assert.deepEqual(elections, [1000, 1])
})

test('a deleted configuration leaves the others of its resource', () => {
  const cluster = new Cluster().begin()
  for (const [name, value] of [
    ['a', '1'],
    ['b', '2'],
    ['a', null],
  ] as const) {
    cluster.replay([
      makeRecord('ConfigRecord', 0, { resourceType: 4, resourceName: '', name, value }),
    ])
  }
  assert.deepEqual(cluster.controller.image.configs.get('4:')?.values, new Map([['b', '2']]))
})

test('a broker that shuts down hands its partitions to another machine if it can', () => {
  const cluster = new Cluster().begin()
  for (const [id, host] of [
    [1, 'a'],
    [2, 'a'],
    [3, 'b'],
  ] as const) {
    cluster.register(id, {
      listeners: [{ name: 'PLAINTEXT', host, port: id, securityProtocol: 0 }],
    })
    cluster.heartbeat(id)
  }
  const topics = { spread: [1, 2, 3], local: [1, 2], followed: [2, 1, 3] }
  for (const [name, replicas] of Object.entries(topics)) cluster.create(name, replicas)
  cluster.heartbeat(1, { wantShutDown: true })
  assert.deepEqual(
    Object.keys(topics).map((name) => cluster.partitionOf(name)?.leader),
    [3, 2, 2],
  )
})
