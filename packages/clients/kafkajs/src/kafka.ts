import { createAdmin } from './admin/admin.ts'
import type { Admin, AdminConfig } from './admin/types.ts'
import type { ClientEnvironment } from './client-environment.ts'
import { connectionSettings } from './connection-settings.ts'
import type { KafkaConfig } from './connection-settings.ts'
import { CommitMarks } from './consumer/commit-marks.ts'
import { createConsumer } from './consumer/consumer.ts'
import type { Consumer, ConsumerConfig } from './consumer/types.ts'
import { KafkaJSNonRetriableError } from './errors/errors.ts'
import { shown } from './given-values.ts'
import { instrumentedConsumer, instrumentedProducer } from './instrumented/index.cjs'
import { createLogger } from './logger.ts'
import type { Logger } from './logger.ts'
import { createCluster } from './native-cluster.ts'
import { createProducer } from './producer/producer.ts'
import type { Producer, ProducerConfig } from './producer/types.ts'
import { retryOptions } from './retry.ts'

interface Shared {
  readonly config: KafkaConfig
  readonly environment: ClientEnvironment
}

const shared = Symbol('what the clients of a Kafka share')

/**
 * The class Kafka of kafkajs, based on `@samsa/client`. It does not connect until one of its
 * clients does.
 */
export class Kafka {
  /**
   * This is not a private field, because programs wrap a Kafka in a Proxy or inherit from one with
   * Object.create.
   *
   * @internal
   */
  private readonly [shared]: Shared

  constructor(config: KafkaConfig) {
    const given: unknown = config
    if (typeof given !== 'object' || given === null)
      throw new KafkaJSNonRetriableError(
        `Invalid configuration ${shown(given)}: new Kafka() expects { brokers }`,
      )
    this[shared] = { config, environment: createEnvironment(config) }
  }

  /** Creates a producer with its own connections. Call its `connect` before the first `send`. */
  producer(config?: ProducerConfig): Producer {
    const { environment, config: own } = this[shared]
    const create = () =>
      createProducer(environment, config ?? {}, retryOptions(own.retry, config?.retry))
    return instrumentedProducer({ cluster: environment.cluster, create })
  }

  /**
   * Creates a member of the group `config.groupId`, which joins when `run` is called. Throws a
   * {@link KafkaJSNonRetriableError} for an invalid configuration.
   */
  consumer(config: ConsumerConfig): Consumer {
    const { environment, config: own } = this[shared]
    const given: Partial<ConsumerConfig> | undefined | null = config
    const create = () =>
      createConsumer(environment, given ?? {}, retryOptions(own.retry, given?.retry))
    return instrumentedConsumer({ cluster: environment.cluster, create })
  }

  /** Creates an admin with its own connections. `config.retry` overrides that of this `Kafka`. */
  admin(config?: AdminConfig): Admin {
    const { environment, config: own } = this[shared]
    return createAdmin(environment, retryOptions(own.retry, config?.retry))
  }

  /** The root logger. Its `setLogLevel` also applies to the clients. */
  logger(): Logger {
    return this[shared].environment.logger
  }
}

export function createEnvironment(
  config: KafkaConfig,
  logger = createLogger(config.logLevel ?? undefined, config.logCreator ?? undefined),
): ClientEnvironment {
  const settings = connectionSettings(config, logger)
  return {
    logger,
    saslMechanism: config.sasl?.mechanism,
    hasSaslProvider: ['oauthBearerProvider', 'authenticationProvider'].some(
      (name) => name in { ...config.sasl },
    ),
    marks: new CommitMarks(),
    clientId: settings.clientId,
    cluster: { brokerPool: { metadata: { clusterId: undefined } } },
    requestTimeoutMs: settings.requestTimeoutMs,
    retry: retryOptions(config.retry),
    createCluster: async (needs) => await createCluster(settings, logger, needs),
  }
}
