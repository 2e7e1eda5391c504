import { ConnectError, RetriableError } from '@samsa/connect'
import type { Struct } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import type { CaptureContext, ChangeLog, LogEvent, Position } from '../capture/database.ts'
import { batchBytes } from '../capture/inbox.ts'
import type { Inbox } from '../capture/inbox.ts'
import { reportOmission } from '../capture/omissions.ts'
import type { TableFilter } from '../capture/table-filter.ts'
import { toInstant } from '../events/source.ts'
import { idOf } from '../table.ts'
import type { Table } from '../table.ts'
import type { Definitions } from './ddl/definitions.ts'
import { EventStream } from './event-stream.ts'
import type { BinlogFiles } from './event-stream.ts'
import { EventType } from './format/codes.ts'
import type { BinlogEvent, Query } from './format/events.ts'
import { isGtidEvent, readGtid, readGtidSet } from './format/gtids.ts'
import type { Piece } from './format/packets.ts'
import { isRowEvent, readRows } from './format/rows.ts'
import type { GtidSet } from './gtid-set.ts'
import type { SchemaHistory, Statement } from './history.ts'
import { Overtaken } from './overtaken.ts'
import { parseGtids } from './position.ts'
import { withoutRollbacks } from './rollbacks.ts'
import { buildSchemaChange } from './schema-changes.ts'
import { captureFilter, databaseFilter, publishesDdl } from './settings.ts'
import type { BinlogConfig } from './settings.ts'
import { originAt, buildSource } from './source.ts'
import type { Origin } from './source.ts'
import { TableMaps } from './table-maps.ts'
import { buildTable } from './types.ts'
import { unloggedChanges } from './unlogged.ts'
import { XaTransactions } from './xa.ts'

export interface BinlogOptions {
  readonly config: BinlogConfig
  readonly context: Pick<CaptureContext, 'warning' | 'gauge' | 'exactlyOnce' | 'sleep'>
  readonly position: Position
  /** Whether the server accepts GTIDs as a position. */
  readonly hasGtids: boolean
  /** The tables at `position`. */
  readonly definitions: Definitions
  readonly history: Pick<SchemaHistory, 'append'>
  readonly inbox: Pick<Inbox<Piece>, 'take' | 'wake'>
  readonly files: BinlogFiles
  readonly close: () => void
}

/**
 * Each event has a range of ordinals, so the rows of tables that are not captured need not be
 * counted.
 */
const ORDINALS_PER_EVENT = 2 ** 24

/** Compression hides the size of the rows, so the bytes of the connection are no limit. */
const MAX_BATCH_BYTES = 1 << 19

/** The stream of a replica. */
export class BinlogReader implements ChangeLog {
  readonly #options: BinlogOptions
  readonly #batchBytes: number
  readonly #stream: EventStream
  readonly #batches: AsyncGenerator<BinlogEvent[], void>
  /** The rest of the last batch, from its end to its start. */
  #unread: BinlogEvent[] = []
  #readBytes = 0
  /** Why the log cannot continue. */
  #gap: string | undefined
  readonly #isCaptured: TableFilter
  readonly #tableMaps: TableMaps
  readonly #origin: Origin
  readonly #events: LogEvent[] = []
  readonly #statements: [Position, Statement][] = []
  /** The fields of a position that identify the server. */
  readonly #server: Position
  #gtids: GtidSet | undefined
  /**
   * The GTIDs before the current file, until its first transaction. A position without GTIDs gets
   * them there.
   */
  #gtidsBeforeFile: GtidSet | undefined
  readonly #overtaken: Overtaken
  /** Whether the transaction has changed a captured table. */
  #hasChanges = false
  /** As `readGtid` says of the current transaction. */
  #hasNoEffect = false
  #end: number
  #fileCreated: number | undefined
  /** `announced` lasts from a GTID to the statement after it. */
  #state: 'idle' | 'announced' | 'transaction' = 'idle'
  #ordinal = 0

