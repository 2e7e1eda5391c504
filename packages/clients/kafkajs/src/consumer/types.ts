import type { PartitionAssigner } from './assigners.ts'
import type { AnyEvent, ConsumerEventTypes, NamedEvent } from '../event-types.ts'
import type { RemoveInstrumentationEventListener } from '../instrumentation.ts'
import type { Logger } from '../logger.ts'
import type { IHeaders, Offsets } from '../producer/types.ts'
import type { RetryOptions } from '../retry.ts'

export interface ConsumerConfig {
  groupId: string
  partitionAssigners?: PartitionAssigner[]
  metadataMaxAge?: number
  sessionTimeout?: number
  rebalanceTimeout?: number
  heartbeatInterval?: number
  maxBytesPerPartition?: number
  minBytes?: number
  maxBytes?: number
  maxWaitTimeInMs?: number
  retry?: RetryOptions
  allowAutoTopicCreation?: boolean
  maxInFlightRequests?: number
  readUncommitted?: boolean
  rackId?: string
}

/**
 * The message that handlers receive. 64-bit numbers are strings. A header that occurs several times
 * is a list.
 */
export interface RecordBatchEntry {
  key: Buffer | null
  value: Buffer | null
  timestamp: string
  attributes: number
  /** Always 2, regardless of the format on the broker. */
  magicByte?: number
  isControlRecord?: boolean
  offset: string
  headers: IHeaders
  size?: never
}

/** A message in the format before Kafka 0.11. Consumers of this package never return one. */
export interface MessageSetEntry extends Omit<RecordBatchEntry, 'headers' | 'size'> {
  size: number
  headers?: never
}

export type KafkaMessage = RecordBatchEntry | MessageSetEntry

export interface Batch {
  topic: string
  partition: number
  highWatermark: string
  messages: KafkaMessage[]
  /** Whether the batch has no messages. */
  isEmpty(): boolean
  /** The offset of the first message; null if there is none. */
  firstOffset(): string | null
  /** The last offset that the batch covers. It may be that of a transaction marker. */
  lastOffset(): string
  /** The number of offsets between the batch's end and that of the partition, as of the fetch. */
  offsetLag(): string
  /** The number of offsets in the partition after the batch's first message, as of the fetch. */
  offsetLagLow(): string
}

export interface EachMessagePayload {
  topic: string
  partition: number
  message: KafkaMessage
  /**
   * Reports progress in a long handler. Rejects with REBALANCE_IN_PROGRESS during a rebalance: let
   * that error pass, and the consumer joins again.
   */
  heartbeat: () => Promise<void>
  /** Pauses this partition. Returns a function that resumes it. */
  pause: () => () => void
}

export interface EachBatchPayload {
  batch: Batch
  /**
   * Marks the messages up to this offset as processed, for the next commit. Ignored if the batch is
   * stale.
   */
  resolveOffset: (offset: string) => void
  /**
   * Reports progress in a long handler. During a rebalance it commits the resolved offsets and
   * rejects with REBALANCE_IN_PROGRESS: let that error pass.
   */
  heartbeat: () => Promise<void>
  /** Pauses this partition. Returns a function that resumes it. */
  pause: () => () => void
  /**
   * Commits `offsets` at once. Without them it commits the resolved offsets, if
   * `autoCommitInterval` or `autoCommitThreshold` is reached.
   */
  commitOffsetsIfNecessary: (offsets?: Offsets) => Promise<void>
  /** The offsets that are resolved but not committed, for {@link commitOffsetsIfNecessary}. */
  uncommittedOffsets: () => OffsetsByTopicPartition
  /** False once the consumer is stopping. The handler should then return. */
  isRunning: () => boolean
  /** Whether the remaining messages should be skipped, for example after a `seek`. */
  isStale: () => boolean
}

/** A type name of @types/kafkajs. */
export type ConsumerEachMessagePayload = EachMessagePayload
export type ConsumerEachBatchPayload = EachBatchPayload

export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>
export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>

export interface ConsumerRunConfig {
  autoCommit?: boolean
  autoCommitInterval?: number | null
  autoCommitThreshold?: number | null
  eachBatchAutoResolve?: boolean
  partitionsConsumedConcurrently?: number
  eachBatch?: EachBatchHandler
  eachMessage?: EachMessageHandler
}

export interface ConsumerSubscribeTopics {
  topics: (string | RegExp)[]
  fromBeginning?: boolean
}

/** The older argument of `subscribe`. */
export interface ConsumerSubscribeTopic {
  topic: string | RegExp
  fromBeginning?: boolean
}

export interface TopicPartition {
  topic: string
  partition: number
}

