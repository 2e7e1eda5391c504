// Turns differences into the rows that a capture sends again.
import type { ComparedRow, ResentRows } from '@samsa/connect'
import type { TablePair } from './plan.ts'
import type { RowDifference } from './request.ts'
import type { DifferenceListener, KeyRange, Place } from './suspects.ts'

/** The most that one offset gets. With its escapes it must fit into a record. */
const MAX_OFFSET_BYTES = 192 * 1024
/** The capture reads the keys of an entry with one query. */
const MAX_ENTRY_KEYS = 500
const MAX_ENTRY_BYTES = 32 * 1024
/** With more differences in memory, they are sent before the comparison continues. */
const MAX_HELD = 20_000
/** After so many differences, further ones of a table are unlikely to be lag. */
const IMPATIENT_FROM = 10_000

export interface ResendOptions {
  readonly send: (rows: readonly ResentRows[]) => Promise<void>
  readonly whyNoDeletes: (pair: TablePair) => string | undefined
  /**
   * Only the first pass sends ranges, because the capture may order some keys in another way, and
   * rows that keep changing, because those never become equal.
   */
  readonly isFirstPass: boolean
}

const bytesOf = (value: unknown): number => Buffer.byteLength(JSON.stringify(value))

/** Splits a list into parts of at most this many items and bytes, but at least one item. */
function* parts<T>(items: readonly T[], maxCount: number, maxBytes: number): Generator<T[]> {
  let [part, bytes]: [T[], number] = [[], 0]
  for (const item of items) {
    const size = bytesOf(item)
    if (part.length === maxCount || (part.length > 0 && bytes + size > maxBytes)) {
      yield part
      ;[part, bytes] = [[], 0]
    }
    part.push(item)
    bytes += size
  }
  if (part.length > 0) yield part
}

function note({ result }: TablePair, text: string): void {
  if (!result.notes.includes(text)) result.notes.push(text)
}

/** Collects the differences of one pass. */
export class Resend implements DifferenceListener {
  /** By table, the number of differences that can be repaired. */
  readonly counts = new Map<TablePair, number>()
  readonly #options: ResendOptions
  #held: (Place & { readonly isExtra: boolean })[] = []
  #entries: ResentRows[] = []

  constructor(options: ResendOptions) {
    this.#options = options
  }

  get isEmpty(): boolean {
    return this.#held.length + this.#entries.length === 0
  }

  add({ pair, row, range }: Place, kind: RowDifference['kind']): void {
    const { whyNoDeletes, isFirstPass } = this.#options
    if (kind === 'changing' && !isFirstPass) return
    if (row.key.length === 0)
      return note(
        pair,
        'Rows without a key cannot be repaired. Give the table a primary key, or empty the copy ' +
          'and take a blocking snapshot by signal.',
      )
    const reason = kind === 'extra' && whyNoDeletes(pair)
    if (reason) return note(pair, `Extra rows cannot be repaired, because ${reason}.`)
    this.#held.push({
      pair,
      row,
      ...(isFirstPass && range && { range }),
      isExtra: kind === 'extra',
    })
    this.counts.set(pair, (this.counts.get(pair) ?? 0) + 1)
  }

  addTable({ tableIds: tables, keyNames: columns }: TablePair): void {
    this.#entries.push({ tables, columns })
  }

  isImpatient(pair: TablePair): boolean {
    return (this.counts.get(pair) ?? 0) >= IMPATIENT_FROM
  }

  async makeRoom(): Promise<void> {
    if (this.#held.length < MAX_HELD) return
    await this.#describe()
    if (bytesOf(this.#entries) > MAX_OFFSET_BYTES / 2) await this.flush()
  }

  /** Hands everything to the capture, in as many rounds as its offset needs. */
  async flush(): Promise<void> {
    await this.#describe()
    for (const round of parts(this.#entries.splice(0), Infinity, MAX_OFFSET_BYTES))
      await this.#options.send(round)
  }

  /** A range is sent as a whole if most of its rows differ. */
  async #describe(): Promise<void> {
    for (const [pair, places] of Map.groupBy(this.#held.splice(0), (place) => place.pair)) {
      const [extra, others] = [true, false].map((isExtra) =>
        places.filter((place) => place.isExtra === isExtra),
      )
      await this.#addKeys(pair, extra!, true)
      const single: Place[] = []
      for (const [range, same] of Map.groupBy(others!, (place) => place.range)) {
        const isWhole = range && same.length > range.size / 2 && (await this.#addRange(pair, range))
        if (!isWhole) for (const place of same) single.push(place)
      }
      await this.#addKeys(pair, single, false)
    }
  }

  async #addKeys(pair: TablePair, places: readonly Place[], deletes: boolean): Promise<void> {
    for (let at = 0; at < places.length; at += MAX_ENTRY_KEYS) {
      const rows = places.slice(at, at + MAX_ENTRY_KEYS).map(({ row }) => row)
      const valid = (await textsOf(pair, rows)).filter((key) => key !== undefined)
      if (valid.length < rows.length)
        note(pair, 'The source cannot hold some keys of the copy. Delete those rows yourself.')
      for (const keys of parts(valid, MAX_ENTRY_KEYS, MAX_ENTRY_BYTES))
        this.#entries.push({ tables: pair.tableIds, columns: pair.keyNames, keys, deletes })
    }
  }

  /** Extends the last entry if the range follows it. Returns false if it has no usable limits. */
  async #addRange(pair: TablePair, range: KeyRange): Promise<boolean> {
    const [upTo, after] = await textsOf(pair, [range.last, ...(range.after ? [range.after] : [])])
    if (!upTo || (range.after && !after)) return false
    const last = this.#entries.at(-1)
    const follows = after && JSON.stringify(last?.range?.upTo) === JSON.stringify(after)
    if (follows && last?.tables === pair.tableIds)
      this.#entries.splice(-1, 1, { ...last, range: { ...last.range, upTo } })
    else {
      const limits = { ...(after && { after }), upTo }
      this.#entries.push({ tables: pair.tableIds, columns: pair.keyNames, range: limits })
    }
    return true
  }
}

async function textsOf({ source }: TablePair, rows: readonly ComparedRow[]) {
  return (await source.reader.keyTexts?.(rows)) ?? []
}
