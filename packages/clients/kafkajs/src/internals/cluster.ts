import type { Cluster as NativeCluster } from '@samsa/client'
import type { MetadataResponse } from '@samsa/protocol'
import type { ClientEnvironment } from '../client-environment.ts'
import {
  KafkaJSBrokerNotFound,
  KafkaJSError,
  KafkaJSProtocolError,
  KafkaJSTopicMetadataNotLoaded,
} from '../errors/errors.ts'
import { translating } from '../errors/translation.ts'
import { createEnvironment } from '../kafka.ts'
import type { KafkaConfig } from '../connection-settings.ts'
import type { Logger } from '../logger.ts'
import type { PartitionMetadata } from '../producer/types.ts'
import { Session } from '../session.ts'
import { clock } from '../world.ts'
import { Broker, checkCode } from './broker.ts'
import { addMissingMethods } from './missing.ts'
import { createRetrier } from './retrier.ts'

interface ClusterConfig extends KafkaConfig {
  readonly logger?: Logger
  /** In milliseconds. Without it `refreshMetadataIfNecessary` always refreshes. */
  readonly metadataMaxAge?: number
  readonly allowAutoTopicCreation?: boolean
  readonly isolationLevel?: number
}

interface OffsetQuery {
  readonly topic: string
  readonly partitions: readonly { readonly partition: number }[]
  readonly fromBeginning?: boolean
  readonly fromTimestamp?: number | string
}

type Metadata = ReturnType<typeof convertMetadata>

/** `kafkajs/src/cluster`. Programs use it to read partitions without joining a group. */
export class Cluster {
  readonly targetTopics = new Set<string>()
  readonly #config: ClusterConfig
  readonly #environment: ClientEnvironment
  #connecting: Promise<NativeCluster> | undefined
  #isConnected = false
  #metadata: Metadata | undefined
  #expiresAtMs = 0

  constructor(config: ClusterConfig) {
    this.#config = config
    this.#environment = createEnvironment(config, config.logger)
  }

  isConnected(): boolean {
    return this.#isConnected
  }