export type TopicPartitionOffset = TopicPartition & { offset: string }
export type TopicPartitionOffsetAndMetadata = TopicPartitionOffset & {
  metadata?: string | null
}
export type OffsetsByTopicPartition = Offsets

export interface TopicPartitions {
  topic: string
  partitions: number[]
}

export interface MemberDescription {
  clientHost: string
  clientId: string
  memberId: string
  memberAssignment: Buffer
  memberMetadata: Buffer
}

export type ConsumerGroupState =
  | 'Unknown'
  | 'PreparingRebalance'
  | 'CompletingRebalance'
  | 'Stable'
  | 'Dead'
  | 'Empty'

export interface GroupDescription {
  errorCode?: number
  groupId: string
  members: MemberDescription[]
  protocol: string
  protocolType: string
  state: ConsumerGroupState
}

export interface GroupDescriptions {
  groups: GroupDescription[]
}

/** The names of the events for {@link Consumer.on}. */
export const consumerEvents = {
  HEARTBEAT: 'consumer.heartbeat',
  COMMIT_OFFSETS: 'consumer.commit_offsets',
  GROUP_JOIN: 'consumer.group_join',
  FETCH_START: 'consumer.fetch_start',
  FETCH: 'consumer.fetch',
  START_BATCH_PROCESS: 'consumer.start_batch_process',
  END_BATCH_PROCESS: 'consumer.end_batch_process',
  CONNECT: 'consumer.connect',
  DISCONNECT: 'consumer.disconnect',
  STOP: 'consumer.stop',
  CRASH: 'consumer.crash',
  REBALANCING: 'consumer.rebalancing',
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics',
  REQUEST: 'consumer.network.request',
  REQUEST_TIMEOUT: 'consumer.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'consumer.network.request_queue_size',
} as const
export type ConsumerEvents = typeof consumerEvents

export interface Consumer {
  /** Checks that a broker can be reached and accepts the credentials, and emits CONNECT. */
  connect(): Promise<void>
  /** Calls {@link stop}, which closes the connections, and emits DISCONNECT. */
  disconnect(): Promise<void>
  /**
   * Adds topics for the next {@link run}, and rejects during one. A RegExp is matched once, against
   * the topics that exist now. `fromBeginning` applies without a committed offset.
   */
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>
  /** Waits for the running handlers and leaves the group. {@link run} can be called again. */
  stop(): Promise<void>
  /**
   * Starts calling `eachMessage` or `eachBatch` in the background, and resolves when the consumer
   * has joined its group. The messages of a partition are handled in order, and
   * `partitionsConsumedConcurrently` partitions at a time.
   *
   * A handler that throws is retried according to `retry`. After that the consumer emits CRASH, and
   * restarts if the error is retriable; this promise does not report it.
   *
   * @example
   * ```ts
   * const consumer = kafka.consumer({ groupId: 'billing' })
   * await consumer.connect()
   * await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
   * await consumer.run({ eachMessage: async ({ message }) => console.log(message.offset) })
   * ```
   */
  run(config?: ConsumerRunConfig): Promise<void>
  /** Commits offsets, each that of the next message to read. Rejects before {@link run}. */
  commitOffsets(topicPartitions: TopicPartitionOffsetAndMetadata[]): Promise<void>
  /**
   * Continues a partition at an offset; `'-2'` is its beginning and `'-1'` its end. Throws before
   * {@link run}.
   */
  seek(place: TopicPartitionOffset): void
  /** Asks the coordinator for the state and the members of this consumer's group. */
  describeGroup(): Promise<GroupDescription>
  /**
   * Stops delivering these partitions, or whole topics, until {@link resume} or {@link stop}.
   * Throws before {@link run}.
   */
  pause(topics: { topic: string; partitions?: number[] }[]): void
  /** The assigned partitions that are paused, by topic. */
  paused(): TopicPartitions[]
  /** Ends a {@link pause} of these partitions or topics. Throws before {@link run}. */
  resume(topics: { topic: string; partitions?: number[] }[]): void
  /** Calls `listener` for one of {@link events}. Returns a function that removes it. */
  on<Name extends keyof ConsumerEventTypes>(
    eventName: Name,
    listener: (event: NamedEvent<ConsumerEventTypes, Name>) => void,
  ): RemoveInstrumentationEventListener<Name>
  /** The same, for a listener that declares its own type of event. */
  on(
    eventName: keyof ConsumerEventTypes,
    listener: (event: AnyEvent) => void,
  ): RemoveInstrumentationEventListener
  /** The logger of this client, with the namespace `Consumer`. */
  logger(): Logger
  readonly events: ConsumerEvents
}
