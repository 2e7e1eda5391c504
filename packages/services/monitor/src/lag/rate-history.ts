import { sumOf } from '@samsa/stdx'
import type { RateSample } from '../reports.ts'
import { addSampleTime } from './lag-history.ts'

/** The rates of topics or groups over time. One that has been idle all the time takes no memory. */
export class RateHistory {
  readonly #lengthMs: number
  readonly #times: number[] = []
  /** The last element of each column belongs to the last time. */
  readonly #columns = new Map<string, number[]>()

  constructor(lengthMs: number) {
    this.#lengthMs = lengthMs
  }

  /** Drops the history of other names. */
  add(nowMs: number, rates: ReadonlyMap<string, number>): void {
    if (!addSampleTime(this.#times, nowMs, this.#lengthMs)) return
    for (const [name, rate] of rates)
      if (rate > 0 && !this.#columns.has(name)) this.#columns.set(name, [])
    for (const [name, column] of this.#columns) {
      column.push(rates.get(name) ?? 0)
      while (column.length > this.#times.length) column.shift()
      if (!rates.has(name) || column.every((rate) => rate === 0)) this.#columns.delete(name)
    }
  }

  total(names: readonly string[]): RateSample[] {
    const columns = names
      .map((name) => this.#columns.get(name))
      .filter((column) => column !== undefined)
    return this.#times.map((atMs, index) => ({
      atMs,
      perSecond: sumOf(columns, (column) => column.at(index - this.#times.length) ?? 0),
    }))
  }
}
