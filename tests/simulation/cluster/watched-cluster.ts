import type { PartitionLog } from '@samsa/log'
import type { PartitionRegistration } from '@samsa/metadata'
import type { Simulation } from '@samsa/sim'
import type { BrokerContext } from '../../../packages/server/broker/src/handlers/broker-context.ts'
import type { QuorumHost } from '../../../packages/server/broker/src/controller/quorum/quorum-host.ts'
import type { Partition } from '../../../packages/server/broker/src/replicas/partitions/partition.ts'
import { simNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import type { SimNodes } from '../../../packages/server/broker/test/sim-nodes.ts'
import type { Plan } from './plan.ts'
import { QuorumWatch } from './quorum-watch.ts'
import { checkEqual, ReplicaWatch } from './replica-watch.ts'
import type { IsCleaned } from './replica-watch.ts'

const CHECK_INTERVAL_MS = 25

export interface PartitionState extends PartitionRegistration {
  readonly topic: string
  readonly partition: number
}

/** The nodes of a plan, with the checkers that look into them. */
export class WatchedCluster {
  readonly plan: Plan
  readonly nodes: SimNodes
  readonly simulation: Simulation
  readonly quorum = new QuorumWatch()
  /** Adds the simulated time to a line of the trace; undefined without `--trace`. */
  readonly print: ((line: string) => void) | undefined
  /** The nodes whose disks have a fault now. Only these may stop with an error. */
  readonly badDisks = new Set<number>()
  /** The damage that each node has not healed yet. */
  readonly rot = new Map<number, () => string | undefined>()
  readonly #isCleaned: IsCleaned = ({ topic, config }) =>
    this.plan.cleansAll === true ? config.cleanupPolicy.includes('compact') : topic === 'compacted'
  readonly #replicas = new ReplicaWatch(this.#isCleaned)
  readonly #brokers = new Map<number, BrokerContext>()
  readonly #quorumHosts = new Map<number, QuorumHost>()
  #listed: { readonly topics: object; readonly states: readonly PartitionState[] } | undefined

  constructor(seed: number, plan: Plan, print?: (line: string) => void) {
    this.plan = plan
    this.print = print && ((line) => print(`${this.simulation.nowMs.toFixed(1)} ${line}`))
    const initialControllers = plan.quorum === 'dynamic' ? plan.controllers : [1]
    this.nodes = simNodes(seed, plan.roles, {
      config: plan.config,
      configOf: (id) => ({
        'broker.rack': `rack${id}`,
        'controller.quorum.auto.join.enable': String(
          plan.quorum !== 'static' && plan.controllers.includes(id),
        ),
      }),
      hooksOf: (id) => ({
        ...plan.hooks,
        serving: (context) => {
          for (const partition of this.#brokers.get(id)?.partitions.all() ?? [])
            this.#replicas.remember(id, partition)
          this.#replicas.forget(id)
          this.#brokers.set(id, context)
        },
        quorumOpened: (quorum, log) => {
          this.#quorumHosts.set(id, quorum)
          this.quorum.watch(id, quorum, log)
          // This runs before the broker applies the change, which may remove a replica or end a
          // leadership since the last regular check.
          quorum.publishTo({
            name: 'replica watch',
            onMetadataUpdate: () => {
              for (const partition of this.#brokers.get(id)?.partitions.all() ?? [])
                this.#replicas.remember(id, partition)
            },
          })
        },
      }),
      logged: (error) => this.simulation.fail(error),
      failed: (id, error) => {
        if (this.badDisks.has(id)) this.simulation.after(0, () => this.nodes.machine(id).kill())
        else
          this.simulation.fail(
            new Error(`node failed: node ${id}, ${String(error)}`, { cause: error }),
          )
      },
      ...(plan.quorum !== 'static' && {
        initialControllers,
      }),
      ...(this.print && { print: this.print }),
    })
    this.simulation = this.nodes.simulation
    this.#checkRegularly()
  }

  /** All partitions in the newest committed metadata. */
  partitions(): readonly PartitionState[] {
    const { topics } = this.quorum.image
    if (this.#listed?.topics !== topics) {
      const states = [...topics.byId.values()].flatMap(({ name: topic, partitions }) =>
        partitions.map((registration, partition) => ({ ...registration, topic, partition })),
      )
      this.#listed = { topics, states }
    }
    return this.#listed.states
  }

  replicaOf(nodeId: number, { topic, partition }: PartitionState): Partition | undefined {
    return this.#brokers.get(nodeId)?.partitions.get(topic, partition)
  }

  logOf(nodeId: number, state: PartitionState): PartitionLog | undefined {
    const log = this.replicaOf(nodeId, state)?.openedLog
    return log?.isOffline === false && this.nodes.isReady(nodeId) ? log : undefined
  }

  checkReplicas(): void {
    for (const [id, { partitions }] of this.#brokers) {
      const isReady = this.nodes.isReady(id)
      const isReadable = !this.badDisks.has(id) && this.damageOn(id) === undefined
      for (const partition of partitions.all()) {
        if (isReady) this.#replicas.check(id, partition, this.quorum.image, isReadable)
        // Just before it ended, the node may have moved a log and committed records to the new one.
        else this.#replicas.remember(id, partition)
      }
    }
  }

  /** The highest high watermark that any replica of the partition has had. */
  committedOffset(topic: string, index: number): number {
    if (this.plan.checkIntervalMs === undefined) this.checkReplicas()
    for (const [id, { partitions }] of this.#brokers) {
      const partition = partitions.get(topic, index)
      if (partition !== undefined) this.#replicas.remember(id, partition)
    }
    return this.#replicas.committedOffset(
      this.quorum.image.topics.byName.get(topic)?.id ?? '',
      index,
    )
  }

  hasOfflineDirectory(id: number): boolean {
    return this.#brokers.get(id)?.store.directories.some(({ isOffline }) => isOffline) === true
  }

  damageOn(id: number): string | undefined {
    const damage = this.rot.get(id)?.()
    if (damage === undefined) this.rot.delete(id)
    return damage
  }

  /** Why a node does not count as a copy of all its data yet; undefined if it does. */
  unrecovered(id: number): string | undefined {
    if (!this.nodes.isReady(id) || this.badDisks.has(id)) return `node ${id} is not ready`
    if (this.quorum.image.cluster.brokers.get(id)?.fenced === true) return `node ${id} is fenced`
    if (this.damageOn(id) !== undefined) return `node ${id} has not healed ${this.damageOn(id)}`
    const raft = this.#quorumHosts.get(id)?.raft
    if (this.plan.controllers.includes(id) && !(raft?.isVoter === true && raft.votersAreCommitted))
      return `node ${id} is not a voter`
    const behind = this.partitions().find(
      ({ replicas, isr }) => replicas.includes(id) && !isr.includes(id),
    )
    return (
      behind &&
      `node ${id} is not in the ISR of ${behind.topic}-${behind.partition} (${behind.isr.join()})`
    )
  }

  /**
   * What still has to happen until all nodes have the same data and no work is open; undefined if
   * nothing. Only the offsets of idle topics are compared.
   */
  unsettled(isIdle: (topic: string) => boolean = () => true): string | undefined {
    for (const [id, { loader }] of this.#quorumHosts) {
      const problem = this.unrecovered(id)
      if (problem !== undefined) return problem
      if (loader.nextOffset <= this.quorum.image.provenance.lastContainedOffset)
        return `node ${id} has old metadata`
    }
    for (const state of this.partitions()) {
      const name = `${state.topic}-${state.partition}`
      // As in Kafka, a reassignment that removes a replica which an earlier one still adds stays
      // open until it is cancelled.
      const isStuck = state.addingReplicas.some((id) => state.removingReplicas.includes(id))
      if (!isStuck && state.addingReplicas.length + state.removingReplicas.length > 0)
        return `${name} is being reassigned`
      const endOffset = this.logOf(state.leader, state)?.logEndOffset
      for (const id of state.replicas) {
        const log = this.logOf(id, state)
        if (log === undefined) return `${name} is offline on node ${id}`
        if (this.#brokers.get(id)?.store.futureLog(state.topic, state.partition))
          return `${name} is moving on node ${id}`
        if (!isIdle(state.topic)) continue
        for (const key of ['logEndOffset', 'highWatermark', 'lastStableOffset'] as const) {
          if (log[key] !== endOffset)
            return `${key} of ${name} is ${log[key]} on node ${id}, its leader ends at ${endOffset}`
        }
      }
    }
    return undefined
  }

  /** Compares all data of a settled cluster. */
  checkEqual(): void {
    for (const [id, { loader }] of this.#quorumHosts) this.quorum.compare(id, loader.image)
    for (const state of this.partitions()) {
      checkEqual(
        `${state.topic}-${state.partition}`,
        state.replicas.flatMap((id) => this.logOf(id, state) ?? []),
        this.#isCleaned,
      )
    }
  }

  #checkRegularly(): void {
    this.checkReplicas()
    this.simulation.after(this.plan.checkIntervalMs ?? CHECK_INTERVAL_MS, () =>
      this.#checkRegularly(),
    )
  }
}
