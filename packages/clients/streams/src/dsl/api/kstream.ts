import type { ProcessorSupplier } from '../../processor/processor.ts'
import type { Options, Requiring, SerdeForInferred } from '../../topology/options.ts'
import type { TopicNameExtractor } from '../../topology/plan.ts'
import type { KGroupedStream } from './grouped.ts'
import type { GlobalKTable, KTable } from './ktable.ts'
import type {
  Grouped,
  Joined,
  Loss,
  Materialized,
  Named,
  Needed,
  Printed,
  Processed,
  Produced,
  Rekeying,
  Repartitioned,
  StreamJoined,
} from './options.ts'

type Awaitable<T> = T | PromiseLike<T>
/** Any iterable but a string. */
type Many<T> = Iterable<T> & object
/** A function's undefined is a record's null. */
type Result<T> = T extends undefined ? null : T
type Some<T> = NonNullable<T>

type BothNeeded<Lost, K, V> = Needed<Lost, 'key', K> | Needed<Lost, 'value', V>
/** Values are serialized only if the records have to be repartitioned. */
type NeededToMove<Lost, V> = 'partitioning' extends Lost ? Needed<Lost, 'value', V> : never

type StreamJoinOptions<K, V, Lost, Other, OtherLost> = Requiring<
  StreamJoined<K, V, Other>,
  | Needed<Lost & OtherLost, 'key', K>
  | Needed<Lost, 'value', V>
  | Needed<OtherLost, 'value', Other, 'otherValue'>
> &
  ({ readonly timeDifferenceMs: number } | { readonly beforeMs: number; readonly afterMs: number })

type TableJoinOptions<K, V, Lost> =
  | Options<Joined<K, V> & { readonly graceMs?: undefined }, NeededToMove<Lost, V>>
  | Options<Joined<K, V>, Needed<Lost, 'value', V>>

/**
 * A sequence of events. `Lost` records which serdes are unknown since an operation changed a type;
 * an operation that writes to a topic or a store requires those as options. The functions of
 * `filter` to `foreach`, and processors, may return promises: the order within a key is kept.
 *
 * @ts-ignore Fewer losses only make options optional, but the compiler cannot prove that through conditional types. */
export interface KStream<in out K, in out V, out Lost extends Loss = Loss> {
  /** The name of the node that forwards this stream. */
  readonly name: string

  /** Keeps the records that match. A type guard narrows the type of the values. */
  filter<Narrow extends V>(
    predicate: (key: K, value: V) => value is Narrow,
    options?: Named,
  ): KStream<K, Narrow, Lost>
  /** Keeps the records for which `predicate` returns or resolves to true. */
  filter(predicate: (key: K, value: V) => Awaitable<boolean>, options?: Named): KStream<K, V, Lost>
  /** Drops the records for which `predicate` returns or resolves to true. */
  filterNot(
    predicate: (key: K, value: V) => Awaitable<boolean>,
    options?: Named,
  ): KStream<K, V, Lost>
  /**
   * Changes the keys. A later join or aggregation repartitions the stream; that also holds for
   * `map`, `flatMap` and `process`.
   */
  selectKey<R>(
    mapper: (key: K, value: V) => Awaitable<R>,
    options?: Named,
  ): KStream<Result<R>, V, Lost | 'key' | 'partitioning'>
  /**
   * Replaces each record with the `[key, value]` pair that `mapper` returns. Timestamp and headers
   * stay; undefined becomes null. `mapper` may return a promise: later records with the same input
   * key, and commits, wait for it. If it fails, the processing exception handler decides whether
   * the task continues (KIP-1033).
   *
   * The key may have changed, so a later join or aggregation repartitions the stream through an
   * internal topic. {@link mapValues} avoids that.
   *
   * @example
   * ```ts
   * builder.stream('owners').map((pet, owner) => [owner, pet]).to('pets-by-owner')
   * ```
   */
  map<KOut, VOut>(
    mapper: (key: K, value: V) => Awaitable<readonly [KOut, VOut]>,
    options?: Named,
  ): KStream<Result<KOut>, Result<VOut>>
  /**
   * Replaces each record with any number of `[key, value]` pairs, in their order. Otherwise like
   * {@link map}.
   */
  flatMap<KOut, VOut>(
    mapper: (key: K, value: V) => Awaitable<Many<readonly [KOut, VOut]>>,
    options?: Named,
  ): KStream<Result<KOut>, Result<VOut>>
  /**
   * Replaces the value of each record. The key stays, so it causes no repartition. `mapper` gets
   * the value first; for promises and errors see {@link map}.
   *
   * @example
   * ```ts
   * builder
   *   .stream('words')
   *   .mapValues((word) => word.length)
   *   .to('lengths', { value: Serdes.integer })
   * ```
   */
  mapValues<R>(
    mapper: (value: V, key: K) => Awaitable<R>,
    options?: Named,
  ): KStream<K, Result<R>, Lost | 'value'>
  /**
   * Replaces each record with one for each value that `mapper` returns, in their order and with the
   * same key. It causes no repartition.
   */
  flatMapValues<R>(
    mapper: (value: V, key: K) => Awaitable<Many<R>>,
    options?: Named,
  ): KStream<K, Result<R>, Lost | 'value'>
  /**
   * Runs a side effect and forwards the record. After a failure it can run again for the same
   * record, also with exactly-once.
   */
  peek(action: (key: K, value: V) => unknown, options?: Named): KStream<K, V, Lost>
  /** Like `peek`, at the end of a stream. */
  foreach(action: (key: K, value: V) => unknown, options?: Named): void
  /** Writes `[label]: key, value` for each record. */
  print(options?: Printed<K, V>): void

