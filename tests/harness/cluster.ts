// A cluster of real processes. Each node is Apache Kafka or Samsa, and can change from one to the
// other on the same directories.
import { Kafka } from '@samsa/client'
import type { Admin, PartitionDescription } from '@samsa/client'
import { eventually } from './eventually.ts'
import { BrokerNode, replicationOn } from './nodes.ts'
import type { NodeOptions, Settings, Target } from './nodes.ts'

/** One node. Its options replace those of the cluster; its settings are added to them. */
export interface Member extends NodeOptions {
  target: Target
  /** Both by default. */
  roles?: 'broker' | 'controller' | 'broker,controller'
}

/** `cheapJvm` is on by default: a benchmark must turn it off. */
export interface ClusterOptions extends NodeOptions {
  /**
   * `static` sets `controller.quorum.voters`; `dynamic`, the default, formats with
   * `--initial-controllers` (KIP-853).
   */
  quorum?: 'static' | 'dynamic'
  /** More flags for the storage tool, such as `--feature`. */
  formatFlags?: readonly string[]
}

const QUICKLY = { timeoutMs: 5000 }

export class Cluster implements AsyncDisposable {
  /** The node ids are 1, 2, 3 and so on, in the order of the members. */
  readonly nodes: readonly BrokerNode[]
  /** The keys of a client file. A secured cluster needs them before `admin` is used. */
  adminProperties: Readonly<Record<string, string>> | undefined
  readonly #options: ClusterOptions
  #admin: Admin | undefined

  private constructor(nodes: readonly BrokerNode[], options: ClusterOptions) {
    this.nodes = nodes
    this.#options = options
  }

  /** Writes the properties of all nodes. `node.configure` can change them before `start`. */
  static async prepare(
    members: readonly (Target | Member)[],
    options: ClusterOptions = {},
  ): Promise<Cluster> {
    const described = members.map((member): Member =>
      typeof member === 'string' ? { target: member } : member,
    )
    const nodes: BrokerNode[] = []
    for (const { target, roles = 'broker,controller', ...own } of described) {
      const settings = { 'node.id': `${nodes.length + 1}`, 'process.roles': roles }
      nodes.push(
        await BrokerNode.withoutPeers(target, { cheapJvm: true, ...options, ...own, settings }),
      )
    }
    const cluster = new Cluster(nodes, options)
    for (const [index, node] of nodes.entries())
      node.configure({
        ...cluster.#buildSettings(node),
        ...options.settings,
        ...described[index]?.settings,
      })
    return cluster
  }

