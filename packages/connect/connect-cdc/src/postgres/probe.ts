// What a task asks of its server to explain its state.
import { present } from '@samsa/stdx'
import type { Probe } from '../capture/database.ts'
import type { Connection } from './connection.ts'
import { lsnOf } from './lsn.ts'

const PAGE_BYTES = 8192
/** More than a record of the WAL usually has. */
const RECORD_BYTES = 8 * PAGE_BYTES

/** How far the log can be read. */
export const END_OF_LOG = `(CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
  ELSE pg_current_wal_flush_lsn() END - '0/0')::float8`

/** The server flushes full pages, whose end can be within a record. An idle log stops before it. */
export const mayBeWithinRecord = (lsn: number): boolean => lsn % PAGE_BYTES === 0

/** For a row of `pg_stat_activity`. A prepared transaction has none. */
export const DESCRIBE_PROCESS = `coalesce('process ' || nullif(pid, 0) || ' (' || concat_ws(', ',
  'user ' || usename, 'database ' || datname, nullif(application_name, '')) || ')',
  'a prepared transaction')`

const MEASUREMENT = `SELECT ${END_OF_LOG} AS lsn,
  extract(epoch FROM clock_timestamp())::float8 * 1000 AS "serverNowMs"`

/** All connections of a task have the same application name. */
const BLOCKERS = `SELECT DISTINCT coalesce('The lock on ' || relation::regclass || ' is held up by ',
      'A transaction is open in ') || ${DESCRIBE_PROCESS} || '.' AS sentence
  FROM (SELECT unnest(pg_blocking_pids(pid)) AS pid, relation
    FROM pg_locks JOIN pg_stat_activity USING (pid)
    WHERE NOT granted AND application_name = current_setting('application_name')) blocking
  LEFT JOIN pg_stat_activity USING (pid) ORDER BY 1 LIMIT 5`

export function probeOf(connection: Connection): Probe {
  return {
    async measure(position) {
      const [row] = await connection.query<{ lsn: number; serverNowMs: number }>(MEASUREMENT)
      const { lsn, serverNowMs } = present(row, 'the end of the WAL')
      return {
        end: { lsn: mayBeWithinRecord(lsn) ? lsn - RECORD_BYTES : lsn },
        bytes: position ? lsn - lsnOf(position) : 0,
        serverNowMs,
      }
    },
    blockers: async () =>
      (await connection.query<{ sentence: string }>(BLOCKERS)).map(({ sentence }) => sentence),
    close: connection.close,
  }
}
