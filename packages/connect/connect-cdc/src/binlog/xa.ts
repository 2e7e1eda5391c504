// The binlog has the rows of an XA transaction where it is prepared. Its commit or rollback is a
// transaction of its own, which can come days later.
import { readAgain } from './event-stream.ts'
import type { Batches, BinlogFiles } from './event-stream.ts'
import { EventType } from './format/codes.ts'
import { Cursor } from './format/cursor.ts'
import { bytesOf, HEADER_BYTES, movedTo } from './format/events.ts'
import type { BinlogEvent, Place, Query } from './format/events.ts'
import { isGtidEvent, startsXa } from './format/gtids.ts'
import { isAboutRows } from './format/rows.ts'

/** For all transactions together. What does not fit is read again at its commit. */
const MAX_KEPT_BYTES = 4 << 20

interface Prepared {
  /** That of its first event, if it has one. */
  place: Place | undefined
  /** Undefined unless all of them are kept. */
  events: BinlogEvent[] | undefined
  bytes: number
}

/** Servers write it as `X'61',X'',1` in all statements. */
const xidOf = ({ sql }: Query): string => sql.slice(sql.indexOf("X'"))

/** MySQL logs XA COMMIT … ONE PHASE as a prepare event with a flag. */
const isOnePhase = ({ body }: BinlogEvent): boolean => body.bytes[HEADER_BYTES] === 1

/** Follows a binlog, and knows the transactions that are prepared. */
class Ledger {
  readonly prepared = new Map<string, Prepared>()
  #freeBytes: number
  /** From XA START to the prepare event. */
  #open: Prepared | undefined
  #xid = ''

  constructor(maxBytes: number) {
    this.#freeBytes = maxBytes
  }

  /** Returns `withheld` for a part of a transaction, and the transaction for its commit. */
  accept(event: BinlogEvent): 'passes' | 'withheld' | Prepared | { readonly xid: string } {
    const { type, query } = event
    if (isGtidEvent(type)) {
      this.#release(this.#open)
      this.#open = startsXa(event) ? { place: undefined, events: [], bytes: 0 } : undefined
    } else if (query?.control === 'XA START')
      this.#open = { place: undefined, events: [], bytes: 0 }
    if (this.#open) return this.#acceptPart(event, this.#open)
    if (query?.control !== 'XA COMMIT' && query?.control !== 'XA ROLLBACK') return 'passes'
    const xid = xidOf(query)
    const transaction = this.prepared.get(xid)
    this.prepared.delete(xid)
    this.#release(transaction)
    return query.control === 'XA COMMIT' ? (transaction ?? { xid }) : 'passes'
  }

  #acceptPart(event: BinlogEvent, open: Prepared): 'passes' | 'withheld' | Prepared {
    const { type, query } = event
    const isRollback = query?.control === 'ROLLBACK' || query?.control === 'XA ROLLBACK'
    if (type === EventType.xaPrepare && !isOnePhase(event)) this.prepared.set(this.#xid, open)
    else if (type === EventType.xaPrepare || isRollback) this.#release(open)
    else if (query?.control === 'XA END') {
      this.#xid = xidOf(query)
      return 'withheld'
    } else return query || isAboutRows(type) ? this.#keep(event, open) : 'passes'
    this.#open = undefined
    return !isRollback && isOnePhase(event) ? open : 'passes'
  }

  #keep(event: BinlogEvent, open: Prepared): 'withheld' {
    const { file, pos, part, body } = event
    open.place ??= { file, pos, part }
    if (open.events && bytesOf(event) <= this.#freeBytes) {
      // A copy does not keep the chunk of the connection in memory.
      open.events.push({ ...event, body: new Cursor(Buffer.from(body.bytes), body.at) })
      open.bytes += bytesOf(event)
      this.#freeBytes -= bytesOf(event)
    } else {
      this.#release(open)
      Object.assign(open, { events: undefined, bytes: 0 })
    }
    return 'withheld'
  }

  #release(transaction: Prepared | undefined): void {
    this.#freeBytes += transaction?.bytes ?? 0
  }
}

/**
 * Moves the rows of XA transactions to their commits. The offset knows nothing of them: one that was
 * prepared before the stream began is searched in the binlog files. That also finds one from before
 * the first snapshot, or from before a failover.
 */
export class XaTransactions {
  readonly #files: BinlogFiles
  readonly #ledger = new Ledger(MAX_KEPT_BYTES)

  constructor(files: BinlogFiles) {
    this.#files = files
  }

  async *committed(batches: Batches): Batches {
    for await (const batch of batches) {
      let passed: BinlogEvent[] = []
      for (const event of batch) {
        const outcome = this.#ledger.accept(event)
        if (outcome === 'withheld') continue
        if (outcome !== 'passes') {
          const transaction = 'xid' in outcome ? yield* this.#search(outcome.xid, event) : outcome
          if (!transaction) passed.push({ ...event, type: EventType.lostXa, query: undefined })
          else if (transaction.events)
            for (const kept of transaction.events) passed.push(movedTo(kept, event))
          else if (transaction.place) {
            yield passed
            passed = []
            yield* this.#readAgain(transaction.place, event)
          }
        }
        passed.push(event)
      }
      yield passed
    }
  }

  async *#readAgain(place: Place, commit: BinlogEvent): Batches {
    for await (const batch of readAgain(this.#files, place)) {
      const end = batch.findIndex(({ query }) => query?.control === 'XA END')
      yield batch
        .slice(0, end < 0 ? undefined : end)
        .filter(({ type, query }) => query || isAboutRows(type))
        .map((event) => movedTo(event, commit))
      if (end >= 0) return
    }
  }

  /** Reads the files from that of the commit backwards. */
  async *#search(xid: string, commit: Place): AsyncGenerator<never[], Prepared | undefined> {
    const names = await this.#files.names()
    for (const file of names.slice(0, names.indexOf(commit.file) + 1).reverse()) {
      const prepared = yield* this.#preparedIn(file, file === commit.file ? commit.pos : Infinity)
      const found = prepared.get(xid)
      // After a restart, the others that were prepared at that time commit soon too.
      for (const [other, transaction] of prepared)
        if (other !== xid && !this.#ledger.prepared.has(other))
          this.#ledger.prepared.set(other, transaction)
      if (found) return found
    }
    return undefined
  }

  /** The transactions of a file that are still prepared at `end`. */
  async *#preparedIn(file: string, end: number): AsyncGenerator<never[], Map<string, Prepared>> {
    const ledger = new Ledger(0)
    for await (const batch of this.#files.read({ file, pos: 4 })) {
      for (const event of batch) {
        const isOver = event.file === file ? event.pos >= end : event.file !== ''
        if (isOver) return ledger.prepared
        ledger.accept(event)
      }
      yield []
    }
    return ledger.prepared
  }
}
