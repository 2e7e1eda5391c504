import type { AssignorName } from '@samsa/client'
import type { ClientOverrides } from '@samsa/client/toolkit'
import { PartitionAssigners } from './assigners.ts'
import type { PartitionAssigner } from './assigners.ts'
import type {
  ConsumerConfig,
  ConsumerRunConfig,
  EachBatchHandler,
  EachMessageHandler,
} from './types.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenBoolean, givenNumber, givenText, isAbsent, shown } from '../given-values.ts'
import type { RetryOptions } from '../retry.ts'

/**
 * How long a handler may run without calling `heartbeat()`, unless `sessionTimeout` or
 * `rebalanceTimeout` is longer.
 */
const LONGEST_HANDLER_MS = 300_000
/** The wait of a fetch soon after messages, and by default. */
const SHORT_FETCH_MS = 500
/** A timer refreshes the metadata, so an age of 0 would keep the broker busy. */
const LEAST_METADATA_AGE_MS = 100

/** The validated configuration of a consumer, with the defaults of kafkajs. */
export interface ConsumerSettings {
  readonly groupId: string
  /** For handlers and restarts. */
  readonly retry: RetryOptions
  /** For requests. It only has the options that the program has set. */
  readonly requestRetry: RetryOptions
  readonly assigners: readonly PartitionAssigner[]
  /** The assignors of Java and librdkafka that the member offers after its assigners. */
  readonly fallbackAssignors: readonly AssignorName[]
  readonly maxInFlightRequests: number | undefined
  readonly sessionTimeoutMs: number
  readonly rebalanceTimeoutMs: number | undefined
  readonly heartbeatIntervalMs: number
  readonly maxBytesPerPartition: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxWaitMs: number
  readonly isMaxWaitGiven: boolean
  readonly metadataMaxAgeMs: number
  readonly allowAutoTopicCreation: boolean
  readonly readUncommitted: boolean
  readonly rackId: string
}

export function consumerSettings(
  config: Partial<ConsumerConfig>,
  retry: RetryOptions,
): ConsumerSettings {
  const groupId = givenText('groupId', config.groupId)
  if (groupId === undefined)
    throw new KafkaJSNonRetriableError('Consumer groupId must be a non-empty string.')
  const heartbeatIntervalMs = givenNumber('heartbeatInterval', config.heartbeatInterval) ?? 3000
  const sessionTimeoutMs = givenNumber('sessionTimeout', config.sessionTimeout) ?? 30_000
  if (heartbeatIntervalMs >= sessionTimeoutMs) {
    throw new KafkaJSNonRetriableError(
      `Consumer heartbeatInterval (${heartbeatIntervalMs}) must be lower than sessionTimeout (${sessionTimeoutMs}). It is recommended to set heartbeatInterval to approximately a third of the sessionTimeout.`,
    )
  }
  const assigners: unknown = config.partitionAssigners ?? [PartitionAssigners.roundRobin]
  const areFunctions =
    Array.isArray(assigners) &&
    assigners.length > 0 &&
    !assigners.some((assigner) => typeof assigner !== 'function')
  if (!areFunctions)
    throw new KafkaJSNonRetriableError(
      `Invalid partitionAssigners ${shown(assigners)}: it must be an array of functions, such as PartitionAssigners.roundRobin`,
    )
  const maxWaitMs = givenNumber('maxWaitTimeInMs', config.maxWaitTimeInMs)
  return {
    groupId,
    // As in kafkajs, the `retries` of the Kafka only count if the consumer has a `retry`.
    retry: isAbsent(config.retry) ? { ...retry, retries: 5 } : retry,
    requestRetry: retry,
    assigners,
    fallbackAssignors: fallbackAssignors(config),
    maxInFlightRequests:
      givenNumber('maxInFlightRequests', config.maxInFlightRequests) || undefined,
    sessionTimeoutMs,
    rebalanceTimeoutMs: givenNumber('rebalanceTimeout', config.rebalanceTimeout),
    heartbeatIntervalMs,
    maxBytesPerPartition:
      givenNumber('maxBytesPerPartition', config.maxBytesPerPartition) ?? 1_048_576,
    minBytes: givenNumber('minBytes', config.minBytes) ?? 1,
    maxBytes: givenNumber('maxBytes', config.maxBytes) ?? 10_485_760,
    maxWaitMs: maxWaitMs ?? 5000,
    isMaxWaitGiven: maxWaitMs !== undefined,
    metadataMaxAgeMs: Math.max(
      givenNumber('metadataMaxAge', config.metadataMaxAge) ?? 300_000,
      LEAST_METADATA_AGE_MS,
    ),
    allowAutoTopicCreation: givenBoolean(config.allowAutoTopicCreation, true),
    readUncommitted: givenBoolean(config.readUncommitted, false),
    rackId: givenText('rackId', config.rackId) ?? '',
  }
}

