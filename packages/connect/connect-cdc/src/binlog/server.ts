// What a replica asks of its server.
import { ConnectError } from '@samsa/connect'
import type { Position } from '../capture/database.ts'
import type { Inbox } from '../capture/inbox.ts'
import { dialect } from './connection.ts'
import type { Connection } from './connection.ts'
import { encodeGtidSet } from './format/gtids.ts'
import { dumpRequest, gtidDumpRequest } from './format/packets.ts'
import { GtidSet } from './gtid-set.ts'
import { parseGtids } from './position.ts'

export interface Server {
  readonly id: number
  readonly isMariadb: boolean
  readonly lowerCaseNames: boolean
  readonly hasGtids: boolean
}

/**
 * The replica understands checksums and MariaDB's GTIDs. Heartbeats, here every 5 s, let the server
 * notice a closed connection.
 */
const REPLICA = `SET @master_binlog_checksum = 'NONE', @source_binlog_checksum = 'NONE', @mariadb_slave_capability = 4,
  @master_heartbeat_period = 5000000000, @source_heartbeat_period = 5000000000`

const SEND_ANNOTATE_ROWS = 2
const CANNOT_READ_BINLOG = '(error 1236)'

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
  const hasGtids =
    isMariadb || (await connection.query('SELECT @@global.gtid_mode'))[0]?.[0] === 'ON'
  return { id: Number(id), isMariadb, lowerCaseNames: lowerCase !== '0', hasGtids }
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

/** The events after a position. The connection cannot be used for anything else afterwards. */
export async function requestBinlog(
  connection: Connection,
  server: Server,
  position: Position,
  replicaId: number,
): Promise<Inbox<Buffer>> {
  const gtids = parseGtids(position)
  const flags = server.isMariadb ? SEND_ANNOTATE_ROWS : 0
  await connection.query(REPLICA)
  if (!gtids)
    return connection.dump(
      dumpRequest(String(position['file']), Number(position['pos']), replicaId, flags),
    )
  if (!server.isMariadb) return connection.dump(gtidDumpRequest(encodeGtidSet(gtids), replicaId))
  await connection.query(`SET @slave_connect_state = '${gtids.lastOfDomains()}'`)
  return connection.dump(dumpRequest('', 4, replicaId, flags))
}

/** Why the server cannot continue at a position. It uses up the connection. */
export async function findGap(
  connection: Connection,
  server: Server,
  position: Position,
  replicaId: number,
): Promise<string | undefined> {
  const read = parseGtids(position)
  if (!read) return await gapInFile(connection, server, position)
  if (!server.hasGtids) return 'the offset has GTIDs, and the gtid_mode of the server is not ON'
  // A server does not always reject a replica that is ahead of it.
  read.add(String(position['next_gtid'] ?? ''))
  const [[executed] = []] = await connection.query(
    `SELECT @@global.${server.isMariadb ? 'gtid_binlog_state' : 'gtid_executed'}`,
  )
  if (!new GtidSet(executed).includes(server.isMariadb ? new GtidSet(read.lastOfDomains()) : read))
    return `the server lacks captured transactions; it has "${executed}", and the offset has "${read.toString()}"`
  try {
    // The server reports purged transactions in place of the first event.
    await (await requestBinlog(connection, server, position, replicaId)).batches().next()
    return undefined
  } catch (error) {
    if (!(error instanceof ConnectError && error.message.endsWith(CANNOT_READ_BINLOG))) throw error
    return `the server no longer has the binlog files after the offset: ${error.message}`
  }
}

async function gapInFile(
  connection: Connection,
  server: Server,
  position: Position,
): Promise<string | undefined> {
  const { file, pos, binlog_server: id = server.id } = position
  if (id !== server.id)
    return `the offset is in the binlog of server ${id} and has no GTIDs, and this is server ${server.id}`
  const [, size] =
    (await connection.query('SHOW BINARY LOGS')).find(([name]) => name === file) ?? []
  if (size === undefined) return `the server no longer has the binlog file ${file}`
  return Number(size) < Number(pos)
    ? `the binlog file ${file} ends before the offset ${pos}`
    : undefined
}
