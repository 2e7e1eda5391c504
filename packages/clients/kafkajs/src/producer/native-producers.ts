import { Producer as NativeProducer, UnreachableError } from '@samsa/client'
import type { Cluster, ProducerConfig as NativeProducerConfig } from '@samsa/client'
import type { ClientOverrides } from '@samsa/client/toolkit'
import { CompressionTypes } from '../enums.ts'
import { KafkaJSError, KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenNumber, shown } from '../given-values.ts'
import type { Logger } from '../logger.ts'
import type { ProducerSettings } from './settings.ts'
import type { ProducerBatch } from './types.ts'
import { NO_TIMEOUT_MS, outageRetry, RetryTimes } from '../retry.ts'

/**
 * The largest request that a broker accepts by default. As in kafkajs, only the topic limits the
 * size of messages.
 */
const MOST_REQUEST_BYTES = 104_857_600
/** With more requests in flight, an idempotent producer could not keep the order of its batches. */
const MOST_IDEMPOTENT_REQUESTS = 5
const ACK_TIMEOUT_MS = 30_000
const TRANSACTION_TIMEOUT_MS = 60_000

const codecs = { 0: 'none', 1: 'gzip', 2: 'snappy', 3: 'lz4', 4: 'zstd' } as const

type SendOptions = Pick<ProducerBatch, 'acks' | 'timeout' | 'compression'>

type Codec = (typeof codecs)[CompressionTypes]

/**
 * In kafkajs each `send` chooses acks and codec; in the native client the producer does. This class
 * creates one native producer for each combination that is used. They share their connections.
 */
export class NativeProducers {
  readonly overrides: ClientOverrides
  readonly #settings: ProducerSettings
  readonly #logger: Logger
  readonly #made = new Map<string, NativeProducer>()
  /** For each batch that has failed: its attempts without a connection, and those with one. */
  readonly #attempts = new WeakMap<object, { unsent: RetryTimes; sent: RetryTimes }>()
  #ackTimeoutMs = ACK_TIMEOUT_MS
  #codec: Codec = 'none'

  constructor(settings: ProducerSettings, logger: Logger) {
    this.#logger = logger
    this.#settings = settings
    this.overrides = {
      maxInFlight: settings.maxInFlightRequests,
      ackTimeoutMs: () => this.#ackTimeoutMs,
      transactionCodec: () => ({ compression: this.#codec }),
      resendAfterMs: (batch, error) => this.#resendAfterMs(batch, error),
    }
  }

  /** Applies the options of a send to the next requests, and returns the producer for it. */
  for(cluster: Cluster, options: SendOptions, transactional?: NativeProducer): NativeProducer {
    const acks = parseAcks(options.acks)
    const compressionType = parseCodec(options.compression)
    const timeoutMs = givenNumber('timeout', options.timeout, -1) ?? ACK_TIMEOUT_MS
    this.#ackTimeoutMs = Math.min(Math.trunc(timeoutMs), NO_TIMEOUT_MS)
    if (transactional !== undefined) {
      this.#codec = compressionType
      return transactional
    }
    const flavour = `${acks}/${compressionType}`
    const { isIdempotent: enableIdempotence } = this.#settings
    return (
      this.#made.get(flavour) ??
      this.#create(flavour, cluster, { acks, compressionType, enableIdempotence })
    )
  }

  /** Creates the producer for transactions, in place of an earlier one that the caller closes. */
  transactional(cluster: Cluster, transactionalId: string): NativeProducer {
    const transactionTimeoutMs = this.#settings.transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS
    return this.#create('transactional', cluster, {
      transactionalId,
      transactionTimeoutMs,
      enableIdempotence: true,
    })
  }

  async close(timeoutMs: number): Promise<void> {
    const all = [...this.#made.values()]
    this.#made.clear()
    await Promise.allSettled(all.map(async (producer) => await producer.close({ timeoutMs })))
  }

  #create(flavour: string, cluster: Cluster, config: NativeProducerConfig): NativeProducer {
    if (cluster.isClosed) throw new KafkaJSError('The producer is disconnected')
    const { maxInFlightRequests = MOST_IDEMPOTENT_REQUESTS, allowAutoTopicCreation } =
      this.#settings
    const mostRequests = config.enableIdempotence === true ? MOST_IDEMPOTENT_REQUESTS : 2 ** 31 - 1
    const producer = new NativeProducer(cluster, {
      ...config,
      lingerMs: 0,
      // The instrumentations of kafkajs create the spans.
      enableTracing: false,
      maxRequestSize: MOST_REQUEST_BYTES,
      allowAutoCreateTopics: allowAutoTopicCreation,
      maxInFlightRequestsPerConnection: Math.min(maxInFlightRequests, mostRequests),
      requestTimeoutMs: cluster.requestTimeoutMs,
      deliveryTimeoutMs: cluster.apiTimeoutMs,
      maxBlockMs: cluster.apiTimeoutMs,
    })
    this.#made.set(flavour, producer)
    return producer
  }

  #resendAfterMs(batch: object, error: Error): number | undefined {
    const { retry, isIdempotent } = this.#settings
    const attempts = this.#attempts.get(batch) ?? {
      unsent: new RetryTimes(outageRetry(retry)),
      // kafkajs documents unlimited retries as the default of an idempotent producer.
      sent: new RetryTimes(isIdempotent ? { retries: Infinity, ...retry } : retry),
    }
    this.#attempts.set(batch, attempts)
    const times = error instanceof UnreachableError ? attempts.unsent : attempts.sent
    const attempt = { retryCount: times.count, retryTime: times.currentMs }
    if (times === attempts.sent)
      this.#logger.error(`Failed to send messages: ${error.message}`, attempt)
    return times.next()
  }
}

export function parseAcks(given: unknown): -1 | 0 | 1 {
  const acks = given === undefined || given === null || given === '' ? -1 : Number(given)
  if (acks === -1 || acks === 0 || acks === 1) return acks
  throw new KafkaJSNonRetriableError(
    `Invalid acks ${shown(given)}: it must be -1 (all in-sync replicas), 1 (only the leader) or 0 (no acknowledgement)`,
  )
}

function parseCodec(given: unknown): Codec {
  const type = givenNumber('compression', given) ?? CompressionTypes.None
  const [, codec] = Object.entries(codecs).find(([number]) => Number(number) === type) ?? []
  if (codec !== undefined) return codec
  throw new KafkaJSNonRetriableError(
    `Invalid compression ${shown(given)}: it must be one of CompressionTypes`,
  )
}
