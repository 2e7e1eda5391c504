import { RetriableError } from '@samsa/connect'
import { present } from '@samsa/stdx'
import type {
  CaptureContext,
  ChangeLog,
  Database,
  Inspection,
  Position,
  Selection,
  SideSession,
  Verdict,
  View,
} from '../capture/database.ts'
import { atHost, formatHost, hostsOf } from '../capture/hosts.ts'
import type { Host } from '../capture/hosts.ts'
import { quotedTable } from '../capture/sql.ts'
import { toInstant } from '../events/source.ts'
import type { Row, Table } from '../table.ts'
import { Catalog } from './catalog.ts'
import { Connection, dialect, MissingPublication, retryIfOvertaken } from './connection.ts'
import { diverged, findObstacle, judge, needsProof } from './continuity.ts'
import type { ServerState } from './continuity.ts'
import { Coverage } from './coverage.ts'
import { currentTimeline, identifySystem, lastEventOf, positionIn, readHistory } from './history.ts'
import { listTables } from './listing.ts'
import { formatLsn, lsnOf, parseLsn } from './lsn.ts'
import { createPublication, readPublication } from './publication.ts'
import { setReplicaIdentities } from './replica-identity.ts'
import type { PostgresConfig } from './settings.ts'
import { applySlotFailover, findGap, readIdleSlot, readSlot, wantsCopies } from './slot.ts'
import { buildSource } from './source.ts'
import type { TypeConfig } from './types.ts'
import { WalReader } from './wal-reader.ts'
import { WalWatermarks } from './watermarks.ts'

const SERVER =
  'SELECT scale(0::money::numeric) AS "moneyDigits", pg_is_in_recovery() AS "isStandby"'

/** What outlasts the connections of a task. */
export interface TaskMemory {
  /** Whether the log has reached a time without the publication, which may exist again by now. */
  wasUnpublished: boolean
  /** That of the newest primary, while several hosts respond. Otherwise 0. */
  newestTimeline: number
  /** Resolves when `newestTimeline` is known. */
  readonly surveyed: PromiseWithResolvers<void>
  /** That of the server which the task has chosen. */
  serverStart?: string
  /** See `Coverage`. */
  readonly replacedPublications: Set<string>
  /** By host, the processes for the connections of the last session. */
  readonly backends: Map<string, Set<string>>
}

interface Server extends Pick<ServerState, 'history' | 'isStandby' | 'isOneOfMany'> {
  /** For a standby, a replication connection on which to ask for its timeline. */
  readonly standby: Connection | undefined
}

export class PostgresDatabase implements Database {
  readonly isReplica: boolean
  readonly #config: TypeConfig
  readonly #context: CaptureContext
  readonly #memory: TaskMemory
  readonly #signal: AbortSignal
  readonly #server: Server
  readonly #connection: Connection
  readonly #catalog: Catalog
  readonly #coverage: Coverage

  private constructor(
    config: TypeConfig,
    context: CaptureContext,
    memory: TaskMemory,
    signal: AbortSignal,
    connection: Connection,
    server: Server,
  ) {
    this.isReplica = server.isStandby
    this.#server = server
    this.#coverage = new Coverage(connection, config, context, memory.replacedPublications)
    this.#config = config
    this.#context = context
    this.#memory = memory
    this.#signal = signal
    this.#connection = connection
    this.#catalog = new Catalog(connection, config, context)
  }

  /** It changes nothing in the database, since the task may choose another host. */
  static async connect(
    all: PostgresConfig,
    host: Host,
    context: CaptureContext,
    memory: TaskMemory,
    signal: AbortSignal,
  ): Promise<PostgresDatabase> {
    const config = atHost(all, host)
    const backends = new Set<string>()
    const connection = await Connection.open(config, { signal, world: context.world }, backends)
    await connection.endBackends(memory.backends.get(formatHost(host)) ?? [])
    memory.backends.set(formatHost(host), backends)
    const [row] = await connection.query<{ moneyDigits: number; isStandby: boolean }>(SERVER)
    const { moneyDigits, isStandby } = present(row, 'the state of the server')
    const replication = await connection.another('replication')
    const history = await readHistory(replication)
    if (!isStandby) replication.close()
    const standby = isStandby ? replication : undefined
    const server = { history, isStandby, standby, isOneOfMany: hostsOf(all).length > 1 }
    return new PostgresDatabase(
      { ...config, moneyDigits },
      context,
      memory,
      signal,
      connection,
      server,
    )
  }

