import { RetriableError } from '@samsa/connect'
import { idOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import { ChunkReader } from './chunk-reader.ts'
import { Chunk, Scan } from './chunk.ts'
import type { Change, ChangeLog, LogEvent, LoggedTransaction } from './database.ts'
import type { PendingTable } from './progress.ts'
import { atTable, isRepair } from './repair.ts'
import type { Session } from './session.ts'

const RETRY_MS = 1000
/** The most that is remembered of a table's changes. Beyond it, a chunk is read again. */
const MAX_RECENT_BYTES = 16 << 20
const CHANGE_BYTES = 300

type TableChange = Extract<Change, { type: 'row' | 'truncate' }>

interface Recent {
  readonly change: TableChange
  readonly transaction: LoggedTransaction
  readonly bytes: number
}

/** The work on one table. */
interface Pass {
  readonly pending: PendingTable
  readonly reader: ChunkReader
  /** Its changes that the next query may not see. Undefined if they are not all known. */
  recent: Recent[] | undefined
  recentBytes: number
  isReading: boolean
  rows: Chunk | Scan | undefined
  /** Whether the first rows of a scan are written. */
  isScanning: boolean
  isGone: boolean
  failure: { readonly error: unknown } | undefined
}

/**
 * Reads tables in chunks while the log is streamed (Andreakis and Papapanagiotou, "DBLog", 2020,
 * section 3.2), with watermarks that need no write. The low one says which transactions a query
 * sees. A row that any other transaction changes is removed from the chunk, because that event is
 * at least as new. The other rows are written when the log reaches the high watermark.
 */
export class IncrementalSnapshot {
  readonly #session: Session
  readonly #log: ChangeLog
  #pass: Pass | undefined
  #dueMs = 0
  /** The tables without a key that have had events. */
  readonly #changedHeaps = new Set<string>()

  constructor(session: Session, log: ChangeLog) {
    this.#session = session
    this.#log = log
  }

  /** Whether `scan` has rows to write. */
  get isScanning(): boolean {
    const rows = this.#pass?.rows
    return rows instanceof Scan && this.#hasReached(rows)
  }

  /**
   * Writes the chunk if the log has reached it, and starts to read the next. It never waits. Call
   * it at each position of the log.
   */
  advance(): void {
    const { progress, context } = this.#session
    if (this.#pass) this.#settle(this.#pass)
    const pending = this.#next
    if (!pending || (progress.incrementalPaused && !isRepair(pending))) return
    if (!this.#pass && context.world.clock.monotonicMs() < this.#dueMs) return
    const pass = (this.#pass ??= this.#begin(pending))
    if (!pass.rows && !pass.isReading) void this.#read(pass)
  }

  changed(change: TableChange, transaction: LoggedTransaction): void {
    const pass = this.#pass
    if (change.table.key.length === 0) this.#changedHeaps.add(idOf(change.table))
    if (!pass || pass.isScanning || !concerns(pass.pending, change)) return
    if (pass.rows?.window.low(transaction)) return
    if (pass.rows) apply(pass.rows, change)
    if (!pass.recent) return
    const bytes = change.type === 'row' ? sizeOf(change.before) + sizeOf(change.after) : 0
    pass.recent.push({ change, transaction, bytes: bytes + CHANGE_BYTES })
    pass.recentBytes += bytes + CHANGE_BYTES
    if (pass.recentBytes > MAX_RECENT_BYTES) pass.recent = undefined
  }

  /** Writes the next rows of a table without a key. */
  async scan(): Promise<void> {
    const pass = this.#pass
    if (!(pass?.rows instanceof Scan)) return
    const { pending } = pass
    if (!pass.isScanning) this.#warnOfDuplicates(pending, pass.rows.window.table)
    pass.isScanning = true
    Object.assign(pending, { order: '', after: [] })
    const rows = await pass.rows.nextRows()
    if (rows) this.#write(pass.rows.window.table, rows)
    else this.#complete(pass)
  }

  /** Whether one of the events must follow all rows of the scan, since it may replace one. */
  conflictsWith(events: readonly LogEvent[]): boolean {
    const { formats } = this.#session.writer
    return events.some((event) => {
      if (!('table' in event) || idOf(event.table) !== this.#pass?.pending.id) return false
      const isInsert = event.type === 'row' && event.before === undefined
      return !isInsert || formats.of(event.table).keyIndexes.length > 0
    })
  }

  close(): void {
    this.#pass?.reader.close()
    this.#pass = undefined
  }

  get #next(): PendingTable | undefined {
    const { repair, incremental } = this.#session.progress
    return repair.pending[0] ?? incremental[0]
  }

  #warnOfDuplicates({ id, filter, after }: PendingTable, table: Table): void {
    const { context, writer } = this.#session
    const hasEvents = after !== undefined || (filter === undefined && this.#changedHeaps.has(id))
    if (!hasEvents || writer.formats.of(table).keyIndexes.length > 0) return
    context.warning(
      `duplicates of ${id}`,
      `The snapshot of ${id} may repeat rows that have had events. Without a key, copies then ` +
        'have them twice: renew them, or give the table a key.',
    )
  }

  #begin(pending: PendingTable): Pass {
    return {
      pending,
      reader: new ChunkReader(this.#session, pending),
      recent: undefined,
      recentBytes: 0,
      isReading: false,
      rows: undefined,
      isScanning: false,
      isGone: false,
      failure: undefined,
    }
  }

  /** Acts on what has happened to a pass in the background. */
  #settle(pass: Pass): void {
    const { progress } = this.#session
    const { pending, rows, failure } = pass
    if (pending !== this.#next) return this.close()
    if (failure) return this.#fail(pending, failure.error)
    if (pass.isGone && pending.isAutomatic) return this.#complete(pass)
    if (pass.isGone) return this.#fail(pending, new Error('The table does not exist.'))
    const isDue = rows instanceof Chunk && progress.ordinal === 0 && this.#hasReached(rows)
    if (!isDue) return
    this.#write(rows.window.table, rows.rows, rows.absent?.rows)
    pass.rows = undefined
    const { order, upTo, last } = rows.bounds
    if (last) Object.assign(pending, { order, upTo, after: last })
    else this.#complete(pass)
  }

  async #read(pass: Pass): Promise<void> {
    const isFirst = pass.recent === undefined
    if (isFirst) Object.assign(pass, { recent: [], recentBytes: 0 })
    pass.isReading = true
    try {
      await pass.reader.read(isFirst, (rows) => this.#receive(pass, rows))
    } catch (error) {
      pass.failure = { error }
    }
    pass.isReading = false
    this.#log.wake()
  }

  #receive(pass: Pass, rows: Chunk | Scan | undefined): void {
    pass.isGone = rows === undefined
    if (!rows || !pass.recent) {
      // The query of a scan is still running, so its connection is of no use.
      if (rows instanceof Scan) pass.failure = { error: new RetriableError('too many changes') }
      return
    }
    pass.recent = pass.recent.filter(({ transaction }) => !rows.window.low(transaction))
    pass.recentBytes = pass.recent.reduce((sum, { bytes }) => sum + bytes, 0)
    for (const { change } of pass.recent) apply(rows, change)
    pass.rows = rows
  }

  #hasReached({ window }: Chunk | Scan): boolean {
    return this.#session.product.hasReached(this.#session.progress.position, window.high)
  }

  #write(table: Table, rows: Iterable<Row>, absent: Iterable<Row> = []): void {
    const { context, product, progress, writer } = this.#session
    progress.readAt = product.markOf?.(progress.position)
    const source = this.#log.incrementalSource(table)
    // A copy that ignores case can take an absent key for that of a row, so the row comes last.
    for (const before of absent)
      writer.change({ type: 'row', ordinal: 0, table, before, after: undefined, source })
    for (const row of rows) writer.read(table, row, source)
    context.warning(`snapshot of ${idOf(table)}`, undefined)
  }

  #complete({ pending }: Pass): void {
    const { context } = this.#session
    const { id } = pending
    this.#remove(pending)
    context.warning(`snapshot of ${id}`, undefined)
    context.log.info('The incremental snapshot of a table is complete', { table: id })
  }

  /**
   * The table of a signal is omitted with a warning, because each restart would fail again. Without
   * an automatic snapshot copies stay wrong, so its error fails the task.
   */
  #fail(pending: PendingTable, error: unknown): void {
    const { context } = this.#session
    const { id, isAutomatic } = pending
    const isFinal = isRepair(pending) && !(error instanceof RetriableError)
    const [subject, what] = isFinal ? ['repair', 'repair'] : ['snapshot', 'incremental snapshot']
    const warn = (outcome: string): void =>
      context.warning(`${subject} of ${id}`, `The ${what} of ${id} ${outcome}. ${String(error)}`)
    this.close()
    if (error instanceof RetriableError) {
      this.#dueMs = context.world.clock.monotonicMs() + RETRY_MS
      return warn('was interrupted, and keeps trying')
    }
    if (isAutomatic) throw error
    warn('was abandoned')
    this.#remove(pending)
  }

  #remove(pending: PendingTable): void {
    const { context, progress } = this.#session
    this.close()
    progress.incremental = progress.incremental.filter((other) => other !== pending)
    if (!isRepair(pending)) return
    const next = pending.tables[pending.tables.lastIndexOf(pending.id) + 1]
    progress.repair.pending.splice(0, 1, ...(next === undefined ? [] : [atTable(pending, next)]))
    // The command waits for this offset.
    if (progress.repair.pending.length === 0) context.requestCommit()
  }
}

/** A row of another table with the same copy prevents the delete of a repair. */
function concerns(pending: PendingTable, { type, table }: TableChange): boolean {
  const isShared = type === 'row' && isRepair(pending) && pending.deletes === true
  return isShared ? pending.tables.includes(idOf(table)) : pending.id === idOf(table)
}

function apply(rows: Chunk | Scan, change: TableChange): void {
  if (change.type === 'row') rows.changed(change)
  else rows.truncated()
}

const sizeOf = (row: Row | null | undefined): number =>
  row?.reduce((sum, text) => sum + (text?.length ?? 0), 0) ?? 0
