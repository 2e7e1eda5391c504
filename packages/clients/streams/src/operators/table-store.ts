import type { DslSettings } from '../config/dsl-keys.ts'
import type { OperatorContext, RecordContext } from '../processor/processor.ts'
import { NO_HEADERS } from '../processor/record.ts'
import type { StreamRecord } from '../processor/record.ts'
import type { Change } from '../serdes/change.ts'
import type { Versions } from '../state/kinds/versioned-store.ts'
import type { Cached } from '../state/store-builder.ts'
import { PUT_IS_EXPIRED, PUT_IS_LATEST } from '../state/store.ts'
import type { KeyValueStore, ValueAndTimestamp, ValueTimestampHeaders } from '../state/store.ts'
import { derived } from './operator.ts'
import { PassingChanges } from './passing-changes.ts'

export type Row = ValueAndTimestamp<unknown>

/** Reads the row of a key. Only a versioned table uses `asOfMs`. */
export interface Lookup {
  get(key: unknown, asOfMs?: number): Row | null
  close?(): void
}

/** How another operator reads a table: from the table's store, or computed from stores upstream. */
export interface TableView {
  readonly stores: readonly string[]
  /** Those of `stores` that hold rows under the keys of this table. */
  readonly rowStores: readonly string[]
  /** Undefined unless the table can be read at a time. */
  readonly historyRetentionMs?: number | undefined
  /** With `asForwarded`, changes that are still in a record cache or passing are not seen. */
  open(context: OperatorContext, asForwarded?: boolean): Lookup
}

export interface TableStore {
  readonly name: string
  readonly inMemory?: boolean | undefined
  /** Set for a versioned store. */
  readonly historyRetentionMs?: number | undefined
  /**
   * Whether each row that is put is the current one, as the results of a join of latest rows are.
   * Their timestamps can fall, because they come from two tables.
   */
  readonly isNeverLate?: boolean | undefined
}

/** What the operators downstream need from a table. It is settled when the topology is built. */
export interface Demand {
  oldValues: boolean
}

export interface TableWriter extends Lookup {
  /**
   * Stores the value under the record's key and forwards the change: at once, or when it leaves the
   * record cache.
   */
  put(record: StreamRecord, value: unknown, oldValue: unknown, timestamp: number): void
  /** Whether `put` uses its `oldValue`. A record cache finds the old value by itself. */
  readonly needsOldValue: boolean
}

export function change(newValue: unknown, oldValue: unknown, isLatest = true): Change {
  return { newValue, oldValue, isLatest }
}

/**
 * Whether a change is of a late version, which has not replaced the row in the store upstream. Java
 * misses that once a step without a store has options such as a serde, and so ends `isVersioned`.
 */
export function isLateVersion(
  context: OperatorContext,
  { isLatest }: Change,
  isVersioned: boolean,
): boolean {
  return !isLatest && (isVersioned || context.runsOnCluster)
}

export function rowOf(value: unknown, timestamp: number): ValueTimestampHeaders<unknown> | null {
  return value === null ? null : { value, timestamp, headers: NO_HEADERS }
}

export function valueOf(row: Row | null): unknown {
  return row === null ? null : row.value
}

/** As in Java, `dsl.store.format` applies only to stores on disk. */
export function keepsHeaders(
  { inMemory }: Pick<TableStore, 'inMemory'>,
  settings: DslSettings,
): boolean {
  return settings.keepsHeaders && !(inMemory ?? settings.inMemory)
}

export function storeView({ name, historyRetentionMs }: TableStore): TableView {
  return {
    stores: [name],
    rowStores: [name],
    historyRetentionMs,
    open(context, asForwarded = false) {
      const store = context.getStateStore<Lookup & Partial<Cached<unknown, Row>>>(name)
      if (!asForwarded) return store
      return withoutPassing(context, name, (key: unknown) =>
        store.getFlushed === undefined ? store.get(key) : store.getFlushed(key),
      )
    },
  }
}

/** Reads with `get`, but sees the old row of a change that the store is forwarding right now. */
export function withoutPassing(
  context: OperatorContext,
  store: string,
  get: (key: never) => Row | null,
): Lookup {
  const passing = PassingChanges.of(context)
  return {
    get(key: never) {
      const oldRow = passing.isNeeded ? passing.oldRow(store, key) : undefined
      return oldRow === undefined ? get(key) : oldRow
    },
  }
}

/** `origin` is the record that caused a change which has waited in a record cache. */
export type ForwardChange = (result: StreamRecord<unknown, Change>, origin?: RecordContext) => void

/** Forwards the changes that a store already has, and marks each as passing meanwhile. */
export function changeForwarder(
  context: OperatorContext,
  store: string,
  demand: Demand,
): ForwardChange {
  const passing = PassingChanges.of(context)
  const forward: ForwardChange = (result, origin) =>
    origin === undefined ? context.forward(result) : context.forwardFrom(origin, result)
  return (result, origin) => {
    const { key, value, timestamp } = result
    if (!passing.isNeeded || !value.isLatest) return forward(result, origin)
    const oldRow = demand.oldValues ? rowOf(value.oldValue, timestamp) : undefined
    passing.during({ store, key, oldRow }, () => forward(result, origin))
  }
}

/** Forwards what leaves the store's record cache. Returns false if the store has none. */
export function forwardFlushed<K>(
  context: OperatorContext,
  store: Cached<K, Row> & { readonly name: string },
  demand: Demand,
): boolean {
  const forward = changeForwarder(context, store.name, demand)
  return store.setFlushListener((key, row, oldRow, origin) => {
    const result = {
      key,
      value: change(valueOf(row), valueOf(oldRow)),
      timestamp: (row ?? origin).timestamp,
      headers: origin.headers,
    }
    forward(result, origin)
  }, demand.oldValues)
}

export function openWriter(
  context: OperatorContext,
  { name, historyRetentionMs, isNeverLate = false }: TableStore,
  demand: Demand,
): TableWriter {
  const forwardChange = changeForwarder(context, name, demand)
  const forward = (
    record: StreamRecord,
    value: unknown,
    oldValue: unknown,
    timestamp: number,
    isLatest: boolean,
  ): void => {
    const changed = change(value, demand.oldValues ? oldValue : null, isLatest)
    forwardChange(derived(record, record.key, changed, timestamp))
  }

  if (historyRetentionMs !== undefined) {
    const versions = context.getStateStore<Versions<unknown, unknown>>(name)
    const raisesTimes = isNeverLate && context.runsOnCluster
    return {
      needsOldValue: demand.oldValues,
      get: (key) => versions.get(key),
      put(record, value, oldValue, givenMs) {
        const timestamp = raisesTimes ? versions.firstCurrentMs(record.key, givenMs) : givenMs
        const validTo = versions.put(record.key, value, timestamp)
        if (validTo !== PUT_IS_EXPIRED)
          forward(record, value, oldValue, timestamp, validTo === PUT_IS_LATEST)
      },
    }
  }
  const store = context.getStateStore<KeyValueStore<unknown, Row> & Cached<unknown, Row>>(name)
  const isCached = forwardFlushed(context, store, demand)
  return {
    needsOldValue: demand.oldValues && !isCached,
    get: (key) => store.get(key),
    put(record, value, oldValue, timestamp) {
      store.put(record.key, rowOf(value, timestamp))
      if (!isCached) forward(record, value, oldValue, timestamp, true)
    },
  }
}
