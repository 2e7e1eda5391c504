import type { ReaderQueue, RecordSlice } from '@samsa/client'
import { isThenable, messageOf, partitionName, Ring, unlessThrown } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import { Traffic } from '../metrics/meters.ts'
import type { RecordContext } from '../processor/processor.ts'
import type { Headers, StreamRecord } from '../processor/record.ts'
import { deserializeRange } from '../serdes/direct.ts'
import { fromBytes } from '../serdes/serde.ts'
import type { SourceNode, TimestampExtractor } from '../topology/plan.ts'
import type { Lanes } from '../watermarks/lanes.ts'
import { STAMP_HEADER } from '../watermarks/stamp.ts'
import { deserializationFailed } from './failures.ts'
import { CursorRecord, FetchedRecord } from './fetched-record.ts'
import type { Step } from './processor-step.ts'
import { SerdeContexts } from './serde-contexts.ts'
import type { RawInput, TaskScope } from './task-scope.ts'
import { TimestampExtractors } from './timestamp-extractors.ts'

/** A record as it is in a topic. */
export interface RawRecord extends RawInput {
  readonly offset: number
  readonly timestamp: number
  /** That of its source partition, if it has been repartitioned in memory. */
  readonly partitionTimeMs?: number | undefined
}

/**
 * The fetched records of one input partition. They stay in their batches; only the first one is
 * deserialized.
 */
export class RecordQueue implements ReaderQueue {
  readonly topic: string
  readonly partition: number
  /** `topic-partition`. */
  readonly key: string
  readonly source: SourceNode
  readonly children: readonly Step[]
  readonly traffic = new Traffic()
  mayOverdraw = false
  /** Whether the asynchronous calls of the task hold too much memory for it to get more records. */
  isThrottled = false
  /** Whether the task cannot go on with the records that it has. */
  isAwaited = false
  /** They take the place of the batches if the records are merged by time. */
  lanes: Lanes | undefined
  /** The stores whose caches are emptied before each of its records. */
  flushedStores: readonly string[] = []
  /** The highest timestamp that was processed, or -1. */
  partitionTimeMs = -1
  /** The next record, once `peek` has deserialized it. */
  head: StreamRecord | undefined
  /** The number of records, including the head. */
  size = 0
  /** The offset after the last record that was processed or dropped, unless it was in a lane. */
  nextOffset = -1
  /** Throws if the record's key is in the wrong partition. */
  partitioning: { check(raw: RawRecord, key: unknown): void } | undefined
  readonly #scope: TaskScope
  readonly #contexts: SerdeContexts
  readonly #extractor: TimestampExtractor
  readonly #keepsValidTimestamps: boolean
  readonly #waiting = new Ring<RecordSlice | RawRecord>()
  readonly #needsSchemas: boolean
  #waitingBytes = 0
  #fetched: FetchedRecord | undefined
  /** The record that was read last. */
  #raw: RawRecord | undefined
  /** Whether a serde loads, or has loaded, what it needs for `#raw`. */
  #preparation: 'none' | 'pending' | 'done' = 'none'

  constructor(
    topic: string,
    partition: number,
    source: SourceNode,
    children: readonly Step[],
    scope: TaskScope,
  ) {
    this.topic = topic
    this.partition = partition
    this.key = partitionName({ topic, partition })
    this.source = source
    this.children = children
    this.#scope = scope
    this.#contexts = new SerdeContexts(topic, source.isInternal === true)
    this.#needsSchemas =
      source.key.prepareBytes !== undefined || source.value.prepareBytes !== undefined
    const extractor = source.timestampExtractor ?? scope.config.defaultTimestampExtractor
    this.#extractor = extractor === 'wallclock' ? () => scope.clock.nowMs() : extractor
    this.#keepsValidTimestamps = Object.values<unknown>(TimestampExtractors).includes(extractor)
  }

  readonly rawInput = ({ topic, offset }: RecordContext): RawInput | undefined =>
    topic === this.topic && offset === this.#raw?.offset
      ? this.#forOtherPrograms(copyOfInput(this.#raw))
      : undefined

