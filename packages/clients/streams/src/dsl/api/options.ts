import type { Serde } from '../../serdes/serde.ts'
import type { TableSupplier } from '../../state/engine/supplied-table.ts'
import type { StoreBuilder } from '../../state/store-builder.ts'
import type { SerdeFor, SinkOptions, SourceOptions, WithSerdes } from '../../topology/options.ts'

/**
 * What an operation can make unknown: the serde of the keys, the serde of the values, or whether
 * records are in the partition of their key.
 */
export type Loss = 'key' | 'value' | 'partitioning'

/** `Option`, if the serde of `Part` is lost and the default cannot write `T`; otherwise `never`. */
export type Needed<Lost, Part extends Loss, T, Option extends string = Part> = Part extends Lost
  ? SerdeFor<T, Option>
  : never

export interface Named {
  /**
   * Names the processors and the repartition topics of the operation. Up to 249 letters, digits,
   * `.`, `_` and `-`.
   */
  readonly name?: string | undefined
}

export interface Consumed<K = unknown, V = unknown> extends Named, SourceOptions<K, V> {}

export interface Produced<K = unknown, V = unknown> extends Named, SinkOptions<K, V> {}

export interface Grouped<K = unknown, V = unknown> extends Named, WithSerdes<K, V> {}

export interface Repartitioned<K = unknown, V = unknown> extends Produced<K, V> {
  /** By default the highest number of partitions of the topics upstream. */
  readonly numberOfPartitions?: number | undefined
  /** Passes records without a key on, which are dropped by default. Java has no such option. */
  readonly keepsNullKeys?: boolean | undefined
}

export interface Processed extends Named {
  /**
   * The stores that the processor uses. A name refers to a store from `addStateStore` or from an
   * earlier operation.
   */
  readonly stores?: readonly (StoreBuilder | string)[] | undefined
}

export interface Rekeying extends Processed {
  /**
   * The processor only forwards keys that belong to its task's partition, such as those of its
   * store. So the stream is not repartitioned because of it (compare KIP-759).
   */
  readonly keepsPartitions?: boolean | undefined
}

export interface Printed<K = unknown, V = unknown> extends Named {
  /** By default the name of the stream. */
  readonly label?: string
  /** Returns what follows the label, in place of `key, value`. */
  readonly format?: (key: K, value: V) => string
  /** Receives each line. The default is `console.log`. */
  readonly write?: (line: string) => unknown
}

export interface StoreSettings {
  /**
   * Names the store and its changelog, and makes it queryable. A generated name changes when an
   * operation is added before it.
   */
  readonly store?: string | undefined
  /** By default `default.dsl.store` decides. */
  readonly inMemory?: boolean | undefined
  /** Keeps the bytes in an engine of your own. */
  readonly supplier?: TableSupplier | undefined
  /**
   * With the record cache, which is the default, the updates of a key between two commits are
   * forwarded as one.
   */
  readonly caching?: boolean | undefined
  /** False for no changelog, or the settings of the changelog topic. */
  readonly logging?: boolean | Readonly<Record<string, string>> | undefined
}

/**
 * The store of a table. Any option but `name` counts as passing a `Materialized` in Java, which
 * matters for generated names.
 */
export interface Materialized<K, V> extends Named, WithSerdes<K, V>, StoreSettings {
  /**
   * Makes the table versioned: it keeps this much history, and joins read it at the time of each
   * record (KIP-914). Needs `store`.
   */
  readonly historyRetentionMs?: number | undefined
}

export interface WindowMaterialized<K, V> extends Named, WithSerdes<K, V>, StoreSettings {
  /**
   * How long windows can be queried. The default is also the minimum: as long as they can change.
   */
  readonly retentionMs?: number | undefined
}

interface Grace {
  /**
   * How much stream time may pass after the end of a window before records for it are dropped. The
   * default is 0.
   */
  readonly graceMs?: number | undefined
}

/**
 * Tumbling windows, or hopping windows if `advanceMs` is less than `sizeMs`. They are aligned to
 * the epoch; the end is exclusive.
 */