  async prepare(): Promise<void> {
    this.#memory.serverStart = this.#connection.serverStart
    await setReplicaIdentities(this.#connection, this.#config)
    await this.#coverage.open()
    await applySlotFailover(this.#connection, this.#config, this.#context, this.isReplica)
  }

  tables(id?: string): Promise<Table[]> {
    return this.#catalog.tables(id)
  }

  rows(selection: Selection): AsyncIterable<Row[]> {
    return this.#catalog.rows(selection)
  }

  async execute(sql: string): Promise<void> {
    await this.#connection.query(sql)
  }

  async verdictAt(position: Position | undefined): Promise<Verdict> {
    const [connection, config] = [this.#connection, this.#config]
    // Without an offset, only the other hosts can show that this primary was replaced.
    if (!position && this.#server.isOneOfMany) await this.#memory.surveyed.promise
    const server: ServerState = {
      ...this.#server,
      version: connection.version,
      newestTimeline: this.#memory.newestTimeline,
      slotName: config['slot.name'],
      slot: await (position ? readIdleSlot : readSlot)(connection, config),
    }
    const obstacle = findObstacle(server)
    if (obstacle !== undefined) return { kind: 'behind', reason: obstacle }
    if (!position) return { kind: 'continues' }
    const verdict = judge(server, position)
    if (verdict.kind === 'behind') return verdict
    const unpublished = await this.#findUnpublished()
    if (verdict.kind === 'diverged') return unpublished ? { ...verdict, fork: undefined } : verdict
    if (unpublished) return { kind: 'gap', reason: unpublished }
    if (verdict.kind === 'gap') return verdict
    if (!needsProof(server, position) || (await this.#hasLastCommit(position))) return verdict
    const commit = `the captured commit at ${formatLsn(lastEventOf(position).last_lsn)}`
    return diverged(server, `the WAL of the server lacks ${commit}, as after a restore`)
  }

  async #findUnpublished(): Promise<string | undefined> {
    const publication = `the publication ${this.#config['publication.name']}`
    if (!(await readPublication(this.#connection, this.#config)))
      return `${publication} does not exist`
    return this.#memory.wasUnpublished ? `${publication} was dropped after the offset` : undefined
  }

  /** Reads the log from that commit on, up to the first position. It confirms nothing. */
  async #hasLastCommit(position: Position): Promise<boolean> {
    const { last_lsn: lsn, last_us: timeUs } = lastEventOf(position)
    const log = await this.openLog({ lsn })
    for (;;) {
      const first = (await log.read(1000)).find((event) => 'position' in event)
      if (!first) continue
      log.close()
      return lsnOf(first.position) === lsn && first.position['last_us'] === timeUs
    }
  }

  /**
   * Throws if another host has become the primary, or if this standby has changed its timeline,
   * which does not end its streams.
   */
  async #checkServer(): Promise<void> {
    const { standby, history } = this.#server
    const newest = standby ? (await identifySystem(standby)).timeline : this.#memory.newestTimeline
    if (newest > currentTimeline(history))
      throw new RetriableError(`a promotion has begun timeline ${newest}`)
  }

  /** Without a snapshot, an existing slot delivers the changes that it has kept. */
  async initialize(readsRows: boolean): ReturnType<Database['initialize']> {
    this.#memory.wasUnpublished = false
    const slot = await readIdleSlot(this.#connection, this.#config)
    const name = this.#config['slot.name']
    const isPublished = (await readPublication(this.#connection, this.#config)) !== undefined
    // A slot cannot decode changes that are older than the publication. Dropping it first keeps
    // that gap visible after a crash.
    const isUsable = slot && !slot.isLost && (isPublished || !readsRows)
    if (slot && !isUsable) await this.#connection.query('SELECT pg_drop_replication_slot($1)', name)
    if (!isPublished) {
      const tables = await listTables(this.#connection, this.#config)
      await createPublication(this.#connection, this.#config, tables)
    }
    await this.#coverage.publishAll()
    const { inventory } = await this.#coverage.inspect(undefined)
    if (isUsable) {
      const view = await this.openView()
      const position = readsRows
        ? view.position
        : positionIn(this.#server.history, slot.confirmedLsn)
      return { view, position, schema: [], inventory }
    }
    const view = await this.#viewOfNewSlot(
      dialect.quote(name),
      wantsCopies(this.#connection, this.#config, this.isReplica),
    )
    return { view, position: view.position, schema: [], inventory }
  }

  async inspect(known: string | undefined): Promise<Inspection> {
    await setReplicaIdentities(this.#connection, this.#config, ({ isPublished }) => !isPublished)
    return await this.#coverage.inspect(known)
  }

  openView(): Promise<View> {
    return this.#viewOfNewSlot(
      `samsa_${Buffer.from(this.#context.world.random.bytes(8)).toString('hex')} TEMPORARY`,
    )
  }

  async openSide(): Promise<SideSession> {
    const [config, context, signal] = [this.#config, this.#context, this.#signal]
    const connection = await this.#connection.another()
    const side = new PostgresDatabase(
      config,
      context,
      this.#memory,
      signal,
      connection,
      this.#server,
    )
    return {
      tables: (id) => side.tables(id),
      rows: (selection) => side.rows(selection),
      inspect: (known) => side.inspect(known),
      watermarks: new WalWatermarks(connection, context),
      close: connection.close,
    }
  }

  async openLog(position: Position): Promise<ChangeLog> {
    const [config, lsn] = [this.#config, lsnOf(position)]
    await readIdleSlot(this.#connection, config)
    const publication = dialect.quote(config['publication.name']).replaceAll("'", "''")
    const messages = this.#connection.version >= 140_000 ? ", messages 'true'" : ''
    const options = `proto_version '1', publication_names '${publication}'${messages}`
    const command = `START_REPLICATION SLOT ${dialect.quote(config['slot.name'])} LOGICAL ${formatLsn(lsn)} (${options})`
    // The slot can change at any time until this connection holds it.
    const verify = async (): Promise<void> => {
      const gap = findGap(config['slot.name'], await readSlot(this.#connection, config), lsn)
      if (gap !== undefined) throw new RetriableError(gap)
    }
    await verify()
    const connection = await this.#connection.another('replication')
    const reader = new WalReader({
      config,
      context: this.#context,
      catalog: this.#catalog,
      connection,
      command,
      start: position,
      history: this.#server.history,
      verify,
      checkServer: () => this.#checkServer(),
      // The next connection treats a missing publication as a gap.
      rethrow: (error) => {
        if (!(error instanceof MissingPublication)) throw error
        this.#memory.wasUnpublished = true
        throw new RetriableError('the publication was dropped', { cause: error })
      },
    })
    this.#signal.addEventListener('abort', () => reader.close())
    return reader
  }

  /** Only the creation of a slot gives a snapshot together with its position in the WAL. */
  async #viewOfNewSlot(slot: string, survivesFailover = false): Promise<View> {
    const [config, context] = [this.#config, this.#context]
    context.log.info(
      'Creating a replication slot. The server first waits for the transactions that are running',
      { slot },
    )
    const creator = await this.#connection.another('replication')
    const command = `CREATE_REPLICATION_SLOT ${slot} LOGICAL pgoutput ${survivesFailover ? "(SNAPSHOT 'export', FAILOVER)" : 'EXPORT_SNAPSHOT'}`
    const created = present(
      (await creator.query<{ consistent_point: string; snapshot_name: string }>(command))[0],
      'the new slot',
    )
    const connection = await this.#connection.another()
    await connection.query(
      `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; SET TRANSACTION SNAPSHOT '${created.snapshot_name}'`,
    )
    creator.close()
    await this.#checkServer()
    const [next] = await connection.query<{ xid: number }>(
      'SELECT txid_snapshot_xmax(txid_current_snapshot())::float8 AS xid',
    )
    const transaction = {
      time: toInstant(context.world.clock.nowMs() * 1000),
      xid: next?.xid ?? null,
    }
    const lsn = parseLsn(created.consistent_point)
    const catalog = new Catalog(connection, config, context)
    return {
      position: positionIn(this.#server.history, lsn),
      tables: (id) => catalog.tables(id),
      async *rows(selection) {
        await lockUnchanged(connection, quotedTable(dialect, selection.table))
        yield* catalog.rows(selection)
      },
      source: (table, marker) => buildSource(config, table, transaction, lsn, marker),
      close: connection.close,
    }
  }
}

/**
 * A table that ALTER TABLE has rewritten looks empty in an older view. The snapshot then continues
 * with a new view.
 */
async function lockUnchanged(connection: Connection, table: string): Promise<void> {
  await connection.query(`SELECT FROM ${table} LIMIT 0`).catch(retryIfOvertaken)
  const sql = `SELECT FROM (SELECT $1::regclass UNION SELECT relid FROM pg_partition_tree($1::regclass)) tree (id)
    LEFT JOIN pg_class ON oid = id WHERE relfilenode IS DISTINCT FROM coalesce(pg_relation_filenode(id), 0)`
  if ((await connection.query(sql, table)).length > 0)
    throw new RetriableError(`the table ${table} was rewritten during the snapshot`)
}
