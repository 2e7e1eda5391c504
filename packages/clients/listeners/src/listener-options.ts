import { types } from 'node:util'
import type { ConsumerConfig, ConsumerRecord, TopicPartition } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import type { StandardSchema } from '@samsa/serde'
import { camelName } from '@samsa/settings'
import { invalidTopicName } from '@samsa/stdx'
import { planRounds } from './retry-topics.ts'
import type { RetryTopicOptions } from './retry-topics.ts'

export type AnyRecord = ConsumerRecord<unknown, unknown>

const ACK_MODES = ['time', 'count', 'batch', 'record', 'manual', 'manual-immediate'] as const

/**
 * When the offsets of handled records are committed. `time`: every `ackTimeMs`. The others commit
 * then too, and also after `ackCount` records (`count`), after the records of a fetch (`batch`), or
 * after each call of the handler (`record`). With `manual` a record only counts as handled after
 * `context.ack()`; `manual-immediate` also commits it at once.
 */
export type AckMode = (typeof ACK_MODES)[number]

export const ERROR_ACTIONS = ['retry', 'retry-topic', 'dead-letter', 'skip', 'stop'] as const

/**
 * `retry` calls the handler again after `retryBackoff`, `skip` commits the record unhandled, `stop`
 * stops the listener before the record.
 */
export type ErrorAction = (typeof ERROR_ACTIONS)[number]

export interface ListenerFailure {
  readonly listener: string
  readonly error: unknown
  /**
   * One record, or a batch if it is not known which of its records has failed. Reading `value`
   * throws if that was the failure.
   */
  readonly records: readonly AnyRecord[]
  /** 1 for the first delivery. */
  readonly attempt: number
  /** What the options of the listener prescribe. */
  readonly action: ErrorAction
}

/** The options that an application can set for all its listeners. */
export interface ListenerDefaults {
  /** The number of handlers that run at the same time; 1 by default. */
  readonly concurrency?: number
  /**
   * Which records are handled in order: those of a `partition` (default), or only those with the
   * same `key`.
   */
  readonly orderedBy?: 'partition' | 'key'
  /** `time` by default. */
  readonly ackMode?: AckMode
  /** 1000 by default. */
  readonly ackTimeMs?: number
  /** For the mode `count`; 100 by default. */
  readonly ackCount?: number
  /**
   * How often the handler is called again while the records behind wait. 2 by default, 0 with
   * `retryTopics`. May be Infinity.
   */
  readonly retries?: number
  /**
   * The wait before a retry doubles from `firstMs` (100) to `largestMs` (10000), and varies by 20
   * %.
   */
  readonly retryBackoff?: { readonly firstMs: number; readonly largestMs: number }
  /**
   * If it returns false, the record is not retried. Neither is it after a NotRetriableError, or if
   * it cannot be deserialized.
   */
  readonly isRetriable?: (error: unknown) => boolean
  /**
   * Retries a record from other topics, so that the records behind it do not wait. It loses its
   * place in the order.
   */
  readonly retryTopics?: RetryTopicOptions | false
  /**
   * Where a record goes after its last attempt; `<topic>-dlt` by default. With false such a record
   * stops the listener.
   */
  readonly deadLetterTopic?: string | false | ((topic: string, error: unknown) => string)
  /**
   * Called after each failure. It may return another action. If it throws, the listener restarts
   * before the record.
   */
  readonly onError?: (failure: ListenerFailure) => ErrorAction | void | Promise<ErrorAction | void>
  /** Also writes the headers of Spring for Apache Kafka to retry topics and dead letters. */
  readonly springHeaders?: boolean
  /** Whether the listener starts with the application; true by default. */
  readonly autoStart?: boolean
  /** Reports the event `idle` after this time without records. */
  readonly idleEventMs?: number
  /**
   * Settings of the consumer. Other than in a plain consumer, the defaults are `earliest`,
   * `read_committed`, `string` keys and `json` values.
   */
  readonly consumer?: ConsumerConfig<unknown, unknown>
}

export interface ListenerOptions extends ListenerDefaults {
  /** The name in logs, events and the health report; by default the topics. */
  readonly id?: string
  readonly topics?: string | readonly string[] | RegExp
  /** Reads these partitions without joining the group. With `offset`, each start begins there. */
  readonly partitions?: readonly (TopicPartition & { readonly offset?: number })[]
  readonly groupId?: string
  /**
   * The handler receives an array of records of one partition, at most `consumer.maxPollRecords`
   * (500).
   */
  readonly batch?: boolean
  /**
   * A synchronous validator of values, such as a Zod schema. The handler receives its output;
   * invalid records become dead letters.
   */
  readonly schema?: StandardSchema<unknown, unknown>
  /** Records for which it returns false count as handled. */
  readonly filter?: (record: AnyRecord) => boolean
  /**
   * Sends the result of the handler: with true to the topic that the request names, otherwise to
   * this topic.
   */
  readonly replyTo?: true | string
  /**
   * With `replyTo: true`: the topics that a request may name. By default all but internal ones.
   * Another request fails before its handler runs.
   */
  readonly allowedReplyTopics?: readonly string[]
  /**
   * Each call of the handler is a transaction, which includes the offsets and all that the handler
   * sends with the template.
   */
  readonly transactional?: boolean
  /**
   * Reads the topics as a queue (KIP-932): `groupId` names a share group, and records have no
   * order.
   */
  readonly shareGroup?: boolean
}