  constructor(options: BinlogOptions) {
    const { config, position, definitions, context, inbox, files } = options
    this.#options = options
    this.#batchBytes = Math.min(batchBytes(context), MAX_BATCH_BYTES)
    this.#stream = new EventStream(inbox, this.#batchBytes)
    const committed = new XaTransactions(files).committed(this.#stream.batches())
    this.#batches = withoutRollbacks(committed, files)
    this.#isCaptured = captureFilter(config)
    this.#tableMaps = new TableMaps(config, definitions, this.#isCaptured)
    this.#origin = originAt(position, toInstant(0))
    const {
      gtids: _gtids,
      next_gtid: _next,
      file_created: _created,
      forked: _forked,
      overtaken,
      ...server
    } = position
    this.#server = server
    this.#gtids = parseGtids(position)
    this.#overtaken = new Overtaken(overtaken?.toString())
    this.#end = this.#origin.pos
  }

  async read(waitMs: number): Promise<LogEvent[]> {
    const { config, history, context } = this.#options
    // The next session finds the gap in the offset.
    if (this.#gap !== undefined) throw new RetriableError(this.#gap)
    this.#stream.waitMs = waitMs
    if (this.#unread.length === 0) this.#unread = (await this.#nextBatch()).reverse()
    try {
      this.#readBytes = 0
      for (let count = config['max.batch.size']; count > 0; count--) {
        const event = this.#readBytes < this.#batchBytes ? this.#unread.pop() : undefined
        if (!event) break
        this.#translate(event)
      }
    } catch (cause) {
      throw this.#unreadable(cause)
    }
    for (const [position, statement] of this.#statements.splice(0))
      await history.append(position, [statement])
    // A new position without records only becomes an offset after a pause.
    if (this.#gap !== undefined) await context.sleep(1000)
    return this.#events.splice(0)
  }

  wake(): void {
    this.#options.inbox.wake()
  }

  close(): void {
    this.#options.close()
    void this.#batches.return()
  }

  incrementalSource(table: Table): Struct {
    return buildSource(this.#options.config, table, { ...this.#origin, query: null }, 'incremental')
  }

  async #nextBatch(): Promise<BinlogEvent[]> {
    try {
      const { value } = await this.#batches.next()
      if (!value) throw new RetriableError('The connection to the database has ended')
      return value
    } catch (error) {
      throw error instanceof ConnectError ? error : this.#unreadable(error)
    }
  }

  #unreadable(cause: unknown): ConnectError {
    const { file, pos } = this.#origin
    return new ConnectError(`Cannot read ${file} at position ${pos}: ${messageOf(cause)}`, {
      cause,
    })
  }

  #translate(event: BinlogEvent): void {
    const { type, body, size, seconds, query } = event
    const origin = this.#origin
    // An event within a transaction may not state its end.
    const impliedEnd = this.#state === 'idle' ? 0 : this.#end + size
    this.#end = Math.max(this.#end, event.end || impliedEnd)
    origin.pos = this.#end - size
    origin.serverId = event.serverId
    if (origin.time.ms !== seconds * 1000) origin.time = toInstant(seconds * 1e6)
    if (isRowEvent(type)) return this.#rows(event)
    if (query) return this.#query(query)
    if (isGtidEvent(type)) return this.#announce(event)
    switch (type) {
      case EventType.tableMap:
        return this.#tableMaps.add(body)
      case EventType.formatDescription:
        this.#fileCreated = seconds
        return this.#advance()
      case EventType.previousGtids:
      case EventType.mariadbGtidList:
        if (this.#options.hasGtids) this.#gtidsBeforeFile = readGtidSet(event)
        return this.#advance()
      case EventType.rowsQuery:
      case EventType.annotateRows:
        body.skip(type === EventType.rowsQuery ? 1 : 0)
        if (this.#options.config['include.query']) origin.query = body.text()
        return undefined
      case EventType.xid:
        return this.#finish()
      case EventType.xaPrepare:
        // An earlier version may have stored an ordinal within it, which only a commit resets.
        return this.#finish('commit')
      case EventType.rotate:
        this.#end = Number(body.uint64())
        origin.file = body.text()
        this.#fileCreated = undefined
        this.#tableMaps.clear()
        return this.#advance()
      case EventType.incident:
        return this.#stopAtGap('the server reports that its binlog lacks changes')
      case EventType.lostXa:
        return this.#stopAtGap(
          'the server no longer has the rows of the XA transaction that commits',
        )
      default:
        return this.#advance()
    }
  }

  #position(pos = this.#end): Position {
    return {
      ...this.#server,
      file: this.#origin.file,
      pos,
      ...(this.#fileCreated !== undefined && { file_created: this.#fileCreated }),
      ...(this.#gtids && { gtids: this.#gtids.toString() }),
      ...(this.#overtaken.gtids && { overtaken: this.#overtaken.gtids }),
    }
  }

  /**
   * A stream by GTIDs begins with the head of a file, which is before its position. So only
   * transactions advance it.
   */
  #advance(): void {
    if (this.#state === 'idle' && !this.#gtids)
      this.#events.push({ type: 'position', position: this.#position() })
  }

  #stopAtGap(problem: string): void {
    this.#gap = `${problem} in ${this.#origin.file} at position ${this.#origin.pos}`
    this.#events.push({ type: 'position', position: { ...this.#position(), gap: this.#gap } })
    this.#unread = []
  }

  #announce(event: BinlogEvent): void {
    const { gtid, begins, hasNoEffect = false } = readGtid(event)
    this.#hasNoEffect = hasNoEffect
    Object.assign(this.#origin, { gtid, thread: null, query: null })
    this.#gtids = gtid === null ? undefined : (this.#gtids ?? this.#gtidsBeforeFile)
    this.#gtidsBeforeFile = undefined
    if (this.#gtids)
      this.#events.push({
        type: 'position',
        position: { ...this.#position(this.#origin.pos), next_gtid: gtid },
      })
    this.#state = 'announced'
    if (begins) this.#begin()
  }

  #begin(): void {
    const { gtid, file, pos, time } = this.#origin
    this.#state = 'transaction'
    this.#events.push({
      type: 'begin',
      ordinal: (this.#ordinal = 1),
      id: gtid ?? `file=${file},pos=${pos}`,
      timeMs: time.ms,
    })
  }

  #finish(
    type: 'commit' | 'position' = this.#state === 'transaction' ? 'commit' : 'position',
  ): void {
    const { gtid } = this.#origin
    if (gtid && this.#gtids) {
      this.#overtaken.add(gtid, this.#gtids, this.#hasChanges)
      this.#gtids.add(gtid)
    }
    this.#hasChanges = false
    this.#events.push({ type, position: this.#position() })
    this.#state = 'idle'
  }

  #rows(event: BinlogEvent): void {
    // An offset of Debezium for MariaDB can be after the GTID.
    if (this.#state !== 'transaction') this.#begin()
    const first = (this.#ordinal += ORDINALS_PER_EVENT)
    const mapped = this.#tableMaps.of(event.body)
    if (!mapped) return
    this.#hasChanges = true
    const { table, readers } = mapped
    const { rows, bytes } = readRows(event, readers, table)
    this.#readBytes += bytes
    rows.forEach(({ before, after }, row) => {
      const source = buildSource(this.#options.config, table, this.#origin, 'false', row)
      this.#events.push({ type: 'row', ordinal: first + row, table, before, after, source })
    })
  }

  #query(query: Query): void {
    const { thread, control } = query
    if (control === 'BEGIN' || control === 'XA START') {
      this.#origin.thread = thread
      return this.#begin()
    }
    if (control === 'SAVEPOINT' || control === 'ROLLBACK TO') return undefined
    if (control) return this.#finish()
    if (!this.#hasNoEffect) this.#statement(query)
    return this.#state === 'transaction' ? undefined : this.#finish()
  }

  #statement(query: Query): void {
    const { sql: ddl, database: databaseName, serverCharset, hasPlainBackslashes } = query
    const { config, context, definitions } = this.#options
    const origin = this.#origin
    const where = `${origin.file} at position ${origin.pos}`
    const effects = definitions.apply(ddl, databaseName, query)
    for (const effect of effects) {
      const { type, definition } = effect
      const ordinal = this.#state === 'transaction' ? (this.#ordinal += ORDINALS_PER_EVENT) : 0
      if (!databaseFilter(config)(effect.database)) continue
      const isPublished =
        config['include.schema.changes'] && !effect.isImplied && publishesDdl(config, effect.table)
      if (type === 'DML')
        reportOmission(
          context,
          { cause: 'statement' },
          `A session wrote without binlog_format=ROW, so its changes have no events: ${where}.`,
        )
      else if (type !== 'TRUNCATE' && isPublished)
        this.#events.push({
          type: 'schema',
          ordinal,
          ...buildSchemaChange(config, ddl, effect, origin, 'false'),
        })
      else if (type === 'TRUNCATE' && definition && this.#isCaptured(definition))
        this.#events.push({
          type: 'truncate',
          ordinal,
          table: buildTable(definition, config),
          source: buildSource(config, definition, origin, 'false'),
        })
      if (!effect.table || !this.#isCaptured(effect.table)) continue
      this.#hasChanges = true
      for (const change of unloggedChanges(effect, idOf(effect.table), config))
        this.#events.push({ type: 'unlogged', ordinal, ...change })
    }
    if (effects.every(({ type }) => type === 'DML' || type === 'TRUNCATE')) return
    this.#statements.push([
      { ...this.#position(), ...(this.#gtids && { gtids: origin.gtid }) },
      { databaseName, ddl, serverCharset, hasPlainBackslashes },
    ])
    this.#tableMaps.clear()
  }
}
