import { RecordDeserializationError, retryHeaders } from '@samsa/client'
import type { OutgoingHeader } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { backoffMs } from '@samsa/ports'
import { unlessThrown } from '@samsa/stdx'
import { printDefaults } from '@samsa/values'
import type { Environment } from './environment.ts'
import { DEFAULTS_HEADER, Serialized } from './formats.ts'
import { ERROR_ACTIONS } from './listener-options.ts'
import type { AnyRecord, ErrorAction, ListenerSettings } from './listener-options.ts'
import { readRetryState, planRounds } from './retry-topics.ts'
import type { RetryRound } from './retry-topics.ts'
import { isStaleSpringHeader, buildSpringHeaders } from './spring-headers.ts'

/** A failed call of a handler. */
export interface Failure {
  readonly error: unknown
  readonly records: readonly AnyRecord[]
  /** The topic of the listener, also for records of a retry topic. */
  readonly topic: string
  /** How often the records have been through a retry topic. */
  readonly round: number
  /** How often they have been retried in place since then. */
  readonly retries: number
}

const BACKOFF = { firstMs: 100, largestMs: 10_000 }

/**
 * Decides what happens after a failure, and sends records to retry topics and dead letter topics.
 */
export class ErrorPolicy {
  readonly rounds: readonly RetryRound[]
  readonly #environment: Environment
  readonly #settings: ListenerSettings
  readonly #retries: number

  constructor(environment: Environment, settings: ListenerSettings) {
    this.#environment = environment
    this.#settings = settings
    this.rounds = settings.retryTopics ? planRounds(settings.id, settings.retryTopics) : []
    this.#retries = settings.retries ?? (this.rounds.length > 0 ? 0 : 2)
  }

  /** The number of a delivery, from 1. */
  attempt(round: number, retries: number): number {
    return (
      (round === 0 || this.#retries === Infinity ? round : round * (this.#retries + 1)) +
      retries +
      1
    )
  }

  backoffMs(retries: number): number {
    return backoffMs(retries, this.#environment.random, this.#settings.retryBackoff ?? BACKOFF)
  }

  async decide(failure: Failure): Promise<ErrorAction> {
    const { id, onError } = this.#settings
    const details = {
      error: failure.error,
      records: failure.records,
      attempt: this.attempt(failure.round, failure.retries),
    }
    const planned = this.#plan(failure)
    const chosen = await onError?.({ listener: id, ...details, action: planned })
    // A function such as `(failure) => list.push(failure)` returns something without meaning to.
    const action = typeof chosen === 'string' ? chosen : planned
    if (!ERROR_ACTIONS.includes(action))
      throw new TypeError(
        `onError returned '${action}': expected one of ${ERROR_ACTIONS.join(', ')}`,
      )
    if (action === 'retry-topic' && this.rounds.length === 0)
      throw new TypeError("onError returned 'retry-topic' without retryTopics")
    this.#environment.emit({ listener: id, type: 'handler-failed', ...details, action })
    return action
  }

  /**
   * Resolves when the broker has acknowledged the records. In a transaction they are part of it.
   */
  async forward(failure: Failure, to: 'retry-topic' | 'dead-letter'): Promise<void> {
    const { clock, producers, topics } = this.#environment
    const { groupId, springHeaders, deadLetterTopic, retryTopics } = this.#settings
    const { topic: origin, round } = failure
    const next =
      to === 'retry-topic' ? this.rounds[Math.min(round, this.rounds.length - 1)] : undefined
    const dead = (): string =>
      typeof deadLetterTopic === 'function'
        ? deadLetterTopic(origin, failure.error)
        : deadLetterTopic || `${origin}-dlt`
    const topic = next === undefined ? dead() : origin + next.suffix
    await topics.ensure(topic, origin)
    const producer = producers.current
    const partitions = (await producer.partitionsFor(topic)).length
    const error = explained(failure.error)
    const details = {
      error,
      groupId,
      destination: topic,
      attempt: round + (next ? 1 : 0),
      notBeforeMs: next && clock.nowMs() + next.delayMs,
    }
    const dueMs = details.notBeforeMs ?? clock.nowMs()
    const forSpring = (record: AnyRecord): OutgoingHeader[] => {
      const retry = { round, dueMs, originalTimestampMs: originalTimestampMs(record, round) }
      return buildSpringHeaders(record, { error, groupId, retry: retryTopics ? retry : undefined })
    }
    await producer.sendAll(
      failure.records.map((record) => ({
        topic,
        ...(record.partition < partitions && { partition: record.partition }),
        key: new Serialized(record.keyBytes),
        value: new Serialized(record.valueBytes),
        headers: buildHeaders(record, details, springHeaders === true ? forSpring(record) : []),
      })),
    )
  }

  #plan({ error, records, round, retries }: Failure): ErrorAction {
    const { isRetriable, retryTopics, deadLetterTopic } = this.#settings
    if (toolkit.isWorthRetry(error, isRetriable)) {
      if (retries < this.#retries || toolkit.failsAnyRecord(error)) return 'retry'
      const oldestMs =
        this.#environment.clock.nowMs() -
        ((retryTopics ? retryTopics.timeoutMs : undefined) ?? Infinity)
      const hasTimeLeft =
        round < this.rounds.length &&
        records
          .map((record) => originalTimestampMs(record, round))
          .some((timestampMs) => timestampMs > oldestMs || timestampMs < 0)
      if (hasTimeLeft) return 'retry-topic'
    }
    return deadLetterTopic === false ? 'stop' : 'dead-letter'
  }
}

/** Ours follow those for Spring, because readers take the last set and ours says more. */
function buildHeaders(
  record: AnyRecord,
  details: toolkit.FailureDetails,
  forSpring: readonly OutgoingHeader[],
): OutgoingHeader[] {
  const headers = toolkit
    .failureHeaders(record, details)
    .filter((header) => !isStaleSpringHeader(header) && header.key !== DEFAULTS_HEADER)
  const ofFailure = headers.findIndex(({ key }) => key === retryHeaders.attempt)
  return [...headers.toSpliced(ofFailure, 0, ...forSpring), ...defaultsHeaders(record)]
}

/** Reading the value throws if that is why the record has failed. */
function defaultsHeaders(record: AnyRecord): { key: string; value: string }[] {
  const value = unlessThrown(() => printDefaults(record.value))
  return value === undefined ? [] : [{ key: DEFAULTS_HEADER, value }]
}

function originalTimestampMs(record: AnyRecord, round: number): number {
  return round === 0 ? record.timestamp : readRetryState(record).originalTimestampMs
}

/**
 * The message of a RecordDeserializationError advises a seek. The reader of a dead letter needs to
 * know what is wrong with the record.
 */
export function explained(error: unknown): unknown {
  if (!(error instanceof RecordDeserializationError && error.cause instanceof Error)) return error
  const { name, part, cause } = error
  return Object.assign(
    new Error(`The ${part} cannot be read: ${cause.message}`, { cause: error }),
    { name },
  )
}
