// The error classes of kafkajs with the same names, fields and base classes, so that `instanceof`
// and `error.name` still work. Fields with `declare` have kafkajs's types, which promise more
// than the constructors require.
import type { PartitionMetadata } from '../producer/types.ts'

interface Described {
  readonly message: string
  readonly helpUrl?: string
}

export interface KafkaJSErrorMetadata {
  retriable?: boolean
  cause?: unknown
  topic?: string
  partitionId?: number
  metadata?: PartitionMetadata
}

/** The base of most errors of this package. `retriable` states whether a retry can succeed. */
export class KafkaJSError extends Error {
  readonly retriable: boolean
  readonly helpUrl?: string | undefined
  override readonly cause?: Error

  constructor(
    error: Error | string | Described = '',
    { retriable = true, cause }: KafkaJSErrorMetadata = {},
  ) {
    super(typeof error === 'string' ? error : error.message)
    this.name = 'KafkaJSError'
    this.retriable = retriable
    this.helpUrl = typeof error === 'object' && 'helpUrl' in error ? error.helpUrl : undefined
    if (cause instanceof Error) this.cause = cause
  }
}

/** An error that a retry would repeat, such as an invalid argument. */
export class KafkaJSNonRetriableError extends KafkaJSError {
  constructor(error?: Error | string | Described, { cause }: { readonly cause?: unknown } = {}) {
    super(error, { retriable: false, cause })
    this.name = 'KafkaJSNonRetriableError'
  }
}

/** The error of a broker. `type` is its name in the protocol, `code` its number. */
export interface ProtocolErrorFacts {
  readonly message: string
  readonly type?: string
  readonly code?: number
  readonly retriable?: boolean
  readonly helpUrl?: string
}

/** A broker has returned an error code. `type` is its name in the protocol, `code` its number. */
export class KafkaJSProtocolError extends KafkaJSError {
  readonly type: string
  readonly code: number

  constructor(
    error: Error | string | ProtocolErrorFacts,
    { retriable, cause }: KafkaJSErrorMetadata = {},
  ) {
    const details: ProtocolErrorFacts = typeof error === 'string' ? { message: error } : error
    super(details, { retriable: retriable ?? details.retriable ?? true, cause })
    this.name = 'KafkaJSProtocolError'
    this.type = details.type ?? 'UNKNOWN'
    this.code = details.code ?? -1
  }
}

/** A fetch offset is outside the log. Only the `fetch` of `kafkajs/src/broker` throws it. */
export class KafkaJSOffsetOutOfRange extends KafkaJSProtocolError {
  readonly topic: string
  readonly partition: number
  constructor(
    error: Error | string | ProtocolErrorFacts,
    { topic, partition }: KafkaJSOffsetOutOfRangeMetadata = { topic: '', partition: -1 },
  ) {
    super(error)
    this.name = 'KafkaJSOffsetOutOfRange'
    this.topic = topic
    this.partition = partition
  }
}

export interface KafkaJSOffsetOutOfRangeMetadata {
  topic: string
  partition: number
}

/** A member must join again with the returned id. Exported for compatibility; never thrown. */
export class KafkaJSMemberIdRequired extends KafkaJSProtocolError {
  readonly memberId: string
  constructor(
    error: Error | string | ProtocolErrorFacts,
    { memberId }: { readonly memberId: string },
  ) {
    super(error)
    this.name = 'KafkaJSMemberIdRequired'
    this.memberId = memberId
  }
}

/** One topic of `createTopics` was not created. It is in a {@link KafkaJSAggregateError}. */
export class KafkaJSCreateTopicError extends KafkaJSProtocolError {
  readonly topic: string
  constructor(error: Error | string | ProtocolErrorFacts, topic: string) {
    super(error)
    this.name = 'KafkaJSCreateTopicError'
    this.topic = topic
  }
}

/** The reassignment of one partition was rejected. It is in a {@link KafkaJSAggregateError}. */
export class KafkaJSAlterPartitionReassignmentsError extends KafkaJSProtocolError {
  readonly topic: string | undefined
  readonly partition: number | undefined
  constructor(error: Error | string | ProtocolErrorFacts, topic?: string, partition?: number) {
    super(error)
    this.name = 'KafkaJSAlterPartitionReassignmentsError'
    this.topic = topic
    this.partition = partition
  }
}

