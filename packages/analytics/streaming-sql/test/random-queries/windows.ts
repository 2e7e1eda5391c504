// Random windows, and their meaning in DuckDB's SQL.
import type { Prng } from '@samsa/stdx'

type WindowType = 'TUMBLING' | 'HOPPING' | 'SESSION' | 'SLIDING'

export interface Window {
  readonly type: WindowType
  /** The gap of a session. */
  readonly sizeMs: number
  readonly advanceMs: number
  readonly graceMs: number
  /** It outlasts every input. Without it, a store may drop the windows that have closed. */
  readonly retentionMs: number | undefined
  readonly emitsFinal: boolean
}

/** Pieces of DuckDB's SQL. */
interface Grouping {
  /** What follows FROM. */
  readonly records: string
  readonly key: string
  readonly time: string
}

/** Mostly the shortest with which no record is late. */
export function randomGraceMs(random: Prng, disorderMs: number): number {
  return disorderMs + random.pick([0, 0, 0, 1000, 20_000])
}

export function randomWindow(
  random: Prng,
  types: readonly [WindowType, ...WindowType[]],
  disorderMs: number,
): Window {
  const type = random.pick(types)
  // These divide an hour, so a seed has the same windows in whichever hour it starts.
  const advanceMs = 1000 * random.pick([2, 3, 5, 8, 12, 20])
  return {
    type,
    sizeMs: advanceMs + (type === 'HOPPING' ? 1000 * random.between(1, 15) : 0),
    advanceMs,
    graceMs: randomGraceMs(random, disorderMs),
    retentionMs: random.chance(0.6) ? 86_400_000 : undefined,
    emitsFinal: random.chance(0.4),
  }
}

/** Returns a JOIN that repeats a record for each of its windows, with WINDOWSTART and WINDOWEND. */
export function joinWindows(window: Window, { records, key, time }: Grouping): string {
  const group = `CAST(ROW(${key}) AS VARCHAR)`
  const times = `(SELECT DISTINCT ${group} AS GRP, ${time} AS MS FROM ${records})`
  const includesEnd = window.type === 'SESSION' || window.type === 'SLIDING'
  return `JOIN (${listWindows(window, times)}) windows(GRP, WINDOWSTART, WINDOWEND)
    ON ${group} = GRP AND ${time} >= WINDOWSTART AND ${time} ${includesEnd ? '<=' : '<'} WINDOWEND`
}

function listWindows({ type, sizeMs, advanceMs }: Window, times: string): string {
  if (type === 'SESSION') {
    const inOrder = 'OVER (PARTITION BY GRP ORDER BY MS)'
    const gaps = `SELECT *, MS - LAG(MS, 1, MS) ${inOrder} AS GAP FROM ${times}`
    const numbered = `SELECT *, SUM(CAST(GAP > ${sizeMs} AS INT)) ${inOrder} AS ID FROM (${gaps})`
    return `SELECT GRP, MIN(MS), MAX(MS) FROM (${numbered}) GROUP BY GRP, ID`
  }
  // One sliding window ends at each record, and one starts just after it (KIP-450).
  const starts =
    type === 'SLIDING'
      ? `[MS - ${sizeMs}, MS + 1]`
      : `range(MS - MS % ${advanceMs}, MS - ${sizeMs}, -${advanceMs})`
  return `SELECT DISTINCT GRP, S, S + ${sizeMs}
    FROM (SELECT GRP, UNNEST(${starts}) AS S FROM ${times}) WHERE S >= 0`
}
