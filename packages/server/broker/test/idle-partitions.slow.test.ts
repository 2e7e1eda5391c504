// Sessions that skip idle partitions against sessions that read all, under random changes.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { apis, buildBatch } from '@samsa/protocol'
import type { FetchResponse } from '@samsa/protocol'
import { present, Prng } from '@samsa/stdx'
import type { RpcClient } from '@samsa/wire'
import { code } from '../src/base/error-codes.ts'
import type { BrokerContext } from '../src/handlers/broker-context.ts'
import type { Partition } from '../src/replicas/partitions/partition.ts'
import { SessionReader } from './session-reader.ts'
import { acl, createAcls, openAuthorizer } from './sim-acls.ts'
import { encodeBatch, produce } from './sim-cluster.ts'
import { simNodes } from './sim-nodes.ts'
import type { SimNodes } from './sim-nodes.ts'

const SEEDS = Number(process.env['SEEDS'] ?? 6)
const STEPS = 120
const BROKERS = [1, 2, 3] as const
const TOPICS = ['a', 'b'] as const
const PARTITIONS = [0, 1, 2] as const
const FOLLOWER_WAIT_MS = 100
const CONFIG = {
  ...openAuthorizer,
  'replica.fetch.wait.max.ms': `${FOLLOWER_WAIT_MS}`,
  'replica.fetch.backoff.ms': `${FOLLOWER_WAIT_MS}`,
  'replica.lag.time.max.ms': '1000',
  'broker.heartbeat.interval.ms': '200',
  'broker.session.timeout.ms': '2000',
  'unclean.leader.election.enable': 'true',
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
}

/** Three brokers. The readers use broker 1, which leads some partitions and follows others. */
class Scene {
  readonly prng: Prng
  readonly nodes: SimNodes
  readonly contexts = new Map<number, BrokerContext>()
  /** The broker that is cut off from the other nodes. */
  isolated: number | undefined

  constructor(seed: number) {
    this.prng = new Prng(seed)
    this.nodes = simNodes(
      seed,
      { 1: 'broker', 2: 'broker', 3: 'broker', 9: 'controller' },
      {
        config: CONFIG,
        configOf: (id) => ({ 'broker.rack': `rack-${id}` }),
        hooksOf: (id) => ({ serving: (context) => void this.contexts.set(id, context) }),
      },
    )
  }

  get read(): BrokerContext {
    return present(this.contexts.get(1), 'broker 1')
  }

  /** Each replica whose broker believes that it leads. */
  leaders(): Partition[] {
    return [...this.contexts.values()].flatMap(({ partitions }) =>
      [...partitions.all()].filter(({ isLeader }) => isLeader),
    )
  }

  /** It differs if two fetches of broker 1 may have found different things. */
  state(): unknown[] {
    const { partitions, metadata } = this.read
    const replicas = Array.from(partitions.all(), ({ log, isr, leader }) => [
      [log?.logStartOffset, log?.highWatermark, log?.logEndOffset, isr],
      leader.replicas?.followers.map((follower) => [
        follower.logEndOffset,
        follower.logStartOffset,
      ]),
    ])
    const { topics, acls, cluster } = metadata.image
    return [JSON.stringify(replicas), topics, acls, cluster]
  }
}

function createTopic(rpc: RpcClient, name: string): Promise<unknown> {
  const topics = [{ name, numPartitions: PARTITIONS.length, replicationFactor: BROKERS.length }]
  return rpc.request(apis.CreateTopics, 7, { topics, timeoutMs: 1000 })
}

/** Begins a transaction, or ends the open one. */
function transact({ leader, log, leaderEpoch }: Partition, nowMs: number, isCommit: boolean): void {
  const producer = { producerId: 7, producerEpoch: 0, isTransactional: true }
  const marker = { key: Uint8Array.of(0, 0, 0, Number(isCommit)), value: new Uint8Array(6) }
  const isControlBatch = log?.hasOngoingTransaction(7, 0) === true
  const batch = buildBatch({ ...producer, isControlBatch }, [{ timestamp: nowMs, ...marker }])
  leader.append(batch, { origin: 'coordinator', leaderEpoch, nowMs })
}

