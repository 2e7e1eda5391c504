// Whether the history of a server contains an offset, and whether its binlog continues there.
import { ConnectError } from '@samsa/connect'
import type { Position, Verdict } from '../capture/database.ts'
import type { Connection } from './connection.ts'
import { findErrant } from './errant.ts'
import type { ServerFiles } from './files.ts'
import { isGtidEvent } from './format/gtids.ts'
import { GtidSet } from './gtid-set.ts'
import type { SchemaHistory } from './history.ts'
import { rewindTo } from './overtaken.ts'
import { parseGtids, placeOf } from './position.ts'
import type { Role, Server } from './server.ts'
import type { BinlogConfig } from './settings.ts'

export interface Candidate {
  readonly config: BinlogConfig
  readonly connection: Connection
  readonly server: Server
  readonly role: Role
  readonly files: ServerFiles
  readonly history: Pick<SchemaHistory, 'topic' | 'start' | 'covers' | 'definitionsAt'>
}

const CANNOT_READ_BINLOG = '(error 1236)'
const LACKS_GTID = /missing the GTID|diverged/
const CONTINUES: Verdict = { kind: 'continues' }
const gap = (reason: string): Verdict => ({ kind: 'gap', reason })
const diverged = (reason: string, fork?: Position): Verdict => ({ kind: 'diverged', reason, fork })

/** Why the stream of a server would stand still while the database changes. */
export function findObstacle(role: Role, hasOtherHosts: boolean): string | undefined {
  if (role.isReceiving && !role.logsUpdates)
    return (
      'the server is a replica whose binlog omits what it replicates. Promote it, or set ' +
      'log_replica_updates (log_slave_updates in MariaDB)'
    )
  const isCutOff = hasOtherHosts && role.isReplica && !role.isReceiving
  return isCutOff
    ? 'the server is read-only, follows no primary, and is not promoted yet'
    : undefined
}

export async function judge(candidate: Candidate, position: Position): Promise<Verdict> {
  if (typeof position['gap'] === 'string') return gap(position['gap'])
  const gtids = parseGtids(position)
  const verdict = await (gtids
    ? judgeGtids(candidate, position, gtids)
    : judgePlace(candidate, position))
  const { history } = candidate
  return verdict.kind === 'continues' && !history.covers(position)
    ? gap(`the topic ${history.topic} lacks the schemas at the offset`)
    : verdict
}

async function judgePlace(candidate: Candidate, position: Position): Promise<Verdict> {
  const { server, role } = candidate
  const { file, binlog_server: id = server.id } = position
  if (id !== server.id) {
    const reason = `the offset is in the binlog of server ${id} and has no GTIDs, and this is server ${server.id}`
    return role.isReplica ? { kind: 'behind', reason } : diverged(reason)
  }
  const { isPurged, rewriting } = await inspectFile(candidate, position)
  if (rewriting !== undefined) return diverged(rewriting)
  return isPurged ? gap(`the server no longer has the binlog file ${file}`) : CONTINUES
}

/**
 * A server only appends to a file, and begins a new one when it starts. So a file of the same age
 * and sufficient size is the one that was read.
 */
async function inspectFile(
  { connection, files }: Candidate,
  position: Position,
): Promise<{ isPurged?: boolean; rewriting?: string }> {
  const { file, pos, file_created: created } = position
  const logs = await connection.query('SHOW BINARY LOGS')
  const [, size] = logs.find(([name]) => name === file) ?? []
  const cause = 'as after a reset, a restore or a crash'
  if (size === undefined) {
    const [[, wanted = 0], [, newest = 0]] = [
      placeOf(position),
      placeOf({ file: logs.at(-1)?.[0] ?? '' }),
    ]
    return wanted > newest
      ? { rewriting: `the binlog ends before the file ${file}, ${cause}` }
      : { isPurged: true }
  }
  if (Number(size) < Number(pos))
    return { rewriting: `the binlog file ${file} ends before the offset ${pos}, ${cause}` }
  const isOther = created !== undefined && created !== (await files.head(String(file))).created
  return isOther ? { rewriting: `the binlog file ${file} was written again, ${cause}` } : {}
}

async function judgeGtids(
  candidate: Candidate,
  position: Position,
  gtids: GtidSet,
): Promise<Verdict> {
  const { connection, server } = candidate
  if (!server.hasGtids)
    return gap('the offset has GTIDs, and the gtid_mode of the server is not ON')
  const read = new GtidSet(`${gtids.toString()},${position['next_gtid'] ?? ''}`)
  const [[logged = '', applied = ''] = []] = await connection.query(
    server.isMariadb
      ? 'SELECT @@global.gtid_binlog_state, @@global.gtid_slave_pos'
      : 'SELECT @@global.gtid_executed',
  )
  const executed = new GtidSet(`${logged},${applied}`)
  const reuse = await findReuse(candidate, position, read.intersection(new GtidSet(logged)))
  if (reuse !== undefined) return diverged(reuse)
  // A server does not always reject a replica that is ahead of it.
  if (!executed.includes(server.isMariadb ? new GtidSet(read.lastOfDomains()) : read))
    return await judgeShortfall(candidate, position, read, executed)
  const isFailover = position['binlog_server'] !== server.id
  if (isFailover && (await hasUnlogged(candidate, new GtidSet(applied), new GtidSet(logged), read)))
    return gap(`the server has replicated up to ${applied} without log_slave_updates`)
  const skipped = isFailover ? await findSkipped(candidate, position, gtids) : undefined
  if (skipped !== undefined)
    return diverged(`the server lacks ${skipped}, which another one wrote while it was a replica`)
  return await judgeRest(candidate, position, executed)
}

