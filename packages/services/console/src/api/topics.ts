import type { OpenTransaction } from './transactions.ts'

export interface TopicsApi {
  /** All topics that the user may see, sorted by name. */
  topics(): TopicSummary[]
  topic(input: { topic: string }): Topic
  /** The applications that write and read the topic. */
  topicClients(input: { topic: string }): TopicClients
  /**
   * `like` names a topic whose partitions, replication factor and configuration are the defaults.
   */
  createTopic(input: {
    topic: string
    partitions?: number
    replicationFactor?: number
    configs?: Record<string, string>
    like?: string
  }): void
  addPartitions(input: { topic: string; total: number }): void
  deleteTopics(input: { topics: string[] }): void
  /** Deletes the topic and creates it with the same settings. */
  recreateTopic(input: { topic: string }): void
  /** By default all records of all partitions. */
  deleteRecords(input: { topic: string; partition?: number; beforeOffset?: number }): void
}

export interface TopicSummary {
  name: string
  /** It belongs to the brokers, or its name begins with an underscore. */
  isInternal: boolean
  partitionCount: number
  replicationFactor: number
  underReplicated: number
  offline: number
  /** Without transaction markers, aborted records and those that compaction has removed. */
  records: number | null
  /** The topic is too large to count, and `records` includes offsets without a record. */
  isUpperBound: boolean
  /** Of all replicas. */
  sizeBytes: number | null
  recordsPerSecond: number | null
}

export interface Topic extends TopicSummary {
  id: string
  /** What the user's ACLs allow: READ, WRITE, DELETE, ALTER, ALTER_CONFIGS, … */
  operations: readonly string[] | null
  partitions: Partition[]
  openTransactions: OpenTransaction[]
  /** The link of which it is a read-only mirror. Null also if the user may not see links. */
  mirrorOf: string | null
}

export interface Partition {
  partition: number
  /** -1: none. */
  leaderId: number
  replicas: readonly number[]
  isr: readonly number[]
  startOffset: number | null
  /** Before `endOffset` while a transaction is open. */
  stableOffset: number | null
  endOffset: number | null
  records: number | null
  isUpperBound: boolean
  /** Of the largest replica. */
  sizeBytes: number | null
}

export interface TopicClients {
  /** Null if the brokers do not report their clients, as Apache Kafka's. */
  writers: TopicClient[] | null
  readers: TopicClient[] | null
  groups: { group: string; lag: number | null }[]
  connectors: string[]
  /** Idempotent and transactional producers. */
  producers: {
    partition: number
    producerId: number
    producerEpoch: number
    lastSequence: number
    lastTimestampMs: number
    transactionStartOffset: number | null
  }[]
}

export interface TopicClient {
  clientId: string
  principal: string
  host: string
  lastSeenMs: number
}
