import type { KafkaConfig, ProducerConfig } from '@samsa/client'
import type { TopicMap, TopicSerdes } from '@samsa/serde'
import { givenSettings } from './listener-options.ts'
import type { ListenerDefaults } from './listener-options.ts'
import type { ReplyHeaderNames } from './replies.ts'
import type { DeclaredTopic } from './topic-setup.ts'

/**
 * `console`, Pino, Winston and Nest's Logger all fit. Lines never contain the keys or values of
 * records, unless the message of an error does.
 */
export interface ApplicationLogger {
  /** Receives problems that may pass by themselves, such as a broker that cannot be reached. */
  warn(message: string): void
  /** Receives failures that need attention, such as a listener that has failed. */
  error(message: string): void
}

export interface ApplicationOptions<Topics extends TopicMap = TopicMap> {
  /** The cluster and the credentials, as for `new Kafka()` of `@samsa/client`. */
  readonly client: KafkaConfig
  /** The group of listeners that do not name their own. */
  readonly groupId?: string | undefined
  /** Options for all listeners. Those of a listener replace them. */
  readonly listeners?: ListenerDefaults | undefined
  /**
   * Settings of the template's producers. The serializers apply to topics without a schema; the
   * defaults are `string` for keys and `json` for values.
   */
  readonly producer?: ProducerConfig<never, never> | undefined
  /**
   * The schemas of topics: `new TopicSerdes(registry, topics)` of `@samsa/serde`. They give the
   * template and the listeners their types.
   */
  readonly schemas?: TopicSerdes<Topics> | undefined
  /**
   * Topics that `start` creates. Existing topics get missing partitions and the declared configs.
   */
  readonly topics?: readonly DeclaredTopic[] | undefined
  /**
   * Whether missing retry topics, dead letter topics and the reply topic are created; true by
   * default.
   */
  readonly createTopics?: boolean | undefined
  /**
   * Allows transactions. The producers are named prefix + 0, 1, …. Each instance of a service needs
   * its own prefix, and should keep it when it restarts.
   */
  readonly transactionalIdPrefix?: string | undefined
  /**
   * How many calls of `template.transaction` may be open at once; 100 by default. Further ones wait
   * for up to `max.block.ms`. The transactions of listeners do not count.
   */
  readonly maxOpenTransactions?: number | undefined
  /** The topic on which `template.request` receives replies. Instances may share it. */
  readonly replyTopic?: string | undefined
  /** Other names for the headers of requests and replies, for the template and all listeners. */
  readonly replyHeaders?: ReplyHeaderNames | undefined
  /** How long `start` waits for a cluster or a token provider that is away; 300000 by default. */
  readonly startTimeoutMs?: number | undefined
  /** How long `close` waits for running handlers, and then for unsent records; 10000 by default. */
  readonly shutdownTimeoutMs?: number | undefined
  /** `console` by default. */
  readonly logger?: ApplicationLogger | undefined
}

export const applicationOptionNames: readonly (keyof ApplicationOptions)[] = [
  'client',
  'groupId',
  'listeners',
  'producer',
  'schemas',
  'topics',
  'createTopics',
  'transactionalIdPrefix',
  'maxOpenTransactions',
  'replyTopic',
  'replyHeaders',
  'startTimeoutMs',
  'shutdownTimeoutMs',
  'logger',
]

/** The settings for which the application has defaults of its own, and where they belong. */
const OWN_SETTINGS = {
  producer: ['keySerializer', 'valueSerializer'],
  'listeners.consumer': [
    'keyDeserializer',
    'valueDeserializer',
    'autoOffsetReset',
    'isolationLevel',
  ],
}

/** A client accepts the settings of its producers and consumers too. Throws a TypeError. */
export function checkClientSettings(client: KafkaConfig): void {
  const given = givenSettings(client)
  for (const [option, names] of Object.entries(OWN_SETTINGS)) {
    const name = names.find((candidate) => candidate in given)
    if (name !== undefined)
      throw new TypeError(`${name} has no effect in the option client: set it in ${option}`)
  }
}
