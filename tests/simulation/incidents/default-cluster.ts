// A cluster and clients with the default timeouts, for scenarios that measure how long an incident
// stalls them.
import { Kafka } from '@samsa/client'
import type { KafkaConfig } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import { simNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import type { Roles, SimNodes } from '../../../packages/server/broker/test/sim-nodes.ts'

export const TOPIC = 'events'
export const PARTITIONS = [0, 1, 2]
export const LOG_DIRS = ['/data/a', '/data/b']
const PAUSE_MS = 500

const CONFIG = {
  'log.dirs': LOG_DIRS.join(),
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
  'group.initial.rebalance.delay.ms': '0',
}

const COMBINED = { 1: 'broker,controller', 2: 'broker,controller', 3: 'broker,controller' } as const
const SEPARATE = {
  1: 'broker',
  2: 'broker',
  3: 'broker',
  4: 'controller',
  5: 'controller',
  6: 'controller',
} as const

/** Three brokers, which in every other seed have controllers of their own. */
export class DefaultCluster {
  readonly nodes: SimNodes
  readonly controllers: readonly number[]
  /** The lines that the nodes have logged at INFO and above. */
  readonly lines: string[] = []
  /** When each activity last made progress, and its longest stall before that. */
  readonly #activities = new Map<string, { lastMs: number; longestMs: number }>()
  readonly #print: ((line: string) => void) | undefined

  constructor(seed: number, print: ((line: string) => void) | undefined) {
    const isSeparate = seed % 2 === 0
    const roles: Record<number, Roles> = isSeparate ? SEPARATE : COMBINED
    this.controllers = isSeparate ? [4, 5, 6] : [1, 2, 3]
    this.#print = print
    this.nodes = simNodes(seed, roles, {
      config: CONFIG,
      initialControllers: this.controllers,
      logged: (error) => this.nodes.simulation.fail(error),
      print: (line) => {
        if (!line.includes(' DEBUG ')) this.lines.push(line)
        this.print(line)
      },
    })
  }

  print(line: string): void {
    this.#print?.(`${this.nodes.simulation.nowMs.toFixed(1)} ${line}`)
  }

  kafka(world: World, config: Partial<KafkaConfig> = {}): Kafka {
    return new Kafka({ world, bootstrapServers: 'node1:9092,node2:9092,node3:9092', ...config })
  }

  /** Creates the topic, of which each broker leads a partition. Returns the active controller. */
  async start(): Promise<number> {
    await this.nodes.ready()
    return await this.nodes.client(async (_connect, world) => {
      await using kafka = this.kafka(world)
      const admin = kafka.admin()
      while ((await admin.describeCluster()).nodes.length < 3) await sleep(world.clock, PAUSE_MS)
      const created = await admin.createTopics([{ name: TOPIC, partitions: PARTITIONS.length }])
      created.all()
      return (await admin.describeMetadataQuorum()).leaderId
    })
  }

  /**
   * Repeats a step on a machine of its own until the simulation ends. An error of the step ends
   * the simulation.
   */
  repeat(name: string, prepare: (world: World) => Promise<() => Promise<unknown>>): void {
    const { simulation } = this.nodes
    const activity = { lastMs: simulation.nowMs, longestMs: 0 }
    this.#activities.set(name, activity)
    const machine = simulation.node(name, async (world) => {
      for (const step = await prepare(world); ; await sleep(world.clock, PAUSE_MS)) {
        await step()
        activity.longestMs = Math.max(activity.longestMs, simulation.nowMs - activity.lastMs)
        activity.lastMs = simulation.nowMs
      }
    })
    machine.start()
  }

  /** Checks the longest stall of each activity since the last call. */
  checkStalls(limitMsOf: (name: string) => number): void {
    const { nowMs } = this.nodes.simulation
    for (const [name, activity] of this.#activities) {
      const stallMs = Math.round(Math.max(activity.longestMs, nowMs - activity.lastMs))
      this.print(`${name} stalled for ${stallMs} ms`)
      assert(stallMs <= limitMsOf(name), () => `${name} stalled for ${stallMs} ms`)
      activity.longestMs = 0
    }
  }
}
