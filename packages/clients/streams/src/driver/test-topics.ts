import type { Ring } from '@samsa/stdx'

import { NO_HEADERS } from '../processor/record.ts'
import type { Headers, StreamRecord } from '../processor/record.ts'
import { fromBytes } from '../serdes/serde.ts'
import type { Serde, ValidatingSerde } from '../serdes/serde.ts'
import type { WithSerdes } from '../topology/options.ts'
import { checkedAdvance } from './manual-clock.ts'

export type BytesRecord = StreamRecord<Buffer | null, Buffer | null>

export interface TestRecord<K, V> {
  readonly key?: K | null
  readonly value: V | null
  /** By default the time of the input topic. */
  readonly timestamp?: number | undefined
  readonly headers?: Headers | undefined
}

export interface InputTopicOptions<K, V, KeyInput = never, ValueInput = never> {
  readonly key?: ValidatingSerde<K, KeyInput> | undefined
  readonly value?: ValidatingSerde<V, ValueInput> | undefined
  /** The timestamp of the first record that has none. By default the driver's wall clock. */
  readonly startMs?: number
  /** Added to the topic's time after each such record. */
  readonly autoAdvanceMs?: number
}

/** The serdes of each topic, such as the result of `streamSerdes` of `@samsa/serde`. */
export type TestTopics = Readonly<Record<string, WithSerdes<unknown, unknown>>>

/** The keys or values that are read from one of the `TestTopics`. */
export type Read<Topic, Part extends string> =
  Topic extends Record<Part, Serde<infer T>> ? T : string

/** Those that can be piped into it. */
export type Piped<Topic, Part extends string> =
  | Read<Topic, Part>
  | (Topic extends Record<Part, { readonly '~input'?: infer Input }>
      ? unknown extends Input
        ? never
        : Input
      : never)

/**
 * Each method returns after the topology has processed the records, and throws what the topology
 * throws.
 */
export class TestInputTopic<K, V> {
  readonly #pipe: (record: StreamRecord<K | null, V | null>) => void
  readonly #autoAdvanceMs: number
  #timeMs: number

  constructor(
    pipe: (record: StreamRecord<K | null, V | null>) => void,
    startMs: number,
    autoAdvanceMs: number,
  ) {
    this.#pipe = pipe
    this.#timeMs = startMs
    this.#autoAdvanceMs = checkedAdvance(autoAdvanceMs)
  }

  /**
   * Passes one record through the topology. `timestamp` is in milliseconds since 1970. Without it
   * the record has the topic's time, which then moves on by `autoAdvanceMs`.
   */
  pipeInput(
    key: K | null,
    value: V | null,
    timestamp?: number,
    headers: Headers = NO_HEADERS,
  ): void {
    this.#pipe({ key, value, timestamp: timestamp ?? this.#timeMs, headers })
    if (timestamp === undefined) this.#timeMs += this.#autoAdvanceMs
  }

  /** Pipes a record with a null key for each value, at the topic's time. */
  pipeValueList(values: Iterable<V | null>): void {
    for (const value of values) this.pipeInput(null, value)
  }

  /** Pipes a record for each `[key, value]` pair, at the topic's time. */
  pipeKeyValueList(pairs: Iterable<readonly [K | null, V | null]>): void {
    for (const [key, value] of pairs) this.pipeInput(key, value)
  }

  /** Pipes records that may have their own timestamps and headers. A missing key is null. */
  pipeRecordList(records: Iterable<TestRecord<K, V>>): void {
    for (const { key = null, value, timestamp, headers } of records)
      this.pipeInput(key, value, timestamp, headers)
  }

  /** Advances the timestamps of later records. Stream time follows only when one is piped. */
  advanceTime(ms: number): void {
    this.#timeMs += checkedAdvance(ms)
  }
}

/**
 * The records that the topology has written to a topic. Reading removes them. Each method throws a
 * StreamsError while the driver has pending work.
 */
export class TestOutputTopic<K, V> {
  readonly #topic: string
  readonly #unread: () => Ring<BytesRecord>
  readonly #key: Serde<K>
  readonly #value: Serde<V>

  constructor(topic: string, unread: () => Ring<BytesRecord>, key: Serde<K>, value: Serde<V>) {
    this.#topic = topic
    this.#unread = unread
    this.#key = key
    this.#value = value
  }

  /** Whether all records that were written so far have been read. */
  isEmpty(): boolean {
    return this.#unread().length === 0
  }

  /** The number of records that have not been read yet. */
  getQueueSize(): number {
    return this.#unread().length
  }

  /** Removes and returns the oldest unread record. Throws a RangeError if there is none. */
  readRecord(): StreamRecord<K | null, V | null> {
    const topic = this.#topic
    const record = this.#unread().shift()
    if (record === undefined) throw new RangeError(`Topic ${topic} has no unread record`)
    const { timestamp, headers } = record
    const key = fromBytes(this.#key, record.key, { topic, isKey: true, headers })
    return {
      key,
      value: fromBytes(this.#value, record.value, { topic, isKey: false, headers }),
      timestamp,
      headers,
    }
  }

  /** Like {@link readRecord}, but returns only the value; null for a tombstone. */
  readValue(): V | null {
    return this.readRecord().value
  }

  /** Like {@link readRecord}, but returns only `[key, value]`. */
  readKeyValue(): [K | null, V | null] {
    const { key, value } = this.readRecord()
    return [key, value]
  }

  /** Removes and returns all unread records, oldest first. There may be none. */
  readRecordsToList(): StreamRecord<K | null, V | null>[] {
    return Array.from({ length: this.#unread().length }, () => this.readRecord())
  }

  /** Like {@link readRecordsToList}, but returns only the values. */
  readValuesToList(): (V | null)[] {
    return this.readRecordsToList().map(({ value }) => value)
  }

  /** Like {@link readRecordsToList}, but returns only `[key, value]` pairs. */
  readKeyValuesToList(): [K | null, V | null][] {
    return this.readRecordsToList().map(({ key, value }) => [key, value])
  }

  /** The last value of each key; null for a deleted one. Keys are equal if their bytes are. */
  readKeyValuesToMap(): Map<K | null, V | null> {
    const latest = new Map<string | undefined, [K | null, V | null]>()
    while (!this.isEmpty())
      latest.set(this.#unread().at(0)?.key?.toString('latin1'), this.readKeyValue())
    return new Map(latest.values())
  }
}
