import { ConnectError } from '@samsa/connect'
import type { Struct } from '@samsa/connect'
import type { Timer } from '@samsa/ports'
import type {
  CaptureContext,
  Change,
  ChangeLog,
  LogEvent,
  Position,
  RowChange,
  UnloggedChange,
} from '../capture/database.ts'
import { batchBytes } from '../capture/inbox.ts'
import type { Inbox } from '../capture/inbox.ts'
import { toInstant } from '../events/source.ts'
import { resolveKeyColumns } from '../events/table-format.ts'
import { idOf } from '../table.ts'
import type { Column, Row, Table, TableName } from '../table.ts'
import type { Catalog, LoggedTable } from './catalog.ts'
import type { Connection } from './connection.ts'
import { lastEventOf, positionIn } from './history.ts'
import type { History, LastEvent } from './history.ts'
import { messageFormat } from './logical-messages.ts'
import type { MessageFormat } from './logical-messages.ts'
import { lsnOf } from './lsn.ts'
import { decodeMessage, encodeStatus } from './pgoutput.ts'
import type { Message, Relation } from './pgoutput.ts'
import type { PostgresConfig } from './settings.ts'
import { buildSource } from './source.ts'
import type { Transaction } from './source.ts'

export interface WalOptions {
  readonly config: PostgresConfig
  readonly context: CaptureContext
  readonly catalog: Catalog
  readonly connection: Connection
  /** The START_REPLICATION command and its position. */
  readonly command: string
  readonly start: Position
  readonly history: History
  /** Runs before events are returned. Throws if the server is no longer the one to read. */
  readonly checkServer: () => Promise<void>
  /** Runs once when the server has granted the slot, before any event is returned. */
  readonly verify: () => Promise<void>
  /** Throws the error that ended the stream, or one that explains it better. */
  readonly rethrow: (error: unknown) => never
}

interface Captured {
  table: LoggedTable
  readonly relation: Relation
  readonly hasNewLabel: (row: Row) => boolean
  /** The generated key column that old rows lack. */
  readonly unloggedKey: string | undefined
  /** Whether the replica identity lacks another key column. */
  readonly lacksKey: boolean
}

type Rows = Pick<RowChange, 'before' | 'after'>

/** The stream of a replication slot. */
export class WalReader implements ChangeLog {
  readonly reselectsAll: boolean
  readonly #options: WalOptions
  readonly #inbox: Inbox<Message>
  readonly #messageOf: MessageFormat
  /** The captured tables by OID. */
  readonly #tables = new Map<number, Captured>()
  /** The rows of this read that lack generated columns. */
  readonly #uncomputed = new Map<LoggedTable, Row[number][][]>()
  /** The transactions of the last read. */
  #xids: number[] = []
  #timer: Timer | undefined
  #isVerified = false
  #transaction: Transaction | undefined
  #ordinal = 0
  #lsn: number
  /** The open transaction only becomes the last event for good once it has had one. */
  #last: LastEvent
  #opened: LastEvent | undefined
  #receivedLsn = 0
  #confirmedLsn = 0

  constructor(options: WalOptions) {
    const { config, context, connection, command, start } = options
    this.#options = options
    this.reselectsAll = config['unavailable.value.reselect'] === 'always'
    this.#lsn = lsnOf(start)
    this.#last = lastEventOf(start)
    this.#messageOf = messageFormat(config)
    this.#inbox = connection.copyOut(
      command,
      context.world.clock,
      config['max.batch.size'],
      (bytes) => this.#receive(bytes),
    )
    connection.onQuiet(() => this.#report(this.#confirmedLsn, true))
  }

