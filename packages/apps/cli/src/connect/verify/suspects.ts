// A row that differs may only be lagging, so it is read again until it has had time to arrive.
import type { ComparedRow } from '@samsa/connect'
import { asBuffer } from '@samsa/stdx'
import type { TablePair } from './plan.ts'
import type { RowDifference, VerifyRequest } from './request.ts'

/** A row whose source changes during a wait gets another one. */
const MAX_WAITS = 3
const FIRST_PAUSE_MS = 250

/** The rows that one side has for a key. */
type Found = readonly ComparedRow[]

/** Neighbors in the order of the source. */
export interface KeyRange {
  /** The last row of the range before it. */
  readonly after: ComparedRow | undefined
  readonly last: ComparedRow
  readonly size: number
}

/** A key that differs, or may. */
export interface Place {
  readonly pair: TablePair
  readonly row: ComparedRow
  readonly range?: KeyRange
}

/** Gets every difference. With it, a comparison does not end at `maxDifferences`. */
export interface DifferenceListener {
  add(place: Place, kind: RowDifference['kind']): void
  /** Whether it takes the differences of this table without a wait. */
  isImpatient(pair: TablePair): boolean
  /** Is called between ranges. */
  makeRoom(): Promise<void>
}

interface Suspect extends Place {
  /** The source at the start of the current wait. */
  source: Found
  sinceMs: number
  waits: number
}

/** A row that was read without its values equals none that has some. */
function isSame(left: Found, right: Found): boolean {
  if (left.length !== right.length || left.length > 1) return false
  const [cells = [], others = []] = [left[0]?.cells, right[0]?.cells]
  return cells.length === others.length && cells.every((cell, index) => cell === others[index])
}

/** Describes only what differs although the source has stayed as it was `before`. */
function lastingDifference(
  { valueNames }: TablePair,
  before: Found,
  source: Found,
  copy: Found,
): Omit<RowDifference, 'key'> | undefined {
  if (source.length > 1 || copy.length > 1) return { kind: 'duplicate', columns: [] }
  if (source.length !== before.length) return undefined
  if (source.length === 0) return { kind: 'extra', columns: [] }
  if (copy.length === 0) return { kind: 'missing', columns: [] }
  const lasting = source[0]!.cells.flatMap((cell, index) =>
    cell === before[0]!.cells[index] && cell !== copy[0]!.cells[index] ? index : [],
  )
  if (lasting.length === 0) return undefined
  return { kind: 'different', columns: lasting.flatMap((index) => valueNames[index] ?? []) }
}

export class Suspects {
  readonly #request: VerifyRequest
  readonly #listener: DifferenceListener | undefined
  #open: Suspect[] = []

  constructor(request: VerifyRequest, listener?: DifferenceListener) {
    this.#request = request
    this.#listener = listener
  }

  get size(): number {
    return this.#open.length
  }

  /** Keeps the key unless both sides agree on it. */
  check(place: Place, source: Found, copy: Found): void {
    if (isSame(source, copy)) return
    if (this.#listener?.isImpatient(place.pair))
      this.#report(place, lastingDifference(place.pair, source, source, copy)!)
    else this.#open.push({ ...place, source, sinceMs: this.#request.nowMs(), waits: 1 })
  }

  /** Returns when each suspect has arrived, or is among the differences of its table. */
  async settle(): Promise<void> {
    const { nowMs, sleep, waitMs, rangeRows, progress } = this.#request
    for (let pauseMs = FIRST_PAUSE_MS; this.#open.length > 0; pauseMs *= 2) {
      progress(`checking ${this.#open.length} rows again, which may only be lagging`)
      const latestMs = this.#open.reduce((ms, { sinceMs }) => Math.max(ms, sinceMs), -Infinity)
      await sleep(Math.max(0, Math.min(pauseMs, latestMs + waitMs - nowMs())))
      const byTable = Map.groupBy(this.#open, ({ pair }) => pair)
      this.#open = []
      for (const [pair, suspects] of byTable) {
        const startMs = nowMs()
        await pair.copy.reader.refresh?.()
        while (suspects.length > 0)
          await this.#recheck(pair, suspects.splice(0, rangeRows), startMs)
      }
    }
  }

  async #recheck(pair: TablePair, suspects: readonly Suspect[], startMs: number): Promise<void> {
    const { nowMs, waitMs } = this.#request
    const rows = suspects.map(({ row }) => row)
    const sources = await pair.source.find(rows)
    const copies = await pair.copy.find(rows)
    for (const suspect of suspects) {
      const { row, source: before } = suspect
      const [source = [], copy = []] = [sources.get(row.id), copies.get(row.id)]
      // A copy that has reached the state from the start of the wait was only lagging.
      if (isSame(source, copy) || isSame(before, copy)) continue
      if (startMs - suspect.sinceMs < waitMs) {
        this.#open.push(suspect)
        continue
      }
      const difference = lastingDifference(pair, before, source, copy)
      if (difference === undefined && suspect.waits < MAX_WAITS)
        this.#open.push({ ...suspect, source, sinceMs: nowMs(), waits: suspect.waits + 1 })
      else this.#report(suspect, difference ?? { kind: 'changing', columns: [] })
    }
  }

  #report(place: Place, difference: Omit<RowDifference, 'key'>): void {
    const { pair, row } = place
    this.#listener?.add(place, difference.kind)
    const { result, keyNames } = pair
    const cells = row.key.map((cell, index) => [
      keyNames[index],
      cell instanceof Uint8Array ? `\\x${asBuffer(cell).toString('hex')}` : String(cell),
    ])
    const key = cells.length === 0 ? null : Object.fromEntries(cells)
    if (result.differences.length >= this.#request.maxDifferences) result.isComplete = false
    else result.differences.push({ ...difference, key })
  }
}
