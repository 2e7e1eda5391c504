// The watermarks of a chunk come from the server's snapshots and its WAL, so they need no write.
import { present } from '@samsa/stdx'
import type { CaptureContext, LowWatermark, Position, Watermarks } from '../capture/database.ts'
import { quotedTable } from '../capture/sql.ts'
import type { Wait } from '../capture/waits.ts'
import type { Table } from '../table.ts'
import { dialect, retryIfOvertaken } from './connection.ts'
import type { Connection } from './connection.ts'
import { lsnOf } from './lsn.ts'
import { DESCRIBE_PROCESS, END_OF_LOG, mayBeWithinRecord } from './probe.ts'

const POLL_MS = 50

/** The transactions that have written to a table. Only some users see which of them are idle. */
const WRITERS = `WITH locks AS MATERIALIZED (SELECT * FROM pg_locks WHERE granted)
  SELECT own.transactionid::text AS xid FROM locks held
    JOIN locks own USING (virtualtransaction) LEFT JOIN pg_stat_activity a ON a.pid = held.pid
  WHERE held.mode = 'RowExclusiveLock' AND own.locktype = 'transactionid'
    AND held.database = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND held.relation IN (SELECT to_regclass($1) UNION SELECT relid FROM pg_partition_tree(to_regclass($1)))
    AND ($2 OR state IS DISTINCT FROM 'idle in transaction')`

const RUNNING = `SELECT DISTINCT ${DESCRIBE_PROCESS} AS process
  FROM pg_locks LEFT JOIN pg_stat_activity USING (pid)
  WHERE transactionid = ANY ($1::xid[]) AND granted AND mode = 'ExclusiveLock' ORDER BY 1`

const STATE = `SELECT txid_current_snapshot()::text AS snapshot, pg_is_in_recovery() AS "isStandby",
  ${END_OF_LOG} AS lsn`

interface State {
  /** `xmin:xmax:running,…` */
  readonly snapshot: string
  readonly isStandby: boolean
  readonly lsn: number
}

/** Whether a snapshot sees a committed transaction. The log has only 32 bits of its id. */
export function visibilityIn(snapshot: string): (xid: number) => boolean {
  const [, end = 0, ...running] = (snapshot.match(/\d+/g) ?? []).map((id) =>
    Number(BigInt.asUintN(32, BigInt(id))),
  )
  const unseen = new Set(running)
  return (xid) => ((xid - end) | 0) < 0 && !unseen.has(xid)
}

export class WalWatermarks implements Watermarks {
  readonly #connection: Connection
  readonly #context: CaptureContext

  constructor(connection: Connection, context: CaptureContext) {
    this.#connection = connection
    this.#context = context
  }

  /** A commit that waits for a synchronous standby is in the log, and still has its locks. */
  async awaitWriters(table: Table, includesOpen: boolean, wait: Wait): Promise<void> {
    const { isStandby, snapshot } = await this.#state()
    if (isStandby) return includesOpen ? await this.#awaitPrimary(snapshot, wait) : undefined
    const name = quotedTable(dialect, table)
    const writers = await this.#connection.query<{ xid: string }>(WRITERS, name, includesOpen)
    const xids = writers.map(({ xid }) => xid)
    while (xids.length > 0) {
      const running = await this.#connection.query<{ process: string }>(RUNNING, xids)
      if (running.length === 0) break
      const processes = running.map(({ process }) => process).join(', ')
      wait.what = `the end of the transactions that have written to it: ${processes}`
      await this.#context.sleep(POLL_MS)
    }
    await this.#awaitFlush(wait)
  }

  /** The snapshots of a standby do not list the running transactions. It sees what it has replayed. */
  async low(): Promise<LowWatermark> {
    const { snapshot, isStandby, lsn } = await this.#state()
    if (isStandby) return ({ position }) => lsnOf(position) < lsn
    const sees = visibilityIn(snapshot)
    return ({ id }) => sees(Number.parseInt(id))
  }

  async lock(table: Table): Promise<void> {
    const probe = `SELECT FROM ${quotedTable(dialect, table)} LIMIT 0`
    await this.#connection.query('BEGIN ISOLATION LEVEL READ COMMITTED READ ONLY')
    await this.#connection.query(probe).catch(retryIfOvertaken)
  }

  async high(): Promise<Position> {
    const { isStandby, lsn } = await this.#state()
    if (!isStandby && mayBeWithinRecord(lsn)) await this.#requestFlush()
    return { lsn }
  }

  async unlock(): Promise<void> {
    await this.#connection.query('COMMIT')
  }

  /** A standby does not know which tables the transactions of its primary have written to. */
  async #awaitPrimary(snapshot: string, wait: Wait): Promise<void> {
    const end = Number(snapshot.split(':')[1])
    for (;;) {
      const oldest = Number.parseInt((await this.#state()).snapshot)
      if (oldest >= end) return
      wait.what = `the end of transaction ${oldest} of the primary`
      await this.#context.sleep(POLL_MS)
    }
  }

  /** With `synchronous_commit=off`, queries see a commit before the log has it. */
  async #awaitFlush(wait: Wait): Promise<void> {
    const sql = "SELECT (pg_current_wal_insert_lsn() - '0/0')::float8 AS lsn"
    const { lsn } = present((await this.#connection.query<{ lsn: number }>(sql))[0], 'the LSN')
    if ((await this.#state()).lsn >= lsn) return
    wait.what = 'the server to flush its WAL'
    await this.#requestFlush()
    while ((await this.#state()).lsn < lsn) await this.#context.sleep(POLL_MS)
  }

  /** The commit of a transaction with an id makes the server flush its WAL. It needs no right. */
  async #requestFlush(): Promise<void> {
    await this.#connection.query('SELECT txid_current()')
  }

  async #state(): Promise<State> {
    return present((await this.#connection.query<State>(STATE))[0], 'the state of the server')
  }
}
