import { Admin, configResourceKey, KafkaClientError } from '@samsa/client'
import type { Cluster, NewTopic, TopicMetadata } from '@samsa/client'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { SetupError } from '../setup-error.ts'

type Layout = Omit<NewTopic, 'name'>

const isMissing = (error: unknown): boolean =>
  KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')

/** Brokers learn of a new topic one by one. */
const UNTIL_KNOWN: RetryPolicy = { isRetriable: isMissing, timeoutMs: 30_000 }

/** Undefined if the topic does not exist. The result may come from the cluster's cache. */
export function findTopic(cluster: Cluster, name: string): Promise<TopicMetadata | undefined> {
  return cluster
    .topic(name)
    .catch((error: unknown) => (isMissing(error) ? undefined : Promise.reject(error)))
}

/**
 * Creates a topic that a service needs. It is no error if the topic exists, because another
 * instance may have been quicker. Throws the cluster's rejection, or what `explain` makes of it.
 */
export async function createMissingTopic(
  admin: { createTopics(topics: NewTopic[]): Promise<ReadonlyMap<string, unknown>> },
  topic: NewTopic,
  explain = (rejection: Error) => rejection,
): Promise<void> {
  const result = (await admin.createTopics([topic])).get(topic.name)
  if (result instanceof Error && !KafkaClientError.is(result, 'TOPIC_ALREADY_EXISTS'))
    throw explain(result)
}

/**
 * Like `createMissingTopic`, but looks for the topic first, so that an existing one needs no
 * permission to create it. Resolves when a broker knows the topic.
 */
export async function ensureTopic(
  cluster: Cluster,
  name: string,
  layout: () => Layout | Promise<Layout>,
  explain?: (rejection: Error) => Error,
): Promise<TopicMetadata> {
  cluster.forget(name)
  const existing = await findTopic(cluster, name)
  if (existing !== undefined) return existing
  await createMissingTopic(new Admin(cluster), { ...(await layout()), name }, explain)
  return await retry(cluster.world, UNTIL_KNOWN, () => cluster.topic(name))
}

/**
 * Throws a SetupError unless the topic has these values. With `ifReadable`, the check is skipped if
 * the cluster does not show them, as for a user without DescribeConfigs.
 */
export async function requireTopicConfigs(
  cluster: Cluster,
  name: string,
  required: Readonly<Record<string, string>>,
  { ifReadable = false } = {},
): Promise<void> {
  const resource = { type: 'TOPIC', name } as const
  const configNames = Object.keys(required)
  await retry(cluster.world, UNTIL_KNOWN, async () => {
    const outcomes = await new Admin(cluster).describeConfigs([resource], { configNames })
    const configs = outcomes.get(configResourceKey(resource))
    if (configs instanceof Error) {
      if (ifReadable && !isMissing(configs)) return
      throw configs
    }
    for (const [key, value] of Object.entries(required)) {
      const actual = configs?.find((config) => config.name === key)?.value?.trim()
      if (actual !== value)
        throw new SetupError(
          `The topic ${name} has ${key}=${actual}, but must have ${key}=${value} to keep its state. ` +
            `Change it: kafka-configs --alter --topic ${name} --add-config ${key}=${value}`,
        )
    }
  })
}
