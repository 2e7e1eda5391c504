// An LSN only means something within a history: a cluster, and the timelines that its promotions
// have begun. PostgreSQL's manual has them under "Continuous Archiving".
import { present } from '@samsa/stdx'
import type { Position } from '../capture/database.ts'
import { sqlStateOf } from './connection.ts'
import type { Connection } from './connection.ts'
import { parseLsn } from './lsn.ts'

const UNDEFINED_FILE = '58P01'

export interface Timeline {
  readonly id: number
  /** Two standbys can be promoted to the same number. */
  readonly startLsn: number
}

export interface History {
  readonly systemId: string
  /** The oldest first. The server is on the last. */
  readonly timelines: readonly Timeline[]
  readonly endLsn: number
  /** As `Connection.serverStart`. */
  readonly serverStart: string
}

/** Each line of a history file has an earlier timeline and the LSN at which it ended. */
export function parseTimelines(file: string, current: number): Timeline[] {
  const ended = [...file.matchAll(/^\s*(\d+)\s+([\dA-F]+\/[\dA-F]+)/gim)]
  return [...ended.map(([, id]) => Number(id)), current].map((id, index) => ({
    id,
    startLsn: parseLsn(ended[index - 1]?.[2] ?? '0/0'),
  }))
}

/** It needs a replication connection. */
export async function identifySystem(
  connection: Connection,
): Promise<{ systemId: string; timeline: number; endLsn: number }> {
  const [systemId, timeline, end] = present(
    (await connection.rows('IDENTIFY_SYSTEM'))[0],
    'the identity of the server',
  )
  return { systemId: systemId ?? '', timeline: Number(timeline), endLsn: parseLsn(end ?? '') }
}

/** It needs a replication connection. A server without its history file has one timeline. */
export async function readHistory(connection: Connection): Promise<History> {
  const { systemId, timeline, endLsn } = await identifySystem(connection)
  const unlessMissing = (error: unknown): [] => {
    if (sqlStateOf(error) === UNDEFINED_FILE) return []
    throw error
  }
  const [[, file] = []] =
    timeline > 1 ? await connection.rows(`TIMELINE_HISTORY ${timeline}`).catch(unlessMissing) : []
  const timelines = parseTimelines(file ?? '', timeline)
  return { systemId, timelines, endLsn, serverStart: connection.serverStart }
}

export const currentTimeline = ({ timelines }: History): number => timelines.at(-1)?.id ?? 1

/** The last WAL that events depend on. The fields are those of a position. */
export interface LastEvent {
  readonly last_lsn: number
  /** The time of the commit, if `last_lsn` is that of a commit. */
  readonly last_us?: number | undefined
}

/** Without `last`, events can depend on all WAL before `lsn`. */
export function positionIn(history: History, lsn: number, last?: LastEvent): Position {
  const { id, startLsn } = present(
    history.timelines.findLast((timeline) => timeline.startLsn <= lsn),
    'a timeline',
  )
  return {
    lsn,
    system_id: history.systemId,
    timeline: id,
    timeline_lsn: startLsn,
    server_start: history.serverStart,
    last_lsn: last?.last_lsn ?? lsn - 1,
    ...(last?.last_us !== undefined && { last_us: last.last_us }),
  }
}

export function lastEventOf({ lsn, last_lsn: lastLsn, last_us: timeUs }: Position): LastEvent {
  return {
    last_lsn: Number(lastLsn ?? Number(lsn) - 1),
    last_us: timeUs === undefined ? undefined : Number(timeUs),
  }
}