/** Changes the partitions or the cluster. */
async function change(scene: Scene, rpcs: readonly RpcClient[], { clock }: World): Promise<void> {
  const { prng, nodes } = scene
  const admin = present(rpcs[scene.isolated === 1 ? 1 : 0], 'a connection')
  const partition = prng.pick(scene.leaders())
  if (partition === undefined) return
  const { topic, index, log, registration } = partition
  const rpc = present(rpcs[registration.leader - 1], 'a connection')
  const write = () =>
    produce(rpc, topic, index, encodeBatch(['x'.repeat(prng.between(1, 300))], clock.nowMs()), 1)
  const toggleIsolation = () => {
    const brokerId = prng.pick(BROKERS)
    const others = nodes.ids.filter((id) => id !== brokerId).map((id) => `node${id}`)
    if (scene.isolated === undefined)
      nodes.simulation.network.partition([`node${brokerId}`], others)
    else nodes.simulation.network.heal()
    scene.isolated = scene.isolated === undefined ? brokerId : undefined
  }
  const deleteRecords = () => {
    const offset = prng.between(0, log?.highWatermark ?? 0)
    const topics = [{ name: topic, partitions: [{ partitionIndex: index, offset }] }]
    return rpc.request(apis.DeleteRecords, 2, { topics, timeoutMs: 0 })
  }
  const elect = () =>
    admin.request(apis.ElectLeaders, 2, { electionType: 0, topicPartitions: null, timeoutMs: 1000 })
  const recreate = async () => {
    await admin.request(apis.DeleteTopics, 5, { topicNames: ['b'], timeoutMs: 1000 })
    await createTopic(admin, 'b')
  }
  const toggleDenial = async () => {
    if (scene.read.metadata.image.acls.size === 0)
      return await createAcls(
        admin,
        acl('ALLOW', 'All', 'Topic', 'b'),
        acl('DENY', 'Read', 'Topic', 'b'),
      )
    const any = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }
    const filters = [{ ...any, resourceNameFilter: null, principalFilter: null, hostFilter: null }]
    await admin.request(apis.DeleteAcls, 3, { filters })
  }
  const transaction = () => transact(partition, clock.nowMs(), prng.chance(0.5))
  const nothing = () => {}
  const run: () => unknown = prng.chance(0.8)
    ? prng.pick([write, write, write, transaction, deleteRecords, nothing])
    : prng.pick([toggleIsolation, toggleIsolation, elect, recreate, toggleDenial])
  await run()
}

/** Does what a client does after an error. */
function recover(reader: SessionReader, { responses }: FetchResponse, { read }: Scene): void {
  for (const { topic, partitions } of responses)
    for (const { partitionIndex, errorCode } of partitions) {
      if (errorCode === 0) continue
      const fetchOffset = read.partitions.get(topic, partitionIndex)?.log?.logStartOffset ?? 0
      reader.set(topic, partitionIndex, {
        currentLeaderEpoch: -1,
        ...(errorCode === code.OFFSET_OUT_OF_RANGE && { fetchOffset }),
      })
    }
}

function readerOfAll(rpc: RpcClient): SessionReader {
  const reader = new SessionReader(rpc)
  for (const topic of TOPICS) for (const partition of PARTITIONS) reader.set(topic, partition)
  return reader
}

/** Two sessions with the same requests, of which the second skips nothing. */
class Twins {
  compared = 0
  readonly #scene: Scene
  readonly #readers: readonly [SessionReader, SessionReader]
  #options = { isolationLevel: 0, rackId: '' }

  constructor(scene: Scene, rpc: RpcClient) {
    this.#scene = scene
    this.#readers = [readerOfAll(rpc), readerOfAll(rpc)]
  }