export interface TimeWindows extends Grace {
  readonly sizeMs: number
  readonly advanceMs?: number | undefined
}

/** One window for each distinct set of records that are at most this far apart (KIP-450). */
export interface SlidingWindows extends Grace {
  readonly timeDifferenceMs: number
}

/** A session of a key ends when no record follows within the gap. */
export interface SessionWindows extends Grace {
  readonly inactivityGapMs: number
}

/** One window for all records from this time on. Its end is `Number.MAX_SAFE_INTEGER`. */
export interface UnlimitedWindows {
  readonly startMs: number
}

/**
 * Windows of your own, such as calendar months: Java's `Windows`. The start of a window identifies
 * it; its end is exclusive.
 */
export interface CustomWindows extends Grace {
  /**
   * Returns all windows that contain a timestamp, which may be none. It must always give the same
   * result.
   */
  readonly windowsFor: (
    timestamp: number,
  ) => readonly { readonly start: number; readonly end: number }[]
  /** No window is longer. */
  readonly maxSizeMs: number
}

/** Whether a window gives a result for each update, or only its final one (KIP-825). */
export type EmitStrategy = 'on-window-update' | 'on-window-close'

/**
 * A record matches the records of the other stream from `beforeMs` before it to `afterMs` after it,
 * inclusive.
 */
export interface JoinWindows extends Grace {
  /** The default of `beforeMs` and `afterMs`. */
  readonly timeDifferenceMs?: number | undefined
  readonly beforeMs?: number | undefined
  readonly afterMs?: number | undefined
}

/** `store` is the prefix of the names of the join's stores. */
export interface StreamJoined<K = unknown, V = unknown, Other = unknown>
  extends Named, JoinWindows, WithSerdes<K, V>, Omit<StoreSettings, 'caching'> {
  readonly otherValue?: Serde<Other> | undefined
  /**
   * In a left or outer join, a record without a partner gives its result at once, and another one
   * if a partner follows. That is what Java's `JoinWindows.of` does, from before KIP-633.
   */
  readonly emitsUnmatchedAtOnce?: boolean | undefined
}

export interface Joined<K = unknown, V = unknown> extends Named, WithSerdes<K, V> {
  /**
   * Holds records back for this much stream time, so that late updates of the table are seen. The
   * table must be versioned (KIP-923).
   */
  readonly graceMs?: number | undefined
  /**
   * The serde of the table's values. With it and `watermarks: 'all'`, the join keeps replaced rows
   * until the watermark passes, so that a record which an outer join has held finds the row of its
   * own time. The table must have no cache. Java has no such option.
   */
  readonly history?: Serde<unknown> | undefined
}

export type KeyPartitioner<K> = (
  topic: string,
  key: K,
  partitionCount: number,
) => number | undefined

/** The options of a foreign-key join. `value` is the serde of the result. */
export interface TableJoined<
  K = unknown,
  V = unknown,
  OtherKey = unknown,
  Other = unknown,
  R = unknown,
> extends Materialized<K, R> {
  readonly thisValue?: Serde<V> | undefined
  readonly otherValue?: Serde<Other> | undefined
  /** How this table is partitioned, if not by the default partitioner. */
  readonly partitioner?: KeyPartitioner<K> | undefined
  readonly otherPartitioner?: KeyPartitioner<OtherKey> | undefined
}

export interface Suppressed<K = unknown, V = unknown>
  extends Named, WithSerdes<K, V>, Pick<StoreSettings, 'logging'> {
  /** Forwards only the final result of each window. A full buffer stops the application. */
  readonly untilWindowCloses?: true
  /**
   * Forwards the latest value of a key once this much stream time has passed since its first
   * update.
   */
  readonly untilTimeLimitMs?: number
  /** The bounds of the buffer, which is in memory. By default there are none. */
  readonly maxRecords?: number | undefined
  readonly maxBytes?: number | undefined
  /** The default with `untilTimeLimitMs` is `emit-early`. */
  readonly whenFull?: 'emit-early' | 'shut-down' | undefined
}
