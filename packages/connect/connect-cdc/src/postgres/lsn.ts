// A log sequence number (LSN) is a byte position in the WAL. A number holds it exactly up to 8 PiB.
import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import type { Position } from '../capture/database.ts'

export function parseLsn(text: string): number {
  const [high = '', low = ''] = text.split('/')
  return Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16)
}

export const formatLsn = (lsn: number): string =>
  `${Math.floor(lsn / 2 ** 32).toString(16)}/${(lsn % 2 ** 32).toString(16)}`.toUpperCase()

export const lsnOf = (position: Position): number => Number(position['lsn'])

/**
 * The fields of a position:
 *
 *     lsn                      where the log continues
 *     system_id                the cluster
 *     timeline, timeline_lsn   the timeline of `lsn`, and where that began
 *     server_start             the run of the server that was read
 *     last_lsn, last_us        the last commit that had events, and its time
 *
 * Older offsets have only `lsn`. In Debezium's, it can be inside a transaction, and `lsn_commit` is
 * the last commit before it.
 */
export function parsePosition(offset: SourcePosition): Position {
  const lsn = Number(offset['lsn_commit'] ?? offset['lsn'] ?? Number.NaN)
  if (!Number.isSafeInteger(lsn) || lsn < 0)
    throw new ConnectError(
      'An offset for PostgreSQL needs "lsn", a position in the WAL as a number',
    )
  const position: Record<string, string | number> = { lsn }
  // Within a transaction, `lsn` is that of its commit.
  if (offset['ordinal']) position['last_lsn'] = lsn
  for (const key of ['system_id', 'server_start'])
    if (offset[key]) position[key] = String(offset[key])
  if (offset['timeline'])
    for (const key of ['timeline', 'timeline_lsn']) position[key] = Number(offset[key] ?? 0)
  // A user may have moved `lsn` back.
  for (const key of ['last_lsn', 'read_at'])
    if (Number(offset[key]) <= lsn) position[key] = Number(offset[key])
  if (offset['last_us'] && Number(offset['last_lsn']) <= lsn)
    position['last_us'] = Number(offset['last_us'])
  return position
}