  /** A repartition topic holds a validator's output, but readers of dead letters expect its input. */
  #forOtherPrograms(raw: RawInput): RawInput {
    const { isInternal, value: serde } = this.source
    const { value, headers } = raw
    const holdsOutput = isInternal === true && serde.normalizes?.(false) === true
    if (value === null || !holdsOutput) return raw
    const context = this.#contexts.value(headers)
    const input = unlessThrown(() =>
      serde.serialize(serde.deserialize(value, context), { ...context, isInternal: false }),
    )
    return { ...raw, value: input ?? value }
  }

  add(records: RecordSlice | RawRecord): void {
    this.isAwaited = false
    if (this.lanes !== undefined && 'count' in records) {
      const cursor = records.cursor()
      this.size += this.lanes.add(records, cursor, this.#scope.clock.monotonicMs())
      if (cursor.error !== undefined) throw this.#corrupt(records, cursor.error)
      return
    }
    this.#waiting.push(records)
    this.size += 'count' in records ? records.count : 1
    if ('count' in records) this.#waitingBytes += records.end - records.start
  }

  get queuedBytes(): number {
    const fetched = this.size > 0 ? this.#fetched : undefined
    return this.#waitingBytes + (fetched ? fetched.slice.end - fetched.cursor.start : 0)
  }

  get isFull(): boolean {
    const hasEnough = !this.isAwaited && this.size > this.#scope.config.bufferedRecordsPerPartition
    return this.isThrottled || hasEnough
  }

  get headOffset(): number {
    return this.#raw?.offset ?? -1
  }

  /** All records before it have been processed or dropped. */
  get processedOffset(): number {
    return Math.max(this.nextOffset, this.lanes?.nextOffset ?? -1)
  }

  /**
   * The time at which the head was written, so that a replay rejects the same timestamps as a live
   * run. Its Kafka timestamp is believed if the earlier events of the partition agree with that.
   */
  get writtenAtMs(): number {
    const scope = this.#scope
    const { partitionTimeMs } = this
    if (!scope.followsWatermarks || partitionTimeMs < 0) return scope.nowMs
    const claimedMs = this.#raw?.timestamp ?? -1
    const isBelieved =
      claimedMs > 0 && Math.abs(claimedMs - partitionTimeMs) <= scope.config.watermarkMaxAheadMs
    return isBelieved && this.source.isInternal !== true
      ? Math.min(claimedMs, scope.nowMs)
      : scope.nowMs
  }

  /** The partition time after a record with this timestamp. */
  timeAfter(timestamp: number): number {
    const advances =
      timestamp > this.partitionTimeMs && !this.#scope.isFarAhead(timestamp, this.writtenAtMs)
    return advances ? timestamp : this.partitionTimeMs
  }

  /** Whether the next record waits for its schema. */
  get isWaiting(): boolean {
    return this.#preparation === 'pending'
  }

  /**
   * The batches that the queue still reads. Nothing else refers to the memory of a fetch response:
   * serdes, headers and raw inputs get copies.
   */
  *heldSlices(): Generator<RecordSlice> {
    if (this.#fetched !== undefined) yield this.#fetched.slice
    for (const records of this.#waiting) if ('count' in records) yield records
  }

  /** The next record. Undefined if there is none, or if it waits for its schema. */
  peek(): StreamRecord | undefined {
    while (this.head === undefined && this.size > 0 && this.#preparation !== 'pending') {
      const raw =
        this.#preparation === 'done' && this.#raw !== undefined
          ? this.#raw
          : (this.#raw = this.#read())
      if (this.#needsSchemas && this.#mustPrepare(raw)) return undefined
      this.head = this.#decode(raw)
      if (this.head === undefined) this.#pass()
      else this.partitioning?.check(raw, this.head.key)
      // Each record of the lanes has to be chosen.
      if (this.lanes !== undefined) break
    }
    return this.head
  }

  /** Removes the head, which is `record`, and returns its context. */
  take({ timestamp, headers }: StreamRecord): RecordContext {
    this.head = undefined
    const partitionTimeMs =
      this.lanes?.chosen?.timeMs ?? this.#raw?.partitionTimeMs ?? this.timeAfter(timestamp)
    this.partitionTimeMs = this.timeAfter(partitionTimeMs)
    this.#pass()
    this.traffic.latencyMs.add(this.#scope.nowMs - timestamp)
    return {
      topic: this.topic,
      partition: this.partition,
      offset: this.headOffset,
      timestamp,
      headers,
      partitionTimeMs,
    }
  }

  #pass(): void {
    this.size--
    if (this.lanes === undefined) this.nextOffset = this.headOffset + 1
    else this.lanes.shift()
  }

  /** Lets go of the last batch if the queue is empty. No record of it may be in process. */
  trim(): void {
    if (this.size === 0) this.#fetched = this.#raw = undefined
  }

  #corrupt(slice: RecordSlice | undefined, error: string | undefined): StreamsError {
    return new StreamsError(
      `The batch at offset ${slice?.baseOffset} of ${this.key} is corrupt: ${error}`,
    )
  }

  #read(): RawRecord {
    if (this.lanes !== undefined) return this.lanes.read()
    for (;;) {
      if (this.#fetched?.next() === true) return this.#fetched
      const error = this.#fetched?.cursor.error
      const next = error === undefined ? this.#waiting.shift() : undefined
      if (next === undefined) throw this.#corrupt(this.#fetched?.slice, error)
      if (!('count' in next)) return next
      this.#waitingBytes -= next.end - next.start
      this.#fetched = new FetchedRecord(next)
    }
  }

  /**
   * During an outage of the registry the queue waits; after any other error the task fails. The
   * record is not at fault, so no exception handler may drop it.
   */
  #mustPrepare(raw: RawRecord): boolean {
    const pending = this.#loadSchemas(raw)
    this.#preparation = pending === undefined ? 'none' : 'pending'
    if (pending !== undefined) this.#await(pending, raw)
    return pending !== undefined
  }

  #await(pending: Promise<unknown>, raw: RawRecord): void {
    this.#scope.loadForInput(pending, () => this.#loadSchemas(raw), this.#prepared)
  }

  #loadSchemas({ key, value, headers }: RawRecord): Promise<unknown> | undefined {
    const { source } = this
    const ofKey = key && source.key.prepareBytes?.(key, this.#contexts.key(headers))
    if (ofKey || value === null) return ofKey ?? undefined
    return source.value.prepareBytes?.(value, this.#contexts.value(headers))
  }

  readonly #prepared = (): void => {
    this.#preparation = 'done'
  }

  /** Returns undefined if the record is dropped. */
  #decode(raw: RawRecord): StreamRecord | undefined {
    const { timestamp, headers } = raw
    let key: unknown
    let value: unknown
    try {
      if (raw instanceof CursorRecord) {
        const { buffer, keyAt, keyLength, valueAt, valueLength } = raw.cursor
        this.traffic.bytes += Math.max(0, keyLength) + Math.max(0, valueLength)
        key =
          keyLength < 0
            ? null
            : deserializeRange(
                this.source.key,
                buffer,
                keyAt,
                keyAt + keyLength,
                this.#contexts.key(headers),
              )
        value =
          valueLength < 0
            ? null
            : deserializeRange(
                this.source.value,
                buffer,
                valueAt,
                valueAt + valueLength,
                this.#contexts.value(headers),
              )
      } else {
        this.traffic.bytes += (raw.key?.length ?? 0) + (raw.value?.length ?? 0)
        key = fromBytes(this.source.key, raw.key, this.#contexts.key(headers))
        value = fromBytes(this.source.value, raw.value, this.#contexts.value(headers))
      }
      if (timestamp < 0 && this.#extractor === TimestampExtractors.handleInvalidTimestamp)
        throw new RangeError('The record has no timestamp')
    } catch (error) {
      deserializationFailed(
        this.#scope,
        error,
        this.source.name,
        this.#createContext(raw),
        copyOfInput(raw),
      )
      return undefined
    }
    const isPlain = timestamp >= 0 && this.#keepsValidTimestamps
    const extracted = isPlain ? timestamp : this.#extract(raw, key, value)
    if (extracted >= 0)
      return {
        key,
        value,
        timestamp: extracted,
        headers: headers.length === 0 ? headers : this.#withoutOwnHeaders(headers),
      }
    this.#scope.drop(`The timestamp extractor has returned ${extracted}`, this.#createContext(raw))
    return undefined
  }

  #withoutOwnHeaders(all: Headers): Headers {
    const headers = all.at(-1)?.key === STAMP_HEADER ? all.slice(0, -1) : all
    const [ofKey, ofValue] = [
      this.source.key.ownHeader?.(true),
      this.source.value.ownHeader?.(false),
    ]
    return (ofKey ?? ofValue) === undefined
      ? headers
      : headers.filter(({ key }) => key !== ofKey && key !== ofValue)
  }

  #extract({ offset, timestamp, headers }: RawRecord, key: unknown, value: unknown): number {
    const { topic, partition } = this
    try {
      const extracted: unknown = this.#extractor(
        { key, value, timestamp, headers, topic, partition, offset },
        this.partitionTimeMs,
      )
      // Each record would be dropped as one without a time.
      if (isThenable(extracted))
        throw new TypeError('It has returned a promise, and cannot be async')
      const timeMs = Math.floor(extracted as number)
      if (Number.isNaN(timeMs) && typeof extracted === 'string' && Date.parse(extracted) >= 0)
        throw new TypeError('It has returned a date as text: use Date.parse for its milliseconds')
      return timeMs
    } catch (cause) {
      if (cause instanceof StreamsError) throw cause
      const message = messageOf(cause)
      throw new StreamsError(
        `The timestamp extractor has failed at offset ${offset} of ${topic}-${partition}: ${message}`,
        { cause },
      )
    }
  }

  #createContext({ offset, timestamp, headers }: RawRecord): RecordContext {
    return { topic: this.topic, partition: this.partition, offset, timestamp, headers }
  }
}

function copyOfInput({ key, value, headers }: RawInput): RawInput {
  return { key: key && Buffer.from(key), value: value && Buffer.from(value), headers }
}
