import type { ProcessorContext } from '../../processor/processor.ts'
import type { Windowed } from '../../processor/record.ts'
import type { Options, SerdeForInferred } from '../../topology/options.ts'
import type { KTable } from './ktable.ts'
import type {
  CustomWindows,
  EmitStrategy,
  Materialized,
  Needed,
  Processed,
  SessionWindows,
  SlidingWindows,
  TimeWindows,
  UnlimitedWindows,
  WindowMaterialized,
} from './options.ts'

type Some<T> = NonNullable<T>

/**
 * Returns the next aggregate, or null to delete the row. It should return a new object: operations
 * downstream may need the old one.
 */
export type Aggregator<K, V, A> = (key: K, value: V, aggregate: A) => A | null
export type Reducer<V> = (aggregate: Some<V>, value: V) => V | null
/** Combines the aggregates of two sessions that a record connects. */
export type Merger<K, A> = (key: K, earlier: A, later: A) => A

/**
 * The options of an aggregation with results of the new type `A`. The type can be inferred from the
 * serde.
 */
type Aggregated<O, A> = Options<O, SerdeForInferred<A, 'value'>>

/**
 * A stream that is partitioned by its keys. Aggregations without windows drop records with a null
 * value.
 *
 * @ts-ignore Fewer losses only make options optional, but the compiler cannot prove that through conditional types. */
