import * as protocol from '@samsa/protocol'
import { errors } from '@samsa/protocol'
import { unsupported } from '../broker-releases.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import type { PartitionMetadata } from '../metadata-cache.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import type { AclOperation } from './names.ts'
import { authorizedOperations } from './names.ts'
import { Outcomes } from './outcomes.ts'
import type { TopicSelection } from './topics.ts'

export interface PartitionDescription extends PartitionMetadata {
  /** KIP-966; undefined if the broker does not return them. */
  readonly eligibleLeaderReplicas: readonly number[] | undefined
  readonly lastKnownElr: readonly number[] | undefined
}

export interface TopicDescription {
  readonly name: string
  readonly topicId: string
  readonly isInternal: boolean
  /** Sorted by partition number. */
  readonly partitions: readonly PartitionDescription[]
  readonly authorizedOperations: readonly AclOperation[] | undefined
}

export interface DescribeTopicsOptions extends AdminOptions {
  readonly includeAuthorizedOperations?: boolean
  /** The largest number of partitions in one response, 2000. */
  readonly partitionSizeLimitPerResponse?: number
}

const DESCRIBE_TOPIC_PARTITIONS = {
  request: protocol.DescribeTopicPartitionsRequest,
  response: protocol.DescribeTopicPartitionsResponse,
}
const METADATA = { request: protocol.MetadataRequest, response: protocol.MetadataResponse }
/** Versions 10 and 11 of Metadata have the field, but brokers do not read it. */
const BY_ID_VERSION = 12

/**
 * Describes topics by name or id. For names, DescribeTopicPartitions is used if the broker supports
 * it: it returns pages, and the eligible leader replicas.
 */
export async function describeTopics(
  context: AdminContext,
  topics: TopicSelection,
  options: DescribeTopicsOptions,
): Promise<Outcomes<TopicDescription>> {
  if ('topicIds' in topics) return await byMetadata(context, topics, options)
  return await context.attempt('describeTopics', options, async () => {
    const connection = await context.anyNode()
    if (connection.versionFor(protocol.DescribeTopicPartitionsRequest) === undefined)
      return await byMetadata(context, topics, options)
    return await byPages(context, topics, options)
  })
}

async function byPages(
  context: AdminContext,
  names: readonly string[],
  options: DescribeTopicsOptions,
): Promise<Outcomes<TopicDescription>> {
  const outcomes = new Outcomes<TopicDescription>(names.map((name) => [name, notFound(name)]))
  const partial = new Map<string, PartitionDescription[]>()
  let open = [...new Set(names)].sort()
  let cursor: { readonly topicName: string; readonly partitionIndex: number } | null = null
  while (open.length > 0) {
    const response: protocol.DescribeTopicPartitionsResponse = await context.atAnyNode(
      DESCRIBE_TOPIC_PARTITIONS,
      {
        topics: open.map((name) => ({ name })),
        responsePartitionLimit: options.partitionSizeLimitPerResponse ?? 2000,
        cursor,
      },
      options,
    )
    for (const topic of response.topics) {
      if (topic.name === null) continue
      if (topic.errorCode !== 0) {
        outcomes.set(topic.name, new KafkaClientError(topic.errorCode))
        continue
      }
      const partitions = [
        ...(partial.get(topic.name) ?? []),
        ...topic.partitions.map((partition) => described(partition, partition)),
      ]
      partial.set(topic.name, partitions)
      outcomes.set(topic.name, description({ ...topic, name: topic.name }, partitions, options))
    }
    cursor = response.nextCursor
    const next = cursor?.topicName
    open = next === undefined ? [] : open.filter((name) => name >= next)
  }
  return outcomes
}

async function byMetadata(
  context: AdminContext,
  topics: TopicSelection,
  options: DescribeTopicsOptions,
): Promise<Outcomes<TopicDescription>> {
  const byId = 'topicIds' in topics
  const keys = byId ? topics.topicIds : topics
  const response = await context.atAnyNode(
    METADATA,
    (connection) => {
      if (byId && (connection.versionFor(METADATA.request) ?? Infinity) < BY_ID_VERSION)
        throw unsupported('describeTopics with topicIds', '3.1')
      return {
        topics: keys.map((key) => (byId ? { name: null, topicId: key } : { name: key })),
        allowAutoTopicCreation: false,
        includeTopicAuthorizedOperations: options.includeAuthorizedOperations ?? false,
      }
    },
    options,
    (result) => ({ errorCode: result.errorCode }),
  )
  const outcomes = new Outcomes<TopicDescription>()
  for (const key of keys) {
    const topic = response.topics.find(
      (candidate) => (byId ? candidate.topicId : candidate.name) === key,
    )
    if (topic === undefined)
      outcomes.set(key, byId ? new KafkaClientError(errors.UNKNOWN_TOPIC_ID.code) : notFound(key))
    else if (topic.errorCode !== 0) outcomes.set(key, new KafkaClientError(topic.errorCode))
    else {
      const partitions = topic.partitions.map((partition) => described(partition, undefined))
      outcomes.set(key, description({ ...topic, name: topic.name ?? '' }, partitions, options))
    }
  }
  return outcomes
}

type MetadataPartition = protocol.MetadataResponse['topics'][number]['partitions'][number]
type Elr = Pick<
  protocol.DescribeTopicPartitionsResponse['topics'][number]['partitions'][number],
  'eligibleLeaderReplicas' | 'lastKnownElr'
>

function described(
  partition: Omit<MetadataPartition, 'errorCode'>,
  elr: Elr | undefined,
): PartitionDescription {
  return {
    partition: partition.partitionIndex,
    leaderId: partition.leaderId,
    leaderEpoch: partition.leaderEpoch,
    replicas: partition.replicaNodes,
    isr: partition.isrNodes,
    offlineReplicas: partition.offlineReplicas,
    eligibleLeaderReplicas: elr === undefined ? undefined : (elr.eligibleLeaderReplicas ?? []),
    lastKnownElr: elr === undefined ? undefined : (elr.lastKnownElr ?? []),
  }
}

function description(
  topic: {
    readonly name: string
    readonly topicId: string
    readonly isInternal: boolean
    readonly topicAuthorizedOperations: number
  },
  partitions: readonly PartitionDescription[],
  options: DescribeTopicsOptions,
): TopicDescription {
  return {
    name: topic.name,
    topicId: topic.topicId,
    isInternal: topic.isInternal,
    partitions: partitions.toSorted((a, b) => a.partition - b.partition),
    authorizedOperations:
      options.includeAuthorizedOperations === true
        ? authorizedOperations(topic.topicAuthorizedOperations)
        : undefined,
  }
}

function notFound(name: string): KafkaClientError {
  return new KafkaClientError(errors.UNKNOWN_TOPIC_OR_PARTITION.code, `Topic ${name} not found.`)
}
