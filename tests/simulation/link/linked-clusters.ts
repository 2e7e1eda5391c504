import type { ReservedResource } from '@samsa/auth'
import type { BrokerContext } from '@samsa/broker'
import { Kafka } from '@samsa/client'
import type { LinkSettings } from '@samsa/config'
import { Links, startLinkService } from '@samsa/link'
import type { PartitionLog } from '@samsa/log'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { batchHeader, RecordBatch } from '@samsa/protocol'
import { simLogging } from '@samsa/sim'
import type { SimNode } from '@samsa/sim'
import { assert } from '@samsa/stdx'
import { simNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import type { SimNodes } from '../../../packages/server/broker/test/sim-nodes.ts'

export type Side = 'source' | 'target'

export interface LinkedOptions {
  /** Of each cluster. */
  readonly size: 1 | 3
  readonly config?: Readonly<Record<string, string>>
  readonly configOf?: (side: Side) => Readonly<Record<string, string>>
  /** By the services of the target. */
  readonly reserved?: readonly ReservedResource[]
  /** Whether the source's nodes have the service of links too. */
  readonly isReversible?: boolean
  readonly print?: ((line: string) => void) | undefined
}

/** Two clusters in one simulation. Each node of the target has the service of links beside it. */
export class LinkedClusters {
  readonly nodes: SimNodes
  readonly ids: Readonly<Record<Side, readonly number[]>>
  readonly #contexts = new Map<number, BrokerContext>()
  readonly #services = new Map<number, SimNode>()

  constructor(
    seed: number,
    { size, config, configOf, reserved = [], isReversible = false, print }: LinkedOptions,
  ) {
    const ids = { source: [1, 2, 3].slice(0, size), target: [4, 5, 6].slice(0, size) }
    const sideOf = (id: number): Side => (id < 4 ? 'source' : 'target')
    const all = [...ids.source, ...ids.target]
    this.ids = ids
    this.nodes = simNodes(seed, Object.fromEntries(all.map((id) => [id, 'broker,controller'])), {
      config: { ...replicatedConfig(size), ...config },
      configOf: (id) => ({
        'controller.quorum.voters': ids[sideOf(id)].map((n) => `${n}@node${n}:9093`).join(),
        ...configOf?.(sideOf(id)),
      }),
      reservedOf: (id) => (sideOf(id) === 'target' ? reserved : []),
      hooksOf: (id) => ({ serving: (context) => this.#contexts.set(id, context) }),
      logged: (error) => this.nodes.simulation.fail(error),
      ...(print && { print }),
    })
    for (const id of isReversible ? all : ids.target) this.#startService(id, print)
  }

  servers(side: Side): string {
    return this.ids[side].map((id) => `node${id}:9092`).join()
  }

  kafka(side: Side, world: World): Kafka {
    return new Kafka({ world, bootstrapServers: this.servers(side) })
  }

  links(world: World): Links {
    return new Links(this.kafka('target', world).admin())
  }

  /** Creates the link `old` for all topics. */
  async link(world: World, settings: Partial<LinkSettings> = {}): Promise<Links> {
    const source = this.servers('source')
    const links = this.links(world)
    const all = { topics: ['*'], excludedTopics: [], groups: ['*'], excludedGroups: [] }
    await links.create(
      'old',
      { source, ...all, acls: 'mirrored', ...settings },
      { source: { properties: { 'bootstrap.servers': source }, files: {} } },
    )
    return links
  }

  /** A node, and its service if it has one. */
  machines(id: number): SimNode[] {
    return [this.nodes.machine(id), this.#services.get(id) ?? []].flat()
  }

  /** Kills a node with its service, and starts both again after `meanwhile`. */
  async restart(id: number, world: World, meanwhile?: () => Promise<void>): Promise<void> {
    for (const machine of this.machines(id)) machine.kill()
    await meanwhile?.()
    for (const machine of this.machines(id)) machine.start()
    do await sleep(world.clock, 500)
    while (!this.nodes.isReady(id))
  }

  /** The logs of a partition on the nodes that serve. */
  logs(side: Side, topic: string, index: number): PartitionLog[] {
    return this.ids[side]
      .filter((id) => this.nodes.isReady(id))
      .flatMap((id) => this.#contexts.get(id)?.partitions.get(topic, index)?.openedLog ?? [])
  }

  #startService(nodeId: number, print: LinkedOptions['print']): void {
    const { nodes } = this
    const machine = nodes.simulation.node(`service${nodeId}`, (world) => {
      startLinkService({
        world,
        cluster: { world, bootstrapServers: `node${nodeId}:9092` },
        nodeId,
        logger: simLogging(print && ((line) => print(`service${nodeId} ${line}`))).logger('link'),
        readDefinitions: async () =>
          nodes.isReady(nodeId) ? nodes.node(nodeId).linkDefinitions() : undefined,
        report: (reports) => nodes.isReady(nodeId) && nodes.node(nodeId).reportLinks(reports),
      })
    })
    this.#services.set(nodeId, machine)
    machine.start()
  }
}

/** For a cluster of so many nodes. */
export function replicatedConfig(size: 1 | 3): Record<string, string> {
  const [replicas, minIsr] = [String(size), size === 1 ? '1' : '2']
  return {
    'default.replication.factor': replicas,
    'min.insync.replicas': minIsr,
    'offsets.topic.replication.factor': replicas,
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.num.partitions': '1',
    'transaction.state.log.min.isr': minIsr,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.min.isr': minIsr,
    'auto.create.topics.enable': 'false',
  }
}

/** The committed records and markers from an offset on, each as a string by its offset. */
export function recordsOf(log: PartitionLog, fromOffset = 0): Map<number, string> {
  const records = new Map<number, string>()
  const first = Math.max(fromOffset, log.logStartOffset)
  for (let next = first; next < log.highWatermark;) {
    const read = log.read(next, 1_000_000, { isolation: 'highWatermark', minOneMessage: true })
    assert('records' in read, `${log.topic}-${log.partition} cannot be read at ${next}`)
    const bytes = read.records.bytes()
    if (bytes.length === 0) break
    for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
      const batch = new RecordBatch(bytes.subarray(at))
      for (const { offset, timestamp, key, value } of batch.records())
        if (offset >= first) records.set(offset, `${timestamp} ${hex(key)} ${hex(value)}`)
      next = batch.nextOffset
    }
  }
  return records
}

function hex(bytes: Uint8Array | null): string {
  return bytes === null ? 'null' : Buffer.from(bytes).toString('hex')
}
