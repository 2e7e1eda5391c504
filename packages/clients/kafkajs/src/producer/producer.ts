import type { OperationOptions, Producer as NativeProducer, WrittenRun } from '@samsa/client'
import type { ClientEnvironment } from '../client-environment.ts'
import { KafkaJSError, KafkaJSNonRetriableError, KafkaJSProtocolError } from '../errors/errors.ts'
import { shown } from '../given-values.ts'
import { Instrumentation } from '../instrumentation.ts'
import type { RemoveInstrumentationEventListener } from '../instrumentation.ts'
import { instrumentedSendBatch } from '../instrumented/index.cjs'
import type { Logger } from '../logger.ts'
import { NativeProducers, parseAcks } from './native-producers.ts'
import { NetworkEvents } from '../wire/network-events.ts'
import { outgoingMessage, checkPartition } from './outgoing-message.ts'
import { Partitioners } from './partitioners.ts'
import { plainClient } from '../plain-client.ts'
import { producerSettings } from './settings.ts'
import type { ProducerSettings } from './settings.ts'
import { producerEvents } from './types.ts'
import type {
  Message,
  Producer,
  ProducerBatch,
  ProducerConfig,
  ProducerRecord,
  RecordMetadata,
  TopicMessages,
  Transaction,
} from './types.ts'
import { lookupRetry } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { Session } from '../session.ts'
import { TopicLookup } from './topic-lookup.ts'
import { TransactionCalls } from './transaction-calls.ts'
import { createTransaction } from './transaction.ts'
import { retriesExceeded, translate, translating } from '../errors/translation.ts'

export function createProducer(
  environment: ClientEnvironment,
  config: ProducerConfig,
  retry: RetryOptions,
): Producer {
  const producer = new KafkaJsProducer(environment, config, retry)
  return plainClient<Producer>(producer, [
    'connect',
    'disconnect',
    'isIdempotent',
    'events',
    'on',
    'send',
    'sendBatch',
    'transaction',
    'logger',
  ])
}

