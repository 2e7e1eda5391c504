import type { GroupSummary, LagSample } from '../reports.ts'

const MAX_SAMPLES = 360

/**
 * The lag of all groups over time. It is kept as columns of numbers, because 5,000 groups have two
 * million samples.
 */
export class LagHistory {
  readonly #lengthMs: number
  readonly #times: number[] = []
  /** The last element of each column belongs to the last time. -1 stands for null. */
  #columns = new Map<string, { readonly lag: number[]; readonly behindMs: number[] }>()

  constructor(lengthMs: number) {
    this.#lengthMs = lengthMs
  }

  /** Drops the history of other groups. */
  add(nowMs: number, groups: readonly GroupSummary[]): void {
    const times = this.#times
    if (!addSampleTime(times, nowMs, this.#lengthMs)) return
    const append = (column: number[], value: number): void => {
      column.push(value)
      while (column.length > times.length) column.shift()
    }
    const before = this.#columns
    this.#columns = new Map()
    for (const { groupId, lag, behindMs } of groups) {
      const columns = before.get(groupId) ?? { lag: [], behindMs: [] }
      append(columns.lag, lag)
      append(columns.behindMs, behindMs ?? -1)
      this.#columns.set(groupId, columns)
    }
  }

  of(groupId: string): LagSample[] {
    const columns = this.#columns.get(groupId)
    if (columns === undefined) return []
    return this.#times.slice(-columns.lag.length).map((atMs, at) => {
      const behindMs = columns.behindMs[at] ?? -1
      return { atMs, lag: columns.lag[at] ?? 0, behindMs: behindMs < 0 ? null : behindMs }
    })
  }
}

/** Returns false if it is too early for another sample. Otherwise it also drops the old times. */
export function addSampleTime(times: number[], nowMs: number, lengthMs: number): boolean {
  const stepOf = (atMs: number): number => Math.floor((atMs * MAX_SAMPLES) / lengthMs)
  if (lengthMs === 0 || stepOf(nowMs) === stepOf(times.at(-1) ?? -Infinity)) return false
  times.push(nowMs)
  while (times.length > MAX_SAMPLES || nowMs - (times[0] ?? nowMs) > lengthMs) times.shift()
  return true
}
