import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import type { Position } from '../capture/database.ts'

/** `binlog_server` is the id of the server whose file it is. Debezium's offsets lack it. */
export function positionOf({ file, pos, binlog_server: server }: SourcePosition): Position {
  if (typeof file !== 'string' || !(Number(pos) >= 4))
    throw new ConnectError('An offset for MariaDB or MySQL needs "file" and "pos", a binlog file and a position from 4 on')
  return { file, pos: Number(pos), ...(server !== undefined && { binlog_server: Number(server) }) }
}

const fileNumber = (position: Position): number => Number(String(position['file']).split('.').at(-1))

export function comparePositions(left: Position, right: Position): number {
  return fileNumber(left) - fileNumber(right) || Number(left['pos']) - Number(right['pos'])
}
