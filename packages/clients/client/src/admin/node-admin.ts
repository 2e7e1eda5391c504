import * as protocol from '@samsa/protocol'
import type { NodeReport } from '@samsa/protocol'
import { compareText } from '@samsa/stdx'
import type { BrokerAddress } from '../bootstrap.ts'
import type { BrokerConnection } from '../broker-connection.ts'
import type { Cluster } from '../cluster.ts'
import { AdminContext } from './admin-context.ts'
import type { AdminOptions } from './admin-context.ts'
import { describeCluster } from './cluster-description.ts'
import type { ClusterDescription, DescribeClusterOptions } from './cluster-description.ts'
import { describeConfigs } from './configs.ts'
import type { ConfigEntry, ConfigResource, DescribeConfigsOptions } from './configs.ts'
import { describeTopics } from './describe-topics.ts'
import type { TopicDescription } from './describe-topics.ts'
import { askLogDirs } from './log-dirs.ts'
import type { LogDirDescription } from './log-dirs.ts'
import { askQuorum } from './metadata-quorum.ts'
import type { QuorumInfo } from './metadata-quorum.ts'
import type { Outcomes } from './outcomes.ts'
import { listPartitionReassignments } from './reassignments.ts'
import type { PartitionReassignment } from './reassignments.ts'

const METADATA = { request: protocol.MetadataRequest, response: protocol.MetadataResponse }
/** Stands for the node at the address, whose id may be unknown. */
const THIS_NODE = -1

/** Sends every request to one address. */
class PinnedContext extends AdminContext {
  readonly #address: BrokerAddress

  constructor(cluster: Cluster, address: BrokerAddress) {
    super(cluster)
    this.#address = address
  }

  override anyNode(): Promise<BrokerConnection> {
    return this.cluster.connectionTo(this.#address, 'own')
  }

  override async askAnyNode<T>(ask: (connection: BrokerConnection) => Promise<T>): Promise<T> {
    return await ask(await this.anyNode())
  }

  override async askController<T>(ask: (connection: BrokerConnection) => Promise<T>): Promise<T> {
    return await ask(await this.controller())
  }

  override node(): Promise<BrokerConnection> {
    return this.anyNode()
  }

  /** A forwarded request blocks its connection while the broker has no controller. */
  override controller(): Promise<BrokerConnection> {
    return this.cluster.connectionTo(this.#address, 'forwarded')
  }

  /** A connection closes when its request times out, so the next request does not wait behind it. */
  override callTimeout(options: AdminOptions): { readonly timeoutMs: number } {
    return { timeoutMs: this.timeoutMs(options) }
  }
}

/**
 * Asks the broker at one address for its own view of the cluster. The methods are those of `Admin`,
 * which asks any broker. The metadata of the `Cluster` is neither used nor changed, so the address
 * may belong to another cluster.
 */
export class NodeAdmin {
  readonly #context: PinnedContext

  constructor(cluster: Cluster, address: BrokerAddress) {
    this.#context = new PinnedContext(cluster, address)
  }

  /** Makes one attempt to connect, unless there is a connection. */
  async connect(): Promise<void> {
    await this.#context.anyNode()
  }

  describeCluster(options: DescribeClusterOptions): Promise<ClusterDescription> {
    return describeCluster(this.#context, options)
  }

  /** Only Samsa sends a `report`. */
  describeLogDirs(
    options: AdminOptions,
  ): Promise<{ directories: LogDirDescription[]; report: NodeReport | undefined }> {
    const request = { topics: null, wantsReport: true }
    return this.#context.attempt('describeLogDirs', options, () =>
      askLogDirs(this.#context, THIS_NODE, request, options),
    )
  }

  /** The broker forwards this request, so `report` is that of the active controller. */
  describeMetadataQuorum(
    options: AdminOptions,
  ): Promise<{ quorum: QuorumInfo; report: NodeReport | undefined }> {
    return askQuorum(this.#context, true, options)
  }

  listPartitionReassignments(options: AdminOptions): Promise<PartitionReassignment[]> {
    return listPartitionReassignments(this.#context, null, options)
  }

  /** All topics that the client may describe, also the internal ones. */
  async describeAllTopics(): Promise<Outcomes<TopicDescription>> {
    const { topics } = await this.#context.atAnyNode(METADATA, { topics: null }, {})
    const names = topics.flatMap(({ name }) => name ?? []).sort(compareText)
    return await describeTopics(this.#context, names, {})
  }

  describeConfigs(
    resources: readonly ConfigResource[],
    options: DescribeConfigsOptions,
  ): Promise<Outcomes<ConfigEntry[]>> {
    return describeConfigs(this.#context, resources, options)
  }
}