export interface KGroupedStream<in out K, in out V, out Lost extends 'value' = 'value'> {
  /**
   * Counts the records of each key in a store with a changelog. Counts are written as
   * `Serdes.long`. With the record cache, which is the default, the updates of a key between two
   * commits are forwarded as one.
   *
   * @example
   * ```ts
   * const clicksByUser = builder.stream('clicks').groupByKey().count({ store: 'clicks-by-user' })
   * ```
   */
  count(options?: Materialized<K, number>): KTable<K, number, never>
  /**
   * Combines the values of each key into one of the same type. The first value of a key is its
   * first aggregate; a reducer that returns null deletes the row.
   */
  reduce(
    reducer: Reducer<Some<V>>,
    ...options: Options<Materialized<K, V>, Needed<Lost, 'value', V>>
  ): KTable<K, Some<V>, never>
  /**
   * Folds the values of each key, in the order of their offsets, into an aggregate of any type.
   * `initializer` supplies the aggregate of a key that has no row; an aggregator that returns null
   * deletes the row. Both must be synchronous. Aggregates other than strings need the serde
   * `value`. Updates are forwarded as by {@link count}.
   *
   * @example
   * ```ts
   * const totals = builder
   *   .stream('payments', { value: Serdes.double })
   *   .groupByKey()
   *   .aggregate(() => 0, (_user, amount, sum) => sum + amount, { value: Serdes.double })
   * ```
   */
  aggregate<A>(
    initializer: () => A,
    aggregator: Aggregator<K, Some<V>, A>,
    ...options: Aggregated<Materialized<K, A>, A>
  ): KTable<K, A, never>
  /**
   * Aggregates in tumbling, hopping or custom windows, by the timestamps of the records. A record
   * is dropped for a window once stream time has passed its end and `graceMs`.
   *
   * @example
   * ```ts
   * const perMinute = builder
   *   .stream('clicks')
   *   .groupByKey()
   *   .windowedBy({ sizeMs: 60_000, graceMs: 5000 })
   *   .count()
   * ```
   */
  windowedBy(
    windows: TimeWindows | UnlimitedWindows | CustomWindows,
  ): TimeWindowedKStream<K, V, Lost>
  /**
   * Aggregates each distinct set of records that are at most `timeDifferenceMs` apart (KIP-450).
   */
  windowedBy(windows: SlidingWindows): TimeWindowedKStream<K, Some<V>, Lost>
  /** Aggregates in sessions, which end when a key has no record for `inactivityGapMs` (KIP-94). */
  windowedBy(windows: SessionWindows): SessionWindowedKStream<K, V, Lost>
  /** Starts an aggregation of several streams into one table (KIP-150). */
  cogroup<A>(aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A>
}

interface WindowedKStream<K, V, Lost> {
  /**
   * Counts the records of each key and window. The keys of the result are `{ key, start, end }`.
   */
  count(options?: WindowMaterialized<K, number>): KTable<Windowed<K>, number, never>
  /**
   * Combines the values of each key and window, starting with the first, into one of their type.
   */
  reduce(
    reducer: Reducer<V>,
    ...options: Options<WindowMaterialized<K, V>, Needed<Lost, 'value', V>>
  ): KTable<Windowed<K>, Some<V>, never>
  /**
   * Returns a new windowed stream. A window closes when a record arrives that is past its end and
   * its grace period.
   */
  emitStrategy(strategy: EmitStrategy): this
}

export interface TimeWindowedKStream<K, V, Lost extends 'value' = 'value'> extends WindowedKStream<
  K,
  V,
  Lost
> {
  /**
   * Folds the values of each key and window, starting from the result of `initializer`. A record
   * updates every window that contains its timestamp.
   */
  aggregate<A>(
    initializer: () => A,
    aggregator: Aggregator<K, V, A>,
    ...options: Aggregated<WindowMaterialized<K, A>, A>
  ): KTable<Windowed<K>, A, never>
}

/** When a session grows or is merged, its old window is deleted from the table. */
export interface SessionWindowedKStream<
  K,
  V,
  Lost extends 'value' = 'value',
> extends WindowedKStream<K, V, Lost> {
  /**
   * Folds the values of each session, starting from the result of `initializer`. `merger` combines
   * the aggregates of sessions that a record connects.
   */
  aggregate<A>(
    initializer: () => A,
    aggregator: Aggregator<K, V, A>,
    merger: Merger<K, A>,
    ...options: Aggregated<WindowMaterialized<K, A>, A>
  ): KTable<Windowed<K>, A, never>
}

export interface CogroupedKStream<K, A> {
  /** Returns a new cogroup with one more stream. */
  cogroup<V>(other: KGroupedStream<K, V>, aggregator: Aggregator<K, V, A>): CogroupedKStream<K, A>
  /**
   * Folds the records of all streams, each with its own aggregator, into one aggregate per key in
   * one store (KIP-150).
   */
  aggregate(
    initializer: () => A,
    ...options: Options<Materialized<K, A>, SerdeForInferred<A, 'value'>>
  ): KTable<K, A, never>
  /** Aggregates the streams in time windows, like {@link KGroupedStream.windowedBy}. */
  windowedBy(
    windows: TimeWindows | SlidingWindows | UnlimitedWindows | CustomWindows,
  ): TimeWindowedCogroupedKStream<K, A>
  /** Aggregates the streams in sessions. A record of any of them extends the session of its key. */
  windowedBy(windows: SessionWindows): SessionWindowedCogroupedKStream<K, A>
}

export interface TimeWindowedCogroupedKStream<K, A> {
  /** Folds the records of all streams into one aggregate for each key and window. */
  aggregate(
    initializer: () => A,
    ...options: Options<WindowMaterialized<K, A>, SerdeForInferred<A, 'value'>>
  ): KTable<Windowed<K>, A, never>
}

export interface SessionWindowedCogroupedKStream<K, A> {
  /**
   * Folds the records of all streams into one aggregate for each session. `merger` combines the
   * aggregates of sessions that a record connects.
   */
  aggregate(
    initializer: () => A,
    merger: Merger<K, A>,
    ...options: Options<WindowMaterialized<K, A>, SerdeForInferred<A, 'value'>>
  ): KTable<Windowed<K>, A, never>
}

/**
 * When a row changes, its old value is subtracted from its old group, and then its new value is
 * added to its new group.
 */
export interface KGroupedTable<K, V> {
  /** Counts the rows that are currently in each group. A count falls when a row leaves. */
  count(options?: Materialized<K, number>): KTable<K, number, never>
  /** Combines the rows of each group into a value of their type. `subtractor` must undo `adder`. */
  reduce(
    adder: Reducer<V>,
    subtractor: Reducer<V>,
    options?: Materialized<K, V>,
  ): KTable<K, V, never>
  /**
   * Folds the rows of each group, starting from the result of `initializer`. `subtractor` must undo
   * `adder`.
   */
  aggregate<A>(
    initializer: () => A,
    adder: Aggregator<K, V, A>,
    subtractor: Aggregator<K, V, A>,
    ...options: Aggregated<Materialized<K, A>, A>
  ): KTable<K, A, never>
  /**
   * Like {@link aggregate}, for a group with more state than fits into one value. `supplier` is
   * called once for each task, and its functions may use the `stores`. Java has no counterpart.
   */
  aggregateWith<A>(
    supplier: (context: Pick<ProcessorContext, 'getStateStore'>) => {
      readonly initial: () => A
      readonly add: Aggregator<K, V, A>
      readonly subtract: Aggregator<K, V, A>
    },
    ...options: Aggregated<Materialized<K, A> & Pick<Processed, 'stores'>, A>
  ): KTable<K, A, never>
}