  async connect(): Promise<void> {
    await (this.#connecting ??= this.#open().catch((error: unknown) => {
      this.#connecting = undefined
      throw error
    }))
  }

  async disconnect(): Promise<void> {
    const cluster = await this.#connecting?.catch(() => undefined)
    this.#connecting = undefined
    this.#isConnected = false
    this.#metadata = undefined
    await cluster?.close()
  }

  /** Asks a broker. An empty list stands for all topics. */
  async metadata({ topics = [] }: { readonly topics?: readonly string[] } = {}): Promise<Metadata> {
    const cluster = await this.#native()
    const options = { autoCreate: this.#config.allowAutoTopicCreation ?? true }
    const ask = () => cluster.refresh(topics.length === 0 ? null : topics, options)
    return await createRetrier(this.#environment.retry)(async (bail) => {
      try {
        return convertMetadata(await translating(() => cluster.retrying('metadata', ask)))
      } catch (error) {
        const mayPass =
          error instanceof KafkaJSProtocolError && error.type === 'LEADER_NOT_AVAILABLE'
        if (!mayPass) bail(error as Error)
        throw error
      }
    })
  }

  async refreshMetadata(): Promise<void> {
    await this.#refresh([...this.targetTopics])
  }

  async refreshMetadataIfNecessary(): Promise<void> {
    const isExpired = this.#metadata === undefined || clock.monotonicMs() >= this.#expiresAtMs
    if (isExpired) await this.refreshMetadata()
  }

  async addTargetTopic(topic: string): Promise<void> {
    await this.addMultipleTargetTopics([topic])
  }

  async addMultipleTargetTopics(topics: readonly string[]): Promise<void> {
    const added = topics.filter((topic) => !this.targetTopics.has(topic))
    if (added.length === 0 && this.#metadata !== undefined) return
    await this.#refresh([...this.targetTopics, ...added])
    for (const topic of added) this.targetTopics.add(topic)
  }

  getNodeIds(): string[] {
    return this.#metadata?.brokers.map(({ nodeId }) => String(nodeId)) ?? []
  }

  async findBroker({ nodeId }: { readonly nodeId: string | number }): Promise<Broker> {
    if (this.getNodeIds().includes(String(nodeId)))
      return new Broker(await this.#native(), Number(nodeId))
    await this.refreshMetadata()
    throw new KafkaJSBrokerNotFound(`Broker ${nodeId} not found in the cached metadata`)
  }

  findTopicPartitionMetadata(topic: string): PartitionMetadata[] {
    if (this.#metadata === undefined)
      throw new KafkaJSTopicMetadataNotLoaded('Topic metadata not loaded', { topic })
    const found = this.#metadata.topicMetadata.find((each) => each.topic === topic)
    return found?.partitionMetadata ?? []
  }

  /** The partitions by the id of their leader. Unknown ones are left out. */
  findLeaderForPartitions(
    topic: string,
    partitions: readonly (number | string)[],
  ): Record<string, number[]> {
    const known = this.findTopicPartitionMetadata(topic)
    const byLeader: Record<string, number[]> = {}
    for (const partition of partitions.map(Number)) {
      const leader = known.find(({ partitionId }) => partitionId === partition)?.leader
      if (leader !== undefined) (byLeader[leader] ??= []).push(partition)
    }
    return byLeader
  }

  defaultOffset({ fromBeginning }: Pick<OffsetQuery, 'fromBeginning'>): number {
    return fromBeginning ? -2 : -1
  }

  async fetchTopicsOffset(queries: readonly OffsetQuery[]) {
    const found = await Promise.all(queries.map((query) => this.#fetchOffsets(query)))
    return found.filter(({ partitions }) => partitions.length > 0)
  }

  async #fetchOffsets(query: OffsetQuery) {
    const { topic } = query
    const { isolationLevel } = this.#config
    const timestamp = query.fromTimestamp ?? this.defaultOffset(query)
    const wanted = query.partitions.map(({ partition }) => partition)
    const partitions: { partition: number; offset: string }[] = []
    for (const [nodeId, led] of Object.entries(this.findLeaderForPartitions(topic, wanted))) {
      const broker = await this.findBroker({ nodeId })
      const topics = [{ topic, partitions: led.map((partition) => ({ partition, timestamp })) }]
      const { responses } = await broker.listOffsets({ isolationLevel, topics })
      for (const { partition, offset } of responses.flatMap((each) => each.partitions))
        partitions.push({ partition, offset })
    }
    return { topic, partitions }
  }

  /** Keeps the topics that another call has added meanwhile. */
  async #refresh(topics: readonly string[]): Promise<void> {
    const metadata = await this.metadata({ topics })
    const listed = new Set(metadata.topicMetadata.map(({ topic }) => topic))
    const others = (this.#metadata?.topicMetadata ?? []).filter(
      ({ topic }) => this.targetTopics.has(topic) && !listed.has(topic),
    )
    this.#metadata = { ...metadata, topicMetadata: [...metadata.topicMetadata, ...others] }
    this.#expiresAtMs = clock.monotonicMs() + (this.#config.metadataMaxAge ?? 0)
  }

  async #open(): Promise<NativeCluster> {
    const environment = this.#environment
    const session = new Session(environment, {
      listener: {},
      retry: { retries: 5, ...environment.retry },
    })
    await session.connect()
    this.#isConnected = true
    return await session.cluster()
  }

  async #native(): Promise<NativeCluster> {
    if (this.#connecting === undefined) throw new KafkaJSError('The cluster is not connected')
    return await this.#connecting
  }
}

/** Throws the first error of a topic or partition. */
function convertMetadata(response: MetadataResponse) {
  for (const topic of response.topics)
    for (const { errorCode } of [topic, ...topic.partitions]) checkCode(errorCode)
  return {
    throttleTime: 0,
    clientSideThrottleTime: response.throttleTimeMs,
    brokers: response.brokers.map(({ nodeId, host, port, rack }) => ({ nodeId, host, port, rack })),
    clusterId: response.clusterId,
    controllerId: response.controllerId,
    topicMetadata: response.topics.map(({ errorCode, name, isInternal, partitions }) => ({
      topicErrorCode: errorCode,
      topic: name ?? '',
      isInternal,
      partitionMetadata: partitions.map((partition) => ({
        partitionErrorCode: partition.errorCode,
        partitionId: partition.partitionIndex,
        leader: partition.leaderId,
        replicas: [...partition.replicaNodes],
        isr: [...partition.isrNodes],
        offlineReplicas: [...partition.offlineReplicas],
      })),
    })),
  }
}

addMissingMethods(Cluster.prototype, 'use kafka.admin() or kafka.consumer()', [
  'findControllerBroker',
  'findGroupCoordinator',
  'findGroupCoordinatorMetadata',
])
