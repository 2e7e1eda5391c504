import { KafkaClientError } from '@samsa/client'
import { checkNames, checkNewTopics, mustBeText, newTopic } from './checks.ts'
import { awaitLeaders, timeoutOf } from './lookups.ts'
import type { ITopicConfig, ITopicMetadata, ITopicPartitionConfig } from './types.ts'
import {
  KafkaJSAggregateError,
  KafkaJSCreateTopicError,
  KafkaJSNonRetriableError,
  KafkaJSProtocolError,
} from '../errors/errors.ts'
import { givenBoolean, givenNumber, isAbsent } from '../given-values.ts'
import { protocolError } from '../errors/protocol-messages.ts'
import { translate } from '../errors/translation.ts'
import type { AdminContext } from './context.ts'

export async function listTopics({ ask }: AdminContext): Promise<string[]> {
  return await ask(async (admin) =>
    (await admin.listTopics({ includeInternal: true })).map(({ name }) => name),
  )
}

export async function createTopics(
  { ask }: AdminContext,
  {
    topics,
    validateOnly = false,
    waitForLeaders,
    timeout,
  }: {
    readonly validateOnly?: boolean
    readonly waitForLeaders?: boolean
    readonly timeout?: number
    readonly topics: readonly ITopicConfig[]
  },
): Promise<boolean> {
  checkNewTopics(topics)
  const outcomes = await ask(
    async (admin) =>
      await admin.createTopics(topics.map(newTopic), { validateOnly, ...timeoutOf(timeout) }),
  )
  const failures = [...outcomes.errors()].map(([topic, error]) =>
    error instanceof KafkaClientError
      ? new KafkaJSCreateTopicError(protocolError(error), topic)
      : translate(error),
  )
  if (failures.length === 0) {
    const names = topics.map(({ topic }) => topic)
    if (givenBoolean(waitForLeaders, true) && !validateOnly)
      await ask(async (admin) => await awaitLeaders(admin, names, givenNumber('timeout', timeout)))
    return true
  }
  if (
    failures.every(
      (error) => error instanceof KafkaJSProtocolError && error.type === 'TOPIC_ALREADY_EXISTS',
    )
  )
    return false
  throw new KafkaJSAggregateError('Topic creation errors', failures)
}

export async function deleteTopics(
  { ask }: AdminContext,
  { topics, timeout }: { readonly topics: readonly string[]; readonly timeout?: number },
): Promise<void> {
  if (!Array.isArray(topics))
    throw new KafkaJSNonRetriableError(`Invalid topics array ${String(topics)}`)
  if (topics.some((topic) => typeof topic !== 'string')) {
    throw new KafkaJSNonRetriableError('Invalid topics array, the names must be a valid string')
  }
  await ask(async (admin) => (await admin.deleteTopics(topics, timeoutOf(timeout))).all())
}

export async function createPartitions(
  { ask }: AdminContext,
  {
    topicPartitions,
    validateOnly = false,
    timeout,
  }: {
    readonly validateOnly?: boolean
    readonly timeout?: number
    readonly topicPartitions: readonly ITopicPartitionConfig[]
  },
): Promise<boolean> {
  if (!Array.isArray(topicPartitions))
    throw new KafkaJSNonRetriableError(`Invalid topic partitions array ${String(topicPartitions)}`)
  if (topicPartitions.length === 0)
    throw new KafkaJSNonRetriableError('Empty topic partitions array')
  checkNames(topicPartitions, 'topic partitions')
  const changes = Object.fromEntries(
    topicPartitions.map(({ topic, count, assignments }) => [
      topic,
      {
        total: givenNumber(`count of topic "${topic}"`, count) ?? 0,
        ...(isAbsent(assignments) ? {} : { assignments }),
      },
    ]),
  )
  await ask(async (admin) =>
    (await admin.createPartitions(changes, { validateOnly, ...timeoutOf(timeout) })).all(),
  )
  return true
}

export async function fetchTopicMetadata(
  { ask }: AdminContext,
  { topics = [] }: { readonly topics?: readonly string[] } = {},
): Promise<{ readonly topics: ITopicMetadata[] }> {
  const requested = topics ?? []
  for (const topic of requested) mustBeText(topic, 'topic')
  return await ask(async (admin) => {
    const names =
      requested.length > 0
        ? requested
        : (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
    const described = (await admin.describeTopics(names)).all()
    return {
      topics: [...described.values()].map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partition, leaderId, replicas, isr, offlineReplicas }) => ({
          partitionErrorCode: 0,
          partitionId: partition,
          leader: leaderId,
          replicas: [...replicas],
          isr: [...isr],
          offlineReplicas: [...offlineReplicas],
        })),
      })),
    }
  })
}

export async function describeCluster({ ask }: AdminContext) {
  const { nodes, controller, clusterId } = await ask(async (admin) => await admin.describeCluster())
  return {
    brokers: nodes.map(({ id, host, port }) => ({ nodeId: id, host, port })),
    controller: controller?.id ?? null,
    clusterId: clusterId ?? '',
  }
}