  /**
   * Passes each record to a processor, which can use the stores in `options.stores`, schedule
   * punctuators and forward any records (KIP-820). A later join or aggregation repartitions the
   * stream; {@link processValues} avoids that.
   */
  process<KOut = K, VOut = V>(
    supplier: ProcessorSupplier<K, V, KOut, VOut>,
    options?: Rekeying,
  ): KStream<KOut, VOut>
  /**
   * Like `process`, but causes no repartition. The processor must forward copies of its input,
   * `{ ...record, value }`, or `forward` throws.
   */
  processValues<VOut = V>(
    supplier: ProcessorSupplier<K, V, K, VOut>,
    options?: Processed,
  ): KStream<K, VOut, Lost | 'value'>

  /** The records of both streams, with the serdes of this one. */
  merge<OtherKey extends K | null, Other extends V | null, OtherLost extends Loss>(
    other: KStream<OtherKey, Other, OtherLost>,
    options?: Named,
  ): KStream<K | OtherKey, V | Other, Lost | (OtherLost & 'partitioning')>
  /**
   * Sends each record to the first branch that matches it. `name` is the prefix of the names of the
   * branches' nodes.
   */
  split(options?: Named): BranchedKStream<K, V, Lost>
  /**
   * Sends the records through an internal topic. Those with a null key are dropped, unless a left
   * or outer join follows.
   */
  repartition(
    ...options: Options<Repartitioned<K, V>, BothNeeded<Lost, K, V>>
  ): KStream<K, V, never>
  /**
   * Writes each record to a topic, or to the topic that a function chooses for it. Streams does not
   * create that topic. The key decides the partition unless `options` has a partitioner.
   *
   * Records are sent in the background, and input offsets are only committed after they are
   * acknowledged. The compiler asks for the serdes `key` and `value` if an earlier operation has
   * changed a type to something other than a string.
   *
   * @example
   * ```ts
   * builder.stream('logs').to((_key, line) => (line.startsWith('ERROR') ? 'errors' : 'others'))
   * ```
   */
  to(
    topic: string | TopicNameExtractor<K, V>,
    ...options: Options<Produced<K, V>, BothNeeded<Lost, K, V>>
  ): void
  /** The latest value of each key. A null value deletes its key. */
  toTable(
    ...options: Options<Materialized<K, V>, BothNeeded<Lost, K, V>>
  ): KTable<Some<K>, Some<V>, never>

  /**
   * Prepares an aggregation, which drops records with a null key. It repartitions the stream only
   * if the keys may have changed.
   */
  groupByKey(
    options: Requiring<Grouped<K, V>, Needed<Lost, 'key', K> | 'value'>,
  ): KGroupedStream<Some<K>, V, never>
  /** Prepares an aggregation by the current key, with only the serdes that a repartition needs. */
  groupByKey(
    ...options: Options<Grouped<K, V>, Needed<Lost, 'key', K> | NeededToMove<Lost, V>>
  ): KGroupedStream<Some<K>, V, Lost & 'value'>
  /**
   * Prepares an aggregation by the key that `selector` returns. It always repartitions the stream
   * through an internal topic, and drops records whose new key is null.
   */
  groupBy<R>(
    selector: (key: K, value: V) => Awaitable<R>,
    ...options: Options<
      Grouped<Some<NoInfer<R>>, V>,
      SerdeForInferred<R, 'key'> | Needed<Lost, 'value', V>
    >
  ): KGroupedStream<Some<R>, V, never>

