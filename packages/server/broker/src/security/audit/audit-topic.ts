import type { BrokerConfig } from '@samsa/config'
import type { MetadataImage } from '@samsa/metadata'
import { apis, buildBatch, errorByCode } from '@samsa/protocol'
import type { CreateTopicsRequest, CreateTopicsResponse, Input } from '@samsa/protocol'
import { addressOn } from '../../base/metadata-view.ts'
import { NodeConnections } from '../../network/node-connections.ts'
import type { NodeLink } from '../../network/node-connections.ts'
import type { AuditWriter } from './audit-queue.ts'

export interface AuditTopicOptions {
  readonly config: BrokerConfig
  /** The link to the inter-broker listener. */
  readonly link: NodeLink
  /** Sends this node's own request to the controller. `done` gets undefined without a response. */
  readonly createTopics: (
    request: CreateTopicsRequest,
    done: (response: Input<typeof CreateTopicsResponse> | undefined) => void,
  ) => void
  readonly image: () => MetadataImage
}

const TIMEOUT_MS = 10_000

/**
 * Produces events with acks=all and the permissions of this node. A repeated request may store them
 * twice.
 */
export class AuditTopic {
  readonly #name: string
  readonly #options: AuditTopicOptions
  readonly #connections: NodeConnections

  constructor(name: string, options: AuditTopicOptions) {
    this.#name = name
    this.#options = options
    this.#connections = new NodeConnections({
      link: options.link,
      clientId: `audit-${options.config.nodeId}`,
      requestTimeoutMs: 2 * TIMEOUT_MS,
    })
  }

  readonly write: AuditWriter = (events, done) => {
    const { config, link, image } = this.#options
    const topic = image().topics.byName.get(this.#name)
    if (topic === undefined) return this.#create(done)
    // The events of a node stay in their order.
    const index = config.nodeId % topic.partitions.length
    const leader = image().cluster.brokers.get(topic.partitions[index]?.leader ?? -1)
    const address = leader && addressOn(leader, config.interBrokerListenerName)
    if (address === undefined)
      return done(
        `partition ${index} has no leader with the listener ${config.interBrokerListenerName}`,
      )
    const timestamp = link.clock.nowMs()
    const records = buildBatch(
      {},
      events.map((event) => ({ timestamp, key: null, value: Buffer.from(event) })),
    )
    const topicData = [{ name: topic.name, topicId: topic.id, partitionData: [{ index, records }] }]
    this.#connections.send(
      address,
      apis.Produce,
      { acks: -1, timeoutMs: TIMEOUT_MS, topicData },
      (response, error) => {
        const errorCode = response?.responses[0]?.partitionResponses[0]?.errorCode ?? -1
        done(errorCode === 0 ? undefined : (error?.message ?? errorByCode(errorCode).name))
      },
    )
  }

  stop(): void {
    this.#connections.close()
  }

  /** The events are written by a later attempt. */
  #create(done: (problem: string) => void): void {
    const { config, createTopics } = this.#options
    const replicationFactor = config.get('offsets.topic.replication.factor')
    const topics = [
      { name: this.#name, numPartitions: 1, replicationFactor, assignments: [], configs: [] },
    ]
    createTopics({ topics, timeoutMs: TIMEOUT_MS, validateOnly: false }, (response) =>
      done(
        `the topic does not exist: ${response?.topics?.[0]?.errorMessage ?? 'it is being created'}`,
      ),
    )
  }
}