/** A retriable error has remained after the last retry. `cause` is that error. */
export class KafkaJSNumberOfRetriesExceeded extends KafkaJSNonRetriableError {
  override readonly stack: string
  readonly retryCount: number
  readonly retryTime: number
  constructor(
    error: Error | string,
    { retryCount, retryTime }: KafkaJSNumberOfRetriesExceededMetadata = {
      retryCount: 0,
      retryTime: 0,
    },
  ) {
    super(error, { cause: error })
    this.name = 'KafkaJSNumberOfRetriesExceeded'
    this.stack = `${this.name}\n  Caused by: ${typeof error === 'string' ? error : (error.stack ?? error.message)}`
    this.retryCount = retryCount
    this.retryTime = retryTime
  }
}

export interface KafkaJSNumberOfRetriesExceededMetadata {
  retryCount: number
  retryTime: number
}

/**
 * No connection could be made, its TLS handshake has failed, or the `brokers` function has thrown.
 */
export class KafkaJSConnectionError extends KafkaJSError {
  declare readonly broker: string
  readonly code: string | undefined
  constructor(error: Error | string, { broker, code }: KafkaJSConnectionErrorMetadata = {}) {
    super(error)
    this.name = 'KafkaJSConnectionError'
    Object.assign(this, { broker })
    this.code = code
  }
}

export interface KafkaJSConnectionErrorMetadata {
  broker?: string
  code?: string
}

/** A broker has closed a connection. Exported for compatibility; never thrown. */
export class KafkaJSConnectionClosedError extends KafkaJSConnectionError {
  readonly host: string | undefined
  readonly port: number | undefined
  constructor(
    error: Error | string,
    { host, port }: { readonly host?: string; readonly port?: number } = {},
  ) {
    super(error, { broker: `${host}:${port}` })
    this.name = 'KafkaJSConnectionClosedError'
    this.host = host
    this.port = port
  }
}

/** A request has had no response in time. Exported for compatibility; never thrown. */
export class KafkaJSRequestTimeoutError extends KafkaJSError {
  declare readonly broker: string
  declare readonly correlationId: number
  declare readonly createdAt: number
  declare readonly sentAt: number
  declare readonly pendingDuration: number
  constructor(
    error: Error | string,
    {
      broker,
      correlationId,
      createdAt,
      sentAt,
      pendingDuration,
    }: Partial<KafkaJSRequestTimeoutErrorMetadata> = {},
  ) {
    super(error)
    this.name = 'KafkaJSRequestTimeoutError'
    Object.assign(this, { broker, correlationId, createdAt, sentAt, pendingDuration })
  }
}

export interface KafkaJSRequestTimeoutErrorMetadata {
  broker: string
  clientId: string
  correlationId: number
  createdAt: number
  sentAt: number
  pendingDuration: number
}

/** The cluster's metadata is missing. Only `kafkajs/src/cluster` throws it. */
export class KafkaJSMetadataNotLoaded extends KafkaJSError {
  constructor(error: Error | string = 'Metadata is not loaded') {
    super(error)
    this.name = 'KafkaJSMetadataNotLoaded'
  }
}

/** A topic's metadata is missing. Exported for compatibility; never thrown. */
export class KafkaJSTopicMetadataNotLoaded extends KafkaJSMetadataNotLoaded {
  declare readonly topic: string
  constructor(
    error: Error | string,
    { topic }: Partial<KafkaJSTopicMetadataNotLoadedMetadata> = {},
  ) {
    super(error)
    this.name = 'KafkaJSTopicMetadataNotLoaded'
    Object.assign(this, { topic })
  }
}

export interface KafkaJSTopicMetadataNotLoadedMetadata {
  topic: string
}

/** An assignment has unknown partitions. Exported for compatibility; never thrown. */
export class KafkaJSStaleTopicMetadataAssignment extends KafkaJSError {
  declare readonly topic: string
  readonly unknownPartitions: readonly unknown[] | undefined
  constructor(
    error: Error | string,
    { topic, unknownPartitions }: Partial<KafkaJSStaleTopicMetadataAssignmentMetadata> = {},
  ) {
    super(error)
    this.name = 'KafkaJSStaleTopicMetadataAssignment'
    Object.assign(this, { topic })
    this.unknownPartitions = unknownPartitions
  }
}

export interface KafkaJSStaleTopicMetadataAssignmentMetadata {
  topic: string
  unknownPartitions: PartitionMetadata[]
}

export interface KafkaJSDeleteGroupsErrorGroups {
  groupId: string
  errorCode: number
  error: KafkaJSError
}

/** `deleteGroups` has failed for the groups in `groups`. The others are deleted. */
export class KafkaJSDeleteGroupsError extends KafkaJSError {
  declare readonly groups: { groupId: string; errorCode?: number; error?: KafkaJSProtocolError }[]
  constructor(error: Error | string, groups: KafkaJSDeleteGroupsErrorGroups[] = []) {
    super(error)
    this.name = 'KafkaJSDeleteGroupsError'
    Object.assign(this, { groups })
  }
}

