import type { BoundedRecord } from '@samsa/protocol'

type TableRecord = Pick<BoundedRecord, 'key' | 'value' | 'timestamp' | 'headers'>

/** What an entry needs besides its bytes, roughly. */
const OVERHEAD_BYTES = 300

/** Strings, unlike views, do not keep the batch of a record in memory. */
const toText = (bytes: Buffer | null): string | null => bytes && bytes.toString('latin1')
const toBytes = (text: string | null): Buffer | null =>
  text === null ? null : Buffer.from(text, 'latin1')

interface WantedRow {
  readonly value: string
  readonly timestamp: number
  readonly headers: readonly (readonly [key: string, value: string | null])[]
  readonly bytes: number
  isThere: boolean
}

/** The records that give one partition of a table's topic the rows of another, and no others. */
export class Corrections implements Iterable<TableRecord> {
  /** The memory in use, roughly. */
  bytes = 0
  /** In the order of their last change. */
  readonly #wanted = new Map<string, WantedRow>()
  /** The timestamps of the rows to delete. */
  readonly #unwanted = new Map<string, number>()

  get keyCount(): number {
    return this.#wanted.size + this.#unwanted.size
  }

  /** Takes the next record of the partition with the right rows. Call it for all before `find`. */
  want(record: TableRecord): void {
    const key = toText(record.key)
    const value = toText(record.value)
    if (key === null) return
    this.bytes -= this.#wanted.get(key)?.bytes ?? 0
    this.#wanted.delete(key)
    if (value === null) return
    const headers = record.headers.map((header) => [header.key, toText(header.value)] as const)
    const bytes = OVERHEAD_BYTES + key.length + value.length + headers.join().length
    this.#wanted.set(key, { value, timestamp: record.timestamp, headers, bytes, isThere: false })
    this.bytes += bytes
  }

  /** Takes the next record of the partition to correct. */
  find(record: TableRecord): void {
    const key = toText(record.key)
    if (key === null) return
    const wanted = this.#wanted.get(key)
    const earlierCount = this.#unwanted.size
    if (wanted !== undefined) wanted.isThere = wanted.value === toText(record.value)
    else if (record.value === null) this.#unwanted.delete(key)
    else this.#unwanted.set(key, record.timestamp)
    this.bytes += (this.#unwanted.size - earlierCount) * (OVERHEAD_BYTES + key.length)
  }

  /** Tombstones come first, since readers may take other bytes for the same key. */
  *[Symbol.iterator](): Generator<TableRecord> {
    for (const [key, timestamp] of this.#unwanted)
      yield { key: toBytes(key), value: null, timestamp, headers: [] }
    for (const [key, row] of this.#wanted) {
      if (row.isThere) continue
      const headers = row.headers.map(([name, value]) => ({ key: name, value: toBytes(value) }))
      yield { key: toBytes(key), value: toBytes(row.value), timestamp: row.timestamp, headers }
    }
  }
}