class KafkaJsProducer implements Producer {
  readonly events = producerEvents
  readonly #environment: ClientEnvironment
  readonly #settings: ProducerSettings
  readonly #logger: Logger
  readonly #instrumentation: Instrumentation
  readonly #session: Session
  readonly #place: (
    args: Parameters<ReturnType<NonNullable<ProducerConfig['createPartitioner']>>>[0],
  ) => unknown
  readonly #producers: NativeProducers
  readonly #topics: TopicLookup
  readonly #calls: TransactionCalls
  /** The native producer for transactions, once it has its producer id. */
  #transactional: NativeProducer | undefined
  /** The number of calls of `disconnect`. */
  #disconnects = 0
  #transaction: Transaction | undefined
  #state: 'connected' | 'disconnecting' | 'disconnected' = 'disconnected'

  constructor(environment: ClientEnvironment, config: ProducerConfig, retry: RetryOptions) {
    this.#environment = environment
    this.#settings = producerSettings(config, retry)
    this.#logger = environment.logger.namespace('Producer')
    this.#instrumentation = new Instrumentation('producer', producerEvents, this.#logger)
    const listener = new NetworkEvents({
      ...environment,
      instrumentation: this.#instrumentation,
      names: producerEvents,
    })
    this.#place = (config.createPartitioner ?? Partitioners.DefaultPartitioner)()
    this.#producers = new NativeProducers(this.#settings, this.#logger)
    const lookups = lookupRetry(environment.retry, retry)
    this.#topics = new TopicLookup(this.#settings, lookups)
    this.#calls = new TransactionCalls(lookups, environment.requestTimeoutMs)
    this.#session = new Session(environment, {
      listener,
      retry,
      // TopicLookup refreshes old metadata before a send.
      metadataMaxAgeMs: Infinity,
      overrides: {
        ...this.#producers.overrides,
        failed: (_step, _failures, error) => this.#calls.failed(error),
      },
    })
    const limitsRetries =
      this.#settings.isIdempotent &&
      retry.retries !== undefined &&
      retry.retries < Number.MAX_SAFE_INTEGER
    if (limitsRetries)
      this.#logger.warn(
        'Limiting retries for the idempotent producer may invalidate EoS guarantees',
      )
  }

  async connect(): Promise<void> {
    const disconnects = this.#disconnects
    await this.#session.connect()
    if (disconnects === this.#disconnects) this.#state = 'connected'
    this.#instrumentation.emit(producerEvents.CONNECT)
  }

  async disconnect(): Promise<void> {
    this.#state = 'disconnecting'
    this.#disconnects++
    await this.#session.disconnect(async (timeoutMs) => {
      await this.#producers.close(timeoutMs)
      this.#calls.stop()
      this.#transactional = undefined
      this.#transaction = undefined
    })
    this.#state = 'disconnected'
    this.#instrumentation.emit(producerEvents.DISCONNECT)
  }

  isIdempotent(): boolean {
    return this.#settings.isIdempotent
  }

  on(eventName: string, listener: (event: never) => void): RemoveInstrumentationEventListener {
    return this.#instrumentation.on(eventName, listener)
  }

  logger(): Logger {
    return this.#logger
  }

  async send(record: ProducerRecord): Promise<RecordMetadata[]> {
    const given: unknown = record
    if (typeof given !== 'object' || given === null)
      throw new KafkaJSNonRetriableError(
        `Invalid record ${shown(given)}: send() expects { topic, messages }`,
      )
    const { topic, messages, acks, timeout, compression } = record
    return await this.sendBatch({
      acks,
      timeout,
      compression,
      topicMessages: [{ topic, messages }],
    } as ProducerBatch)
  }

  readonly sendBatch = instrumentedSendBatch(async (batch: ProducerBatch) => {
    const topicMessages = this.#checked(batch, this.#settings.isIdempotent)
    const written = await this.#sending(this.#write(batch, topicMessages))
    // With acks=0 the offsets are not known.
    return parseAcks(batch.acks) === 0 ? [] : written
  })

  async transaction(): Promise<Transaction> {
    const { transactionalId } = this.#settings
    if (transactionalId === undefined)
      throw new KafkaJSNonRetriableError('Must provide transactional id for transactional producer')
    if (this.#transaction?.isActive() === true) {
      throw new KafkaJSNonRetriableError(
        'There is already an ongoing transaction for this producer. Please end the transaction before beginning another.',
      )
    }
    await this.#calls.run(async (options) => {
      this.#transactional ??= await this.#initialized(transactionalId, options)
    })
    const producer = this.#transactional
    if (producer === undefined) throw new KafkaJSError('The producer is disconnected')
    await translating(async () => producer.beginTransaction())
    const transaction: Transaction = createTransaction({
      producer,
      calls: this.#calls,
      session: this.#session,
      marks: this.#environment.marks,
      write: instrumentedSendBatch(async (batch: ProducerBatch) => {
        const topicMessages = this.#checked(batch, true)
        return await this.#sending(
          this.#calls.limited(this.#write(batch, topicMessages, { producer, transaction })),
        )
      }),
    })
    return (this.#transaction = transaction)
  }

  /** When this resolves, earlier producers with the transactional id are fenced. */
  async #initialized(transactionalId: string, options: OperationOptions): Promise<NativeProducer> {
    const producer = this.#producers.transactional(await this.#session.cluster(), transactionalId)
    try {
      await producer.initTransactions(options)
      return producer
    } catch (error) {
      await producer.close().catch(() => undefined)
      throw error
    }
  }

  /** Converts errors of the native client. It has already retried retriable errors. */
  async #sending<T>(sent: Promise<T>): Promise<T> {
    try {
      return await this.#session.track(sent)
    } catch (thrown) {
      if (thrown instanceof PartitionerFailure) throw thrown.cause
      const error = translate(thrown, this.#settings.retry)
      if (error instanceof KafkaJSProtocolError && error.retriable)
        throw retriesExceeded(error, this.#settings.retry)
      throw error
    }
  }

  /** Validates the messages of a batch. Throws the same errors as kafkajs. */
  #checked(batch: ProducerBatch, isIdempotent: boolean): readonly TopicMessages[] {
    const given: unknown = batch
    if (typeof given !== 'object' || given === null)
      throw new KafkaJSNonRetriableError(
        `Invalid batch ${shown(given)}: sendBatch() expects { topicMessages }`,
      )
    const { acks, topicMessages: list } = batch
    const topicMessages: unknown = list ?? []
    if (!Array.isArray(topicMessages))
      throw new KafkaJSNonRetriableError(
        `Invalid topicMessages ${shown(topicMessages)}: it must be an array`,
      )
    const all: readonly { readonly topic: unknown; readonly messages: unknown }[] = topicMessages
    if (all.some((entry) => typeof entry?.topic !== 'string' || entry.topic === ''))
      throw new KafkaJSNonRetriableError('Invalid topic')
    if (isIdempotent && parseAcks(acks) !== -1) {
      throw new KafkaJSNonRetriableError(
        "Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees",
      )
    }
    for (const { topic, messages } of all) {
      if (!Array.isArray(messages))
        throw new KafkaJSNonRetriableError(
          `Invalid messages array [${String(messages)}] for topic "${String(topic)}"`,
        )
      const without: unknown = messages.find(
        (message: Partial<Message> | null) => message !== null && message?.value === undefined,
      )
      if (without !== undefined)
        throw new KafkaJSNonRetriableError(
          `Invalid message without value for topic "${String(topic)}": ${JSON.stringify(without)}`,
        )
    }
    if (this.#state === 'disconnecting') {
      throw new KafkaJSNonRetriableError(
        "The producer is disconnecting; therefore, it can't safely accept messages anymore",
      )
    }
    if (this.#state === 'disconnected') throw new KafkaJSError('The producer is disconnected')
    return topicMessages
  }

  /** Validates all messages of the call before it sends the first one. */
  async #write(
    batch: ProducerBatch,
    topicMessages: readonly TopicMessages[],
    within?: { readonly producer: NativeProducer; readonly transaction: Transaction },
  ): Promise<RecordMetadata[]> {
    const cluster = await this.#session.cluster()
    const merged = Map.groupBy(topicMessages, ({ topic }) => topic)
    const outgoing = Array.from(merged, ([topic, pipeline]) => {
      const messages = pipeline.flatMap((part) => part.messages)
      return {
        topic,
        messages: messages.map((message, index) => {
          const at = `message ${index} for topic "${topic}"`
          return { message, at, record: outgoingMessage(message, at) }
        }),
      }
    })
    const placed = await Promise.all(
      outgoing.map(async ({ topic, messages }) => {
        const partitions =
          messages.length === 0 ? [] : await this.#topics.partitions(cluster, topic)
        const place = (message: Message): unknown => {
          try {
            return this.#place({ topic, partitionMetadata: partitions, message })
          } catch (error) {
            throw new PartitionerFailure('the partitioner failed', { cause: error })
          }
        }
        const records = messages.map(({ message, at, record }) => ({
          ...record,
          partition: checkPartition(place(message), at),
        }))
        if (records.some(({ partition }) => partitions[partition]?.leader === -1))
          await this.#topics.awaitLeaders(cluster, topic, records)
        return { topic, records }
      }),
    )
    // The producer may be in its next transaction by now.
    if (within?.transaction.isActive() === false)
      throw new KafkaJSNonRetriableError('Cannot continue to use transaction once ended')
    const producer = this.#producers.for(cluster, batch, within?.producer)
    const written = await Promise.all(
      placed.map(async ({ topic, records }) =>
        records.length === 0 ? [] : await producer.sendBatch(topic, records),
      ),
    )
    return written.flatMap(recordMetadata)
  }
}

/**
 * Carries an error of the program's own partitioner past the conversion of errors, so that the
 * program gets the same object.
 */
class PartitionerFailure extends Error {}

/** Returns one entry per partition, with the offset of the first message. */
function recordMetadata(runs: readonly WrittenRun[]): RecordMetadata[] {
  const first = new Map<number, WrittenRun>()
  for (const run of runs) {
    if (run.baseOffset < (first.get(run.partition)?.baseOffset ?? Infinity))
      first.set(run.partition, run)
  }
  return [...first.values()].map(({ topic, partition, baseOffset }) => ({
    topicName: topic,
    partition,
    errorCode: 0,
    baseOffset: String(baseOffset),
    logAppendTime: '-1',
    logStartOffset: '0',
  }))
}
