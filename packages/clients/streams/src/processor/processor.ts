import type { StoreBuilder } from '../state/store-builder.ts'
import type { Headers, RecordMetadata, StreamRecord } from './record.ts'

/** One step of a topology in one task. */
export interface Processor<K = unknown, V = unknown> {
  /** May return a promise. Later records with the same key, and commits, wait for it. */
  process(record: StreamRecord<K, V>): void | Promise<void>
  /**
   * Called when the task closes, for example because it moves to another instance. The task closes
   * the stores itself. The last commit waits for its promise.
   */
  close?(): void | Promise<void>
}

/**
 * Creates the processor of one task, once the task's stores are restored. It takes the place of
 * Java's `get()` and `init()`.
 */
export type ProcessorSupplier<K = unknown, V = unknown, KOut = unknown, VOut = unknown> = (
  context: ProcessorContext<KOut, VOut>,
) => Processor<K, V>

export type PunctuationType = 'stream-time' | 'wall-clock-time'

export interface Cancellable {
  /** Stops further calls of the punctuator. */
  cancel(): void
}

export interface Sensor {
  /** Counts one event, with its duration or another measurement if it has one. */
  record(value?: number): void
}

/** A processor's access to its task. Each processor has its own. */
export interface ProcessorContext<K = unknown, V = unknown> {
  readonly applicationId: string
  /** `<sub-topology>_<partition>` */
  readonly taskId: string
  readonly appConfigs: Readonly<Record<string, unknown>>
  /**
   * The task's directory, which is deleted with its stores. Undefined if it has no store on disk,
   * and in the test driver.
   */
  readonly stateDir: string | undefined
  /**
   * Passes a record to all children, depth first in the order in which they were added, or to the
   * named one.
   */
  forward(record: StreamRecord<K, V>, childName?: string): void
  /** Throws a StreamsError unless the store is global or connected to this processor. */
  getStateStore<S>(store: StoreBuilder<S> | string): S
  /**
   * Calls `punctuator` every `intervalMs`; missed calls collapse into one. With `startMs` the calls
   * are aligned to that time (KIP-1146).
   */
  schedule(
    intervalMs: number,
    type: PunctuationType,
    punctuator: (timestamp: number) => unknown,
    startMs?: number,
  ): Cancellable
  /**
   * Adds `NAME-total` and `NAME-rate` to this processor's metrics, and `NAME-avg`, `-min` and
   * `-max` once a value has been recorded.
   */
  sensor(name: string): Sensor
  /** Requests a commit as soon as possible. */
  commit(): void
  /** The topic, partition and offset of the current input record; undefined in a punctuator. */
  recordMetadata(): RecordMetadata | undefined
  /** The wall clock in milliseconds since 1970. Unlike `Date.now()`, it follows the test driver. */
  currentSystemTimeMs(): number
  /** The highest timestamp that the task has seen, or -1. */
  currentStreamTimeMs(): number
}

/**
 * What a cache or a buffer keeps with an entry, so that the entry is forwarded as a part of the
 * input that caused it.
 */
export interface RecordContext {
  /** Null in a punctuator, where partition and offset are -1. */
  readonly topic: string | null
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly headers: Headers
  /** The highest timestamp in the record's source partition up to it. Caches do not keep it. */
  readonly partitionTimeMs?: number | undefined
}

/**
 * What the operators of the DSL need besides. Every context that a task creates is one of these.
 */
export interface OperatorContext<K = unknown, V = unknown> extends ProcessorContext<K, V> {
  /**
   * The current input, with the timestamp and the headers of the record that this processor has
   * received.
   */
  recordContext(): RecordContext
  /** Forwards a record that was buffered under another input. */
  forwardFrom(origin: RecordContext, record: StreamRecord<K, V>): void
  /**
   * Runs the work on a buffered record. An error goes to the exception handler as one of that
   * record, so that a skipped record leaves its buffer.
   */
  attempt(origin: RecordContext | undefined, record: StreamRecord, work: () => void): void
  /**
   * Counts the current record in `dropped-records-total` and logs the reason. A drop that is part
   * of normal work has none.
   */
  drop(reason?: string): void
  /** Like `drop`, and also counts it in `late-records-total`. */
  dropLate(reason: string): void
  /** Numbers that are committed with the task's offsets and are there again after a restart. */
  readonly processorMetadata: Map<string, number>
  /**
   * False in the test driver, by default. On a cluster, other input is processed while a record
   * passes through a repartition topic.
   */
  readonly runsOnCluster: boolean
  /** `window.close.idle.ms`. */
  readonly windowCloseIdleMs: number
  /** Whether the task has processed all that its partitions are known to have. */
  isCaughtUp(): boolean
  /** Whether `watermarks` is `all`. Results may then differ from Java's even on one partition. */
  readonly followsWatermarks: boolean
  /** Whether only watermarks may move the operator's time, since earlier steps hold results back. */
  readonly isDelayed: boolean
  /**
   * Calls `listener` when all source partitions have reached a time. It returns the time that the
   * operator's results have reached.
   */
  onWatermark(listener: (watermarkMs: number) => number): void
  /** Throws a FutureTimestampError for a timestamp that would close all windows. */
  checkTimestamp(timestamp: number): void
  /** State that the operators of one task share. */
  readonly shared: Map<string, unknown>
}