  async read(waitMs: number): Promise<LogEvent[]> {
    const events: LogEvent[] = []
    this.#xids = this.#transaction ? this.#xids.slice(-1) : []
    const { context, rethrow } = this.#options
    for (const message of await this.#inbox.take(waitMs, batchBytes(context)).catch(rethrow)) {
      if (!this.#isVerified) await this.#options.verify()
      this.#isVerified = true
      if (message.type === 'row' && message.after) {
        const captured = this.#tables.get(message.oid)
        if (captured?.hasNewLabel(message.after))
          captured.table = await this.#options.catalog.describeTable(
            captured.relation,
            this.#transaction?.xid ?? 0,
          )
      }
      if (message.type === 'relation') await this.#describe(message.relation)
      else this.#translate(message, events)
    }
    for (const [table, rows] of this.#uncomputed) await this.#options.catalog.compute(table, rows)
    this.#uncomputed.clear()
    await this.#options.checkServer()
    return events
  }

  reselect(
    table: LoggedTable,
    rows: readonly Row[],
    columns: readonly number[],
    key?: readonly number[],
  ): Promise<(Row | undefined)[]> {
    return this.#options.catalog.reselect(table, rows, columns, this.#xids, key)
  }

  async findRewrittenKeys(table: Table, inventory?: string): Promise<UnloggedChange | undefined> {
    if (inventory === undefined) return undefined
    return await this.#options.catalog.findRewrittenKeys(table, inventory)
  }

  wake(): void {
    this.#inbox.wake()
  }

  confirm(position: Position): void {
    if (!this.#isVerified || lsnOf(position) <= this.#confirmedLsn) return
    this.#confirmedLsn = lsnOf(position)
    this.#report(this.#confirmedLsn)
  }

  incrementalSource(table: Table): Struct {
    return buildSource(this.#options.config, table, this.#noTransaction(), null, 'incremental')
  }

  close(): void {
    this.#timer?.cancel()
    this.#options.connection.close()
  }

  #receive(bytes: Buffer): Message {
    const message = decodeMessage(bytes)
    if (message.type === 'keepalive') this.#receivedLsn = message.lsn
    // A server that shuts down waits until all is flushed. Without a flushed position, the received
    // one is enough for it.
    const mustReport = !this.#timer || (message.type === 'keepalive' && message.needsReply)
    if (mustReport) this.#report(0)
    return message
  }

  /**
   * Reports continue while the task is paused or Kafka is away. Otherwise the server would end the
   * connection.
   */
  #report(flushedLsn: number, needsReply = false): void {
    const { config, context, connection } = this.#options
    const { clock } = context.world
    this.#timer?.cancel()
    if (connection.isClosed) return
    connection.sendCopyData(
      encodeStatus(Math.max(this.#receivedLsn, flushedLsn), flushedLsn, clock.nowMs(), needsReply),
    )
    this.#timer = clock.after(config['status.update.interval.ms'], () =>
      this.#report(this.#confirmedLsn),
    )
  }

  async #describe(announced: Relation): Promise<void> {
    const { catalog, config, context } = this.#options
    this.#tables.delete(announced.oid)
    if (!catalog.isCaptured(announced)) return
    const table = await catalog.describeTable(announced, this.#transaction?.xid ?? 0)
    const relation = await catalog.withIdentityOfPartitions(announced)
    const key = resolveKeyColumns(table, config)
    const isLogged = (name: string): boolean => relation.columns.some((one) => one.name === name)
    const logged = table.columns.filter(({ name }) => isLogged(name))
    const identity = relation.columns.filter((column) => column.inIdentity).map(({ name }) => name)
    const lacksKey =
      identity.length > 0 && key.some((name) => isLogged(name) && !identity.includes(name))
    this.#tables.set(relation.oid, {
      table,
      relation,
      lacksKey,
      hasNewLabel: newLabelDetector(logged),
      unloggedKey: table.unlogged
        .filter(
          (index) =>
            relation.identity !== 'f' || !table.formulas.some((formula) => formula.index === index),
        )
        .map((index) => table.columns[index]?.name ?? '')
        .find((name) => key.includes(name)),
    })
    const warning = `Deletes and changed keys of ${idOf(table)} cannot be captured, because its replica identity lacks a key column. Set REPLICA IDENTITY FULL, also for any partitions.`
    context.warning(`identity of ${idOf(table)}`, lacksKey ? warning : undefined)
  }

