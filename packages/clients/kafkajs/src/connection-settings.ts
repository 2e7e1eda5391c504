import { KafkaJSNonRetriableError } from './errors/errors.ts'
import { givenBoolean, givenNumber, givenText, shown } from './given-values.ts'
import { defaultSocketFactory } from './internals/socket-factory.ts'
import type { Logger, logCreator, logLevel } from './logger.ts'
import { NO_TIMEOUT_MS } from './retry.ts'
import type { RetryOptions } from './retry.ts'
import type { ISocketFactory, Mechanism, SASLOptions, SslOptions } from './security-types.ts'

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

/** The validated options of a `Kafka` that concern its connections. */
export type ConnectionSettings = ReturnType<typeof connectionSettings>

const REQUEST_TIMEOUT_MS = 30_000
const CONNECTION_TIMEOUT_MS = 1000
const LONGEST_CONNECTION_TIMEOUT_MS = 30_000

export function connectionSettings(config: KafkaConfig, logger: Logger) {
  // As in kafkajs, false, null and '' count as missing.
  const socketFactory = config.socketFactory || defaultSocketFactory
  if (typeof socketFactory !== 'function')
    throw new KafkaJSNonRetriableError(
      `Invalid socketFactory ${shown(socketFactory)}: it must be a function that returns a socket`,
    )
  const connectMs = givenNumber('connectionTimeout', config.connectionTimeout) || undefined
  const connectTimeoutMs = connectMs ?? CONNECTION_TIMEOUT_MS
  const authenticationMs = givenNumber('authenticationTimeout', config.authenticationTimeout)
  return {
    brokers: config.brokers,
    ssl: (typeof config.ssl === 'object' && config.ssl) || Boolean(config.ssl),
    sasl: config.sasl || undefined,
    socketFactory: socketFactory === defaultSocketFactory ? undefined : socketFactory,
    clientId: givenText('clientId', config.clientId) ?? 'kafkajs',
    requestTimeoutMs: parseRequestTimeout(config, logger),
    connectTimeoutMs,
    // Only the default grows with each failure, because it is too short for a distant cluster.
    connectTimeoutMaxMs: connectMs ?? LONGEST_CONNECTION_TIMEOUT_MS,
    // kafkajs waits this long for a connection that authenticates.
    authenticationTimeoutMs:
      authenticationMs === undefined ? undefined : 2 * connectTimeoutMs + authenticationMs,
    reauthenticationThresholdMs: givenNumber(
      'reauthenticationThreshold',
      config.reauthenticationThreshold,
    ),
  }
}

function parseRequestTimeout(config: KafkaConfig, logger: Logger): number {
  if (!givenBoolean(config.enforceRequestTimeout, true)) return NO_TIMEOUT_MS
  // kafkajs runs with the result of `parseInt` for an empty setting.
  if (Number.isNaN(config.requestTimeout)) {
    logger.warn(`requestTimeout is NaN; using ${REQUEST_TIMEOUT_MS} ms`)
    return REQUEST_TIMEOUT_MS
  }
  const timeoutMs = givenNumber('requestTimeout', config.requestTimeout) || REQUEST_TIMEOUT_MS
  return Math.min(Math.ceil(timeoutMs), NO_TIMEOUT_MS)
}
