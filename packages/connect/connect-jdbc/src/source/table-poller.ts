import { isDeepStrictEqual } from 'node:util'
import { ConnectError } from '@samsa/connect'
import type { SourceRecord, SourceTaskContext } from '@samsa/connect'
import type { Database, Row, TableName } from '../databases/database.ts'
import { partitionOf } from './position.ts'
import type { Position } from './position.ts'
import { integerOf, rowReader } from './row-reader.ts'
import type { RowReader, SourceColumn } from './row-reader.ts'
import { readServerTime, scanAfter } from './scan.ts'
import type { Scan } from './scan.ts'
import type { SourceConfig } from './settings.ts'

/** Reads one table, or without a table the connector's query. */
export class TablePoller {
  /** When the next query is due, on the monotonic clock. */
  dueMs = -Infinity
  /** Whether a new query would continue exactly behind the last record. */
  canContinue = false
  readonly #config: SourceConfig
  readonly #table: TableName | undefined
  readonly #origin: Pick<SourceRecord, 'topic' | 'sourcePartition'>
  readonly #warning: SourceTaskContext['warning']
  #isSetBack = false
  #position: Position | undefined
  #known: { readonly columns: readonly SourceColumn[]; readonly reader: RowReader } | undefined

  constructor(
    config: SourceConfig,
    table: TableName | undefined,
    position: Position | undefined,
    warning: SourceTaskContext['warning'],
  ) {
    this.#warning = warning
    this.#config = config
    this.#table = table
    this.#origin = {
      topic: config['topic.prefix'] + (table?.at(-1) ?? ''),
      sourcePartition: partitionOf(table),
    }
    this.#position = position
  }

  /**
   * Runs one query. After a failure, the next one continues behind the records that were returned.
   */
  async *poll(database: Database): AsyncGenerator<SourceRecord[], void> {
    const table = this.#table
    const declared = table === undefined ? [] : await database.columns(table)
    // The table was dropped, and the connector has not noticed yet.
    if (table !== undefined && declared.length === 0) return
    const startsNow =
      this.#config.mode.startsWith('timestamp') && this.#config['timestamp.initial.ms'] === -1
    if (startsNow && this.#position?.timestamp === undefined) {
      const timestamp = await readServerTime(database)
      this.#position = { ...this.#position, timestamp }
      // Otherwise a restart before the first row would skip the rows in between.
      yield [{ ...this.#origin, sourceOffset: this.#position, value: null, offsetOnly: true }]
    }
    const required = new Set(declared.filter(({ nullable }) => !nullable).map(({ name }) => name))
    const scan = await scanAfter(database, this.#config, { table, declared }, this.#position ?? {})
    let reader: RowReader | undefined
    /** The last row of a page waits, because its offset can depend on the row after it. */
    let held: readonly Row[] = []
    /** How many rows of the result have the position of that row. */
    let tiedCount = 1
    for await (const page of database.pages(scan.sql, this.#config['batch.max.rows'])) {
      const columns = page.columns.slice(0, scan.width)
      // The query may have waited for a migration that has dropped NOT NULL.
      for (const [index, { name }] of columns.entries())
        if (required.has(name) && page.rows.some((row) => row[index] === null)) {
          required.delete(name)
          reader = undefined
        }
      reader ??= this.#getReader(
        columns.map((column) => ({ ...column, optional: !required.has(column.name) })),
      )
      const rows = held.concat(page.rows)
      held = rows.slice(-1)
      if (scan.countSql !== undefined)
        for (let index = 1; index < rows.length; index++)
          tiedCount = sameAt(scan.order, rows[index - 1]!, rows[index]) ? tiedCount + 1 : 1
      if (rows.length > 1) yield this.#buildRecords(rows, rows.length - 1, scan, reader)
    }
    if (reader !== undefined && held.length > 0) {
      await this.#checkLimit(database, scan, held[0]!, tiedCount)
      yield this.#buildRecords(held, 1, scan, reader)
    }
    if (held.length === 0 || this.#isSetBack) await this.#checkSequence(database, scan)
  }

  /** Whether its table no longer exists. */
  async isDropped(database: Database): Promise<boolean> {
    return this.#table !== undefined && (await database.columns(this.#table)).length === 0
  }

  /** Throws ConnectError if the offset of the last row would cover rows that were cut off. */
  async #checkLimit(database: Database, scan: Scan, last: Row, tiedCount: number): Promise<void> {
    const position = scan.positionOf(last, scan.order)
    if (scan.countSql === undefined || position === undefined) return
    if (Number((await database.query(scan.countSql(position)))[0]?.[0]) <= tiedCount) return
    throw new ConnectError(
      `The limit in query.suffix would skip rows of ${this.#table?.join('.') ?? 'the query'} that share the id ${position.incrementing}: ` +
        'remove the limit, or use a unique column as incrementing.column.name',
    )
  }

  /** It only warns, because a table whose newest rows were deleted looks the same. */
  async #checkSequence(database: Database, { highestIdSql }: Scan): Promise<void> {
    const offset = this.#position?.incrementing
    if (highestIdSql === undefined || offset === undefined) return
    const highest = (await database.query(highestIdSql))[0]?.[0] ?? null
    const isSetBack = highest !== null && integerOf(highest) < offset
    if (isSetBack === this.#isSetBack) return
    this.#isSetBack = isSetBack
    const name = this.#table?.join('.')
    const message =
      `All ids of ${name} are below the offset ${offset}. That is harmless if its newest rows were deleted. ` +
      'If its sequence was set back, new rows up to that id are missed: reset the offsets'
    this.#warning(`sequence ${name}`, isSetBack ? message : undefined)
  }

  /** Keeps the schema object while the columns stay the same. */
  #getReader(columns: readonly SourceColumn[]): RowReader {
    if (this.#known === undefined || !isDeepStrictEqual(this.#known.columns, columns))
      this.#known = {
        columns,
        reader: rowReader(this.#table?.at(-1), columns, this.#config),
      }
    return this.#known.reader
  }

  /**
   * Of rows with the same position, only the last advances the offset. A restart among them repeats
   * rows instead of skipping the rest.
   */
  #buildRecords(
    rows: readonly Row[],
    count: number,
    scan: Scan,
    { schema, read }: RowReader,
  ): SourceRecord[] {
    const { topic, sourcePartition } = this.#origin
    const records: SourceRecord[] = []
    for (let index = 0; index < count; index++) {
      const row = rows[index]!
      this.canContinue = !sameAt(scan.order, row, rows[index + 1])
      if (this.canContinue) this.#position = scan.positionOf(row, scan.order)
      records.push({
        topic,
        sourcePartition,
        sourceOffset: this.#position,
        valueSchema: schema,
        value: read(row),
      })
    }
    return records
  }
}

function sameAt(indexes: readonly number[], row: Row, next: Row | undefined): boolean {
  for (const index of indexes) if (row[index] !== next?.[index]) return false
  return true
}