/** A broker lacks an API. Exported for compatibility; never thrown. */
export class KafkaJSServerDoesNotSupportApiKey extends KafkaJSNonRetriableError {
  declare readonly apiKey: number
  declare readonly apiName: string
  constructor(
    error: Error | string,
    { apiKey, apiName }: Partial<KafkaJSServerDoesNotSupportApiKeyMetadata> = {},
  ) {
    super(error)
    this.name = 'KafkaJSServerDoesNotSupportApiKey'
    Object.assign(this, { apiKey, apiName })
  }
}

export interface KafkaJSServerDoesNotSupportApiKeyMetadata {
  apiKey: number
  apiName: string
}

export interface KafkaJSDeleteTopicRecordsErrorPartition {
  partition: number
  offset: string
  error: KafkaJSError
}

export interface KafkaJSDeleteTopicRecordsErrorTopic {
  topic: string
  partitions: KafkaJSDeleteTopicRecordsErrorPartition[]
}

/** `deleteTopicRecords` has failed for `partitions`. It is retriable if all their errors are. */
export class KafkaJSDeleteTopicRecordsError extends KafkaJSError {
  readonly partitions: readonly KafkaJSDeleteTopicRecordsErrorPartition[]
  constructor({ partitions }: KafkaJSDeleteTopicRecordsErrorTopic) {
    super('Error while deleting records', {
      retriable: partitions.every(({ error }) => error.retriable),
    })
    this.name = 'KafkaJSDeleteTopicRecordsError'
    this.partitions = partitions
  }
}

/** A partition of `deleteTopicRecords` does not exist, so it has no leader. */
export class KafkaJSBrokerNotFound extends KafkaJSError {
  override readonly name = 'KafkaJSBrokerNotFound'
}

/** A fetched message is cut off. Exported for compatibility; never thrown. */
export class KafkaJSPartialMessageError extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSPartialMessageError'
}

/** SASL authentication has failed, for example because of wrong credentials. */
export class KafkaJSSASLAuthenticationError extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSSASLAuthenticationError'
}

/** A group has no coordinator. Exported for compatibility; never thrown. */
export class KafkaJSGroupCoordinatorNotFound extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSGroupCoordinatorNotFound'
}

/** The configuration has an option that this package does not support: `socketFactory`. */
export class KafkaJSNotImplemented extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSNotImplemented'
}

/** The leaders of new topics were not elected within the timeout of `createTopics`. */
export class KafkaJSTimeout extends KafkaJSNonRetriableError {
  override readonly name: string = 'KafkaJSTimeout'
}

/** An internal lock was not free in time. Exported for compatibility; never thrown. */
export class KafkaJSLockTimeout extends KafkaJSTimeout {
  override readonly name = 'KafkaJSLockTimeout'
}

/** A message has an unknown format. Exported for compatibility; never thrown. */
export class KafkaJSUnsupportedMagicByteInMessageSet extends KafkaJSNonRetriableError {
  override readonly name = 'KafkaJSUnsupportedMagicByteInMessageSet'
}

/** Several topics or partitions of one admin call have failed. `errors` has one for each. */
export class KafkaJSAggregateError extends Error {
  readonly errors: (Error | string)[]
  constructor(message: Error | string, errors: (Error | string)[]) {
    super(typeof message === 'string' ? message : message.message)
    this.name = 'KafkaJSAggregateError'
    this.errors = errors
  }
}

/** An unexpected state, which indicates a bug. Exported for compatibility; never thrown. */
export class KafkaJSInvariantViolation extends KafkaJSNonRetriableError {
  constructor(error: Error | string) {
    const message = typeof error === 'string' ? error : error.message
    super(`Invariant violated: ${message}. This is likely a bug and should be reported.`)
    this.name = 'KafkaJSInvariantViolation'
  }
}

/** A variable-length integer is malformed. Only `kafkajs/src/protocol/decoder` throws it. */
export class KafkaJSInvalidVarIntError extends KafkaJSNonRetriableError {}

/** A variable-length long is malformed. Only `kafkajs/src/protocol/decoder` throws it. */
export class KafkaJSInvalidLongError extends KafkaJSNonRetriableError {}

/** The brokers to fetch from have changed. Exported for compatibility; never thrown. */
export class KafkaJSFetcherRebalanceError extends Error {}

/** No broker is known to fetch from. Exported for compatibility; never thrown. */
export class KafkaJSNoBrokerAvailableError extends KafkaJSError {
  override readonly name = 'KafkaJSNoBrokerAvailableError'
  constructor() {
    super('No broker available')
  }
}
