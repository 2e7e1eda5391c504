import { RetriableError } from '@samsa/connect'
import type {
  CaptureContext,
  ChangeLog,
  Database,
  Inspection,
  Position,
  SchemaChange,
  Selection,
  SideSession,
  Verdict,
  View,
} from '../capture/database.ts'
import type { Inbox } from '../capture/inbox.ts'
import { toInstant } from '../events/source.ts'
import { idOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import { BinlogReader } from './binlog-reader.ts'
import { Catalog } from './catalog.ts'
import { Connection } from './connection.ts'
import { Definitions } from './ddl/definitions.ts'
import { ServerFiles } from './files.ts'
import { SchemaHistory } from './history.ts'
import type { Statement } from './history.ts'
import { compareLists, encodeLists } from './lists.ts'
import { buildSchemaChange } from './schema-changes.ts'
import {
  beginTransaction,
  inspectServer,
  readRole,
  requestBinlog,
  withMariadbGtids,
} from './server.ts'
import type { Role, Server } from './server.ts'
import { databaseFilter, publishesDdl } from './settings.ts'
import type { BinlogConfig } from './settings.ts'
import { warnOfUnloggedChanges } from './unlogged.ts'
import { originAt, buildSource } from './source.ts'
import type { Origin } from './source.ts'
import { findObstacle, judge } from './verdict.ts'
import { BinlogWatermarks } from './watermarks.ts'

const STOPPED =
  'The server is a replica whose replication is not running. The capture can be behind by more ' +
  'than its lag shows.'

export class BinlogDatabase implements Database {
  readonly #config: BinlogConfig
  readonly #context: CaptureContext
  readonly #connect: () => Promise<Connection>
  readonly #connection: Connection
  readonly #server: Server
  readonly #history: SchemaHistory
  readonly #files: ServerFiles
  /** That of the last verdict. */
  #role: Role | undefined
  #hasOtherHosts = false
  #stream: Pick<Inbox<unknown>, 'end'> | undefined
  /** The tables at the last statement that was read from the log. */
  #definitions: Definitions | undefined
  /** Whether the log has had DDL since the last inspection. */
  #hasReadDdl = false

  private constructor(
    config: BinlogConfig,
    context: CaptureContext,
    open: () => Promise<Connection>,
    connection: Connection,
    server: Server,
  ) {
    this.#config = config
    this.#context = context
    this.#connect = open
    this.#connection = connection
    this.#server = server
    this.#files = new ServerFiles(server, () => this.#open())
    this.#history = new SchemaHistory(config, context)
  }

  static async connect(
    config: BinlogConfig,
    context: CaptureContext,
    signal: AbortSignal,
    hasOtherHosts = false,
  ): Promise<BinlogDatabase> {
    const open = (): Promise<Connection> => Connection.open(config, signal, context.world.clock)
    const connection = await open()
    const database = new BinlogDatabase(
      config,
      context,
      open,
      connection,
      await inspectServer(connection),
    )
    database.#hasOtherHosts = hasOtherHosts
    await database.#history.load()
    await warnOfUnloggedChanges(connection, config, context)
    return database
  }

  tables(id?: string): Promise<Table[]> {
    return new Catalog(this.#connection, this.#config, this.#definitions).tables(id)
  }

  rows(selection: Selection): AsyncIterable<Row[]> {
    return new Catalog(this.#connection, this.#config).rows(selection)
  }

  async execute(sql: string): Promise<void> {
    await this.#connection.query(sql)
  }

  get isReplica(): boolean {
    return this.#role?.isReplica ?? false
  }

  async verdictAt(position: Position | undefined): Promise<Verdict> {
    const [connection, server, history] = [this.#connection, this.#server, this.#history]
    const role = (this.#role = await readRole(connection, server))
    const reason = findObstacle(role, this.#hasOtherHosts)
    if (reason !== undefined) return { kind: 'behind', reason }
    if (!position) return { kind: 'continues' }
    const [config, files] = [this.#config, this.#files]
    return await judge({ config, connection, server, role, files, history }, position)
  }

  isFailover({ binlog_server: id }: Position): boolean {
    return id !== undefined && id !== this.#server.id
  }

  async initialize(): ReturnType<Database['initialize']> {
    const view = await this.#openView((catalog) => catalog.baseline())
    await this.#history.append(view.position, view.statements)
    const streams = this.#config['snapshot.mode'] !== 'initial_only'
    const head = streams ? await this.#files.head(String(view.position['file'])) : undefined
    return {
      view,
      position: { ...view.position, ...(head && { file_created: head.created }) },
      inventory: encodeLists(this.#config),
      schema: this.#config['include.schema.changes']
        ? this.#describe(view.statements, view.origin)
        : [],
    }
  }

  async inspect(known: string | undefined, connection = this.#connection): Promise<Inspection> {
    await this.#checkRole(connection)
    const [config, hasReadDdl] = [this.#config, this.#hasReadDdl]
    this.#hasReadDdl = false
    if (hasReadDdl) await warnOfUnloggedChanges(connection, config, this.#context)
    const inventory = encodeLists(config)
    if (known === undefined || known === inventory) return { inventory, changes: [] }
    const tables = await new Catalog(connection, config).tables()
    return { inventory, changes: compareLists(known, config, tables) }
  }

  openView(): Promise<View> {
    return this.#openView()
  }

  async openSide(): Promise<SideSession> {
    const connection = await this.#open()
    await connection.query('SET lock_wait_timeout = 31536000')
    const catalog = new Catalog(connection, this.#config, this.#definitions)
    return {
      tables: (id) => catalog.tables(id),
      rows: (selection) => catalog.rows(selection),
      inspect: (known) => this.inspect(known, connection),
      watermarks: new BinlogWatermarks(connection, this.#server, this.#context),
      close: connection.close,
    }
  }

  async openLog(start: Position): Promise<ChangeLog> {
    const [config, context, history] = [this.#config, this.#context, this.#history]
    const server = this.#server
    const failovers = Number(start['failovers'] ?? 0) + Number(this.isFailover(start))
    const position = { ...start, binlog_server: server.id, ...(failovers > 0 && { failovers }) }
    if (start['forked']) await history.fork(start)
    const definitions = (this.#definitions = history.definitionsAt(start, server.lowerCaseNames))
    const connection = await this.#open()
    const inbox = await requestBinlog(connection, server, start, config['database.server.id'])
    this.#stream = inbox
    return new BinlogReader({
      config,
      context,
      position,
      hasGtids: server.hasGtids,
      definitions,
      history: {
        append: (...entry) => {
          this.#hasReadDdl = true
          return history.append(...entry)
        },
      },
      inbox,
      files: this.#files,
      close: connection.close,
    })
  }

  /**
   * Ends the stream, so that the task chooses a host again. A server that is no longer a primary, or
   * no longer follows one, goes on sending heartbeats.
   */
  async #checkRole(connection: Connection): Promise<void> {
    const { isReplica, isReceiving, hasSource, isApplying } = await readRole(
      connection,
      this.#server,
    )
    this.#context.warning('replica', isReplica && hasSource && !isApplying ? STOPPED : undefined)
    const known = this.#role
    if (!known || (known.logsUpdates && !this.#hasOtherHosts)) return
    if (isReplica !== known.isReplica || isReceiving !== known.isReceiving)
      this.#stream?.end(new RetriableError('The role of the server in its replication has changed'))
  }

  /** After a failover, a host name or a proxy can lead a new connection to another server. */
  async #open(): Promise<Connection> {
    const connection = await this.#connect()
    try {
      const { id, uuid } = await inspectServer(connection)
      if (id === this.#server.id && uuid === this.#server.uuid) return connection
      const error = new RetriableError(
        `server ${id} responds in place of server ${this.#server.id}`,
      )
      this.#stream?.end(error)
      throw error
    } catch (error) {
      connection.close()
      throw error
    }
  }

  #describe(statements: readonly Statement[], origin: Origin): SchemaChange[] {
    const definitions = new Definitions(this.#server.lowerCaseNames)
    const isCaptured = databaseFilter(this.#config)
    return statements.flatMap(({ ddl, databaseName: database }) => {
      const [effect = { type: 'OTHER', database } as const] = definitions.apply(ddl, database)
      const isOfCapture = database === '' || isCaptured(database)
      const table = 'table' in effect ? effect.table : undefined
      return isOfCapture && publishesDdl(this.#config, table)
        ? [buildSchemaChange(this.#config, ddl, effect, origin, 'true')]
        : []
    })
  }

  /** The lock makes the position, the schemas and the rows belong together. */
  async #openView(
    describe?: (catalog: Catalog) => Promise<Statement[]>,
  ): Promise<View & { statements: Statement[]; origin: Origin }> {
    const config = this.#config
    const connection = await this.#open()
    const catalog = new Catalog(connection, config, this.#definitions)
    const locking = config['snapshot.locking.mode']
    if (locking !== 'none') await connection.query('FLUSH TABLES WITH READ LOCK')
    const position = await beginTransaction(connection, this.#server, locking !== 'none')
    const tables = await catalog.tables()
    const statements = (await describe?.(catalog)) ?? []
    if (locking === 'minimal') await connection.query('UNLOCK TABLES')
    const origin = originAt(position, toInstant(this.#context.world.clock.nowMs() * 1000))
    return {
      position: this.#server.isMariadb ? await withMariadbGtids(connection, position) : position,
      statements,
      origin,
      tables: (id) =>
        Promise.resolve(tables.filter((table) => id === undefined || id === idOf(table))),
      rows: (selection) => catalog.rows(selection),
      source: (table, marker) => buildSource(config, table, origin, marker),
      close: connection.close,
    }
  }
}
