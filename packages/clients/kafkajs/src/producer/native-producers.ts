import type {
  Kafka as NativeKafka,
  Producer as NativeProducer,
  ProducerConfig as NativeProducerConfig,
} from '@samsa/client'
import { CompressionTypes } from '../enums.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenNumber, shown } from '../given-values.ts'
import type { ProducerSettings } from './settings.ts'
import type { ProducerBatch } from './types.ts'
import { nativeRetries } from '../retry.ts'

/**
 * The largest request that a broker accepts by default. As in kafkajs, only the topic limits the
 * size of messages.
 */
const MOST_REQUEST_BYTES = 104_857_600
/** With more requests in flight, an idempotent producer could not keep the order of its batches. */
const MOST_IDEMPOTENT_REQUESTS = 5
const LEAST_DELIVERY_MS = 30_000
const TRANSACTION_TIMEOUT_MS = 60_000

const codecs = { 0: 'none', 1: 'gzip', 2: 'snappy', 3: 'lz4', 4: 'zstd' } as const

type SendOptions = Pick<ProducerBatch, 'acks' | 'timeout' | 'compression'>

/**
 * In kafkajs each `send` chooses acks, codec and timeout; in the native client the producer does.
 * This class creates one native producer for each combination that is used.
 */
export class NativeProducers {
  readonly #kafka: () => Promise<NativeKafka>
  readonly #settings: ProducerSettings
  readonly #requestTimeoutMs: number
  readonly #made = new Map<string, Promise<NativeProducer>>()
  #transactional: Promise<NativeProducer> | undefined

  constructor(
    kafka: () => Promise<NativeKafka>,
    settings: ProducerSettings,
    requestTimeoutMs: number,
  ) {
    this.#kafka = kafka
    this.#settings = settings
    this.#requestTimeoutMs = requestTimeoutMs
  }

  async for(options: SendOptions): Promise<NativeProducer> {
    const acks = parseAcks(options.acks)
    const compressionType = parseCodec(options.compression)
    // The request timeout must not be shorter than the time that the broker waits for its replicas,
    // or requests would time out that still succeed.
    const requestTimeoutMs = Math.max(
      this.#requestTimeoutMs,
      givenNumber('timeout', options.timeout, -1) ?? 0,
    )
    const flavour = `${acks}/${compressionType}/${requestTimeoutMs}`
    const known = this.#made.get(flavour)
    if (known !== undefined) return await known
    const made = this.#kafka().then((kafka) =>
      kafka.producer({
        ...this.#common(this.#settings.isIdempotent),
        acks,
        enableIdempotence: this.#settings.isIdempotent,
        compressionType,
        requestTimeoutMs,
        deliveryTimeoutMs: Math.max(requestTimeoutMs, LEAST_DELIVERY_MS),
      }),
    )
    this.#made.set(flavour, made)
    made.catch(() => this.#made.delete(flavour))
    return await made
  }

  /**
   * The producer for transactions. When this resolves, it has its producer id, and earlier
   * producers with the transactional id are fenced.
   */
  async transactional(transactionalId: string): Promise<NativeProducer> {
    const made = (this.#transactional ??= this.#initialized(transactionalId))
    try {
      return await made
    } catch (error) {
      if (this.#transactional === made) this.#transactional = undefined
      throw error
    }
  }

  async close(): Promise<void> {
    const all = [
      ...this.#made.values(),
      ...(this.#transactional === undefined ? [] : [this.#transactional]),
    ]
    this.#made.clear()
    this.#transactional = undefined
    await Promise.allSettled(all.map(async (producer) => await (await producer).close()))
  }

  async #initialized(transactionalId: string): Promise<NativeProducer> {
    const transactionTimeoutMs = this.#settings.transactionTimeoutMs ?? TRANSACTION_TIMEOUT_MS
    const producer = (await this.#kafka()).producer({
      ...this.#common(true),
      transactionalId,
      transactionTimeoutMs,
    })
    try {
      await producer.initTransactions()
      return producer
    } catch (error) {
      await producer.close().catch(() => undefined)
      throw error
    }
  }

  #common(isIdempotent: boolean): NativeProducerConfig {
    const { maxInFlightRequests, metadataMaxAgeMs, allowAutoTopicCreation, retry } = this.#settings
    const inFlight =
      isIdempotent && maxInFlightRequests !== undefined
        ? Math.min(maxInFlightRequests, MOST_IDEMPOTENT_REQUESTS)
        : maxInFlightRequests
    return {
      lingerMs: 0,
      // The instrumentations of kafkajs create the spans.
      enableTracing: false,
      maxRequestSize: MOST_REQUEST_BYTES,
      allowAutoCreateTopics: allowAutoTopicCreation,
      // Transactions need idempotence, which needs retries.
      ...nativeRetries(isIdempotent && retry.retries === 0 ? { ...retry, retries: 1 } : retry),
      ...(inFlight === undefined ? {} : { maxInFlightRequestsPerConnection: inFlight }),
      ...(metadataMaxAgeMs === undefined ? {} : { metadataMaxAgeMs }),
    }
  }
}

export function parseAcks(given: unknown): -1 | 0 | 1 {
  const acks = given === undefined || given === null || given === '' ? -1 : Number(given)
  if (acks === -1 || acks === 0 || acks === 1) return acks
  throw new KafkaJSNonRetriableError(
    `Invalid acks ${shown(given)}: it must be -1 (all in-sync replicas), 1 (only the leader) or 0 (no acknowledgement)`,
  )
}

function parseCodec(given: unknown): (typeof codecs)[CompressionTypes] {
  const type = givenNumber('compression', given) ?? CompressionTypes.None
  const [, codec] = Object.entries(codecs).find(([number]) => Number(number) === type) ?? []
  if (codec !== undefined) return codec
  throw new KafkaJSNonRetriableError(
    `Invalid compression ${shown(given)}: it must be one of CompressionTypes`,
  )
}
