// The queries of an incremental snapshot.
import { columnsAt, indexesOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import { AbsentKeys } from './absent-keys.ts'
import { Chunk, Scan } from './chunk.ts'
import type { LowWatermark, Selection, SideSession } from './database.ts'
import type { PendingTable } from './progress.ts'
import { isRepair } from './repair.ts'
import type { PendingRepair } from './repair.ts'
import type { Session } from './session.ts'
import { Side } from './side.ts'
import { buildSelection, selectAll } from './snapshot.ts'

/** Reads one table on a connection of its own, so that a lock does not hold up the stream. */
export class ChunkReader {
  readonly #session: Session
  readonly #pending: PendingTable
  readonly #side: Side<SideSession>
  #table: Table | undefined

  constructor(session: Session, pending: PendingTable) {
    this.#session = session
    this.#pending = pending
    this.#side = new Side(() => session.database.openSide())
  }

  /**
   * Passes the rows after `pending.after` to `deliver`, or undefined if the table is gone. DDL of
   * the table waits until then, so it follows them in the log. `isFirst` says that the caller does
   * not know the earlier changes of the table.
   */
  async read(isFirst: boolean, deliver: (rows: Chunk | Scan | undefined) => void): Promise<void> {
    const { id, isAutomatic = false } = this.#pending
    const waiter = `The snapshot of ${id}`
    const wait = { subject: 'snapshot', waiter, what: 'the catalog', mayBeBlocked: true }
    using _wait = this.#session.waits.begin(wait)
    await this.#side.use(async (side) => {
      const { watermarks } = side
      const isNew = this.#table === undefined
      const known = (this.#table ??= (await side.tables(id))[0])
      if (!known) return deliver(undefined)
      if (isFirst) await watermarks.awaitWriters(known, isAutomatic && isNew, wait)
      const low = await watermarks.low(wait)
      wait.what = 'its query'
      await watermarks.lock(known)
      const [table] = await side.tables(id)
      const rows = table && (await this.#select(side, table, low))
      deliver(rows)
      if (rows instanceof Chunk) await watermarks.unlock()
    })
  }

  close(): void {
    this.#side.close()
  }

  async #select(side: SideSession, table: Table, low: LowWatermark): Promise<Chunk | Scan> {
    const { config, writer } = this.#session
    const pending = this.#pending
    const repair = isRepair(pending) ? pending : undefined
    const key =
      repair?.columns ?? (pending.surrogateKey === undefined ? table.key : [pending.surrogateKey])
    const orderBy = indexesOf(table, key)
    const columns = columnsAt(table, orderBy)
    const { keyIndexes, valueIndexes } = writer.formats.of(table)
    const all = pending.isAutomatic
      ? buildSelection(this.#session, table, pending)
      : { table, columns: [...keyIndexes, ...valueIndexes], filter: pending.filter }
    const isOrdered = columns.length === key.length && key.length > 0
    const mayBeNull = columns.some(({ optional }) => optional)
    if (pending.isAutomatic && (!isOrdered || mayBeNull)) return await scan(side, all, low)
    if (!isOrdered)
      throw new Error(
        'It needs a primary key, or a unique column as "surrogate-key" in the signal.',
      )

    // The bounds mean nothing in the order of another key, so the table then starts again.
    const order = columns.map(({ name, sqlType }) => `${name} ${sqlType.name}`).join()
    const bounds = (pending.order ?? order) === order ? pending : undefined
    // The old row of a change has the primary key, but may lack a surrogate key.
    const identity = hasRequiredKey(table) ? table.key : key
    const selection = { ...all, columns: [...all.columns, ...indexesOf(table, identity)], orderBy }
    if (repair?.keys) {
      const found = await selectAll(side, { ...selection, keys: repair.keys })
      const absent = repair.deletes ? await this.#findAbsent(side, table, repair, found) : undefined
      const window = { table, low, high: await side.watermarks.high() }
      const whole = { order, upTo: undefined, last: undefined }
      return Object.assign(new Chunk(config, window, whole, identity, found), { absent })
    }
    const keyOf = (row: Row | undefined): Row | undefined =>
      row && orderBy.map((index) => row[index])
    const upTo =
      bounds?.upTo ??
      keyOf((await selectAll(side, { ...selection, descending: true, limit: 1 }))[0])
    const limit = config['incremental.snapshot.chunk.size']
    const found = await selectAll(side, { ...selection, after: bounds?.after, upTo, limit })
    const high = await side.watermarks.high()

    const last = keyOf(found[limit - 1])
    const isRepeated =
      key !== table.key && new Set(found.map((row) => String(keyOf(row)))).size < found.length
    if (isRepeated || last?.includes(null) || upTo?.includes(null))
      throw new Error(`The key (${key.join(', ')}) has null or repeated values.`)
    return new Chunk(config, { table, low, high }, { order, upTo, last }, identity, found)
  }

  /** A key of another table with the same copy is not absent. */
  async #findAbsent(
    side: SideSession,
    table: Table,
    { id, tables, columns: names, keys = [] }: PendingRepair,
    found: readonly Row[],
  ): Promise<AbsentKeys> {
    const absent = new AbsentKeys(this.#session.writer.formats, table, names, keys)
    for (const row of found) absent.found(table, row)
    for (const otherId of tables.filter((candidate) => candidate !== id)) {
      const [other] = await side.tables(otherId)
      if (!other) throw new Error(`${otherId} has the same copy, and is not captured.`)
      const orderBy = indexesOf(other, names)
      for (const row of await selectAll(side, { table: other, columns: [], orderBy, keys }))
        absent.found(other, row)
    }
    return absent
  }
}

function hasRequiredKey(table: Table): boolean {
  const columns = columnsAt(table, indexesOf(table, table.key))
  return columns.length > 0 && columns.every(({ optional }) => !optional)
}

/** The query occupies the connection, so the high watermark comes first. */
async function scan(side: SideSession, selection: Selection, low: LowWatermark): Promise<Scan> {
  const { table, columns } = selection
  const high = await side.watermarks.high()
  const batches = side.rows(selection)[Symbol.asyncIterator]()
  const names = columnsAt(table, columns).map(({ name }) => name)
  return new Scan({ table, low, high }, names, batches, await batches.next())
}
