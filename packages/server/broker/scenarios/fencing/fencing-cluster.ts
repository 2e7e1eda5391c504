import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { CreateTopicsRequest, CreateTopicsResponse } from '@samsa/protocol'
import type { Sidecar } from '@samsa/sim'
import { assert, present } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'
import type { QuorumHost } from '../../src/controller/quorum/quorum-host.ts'
import type { BrokerContext } from '../../src/handlers/broker-context.ts'
import { encodeBatch, produce } from '../../test/sim-cluster.ts'
import { connectTo, simNodes } from '../../test/sim-nodes.ts'
import type { Roles, SimNodes } from '../../test/sim-nodes.ts'

const BOTH = 'broker,controller'
const SHAPES: readonly (readonly Roles[])[] = [
  [BOTH, BOTH, BOTH],
  [BOTH, BOTH, BOTH, BOTH, BOTH],
  [BOTH, BOTH, BOTH, 'broker'],
  ['controller', 'controller', 'controller', 'broker', 'broker', 'broker'],
  ['controller', 'broker', 'broker'],
  [BOTH, 'broker'],
]
const TOPIC = 'events'

/**
 * A cluster with the default timeouts. Each broker leads one partition, to which a producer writes
 * with `acks=1`.
 */
export class FencingCluster {
  readonly nodes: SimNodes
  readonly brokers: readonly number[]
  readonly controllers: readonly number[]
  /** Empty, or one for each node. */
  readonly sidecars = new Map<number, Sidecar>()
  /** When each broker was first fenced after the start. */
  readonly fencedAtMs = new Map<number, number>()
  readonly #quorums = new Map<number, QuorumHost>()
  readonly #contexts = new Map<number, BrokerContext>()
  /** The end of the records that each broker has acknowledged. */
  readonly #acknowledged = new Map<number, number>()
  #isStarted = false

  constructor(seed: number, prng: Prng, print: ((line: string) => void) | undefined) {
    const shape = present(prng.pick(SHAPES), 'a shape')
    const ids = shape.map((_roles, index) => index + 1)
    this.brokers = ids.filter((id) => shape[id - 1] !== 'controller')
    this.controllers = ids.filter((id) => shape[id - 1] !== 'broker')
    const grows = prng.chance(0.3)
    this.nodes = simNodes(seed, Object.fromEntries(shape.map((roles, at) => [at + 1, roles])), {
      configOf: (id) =>
        grows && this.controllers.includes(id)
          ? { 'controller.quorum.auto.join.enable': 'true' }
          : {},
      ...(grows && { initialControllers: [1], notStarted: ids.slice(1) }),
      hooksOf: (id) => ({
        quorumOpened: (quorum) => this.#watch(id, quorum),
        serving: (context) => void this.#contexts.set(id, context),
      }),
      ...(print && { print: (line) => print(`${this.nowMs.toFixed()} ${line}`) }),
    })
    if (!prng.chance(0.3)) return
    const isOutbound = prng.chance(0.5)
    for (const id of ids)
      this.sidecars.set(id, this.nodes.simulation.network.addSidecar(`node${id}`, isOutbound))
  }

  get nowMs(): number {
    return this.nodes.simulation.nowMs
  }

  /** The leader of the quorum, and its epoch. */
  get active(): { readonly id: number; readonly epoch: number } {
    const leaders = [...this.#quorums]
      .filter(([id, { raft }]) => raft.isLeader && this.nodes.machine(id).isRunning)
      .map(([id, { raft }]) => ({ id, epoch: raft.epoch }))
    return leaders.sort((a, b) => b.epoch - a.epoch)[0] ?? { id: -1, epoch: -1 }
  }

  async start(prng: Prng): Promise<void> {
    const { nodes } = this
    const joining = nodes.ids.filter((id) => !nodes.machine(id).isRunning)
    for (const id of joining) {
      await nodes.simulation.run(prng.between(0, 4000))
      nodes.machine(id).start()
    }
    await nodes.ready()
    if (joining.length > 0) {
      const voters = (): number => this.#quorums.get(1)?.raft.voters.voters.size ?? 0
      await nodes.simulation.until(() => voters() === this.controllers.length, 20_000)
      const { epoch } = this.active
      assert(epoch === 1, () => `controller unseated: nodes have joined, and the epoch is ${epoch}`)
    }
    await this.#createTopic()
    for (const id of this.brokers)
      nodes.simulation.node(`writer${id}`, (world) => this.#write(world, id)).start()
    await nodes.simulation.run(prng.between(2500, 4500))
    this.#isStarted = true
  }

  /** Throws unless the broker's partition still has all that it has acknowledged. */
  checkRecords(brokerId: number): void {
    const partition = this.#contexts.get(brokerId)?.partitions.get(TOPIC, this.#indexOf(brokerId))
    const isKept =
      partition?.leaderEpoch === 0 &&
      (partition.log?.logEndOffset ?? 0) >= (this.#acknowledged.get(brokerId) ?? Infinity)
    assert(isKept, () => `leader moved: broker ${brokerId} may have lost records with acks=1`)
  }

  #indexOf(brokerId: number): number {
    return this.brokers.indexOf(brokerId)
  }

  #watch(nodeId: number, quorum: QuorumHost): void {
    this.#quorums.set(nodeId, quorum)
    const isFirstLife = this.nodes.machine(nodeId).starts === 1
    quorum.publishTo({
      name: 'fencings',
      onMetadataUpdate: (_delta, { cluster }) => {
        if (!this.#isStarted || !isFirstLife) return
        for (const { id, fenced } of cluster.brokers.values())
          if (fenced && !this.fencedAtMs.has(id)) this.fencedAtMs.set(id, this.nowMs)
      },
    })
  }

  async #createTopic(): Promise<void> {
    const { brokers } = this
    const assignments = brokers.map((_id, partitionIndex) => ({
      partitionIndex,
      brokerIds: [...brokers, ...brokers].splice(partitionIndex, Math.min(3, brokers.length)),
    }))
    const { topics } = await this.nodes.client((connect) =>
      connect(present(brokers[0], 'a broker')).request(
        { request: CreateTopicsRequest, response: CreateTopicsResponse },
        7,
        {
          topics: [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments }],
          timeoutMs: 10_000,
        },
      ),
    )
    assert(topics[0]?.errorCode === 0, 'the topic is created')
  }

  async #write(world: World, brokerId: number): Promise<void> {
    let rpc = connectTo(world, `node${brokerId}`, 9092)
    for (;;) {
      await sleep(world.clock, 300)
      if (rpc.isClosed) rpc = connectTo(world, `node${brokerId}`, 9092)
      const batch = encodeBatch(['x'], world.clock.nowMs())
      const result = await produce(rpc, TOPIC, this.#indexOf(brokerId), batch, 1).catch(() => {})
      if (result?.errorCode === 0) this.#acknowledged.set(brokerId, result.baseOffset + 1)
    }
  }
}
