// The fields of a position in the binlog:
//   file, pos       the place in the binlog of the server whose id is `binlog_server`
//   file_created    when that file was begun, in seconds. A file that is written again has another time
//   failovers       how often that server has changed since the snapshot
//   gtids           the transactions before the position, if they are known. They take precedence over the place
//   next_gtid       the transaction after the position, if it has been read
//   overtaken       captured GTIDs of MariaDB that a lower or equal sequence number has followed
//   forked          true while the schema history can have statements of lost transactions
//   gap             why the stream has stopped here
import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import type { Position } from '../capture/database.ts'
import { GtidSet } from './gtid-set.ts'

/**
 * Debezium's offsets have no `binlog_server`. Their GTIDs are omitted, because they lag behind the
 * place after a DDL statement.
 */
export function parsePosition({
  file,
  pos,
  binlog_server: server,
  file_created: created,
  failovers,
  gtids,
  next_gtid: next,
  overtaken,
  forked,
  gap,
}: SourcePosition): Position {
  if (typeof file !== 'string' || !(Number(pos) >= 4))
    throw new ConnectError(
      'An offset for MariaDB or MySQL needs "file" and "pos", a binlog file and a position from 4 on',
    )
  if (server === undefined) return { file, pos: Number(pos) }
  return {
    file,
    pos: Number(pos),
    binlog_server: Number(server),
    ...(created !== undefined && { file_created: Number(created) }),
    ...(forked === true && { forked }),
    ...(typeof gap === 'string' && { gap }),
    ...(failovers !== undefined && { failovers: Number(failovers) }),
    ...(typeof gtids === 'string' && {
      gtids,
      ...(typeof overtaken === 'string' && { overtaken }),
      ...(typeof next === 'string' && { next_gtid: next }),
    }),
  }
}

/** Throws a SyntaxError if `gtids` is not a set of GTIDs. */
export const parseGtids = ({ gtids }: Position): GtidSet | undefined =>
  typeof gtids === 'string' ? new GtidSet(gtids) : undefined

/** Three numbers that grow along the log. */
export const placeOf = ({ failovers = 0, file, pos }: Position): number[] =>
  [failovers, String(file).split('.').at(-1), pos].map(Number)

export function hasReached(position: Position, goal: Position): boolean {
  const [gtids, wanted] = [parseGtids(position), parseGtids(goal)]
  if (gtids && wanted) return gtids.includes(wanted)
  const place = placeOf(goal)
  const differences = placeOf(position).map((value, index) => value - (place[index] ?? 0))
  return (differences.find((difference) => difference !== 0) ?? 0) >= 0
}
