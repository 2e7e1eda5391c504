import type { RecordContext } from '../../processor/processor.ts'
import type { StreamRecord } from '../../processor/record.ts'
import type { Change } from '../../serdes/change.ts'
import type { JoinBuffer } from '../../state/buffers/join-buffer.ts'
import type { WindowStore } from '../../state/store.ts'
import { derived, timed } from '../operator.ts'
import type { Callback, Operator } from '../operator.ts'
import { valueOf } from '../table-store.ts'
import type { TableView } from '../table-store.ts'

export interface LookupJoin {
  readonly table: TableView
  readonly joiner: Callback
  readonly isLeft: boolean
  /** Chooses the key in a global table. */
  readonly selectKey?: Callback
  /** The store that holds records back for the grace period (KIP-923). */
  readonly bufferStore?: string | undefined
  readonly historyStore?: string | undefined
}

/** By the time of a change, a list with the row that it has replaced, or an empty one. */
type History = WindowStore<unknown, unknown[]>

export function keepReplacedRows(store: string): Operator<Change> {
  return timed('history', (context) => {
    const history = context.getStateStore<History>(store)
    const { isDelayed } = context
    return {
      process({ key, value: { oldValue }, timestamp }) {
        // The merge has placed the change by its partition time.
        const timeMs = Math.max(timestamp, context.recordContext().partitionTimeMs ?? timestamp)
        if (isDelayed && history.get(key, timeMs) === null)
          history.put(key, oldValue === null ? [] : [oldValue], timeMs)
      },
    }
  })
}

export function lookupJoin({
  table,
  joiner,
  isLeft,
  selectKey,
  bufferStore,
  historyStore,
}: LookupJoin): Operator {
  return timed(selectKey === undefined && 'lookup', (context) => {
    const rows = table.open(context)
    const buffer =
      bufferStore === undefined
        ? undefined
        : context.getStateStore<JoinBuffer<unknown, unknown>>(bufferStore)
    const history =
      historyStore === undefined ? undefined : context.getStateStore<History>(historyStore)
    const find = (key: unknown, timeMs: number): unknown => {
      if (history !== undefined)
        for (const next of history.fetch(key, timeMs + 1, Infinity)) return next.value[0] ?? null
      return valueOf(rows.get(key, timeMs))
    }
    const joined = (record: StreamRecord, tableKey: unknown): StreamRecord | undefined => {
      const other = tableKey === null ? null : find(tableKey, record.timestamp)
      return isLeft || other !== null
        ? derived(record, record.key, joiner(record.value, other, record.key, tableKey))
        : undefined
    }
    const release = (key: unknown, value: unknown, origin: RecordContext): void => {
      const record = { key, value, timestamp: origin.timestamp, headers: origin.headers }
      context.attempt(origin, record, () => {
        const result = joined(record, key)
        if (result !== undefined) context.forwardFrom(origin, result)
      })
    }
    // Only records move the time of the buffer, so later windows must not close without them.
    if (buffer !== undefined) context.onWatermark(() => -1)
    return {
      process(record) {
        if (record.value === null) return context.drop('its value is null')
        const tableKey = selectKey === undefined ? record.key : selectKey(record.key, record.value)
        if (tableKey === null && !isLeft) return context.drop('its join key is null')
        if (buffer !== undefined) context.checkTimestamp(record.timestamp)
        // A null key matches no row however long it waits, so it passes the buffer. Java fails on
        // it.
        if (
          tableKey !== null &&
          buffer?.put(tableKey, record.value, context.recordContext()) === true
        )
          return buffer.evict(release)
        const result = joined(record, tableKey)
        if (result !== undefined) context.forward(result)
      },
      close: () => rows.close?.(),
    }
  })
}
