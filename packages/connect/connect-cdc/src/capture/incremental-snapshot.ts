import { RetriableError } from '@samsa/connect'
import { idOf, indexesOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import type { ChangeLog, RowChange } from './database.ts'
import type { PendingTable } from './progress.ts'
import type { Session } from './session.ts'
import { selectAll } from './snapshot.ts'

interface Chunk {
  /** The start of the ids of its watermarks. */
  readonly id: string
  readonly pending: PendingTable
  readonly table: Table
  readonly key: readonly string[]
  readonly rows: Map<string, Row>
  /** The key of its last row, unless the table ends with this chunk. */
  readonly last: Row | undefined
  /** Whether the log has passed the first watermark. */
  isOpen: boolean
}

/** Ignores zeros at the start of a number, which a query may print and the log does not. */
function identityOf(table: Table, key: readonly string[], row: Row): string {
  const cells = indexesOf(table, key).map((index) =>
    table.columns[index]?.type?.compare ? row[index]?.replace(/^0+/, '') : row[index],
  )
  return JSON.stringify(cells)
}

/**
 * Reads tables in chunks while the log is streamed (Andreakis and Papapanagiotou, "DBLog", 2020,
 * section 3.2). Each chunk is read between two watermarks in the signal table. A row that changes
 * between them is removed from the chunk, because its change event is at least as new. The other
 * rows are written when the log reaches the second watermark.
 */
export class IncrementalSnapshot {
  readonly #session: Session
  #chunk: Chunk | undefined

  constructor(session: Session) {
    this.#session = session
  }

  /**
   * Reads the next chunk, if one is due. A table that cannot be read is omitted with a warning, and
   * streaming continues.
   */
  async advance(): Promise<void> {
    const { progress, context } = this.#session
    const [pending] = progress.incremental
    if (this.#chunk?.pending !== pending) this.#chunk = undefined
    if (!pending || this.#chunk || progress.incrementalPaused) return
    try {
      this.#chunk = await this.#read(pending)
      context.warning(`snapshot of ${pending.id}`, undefined)
    } catch (error) {
      if (error instanceof RetriableError) throw error
      context.warning(
        `snapshot of ${pending.id}`,
        `The incremental snapshot of ${pending.id} was abandoned. ${String(error)}`,
      )
      progress.incremental.shift()
    }
  }

  changed({ table, before, after }: RowChange): void {
    const chunk = this.#openChunkOf(table)
    if (!chunk) return
    // The event of such an update lacks a large value, so the row stays in the chunk.
    if (after?.includes(undefined) && chunk.rows.has(identityOf(table, chunk.key, after)))
      this.#complete(chunk, table, after)
    else
      for (const row of [before, after])
        if (row) chunk.rows.delete(identityOf(table, chunk.key, row))
  }

  truncated(table: Table): void {
    this.#openChunkOf(table)?.rows.clear()
  }

  /** Ignores the watermarks of earlier runs and of other connectors. */
  watermark(id: string, log: ChangeLog): void {
    const { progress, writer, context } = this.#session
    const chunk = this.#chunk
    if (!chunk || chunk.pending !== progress.incremental[0]) return
    if (id === `${chunk.id}-open`) chunk.isOpen = true
    if (id !== `${chunk.id}-close`) return
    const source = log.incrementalSource(chunk.table)
    for (const row of chunk.rows.values()) writer.read(chunk.table, row, source)
    this.#chunk = undefined
    chunk.pending.after = chunk.last
    if (chunk.last) return
    progress.incremental.shift()
    context.log.info('The incremental snapshot of a table is complete', { table: chunk.pending.id })
  }

  #openChunkOf(table: Table): Chunk | undefined {
    return this.#chunk?.isOpen && this.#chunk.pending.id === idOf(table) ? this.#chunk : undefined
  }

  /** Applies an update to its row in the chunk. */
  #complete(chunk: Chunk, table: Table, after: Row): void {
    const identity = identityOf(table, chunk.key, after)
    const changed = new Map(table.columns.map(({ name }, index) => [name, after[index]]))
    const row = chunk.table.columns.map(({ name }, index) =>
      changed.get(name) === undefined ? chunk.rows.get(identity)?.[index] : changed.get(name),
    )
    chunk.rows.set(identity, row)
  }

  async #read(pending: PendingTable): Promise<Chunk> {
    const { config, context, database, writer } = this.#session
    const [table] = await database.tables(pending.id)
    const [signals] = await database.tables(config['signal.data.collection'])
    if (!table || !signals)
      throw new Error(`The ${table ? 'signal table' : 'table'} does not exist.`)
    const key = pending.surrogateKey === undefined ? table.key : [pending.surrogateKey]
    const orderBy = indexesOf(table, key)
    if (orderBy.length === 0)
      throw new Error(
        'It needs a primary key, or a unique column as "surrogate-key" in the signal.',
      )
    const keyOf = (row: Row | undefined): Row | undefined =>
      row && orderBy.map((index) => row[index])
    const { keyIndexes, valueIndexes } = writer.formats.of(table)
    const selection = {
      table,
      columns: [...keyIndexes, ...valueIndexes],
      orderBy,
      filter: pending.filter,
    }
    pending.upTo ??= keyOf(
      (await selectAll(database, { ...selection, descending: true, limit: 1 }))[0],
    )

    const id = Buffer.from(context.world.random.bytes(16)).toString('hex')
    const keep = config['incremental.snapshot.watermarking.strategy'] === 'insert_insert'
    const limit = config['incremental.snapshot.chunk.size']
    await database.writeSignal(signals, `${id}-open`, 'snapshot-window-open', keep)
    const found = await selectAll(database, {
      ...selection,
      after: pending.after,
      upTo: pending.upTo,
      limit,
    })
    await database.writeSignal(signals, `${id}-close`, 'snapshot-window-close', keep)

    const rows = new Map(found.map((row) => [identityOf(table, key, row), row]))
    const last = keyOf(found[limit - 1])
    if (rows.size < found.length || last?.includes(null) || pending.upTo?.includes(null))
      throw new Error(`The key (${key.join(', ')}) has null or repeated values.`)
    return { id, pending, table, key, rows, last, isOpen: false }
  }
}
