import type { DslSettings } from '../../config/dsl-keys.ts'
import { TopologyError } from '../../errors.ts'
import { keepsHeaders, storeView } from '../../operators/table-store.ts'
import type { Demand, TableStore, TableView } from '../../operators/table-store.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { Stores } from '../../state/stores.ts'
import type { DeferredStore } from '../../topology/blueprint.ts'
import type { Materialized, WindowMaterialized } from '../api/options.ts'
import type { Flow, Table } from './flow.ts'

export type AnyMaterialized = Materialized<unknown, unknown> & WindowMaterialized<unknown, unknown>

/**
 * Whether the options stand for a call with a `Materialized` in Java, which can take other numbers
 * than a call without.
 */
export function isMaterialized(options: AnyMaterialized): boolean {
  const {
    store,
    supplier,
    key,
    value,
    inMemory,
    caching,
    logging,
    retentionMs,
    historyRetentionMs,
  } = options
  return [
    store,
    supplier,
    key,
    value,
    inMemory,
    caching,
    logging,
    retentionMs,
    historyRetentionMs,
  ].some((option) => option !== undefined)
}

export function storeOptions(options: AnyMaterialized, settings: DslSettings) {
  const {
    key = Serdes.string,
    value = Serdes.string,
    inMemory = settings.inMemory,
    caching = true,
    logging = true,
  } = options
  return {
    key,
    value,
    inMemory,
    caching,
    logging,
    supplier: options.supplier ?? (inMemory ? undefined : settings.supplier),
  }
}

export function keyValueStore(
  name: string,
  options: AnyMaterialized & Pick<TableStore, 'isNeverLate'>,
): DeferredStore & TableStore {
  const { historyRetentionMs, isNeverLate } = options
  if (historyRetentionMs !== undefined) {
    wholeNumber('historyRetentionMs', historyRetentionMs)
    if (options.store === undefined)
      throw new TopologyError('A versioned table needs the option store.')
  }
  return {
    name,
    historyRetentionMs,
    isNeverLate,
    resolve(settings) {
      const common = storeOptions(options, settings)
      if (historyRetentionMs !== undefined)
        return Stores.versioned(name, { ...common, historyRetentionMs })
      return keepsHeaders(options, settings)
        ? Stores.keyValueWithHeaders(name, common)
        : Stores.timestampedKeyValue(name, common)
    },
  }
}

/** A table that has a store of its own. */
export function storedTable(
  flow: Flow,
  store: TableStore,
  demand: Demand,
  queryableStoreName: string | undefined,
  view: TableView = storeView(store),
): Table {
  return {
    ...flow,
    queryableStoreName,
    isVersioned: store.historyRetentionMs !== undefined,
    view: () => view,
    requestOldValues: () => (demand.oldValues = true),
  }
}

export function wholeNumber(option: string, value: number | undefined, min = 0): number {
  if (value === undefined || !Number.isSafeInteger(value) || value < min)
    throw new RangeError(`${option} must be a whole number of at least ${min}, not ${value}`)
  return value
}
