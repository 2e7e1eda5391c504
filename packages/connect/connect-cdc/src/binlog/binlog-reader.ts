import { ConnectError } from '@samsa/connect'
import type { Struct } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import type { CaptureContext, ChangeLog, LogEvent, Position } from '../capture/database.ts'
import { batchBytes } from '../capture/inbox.ts'
import type { Inbox } from '../capture/inbox.ts'
import { reportOmission } from '../capture/omissions.ts'
import { tableFilter } from '../capture/table-filter.ts'
import type { TableFilter } from '../capture/table-filter.ts'
import { toInstant } from '../events/source.ts'
import { idOf } from '../table.ts'
import type { Table } from '../table.ts'
import type { Definitions } from './ddl/definitions.ts'
import { EventType } from './format/codes.ts'
import { announcesChecksums, payloadEvents, readEvent, readQuery } from './format/events.ts'
import type { BinlogEvent } from './format/events.ts'
import { readGtid, readGtidSet } from './format/gtids.ts'
import { isRowEvent, readRows } from './format/rows.ts'
import type { GtidSet } from './gtid-set.ts'
import type { SchemaHistory, Statement } from './history.ts'
import { parseGtids } from './position.ts'
import { buildSchemaChange } from './schema-changes.ts'
import { databaseFilter, publishesDdl } from './settings.ts'
import type { BinlogConfig } from './settings.ts'
import { originAt, buildSource } from './source.ts'
import type { Origin } from './source.ts'
import { TableMaps } from './table-maps.ts'
import { buildTable } from './types.ts'
import { unloggedChanges } from './unlogged.ts'

export interface BinlogOptions {
  readonly config: BinlogConfig
  readonly context: Pick<CaptureContext, 'warning' | 'gauge' | 'exactlyOnce'>
  readonly position: Position
  /** Whether the server accepts GTIDs as a position. */
  readonly hasGtids: boolean
  /** The tables at `position`. */
  readonly definitions: Definitions
  readonly history: Pick<SchemaHistory, 'append'>
  readonly inbox: Pick<Inbox<Buffer>, 'take' | 'wake'>
  readonly close: () => void
}

/**
 * Each event has a range of ordinals, so the rows of tables that are not captured need not be
 * counted.
 */
const ORDINALS_PER_EVENT = 2 ** 24

/** The stream of a replica. */
export class BinlogReader implements ChangeLog {
  readonly close: () => void
  readonly #options: BinlogOptions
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
  #end: number
  #hasChecksums = false
  /** `announced` lasts from a GTID to the statement after it. */
  #state: 'idle' | 'announced' | 'transaction' = 'idle'
  #ordinal = 0

  constructor(options: BinlogOptions) {
    const { config, position, definitions, close } = options
    this.close = close
    this.#options = options
    this.#isCaptured = tableFilter(config, databaseFilter(config))
    this.#tableMaps = new TableMaps(config, definitions, this.#isCaptured)
    this.#origin = originAt(position, toInstant(0))
    const { gtids: _gtids, next_gtid: _next, ...server } = position
    this.#server = server
    this.#gtids = parseGtids(position)
    this.#end = this.#origin.pos
  }