/**
 * A batch handler throws this to name the record that has failed. The records before it count as
 * handled, and those after it are delivered again.
 */
export class BatchFailedError extends Error {
  readonly record: Pick<AnyRecord, 'offset'>
  /** @internal An exception filter of Nest has dealt with the record, but not with those after it. */
  isHandled = false

  constructor(record: Pick<AnyRecord, 'offset'>, cause: unknown) {
    super(`The record at offset ${record.offset} has failed`, { cause })
    this.name = 'BatchFailedError'
    this.record = record
  }
}

export const defaultNames: readonly (keyof ListenerDefaults)[] = [
  'concurrency',
  'orderedBy',
  'ackMode',
  'ackTimeMs',
  'ackCount',
  'retries',
  'retryBackoff',
  'isRetriable',
  'retryTopics',
  'deadLetterTopic',
  'onError',
  'springHeaders',
  'autoStart',
  'idleEventMs',
  'consumer',
]
const FLAGS = ['springHeaders', 'autoStart', 'batch', 'transactional', 'shareGroup'] as const
const ownNames = [
  'id',
  'topics',
  'partitions',
  'groupId',
  'batch',
  'schema',
  'filter',
  'replyTo',
  'allowedReplyTopics',
  'transactional',
  'shareGroup',
]

/** The options of a listener with those of its application. */
export interface ListenerSettings extends ListenerOptions {
  readonly id: string
  readonly groupId: string
  /** Empty for a pattern. */
  readonly topicNames: readonly string[]
}

/**
 * Throws a TypeError that names the listener if its options are invalid or contradict each other.
 */
export function readSettings(
  given: ListenerOptions,
  defaults: ListenerDefaults,
  defaultGroupId: string | undefined,
): ListenerSettings {
  const { topics, partitions = [] } = given
  const topicNames =
    topics instanceof RegExp
      ? []
      : [...new Set([topics ?? partitions.map(({ topic }) => topic)].flat())]
  const id = given.id ?? (topics instanceof RegExp ? String(topics) : topicNames.join(','))
  toolkit.checkOptions(`Listener ${id}`, given, [...defaultNames, ...ownNames])
  const groupId = given.groupId ?? defaultGroupId ?? ''
  const settings = {
    ...defaults,
    ...givenSettings(given),
    consumer: { ...givenSettings(defaults.consumer), ...givenSettings(given.consumer) },
    id,
    groupId,
    topicNames,
  }
  toolkit.checkFlags(`Listener ${id}`, settings, FLAGS)
  const problem = findProblem(settings) ?? findTypeProblem(settings) ?? findIgnored(given, settings)
  if (problem !== undefined) throw new TypeError(`Listener ${id}: ${problem}`)
  toolkit.checkOptions(`retryBackoff of listener ${id}`, settings.retryBackoff ?? {}, [
    'firstMs',
    'largestMs',
  ])
  for (const place of partitions)
    toolkit.checkOptions(`A partition of listener ${id}`, place, ['topic', 'partition', 'offset'])
  return settings
}

/** With names in camel case, and without undefined values, which would hide a default. */
export function givenSettings<Settings extends object>(settings: Settings | undefined): Settings {
  const entries = Object.entries(settings ?? {}).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries.map(([name, value]) => [camelName(name), value])) as Settings
}

