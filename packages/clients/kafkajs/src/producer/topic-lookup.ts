import { KafkaClientError } from '@samsa/client'
import type { Cluster, PartitionMetadata as NativePartition } from '@samsa/client'
import { sleep } from '@samsa/ports'
import { errorCodes } from '@samsa/protocol'
import { RetryTimes } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { clock } from '../world.ts'
import type { ProducerSettings } from './settings.ts'
import type { PartitionMetadata } from './types.ts'

/** The metadata that a send needs. Each send counts its own retries, and they share requests. */
export class TopicLookup {
  readonly #settings: ProducerSettings
  readonly #retry: RetryOptions
  /** By topic, the error code from the request in flight. */
  readonly #requests = new Map<string, Promise<number>>()

  constructor(settings: ProducerSettings, retry: RetryOptions) {
    this.#settings = settings
    this.#retry = retry
  }

  async partitions(cluster: Cluster, topic: string): Promise<PartitionMetadata[]> {
    const ageMs = clock.monotonicMs() - (cluster.lastKnown(topic)?.fetchedAtMs ?? -Infinity)
    if (ageMs >= this.#settings.metadataMaxAgeMs) await this.#load(cluster, topic)
    return cluster.lastKnown(topic)?.partitions.map(partitionMetadata) ?? []
  }

  /** Waits for an election, as for a broker that cannot be reached. */
  async awaitLeaders(
    cluster: Cluster,
    topic: string,
    records: readonly { readonly partition: number }[],
  ): Promise<void> {
    await cluster.retrying(`leaders of topic ${topic}`, async () => {
      await this.#request(cluster, topic)
      const partitions = cluster.lastKnown(topic)?.partitions
      if (records.some(({ partition }) => partitions?.[partition]?.leaderId === -1))
        throw new KafkaClientError(errorCodes.LEADER_NOT_AVAILABLE)
    })
  }

  /** Also retries for an unknown topic, because not every broker knows one that is new. */
  async #load(cluster: Cluster, topic: string): Promise<void> {
    const times = new RetryTimes(this.#retry)
    for (;;) {
      const code = await cluster.retrying(`metadata of topic ${topic}`, () =>
        this.#request(cluster, topic),
      )
      if (code === 0) return
      const error = new KafkaClientError(
        code,
        `Topic '${topic}': ${new KafkaClientError(code).message}`,
      )
      const waitMs = error.retriable ? times.next() : undefined
      if (waitMs === undefined) throw error
      await sleep(clock, waitMs)
    }
  }

  #request(cluster: Cluster, topic: string): Promise<number> {
    const request =
      this.#requests.get(topic) ??
      cluster
        .refresh([topic], { autoCreate: this.#settings.allowAutoTopicCreation })
        .then(({ topics }) => topics[0]?.errorCode ?? errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
        .finally(() => this.#requests.delete(topic))
    this.#requests.set(topic, request)
    return request
  }
}

function partitionMetadata({
  partition,
  leaderId,
  replicas,
  isr,
  offlineReplicas,
}: NativePartition): PartitionMetadata {
  return {
    partitionErrorCode: 0,
    partitionId: partition,
    leader: leaderId,
    replicas: [...replicas],
    isr: [...isr],
    offlineReplicas: [...offlineReplicas],
  }
}
