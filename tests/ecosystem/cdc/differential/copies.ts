// The copies of the source's tables, as their users read them.
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Properties } from '../../../harness/connect-worker.ts'
import type { LakeReader, LakeRow } from '../../../harness/lake-reader.ts'
import { readCopy } from './comparison.ts'
import type { Query, Row, Table } from './comparison.ts'
import type { Dialect, SinkKind } from './dialect.ts'
import { spellLakeValue, spellServerValue } from './lake-values.ts'
import { isInLake } from './random-table.ts'

/** The connectors that keep a copy. */
export interface Feed {
  readonly source: string
  readonly sink: string
  /** The sink's. */
  readonly config: Properties
  topicOf(table: string): string
}

export interface Copy extends Feed {
  readonly kind: SinkKind
  /** Runs SQL in a copy that is a database. */
  readonly query?: Query
  has(table: Table): boolean
  /** The rows, by the program that has read them. */
  read(table: Table): Promise<Readonly<Record<string, readonly Row[]>>>
  /** A row of the source in the spelling of `read`. */
  spell(table: Table, row: Row): Row
}

export function jdbcCopy(feed: Feed, dialect: Dialect, query: Query): Copy {
  return {
    ...feed,
    kind: 'jdbc',
    query,
    has: () => true,
    read: async (table) => ({ SQL: await readCopy(query, dialect, table) }),
    spell: (_table, row) => row,
  }
}

const inLake: Pick<Copy, 'has' | 'spell'> = {
  has: isInLake,
  spell({ columns }, row) {
    const cells = columns.map(({ name, type }) => {
      const text = row[name]
      return [name, typeof text === 'string' ? spellServerValue(type, text) : text]
    })
    return { ...row, ...Object.fromEntries(cells) }
  },
}

/** A row that is older than a column has NULL there. */
function toRows({ columns }: Table, rows: readonly LakeRow[]): Row[] {
  return rows.map((row) => ({
    id: row['id'] as string,
    ...Object.fromEntries(
      columns.map(({ name, type }) => [name, spellLakeValue(type, row[name] ?? null)]),
    ),
  }))
}

export function icebergCopy(feed: Feed, reader: LakeReader, warehouse: string): Copy {
  return {
    ...feed,
    ...inLake,
    kind: 'iceberg',
    async read(table) {
      const folder = join(warehouse, 'kafka', feed.topicOf(table.name).replaceAll('.', '_'))
      const { PyIceberg, DuckDB } = await reader.iceberg(folder)
      return { PyIceberg: toRows(table, PyIceberg), DuckDB: toRows(table, DuckDB) }
    },
  }
}

/** The objects have change events, and those beside them their keys. */
export function parquetCopy(feed: Feed, reader: LakeReader): Copy {
  return {
    ...feed,
    ...inLake,
    kind: 'parquet',
    async read(table) {
      const objects = await reader.parquet(`topics/${feed.topicOf(table.name)}/**`)
      let rows: LakeRow[] = []
      for (const [url, events] of objects) {
        if (url.includes('.keys.')) continue
        const keys = objects.get(url.replace(/(\.\w+\.parquet)$/, '.keys$1'))
        for (const [index, event] of events.entries()) rows = applyEvent(rows, keys?.[index], event)
      }
      return { DuckDB: toRows(table, rows) }
    },
  }
}

/** An event replaces the rows with its key. A row can be older than a column of that. */
function applyEvent(rows: readonly LakeRow[], key: LakeRow | undefined, event: LakeRow): LakeRow[] {
  if (event['op'] === 't') return []
  if (key === undefined) throw new Error('an object has no keys beside it')
  const hasKey = (row: LakeRow): boolean =>
    Object.keys(key).every((name) => !(name in row) || isDeepStrictEqual(row[name], key[name]))
  const others = rows.filter((row) => !hasKey(row))
  if (event['op'] === 'd') return others
  const unchanged = (event['__unavailable_fields'] ?? []) as readonly string[]
  const kept = unchanged.map((name) => [name, rows.find(hasKey)?.[name] ?? null])
  return [...others, { ...(event['after'] as LakeRow), ...Object.fromEntries(kept) }]
}
