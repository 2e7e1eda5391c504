import type { Cluster } from '@samsa/client'
import { ListOffsetsRequest, ListOffsetsResponse, ZERO_UUID } from '@samsa/protocol'
import type { MetadataResponse } from '@samsa/protocol'
import { chunksOf } from '@samsa/stdx'
import { WatchedPartition } from '../lag/watched-partition.ts'

const LIST_OFFSETS = { request: ListOffsetsRequest, response: ListOffsetsResponse }
const LATEST = -1
const EARLIEST = -2
const READ_COMMITTED = 1

/** The partitions of a cluster with their leaders and offsets. */
export class TopicWatch {
  readonly #cluster: Cluster
  readonly #windowSize: number
  #topics = new Map<string, { readonly topicId: string; readonly partitions: WatchedPartition[] }>()

  constructor(cluster: Cluster, windowSize: number) {
    this.#cluster = cluster
    this.#windowSize = windowSize
  }

  get names(): string[] {
    return [...this.#topics.keys()].sort()
  }

  /** By number; empty for an unknown topic. */
  partitionsOf(topic: string): readonly WatchedPartition[] {
    return this.#topics.get(topic)?.partitions ?? []
  }

  /** Whether the topic with this name has another id. Old brokers and records have no ids. */
  hasOtherId(topic: string, topicId: string): boolean {
    const known = this.#topics.get(topic)?.topicId ?? ZERO_UUID
    return known !== ZERO_UUID && topicId !== ZERO_UUID && known !== topicId
  }

  async updateMetadata(): Promise<void> {
    this.#apply(await this.#cluster.refresh(null))
  }

  /** The partitions of a leader that fails keep their offsets, and `failed` gets its error. */
  async updateOffsets(nowMs: number, failed: (error: unknown) => void): Promise<void> {
    const led = [...this.#topics.values()]
      .flatMap(({ partitions }) => partitions)
      .filter(({ leaderId }) => leaderId >= 0)
    const ask = async (leaderId: number, partitions: WatchedPartition[]): Promise<void> => {
      for (const chunk of chunksOf(partitions, 1000)) {
        await this.#listOffsets(
          leaderId,
          chunk,
          EARLIEST,
          (watched, offset) => (watched.startOffset = offset),
        )
        await this.#listOffsets(leaderId, chunk, LATEST, (watched, offset) =>
          watched.addEnd(nowMs, offset, this.#windowSize),
        )
        await this.#listOffsets(
          leaderId,
          chunk,
          LATEST,
          (watched, offset) => (watched.stableOffset = offset),
          READ_COMMITTED,
        )
      }
    }
    const byLeader = Map.groupBy(led, ({ leaderId }) => leaderId)
    await Promise.all(
      Array.from(byLeader, ([leaderId, partitions]) => ask(leaderId, partitions).catch(failed)),
    )
  }

  #apply({ topics }: MetadataResponse): void {
    const before = this.#topics
    this.#topics = new Map()
    for (const { name, topicId, partitions } of topics) {
      if (name === null) continue
      const known = before.get(name)
      const topic = known?.topicId === topicId ? known : { topicId, partitions: [] }
      this.#topics.set(name, topic)
      for (const { partitionIndex, leaderId, replicaNodes, isrNodes } of partitions) {
        const partition = (topic.partitions[partitionIndex] ??= new WatchedPartition(
          name,
          partitionIndex,
        ))
        partition.leaderId = leaderId
        partition.replicas = replicaNodes
        partition.inSyncCount = isrNodes.length
      }
    }
    for (const [name, topic] of before)
      if (this.#topics.get(name) !== topic)
        for (const partition of topic.partitions) partition.isDeleted = true
  }

  /**
   * The admin's listOffsets would request the metadata again, and retry a deleted topic until its
   * timeout.
   */
  async #listOffsets(
    leaderId: number,
    partitions: readonly WatchedPartition[],
    timestamp: number,
    found: (partition: WatchedPartition, offset: number) => void,
    isolationLevel = 0,
  ): Promise<void> {
    const topics = [...Map.groupBy(partitions, ({ topic }) => topic)].map(([name, ofTopic]) => ({
      name,
      partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }))
    const connection = await this.#cluster.node(leaderId)
    const response = await connection.call(LIST_OFFSETS, { replicaId: -1, isolationLevel, topics })
    for (const topic of response.topics) {
      for (const { partitionIndex, errorCode, offset } of topic.partitions) {
        const partition = this.partitionsOf(topic.name)[partitionIndex]
        if (partition !== undefined && errorCode === 0) found(partition, offset)
      }
    }
  }
}
