import { Kafka as NativeKafka } from '@samsa/client'
import { messageOf } from '@samsa/stdx'
import { createAdmin } from './admin/admin.ts'
import type { Admin, AdminConfig } from './admin/types.ts'
import type { ClientEnvironment } from './client-environment.ts'
import { CommitMarks } from './consumer/commit-marks.ts'
import { createConsumer } from './consumer/consumer.ts'
import type { Consumer, ConsumerConfig } from './consumer/types.ts'
import {
  KafkaJSConnectionError,
  KafkaJSNonRetriableError,
  KafkaJSNotImplemented,
} from './errors/errors.ts'
import { givenBoolean, givenNumber, givenText, shown } from './given-values.ts'
import { instrumentedConsumer, instrumentedProducer } from './instrumented/index.cjs'
import { defaultSocketFactory } from './internals/socket-factory.ts'
import { createLogger } from './logger.ts'
import type { Logger, logCreator, logLevel } from './logger.ts'
import { createProducer } from './producer/producer.ts'
import type { Producer, ProducerConfig } from './producer/types.ts'
import { retryOptions } from './retry.ts'
import type { RetryOptions } from './retry.ts'
import { nativeSasl } from './sasl.ts'
import type { ISocketFactory, Mechanism, SASLOptions, SslOptions } from './security-types.ts'
import { listeningWorld } from './world.ts'

export type BrokersFunction = () => string[] | Promise<string[]>

export interface KafkaConfig {
  brokers: string[] | BrokersFunction
  /** `true`, or options of Node's `tls.connect`. */
  ssl?: SslOptions
  /** A built-in mechanism with its credentials, or a custom one. */
  sasl?: SASLOptions | Mechanism
  clientId?: string
  connectionTimeout?: number
  authenticationTimeout?: number
  reauthenticationThreshold?: number
  requestTimeout?: number
  enforceRequestTimeout?: boolean
  retry?: RetryOptions
  socketFactory?: ISocketFactory
  logLevel?: logLevel
  logCreator?: logCreator
}

const REQUEST_TIMEOUT_MS = 30_000
const CONNECTION_TIMEOUT_MS = 1000
const NO_TIMEOUT_MS = 0x7fffffff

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
      createConsumer(
        environment,
        given ?? {},
        retryOptions(own.retry, given?.retry ?? { retries: 5 }),
      )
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
  const { ssl, sasl, socketFactory, clientId } = config
  if (isGiven(socketFactory) && socketFactory !== defaultSocketFactory)
    throw new KafkaJSNotImplemented(
      'socketFactory is not supported: the client creates its own sockets',
    )
  // Authentication has the timeout of a request, and is repeated after 85 to 95 % of its session.
  givenNumber('authenticationTimeout', config.authenticationTimeout)
  givenNumber('reauthenticationThreshold', config.reauthenticationThreshold)
  // kafkajs runs with the result of `parseInt` for an empty setting.
  const isUnset = Number.isNaN(config.requestTimeout)
  if (isUnset) logger.warn(`requestTimeout is NaN; using ${REQUEST_TIMEOUT_MS} ms`)
  const isEnforced = givenBoolean(config.enforceRequestTimeout, true)
  const requestTimeoutMs = isEnforced
    ? givenNumber('requestTimeout', isUnset ? undefined : config.requestTimeout) ||
      REQUEST_TIMEOUT_MS
    : NO_TIMEOUT_MS
  const connectionTimeoutMs =
    givenNumber('connectionTimeout', config.connectionTimeout) || CONNECTION_TIMEOUT_MS
  const name = givenText('clientId', clientId) ?? 'kafkajs'
  return {
    logger,
    saslMechanism: sasl?.mechanism,
    marks: new CommitMarks(),
    clientId: name,
    cluster: { brokerPool: { metadata: { clusterId: undefined } } },
    requestTimeoutMs,
    retry: retryOptions(config.retry),
    native: async (listener) =>
      new NativeKafka({
        bootstrapServers: await resolveBrokers(config.brokers),
        world: listeningWorld(listener),
        ssl: typeof ssl === 'object' && isGiven(ssl) ? ssl : isGiven(ssl),
        sasl: sasl ? nativeSasl(sasl, logger) : undefined,
        clientId: name,
        requestTimeoutMs,
        socketConnectionSetupTimeoutMs: connectionTimeoutMs,
      }),
  }
}

/** As in kafkajs, false, null and '' count as missing. */
function isGiven(value: unknown): boolean {
  return Boolean(value)
}

async function resolveBrokers(brokers: KafkaConfig['brokers']): Promise<string[]> {
  const list: unknown = typeof brokers === 'function' ? await callBrokersFunction(brokers) : brokers
  if (list === undefined || list === null || list === '')
    throw new KafkaJSNonRetriableError('Failed to connect: brokers should not be null')
  if (!Array.isArray(list))
    throw new KafkaJSNonRetriableError(
      `Failed to connect: brokers should be an array such as ['localhost:9092'], not ${shown(list)}`,
    )
  if (list.length === 0)
    throw new KafkaJSNonRetriableError('Failed to connect: brokers array is empty')
  return list.map((broker: unknown, index) => {
    if (typeof broker === 'string' && broker !== '') return broker
    throw new KafkaJSNonRetriableError(
      `Failed to connect: broker at index ${index} is invalid "${typeof broker}"`,
    )
  })
}

async function callBrokersFunction(brokers: BrokersFunction): Promise<unknown> {
  try {
    return await brokers()
  } catch (error) {
    const reason = messageOf(error)
    const wrapped = new KafkaJSConnectionError(
      `Failed to connect: "config.brokers" threw: ${reason}`,
    )
    wrapped.stack = `${wrapped.name}\n  Caused by: ${error instanceof Error ? error.stack : reason}`
    throw wrapped
  }
}
