// Reads the rows of a table from this server's stores. Requests and pages are JSON, because they
// also pass between servers.
import { rejectWith } from '@samsa/http'
import { internalSerde, rowWidener } from '@samsa/streaming-sql'
import type { Field, Row, Source, SourceRecord, TableStore } from '@samsa/streaming-sql'
import { QueryableStores } from '@samsa/streams'
import type { KafkaStreams, Query, QueryOptions, Windowed } from '@samsa/streams'

export interface PageRequest {
  readonly applicationId: string
  readonly partitions: readonly number[]
  /** Without them, all keys are read. */
  readonly keys?: readonly string[] | undefined
  /** The columns of the value that the pull query expects. An older server names none. */
  readonly columns?: readonly string[] | undefined
  /** For a store without windows: the last key of the page before. */
  readonly after?: string | undefined
  /** The bounds of the starts of windows. */
  readonly fromMs: number
  readonly toMs: number
  /** For each partition and key. */
  readonly limit: number
}

export interface Page {
  readonly partition: number
  readonly rows: readonly (Pick<SourceRecord, 'timestamp' | 'window'> & {
    readonly key: string
    readonly value: string
  })[]
  /** The last key that was read, if there may be more. */
  readonly next?: string | undefined
}

/** A running query that keeps a table in a store. */
export interface LocalTable {
  readonly streams: KafkaStreams
  readonly store: TableStore
  readonly table: Source
  /** Only transactions can be undone. */
  readonly readCommitted: boolean
}

interface Stored {
  readonly key: Row
  readonly value: Row
  readonly timestamp: number
  readonly window?: SourceRecord['window']
}

/** The status if asking again would not help, as for a result that is too large. */
export const UNREADABLE_STORE = 507

const CONTEXT = { topic: '', isKey: false, headers: [] }
/** NULL is the same in every type. */
const MISSING_COLUMN: Field = { name: '', type: { kind: 'STRING' } }

/** Shows the rows of an earlier query with the columns that its table has now. */
export function withColumnsOf(table: Source, local: LocalTable): LocalTable | undefined {
  const widen = rowWidener(local.table.values, table.values)
  if (widen === undefined) return undefined
  const toRecord: TableStore['toRecord'] = (...entry) => {
    const record = local.store.toRecord(...entry)
    return record && { ...record, value: widen(record.value) }
  }
  return { ...local, table, store: { ...local.store, toRecord } }
}

/** Converts between rows and base64. */
export function rowText(columns: readonly Field[]) {
  const serde = internalSerde(columns.map(({ type }) => type))
  return {
    print: (row: Row): string => serde.serialize(row, CONTEXT).toString('base64'),
    parse: (text: string): Row => serde.deserialize(Buffer.from(text, 'base64'), CONTEXT),
  }
}

/** Prints the columns `names` of a row. Its table may be replaced while a pull query runs. */
export function valuePrinter(
  columns: readonly Field[],
  names: readonly string[] = columns.map(({ name }) => name),
) {
  const places = names.map((name) => columns.findIndex((column) => column.name === name))
  const { print } = rowText(places.map((place) => columns[place] ?? MISSING_COLUMN))
  return (row: Row): string => print(places.map((place) => row[place] ?? null))
}

/** Rejects unless this server has the active task of every partition. */
export async function readPages(local: LocalTable, request: PageRequest): Promise<Page[]> {
  const keyText = rowText(local.table.keys)
  const printValue = valuePrinter(local.table.values, request.columns)
  const keys = request.keys?.map(keyText.parse) ?? [undefined]
  const from = request.after === undefined ? undefined : keyText.parse(request.after)
  const results = await Promise.all(keys.map((key) => select(local, request, key, from)))
  return results.flat().map(({ partition, entries }) => {
    const last = entries.length >= request.limit ? entries.at(-1) : undefined
    const rows = entries.flatMap(({ key, value, timestamp, window }) => {
      const text = keyText.print(key)
      // The bounds of a range are inclusive.
      const row = text !== request.after && local.store.toRecord(key, value, timestamp, window)
      return row ? [{ ...row, key: text, value: printValue(row.value) }] : []
    })
    return { partition, rows, next: last && keyText.print(last.key) }
  })
}

async function select(
  { streams, store, readCommitted }: LocalTable,
  { partitions, fromMs, toMs, limit }: PageRequest,
  key: Row | undefined,
  from: Row | undefined,
): Promise<{ partition: number; entries: Stored[] }[]> {
  const options: QueryOptions = { partitions, requireActive: true, readCommitted }
  const run = async <R>(query: Query<R[]>, toEntry: (found: R) => Stored) =>
    (await streams.query(query, options)).partitions.map((outcome) =>
      outcome.isSuccess
        ? { partition: outcome.partition, entries: outcome.result.map(toEntry) }
        : rejectWith(
            outcome.reason === 'STORE_EXCEPTION' ? UNREADABLE_STORE : 503,
            outcome.message,
          ),
    )
  const bounds = { from: key ?? from, to: key, limit }
  const inWindow = ({ key: row, start, end }: Windowed<Row>) => ({
    key: row,
    window: { start, end },
  })
  switch (store.kind) {
    case 'key-value':
      return await run(
        QueryableStores.timestampedKeyValue<Row, Row>(store.name).range(bounds),
        (found) => ({ key: found.key, ...found.value }),
      )
    case 'window':
      return await run(
        QueryableStores.timestampedWindow<Row, Row>(store.name).range({ ...bounds, fromMs, toMs }),
        (found) => ({ ...inWindow(found.key), ...found.value }),
      )
    case 'session':
      return await run(
        QueryableStores.session<Row, Row>(store.name).range({ ...bounds, fromMs, toMs }),
        (found) => ({ ...inWindow(found.key), value: found.value, timestamp: found.key.end }),
      )
  }
}