function findProblem(settings: ListenerSettings): string | undefined {
  const {
    topics,
    partitions,
    topicNames,
    ackMode = 'time',
    orderedBy = 'partition',
    retries = 0,
    retryBackoff,
    consumer = {},
  } = settings
  if ((topics === undefined) === (partitions === undefined))
    return 'set either topics or partitions'
  const hasNames =
    topicNames.length > 0 && topicNames.every((name) => typeof name === 'string' && name !== '')
  if (!(topics instanceof RegExp) && !hasNames)
    return 'topics must be a name, a list of names or a RegExp'
  const badName = topicNames.map(invalidTopicName).find(Boolean)
  if (badName !== undefined) return badName
  if (settings.groupId === '') return 'set groupId, for the listener or for the application'
  if (!ACK_MODES.includes(ackMode))
    return `ackMode must be one of ${ACK_MODES.join(', ')}, not ${ackMode}`
  if (orderedBy !== 'partition' && orderedBy !== 'key')
    return `orderedBy must be partition or key, not ${String(orderedBy)}`
  for (const name of ['concurrency', 'ackTimeMs', 'ackCount', 'idleEventMs'] as const) {
    const value = settings[name] ?? 1
    if (!Number.isInteger(value) || value < 1)
      return `${name} must be a whole number of 1 or more, not ${value}`
  }
  if (!isCount(retries) && retries !== Infinity)
    return `retries must be a whole number of 0 or more, not ${retries}`
  if (retryBackoff !== undefined && !(retryBackoff.firstMs >= 0 && retryBackoff.largestMs >= 0))
    return 'retryBackoff needs firstMs and largestMs of 0 or more'
  for (const name of ['filter', 'isRetriable'] as const)
    if (types.isAsyncFunction(settings[name]))
      return `${name} must not be async, since a promise always counts as true`
  if (consumer.groupId !== undefined)
    return 'groupId is an option of the listener, not of its consumer'
  if (consumer.enableAutoCommit !== undefined)
    return 'the listener commits offsets: use ackMode in place of enableAutoCommit'
  const isInvalidAllowList =
    settings.allowedReplyTopics !== undefined &&
    !(settings.replyTo === true && Array.isArray(settings.allowedReplyTopics))
  if (isInvalidAllowList)
    return 'allowedReplyTopics must be a list of names, and needs replyTo: true'
  return findDeadLetterProblem(settings) ?? findConflict(settings)
}

const isCount = (value: number): boolean => Number.isInteger(value) && value >= 0

/** These would only show later, most of them as a failure of each record. */
function findTypeProblem(settings: ListenerSettings): string | undefined {
  const { schema, replyTo = true, partitions = [] } = settings
  for (const name of ['filter', 'isRetriable', 'onError'] as const)
    if (settings[name] !== undefined && typeof settings[name] !== 'function')
      return `${name} must be a function`
  if (schema !== undefined && !('~standard' in Object(schema)))
    return 'schema must be a Standard Schema, such as one of Zod or Valibot'
  if (!partitions.every(({ offset = 0 }) => isCount(offset)))
    return 'the offset of a partition must be a whole number of 0 or more'
  if (replyTo === true) return undefined
  if (typeof replyTo !== 'string') return 'replyTo must be true or the name of a topic'
  return invalidTopicName(replyTo)
}

/** The defaults of an application need not apply to each of its listeners. */
function findIgnored(given: ListenerOptions, settings: ListenerSettings): string | undefined {
  if (settings.consumer?.autoCommitIntervalMs !== undefined)
    return 'the listener commits offsets: use ackTimeMs in place of autoCommitIntervalMs'
  if (given.ackCount !== undefined && settings.ackMode !== 'count')
    return 'ackCount needs the ackMode count'
  if (given.orderedBy !== undefined && settings.shareGroup === true)
    return 'shareGroup cannot be combined with orderedBy'
  return undefined
}

/** The topic is created at the first failure, which is too late to learn that it cannot be. */
function findDeadLetterProblem(settings: ListenerSettings): string | undefined {
  const { deadLetterTopic: given, topicNames } = settings
  if (given === false || typeof given === 'function') return undefined
  if (given !== undefined && typeof given !== 'string')
    return `deadLetterTopic must be a name, a function or false, not ${String(given)}`
  if (given && topicNames.includes(given)) return `it reads its own dead letter topic ${given}`
  const names = given ? [given] : topicNames.map((name) => `${name}-dlt`)
  const rounds = settings.retryTopics ? planRounds(settings.id, settings.retryTopics) : []
  const looping = rounds
    .flatMap(({ suffix }) => topicNames.map((name) => name + suffix))
    .find((name) => names.includes(name))
  if (looping !== undefined) return `it would retry from its own dead letter topic ${looping}`
  const problem = names.map(invalidTopicName).find(Boolean)
  return problem && `its dead letter topic cannot be created. ${problem}`
}

function findConflict(settings: ListenerSettings): string | undefined {
  const used = {
    batch: settings.batch === true,
    transactional: settings.transactional === true,
    shareGroup: settings.shareGroup === true,
    replyTo: settings.replyTo !== undefined,
    partitions: settings.partitions !== undefined,
    retryTopics: Boolean(settings.retryTopics),
    ackMode: (settings.ackMode ?? 'time') !== 'time',
    "orderedBy: 'key'": settings.orderedBy === 'key',
    'a pattern of topics': settings.topics instanceof RegExp,
  }
  const conflicts: readonly (readonly [keyof typeof used, ...(keyof typeof used)[]])[] = [
    ['batch', "orderedBy: 'key'", 'replyTo'],
    ['transactional', "orderedBy: 'key'", 'ackMode'],
    ['retryTopics', 'a pattern of topics'],
    [
      'shareGroup',
      'batch',
      'transactional',
      'partitions',
      'retryTopics',
      'ackMode',
      "orderedBy: 'key'",
      'a pattern of topics',
    ],
  ]
  for (const [option, ...others] of conflicts) {
    const other = others.find((candidate) => used[candidate])
    if (used[option] && other !== undefined) return `${option} cannot be combined with ${other}`
  }
  return undefined
}
