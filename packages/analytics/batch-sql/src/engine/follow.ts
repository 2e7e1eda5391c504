// A query that follows its topics. If each row comes from one record, the query runs on each new
// window of records. Any other query runs again on a copy of the columns that it needs, and prints
// how its result has changed.
import type { DuckDBConnection } from '@duckdb/node-api'
import { QueryError } from '../query-error.ts'
import { quotedName, quotedText } from './database.ts'
import { host } from './host.ts'
import type { Plan } from './plan.ts'
import type { Query } from './prepared-query.ts'
import type { TopicTable } from './topic-table.ts'

export async function follow(query: Query, intervalMs: number): Promise<void> {
  const { tables, printer } = query
  if (tables.topics.size === 0) throw new QueryError('Only a query of topics can follow them')
  const plan = await query.plan()
  const advance = (): boolean => {
    host('wait', intervalMs)
    return Array.from(tables.topics.values(), (table) => table.advance()).includes(true)
  }
  if (plan.isRowWise && tables.icebergs.size === 0) {
    printer.rowsLeft = plan.limit
    await query.print()
    while (printer.rowsLeft > 0) if (advance()) await query.print()
    return
  }
  const changes = new Changes(query, await query.database.connect())
  for (let hasRecords = true; printer.rowsLeft > 0; hasRecords = advance())
    await changes.update(hasRecords)
}

const copyOf = (table: TopicTable): string => quotedName(`copy of ${table.topic}`)

class Changes {
  readonly #query: Query
  /** Here the names of the topics mean their copies. */
  readonly #copies: DuckDBConnection
  /** By copy: the types of its columns, and its earliest timestamp. */
  readonly #states = new Map<TopicTable, { readonly types: string; readonly minTimeMs: number }>()
  #planText: string | undefined

  constructor(query: Query, copies: DuckDBConnection) {
    this.#query = query
    this.#copies = copies
  }

  async update(hasRecords: boolean): Promise<void> {
    const query = this.#query
    const plan = await query.plan()
    if (!hasRecords && plan.text === this.#planText) return
    if (this.#planText === undefined)
      await this.#copies.run(
        'create temp table "last result" (number bigint, cells varchar[], occurrence bigint)',
      )
    this.#planText = plan.text
    for (const [view, table] of query.tables.topics)
      await query.widening(() => this.#copy(view, table, plan))
    await this.#printChanges()
  }

  async #copy(view: string, table: TopicTable, plan: Plan): Promise<void> {
    const [copy, before] = [copyOf(table), this.#states.get(table)]
    // With the clock in its conditions, a query can need nothing now and something later.
    const { condition, columns } = plan.needOf(table.topic) ?? { condition: { all: [] } }
    const state = {
      types: JSON.stringify(table.scanColumns().map(({ type }) => type.toJson())),
      minTimeMs: table.narrow(condition, true),
    }
    const isExpiring =
      before !== undefined &&
      state.minTimeMs > before.minTimeMs &&
      Number.isSafeInteger(state.minTimeMs)
    // A new table also frees the space of the rows that are left out.
    if (isExpiring || state.types !== before?.types) {
      await this.#copies.run(`create or replace table "next copy" as ${table.select()} limit 0`)
      const recent = isExpiring ? `where epoch_ms(_timestamp) >= ${state.minTimeMs}` : ''
      if (before !== undefined)
        await this.#copies.run(`insert into "next copy" from ${copy} ${recent}; drop table ${copy}`)
      await this.#copies.run(
        `alter table "next copy" rename to ${copy}; create or replace temp view ${view} as from ${copy}`,
      )
      this.#states.set(table, state)
    }
    await this.#copies.run(
      `insert into ${copy} by name ${table.select(columns && [...new Set(['_timestamp', ...columns])])}`,
    )
  }

  /** Equal rows are numbered, so that each of them is added and removed by itself. */
  async #printChanges(): Promise<void> {
    const { printer, sql, columns } = this.#query
    const numbered = `select row_number() over () as number, list_value(*columns(*)) as cells from (${printer.encoded(sql)})`
    await this.#copies.run(
      `create temp table "next result" as select *, row_number() over (partition by cells order by number) as occurrence from (${numbered})`,
    )
    const cells = columns.map((_, index) => `one.cells[${index + 1}]`).join(', ')
    const header = [{ name: '_change', type: 'VARCHAR' }, ...columns]
    const only = (one: string, other: string, sign: string, rank: number): string =>
      `select ${rank} as rank, one.number, ${quotedText(printer.cellOf(sign))}, ${cells} from "${one}" one anti join "${other}" other ` +
      'on one.cells is not distinct from other.cells and one.occurrence = other.occurrence'
    const changes = `${only('last result', 'next result', '-', 0)} union all ${only('next result', 'last result', '+', 1)}`
    await printer.print(
      this.#copies,
      `select * exclude (rank, number) from (${changes}) order by rank, number`,
      header,
    )
    await this.#copies.run(
      'drop table "last result"; alter table "next result" rename to "last result"',
    )
  }
}
