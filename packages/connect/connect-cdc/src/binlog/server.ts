// What a replica asks of its server.
import { ConnectError } from '@samsa/connect'
import type { Position } from '../capture/database.ts'
import type { Inbox } from '../capture/inbox.ts'
import { dialect } from './connection.ts'
import type { Connection } from './connection.ts'
import { encodeGtidSet } from './format/gtids.ts'
import { dumpRequest, gtidDumpRequest } from './format/packets.ts'
import type { Piece } from './format/packets.ts'
import { GtidSet } from './gtid-set.ts'
import { parseGtids } from './position.ts'

export interface Server {
  readonly id: number
  readonly isMariadb: boolean
  readonly lowerCaseNames: boolean
  readonly hasGtids: boolean
  /** In MySQL's GTIDs it stands for this server. */
  readonly uuid: string | undefined
}

/** The replica understands checksums and MariaDB's GTIDs, and wants heartbeats. */
function replicaSession(heartbeatMs: number): string {
  const heartbeatNs = Math.round(heartbeatMs * 1e6)
  return `SET @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE', @mariadb_slave_capability = 4,
  @master_heartbeat_period = ${heartbeatNs}, @source_heartbeat_period = ${heartbeatNs}`
}

const [ENDS_AT_END, SEND_ANNOTATE_ROWS] = [1, 2]

/** Throws a ConnectError unless the binlog has whole rows. */
export async function inspectServer(connection: Connection): Promise<Server> {
  const sql =
    'SELECT @@server_id, @@version, @@lower_case_table_names, @@log_bin, @@global.binlog_format, @@global.binlog_row_image'
  const [[id, version = '', lowerCase, isOn, format, image] = []] = await connection.query(sql)
  if (isOn !== '1' || format !== 'ROW' || image !== 'FULL')
    throw new ConnectError(
      `The server needs log_bin=1, binlog_format=ROW and binlog_row_image=FULL, but has ${isOn}, ${format} and ${image}`,
    )
  const isMariadb = version.includes('MariaDB')
  const [[, options = ''] = []] = await connection.query(
    "SHOW GLOBAL VARIABLES LIKE 'binlog_row_value_options'",
  )
  if (options !== '')
    throw new ConnectError(
      `The server needs an empty binlog_row_value_options, but has ${options}: its binlog has only the changed parts of JSON values`,
    )
  const [[mode, uuid] = []] = isMariadb
    ? [['ON']]
    : await connection.query('SELECT @@global.gtid_mode, @@server_uuid')
  const lowerCaseNames = lowerCase !== '0'
  return { id: Number(id), isMariadb, lowerCaseNames, hasGtids: mode === 'ON', uuid }
}

/**
 * Returns the position of the new transaction. MySQL does not report it, so it is read first, which
 * skips no change.
 */
export async function beginTransaction(
  connection: Connection,
  server: Server,
  isLocked: boolean,
): Promise<Position> {
  const [before] = server.isMariadb
    ? []
    : await connection
        .query('SHOW BINARY LOG STATUS')
        .catch(() => connection.query('SHOW MASTER STATUS'))
  // A commit is in the binlog shortly before it is visible. GTIDs only count visible ones.
  const mayBeAhead = before !== undefined && !isLocked && !server.hasGtids
  if (mayBeAhead) await connection.query('DO SLEEP(1)')
  await connection.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ')
  await connection.query('START TRANSACTION WITH CONSISTENT SNAPSHOT')
  const [file = '', pos] =
    before ??
    (await connection.query("SHOW STATUS LIKE 'binlog_snapshot_%'")).map(([, value]) => value)
  return {
    file,
    pos: Number(pos),
    binlog_server: server.id,
    ...(before && server.hasGtids && { gtids: new GtidSet(before[4]).toString() }),
  }
}

/** MariaDB scans the binlog file for the GTIDs, so no lock should be held. */
export async function withMariadbGtids(
  connection: Connection,
  position: Position,
): Promise<Position> {
  const call = `binlog_gtid_pos(${dialect.literal(String(position['file']))}, ${position['pos']})`
  const [[gtids = '?'] = []] = await connection.query(`SELECT ifnull(${call}, '?')`)
  if (gtids === '?') throw new ConnectError(`The server has no result for ${call}`)
  return { ...position, gtids }
}

/**
 * The events after a position. The connection cannot be used for anything else afterwards. With the
 * id 0 it displaces no replica, and ends where the binlog ends.
 */
export async function requestBinlog(
  connection: Connection,
  server: Server,
  position: Position,
  replicaId: number,
): Promise<Inbox<Piece>> {
  const gtids = parseGtids(position)
  const flags = (server.isMariadb ? SEND_ANNOTATE_ROWS : 0) | (replicaId === 0 ? ENDS_AT_END : 0)
  await connection.query(replicaSession(connection.heartbeatMs))
  if (!gtids)
    return connection.dump(
      dumpRequest(String(position['file']), Number(position['pos']), replicaId, flags),
    )
  if (!server.isMariadb)
    return connection.dump(gtidDumpRequest(encodeGtidSet(gtids), replicaId, flags))
  await connection.query(`SET @slave_connect_state = '${gtids.lastOfDomains()}'`)
  return connection.dump(dumpRequest('', 4, replicaId, flags))
}

/** Whether and how a server follows another one. */
export interface Role {
  /** It is read-only, or connected to a source. */
  readonly isReplica: boolean
  readonly isReceiving: boolean
  /** It also applies what it receives. */
  readonly isApplying: boolean
  /** It is set up to follow a source, even if that is stopped. */
  readonly hasSource: boolean
  /** Its binlog also has what it gets from a source. */
  readonly logsUpdates: boolean
}

/** The global variables with these names that the server has. */
export async function readVariables(
  connection: Connection,
  ...names: string[]
): Promise<Partial<Record<string, string>>> {
  const sql = `SHOW GLOBAL VARIABLES WHERE variable_name IN ('${names.join("', '")}')`
  return Object.fromEntries(await connection.query(sql))
}

/** For each source, whether the threads run that receive from it and that apply its changes. */
async function readSources(connection: Connection, server: Server): Promise<boolean[][]> {
  const areRunning = (states: string[]): boolean[] => states.map((state) => state === 'Yes')
  if (!server.isMariadb) {
    const sources = await connection
      .query('SHOW REPLICA STATUS')
      .catch(() => connection.query('SHOW SLAVE STATUS'))
    return sources.map((source) => areRunning(source.slice(10, 12)))
  }
  const sources = await connection.query('SHOW ALL SLAVES STATUS').catch(() => undefined)
  if (sources) return sources.map((source) => areRunning(source.slice(12, 14)))
  // Without the right REPLICA MONITOR, any server may have a source.
  const [[, isRunning] = []] = await connection.query("SHOW GLOBAL STATUS LIKE 'Slave_running'")
  return [[isRunning === 'ON', isRunning === 'ON']]
}

export async function readRole(connection: Connection, server: Server): Promise<Role> {
  const sources = await readSources(connection, server)
  const names = ['read_only', 'log_replica_updates', 'log_slave_updates']
  const variables = await readVariables(connection, ...names)
  const isReceiving = sources.some(([receives]) => receives)
  return {
    isReplica: isReceiving || (variables['read_only'] ?? 'OFF') !== 'OFF',
    isReceiving,
    isApplying: sources.some(([receives, applies]) => receives && applies),
    hasSource: sources.length > 0,
    logsUpdates: (variables['log_replica_updates'] ?? variables['log_slave_updates']) !== 'OFF',
  }
}
