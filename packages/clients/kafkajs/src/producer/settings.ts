import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenBoolean, givenNumber, givenText, shown } from '../given-values.ts'
import type { ProducerConfig } from './types.ts'
import type { RetryOptions } from '../retry.ts'

/** The validated configuration of a producer. */
export interface ProducerSettings {
  readonly retry: RetryOptions
  readonly isIdempotent: boolean
  readonly allowAutoTopicCreation: boolean
  readonly transactionalId: string | undefined
  readonly transactionTimeoutMs: number | undefined
  readonly metadataMaxAgeMs: number
  readonly maxInFlightRequests: number | undefined
}

export function producerSettings(config: ProducerConfig, retry: RetryOptions): ProducerSettings {
  const createPartitioner: unknown = config.createPartitioner ?? undefined
  if (createPartitioner !== undefined && typeof createPartitioner !== 'function')
    throw new KafkaJSNonRetriableError(
      `Invalid createPartitioner ${shown(createPartitioner)}: it must be a function that returns a partitioner`,
    )
  const isIdempotent = givenBoolean(config.idempotent, false)
  const forbidsRetries = isIdempotent && retry.retries !== undefined && retry.retries < 1
  if (forbidsRetries)
    throw new KafkaJSNonRetriableError(
      'Idempotent producer must allow retries to protect against transient errors',
    )
  return {
    retry,
    isIdempotent,
    allowAutoTopicCreation: givenBoolean(config.allowAutoTopicCreation, true),
    transactionalId: givenText('transactionalId', config.transactionalId),
    transactionTimeoutMs: givenNumber('transactionTimeout', config.transactionTimeout),
    metadataMaxAgeMs: givenNumber('metadataMaxAge', config.metadataMaxAge) ?? 300_000,
    // As in kafkajs, 0 stands for no limit.
    maxInFlightRequests:
      givenNumber('maxInFlightRequests', config.maxInFlightRequests) || undefined,
  }
}
