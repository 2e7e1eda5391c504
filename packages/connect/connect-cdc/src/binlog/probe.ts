// What a task asks of its server to explain its state.
import { ConnectError, RetriableError } from '@samsa/connect'
import type { Position, Probe } from '../capture/database.ts'
import type { Connection } from './connection.ts'
import { inspectServer } from './server.ts'
import { readEnd } from './watermarks.ts'

/** Connections have no name here, so these are all of the connector's user. */
const WAITING = `FROM information_schema.processlist
  WHERE user = substring_index(user(), '@', 1) AND state LIKE 'Waiting for %'
    AND (state LIKE '% lock' OR state LIKE '% flush')`

/** It needs the performance schema, which MariaDB lacks by default. */
const LOCKS = `SELECT DISTINCT concat('The lock on ', concat_ws('.', held.object_schema,
      ifnull(held.object_name, 'the server')), ' is held up by connection ', holder.processlist_id,
      ' (user ', holder.processlist_user, ').')
  FROM performance_schema.metadata_locks wanted
    JOIN performance_schema.threads waiter ON waiter.thread_id = wanted.owner_thread_id
    JOIN performance_schema.metadata_locks held ON held.object_type = wanted.object_type
      AND held.object_schema <=> wanted.object_schema AND held.object_name <=> wanted.object_name
    JOIN performance_schema.threads holder ON holder.thread_id = held.owner_thread_id
  WHERE wanted.lock_status = 'PENDING' AND held.lock_status = 'GRANTED' AND holder.thread_id <> waiter.thread_id
    AND holder.processlist_user IS NOT NULL AND waiter.processlist_id IN (SELECT id ${WAITING})
  ORDER BY 1 LIMIT 5`

/** It needs the right PROCESS. */
const TRANSACTIONS = `SELECT concat('A transaction is open in connection ', trx_mysql_thread_id, '.')
  FROM information_schema.innodb_trx WHERE trx_started < now() - INTERVAL 2 SECOND
    AND trx_mysql_thread_id NOT IN (SELECT id ${WAITING}) ORDER BY trx_started LIMIT 5`

export async function probeOf(connection: Connection): Promise<Probe> {
  const server = await inspectServer(connection).catch((error: unknown) => {
    connection.close()
    throw error
  })
  const ifAllowed = async (sql: string): Promise<string[]> => {
    try {
      return (await connection.query(sql)).flat()
    } catch (error) {
      if (error instanceof ConnectError && !(error instanceof RetriableError)) return []
      throw error
    }
  }
  return {
    async measure(position) {
      const end = await readEnd(connection, server)
      const [[now] = []] = await connection.query('SELECT unix_timestamp(now(3))')
      const isHere = position && (position['binlog_server'] ?? server.id) === server.id
      const bytes = isHere ? await bytesBetween(connection, position, end) : 0
      return { end, bytes, serverNowMs: Number(now) * 1000 }
    },
    async blockers() {
      const states = await ifAllowed(`SELECT DISTINCT state ${WAITING} ORDER BY 1`)
      if (states.length === 0) return []
      const locks = await ifAllowed(LOCKS)
      const holders = locks.length > 0 ? locks : await ifAllowed(TRANSACTIONS)
      return [`The server reports "${states.join('", "')}".`, ...holders]
    },
    close: connection.close,
  }
}

async function bytesBetween(connection: Connection, from: Position, to: Position): Promise<number> {
  const files = from['file'] === to['file'] ? [] : await connection.query('SHOW BINARY LOGS')
  const [first = 0, last = 0] = [from, to].map(({ file }) =>
    Math.max(
      0,
      files.findIndex(([name]) => name === file),
    ),
  )
  const passed = files.slice(first, last).reduce((sum, [, size]) => sum + Number(size), 0)
  return passed + Number(to['pos']) - Number(from['pos'])
}
