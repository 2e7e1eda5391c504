import { HEADERS } from './run-options.ts'

export type DeadLetterField =
  | 'topic'
  | 'partition'
  | 'offset'
  | 'timestamp'
  | 'group'
  | 'errorName'
  | 'errorMessage'
  | 'errorStack'
  | 'stage'
  | 'attempts'
  | 'connector'
  | 'taskId'
  | 'className'

/** The headers with which some software marks a record that has failed. */
export interface DeadLetterFormat {
  readonly writtenBy:
    | 'client'
    | 'connect'
    | 'streams'
    | 'share-group'
    | 'spring'
    | 'spring-cloud-stream'
    | 'quarkus'
    | 'micronaut'
  /** The header of each field. Of several names, the first that the record has applies. */
  readonly fields: Readonly<Partial<Record<DeadLetterField, string | readonly string[]>>>
  /** Matches all its headers. A redrive removes them. */
  readonly headers: RegExp
  /** The headers by which it is recognized, if those of `fields` are too common for that. */
  readonly marks?: readonly string[]
  /** Big-endian, and not decimal text. */
  readonly hasBinaryNumbers?: true
  /** The names of the topics in which records with these headers wait for another attempt. */
  readonly retryTopics?: RegExp
}

/** All formats that Samsa recognizes, with sources in docs/reference/dead-letter-headers.md. */
export const DEAD_LETTER_FORMATS: readonly DeadLetterFormat[] = [
  {
    writtenBy: 'client',
    headers: /^samsa-(original-|retry-|error|group$|destination-topic$)/,
    fields: {
      topic: HEADERS.topic,
      partition: HEADERS.partition,
      offset: HEADERS.offset,
      timestamp: HEADERS.timestamp,
      group: HEADERS.group,
      errorName: HEADERS.errorName,
      errorMessage: HEADERS.errorMessage,
      errorStack: HEADERS.errorStack,
      stage: HEADERS.stage,
      attempts: HEADERS.attempt,
    },
  },
  {
    writtenBy: 'connect',
    headers: /^__connect\.errors\./,
    fields: {
      ...origin('__connect.errors.'),
      errorName: '__connect.errors.exception.class.name',
      errorMessage: '__connect.errors.exception.message',
      errorStack: '__connect.errors.exception.stacktrace',
      stage: '__connect.errors.stage',
      connector: '__connect.errors.connector.name',
      taskId: '__connect.errors.task.id',
      className: '__connect.errors.class.name',
    },
  },
  {
    writtenBy: 'streams',
    headers: /^__streams\.errors\./,
    fields: {
      ...origin('__streams.errors.'),
      errorName: '__streams.errors.exception',
      errorMessage: '__streams.errors.message',
      errorStack: '__streams.errors.stacktrace',
    },
  },
  {
    writtenBy: 'share-group',
    headers: /^__dlq\.errors\./,
    fields: {
      ...origin('__dlq.errors.'),
      group: '__dlq.errors.group',
      errorMessage: '__dlq.errors.message',
      attempts: '__dlq.errors.delivery.count',
    },
  },
  // An error handler's DeadLetterPublishingRecoverer, and @RetryableTopic.
  spring('kafka_dlt-'),
  spring('kafka_', { attempts: 'retry_topic-attempts' }),
  {
    writtenBy: 'spring-cloud-stream',
    headers:
      /^x-(original-(topic|partition|offset|timestamp(-type)?)|exception-(fqcn|message|stacktrace))$/,
    marks: ['x-exception-fqcn'],
    hasBinaryNumbers: true,
    fields: {
      ...origin('x-original-'),
      timestamp: 'x-original-timestamp',
      errorName: 'x-exception-fqcn',
      errorMessage: 'x-exception-message',
      errorStack: 'x-exception-stacktrace',
    },
  },
  // The failure strategies dead-letter-queue and delayed-retry-topic of SmallRye.
  quarkus('dead-letter-'),
  quarkus('delayed-retry-', {
    timestamp: 'delayed-retry-original-timestamp',
    attempts: 'delayed-retry-count',
  }),
  {
    writtenBy: 'micronaut',
    headers: /^micronaut-kafka-(original|exception|retry)-/,
    retryTopics: /[-._]retry([-._]\w+)?$/,
    fields: {
      ...origin('micronaut-kafka-original-'),
      errorName: 'micronaut-kafka-exception-class',
      errorMessage: 'micronaut-kafka-exception-message',
    },
  },
]

type Fields = DeadLetterFormat['fields']

function origin(prefix: string): Fields {
  return { topic: `${prefix}topic`, partition: `${prefix}partition`, offset: `${prefix}offset` }
}

function spring(prefix: string, more: Fields = {}): DeadLetterFormat {
  const exception = (name: string): string[] => [
    `${prefix}exception-${name}`,
    `${prefix}key-exception-${name}`,
  ]
  return {
    writtenBy: 'spring',
    headers: /^retry_topic-|^kafka_(dlt-)?(original|(key-)?exception)-/,
    hasBinaryNumbers: true,
    retryTopics: /-retry(-\d+)?$/,
    fields: {
      ...origin(`${prefix}original-`),
      timestamp: `${prefix}original-timestamp`,
      group: 'kafka_dlt-original-consumer-group',
      // Spring wraps whatever a listener throws, so the cause says more.
      errorName: [`${prefix}exception-cause-fqcn`, ...exception('fqcn')],
      errorMessage: exception('message'),
      errorStack: exception('stacktrace'),
      ...more,
    },
  }
}

function quarkus(prefix: string, more: Fields = {}): DeadLetterFormat {
  return {
    writtenBy: 'quarkus',
    headers: /^(dead-letter|delayed-retry|deserialization-failure)-/,
    retryTopics: /_retry_\d+$/,
    fields: {
      ...origin(prefix),
      errorName: `${prefix}exception-class-name`,
      errorMessage: `${prefix}reason`,
      ...more,
    },
  }
}