  /**
   * Gives a result for each pair of records with equal keys within the window. Records with a null
   * key or value are dropped. Both streams are kept in window stores, and must have the same number
   * of partitions and the same partitioner.
   *
   * @example
   * ```ts
   * const paid = builder
   *   .stream('orders')
   *   .join(builder.stream('payments'), (order, payment) => `${order}: ${payment}`, {
   *     timeDifferenceMs: 60_000,
   *   })
   * ```
   */
  join<OtherKey extends K | null, Other, OtherLost extends Loss, R>(
    other: KStream<OtherKey, Other, OtherLost>,
    joiner: (value: Some<V>, other: Some<Other>, key: Some<K>) => R,
    options: NoInfer<StreamJoinOptions<K, V, Lost, Other, OtherLost>>,
  ): KStream<Some<K>, Result<R>, 'value'>
  /**
   * Gives a result for each record whose key is in the table. Updates of the table give none.
   * Stream and table must have the same number of partitions and the same partitioner.
   *
   * @example
   * ```ts
   * const named = builder
   *   .stream('clicks')
   *   .join(builder.table('users'), (page, user) => `${user} opened ${page}`)
   * ```
   */
  join<Other, R>(
    table: KTable<Some<K>, Other>,
    joiner: (value: Some<V>, other: Other, key: Some<K>) => R,
    ...options: TableJoinOptions<K, V, Lost>
  ): KStream<Some<K>, Result<R>, 'value'>
  /** Looks up the key that `selector` returns. It needs no repartition. */
  join<TableKey, Other, R>(
    table: GlobalKTable<TableKey, Other>,
    selector: (key: K, value: Some<V>) => NoInfer<TableKey> | null | undefined,
    joiner: (value: Some<V>, other: Other, key: K, tableKey: TableKey) => R,
    options?: Named,
  ): KStream<K, Result<R>, Lost | 'value'>

  /**
   * Like `join`. A record without a partner is joined with null once its window has closed, which
   * takes a later record.
   */
  leftJoin<OtherKey extends K | null, Other, OtherLost extends Loss, R>(
    other: KStream<OtherKey, Other, OtherLost>,
    joiner: (value: Some<V>, other: Other | null, key: K) => R,
    options: NoInfer<StreamJoinOptions<K, V, Lost, Other, OtherLost>>,
  ): KStream<K, Result<R>, 'value'>
  /** Like `join`. A record whose key is null or not in the table is joined with null. */
  leftJoin<Other, R>(
    table: KTable<Some<K>, Other>,
    joiner: (value: Some<V>, other: Other | null, key: K) => R,
    ...options: TableJoinOptions<K, V, Lost>
  ): KStream<K, Result<R>, 'value'>
  /**
   * Looks up the key that `selector` returns in a global table. A record without a matching row is
   * joined with null. It needs no repartition.
   */
  leftJoin<TableKey, Other, R>(
    table: GlobalKTable<TableKey, Other>,
    selector: (key: K, value: Some<V>) => NoInfer<TableKey> | null | undefined,
    joiner: (value: Some<V>, other: Other | null, key: K, tableKey: TableKey | null) => R,
    options?: Named,
  ): KStream<K, Result<R>, Lost | 'value'>

  /** Like `leftJoin`, for the records of both streams. */
  outerJoin<OtherKey extends K | null, Other, OtherLost extends Loss, R>(
    other: KStream<OtherKey, Other, OtherLost>,
    joiner: (value: V | null, other: Other | null, key: K) => R,
    options: NoInfer<StreamJoinOptions<K, V, Lost, Other, OtherLost>>,
  ): KStream<K, Result<R>, 'value'>
}

export interface Branched<Name extends string, Stream, R> {
  /**
   * The key of the branch in the result. By default its position from 1, and 0 for the default
   * branch.
   */
  readonly name?: Name | undefined
  /** Continues the branch at once. What it returns takes the place of the branch in the result. */
  readonly chain?: (branch: Stream) => R
}

export interface BranchedKStream<K, V, Lost extends Loss = Loss, Branches = unknown> {
  /**
   * Adds a branch for the records that match `predicate` and no earlier branch (KIP-418). End the
   * chain with {@link defaultBranch} or {@link noDefaultBranch}.
   */
  branch<Name extends string = `${number}`, R = KStream<K, V, Lost>>(
    predicate: (key: K, value: V) => boolean,
    options?: Branched<Name, KStream<K, V, Lost>, R>,
  ): BranchedKStream<K, V, Lost, Branches & Record<Name, R>>
  /** Adds a branch for the remaining records, and returns all branches by name. */
  defaultBranch<Name extends string = '0', R = KStream<K, V, Lost>>(
    options?: Branched<Name, KStream<K, V, Lost>, R>,
  ): Branches & NoInfer<Record<Name, R>>
  /** Drops the remaining records, and returns all branches by name. */
  noDefaultBranch(): Branches
}
