// The watermarks of a chunk are positions in the binlog, so they need no write.
import type { CaptureContext, LowWatermark, Position, Watermarks } from '../capture/database.ts'
import { quotedTable } from '../capture/sql.ts'
import type { Wait } from '../capture/waits.ts'
import type { Table } from '../table.ts'
import { dialect, retryIfOvertaken } from './connection.ts'
import type { Connection } from './connection.ts'
import { GtidSet } from './gtid-set.ts'
import type { Server } from './server.ts'

/** More than the groups that can be within MySQL's three stages of a commit, with their queues. */
const GROUPS_IN_FLIGHT = 8
const QUICK_POLLS = 20
const POLL_MS = 20

/** The end of the binlog. Its `gtids` omit those of MySQL's commits that are not visible yet. */
export async function readEnd(connection: Connection, server: Server): Promise<Position> {
  const [[file = '', pos, , , executed] = []] = await (server.isMariadb
    ? connection.query('SHOW MASTER STATUS')
    : connection
        .query('SHOW BINARY LOG STATUS')
        .catch(() => connection.query('SHOW MASTER STATUS')))
  const gtids = server.isMariadb
    ? (await connection.query('SELECT @@global.gtid_binlog_pos'))[0]?.[0]
    : executed
  return {
    file,
    pos: Number(pos),
    ...(server.hasGtids && { gtids: new GtidSet(gtids).toString() }),
  }
}

/** Compares two places in the binlog of one server. */
function isBefore(left: Position, right: Position): boolean {
  if (left['file'] === right['file']) return Number(left['pos']) < Number(right['pos'])
  const [own = 0, other = 0] = [left, right].map(({ file }) =>
    Number(String(file).split('.').at(-1)),
  )
  return own < other
}

export class BinlogWatermarks implements Watermarks {
  readonly #connection: Connection
  readonly #server: Server
  readonly #context: CaptureContext

  constructor(connection: Connection, server: Server, context: CaptureContext) {
    this.#connection = connection
    this.#server = server
    this.#context = context
  }

  /** `low` waits for all commits, and the binlog has each change of an open transaction. */
  async awaitWriters(): Promise<void> {}

  /**
   * A commit is in the binlog before queries see it: briefly in a group commit, and for long while
   * it waits for a semisynchronous replica.
   */
  async low(wait: Wait): Promise<LowWatermark> {
    const end = await readEnd(this.#connection, this.#server)
    const isVisible = await this.#visibilityOf(end)
    wait.what = 'commits that queries do not see yet, as when a semisynchronous replica is away'
    for (let polls = 0; !(await isVisible()); polls++)
      await this.#context.sleep(polls < QUICK_POLLS ? 1 : POLL_MS)
    return ({ position }) => isBefore(position, end)
  }

  async lock(table: Table): Promise<void> {
    const probe = `SELECT 1 FROM ${quotedTable(dialect, table)} LIMIT 0`
    await this.#connection.query('SET TRANSACTION ISOLATION LEVEL READ COMMITTED')
    await this.#connection.query('START TRANSACTION READ ONLY')
    await this.#connection.query(probe).catch(retryIfOvertaken)
  }

  high(): Promise<Position> {
    return readEnd(this.#connection, this.#server)
  }

  async unlock(): Promise<void> {
    await this.#connection.query('COMMIT')
  }

  /** Returns a check whether queries see all transactions before `end`. */
  async #visibilityOf(end: Position): Promise<() => Promise<boolean>> {
    const connection = this.#connection
    const status = async (name: string): Promise<string[]> =>
      (await connection.query(`SHOW STATUS LIKE '${name}'`)).map(([, value = '']) => value)
    if (this.#server.isMariadb)
      return async () => {
        const [file = '', pos] = await status('binlog_snapshot_%')
        return !isBefore({ file, pos: Number(pos) }, end)
      }
    if (this.#server.hasGtids) {
      const owned = async (): Promise<string[]> =>
        (await connection.query('SELECT @@global.gtid_owned'))[0]?.[0]?.match(/\d+#\d+/g) ?? []
      const first = new Set(await owned())
      return async () => first.size === 0 || !(await owned()).some((gtid) => first.has(gtid))
    }
    // Without GTIDs there is only a count of such commits. On a busy server it is never 0, but it
    // falls with each group, and groups commit in order.
    let [previous, falls] = [0, 0]
    return async () => {
      const count = Number((await status('Ongoing_anonymous_transaction_count'))[0] ?? 0)
      if (count < previous) falls++
      previous = count
      return count === 0 || falls >= GROUPS_IN_FLIGHT
    }
  }
}
