// The objects behind the interfaces in api/. Those interfaces carry the types of keys and values;
// the steps that the methods call need none.
import { TopologyError } from '../errors.ts'
import type { JoinKind } from '../operators/joins/stream-stream.ts'
import type { Callback } from '../operators/operator.ts'
import type {
  CogroupedKStream,
  KGroupedStream,
  KGroupedTable,
  TimeWindowedKStream,
} from './api/grouped.ts'
import type { BranchedKStream, KStream } from './api/kstream.ts'
import type { GlobalKTable, KTable } from './api/ktable.ts'
import type { EmitStrategy, Named } from './api/options.ts'
import { checkingOptions } from './option-checks.ts'
import {
  aggregateCogroup,
  aggregateGroupedStream,
  aggregateGroupedTable,
  aggregating,
  counting,
  reducing,
} from './steps/aggregations.ts'
import type { Cogroup, NamedFold } from './steps/aggregations.ts'
import type { GroupedFlow, Stream, Table } from './steps/flow.ts'
import type { AnyMaterialized } from './steps/materialization.ts'
import { joinGlobalTable, joinStream, joinTable } from './steps/stream-joins.ts'
import * as streams from './steps/streams.ts'
import { joinOnForeignKey, joinOnKey } from './steps/table-joins.ts'
import { toTable } from './steps/table-sources.ts'
import * as tables from './steps/tables.ts'
import { NO_WINDOWS, parseWindowing, withEmitStrategy } from './steps/windowing.ts'
import type { Windowing, Windows } from './steps/windowing.ts'

/** An object with all members of an interface. */
type Members<Interface> = Record<keyof Interface & string, unknown>

/** Finds the flow behind an object that the application passes to a join, a merge or a cogroup. */
class Handles<Flow> extends WeakMap<object, Flow> {
  register<Handle extends object>(flow: Flow, handle: Handle): Handle {
    this.set(handle, flow)
    return checkingOptions(handle)
  }

  expect(handle: object, what: string): Flow {
    const flow = this.get(handle)
    if (flow === undefined) throw new TypeError(`The first argument must be a ${what}`)
    return flow
  }
}

const kStreams = new Handles<Stream>()
const kTables = new Handles<Table>()
const globalKTables = new Handles<Table>()
const kGroupedStreams = new Handles<GroupedFlow>()

const isCallback = (argument: unknown): argument is Callback => typeof argument === 'function'

/**
 * Returns a function that turns a step into a method: it passes the flow first and wraps the
 * result.
 */
function bindMethods<Flow>(flow: Flow) {
  return <Args extends unknown[], Result>(
    step: (flow: Flow, ...args: Args) => Result,
    wrap?: (result: Result) => object,
  ) =>
    (...args: Args): object | undefined => {
      const result = step(flow, ...args)
      return wrap?.(result)
    }
}

export function kStream(stream: Stream): Members<KStream<unknown, unknown>> {
  const method = bindMethods(stream)
  const join =
    (kind: JoinKind) =>
    (other: object, first: Callback, second?: Callback | Named, third?: Named) => {
      if (isCallback(second))
        return kStream(
          joinGlobalTable(
            kind === 'left',
            stream,
            globalKTables.expect(other, 'GlobalKTable'),
            first,
            second,
            third,
          ),
        )
      const table = kind === 'outer' ? undefined : kTables.get(other)
      if (table !== undefined)
        return kStream(joinTable(kind === 'left', stream, table, first, second))
      return kStream(
        joinStream(
          kind,
          stream,
          kStreams.expect(other, kind === 'outer' ? 'KStream' : 'KStream or a KTable'),
          first,
          second,
        ),
      )
    }
  return kStreams.register(stream, {
    name: stream.step.name,
    filter: method(streams.filter, kStream),
    filterNot: method(streams.filterNot, kStream),
    selectKey: method(streams.selectKey, kStream),
    map: method(streams.map, kStream),
    flatMap: method(streams.flatMap, kStream),
    mapValues: method(streams.mapValues, kStream),
    flatMapValues: method(streams.flatMapValues, kStream),
    peek: method(streams.peek, kStream),
    foreach: method(streams.foreach),
    print: method(streams.print),
    process: method(streams.process, kStream),
    processValues: method(streams.processValues, kStream),
    merge: (other: object, options?: Named) =>
      kStream(streams.merge(stream, kStreams.expect(other, 'KStream'), options)),
    split: method(streams.split, branchedKStream),
    repartition: method(streams.repartition, kStream),
    to: method(streams.to),
    toTable: method(toTable, kTable),
    groupByKey: method(streams.groupByKey, kGroupedStream),
    groupBy: method(streams.groupBy, kGroupedStream),
    join: join('inner'),
    leftJoin: join('left'),
    outerJoin: join('outer'),
  })
}

function branchedKStream(
  addBranch: (label: string, predicate: Callback) => Stream,
): Members<BranchedKStream<unknown, unknown>> {
  type Branched = Named & { readonly chain?: Callback }
  const results = new Map<string, unknown>()
  let hasDefault = false
  const add = (
    index: number,
    predicate: Callback,
    { name = String(index), chain = (branch) => branch }: Branched = {},
  ): void => {
    if (hasDefault) throw new TopologyError('No branch can follow the default branch.')
    hasDefault = index === 0
    results.set(name, chain(kStream(addBranch(name, predicate))))
  }
  const branched = {
    branch(predicate: Callback, options?: Branched): object {
      add(results.size + 1, predicate, options)
      return branched
    },
    defaultBranch(options?: Branched): object {
      add(0, () => true, options)
      return branched.noDefaultBranch()
    },
    noDefaultBranch: () =>
      Object.fromEntries(results.entries().filter(([, result]) => result !== undefined)),
  }
  return checkingOptions(branched)
}

