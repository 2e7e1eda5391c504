import type { RecordHeader } from '@samsa/protocol'
import { parseBigEndian } from '@samsa/stdx'
import { HEADERS } from './run-options.ts'

/**
 * The contents of the headers of a dead letter. Fields that the writer does not set are undefined.
 * The headers are specified in docs/develop/dead-letters.md.
 */
export interface DeadLetter {
  /**
   * The software that wrote the dead letter: `consumer.run`, a sink connector of Kafka Connect, a
   * Kafka Streams application, a share group, or Spring for Apache Kafka.
   */
  readonly writtenBy: 'client' | 'connect' | 'streams' | 'share-group' | 'spring'
  /** The topic of the original record. */
  readonly topic: string | undefined
  readonly partition: number | undefined
  readonly offset: number | undefined
  /**
   * The timestamp of the original record. Connect and Streams use it as the timestamp of the dead
   * letter; share groups do not keep it.
   */
  readonly timestamp: number | undefined
  /** The consumer group that read the record. Connect and Streams do not set it. */
  readonly group: string | undefined
  /** The class or name of the error, for example `java.lang.IllegalStateException`. */
  readonly errorName: string | undefined
  readonly errorMessage: string | undefined
  readonly errorStack: string | undefined
  /**
   * The step that failed: `handler`, `key-deserializer` or `value-deserializer` for the client, for
   * Connect a stage such as `VALUE_CONVERTER`.
   */
  readonly stage: string | undefined
  /**
   * For the client the number of times the record went through the retry topic, for a share group
   * and for Spring's retry topics the number of deliveries.
   */
  readonly attempts: number | undefined
  /**
   * The name of the connector. `task` is the number of its task, and `className` the class that
   * failed.
   */
  readonly connector: string | undefined
  readonly taskId: number | undefined
  readonly className: string | undefined
}

type HeaderField = Exclude<keyof DeadLetter, 'writtenBy'>

/** The header of each field. Of several names, the first that the record has applies. */
type Form = Pick<DeadLetter, 'writtenBy'> &
  Readonly<Partial<Record<HeaderField, string | readonly string[]>>>

const FORMS: readonly Form[] = [
  {
    writtenBy: 'client',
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
  {
    writtenBy: 'connect',
    topic: '__connect.errors.topic',
    partition: '__connect.errors.partition',
    offset: '__connect.errors.offset',
    errorName: '__connect.errors.exception.class.name',
    errorMessage: '__connect.errors.exception.message',
    errorStack: '__connect.errors.exception.stacktrace',
    stage: '__connect.errors.stage',
    connector: '__connect.errors.connector.name',
    taskId: '__connect.errors.task.id',
    className: '__connect.errors.class.name',
  },
  {
    writtenBy: 'streams',
    topic: '__streams.errors.topic',
    partition: '__streams.errors.partition',
    offset: '__streams.errors.offset',
    errorName: '__streams.errors.exception',
    errorMessage: '__streams.errors.message',
    errorStack: '__streams.errors.stacktrace',
  },
  {
    writtenBy: 'share-group',
    topic: '__dlq.errors.topic',
    partition: '__dlq.errors.partition',
    offset: '__dlq.errors.offset',
    group: '__dlq.errors.group',
    errorMessage: '__dlq.errors.message',
    attempts: '__dlq.errors.delivery.count',
  },
  // An error handler's DeadLetterPublishingRecoverer, and @RetryableTopic.
  springForm('kafka_dlt-'),
  { ...springForm('kafka_'), attempts: 'retry_topic-attempts' },
]

function springForm(prefix: string): Form {
  const exception = (name: string): string[] => [
    `${prefix}exception-${name}`,
    `${prefix}key-exception-${name}`,
  ]
  return {
    writtenBy: 'spring',
    topic: `${prefix}original-topic`,
    partition: `${prefix}original-partition`,
    offset: `${prefix}original-offset`,
    timestamp: `${prefix}original-timestamp`,
    group: 'kafka_dlt-original-consumer-group',
    // Spring wraps whatever a listener throws, so the cause says more.
    errorName: [`${prefix}exception-cause-fqcn`, ...exception('fqcn')],
    errorMessage: exception('message'),
    errorStack: exception('stacktrace'),
  }
}

/** Without the group, which has the same header in both forms of Spring. */
const formByHeader = new Map(
  FORMS.flatMap((form) => {
    const { writtenBy: _writer, group: _group, ...names } = form
    return Object.values(names)
      .flat()
      .map((name) => [name, form] as const)
  }),
)

type Value = Uint8Array | string | null | undefined
/** Headers as a list, as in this client, or as an object by name, as in kafkajs. */
export type HeadersOfRecord =
  | readonly RecordHeader[]
  | Readonly<Record<string, Value | readonly Value[]>>

function toList(headers: HeadersOfRecord): readonly { key: string; value: Value }[] {
  if (isList(headers)) return headers
  return Object.entries(headers).flatMap(([key, given]) =>
    (isList(given) ? given : [given]).map((value) => ({ key, value })),
  )
}

function isList<T>(
  given: readonly T[] | object | string | null | undefined,
): given is readonly T[] {
  return Array.isArray(given)
}

/**
 * Reads the headers of a dead letter of `consumer.run`, Kafka Connect, Kafka Streams, a share group
 * or Spring for Apache Kafka. Returns undefined if the record is not a dead letter. If a record
 * became a dead letter several times, it has several sets of headers, and the last set applies.
 */
export function readDeadLetter(record: {
  readonly headers?: HeadersOfRecord | undefined
}): DeadLetter | undefined {
  const headers = toList(record.headers ?? [])
  const form = formByHeader.get(headers.findLast(({ key }) => formByHeader.has(key))?.key ?? '')
  if (form === undefined) return undefined
  const { writtenBy } = form
  const bytes = (field: HeaderField): Buffer | undefined => {
    for (const name of [form[field] ?? []].flat()) {
      const value = headers.findLast(({ key }) => key === name)?.value
      if (value !== null && value !== undefined) return Buffer.from(value)
    }
    return undefined
  }
  const text = (field: HeaderField): string | undefined => bytes(field)?.toString()
  const number = (field: HeaderField): number | undefined =>
    writtenBy === 'spring' ? parseBigEndian(bytes(field)) : parseDecimal(text(field))
  const attempts = number('attempts')
  return {
    writtenBy,
    topic: text('topic'),
    partition: number('partition'),
    offset: number('offset'),
    timestamp: number('timestamp'),
    group: text('group'),
    errorName: text('errorName'),
    errorMessage: text('errorMessage'),
    errorStack: text('errorStack'),
    stage: text('stage'),
    // Spring writes the number of the next delivery.
    attempts: writtenBy === 'spring' && attempts ? attempts - 1 : attempts,
    connector: text('connector'),
    taskId: number('taskId'),
    className: text('className'),
  }
}

/** Streams sets -1 if the record does not come from a topic. */
function parseDecimal(text = ''): number | undefined {
  return /^\d+$/.test(text) ? Number(text) : undefined
}
