import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import {
  decodeMessage,
  encodeMessage,
  FetchRequest,
  Rejection,
  VoteRequest,
  VoteResponse,
} from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import { MemoryLog, QuorumStateFile, RaftNode, SnapshotStore, usualTiming } from '@samsa/raft'
import type { Moment, RaftEffect } from '@samsa/raft'
import { MemoryDisk } from '@samsa/sim'

import type { ControllerOperations } from '../controller/operations.ts'
import type { ControllerContext } from '../controller/types.ts'
import { imageRecords } from '../image/image-records.ts'
import { makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { encodeMetadataRecord } from '../records/record-serde.ts'
import { controllerOptions, ScriptedController, uuidOf } from '../testing/scripted-controller.ts'
import { MetadataLoader, RECORDS_PER_STEP } from './metadata-loader.ts'
import { QuorumController } from './quorum-controller.ts'
import type { ControllerOutcome } from './quorum-controller.ts'

/** A single voter uses no random numbers. */
const random = { bytes: (length: number) => new Uint8Array(length), below: () => 0 }
const WALL_MS = 1_700_000_000_000
const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

const context: ControllerContext = { nowMs: 0, apiVersion: 7 }

const bootstrap: readonly MetadataRecord[] = [
  makeRecord('FeatureLevelRecord', 0, { name: 'metadata.version', featureLevel: 30 }),
  makeRecord('FeatureLevelRecord', 0, {
    name: 'eligible.leader.replicas.version',
    featureLevel: 1,
  }),
]

const controller = {
  zkMigrationReady: false,
  features: [{ name: 'kraft.version', minSupportedVersion: 0, maxSupportedVersion: 1 }],
}

class Node {
  readonly log: MemoryLog
  readonly disk: MemoryDisk
  readonly raft: RaftNode
  readonly loader = new MetadataLoader()
  readonly controller: QuorumController
  /** The end offsets of flushes that are not complete. */
  readonly flushes: number[] = []
  nowMs = 0

  constructor(log = new MemoryLog(), disk = new MemoryDisk(), voters: readonly number[] = [1]) {
    this.log = log
    this.disk = disk
    disk.makeDirectory('/meta')
    this.raft = new RaftNode({
      nodeId: 1,
      directoryId: uuidOf(7),
      clusterId: 'cluster',
      log,
      snapshots: new SnapshotStore(disk, '/meta'),
      quorumState: new QuorumStateFile(disk, '/meta'),
      staticVoters: voters.map((id) => ({
        key: { id, directoryId: undefined },
        endpoints: [{ listener: 'CONTROLLER', host: `replica-${id}`, port: 9093 }],
        minKRaftVersion: 0,
        maxKRaftVersion: 0,
      })),
      localEndpoints: [{ listener: 'CONTROLLER', host: 'replica-1', port: 9093 }],
      bootstrapServers: [],
      timing: usualTiming,
      random,
      snapshotPolicy: {
        maxBytesBetween: 2000,
        maxIntervalMs: 0,
        retentionBytes: -1,
        retentionMs: -1,
      },
    })
    const { raft, loader } = this
    this.controller = new QuorumController({
      raft,
      loader,
      bootstrapRecords: bootstrap,
      maxIdleIntervalMs: 500,
      controller: controllerOptions(1 + log.endOffset()),
    })
  }

  run(effects: readonly RaftEffect[]): RaftEffect[] {
    return effects.filter((effect) => {
      if (effect.do === 'flush') this.flushes.push(effect.endOffset)
      return effect.do !== 'flush'
    })
  }

  get now(): Moment {
    return { wallMs: WALL_MS + this.nowMs, steadyMs: this.nowMs }
  }

  /** Completes all flushes. */
  flush(): RaftEffect[] {
    const effects: RaftEffect[] = []
    for (
      let endOffset = this.flushes.shift();
      endOffset !== undefined;
      endOffset = this.flushes.shift()
    )
      effects.push(...this.run(this.controller.flushed(this.now, endOffset)))
    return effects
  }

  /** Ticks once, and returns whether the controller asks for another tick at once. */
  step(): boolean {
    const effects = this.run(this.controller.tick(this.now))
    return effects.some((effect) => effect.do === 'wake' && effect.atMs <= this.nowMs)
  }

  start(): this {
    this.run(this.controller.start(this.now))
    this.flush()
    return this
  }

  createTopic(name: string, numPartitions = 1): ControllerOutcome<unknown>[] {
    const results: ControllerOutcome<unknown>[] = []
    const topics = [{ name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }]
    this.run(
      this.controller.submit(
        this.now,
        (c) => c.createTopics(context, { topics, timeoutMs: 1, validateOnly: false }),
        (result) => results.push(result),
      ),
    )
    return results
  }

  register(): void {
    this.run(
      this.controller.submit(
        this.now,
        (c) =>
          c.registerBroker(context, {
            brokerId: 1,
            clusterId: 'cluster',
            incarnationId: uuidOf(this.raft.epoch),
            listeners: [],
            features: [
              { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 30 },
              {
                name: 'eligible.leader.replicas.version',
                minSupportedVersion: 0,
                maxSupportedVersion: 1,
              },
            ],
            rack: null,
            isMigratingZkBroker: false,
            logDirs: [uuidOf(8)],
            previousBrokerEpoch: -1,
          }),
        (result) => assert('response' in result && result.response.errorCode === 0),
      ),
    )
    this.flush()
    const brokerEpoch = this.loader.image.cluster.brokers.get(1)?.epoch ?? -1
    const asked = {
      brokerId: 1,
      brokerEpoch,
      currentMetadataOffset: 1e6,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
      cordonedLogDirs: [],
    }
    this.run(
      this.controller.submit(
        this.now,
        (c) => c.brokerHeartbeat(context, asked),
        () => undefined,
      ),
    )
    this.flush()
  }
}

/** Encodes and decodes a message, so that absent fields get their defaults. */
function received<S extends MessageSchema>(
  schema: S,
  version: number,
  input: Input<S>,
): Message<S> {
  return decodeMessage(schema, version, Buffer.concat(encodeMessage(schema, version, input)))
}

function leaderOfTwo(): Node {
  const node = new Node(new MemoryLog(), new MemoryDisk(), [1, 2])
  node.run(node.controller.start(node.now))
  return elect(node)
}

/** The node begins an election, and the other voter votes for it. */
function elect(node: Node): Node {
  node.nowMs += 5000
  const sent = node.run(node.controller.tick(node.now))
  for (let round = 0; round < 2; round++) {
    const vote = sent.findLast((effect) => effect.do === 'send' && effect.request.api === 'Vote')
    assert(vote?.do === 'send')
    const partitions = [{ leaderId: -1, leaderEpoch: node.raft.epoch, voteGranted: true }]
    const body = received(VoteResponse, 2, {
      topics: [{ topicName: '__cluster_metadata', partitions }],
    })
    sent.push(...node.run(node.controller.onResponse(node.now, vote.id, { api: 'Vote', body })))
  }
  assert.equal(node.controller.isActive, true)
  return node
}

/** The other voter has the whole log, which commits it. */
function replicate(node: Node): void {
  const { epoch, endOffset } = node.raft
  const partitions = [
    { currentLeaderEpoch: epoch, fetchOffset: endOffset, lastFetchedEpoch: epoch },
  ]
  const body = received(FetchRequest, 17, {
    replicaState: { replicaId: 2 },
    topics: [{ topicId: METADATA_TOPIC_ID, partitions }],
  })
  node.flush()
  node.run(node.controller.request(node.now, { api: 'Fetch', apiVersion: 17, body }, 1))
  assert.equal(node.raft.highWatermark, endOffset)
}

/** The other voter begins an election. */
function depose(node: Node): void {
  const partitions = [{ replicaId: 2, replicaEpoch: 9, lastOffset: 0, lastOffsetEpoch: 0 }]
  const body = received(VoteRequest, 2, {
    clusterId: 'cluster',
    topics: [{ topicName: '__cluster_metadata', partitions }],
  })
  node.run(node.controller.request(node.now, { api: 'Vote', apiVersion: 2, body }, 1))
  assert.equal(node.controller.isActive, false)
}

function contents(loader: MetadataLoader): string[] {
  return [...imageRecords(loader.image)]
    .map((record) => Buffer.from(encodeMetadataRecord(record)).toString('hex'))
    .sort()
}

describe('the quorum controller', () => {
  test('writes the bootstrap records to an empty log in a transaction', () => {
    const node = new Node().start()
    assert.equal(node.loader.image.features.metadataVersion, 30)
    assert.equal(node.loader.image.configs.get('4:')?.values.get('min.insync.replicas'), '1')
    assert.equal(node.raft.highWatermark, node.raft.endOffset)
    // The records are: leader change, begin, two features, one config, end.
    assert.equal(node.raft.endOffset, 6)
  })

  test('responds only when the records are durable and published', () => {
    const node = new Node().start()
    node.register()
    const results = node.createTopic('a')
    assert.equal(results.length, 0)
    assert.equal(node.loader.image.topics.byName.has('a'), false)
    assert.equal(
      node.controller.image.topics.byName.has('a'),
      true,
      'the next operation must see it',
    )
    const second = node.createTopic('a')
    assert.equal(second.length, 0, 'an error response waits for the records that caused it')
    node.flush()
    assert.equal(results.length, 1)
    assert.equal(node.loader.image.topics.byName.has('a'), true)
    assert(second[0] !== undefined && 'response' in second[0])
  })

  test('does not respond to an operation when only the records of an earlier one are durable', () => {
    const node = new Node().start()
    node.register()
    const results: ControllerOutcome<unknown>[] = []
    const brokerEpoch = node.loader.image.cluster.brokers.get(1)?.epoch ?? -1
    const allocate = (): void =>
      void node.run(
        node.controller.submit(
          node.now,
          (c) => c.allocateProducerIds(context, { brokerId: 1, brokerEpoch }),
          (result) => results.push(result),
        ),
      )
    allocate()
    assert.deepEqual(results.slice(), [], 'a single record must be durable too')
    allocate()
    const [first = 0] = node.flushes.splice(0)
    node.run(node.controller.flushed(node.now, first))
    assert.equal(results.length, 1)
    node.flush()
    assert.equal(results.length, 2)
  })

  test('rejects an atomic batch that is too large, and writes nothing', () => {
    const node = new Node().start()
    const { endOffset } = node.raft
    const value = 'x'.repeat(30_000)
    const records = Array.from({ length: 300 }, (_, i) =>
      makeRecord('ConfigRecord', 0, { resourceType: 2, resourceName: `t${i}`, name: 'k', value }),
    )
    const submit = (atomic: boolean): ControllerOutcome<string>[] => {
      const results: ControllerOutcome<string>[] = []
      const write = { records, atomic, response: 'written' }
      node.run(
        node.controller.submit(
          node.now,
          () => write,
          (result) => results.push(result),
        ),
      )
      return results
    }
    const [rejected] = submit(true)
    assert(rejected !== undefined && 'errorCode' in rejected)
    assert.equal(rejected.errorCode, -1)
    assert.equal(node.raft.endOffset, endOffset)
    const split = submit(false)
    node.flush()
    assert.deepEqual(split, [{ response: 'written' }])
  })

  test('rejects pending operations when another controller becomes active', () => {
    const node = leaderOfTwo()
    const results = node.createTopic('a')
    assert.equal(results.length, 0)
    depose(node)
    assert.deepEqual(results, [
      new Rejection('NOT_CONTROLLER', 'No controller appears to be active.'),
    ])
    assert.deepEqual(node.createTopic('b'), results)
  })

  test('responds to each operation when its own records are durable, not with earlier or later ones', () => {
    const node = new Node().start()
    node.register()
    const operations = ['a', 'b', 'c'].map((name) => ({
      responses: node.createTopic(name),
      endOffset: node.raft.endOffset,
    }))
    const responded = (): number[] => operations.map(({ responses: results }) => results.length)
    for (const [at, { endOffset }] of operations.entries()) {
      // All records of the next operation are durable, except the last one.
      node.run(node.controller.flushed(node.now, endOffset - 1))
      assert.deepEqual(
        responded(),
        [0, 1, 2].map((index) => (index < at ? 1 : 0)),
      )
      node.run(node.controller.flushed(node.now, endOffset))
      assert.deepEqual(
        responded(),
        [0, 1, 2].map((index) => (index <= at ? 1 : 0)),
      )
    }
  })

  test('restores the state from the snapshot and the log after a restart', () => {
    let node = new Node().start()
    for (let round = 0; round < 5; round++) {
      node.register()
      const results = Array.from({ length: 20 }, (_, i) => node.createTopic(`t${round}-${i}`))
      node.flush()
      assert(results.every(([result]) => result !== undefined && 'response' in result))
      const before = contents(node.loader)
      node = new Node(node.log, node.disk).start()
      assert.deepEqual(contents(node.loader), before)
      assert.equal(node.raft.epoch, round + 2)
    }
    assert(new SnapshotStore(node.disk, '/meta').all().length > 1)
    assert.equal(node.loader.image.topics.byName.size, 100)
  })

  test('knows the records of its predecessor before they are committed', () => {
    const node = new Node().start()
    node.register()
    node.createTopic('a')
    const next = new Node(node.log, node.disk)
    next.run(next.controller.start(next.now))
    assert.equal(next.loader.image.topics.byName.has('a'), false)
    assert.equal(next.controller.image.topics.byName.has('a'), true)
  })

  test('gives a new publisher the whole image, and the others the changes', () => {
    const node = new Node().start()
    node.register()
    node.createTopic('a')
    node.flush()
    const heard: string[][] = []
    node.loader.addPublisher({
      name: 'test',
      onMetadataUpdate: (delta) =>
        void heard.push([...delta.changedTopics.values()].map(({ name }) => name)),
    })
    node.createTopic('b')
    node.createTopic('c')
    node.flush()
    assert.deepEqual(heard, [['a'], ['b'], ['c']])
  })

  test('upgrades a static quorum to a dynamic one', () => {
    const node = new Node().start()
    const results: unknown[] = []
    const featureUpdates = [
      { feature: 'kraft.version', maxVersionLevel: 1, allowDowngrade: false, upgradeType: 1 },
    ]
    const register = (
      c: ControllerOperations,
    ): ReturnType<ControllerOperations['registerController']> =>
      c.registerController(context, {
        ...controller,
        controllerId: 1,
        incarnationId: uuidOf(1),
        listeners: [],
      })
    node.run(node.controller.submit(node.now, register, () => undefined))
    node.run(
      node.controller.submit(
        node.now,
        (c) =>
          c.updateFeatures(
            { ...context, apiVersion: 2 },
            { featureUpdates, timeoutMs: 1, validateOnly: false },
          ),
        (result) => results.push(result),
      ),
    )
    node.flush()
    assert.deepEqual(results, [{ response: { errorCode: 0, errorMessage: null, results: [] } }])
    assert.equal(node.loader.image.features.kraftVersion, 1)
    const again = new Node(node.log, node.disk).start()
    assert.equal(again.raft.kraftVersion, 1)
    assert.equal(again.raft.isLeader, true)
    assert.equal(again.raft.voters.voters.get(1)?.key.directoryId, uuidOf(7))
  })

  test('writes a NoOpRecord after half a second without records, and requests a wake-up for it', () => {
    const node = new Node().start()
    const { endOffset } = node.raft
    node.nowMs = 499
    assert.deepEqual(node.controller.tick(node.now), [{ do: 'wake', atMs: 500 }])
    node.nowMs = 500
    node.run(node.controller.tick(node.now))
    assert.equal(node.raft.endOffset, endOffset + 1)
  })
})

test('the host gets the effects that the controller has acted on itself', () => {
  const node = new Node()
  const effects = [...node.run(node.controller.start(node.now)), ...node.flush()]
  assert.deepEqual(
    effects.filter((effect) => effect.do !== 'wake'),
    [
      { do: 'leader', leaderId: 1, epoch: 1, isLocal: true, cause: 'this node has started' },
      { do: 'committed', highWatermark: 1 },
      { do: 'committed', highWatermark: 6 },
    ],
  )
})

test('an operation without records gets a response at once if the log is committed', () => {
  assert.equal(new Node().start().createTopic('invalid name').length, 1)
})

test('a controller starts from its snapshot if the log before it is deleted', () => {
  const node = new Node().start()
  node.register()
  for (let topic = 0; topic < 20; topic++) node.createTopic(`t${topic}`)
  node.flush()
  node.log.deleteBefore(node.raft.snapshot()?.id ?? assert.fail())
  assert.deepEqual(contents(new Node(node.log, node.disk).start().loader), contents(node.loader))
})

test('a tick appends the records of an expired session', () => {
  const node = new Node().start()
  const records = new ScriptedController()
    .begin()
    .addBrokers([2])
    .log.slice(-1)
    .map((record) => ({ ...record, version: 3 }))
  node.run(
    node.controller.submit(
      node.now,
      () => ({ records, atomic: true, response: undefined }),
      () => {},
    ),
  )
  const next = new Node(node.log, node.disk).start()
  next.nowMs = 10_000
  next.run(next.controller.tick(next.now))
  next.flush()
  assert.equal(next.loader.image.cluster.brokers.get(2)?.fenced, true)
})

describe('an operation with thousands of records', () => {
  const PARTITIONS = 2.5 * RECORDS_PER_STEP

  test('is encoded in steps, and the operations behind it see its records', () => {
    const node = new Node().start()
    node.register()
    const { endOffset } = node.raft
    const results = ['a', 'a', 'b', 'b'].map((name) => node.createTopic(name, PARTITIONS))
    assert.deepEqual([node.step(), node.step(), node.raft.endOffset], [true, true, endOffset])
    while (node.step()) node.flush()
    node.flush()
    while (node.step());
    assert.deepEqual(
      results.map((outcomes) => [outcomes.length, /already exists/.test(JSON.stringify(outcomes))]),
      [
        [1, false],
        [1, true],
        [1, false],
        [1, true],
      ],
    )
    assert.equal(node.loader.image.topics.byName.get('b')?.partitions.length, PARTITIONS)
  })

  test('is loaded in steps, and no response refers to it before it is published', () => {
    const node = new Node().start()
    node.register()
    const results = node.createTopic('a', PARTITIONS)
    while (node.step());
    node.flush()
    assert.equal(node.raft.highWatermark, node.raft.endOffset)
    const again = node.createTopic('a')
    const seen = () => [node.loader.image.topics.byName.size, results.length, again.length]
    assert.deepEqual([node.step(), seen()], [true, [0, 0, 0]])
    assert.deepEqual([node.step(), seen()], [false, [1, 1, 1]])
  })

  test('is loaded to its end before the controller becomes active', () => {
    const node = leaderOfTwo()
    const records = [
      makeRecord('BeginTransactionRecord', 0, { name: null }),
      makeRecord('TopicRecord', 0, { name: 'a', topicId: uuidOf(9) }),
      ...Array.from({ length: PARTITIONS }, () => makeRecord('NoOpRecord', 0, {})),
      makeRecord('EndTransactionRecord', 0, {}),
    ]
    node.run(node.raft.append(node.now, records.map(encodeMetadataRecord), true).effects)
    replicate(node)
    depose(node)
    assert.equal(node.loader.inTransaction, true)
    assert.deepEqual([...elect(node).controller.image.topics.byName.keys()], ['a'])
  })

  test('is written before a broker whose session expires meanwhile is fenced', () => {
    const node = new Node().start()
    node.register()
    node.createTopic('a', PARTITIONS)
    node.nowMs = 60_000
    while (node.step());
    const { cluster, topics } = node.controller.image
    assert.equal(cluster.brokers.get(1)?.fenced, true)
    const leaders = new Set(topics.byName.get('a')?.partitions.map(({ leader }) => leader))
    assert.deepEqual([...leaders], [-1])
  })

  test('is rejected with those behind it if the leader changes before it is written', () => {
    const node = leaderOfTwo()
    const { endOffset } = node.raft
    const records = Array.from({ length: PARTITIONS }, () => makeRecord('NoOpRecord', 0, {}))
    const first: unknown[] = []
    const operation = () => ({ records, atomic: true, response: undefined })
    node.controller.submit(node.now, operation, (outcome) => first.push(outcome))
    const results = [first, node.createTopic('b')]
    depose(node)
    while (node.step());
    const rejection = new Rejection('NOT_CONTROLLER', 'No controller appears to be active.')
    assert.deepEqual(results, [[rejection], [rejection]])
    assert.equal(node.raft.endOffset, endOffset)
  })
})
