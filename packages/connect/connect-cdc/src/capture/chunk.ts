// Rows that a query has read while the log went on, and what later changes make of them.
import type { CaptureConfig } from '../settings.ts'
import { idOf, indexesOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import type { AbsentKeys } from './absent-keys.ts'
import type { LowWatermark, Position, RowChange } from './database.ts'

interface Window {
  readonly table: Table
  readonly low: LowWatermark
  /** The rows are written when the log reaches it. */
  readonly high: Position
}

/** Ignores zeros at the start of a number, which a query may print and the log does not. */
function identityOf(table: Table, names: readonly string[], row: Row): string {
  const cells = indexesOf(table, names).map((index) =>
    table.columns[index]?.type?.compare ? row[index]?.replace(/^0+/, '') : row[index],
  )
  return JSON.stringify(cells)
}

/** The keys of a chunk, in the terms of `PendingTable`. */
export interface Bounds {
  readonly order: string
  readonly upTo: Row | undefined
  /** The key of its last row, unless the table ends with this chunk. */
  readonly last: Row | undefined
}

/** The rows of a range of keys. */
export class Chunk {
  readonly window: Window
  readonly bounds: Bounds
  /** The keys that a repair deletes. */
  absent: AbsentKeys | undefined
  readonly #key: readonly string[]
  readonly #rows: Map<string, Row>
  readonly #skipsUpdates: boolean

  constructor(
    config: CaptureConfig,
    window: Window,
    bounds: Bounds,
    key: readonly string[],
    rows: readonly Row[],
  ) {
    this.window = window
    this.bounds = bounds
    this.#key = key
    this.#rows = new Map(rows.map((row) => [identityOf(window.table, key, row), row]))
    this.#skipsUpdates =
      config['skipped.operations'].includes('u') || config['skip.messages.without.change']
  }

  get rows(): Iterable<Row> {
    return this.#rows.values()
  }

  /** Removes the row, because the event of the change is at least as new. */
  changed(change: RowChange): void {
    const { table, before, after } = change
    this.absent?.changed(change)
    if (idOf(table) !== idOf(this.window.table)) return
    const [from, to] = [before, after].map((row) => row && identityOf(table, this.#key, row))
    const isUpdate = before === null || from === to
    // An update without an event, or whose event lacks a large value, cannot replace the row.
    const mayLackValues = this.#skipsUpdates || after?.includes(undefined)
    if (isUpdate && mayLackValues) return this.#update(to ?? '', table, after ?? [])
    for (const identity of [from, to]) if (identity) this.#rows.delete(identity)
  }

  truncated(): void {
    this.#rows.clear()
  }

  #update(identity: string, table: Table, after: Row): void {
    const row = this.#rows.get(identity)
    if (!row) return
    const changed = new Map(table.columns.map(({ name }, index) => [name, after[index]]))
    const updated = this.window.table.columns.map(({ name }, index) =>
      changed.get(name) === undefined ? row[index] : changed.get(name),
    )
    this.#rows.set(identity, updated)
  }
}

/**
 * All rows of a table without a key, from a query that is still running. Equal rows cannot be told
 * apart, so it only takes changes until its first row is written.
 */
export class Scan {
  readonly window: Window
  readonly #names: readonly string[]
  readonly #batches: AsyncIterator<readonly Row[]>
  #next: IteratorResult<readonly Row[]> | undefined
  /** How many rows with these values the changes have added, and removed of the older ones. */
  readonly #added = new Map<string, number>()
  readonly #removed = new Map<string, number>()

  /** `names` are the columns that the rows have, and `first` is the first result of `batches`. */
  constructor(
    window: Window,
    names: readonly string[],
    batches: AsyncIterator<readonly Row[]>,
    first: IteratorResult<readonly Row[]>,
  ) {
    this.window = window
    this.#names = names
    this.#batches = batches
    this.#next = first
  }

  changed({ table, before, after }: RowChange): void {
    const [from, to] = [before, after].map((row) => row && identityOf(table, this.#names, row))
    if (from && !takeOne(this.#added, from)) addOne(this.#removed, from)
    if (to) addOne(this.#added, to)
  }

  truncated(): void {
    this.#next = { done: true, value: undefined }
  }

  /** Undefined at the end. */
  async nextRows(): Promise<readonly Row[] | undefined> {
    const next = this.#next ?? (await this.#batches.next())
    this.#next = undefined
    if (next.done) return undefined
    if (this.#removed.size === 0) return next.value
    const { table } = this.window
    return next.value.filter((row) => !takeOne(this.#removed, identityOf(table, this.#names, row)))
  }
}

function addOne(counts: Map<string, number>, identity: string): void {
  counts.set(identity, (counts.get(identity) ?? 0) + 1)
}

function takeOne(counts: Map<string, number>, identity: string): boolean {
  const count = counts.get(identity) ?? 0
  if (count > 1) counts.set(identity, count - 1)
  else counts.delete(identity)
  return count > 0
}
