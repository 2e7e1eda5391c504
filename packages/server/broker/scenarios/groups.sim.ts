import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
  MetadataRequest,
  MetadataResponse,
} from '@samsa/protocol'
import type { Scenario, SimNode } from '@samsa/sim'
import { assert, present, Prng } from '@samsa/stdx'
import { RpcError } from '@samsa/wire'
import type { RpcClient } from '@samsa/wire'
import { encodeBatch, createTopic, produce, simCluster } from '../test/sim-cluster.ts'
import type { SimCluster } from '../test/sim-cluster.ts'
import { coordinatorSnapshot } from './coordinator-snapshot.ts'
import {
  checkRestart,
  coordinatorSettings,
  endBroker,
  fetchEndOffset,
  slowDisk,
} from './coordinator-workload.ts'
import { ClassicMember } from './groups/classic-member.ts'
import { ConsumerMember } from './groups/consumer-member.ts'
import { GroupWatch } from './groups/group-watch.ts'
import { committedOffset, NOT_NOW, untilCoordinated } from './groups/session.ts'
import type { Place } from './groups/session.ts'

const TOPIC = 'work'
const FIRST_PARTITIONS = 3
const MAX_PARTITIONS = 5
/**
 * The groups, named by the protocol of their members. The members of the last one change their
 * protocol at each restart.
 */
const GROUPS = ['classic', 'consumer', 'mixed']
const ROUNDS = 6
/** Long enough for sessions to expire and for two rebalances. */
const REST_MS = 60_000
const SETTINGS = {
  'offsets.topic.num.partitions': '3',
  'offsets.topic.replication.factor': '1',
  'group.initial.rebalance.delay.ms': '200',
  'group.min.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '3000',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '400',
  'log.initial.task.delay.ms': '200',
}

/**
 * Groups whose members crash, stall, leave, are cut off and return with their old ids, on a node
 * that is killed or loses power. These rules must always hold: a partition has one owner per
 * generation; a member cannot commit in an old generation; a committed offset is the last one that
 * was committed; all records before a committed offset were processed. At the end the groups become
 * stable and have no lag, and a coordinator that loads its log again has the same state as before.
 */
class Workload {
  readonly #prng: Prng
  readonly #cluster: SimCluster
  readonly #losesPower: boolean
  readonly #watch: GroupWatch
  readonly #print: ((line: string) => void) | undefined
  readonly #members: SimNode[] = []
  #isCalm = false
  /** By member: when its last network partition has healed, and Infinity during one. */
  readonly #healedAtMs = new Map<string, number>()
  #isOver = false
  #isPaused = false
  #written = 0
  #topicId = ''
  #partitionCount = FIRST_PARTITIONS

  constructor(seed: number, print?: (line: string) => void) {
    this.#prng = new Prng(seed)
    this.#print = print
    this.#losesPower = this.#prng.chance(0.3)
    this.#cluster = simCluster(
      seed,
      coordinatorSettings(this.#prng, SETTINGS, this.#losesPower),
      print,
    )
    this.#watch = new GroupWatch(() => this.#cluster.simulation.nowMs, print)
  }