  #translate(message: Exclude<Message, { type: 'relation' }>, events: LogEvent[]): void {
    switch (message.type) {
      case 'row': {
        const captured = this.#tables.get(message.oid)
        const ordinal = ++this.#ordinal
        if (captured) this.#emit(this.#rowChange(captured, message, ordinal), events)
        break
      }
      case 'begin': {
        const transaction = {
          time: toInstant(message.timeUs),
          xid: message.xid,
          previousLsn: this.#lsn,
        }
        // A stream that starts at the LSN of a commit begins with that transaction.
        this.#opened = { last_lsn: (this.#lsn = message.commitLsn), last_us: message.timeUs }
        events.push({ type: 'position', position: this.#position(this.#opened) })
        this.#transaction = transaction
        this.#xids.push(message.xid)
        events.push({
          type: 'begin',
          ordinal: (this.#ordinal = 1),
          id: `${message.xid}:${message.commitLsn}`,
          timeMs: transaction.time.ms,
        })
        break
      }
      case 'commit':
        this.#transaction = this.#opened = undefined
        this.#lsn = message.endLsn
        events.push({ type: 'commit', position: this.#position(this.#last) })
        break
      case 'truncate':
        for (const table of message.oids.map((oid) => this.#tables.get(oid)?.table)) {
          const ordinal = ++this.#ordinal
          if (table)
            this.#emit(
              { type: 'truncate', ordinal, table, source: this.#source(table, message.lsn) },
              events,
            )
        }
        break
      case 'message': {
        const source = this.#source({ namespace: '', name: '' }, message.lsn)
        const change = this.#messageOf(
          message.prefix,
          message.content,
          source,
          this.#transaction ? ++this.#ordinal : 0,
        )
        if (change) this.#emit(change, events)
        if (change && !this.#transaction) this.#last = { last_lsn: message.lsn - 1 }
        this.#advance(message.lsn, events)
        break
      }
      case 'origin':
        this.#transaction &&= { ...this.#transaction, origin: message }
        break
      case 'keepalive':
        this.#advance(message.lsn, events)
        break
      case 'type':
    }
  }

  #rowChange(captured: Captured, message: Rows & { lsn: number }, ordinal: number): Change {
    if (captured.lacksKey && message.after === undefined) {
      const id = idOf(captured.table)
      const cause = `The replica identity of ${id} lacks a key column, and a row was deleted`
      return { type: 'unlogged', ordinal, kind: 'removed', id, cause }
    }
    const { before, after } =
      captured.table.unlogged.length > 0 ? this.#withGenerated(captured, message) : message
    if (after) captured.table = allowingNulls(captured.table, after)
    if (before && captured.relation.identity === 'f')
      captured.table = allowingNulls(captured.table, before)
    const { table } = captured
    return { type: 'row', ordinal, table, before, after, source: this.#source(table, message.lsn) }
  }

  /** Makes room for the generated columns. `read` computes them at its end. */
  #withGenerated({ table, relation, unloggedKey }: Captured, { before, after }: Rows): Rows {
    if (unloggedKey !== undefined && before !== undefined)
      throw new ConnectError(
        `The log of ${idOf(table)} lacks the generated key column ${unloggedKey} of old rows. ` +
          'Choose other columns with message.key.columns. Or set REPLICA IDENTITY FULL, or ' +
          'publish_generated_columns from version 18 on, and reset the offsets.',
      )
    const rows = this.#uncomputed.get(table) ?? []
    this.#uncomputed.set(table, rows)
    const widen = (row: Row, filler: null | undefined, isWhole: boolean): Row => {
      const wide = [...row]
      for (const index of table.unlogged) wide.splice(index, 0, filler)
      if (isWhole) rows.push(wide)
      return wide
    }
    return {
      before: before && widen(before, null, relation.identity === 'f'),
      after: after && widen(after, undefined, true),
    }
  }

  #advance(lsn: number, events: LogEvent[]): void {
    if (this.#transaction || lsn <= this.#lsn) return
    this.#lsn = lsn
    events.push({ type: 'position', position: this.#position(this.#last) })
  }

  #emit(change: Change, events: LogEvent[]): void {
    this.#last = this.#opened ?? this.#last
    events.push(change)
  }

  #position(last: LastEvent): Position {
    return positionIn(this.#options.history, this.#lsn, last)
  }

  #source(table: TableName, lsn: number): Struct {
    return buildSource(
      this.#options.config,
      table,
      this.#transaction ?? this.#noTransaction(),
      lsn,
      'false',
    )
  }

  #noTransaction(): Transaction {
    return {
      time: toInstant(this.#options.context.world.clock.nowMs() * 1000),
      xid: null,
      previousLsn: this.#lsn,
    }
  }
}

/** NOT NULL comes from the current catalog, and can be newer than a row. */
function allowingNulls(table: LoggedTable, row: Row): LoggedTable {
  const isContradicted = ({ optional }: Column, index: number): boolean =>
    row[index] === null && !optional && !table.unlogged.includes(index)
  if (!table.columns.some(isContradicted)) return table
  const columns = table.columns.map((column, index) =>
    isContradicted(column, index) ? { ...column, optional: true } : column,
  )
  return { ...table, columns }
}

/**
 * Returns a function that is true for the first row with each label that the table's enums lack.
 * The log does not announce ALTER TYPE.
 */
function newLabelDetector(columns: Table['columns']): (row: Row) => boolean {
  const enums = columns.flatMap(({ type }, index) => {
    const allowed = type?.schema.parameters?.['allowed']
    return allowed === undefined
      ? []
      : [{ index, known: new Set<Row[number]>([null, ...allowed.split(',')]) }]
  })
  return (row) => {
    for (const { index, known } of enums) {
      if (known.has(row[index])) continue
      known.add(row[index])
      return true
    }
    return false
  }
}
