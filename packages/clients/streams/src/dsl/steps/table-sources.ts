import type { Optimization } from '../../config/dsl-keys.ts'
import { TopologyError } from '../../errors.ts'
import { storeView } from '../../operators/table-store.ts'
import type { TableStore } from '../../operators/table-store.ts'
import { tableSource } from '../../operators/tables.ts'
import type { ProcessorSupplier } from '../../processor/processor.ts'
import type { StoreBuilder } from '../../state/store-builder.ts'
import type { Blueprint } from '../../topology/blueprint.ts'
import type { Consumed } from '../api/options.ts'
import type { Graph, Step } from '../graph/graph.ts'
import { addRepartition } from '../graph/repartition.ts'
import type { Stream, Table } from './flow.ts'
import { keyValueStore, storedTable } from './materialization.ts'
import type { AnyMaterialized } from './materialization.ts'
import { resolveSerdes } from './streams.ts'

/**
 * A table of the records of `parent`. It has a store only if the application has named one, or if a
 * later operation needs it.
 */
export function tableOfRecords(
  graph: Graph,
  parent: Step,
  name: string,
  storeName: string,
  options: AnyMaterialized & Pick<Consumed, 'timestampExtractor'> & Pick<TableStore, 'isNeverLate'>,
  topic?: string,
): Table {
  const store = keyValueStore(storeName, options)
  const demand = { oldValues: false }
  // Bytes that a header or a schema id describes may differ from those in the store.
  const isDescribed = [options.key, options.value].some((serde) =>
    ['ownHeader', 'serializeWithHeaders', 'prepareBytes'].some((method) => method in (serde ?? {})),
  )
  const normalizes =
    options.key?.normalizes?.(true) === true || options.value?.normalizes?.(false) === true
  // The times decide which version is the latest, and the default extractor is not known yet.
  const extractsTimes =
    options.timestampExtractor !== undefined || options.historyRetentionMs !== undefined
  const reprocess = isDescribed || normalizes || extractsTimes
  let isStored = options.store !== undefined
  const write = (
    blueprint: Blueprint,
    parents: readonly string[],
    optimizations: readonly Optimization[],
  ): void => {
    blueprint.addProcessor(
      name,
      tableSource(isStored ? store : undefined, demand),
      parents,
      isStored ? [store] : [],
    )
    if (isStored && topic !== undefined) blueprint.tableTopics.set(storeName, topic)
    const reusesSourceTopic =
      isStored && topic !== undefined && optimizations.includes('reuse.ktable.source.topics')
    if (reusesSourceTopic)
      blueprint.feeds.set(storeName, {
        topic,
        source: parent.name,
        processor: name,
        isGlobal: false,
        reprocess,
      })
  }
  const step = graph.add([parent], { name, write })
  return {
    ...storedTable(
      { graph, step, key: options.key, value: options.value },
      store,
      demand,
      options.store,
    ),
    view() {
      isStored = true
      return storeView(store)
    },
    requestOldValues(mayAddStore) {
      isStored ||= mayAddStore
      return (demand.oldValues = isStored)
    },
  }
}

function sourceNames(
  { names }: Graph,
  given: string | undefined,
): { source: string; processor: string } {
  return {
    source: names.numbered('KSTREAM-SOURCE', given, '-source'),
    processor: names.numbered('KTABLE-SOURCE', given),
  }
}

export function table(graph: Graph, topic: string, options: Consumed & AnyMaterialized): Table {
  const storeName = graph.names.store(topic, options.store)
  const { source, processor } = sourceNames(graph, options.name)
  const step = graph.add([], {
    name: source,
    write: (blueprint) => blueprint.addSource(source, topic, options),
  })
  return tableOfRecords(graph, step, processor, storeName, options, topic)
}

export function toTable(stream: Stream, options: AnyMaterialized = {}): Table {
  const { graph } = stream
  const name = graph.names.numbered('KSTREAM-TOTABLE', options.name)
  const storeName = graph.names.store('KSTREAM-TOTABLE', options.store)
  const serdes = resolveSerdes(stream, options)
  const parent = stream.isRekeyed
    ? addRepartition(graph, stream.step, {
        ...serdes,
        prefix: name,
        isNamed: options.name !== undefined,
      })
    : stream.step
  return tableOfRecords(graph, parent, name, storeName, { ...options, ...serdes })
}

export function globalTable(
  graph: Graph,
  topic: string,
  options: Consumed & AnyMaterialized,
): Table {
  if (options.historyRetentionMs !== undefined)
    throw new TopologyError('A global table cannot be versioned.')
  const store = keyValueStore(graph.names.store(topic, options.store), {
    ...options,
    caching: false,
  })
  const feed = { ...sourceNames(graph, options.name), topic, isGlobal: true, reprocess: false }
  const serdes = { key: options.key, value: options.value }
  const demand = { oldValues: false }
  const step = graph.add([], {
    name: feed.processor,
    write: (blueprint) => blueprint.addFedStore(store, feed, tableSource(store, demand), options),
  })
  return storedTable({ graph, step, ...serdes }, store, demand, store.name)
}

export function globalStore(
  graph: Graph,
  store: StoreBuilder,
  topic: string,
  supplier: ProcessorSupplier,
  options: Consumed,
): void {
  const feed = { ...sourceNames(graph, options.name), topic, isGlobal: true, reprocess: true }
  graph.add([], {
    name: feed.processor,
    write: (blueprint) => blueprint.addFedStore(store, feed, supplier, options),
  })
}