  /**
   * `await using cluster = await Cluster.start(['kafka', 'kafka', { target: 'samsa', roles:
   * 'broker' }])`
   */
  static async start(
    members: readonly (Target | Member)[],
    options: ClusterOptions = {},
  ): Promise<Cluster> {
    const cluster = await Cluster.prepare(members, options)
    try {
      await cluster.start()
      return cluster
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
  }

  get brokers(): BrokerNode[] {
    return this.nodes.filter((node) => node.hasRole('broker'))
  }

  get controllers(): BrokerNode[] {
    return this.nodes.filter((node) => node.hasRole('controller'))
  }

  /** The value for `bootstrap.servers`. */
  get bootstrap(): string {
    return this.brokers.map((node) => node.bootstrap).join()
  }

  /** It is closed with the cluster. */
  get admin(): Admin {
    this.#admin ??= new Kafka({
      ...(this.adminProperties ?? { bootstrapServers: this.bootstrap }),
      clientId: 'harness',
      requestTimeoutMs: 10_000,
    }).admin()
    return this.#admin
  }

  node(id: number): BrokerNode {
    const node = this.nodes.find((candidate) => candidate.id === id)
    if (node === undefined) throw new RangeError(`the cluster has no node ${id}`)
    return node
  }

  /** Formats and starts all nodes, and waits until all brokers are unfenced. */
  async start(): Promise<void> {
    for (const node of this.nodes) await this.format(node)
    await Promise.all(this.nodes.map((node) => node.start()))
    await this.inSync()
  }

  /** Formats the empty directories of a node. */
  async format(node: BrokerNode): Promise<void> {
    const directoryId = (id: number): string => Buffer.alloc(16, id).toString('base64url')
    const voters = this.controllers.map(
      ({ id, controllerAddress }) => `${id}@${controllerAddress}:${directoryId(id)}`,
    )
    const isDynamicVoter = this.#options.quorum !== 'static' && node.hasRole('controller')
    await node.format([
      ...(isDynamicVoter ? ['--initial-controllers', voters.join()] : []),
      ...(this.#options.formatFlags ?? []),
    ])
  }

  /**
   * One step of a rolling restart: stops a node, starts it as `target` on the same directories, and
   * waits for `inSync`.
   */
  async restart(node: BrokerNode, target: Target = node.target): Promise<void> {
    const code = await node.stop(120_000)
    // A JVM reports the SIGTERM in its exit code.
    if (code !== 0 && code !== 143)
      throw new Error(`node ${node.id} stopped with code ${code}\n${node.output().slice(-3000)}`)
    node.target = target
    await node.start()
    await this.inSync()
  }

  async activeController(): Promise<BrokerNode> {
    let leaderId = -1
    await eventually('the quorum has a leader', async () => {
      leaderId = (await this.admin.describeMetadataQuorum(QUICKLY)).leaderId
      return undefined
    })
    return this.node(leaderId)
  }

  /**
   * Waits until all brokers are unfenced, all voters have the committed metadata, and all replicas
   * are in sync.
   */
  async inSync(timeoutMs?: number): Promise<void> {
    await eventually('the cluster is in sync', () => this.#lag(), timeoutMs)
  }

  /** Makes the first replica of every partition its leader. */
  async electPreferredLeaders(): Promise<void> {
    await eventually('the preferred replicas lead', async () => {
      const misled = (await this.#partitions()).filter(
        ({ leaderId, replicas }) => leaderId !== replicas[0],
      )
      if (misled.length === 0) return undefined
      await this.admin.electLeaders('PREFERRED', misled, QUICKLY)
      return JSON.stringify(misled[0])
    })
  }

  async kill(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()))
  }

  /** Kills the nodes and removes their folders. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#admin?.close()
    await this.kill()
    for (const node of this.nodes) node.remove()
  }

  async #lag(): Promise<string | undefined> {
    const ended = this.nodes.find((node) => !node.running)
    if (ended) return `node ${ended.id} has ended (${ended.ending})\n${ended.output().slice(-3000)}`
    const { nodes } = await this.admin.describeCluster(QUICKLY)
    if (nodes.length < this.brokers.length)
      return `only brokers ${nodes.map(({ id }) => id).join()} are unfenced`
    const { voters, highWatermark } = await this.admin.describeMetadataQuorum(QUICKLY)
    const behind = voters.find(({ logEndOffset }) => logEndOffset < highWatermark)
    if (behind)
      return `voter ${behind.replicaId} is at offset ${behind.logEndOffset} of ${highWatermark}`
    const lacking = (await this.#partitions()).find(
      ({ isr, replicas }) => isr.length < replicas.length,
    )
    return lacking && JSON.stringify(lacking)
  }

  async #partitions(): Promise<(PartitionDescription & { topic: string })[]> {
    const names = (await this.admin.listTopics({ includeInternal: true, ...QUICKLY })).map(
      ({ name }) => name,
    )
    const topics = (await this.admin.describeTopics(names, QUICKLY)).all()
    return [...topics].flatMap(([topic, { partitions }]) =>
      partitions.map((partition) => ({ topic, ...partition })),
    )
  }

  #buildSettings(node: BrokerNode): Settings {
    const listeners = [
      ...(node.hasRole('broker') ? [`PLAINTEXT://${node.bootstrap}`] : []),
      ...(node.hasRole('controller') ? [`CONTROLLER://${node.controllerAddress}`] : []),
    ].join()
    const isStatic = this.#options.quorum === 'static'
    const quorum = this.controllers
      .map(({ id, controllerAddress }) =>
        isStatic ? `${id}@${controllerAddress}` : controllerAddress,
      )
      .join()
    return {
      listeners,
      'advertised.listeners': listeners,
      'controller.quorum.voters': isStatic ? quorum : undefined,
      'controller.quorum.bootstrap.servers': isStatic ? undefined : quorum,
      ...replicationOn(this.brokers.length),
      'transaction.state.log.num.partitions': '3',
    }
  }
}
