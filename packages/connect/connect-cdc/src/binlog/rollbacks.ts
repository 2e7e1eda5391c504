// A server normally cuts what is rolled back out of a transaction before it logs it. After a write
// to a table without transactions, or to a temporary one, it logs the rows and then the ROLLBACK or
// ROLLBACK TO. Nothing announces that.
import { readAgain } from './event-stream.ts'
import type { Batches, BinlogFiles } from './event-stream.ts'
import { EventType } from './format/codes.ts'
import { bytesOf, movedTo } from './format/events.ts'
import type { BinlogEvent, Place } from './format/events.ts'
import { isAboutRows, isRowEvent } from './format/rows.ts'

/** How much of a transaction is held back, and how much is read again at a time. */
const WINDOW_BYTES = 1 << 20
/** A request for the binlog has 32 bits for it. */
const MAX_POSITION = 2 ** 32 - 1

/** The name in SAVEPOINT or ROLLBACK TO. Quotes, case and accents do not count. */
function savepointOf(
  { query }: BinlogEvent,
  control: 'SAVEPOINT' | 'ROLLBACK TO',
): string | undefined {
  if (query?.control !== control) return undefined
  const name = query.sql.slice(control.length + 1).normalize('NFD')
  const [, quote, quoted] = /^([`"])(.*)\1$/s.exec(name) ?? []
  const bare = quote && quoted ? quoted.replaceAll(quote + quote, quote) : name
  return bare.replaceAll(/[\u0300-\u036f]/g, '').toLowerCase()
}

const isPart = ({ type, query }: BinlogEvent): boolean => query !== undefined || isAboutRows(type)

/** A transaction from its first row or savepoint on. Indexes count its events from there. */
class Transaction {
  /** Undefined while events pass at once: from the first full window to the next savepoint. */
  #held: BinlogEvent[] | undefined = []
  #heldBytes = 0
  #count = 0
  /** The events before this index have passed, or were rolled back. */
  #passed = 0
  readonly #windows: (Place & { readonly index: number })[] = []
  #windowBytes = Infinity

  add(event: BinlogEvent, output: BinlogEvent[]): void {
    this.#note(event)
    if (event.query?.control === 'SAVEPOINT') this.#held ??= []
    if (!this.#held) {
      output.push(event)
      this.#passed = this.#count
      return
    }
    this.#held.push(event)
    if ((this.#heldBytes += bytesOf(event)) > WINDOW_BYTES) this.release(output)
  }

  release(output: BinlogEvent[]): void {
    for (const event of this.#held ?? []) output.push(event)
    this.#held = undefined
    this.#heldBytes = 0
    this.#passed = this.#count
  }

  /** Drops the held rows that are rolled back. Returns the inverse of those that have passed. */
  rollBack(rollback: BinlogEvent, files: BinlogFiles): Batches | undefined {
    this.#note(rollback)
    const name = savepointOf(rollback, 'ROLLBACK TO')
    const held = this.#held ?? []
    const at =
      name === undefined
        ? -1
        : held.findLastIndex((kept) => savepointOf(kept, 'SAVEPOINT') === name)
    this.#held = held
    for (const event of held.splice(at + 1)) {
      // A statement that is logged as such is not known to be undone.
      if (event.query && !event.query.control) held.push(event)
      else this.#heldBytes -= bytesOf(event)
    }
    if (at >= 0 || this.#passed === 0) return undefined
    const end = this.#passed
    this.#passed = this.#count
    return this.#undo(rollback, end, files)
  }

  #note(event: BinlogEvent): void {
    const { file, pos, part } = event
    if (this.#windowBytes > WINDOW_BYTES && (pos <= MAX_POSITION || this.#count === 0)) {
      this.#windows.push({ file, pos, part, index: this.#count })
      this.#windowBytes = 0
    }
    this.#windowBytes += bytesOf(event)
    this.#count++
  }

  /** Walks backwards from the index `end` to the savepoint, or to the start. */
  async *#undo(rollback: BinlogEvent, end: number, files: BinlogFiles): Batches {
    const target = savepointOf(rollback, 'ROLLBACK TO')
    /** The events back to this savepoint were undone by an earlier rollback. */
    let skipsTo: string | undefined
    for (const window of this.#windows.filter(({ index }) => index < end).reverse()) {
      const inverse: BinlogEvent[] = []
      for (const event of (await readWindow(files, window, end - window.index)).reverse()) {
        const savepoint = savepointOf(event, 'SAVEPOINT')
        if (skipsTo === undefined) {
          if (isRowEvent(event.type)) inverse.push({ ...movedTo(event, rollback), isUndone: true })
          skipsTo = savepointOf(event, 'ROLLBACK TO')
          if (target !== undefined && target === (savepoint ?? skipsTo)) return yield inverse
        } else if (savepoint === skipsTo) skipsTo = undefined
      }
      yield inverse
      end = window.index
    }
  }
}

async function readWindow(files: BinlogFiles, from: Place, count: number): Promise<BinlogEvent[]> {
  const events: BinlogEvent[] = []
  for await (const batch of readAgain(files, from)) {
    for (const event of batch) if (isPart(event)) events.push(event)
    if (events.length >= count) break
  }
  return events.slice(0, count)
}

/**
 * Omits the rows that are rolled back. For that it holds back the first megabyte of a transaction,
 * and that after a savepoint. Rows that have passed by then are read again, and come a second time
 * in reverse order and marked as undone.
 */
export async function* withoutRollbacks(
  batches: Batches,
  files: BinlogFiles,
): AsyncGenerator<BinlogEvent[], void> {
  let open: Transaction | undefined
  for await (const batch of batches) {
    let output: BinlogEvent[] = []
    for (const event of batch) {
      const { type, query } = event
      const control = query?.control
      if (isAboutRows(type) || control === 'SAVEPOINT')
        (open ??= new Transaction()).add(event, output)
      else if (open && query && !control) open.add(event, output)
      else {
        const inverse = control?.startsWith('ROLLBACK') && open?.rollBack(event, files)
        if (inverse) {
          yield output
          output = []
          yield* inverse
        }
        if (control === 'ROLLBACK TO') continue
        if (control || type === EventType.xid || type === EventType.xaPrepare) {
          open?.release(output)
          open = undefined
        }
        output.push(event)
      }
    }
    yield output
  }
}