  async read(waitMs: number): Promise<LogEvent[]> {
    const { inbox, history, context } = this.#options
    for (const bytes of await inbox.take(waitMs, batchBytes(context))) {
      try {
        const event = readEvent(bytes, this.#hasChecksums)
        if (event.type === EventType.formatDescription)
          this.#hasChecksums = announcesChecksums(bytes)
        if (event.type === EventType.transactionPayload)
          for (const inner of payloadEvents(event)) this.#translate(inner)
        else if (event.type !== EventType.heartbeat) this.#translate(event)
      } catch (cause) {
        const reason = messageOf(cause)
        throw new ConnectError(
          `Cannot read ${this.#origin.file} at position ${this.#origin.pos}: ${reason}`,
          { cause },
        )
      }
    }
    for (const [position, statement] of this.#statements.splice(0))
      await history.append(position, [statement])
    return this.#events.splice(0)
  }

  wake(): void {
    this.#options.inbox.wake()
  }

  incrementalSource(table: Table): Struct {
    return buildSource(this.#options.config, table, { ...this.#origin, query: null }, 'incremental')
  }

  #translate(event: BinlogEvent): void {
    const { type, body, size, seconds } = event
    const origin = this.#origin
    // An event within a transaction may not state its end.
    const impliedEnd = this.#state === 'idle' ? 0 : this.#end + size
    this.#end = Math.max(this.#end, event.end || impliedEnd)
    origin.pos = this.#end - size
    origin.serverId = event.serverId
    if (origin.time.ms !== seconds * 1000) origin.time = toInstant(seconds * 1e6)
    if (isRowEvent(type)) return this.#rows(event)
    switch (type) {
      case EventType.tableMap:
        return this.#tableMaps.add(body)
      case EventType.gtid:
      case EventType.anonymousGtid:
      case EventType.taggedGtid:
      case EventType.mariadbGtid:
        return this.#announce(event)
      case EventType.previousGtids:
      case EventType.mariadbGtidList:
        if (this.#options.hasGtids) this.#gtidsBeforeFile = readGtidSet(event)
        return this.#advance()
      case EventType.query:
      case EventType.compressedQuery:
        return this.#query(event)
      case EventType.rowsQuery:
      case EventType.annotateRows:
        body.skip(type === EventType.rowsQuery ? 1 : 0)
        if (this.#options.config['include.query']) origin.query = body.text()
        return undefined
      case EventType.xid:
      case EventType.xaPrepare:
        return this.#finish()
      case EventType.rotate:
        this.#end = Number(body.uint64())
        origin.file = body.text()
        this.#tableMaps.clear()
        return this.#advance()
      case EventType.incident:
        throw new RangeError(
          'the server reports that the binlog lacks changes; reset the offsets for a new snapshot',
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
      ...(this.#gtids && { gtids: this.#gtids.toString() }),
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

  #announce(event: BinlogEvent): void {
    const { gtid, begins } = readGtid(event)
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

  #finish(): void {
    this.#gtids?.add(this.#origin.gtid ?? '')
    this.#events.push({
      type: this.#state === 'transaction' ? 'commit' : 'position',
      position: this.#position(),
    })
    this.#state = 'idle'
  }

  #rows(event: BinlogEvent): void {
    // An offset of Debezium for MariaDB can be after the GTID.
    if (this.#state !== 'transaction') this.#begin()
    const first = (this.#ordinal += ORDINALS_PER_EVENT)
    const mapped = this.#tableMaps.of(event.body)
    if (!mapped) return
    const { table, readers } = mapped
    readRows(event, readers, table).forEach(({ before, after }, row) => {
      const source = buildSource(this.#options.config, table, this.#origin, 'false', row)
      this.#events.push({ type: 'row', ordinal: first + row, table, before, after, source })
    })
  }

  #query(event: BinlogEvent): void {
    const { thread, database, sql } = readQuery(event)
    if (sql === 'BEGIN' || sql.startsWith('XA START')) {
      this.#origin.thread = thread
      return this.#begin()
    }
    if (sql === 'COMMIT' || sql === 'ROLLBACK') return this.#finish()
    this.#statement(sql, database)
    return this.#state === 'transaction' ? undefined : this.#finish()
  }

  #statement(ddl: string, databaseName: string): void {
    const { config, context, definitions } = this.#options
    const origin = this.#origin
    const where = `${origin.file} at position ${origin.pos}`
    if (ddl.startsWith('XA ROLLBACK'))
      context.warning(
        'XA',
        `A prepared XA transaction was rolled back after its events were written: ${where}.`,
      )
    const effects = definitions.apply(ddl, databaseName)
    for (const effect of effects) {
      const { type, definition } = effect
      const ordinal = this.#state === 'transaction' ? (this.#ordinal += ORDINALS_PER_EVENT) : 0
      if (!databaseFilter(config)(effect.database)) continue
      const isPublished = config['include.schema.changes'] && publishesDdl(config, effect.table)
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
      if (effect.table && this.#isCaptured(effect.table))
        for (const change of unloggedChanges(effect, idOf(effect.table), config))
          this.#events.push({ type: 'unlogged', ordinal, ...change })
    }
    if (effects.every(({ type }) => type === 'DML' || type === 'TRUNCATE')) return
    this.#statements.push([
      { ...this.#position(), ...(this.#gtids && { gtids: origin.gtid }) },
      { databaseName, ddl },
    ])
    this.#tableMaps.clear()
  }
}
