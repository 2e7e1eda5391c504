import type { Optimization } from '../../config/dsl-keys.ts'
import { joinSide, joinWindow, selfJoin } from '../../operators/joins/stream-stream.ts'
import type { JoinKind, StreamJoin } from '../../operators/joins/stream-stream.ts'
import { keepReplacedRows, lookupJoin } from '../../operators/joins/stream-table.ts'
import { synchronous } from '../../operators/operator.ts'
import type { Callback } from '../../operators/operator.ts'
import { passThrough } from '../../operators/stateless.ts'
import type { Serde } from '../../serdes/serde.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { joinBuffer } from '../../state/buffers/join-buffer.ts'
import { unmatchedRecords } from '../../state/buffers/unmatched-records.ts'
import { Stores } from '../../state/stores.ts'
import type { DeferredStore } from '../../topology/blueprint.ts'
import type { WithSerdes } from '../../topology/options.ts'
import type { Joined, JoinWindows, Named, StreamJoined } from '../api/options.ts'
import type { Step } from '../graph/graph.ts'
import { checkedName } from '../graph/names.ts'
import type { Names } from '../graph/names.ts'
import { addRepartition } from '../graph/repartition.ts'
import type { Stream, Table } from './flow.ts'
import { wholeNumber, storeOptions } from './materialization.ts'
import { resolveSerdes } from './streams.ts'

/** The latest repartition of a stream for a join. A further join without a name shares it. */
const joinRepartitions = new WeakMap<Step, Step>()

function partitioned(
  stream: Stream,
  name: string | undefined,
  options: WithSerdes<unknown, unknown>,
): Stream {
  const serdes = resolveSerdes(stream, options)
  if (!stream.isRekeyed) return { ...stream, ...serdes }
  const prefix = name ?? stream.step.name
  const existing = prefix === stream.step.name ? joinRepartitions.get(stream.step) : undefined
  const step = addRepartition(
    stream.graph,
    stream.step,
    { ...serdes, prefix, isNamed: name !== undefined },
    existing,
  )
  joinRepartitions.set(stream.step, step)
  return { graph: stream.graph, step, ...serdes, isRekeyed: false }
}

export function joinStream(
  kind: JoinKind,
  stream: Stream,
  other: Stream,
  joiner: Callback,
  options: StreamJoined = {},
): Stream {
  const { graph } = stream
  const windows = checkedWindows(options)
  const key = options.key ?? stream.key ?? other.key
  const left = partitioned(stream, options.name && `${options.name}-left`, {
    key,
    value: options.value,
  })
  const right = partitioned(other, options.name && `${options.name}-right`, {
    key,
    value: options.otherValue,
  })
  const names = joinNames(graph.names, kind, options)
  const join: StreamJoin = {
    ...names,
    ...windows,
    kind,
    waitsForPartner: kind !== 'inner' && options.emitsUnmatchedAtOnce !== true,
    joiner: synchronous(joiner, 'joiner'),
  }
  const { leftStore, rightStore, shared } = joinStores(join, left, right, options)
  if (options.store === undefined)
    for (const store of [leftStore, rightStore, ...shared]) graph.names.unstable.add(store.name)

  const hasOneStore = (optimizations: readonly Optimization[]): boolean =>
    step.parents.size === 1 && optimizations.includes('single.store.self.join')
  graph.addProcessor([left.step], names.leftWindow, joinWindow(join.leftStore), [leftStore])
  graph.add([right.step], {
    name: names.rightWindow,
    write(blueprint, parents, optimizations) {
      if (!hasOneStore(optimizations))
        blueprint.addProcessor(names.rightWindow, joinWindow(join.rightStore), parents, [
          rightStore,
        ])
    },
  })
  const step: Step = graph.add([left.step, right.step], {
    name: join.name,
    acceptsNullKeys: kind !== 'inner',
    write(blueprint, _parents, optimizations) {
      if (hasOneStore(optimizations))
        return blueprint.addProcessor(join.name, selfJoin(join), [names.leftWindow], [leftStore])
      blueprint.addProcessor(
        names.leftJoin,
        joinSide(join, true),
        [names.leftWindow],
        [rightStore, ...shared],
      )
      blueprint.addProcessor(
        names.rightJoin,
        joinSide(join, false),
        [names.rightWindow],
        [leftStore, ...shared],
      )
      blueprint.addProcessor(join.name, passThrough, [names.leftJoin, names.rightJoin])
    },
  })
  graph.copartition([step])
  return { graph, step, key, value: undefined, isRekeyed: false }
}

function checkedWindows({
  timeDifferenceMs,
  beforeMs = timeDifferenceMs,
  afterMs = timeDifferenceMs,
  graceMs = 0,
}: JoinWindows) {
  if (beforeMs === undefined || afterMs === undefined)
    throw new RangeError('A join of two streams needs timeDifferenceMs, or beforeMs and afterMs')
  wholeNumber('beforeMs + afterMs', beforeMs + afterMs)
  return { beforeMs, afterMs, graceMs: wholeNumber('graceMs', graceMs) }
}

