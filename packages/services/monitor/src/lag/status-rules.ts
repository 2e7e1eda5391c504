// Burrow's "Consumer Lag Evaluation Rules", as of version 1.9.
import type { GroupStatus, PartitionStatus } from '../reports.ts'
import type { Settings } from '../settings.ts'

export interface Commit {
  readonly offset: number
  readonly atMs: number
  readonly seenAtMs: number
  /** Relative to the last end offset that was known at the commit. */
  readonly lag: number
}

interface Evidence {
  /** The last commits, oldest first. */
  readonly window: readonly Commit[]
  /** The end offsets of the last rounds. */
  readonly recentEnds: readonly number[]
  readonly lag: number
  /** Of the oldest unread record; by default the last commit. Burrow does not know it. */
  readonly nextOffset?: number
}

type Limits = Pick<Settings, 'allowedLag' | 'windowSize' | 'windowMinCompletePercent'>

export function partitionStatus(
  { window, recentEnds, lag, nextOffset }: Evidence,
  nowMs: number,
  limits: Limits,
): PartitionStatus {
  const [first, last] = [window[0], window.at(-1)]
  if (first === undefined || last === undefined || lag <= limits.allowedLag) return 'OK'
  if (window.length * 100 < limits.windowSize * limits.windowMinCompletePercent) return 'OK'

  const isOverdue = nowMs - last.atMs > last.atMs - first.atMs
  // A consumer that was at the end a moment ago had nothing to commit.
  if (isOverdue && recentEnds.every((end) => end > (nextOffset ?? last.offset))) return 'STOP'
  if (isRewound(window)) return 'REWIND'
  if (window.some((commit) => commit.lag <= limits.allowedLag)) return 'OK'
  if (window.every((commit) => commit.offset === first.offset)) return 'STALL'
  return window.some((commit, at) => commit.lag > (window[at + 1]?.lag ?? Infinity)) ? 'OK' : 'WARN'
}

/** Only the first step back in the window counts, until a commit reaches the old offset again. */
function isRewound(window: readonly Commit[]): boolean {
  const peak = window.find((commit, at) => commit.offset > (window[at + 1]?.offset ?? Infinity))
  return peak !== undefined && window.findLast((commit) => commit.offset >= peak.offset) === peak
}

export function groupStatus(
  partitions: readonly { readonly status: PartitionStatus }[],
): GroupStatus {
  if (partitions.every(({ status }) => status === 'OK')) return 'OK'
  return partitions.every(({ status }) => status === 'OK' || status === 'WARN') ? 'WARN' : 'ERR'
}
