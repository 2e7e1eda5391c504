// Whether a server has the history that an offset was read from. The server would continue at any
// LSN without an error.
import type { Position, Verdict } from '../capture/database.ts'
import { currentTimeline, lastEventOf, positionIn } from './history.ts'
import type { History } from './history.ts'
import { formatLsn, lsnOf } from './lsn.ts'
import { findGap } from './slot.ts'
import type { Slot } from './slot.ts'

export interface ServerState {
  readonly history: History
  readonly isStandby: boolean
  readonly version: number
  /** Whether `database.hostname` has other servers too. */
  readonly isOneOfMany: boolean
  /** The highest timeline of a primary among them. */
  readonly newestTimeline: number
  readonly slotName: string
  readonly slot: Slot | undefined
}

const behind = (reason: string): Verdict => ({ kind: 'behind', reason })

/** Why no capture can use this server for now, whatever its offset. */
export function findObstacle(server: ServerState): string | undefined {
  const { history, isStandby, slot, newestTimeline } = server
  if (!isStandby)
    return currentTimeline(history) < newestTimeline
      ? `the server is on timeline ${currentTimeline(history)}, and another host was promoted to timeline ${newestTimeline}`
      : undefined
  // A list of hosts asks for the primary. A standby decodes from version 16 on, but not with a slot
  // that it copies.
  const canDecode = !server.isOneOfMany && server.version >= 160_000 && !slot?.isCopy
  return canDecode ? undefined : 'the server is a standby, and has not been promoted'
}

/** The last byte of WAL that the topics depend on. Later WAL had no events. */
const neededLsn = (position: Position): number =>
  Math.max(lastEventOf(position).last_lsn, Number(position['read_at'] ?? 0) - 1)

/**
 * Compares cluster and timelines. A verdict to continue has a position if the server has started
 * since the offset. `needsProof` says what must follow then.
 */
export function judge(server: ServerState, position: Position): Verdict {
  const { history, slot, slotName } = server
  const [lsn, needed] = [lsnOf(position), neededLsn(position)]
  const { system_id: systemId = history.systemId } = position
  if (systemId !== history.systemId)
    return {
      kind: 'diverged',
      reason: `the offset is from the cluster with the system identifier ${systemId}, and the server has ${history.systemId}`,
    }
  const parting = findParting(server, position, needed)
  if (parting) return parting
  const isSameRun = position['server_start'] === history.serverStart
  if (!slot && server.isStandby && !isSameRun)
    return behind(
      `the server is a standby without the replication slot ${slotName}. To capture from a standby, reset the offsets`,
    )
  const gap = findGap(slotName, slot, lsn)
  if (gap !== undefined) {
    const wasPromoted = Number(position['timeline']) < currentTimeline(history)
    const hint = !slot && wasPromoted ? ', since the standby had no copy when it was promoted' : ''
    return { kind: 'gap', reason: gap + hint }
  }
  if (isSameRun) return { kind: 'continues' }
  // The WAL after the last event may be lost, and have new transactions in its place.
  const start = Math.min(lsn, Math.max(slot?.confirmedLsn ?? 0, needed + 1))
  return { kind: 'continues', position: positionIn(history, start, lastEventOf(position)) }
}

/** The verdict if the history of the server lacks the WAL up to `needed`. */
function findParting(server: ServerState, position: Position, needed: number): Verdict | undefined {
  const { history, slot } = server
  const { timelines, endLsn } = history
  const [{ timeline, timeline_lsn: startLsn }, current] = [position, currentTimeline(history)]
  // An older offset names no timeline. It can be from any since the last that its slot confirmed.
  const index =
    timeline === undefined
      ? timelines.findLastIndex((one) => one.startLsn <= (slot?.confirmedLsn ?? Infinity))
      : timelines.findIndex(({ id, startLsn: start }) => id === timeline && start === startLsn)
  if (index < 0) {
    const reason = `the offset is on timeline ${timeline} from ${formatLsn(Number(startLsn))}, which is not in the history of the server's timeline ${current}`
    const mayBeStale = (server.isStandby || server.isOneOfMany) && current < Number(timeline)
    if (!mayBeStale) return diverged(server, reason)
    return behind(`${reason}. If that timeline is lost, make this server the only host and primary`)
  }
  const captured = `changes up to ${formatLsn(needed)} were captured`
  const fork = timelines[index + 1]?.startLsn
  if (fork !== undefined && fork <= needed) {
    const left = `the server left timeline ${timelines[index]?.id} at ${formatLsn(fork)}`
    return diverged(server, `${captured}, but ${left} and is on timeline ${current}`, fork)
  }
  if (endLsn > needed) return undefined
  const reason = `${captured}, but the WAL of the server ends at ${formatLsn(endLsn)}`
  return server.isStandby ? behind(reason) : diverged(server, reason)
}

/** Where the fork is unknown, it is not before the position that the slot has confirmed. */
export function diverged({ history, slot }: ServerState, reason: string, fork?: number): Verdict {
  if (!slot || slot.isLost) return { kind: 'diverged', reason }
  const lsn = Math.max(fork ?? 0, slot.confirmedLsn)
  return { kind: 'diverged', reason, fork: positionIn(history, lsn) }
}

/**
 * A server that is restored from a copy of its disk keeps its timeline, and writes other
 * transactions at the same LSNs. So the last captured commit is looked up in the WAL, unless the
 * slot has confirmed it: then the copy is younger than the commit.
 */
export function needsProof({ history, slot }: ServerState, position: Position): boolean {
  const { last_lsn: lastLsn, last_us: timeUs } = lastEventOf(position)
  const isConfirmed = (slot?.confirmedLsn ?? 0) > lastLsn
  return position['server_start'] !== history.serverStart && timeUs !== undefined && !isConfirmed
}