  async compare(): Promise<void> {
    const scene = this.#scene
    const { prng, read } = scene
    const [skipping, reading] = this.#readers
    if (prng.chance(0.15)) this.#changePosition()
    if (prng.chance(0.03))
      this.#options = {
        isolationLevel: prng.between(0, 1),
        rackId: prng.pick(['', '', 'rack-1', 'rack-2']),
      }
    const options = { ...this.#options, maxWaitMs: 0, maxBytes: prng.pick([1, 400, 1e6]) }
    read.fetchSessions.get(reading.sessionId)?.idle.wakeAll()
    const before = scene.state()
    const [actual, expected] = await Promise.all([skipping.fetch(options), reading.fetch(options)])
    if (scene.state().every((part, at) => part === before[at])) {
      assert.deepEqual(actual.responses, expected.responses)
      this.compared++
      for (const reader of this.#readers) recover(reader, actual, scene)
      return
    }
    for (const position of reading.positions)
      skipping.set(position.topic, position.partition, position)
    for (const reader of this.#readers) reader.reset()
  }

  #changePosition(): void {
    const { prng, read } = this.#scene
    const [topic, index] = [prng.pick(TOPICS), prng.pick(PARTITIONS)]
    const partition = read.partitions.get(topic, index)
    const values = prng.pick([
      undefined,
      { fetchOffset: prng.between(0, (partition?.log?.logEndOffset ?? 0) + 1) },
      { fetchOffset: partition?.log?.logEndOffset ?? 0 },
      { currentLeaderEpoch: partition?.leaderEpoch ?? 0 },
      { partitionMaxBytes: prng.pick([1, 200, 1e6]) },
    ])
    for (const reader of this.#readers) {
      if (values === undefined) reader.forget(topic, index)
      else reader.set(topic, index, values)
    }
  }
}

/** Whether a long poll has all that it may read. */
function isServed({ read }: Scene, { positions }: SessionReader, isolationLevel: number): boolean {
  return positions.every(({ topic, partition, fetchOffset }) => {
    const log = read.partitions.get(topic, partition)?.log
    const isDenied = topic === 'b' && read.metadata.image.acls.size > 0
    const endOffset = isolationLevel === 1 ? log?.lastStableOffset : log?.highWatermark
    return isDenied || fetchOffset >= (endOffset ?? 0)
  })
}

/** Whether the leaders know that all followers keep up. */
function areCaughtUp(scene: Scene): boolean {
  return scene.leaders().every(({ registration, leader, isr }) => {
    const nowMs = scene.contexts.get(registration.leader)?.world.clock.monotonicMs() ?? NaN
    const lagsMs = leader.replicas?.followers.map(({ lastCaughtUpMs }) => nowMs - lastCaughtUpMs)
    return isr.length === BROKERS.length && Math.max(...(lagsMs ?? [])) < 2 * FOLLOWER_WAIT_MS
  })
}

/** In the simulator's time. */
async function holdsWithin(holds: () => boolean, limitMs: number, { clock }: World): Promise<void> {
  for (let waitedMs = 0; !holds(); waitedMs += 50) {
    assert.ok(waitedMs < limitMs, String(holds))
    await sleep(clock, 50)
  }
}

for (let seed = 1; seed <= SEEDS; seed++) {
  test(`a session that skips partitions responds as one that reads all (seed ${seed})`, async () => {
    const scene = new Scene(seed)
    await scene.nodes.ready()
    await scene.nodes.client(async (connect, world) => {
      const rpcs = BROKERS.map((id) => connect(id))
      for (const topic of TOPICS) await createTopic(connect(1), topic)
      await sleep(world.clock, 500)
      const twins = new Twins(scene, connect(1))
      const polling = readerOfAll(connect(1))
      const isolationLevel = seed % 2
      const poll = async (): Promise<never> => {
        for (;;) {
          const response = await polling.fetch({ maxWaitMs: 20_000, minBytes: 1, isolationLevel })
          recover(polling, response, scene)
          await sleep(world.clock, 20)
        }
      }
      void poll()
      for (let step = 0; step < STEPS; step++) {
        await change(scene, rpcs, world)
        await sleep(world.clock, scene.prng.pick([1, 30, 300]))
        for (let count = scene.prng.between(1, 4); count > 0; count--) await twins.compare()
        await holdsWithin(() => isServed(scene, polling, isolationLevel), 500, world)
        if (scene.isolated === undefined) await holdsWithin(() => areCaughtUp(scene), 15_000, world)
      }
      assert.ok(twins.compared > STEPS, `only ${twins.compared} fetches were compared`)
    })
  })
}
