import { ConnectError } from '@samsa/connect'
import type { CaptureContext, ChangeLog, Database, Position, SchemaChange, Selection, View } from '../capture/database.ts'
import { signalStatements } from '../capture/sql.ts'
import { instantOf } from '../events/source.ts'
import { idOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import { BinlogReader } from './binlog-reader.ts'
import { Catalog } from './catalog.ts'
import { Connection, dialect } from './connection.ts'
import { Definitions } from './ddl/definitions.ts'
import { dumpRequest } from './format/packets.ts'
import { SchemaHistory } from './history.ts'
import type { Statement } from './history.ts'
import { schemaChangeOf } from './schema-changes.ts'
import { databaseFilter } from './settings.ts'
import type { BinlogConfig } from './settings.ts'
import { originAt, sourceOf } from './source.ts'
import type { Origin } from './source.ts'

interface Server {
  readonly id: number
  readonly isMariadb: boolean
  readonly lowerCaseNames: boolean
}

/** The replica understands checksums and MariaDB's GTIDs. Heartbeats, here every 5 s, let the server notice a closed connection. */
const REPLICA = `SET @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE', @mariadb_slave_capability = 4,
  @master_heartbeat_period = 5000000000, @source_heartbeat_period = 5000000000`

const SEND_ANNOTATE_ROWS = 2

/** Throws a ConnectError unless the binlog has whole rows. */
export async function inspectServer(connection: Connection): Promise<Server> {
  const sql = 'SELECT @@server_id, @@version, @@lower_case_table_names, @@log_bin, @@global.binlog_format, @@global.binlog_row_image'
  const [[id, version = '', lowerCase, isOn, format, image] = []] = await connection.query(sql)
  if (isOn !== '1' || format !== 'ROW' || image !== 'FULL')
    throw new ConnectError(
      `The server needs log_bin=1, binlog_format=ROW and binlog_row_image=FULL, but has ${isOn}, ${format} and ${image}`,
    )
  return { id: Number(id), isMariadb: version.includes('MariaDB'), lowerCaseNames: lowerCase !== '0' }
}

export class BinlogDatabase implements Database {
  readonly #config: BinlogConfig
  readonly #context: CaptureContext
  readonly #open: () => Promise<Connection>
  readonly #connection: Connection
  readonly #server: Server
  readonly #history: SchemaHistory

  private constructor(
    config: BinlogConfig,
    context: CaptureContext,
    open: () => Promise<Connection>,
    connection: Connection,
    server: Server,
  ) {
    this.#config = config
    this.#context = context
    this.#open = open
    this.#connection = connection
    this.#server = server
    this.#history = new SchemaHistory(config, context)
  }

  static async connect(config: BinlogConfig, context: CaptureContext, signal: AbortSignal): Promise<BinlogDatabase> {
    const open = (): Promise<Connection> => Connection.open(config, signal, context.world.clock)
    const connection = await open()
    const database = new BinlogDatabase(config, context, open, connection, await inspectServer(connection))
    await database.#history.load()
    return database
  }

  tables(id?: string): Promise<Table[]> {
    return new Catalog(this.#connection, this.#config).tables(id)
  }

  rows(selection: Selection): AsyncIterable<Row[]> {
    return new Catalog(this.#connection, this.#config).rows(selection)
  }

  async execute(sql: string): Promise<void> {
    await this.#connection.query(sql)
  }

  async gapAt(position: Position): Promise<string | undefined> {
    const { file, pos, binlog_server: server = this.#server.id } = position
    if (server !== this.#server.id) return `the offset is in the binlog of server ${server}, and this is server ${this.#server.id}`
    const [, size] = (await this.#connection.query('SHOW BINARY LOGS')).find(([name]) => name === file) ?? []
    if (size === undefined) return `the server no longer has the binlog file ${file}`
    if (Number(size) < Number(pos)) return `the binlog file ${file} ends before the offset ${pos}`
    return this.#history.covers(position) ? undefined : `the topic ${this.#history.topic} lacks the schemas at the offset`
  }

  async initialize(): ReturnType<Database['initialize']> {
    const view = await this.#openView((catalog) => catalog.baseline())
    await this.#history.append(view.position, view.statements)
    return {
      view,
      position: view.position,
      schema: this.#config['include.schema.changes'] ? this.#describe(view.statements, view.origin) : [],
    }
  }

  openView(): Promise<View> {
    return this.#openView()
  }

  async openLog(start: Position): Promise<ChangeLog> {
    const [config, context, history] = [this.#config, this.#context, this.#history]
    const position = { ...start, binlog_server: this.#server.id }
    const definitions = history.definitionsAt(position, this.#server.lowerCaseNames)
    const connection = await this.#open()
    await connection.query(REPLICA)
    const flags = this.#server.isMariadb ? SEND_ANNOTATE_ROWS : 0
    const inbox = connection.dump(dumpRequest(String(start['file']), Number(start['pos']), config['database.server.id'], flags))
    return new BinlogReader({ config, context, position, definitions, history, inbox, close: connection.close })
  }

  #describe(statements: readonly Statement[], origin: Origin): SchemaChange[] {
    const definitions = new Definitions(this.#server.lowerCaseNames)
    const isCaptured = databaseFilter(this.#config)
    return statements.flatMap(({ ddl, databaseName: database }) => {
      const [effect = { type: 'OTHER', database } as const] = definitions.apply(ddl, database)
      return database === '' || isCaptured(database) ? [schemaChangeOf(this.#config, ddl, effect, origin, 'true')] : []
    })
  }

  /** The lock makes the position, the schemas and the rows belong together. */
  async #openView(describe?: (catalog: Catalog) => Promise<Statement[]>): Promise<View & { statements: Statement[]; origin: Origin }> {
    const config = this.#config
    const connection = await this.#open()
    const catalog = new Catalog(connection, config)
    if (config['snapshot.locking.mode'] !== 'none') await connection.query('FLUSH TABLES WITH READ LOCK')
    const [file = '', pos] = await this.#beginTransaction(connection)
    const tables = await catalog.tables()
    const statements = (await describe?.(catalog)) ?? []
    if (config['snapshot.locking.mode'] === 'minimal') await connection.query('UNLOCK TABLES')
    const origin = originAt(file, pos, instantOf(this.#context.world.clock.nowMs() * 1000))
    return {
      position: { file, pos: Number(pos), binlog_server: this.#server.id },
      statements,
      origin,
      tables: (id) => Promise.resolve(tables.filter((table) => id === undefined || id === idOf(table))),
      rows: (selection) => catalog.rows(selection),
      source: (table, marker) => sourceOf(config, table, origin, marker),
      close: connection.close,
    }
  }

  /** Returns the file and position. MariaDB reports those of the transaction. For MySQL they are read first, so no change is skipped. */
  async #beginTransaction(connection: Connection): Promise<(string | undefined)[]> {
    const [before] = this.#server.isMariadb
      ? []
      : await connection.query('SHOW BINARY LOG STATUS').catch(() => connection.query('SHOW MASTER STATUS'))
    await connection.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ')
    await connection.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
    return before ?? (await connection.query("SHOW STATUS LIKE 'binlog_snapshot_%'")).map(([, value]) => value)
  }

  async writeSignal(table: Table, id: string, type: string, keep: boolean): Promise<void> {
    for (const sql of signalStatements(dialect, table, id, type, keep)) await this.execute(sql)
  }
}