/** An overtaken transaction that is missing in the binlog. A purged file proves nothing. */
async function findSkipped(
  { files }: Candidate,
  position: Position,
  read: GtidSet,
): Promise<string | undefined> {
  for (const gtid of position['overtaken']?.toString().split(',') ?? []) {
    const refusal = await findRefusal(files, { ...position, gtids: rewindTo(gtid, read) })
    if (refusal !== undefined && LACKS_GTID.test(refusal)) return gtid
  }
  return undefined
}

/** Why the server does not send its binlog from a position. */
async function findRefusal(files: ServerFiles, position: Position): Promise<string | undefined> {
  try {
    // The server reports purged transactions in place of the first one.
    await files.find(position, ({ type }) => isGtidEvent(type))
    return undefined
  } catch (error) {
    if (error instanceof ConnectError && error.message.endsWith(CANNOT_READ_BINLOG))
      return error.message
    throw error
  }
}

const lastOf = ({ sources }: GtidSet, source: string): bigint => sources.get(source)?.[0]?.[1] ?? 0n

/** MariaDB would continue without the transactions that it has applied, but not logged. */
async function hasUnlogged(
  candidate: Candidate,
  applied: GtidSet,
  logged: GtidSet,
  read: GtidSet,
): Promise<boolean> {
  for (const source of read.sources.keys()) {
    const last = lastOf(applied, source)
    if (last <= lastOf(logged, source) || last <= lastOf(read, source)) continue
    // No replica logs a transaction that its primary has logged with a rollback.
    if (!(await hasLoggedSinceStart(candidate, source, logged))) return true
  }
  return false
}

/** If so, the server has logged all later changes too, since only a restart turns that off. */
async function hasLoggedSinceStart(
  { connection, files, role }: Candidate,
  source: string,
  logged: GtidSet,
): Promise<boolean> {
  if (!role.logsUpdates) return false
  const [[start] = []] = await connection.query(`SELECT unix_timestamp() - variable_value
    FROM information_schema.global_status WHERE variable_name = 'uptime'`)
  for (const file of (await files.names()).toReversed()) {
    const { created, gtids } = await files.head(file)
    if (created < Number(start)) return false
    if (lastOf(gtids, source) < lastOf(logged, source)) return true
  }
  return false
}

/** A server whose binlog was reset or restored gives the same GTIDs to other transactions. */
async function findReuse(
  candidate: Candidate,
  position: Position,
  common: GtidSet,
): Promise<string | undefined> {
  const { server, files } = candidate
  if (position['binlog_server'] !== server.id || !('file_created' in position)) return undefined
  const { rewriting } = await inspectFile(candidate, position)
  if (rewriting === undefined) return undefined
  // A server that was rebuilt from another one has its old transactions before its first file.
  const [oldest = ''] = await files.names()
  const isRebuilt = (await files.head(oldest)).gtids.includes(common.writtenBy(server))
  return isRebuilt ? undefined : rewriting
}

/** The server lacks transactions that were read. */
async function judgeShortfall(
  candidate: Candidate,
  position: Position,
  read: GtidSet,
  executed: GtidSet,
): Promise<Verdict> {
  const { server, role, history } = candidate
  const sets = `it has "${executed.toString()}", and the offset has "${read.toString()}"`
  const hasOwnWrites = !accountedFor(candidate, read).includes(executed.writtenBy(server))
  if (role.isReplica || (role.hasSource && !hasOwnWrites))
    return {
      kind: 'behind',
      reason:
        `the server is a replica that is behind the offset: ${sets}. The task continues when it ` +
        'has caught up. If it is promoted, run RESET REPLICA ALL and set read_only=OFF',
    }
  const reason = `the server lacks captured transactions; ${sets}`
  // What a server has lost of its own it may have numbered again, so the common part is unknown.
  if (!executed.includes(read.writtenBy(server))) return diverged(reason)
  const { next_gtid: _next, file_created: _created, overtaken: _overtaken, ...place } = position
  const fork = { ...place, gtids: read.intersection(executed).toString(), forked: true }
  const isReadable =
    history.covers(fork) && (await judgeRest(candidate, fork, executed)).kind === 'continues'
  return diverged(reason, isReadable ? fork : undefined)
}

/** The server has all that was read. This is about what it has besides. */
async function judgeRest(
  candidate: Candidate,
  position: Position,
  executed: GtidSet,
): Promise<Verdict> {
  const { server, files } = candidate
  const refusal = await findRefusal(files, position)
  if (refusal !== undefined)
    return LACKS_GTID.test(refusal)
      ? diverged(`the server lacks captured transactions: ${refusal}`)
      : gap(`the server no longer has the binlog files after the offset: ${refusal}`)
  const known = accountedFor(candidate, new GtidSet(String(position['gtids'])))
  const mayHaveErrant =
    position['binlog_server'] !== server.id && !known.includes(executed.writtenBy(server))
  const errant = mayHaveErrant ? await findErrant(candidate, position, known) : undefined
  return errant === undefined
    ? CONTINUES
    : diverged(`the server changed a captured table while it was a replica, in ${errant}`)
}

/**
 * The transactions that were read or in the snapshot. MariaDB's position of a snapshot has only the
 * last GTID of each domain, which also stands for the older ones of this server.
 */
function accountedFor({ server, history }: Candidate, read: GtidSet): GtidSet {
  if (!server.isMariadb) return read
  const older = String(history.start?.['gtids'] ?? '').replaceAll(/-\d+-/g, `-${server.id}-`)
  return new GtidSet(`${older},${read.toString()}`)
}
