import type { CompressionTypes } from '../enums.ts'
import type { Logger } from '../logger.ts'
import type { AnyEvent, ProducerEventTypes, NamedEvent } from '../event-types.ts'
import type { RemoveInstrumentationEventListener } from '../instrumentation.ts'
import type { RetryOptions } from '../retry.ts'

export interface IHeaders {
  [key: string]: Buffer | string | (Buffer | string)[] | undefined
}

export interface Message {
  key?: Buffer | string | null
  value: Buffer | string | null
  partition?: number
  headers?: IHeaders
  /** Milliseconds since 1970, as a string. */
  timestamp?: string
}

export interface PartitionMetadata {
  partitionErrorCode: number
  partitionId: number
  leader: number
  replicas: number[]
  isr: number[]
  offlineReplicas?: number[]
}

export interface PartitionerArgs {
  topic: string
  partitionMetadata: PartitionMetadata[]
  message: Message
}

export type ICustomPartitioner = () => (args: PartitionerArgs) => number

export type DefaultPartitioner = ICustomPartitioner
export type LegacyPartitioner = ICustomPartitioner

export interface ProducerConfig {
  createPartitioner?: ICustomPartitioner
  retry?: RetryOptions
  metadataMaxAge?: number
  allowAutoTopicCreation?: boolean
  idempotent?: boolean
  transactionalId?: string
  transactionTimeout?: number
  maxInFlightRequests?: number
}

export interface ProducerRecord {
  topic: string
  messages: Message[]
  acks?: number
  timeout?: number
  compression?: CompressionTypes
}

export interface TopicMessages {
  topic: string
  messages: Message[]
}

export interface ProducerBatch {
  acks?: number
  timeout?: number
  compression?: CompressionTypes
  topicMessages?: TopicMessages[]
}

/** The offsets of the messages: one entry per partition. 64-bit numbers are strings. */
export interface RecordMetadata {
  topicName: string
  partition: number
  errorCode: number
  offset?: string
  timestamp?: string
  baseOffset?: string
  logAppendTime?: string
  logStartOffset?: string
}

export interface PartitionOffset {
  partition: number
  offset: string
}

export interface TopicOffsets {
  topic: string
  partitions: PartitionOffset[]
}

export interface Offsets {
  topics: TopicOffsets[]
}

export interface Sender {
  /**
   * Sends messages to one topic. Resolves when all are acknowledged, to one entry for each
   * partition with its first offset; with `acks: 0` to none. Rejects with a {@link KafkaJSError} if
   * the producer is not connected or a message fails.
   */
  send(record: ProducerRecord): Promise<RecordMetadata[]>
  /**
   * Like {@link send}, for several topics. All messages are validated before the first is sent, but
   * outside a transaction some may be written although the call rejects.
   */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>
}

export interface Transaction extends Sender {
  /** Commits a group's offsets with the transaction. Each is that of the next message to read. */
  sendOffsets(offsets: Offsets & { consumerGroupId: string }): Promise<void>
  /** Waits for the messages of the transaction, and makes them visible to consumers together. */
  commit(): Promise<void>
  /** Discards the transaction. Only consumers with `readUncommitted` see its messages. */
  abort(): Promise<void>
  /** False after {@link commit} or {@link abort}. The other methods then reject. */
  isActive(): boolean
}

/** The names of the events for {@link Producer.on}. */
export const producerEvents = {
  CONNECT: 'producer.connect',
  DISCONNECT: 'producer.disconnect',
  REQUEST: 'producer.network.request',
  REQUEST_TIMEOUT: 'producer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'producer.network.request_queue_size',
} as const
export type ProducerEvents = typeof producerEvents

export interface Producer extends Sender {
  /** Checks that a broker can be reached and accepts the credentials. Sends reject before it. */
  connect(): Promise<void>
  /** Waits for all sends, also those that were not awaited, and closes the connections. */
  disconnect(): Promise<void>
  /** Whether the producer was configured so that retries cannot write duplicates. */
  isIdempotent(): boolean
  readonly events: ProducerEvents
  /** Calls `listener` for one of {@link events}. Returns a function that removes it. */
  on<Name extends keyof ProducerEventTypes>(
    eventName: Name,
    listener: (event: NamedEvent<ProducerEventTypes, Name>) => void,
  ): RemoveInstrumentationEventListener<Name>
  /** The same, for a listener that declares its own type of event. */
  on(
    eventName: keyof ProducerEventTypes,
    listener: (event: AnyEvent) => void,
  ): RemoveInstrumentationEventListener
  /** Begins a transaction (KIP-98). Rejects without a `transactionalId`, or while one is active. */
  transaction(): Promise<Transaction>
  /** The logger of this client, with the namespace `Producer`. */
  logger(): Logger
}