function joinNames(names: Names, kind: JoinKind, { name, store }: StreamJoined) {
  const leftWindow = names.numbered('KSTREAM-WINDOWED', name, '-this-windowed')
  const rightWindow = names.numbered('KSTREAM-WINDOWED', name, '-other-windowed')
  const side = (which: string, isOuter: boolean) => {
    const generated = names.next(`KSTREAM-${isOuter ? 'OUTER' : 'JOIN'}${which.toUpperCase()}`)
    return (base: string | undefined) =>
      base === undefined
        ? generated
        : checkedName(`${base}${isOuter ? '-outer' : ''}-${which}-join`)
  }
  const [left, right] = [side('this', kind === 'outer'), side('other', kind !== 'inner')]
  return {
    leftWindow,
    rightWindow,
    leftJoin: left(name),
    rightJoin: right(name),
    name: names.numbered('KSTREAM-MERGE', name, '-merge'),
    leftStore: `${left(store)}-store`,
    rightStore: `${right(store)}-store`,
    unmatchedStore:
      store === undefined
        ? `KSTREAM-OUTERSHARED-${left(undefined).slice(-10)}-store`
        : `${store}-${kind}-shared-join-store`,
  }
}

function joinStores(
  join: StreamJoin,
  left: Stream,
  right: Stream,
  { inMemory, supplier, logging = true }: StreamJoined,
) {
  const windowSizeMs = join.beforeMs + join.afterMs
  const windowStore = (name: string, { key, value }: Stream): DeferredStore => ({
    name,
    resolve: (settings) =>
      Stores.windowWithHeaders(name, {
        ...storeOptions({ key, value, inMemory, supplier, caching: false }, settings),
        // Every record has a key of its own in the changelog, so compaction would remove nothing.
        logging: logging && { ...(logging !== true && logging), 'cleanup.policy': 'delete' },
        windowSizeMs,
        retentionMs: windowSizeMs + join.graceMs,
        retainDuplicates: true,
      }),
  })
  const unmatched: DeferredStore = {
    name: join.unmatchedStore,
    resolve: (settings) =>
      unmatchedRecords(join.unmatchedStore, {
        ...storeOptions({ key: left.key, inMemory, supplier, logging, caching: false }, settings),
        left: left.value ?? Serdes.string,
        right: right.value ?? Serdes.string,
      }),
  }
  return {
    leftStore: windowStore(join.leftStore, left),
    rightStore: windowStore(join.rightStore, right),
    shared: join.waitsForPartner ? [unmatched] : [],
  }
}

export function joinTable(
  isLeft: boolean,
  stream: Stream,
  table: Table,
  joiner: Callback,
  options: Joined = {},
): Stream {
  const { graph } = stream
  const { graceMs } = options
  const input = partitioned(stream, options.name, {
    key: options.key ?? stream.key ?? table.key,
    value: options.value,
  })
  const name = graph.names.numbered(isLeft ? 'KSTREAM-LEFTJOIN' : 'KSTREAM-JOIN', options.name)
  const view = table.view()
  const keepsHistory = (ms: number): boolean =>
    table.isVersioned && (view.historyRetentionMs ?? -1) >= wholeNumber('graceMs', ms)
  if (graceMs !== undefined && !keepsHistory(graceMs))
    throw new RangeError(
      `A join with graceMs needs a versioned table whose historyRetentionMs is at least ${graceMs}`,
    )
  const { key = Serdes.string, value = Serdes.string } = input
  const buffer =
    graceMs === undefined
      ? undefined
      : joinBuffer(`${name}-Buffer`, { key, value, graceMs, logging: true })
  if (buffer !== undefined && options.name === undefined) graph.names.unstable.add(buffer.name)
  const historyStore = options.history && addHistory(table, `${name}-history`, key, options.history)
  const operator = lookupJoin({
    table: view,
    historyStore: historyStore?.name,
    joiner: synchronous(joiner, 'joiner'),
    isLeft,
    bufferStore: buffer?.name,
  })
  const step = graph.addProcessor(
    [input.step],
    name,
    Object.assign(operator, { table: table.step.name }),
    [buffer, historyStore, ...view.stores].filter((store) => store !== undefined),
    {
      acceptsNullKeys: isLeft,
    },
  )
  graph.copartition([step, table.step])
  return { ...input, step, value: undefined }
}

function addHistory(table: Table, name: string, key: Serde<unknown>, row: Serde<unknown>) {
  const value = Serdes.list(row)
  const store = Stores.window(name, { key, value, windowSizeMs: 1, retentionMs: 1, caching: false })
  table.requestOldValues(true)
  table.graph.addProcessor([table.step], name, keepReplacedRows(name), [store])
  return store
}

export function joinGlobalTable(
  isLeft: boolean,
  stream: Stream,
  table: Table,
  selector: Callback,
  joiner: Callback,
  { name }: Named = {},
): Stream {
  const { graph } = stream
  graph.checkOwn([table.step])
  const operator = lookupJoin({
    table: table.view(),
    selectKey: synchronous(selector, 'key selector'),
    joiner: synchronous(joiner, 'joiner'),
    isLeft,
  })
  // The inner join has this name in Java too.
  const step = graph.addProcessor(
    [stream.step],
    graph.names.numbered('KSTREAM-LEFTJOIN', name),
    operator,
    [],
    { acceptsNullKeys: isLeft },
  )
  return { ...stream, step, value: undefined }
}
