import type {
  ConsumerGroupMetadata,
  ConsumerRecord,
  Metric,
  OperationOptions,
  OutgoingHeader,
  PartitionMetadata,
  ProducerRecord,
  RecordMetadata,
  TopicPartitionOffset,
} from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { TopicMap, TypedProducerRecord } from '@samsa/serde'
import { awaitedLater } from '@samsa/stdx'
import type { Environment } from './environment.ts'
import type { AnyRecord } from './listener-options.ts'
import type { AnyProducer } from './producers.ts'
import { ReplyError, replyHeaders } from './replies.ts'
import type { ReplyInbox, RequestOptions } from './replies.ts'

export type TemplateHeaders =
  | readonly OutgoingHeader[]
  | Readonly<Record<string, OutgoingHeader['value']>>

type WithHeaders<Outgoing> = Outgoing extends unknown
  ? Omit<Outgoing, 'headers'> & { readonly headers?: TemplateHeaders }
  : never

/**
 * A record to send. With a topic map, its key and value must match its topic. Bytes are sent as
 * they are to topics without a schema.
 */
export type TemplateRecord<Topics extends TopicMap = TopicMap> = WithHeaders<
  string extends keyof Topics ? ProducerRecord<unknown, unknown> : TypedProducerRecord<Topics>
>

/**
 * Spring's KafkaTemplate: sends records. A send that is made within a transaction, however deep in
 * the calls, is part of it.
 */
export class KafkaTemplate<Topics extends TopicMap = TopicMap> {
  readonly #environment: Environment
  readonly #inbox: ReplyInbox | undefined

  /** @internal Use `KafkaApplication.template`. */
  constructor(environment: Environment, inbox: ReplyInbox | undefined) {
    this.#environment = environment
    this.#inbox = inbox
  }

  /**
   * Resolves when the broker has acknowledged the record. Within a transaction it need not be
   * awaited: the commit fails if it does.
   */
  send(record: TemplateRecord<Topics>, options?: OperationOptions): Promise<RecordMetadata> {
    return this.#sending((producer) => producer.send(outgoing(record), options))
  }

  /** Resolves when all are acknowledged, with the results in the same order. */
  sendAll(
    records: Iterable<TemplateRecord<Topics>>,
    options?: OperationOptions,
  ): Promise<RecordMetadata[]> {
    return this.#sending((producer) =>
      producer.sendAll(
        Array.from(records, (record) => outgoing(record)),
        options,
      ),
    )
  }

  /**
   * Commits when `work` resolves, aborts when it rejects. Within a transaction, `work` becomes part
   * of that one, and its failure aborts both. Needs `transactionalIdPrefix`. Beyond
   * `maxOpenTransactions` it waits, and rejects with a KafkaTimeoutError after `max.block.ms`.
   */
  async transaction<T>(work: () => T | Promise<T>): Promise<T> {
    const { producers } = this.#environment
    if (producers.isInTransaction) return await producers.nest(work)
    return await producers.limit.run(() => producers.transaction(work))
  }

  /** Adds the offsets of a consumer that is not a listener's to the current transaction. */
  async sendOffsets(
    offsets: readonly TopicPartitionOffset[],
    group: ConsumerGroupMetadata,
    options?: OperationOptions,
  ): Promise<void> {
    const { producers } = this.#environment
    await producers.nest(() => producers.current.sendOffsets(offsets, group, options))
  }

  /**
   * Sends a request and resolves to the reply. Rejects with a ReplyTimeoutError, or a ReplyError if
   * the handler has failed. Needs `replyTopic`. A request is never part of a transaction, because
   * its handler could not read it before the commit.
   *
   * @example
   * ```ts
   * const price = await application.template.request<number>({ topic: 'prices', value: 'lamp' })
   * console.log(price.value)
   * ```
   */
  async request<Reply = unknown>(
    record: TemplateRecord<Topics>,
    options: RequestOptions = {},
  ): Promise<ConsumerRecord<string | null, Reply>> {
    const [reply] = await this.requestAll<Reply>(record, { ...options, count: 1 })
    const error = reply?.header(replyHeaders.error)
    if (reply === undefined || error !== undefined) throw new ReplyError(error?.toString())
    return reply
  }

  /**
   * For a request that several groups reply to: resolves to `count` replies, or to those that have
   * arrived in time if there is any. Failures have the header `replyHeaders.error`.
   */
  async requestAll<Reply = unknown>(
    record: TemplateRecord<Topics>,
    options: RequestOptions & { readonly count: number },
  ): Promise<ConsumerRecord<string | null, Reply>[]> {
    if (this.#inbox === undefined) throw new TypeError('Requests need the option replyTopic')
    const send = async (headers: OutgoingHeader[], limits: OperationOptions): Promise<unknown> =>
      await this.#environment.producers.plain.send(outgoing(record, headers), limits)
    return (await this.#inbox.exchange(send, options.count, options)) as ConsumerRecord<
      string | null,
      Reply
    >[]
  }

  /**
   * Reads the record at an offset. Resolves to undefined if there is none within `timeoutMs`
   * (5000).
   */
  async receive(
    place: TopicPartitionOffset,
    { timeoutMs = 5000, signal }: OperationOptions = {},
  ): Promise<AnyRecord | undefined> {
    const { kafka, formats } = this.#environment
    await using consumer = kafka.consumer<unknown, unknown>({
      ...formats.templateDeserializers,
      autoOffsetReset: 'latest',
      allowAutoCreateTopics: false,
    })
    consumer.assign([place])
    const [record] = await consumer.poll({ timeoutMs, maxRecords: 1, ...(signal && { signal }) })
    return record?.offset === place.offset ? record : undefined
  }

  /** Resolves when all records that were sent have an outcome. */
  async flush(options?: OperationOptions): Promise<void> {
    await this.#environment.producers.current.flush(options)
  }

  /**
   * Returns the leader, replicas and ISR of each partition, from cached metadata unless it is
   * stale.
   */
  async partitionsFor(
    topic: string,
    options?: OperationOptions,
  ): Promise<readonly PartitionMetadata[]> {
    return await this.#environment.producers.plain.partitionsFor(topic, options)
  }

  /** The metrics of the producer for records outside transactions, with Kafka's names. */
  metrics(): Metric[] {
    return this.#environment.producers.plain.metrics()
  }

  #sending<T>(send: (producer: AnyProducer) => Promise<T>): Promise<T> {
    const { producers } = this.#environment
    const sent = producers.join(() => send(producers.current))
    return producers.isInTransaction ? awaitedLater(sent) : sent
  }
}

function outgoing(
  given: object,
  added: readonly OutgoingHeader[] = [],
): ProducerRecord<unknown, unknown> {
  const record = given as TemplateRecord
  const { headers = [] } = record
  if (!Array.isArray(headers)) toolkit.requireObject('headers', headers)
  const list: readonly OutgoingHeader[] = Array.isArray(headers)
    ? headers
    : Object.entries(headers).map(([key, value]) => ({ key, value }))
  // A handler may pass on the headers of the request that it is serving.
  const kept = list.filter(({ key }) => !added.some((header) => header.key === key))
  return { ...record, headers: [...kept, ...added] }
}