/** No other client knows the name of kafkajs's assigner, and a group needs one that all know. */
function fallbackAssignors({ partitionAssigners }: Partial<ConsumerConfig>): AssignorName[] {
  if (isAbsent(partitionAssigners)) return ['roundrobin', 'range', 'cooperative-sticky']
  return partitionAssigners.includes(PartitionAssigners.roundRobin) ? ['roundrobin'] : []
}

export function nativeOverrides(settings: ConsumerSettings): ClientOverrides {
  return {
    maxInFlight: settings.maxInFlightRequests,
    rebalanceTimeoutMs: settings.rebalanceTimeoutMs,
    // Unlike in kafkajs, a fetch is in flight while a handler runs, and its seek or retry has to
    // wait for the response. A shorter wait only changes the batches if there is a `minBytes`.
    fetchWaitMs(quietMs) {
      if (settings.minBytes > 1) return Infinity
      return settings.isMaxWaitGiven ? Math.max(quietMs, SHORT_FETCH_MS) : SHORT_FETCH_MS
    },
  }
}

/** The configuration of the native consumer, without the keys that depend on the subscription. */
export function nativeConfig(settings: ConsumerSettings) {
  return {
    groupId: settings.groupId,
    enableAutoCommit: false,
    sessionTimeoutMs: settings.sessionTimeoutMs,
    heartbeatIntervalMs: settings.heartbeatIntervalMs,
    maxPollIntervalMs: Math.max(
      settings.rebalanceTimeoutMs ?? 0,
      settings.sessionTimeoutMs,
      LONGEST_HANDLER_MS,
    ),
    // As in kafkajs, only the fetch limits a batch.
    maxPollRecords: 2 ** 31 - 1,
    maxPartitionFetchBytes: settings.maxBytesPerPartition,
    fetchMinBytes: settings.minBytes,
    fetchMaxBytes: settings.maxBytes,
    fetchMaxWaitMs: settings.maxWaitMs,
    isolationLevel: settings.readUncommitted ? 'read_uncommitted' : 'read_committed',
    allowAutoCreateTopics: settings.allowAutoTopicCreation,
    ...(settings.rackId === '' ? {} : { clientRack: settings.rackId }),
    metadataMaxAgeMs: settings.metadataMaxAgeMs,
  } as const
}

/** The validated configuration of `run`. */
export interface RunSettings {
  readonly autoCommit: boolean
  readonly autoCommitInterval: number | undefined
  readonly autoCommitThreshold: number | undefined
  readonly eachBatchAutoResolve: boolean
  readonly concurrency: number
  readonly eachBatch: EachBatchHandler | undefined
  readonly eachMessage: EachMessageHandler | undefined
}

export function runSettings(config: ConsumerRunConfig): RunSettings {
  const handler = <T>(name: string, given: T | null | undefined): T | undefined => {
    if (given === undefined || given === null || typeof given === 'function')
      return given ?? undefined
    throw new KafkaJSNonRetriableError(`Invalid ${name} ${shown(given)}: it must be a function`)
  }
  return {
    autoCommit: givenBoolean(config.autoCommit, true),
    autoCommitInterval: givenNumber('autoCommitInterval', config.autoCommitInterval),
    autoCommitThreshold: givenNumber('autoCommitThreshold', config.autoCommitThreshold),
    eachBatchAutoResolve: givenBoolean(config.eachBatchAutoResolve, true),
    concurrency:
      givenNumber('partitionsConsumedConcurrently', config.partitionsConsumedConcurrently) ?? 1,
    eachBatch: handler('eachBatch', config.eachBatch),
    // If both handlers are set, this one is called.
    eachMessage: handler('eachMessage', config.eachMessage),
  }
}