export function kTable(table: Table): Members<KTable<unknown, unknown>> {
  const method = bindMethods(table)
  const join =
    (kind: JoinKind) =>
    (other: object, first: Callback, second?: Callback | Named, third?: Named) => {
      const right = kTables.expect(other, 'KTable')
      if (!isCallback(second)) return kTable(joinOnKey(kind, table, right, first, second))
      if (kind === 'outer') throw new TypeError('There is no outer join on a foreign key')
      return kTable(joinOnForeignKey(kind === 'left', table, right, first, second, third))
    }
  return kTables.register(table, {
    name: table.step.name,
    queryableStoreName: table.queryableStoreName,
    filter: method(tables.filter, kTable),
    filterNot: method(tables.filterNot, kTable),
    mapValues: method(tables.mapValues, kTable),
    transformValues: method(tables.transformValues, kTable),
    suppress: method(tables.suppress, kTable),
    groupBy: method(tables.groupBy, kGroupedTable),
    toStream: (first?: Callback | Named, second?: Named) =>
      kStream(
        isCallback(first)
          ? streams.selectKey(tables.toStream(table, second), first)
          : tables.toStream(table, first),
      ),
    join: join('inner'),
    leftJoin: join('left'),
    outerJoin: join('outer'),
  })
}

export function globalKTable(table: Table): Members<GlobalKTable<unknown, unknown>> {
  return globalKTables.register(table, { queryableStoreName: table.queryableStoreName })
}

function aggregations(grouped: GroupedFlow, windowing: Windowing) {
  const table = (fold: NamedFold, options?: AnyMaterialized) =>
    kTable(aggregateGroupedStream(grouped, windowing, fold, options))
  return {
    count: (options?: Named) => table(counting, options),
    reduce: (reducer: Callback, options?: Named) => table(reducing(reducer), options),
    aggregate:
      windowing.kind === 'session'
        ? (initializer: Callback, aggregator: Callback, merger: Callback, options?: Named) =>
            table(aggregating(initializer, aggregator, { merger }), options)
        : (initializer: Callback, aggregator: Callback, options?: Named) =>
            table(aggregating(initializer, aggregator), options),
  }
}

function kGroupedStream(grouped: GroupedFlow): Members<KGroupedStream<unknown, unknown>> {
  return kGroupedStreams.register(grouped, {
    ...aggregations(grouped, NO_WINDOWS),
    windowedBy: (windows: Windows) => windowedKStream(grouped, parseWindowing(windows)),
    cogroup: (aggregator: Callback) =>
      cogroupedKStream({
        first: grouped,
        aggregators: new Map([[grouped, aggregator]]),
        inputs: new Map(),
      }),
  })
}

function windowedKStream(
  grouped: GroupedFlow,
  windowing: Windowing,
): Members<TimeWindowedKStream<unknown, unknown>> {
  return checkingOptions({
    ...aggregations(grouped, windowing),
    emitStrategy: (strategy: EmitStrategy) =>
      windowedKStream(grouped, withEmitStrategy(windowing, strategy)),
  })
}

function cogroupedKStream(cogroup: Cogroup): Members<CogroupedKStream<unknown, unknown>> {
  const aggregate = (windowing: Windowing) => {
    const table = (initializer: Callback, options?: Named, more?: { merger: Callback }) =>
      kTable(
        aggregateCogroup(
          cogroup,
          windowing,
          (aggregator) => aggregating(initializer, aggregator, more),
          options,
        ),
      )
    return windowing.kind === 'session'
      ? (initializer: Callback, merger: Callback, options?: Named) =>
          table(initializer, options, { merger })
      : table
  }
  return checkingOptions({
    cogroup: (other: object, aggregator: Callback) =>
      cogroupedKStream({
        ...cogroup,
        aggregators: new Map(cogroup.aggregators).set(
          kGroupedStreams.expect(other, 'KGroupedStream'),
          aggregator,
        ),
      }),
    aggregate: aggregate(NO_WINDOWS),
    windowedBy: (windows: Windows) =>
      checkingOptions({ aggregate: aggregate(parseWindowing(windows)) }),
  })
}

function kGroupedTable(grouped: GroupedFlow): Members<KGroupedTable<unknown, unknown>> {
  const table = (fold: NamedFold, options?: AnyMaterialized) =>
    kTable(aggregateGroupedTable(grouped, fold.operation, () => fold, options))
  return checkingOptions({
    count: (options?: Named) => table(counting, options),
    reduce: (adder: Callback, subtractor: Callback, options?: Named) =>
      table(reducing(adder, { subtractor }), options),
    aggregate: (initializer: Callback, adder: Callback, subtractor: Callback, options?: Named) =>
      table(aggregating(initializer, adder, { subtractor }), options),
    aggregateWith(supplier: Callback, options?: Named) {
      const foldOf = (context: unknown): NamedFold => {
        const { initial, add, subtract } = supplier(context) as Required<NamedFold>
        return aggregating(initial, add, { subtractor: subtract })
      }
      return kTable(aggregateGroupedTable(grouped, 'aggregate', foldOf, options))
    },
  })
}