  async run(): Promise<void> {
    const cluster = this.#cluster
    await cluster.ready()
    await cluster.client(async (world, connect) => {
      const rpc = connect()
      await createTopic(rpc, TOPIC, FIRST_PARTITIONS)
      await untilCoordinated(world, rpc, 0, GROUPS)
      this.#topicId = await fetchTopicId(rpc)
      rpc.close()
    })
    cluster.simulation.node('writer', (world) => this.#write(world)).start()
    this.#makeMembers()
    for (let round = 0; round < ROUNDS; round++) await this.#trouble()
    await this.#rest()
    await this.#restart()
    this.#isOver = true
    assert(this.#watch.assignmentCount > GROUPS.length, 'no group ever formed')
  }

  #makeMembers(): void {
    for (const groupId of GROUPS) {
      const count = this.#prng.between(2, 4)
      // As in Kafka, a static member that returns with the other protocol during a rebalance of its
      // classic group gets an empty assignment, and keeps it until a new member joins. So mixed
      // groups have no static members.
      const hasStatic = groupId !== 'mixed' && this.#prng.chance(0.5)
      for (let i = 0; i < count; i++) {
        // The last two members may have the same instance id.
        const instanceId =
          hasStatic && this.#prng.chance(0.6)
            ? `${groupId}-instance${Math.min(i, count - 2)}`
            : null
        const machine = this.#makeMember(groupId, `${groupId}${i}`, instanceId)
        this.#members.push(machine)
        machine.start()
      }
    }
  }

  #makeMember(groupId: string, name: string, instanceId: string | null): SimNode {
    const prng = this.#prng.fork()
    const options = {
      name,
      groupId,
      instanceId,
      topic: TOPIC,
      partitionCount: () => this.#partitionCount,
      prng,
      watch: this.#watch,
      isMixed: groupId === 'mixed',
      isCalm: () => this.#isCalm,
      isOver: () => this.#isOver,
      isPaused: () => this.#isPaused,
      reachableForMs: () => this.#cluster.simulation.nowMs - (this.#healedAtMs.get(name) ?? 0),
      topicId: () => this.#topicId,
    }
    const classic = new ClassicMember(options)
    const consumer = new ConsumerMember(options)
    return this.#cluster.simulation.node(name, (world) => {
      const isClassic = groupId === 'classic' || (groupId === 'mixed' && prng.chance(0.5))
      return (isClassic ? classic : consumer).run(world, () => this.#cluster.connectFrom(world))
    })
  }

  /** Writes records for the groups. */
  async #write(world: World): Promise<void> {
    const prng = this.#prng.fork()
    while (!this.#isOver) {
      const rpc = this.#cluster.connectFrom(world)
      try {
        while (!this.#isCalm) {
          const records = encodeBatch([`w${this.#written++}`], world.clock.nowMs())
          const { errorCode } = await produce(rpc, TOPIC, prng.below(this.#partitionCount), records)
          assert(errorCode === 0 || NOT_NOW.has(errorCode), () => `writing: error ${errorCode}`)
          await sleep(world.clock, prng.float() * 200)
        }
      } catch (error) {
        if (!(error instanceof RpcError)) throw error
      }
      rpc.close()
      await sleep(world.clock, 100)
    }
  }

  async #trouble(): Promise<void> {
    const { simulation } = this.#cluster
    const prng = this.#prng
    await simulation.run(prng.between(500, 6000))
    const kind = prng.below(6)
    const victim = present(this.#members[prng.below(this.#members.length)], 'there are members')
    this.#print?.(`trouble ${kind} of ${victim.name}`)
    if (kind <= 1) {
      await endBroker(this.#cluster, prng, this.#losesPower, 2000)
    } else if (kind === 2) {
      victim.kill()
      await simulation.run(prng.between(0, 8000))
      victim.start()
    } else if (kind === 3) {
      const lost = this.#members.filter(() => prng.chance(0.5)).map(({ name }) => name)
      simulation.network.partition(['broker'], lost, prng.chance(0.3))
      for (const name of lost) this.#healedAtMs.set(name, Infinity)
      await simulation.run(prng.between(100, 8000))
      simulation.network.heal()
      for (const name of lost) this.#healedAtMs.set(name, simulation.nowMs)
    } else if (kind === 4) {
      await this.#grow()
    } else {
      await slowDisk(this.#cluster, prng, 3000)
    }
  }

  async #grow(): Promise<void> {
    const count = this.#partitionCount + 1
    if (count > MAX_PARTITIONS) return
    await this.#cluster.client(async (_world, connect) => {
      const rpc = connect()
      const topics = [{ name: TOPIC, count, assignments: null }]
      const response = await rpc.request(
        { request: CreatePartitionsRequest, response: CreatePartitionsResponse },
        3,
        {
          topics,
          timeoutMs: 10_000,
        },
      )
      assert(
        response.results[0]?.errorCode === 0,
        () => `partitions were not created: error ${response.results[0]?.errorCode}`,
      )
      rpc.close()
    })
    this.#partitionCount = count
  }

  /** Stops all faults, and waits until every group is stable and has no lag. */
  async #rest(): Promise<void> {
    this.#isCalm = true
    await this.#cluster.simulation.run(10_000)
    await this.#cluster.client(async (world, connect) => {
      const rpc = connect()
      for (const groupId of GROUPS) {
        for (let partition = 0; partition < this.#partitionCount; partition++)
          await this.#caughtUp({ world, rpc, topic: TOPIC, watch: this.#watch }, groupId, partition)
      }
      rpc.close()
    })
  }

  async #caughtUp(place: Place, groupId: string, partition: number): Promise<void> {
    const deadlineMs = place.world.clock.monotonicMs() + REST_MS
    const reader = { groupId, memberId: '', instanceId: null, epoch: -1, name: 'reader' }
    for (;;) {
      const committed = await committedOffset(place, reader, partition)
      const end = await fetchEndOffset(place.rpc, TOPIC, partition)
      if (committed === end) {
        this.#watch.checkProcessed(groupId, partition, committed)
        return
      }
      assert(
        place.world.clock.monotonicMs() < deadlineMs,
        () => `${groupId} came to rest at ${committed} of ${end} in partition ${partition}`,
      )
      await sleep(place.world.clock, 500)
    }
  }

  async #restart(): Promise<void> {
    const isAtRest = (lines: readonly string[]): boolean =>
      lines.every((line) => !line.startsWith('listed') || line.includes('"Stable"'))
    let before: string[] = []
    for (let waits = 0; waits < 60; waits++) {
      if (waits > 0 && isAtRest(before)) break
      // A session may expire at any moment, and the group is then not stable any more.
      this.#isPaused = false
      await this.#cluster.simulation.run(1000)
      this.#isPaused = true
      await this.#cluster.simulation.run(300)
      before = await this.#snapshot()
    }
    assert(isAtRest(before), () => `not every group is at rest:\n${before.join('\n')}`)
    await checkRestart(this.#cluster, before, () => this.#snapshot())
  }

  async #snapshot(): Promise<string[]> {
    let found: string[] | undefined
    await this.#cluster.client(async (world, connect) => {
      const rpc = connect()
      while (found === undefined) {
        found = await coordinatorSnapshot(rpc)
        if (found === undefined) await sleep(world.clock, 20)
      }
      rpc.close()
    })
    return found ?? []
  }
}

async function fetchTopicId(rpc: RpcClient): Promise<string> {
  const response = await rpc.request({ request: MetadataRequest, response: MetadataResponse }, 12, {
    topics: [{ name: TOPIC }],
  })
  return present(response.topics[0], 'the topic exists').topicId
}

export const scenario: Scenario = {
  name: 'groups',
  run: (seed, print) => new Workload(seed, print).run(),
}
