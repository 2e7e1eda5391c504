import { ConnectError } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { findMark } from '@samsa/iceberg'
import type { Table } from '@samsa/iceberg'
import { partitionKey } from '@samsa/stdx'

/** By `TOPIC-PARTITION`: the offset of the next record, and the highest timestamp before it. */
type Stored = Record<string, readonly [offset: number, timestampMs: number] | undefined>

interface Position {
  /** The table's offset, on which the waiting rows build. */
  base: number
  next: number
  timestampMs: number
}

const MARK_PREFIX = 'samsa.offsets.'

export const offsetsMark = (connectorName: string): string => MARK_PREFIX + connectorName

export const originOf = (record: SinkRecord): string =>
  partitionKey(record.originalTopic, record.originalPartition)

/**
 * How far one table has the partitions of a task. Each snapshot of the connector holds the offsets
 * of all its tasks.
 */
export class Positions {
  readonly #mark: string
  readonly #own = new Map<string, Position>()

  constructor(connectorName: string) {
    this.#mark = offsetsMark(connectorName)
  }

  has(origin: string): boolean {
    return this.#own.has(origin)
  }

  open(origins: Iterable<string>, table: Table | undefined): void {
    const stored = this.#storedIn(table)
    for (const origin of origins) {
      const [offset, timestampMs] = stored[origin] ?? [0, -1]
      this.#own.set(origin, { base: offset, next: offset, timestampMs })
    }
  }

  close(origin: string): void {
    this.#own.delete(origin)
  }

  /**
   * Whether the table lacks this record. Throws a ConnectError if another record had its offset.
   */
  isNew(record: SinkRecord): boolean {
    const origin = originOf(record)
    const position = this.#own.get(origin)
    if (position === undefined || record.offset >= position.next) return true
    if ((record.timestamp ?? -1) <= position.timestampMs) return false
    throw new ConnectError(
      `The table has ${origin} up to offset ${position.next}, but the record at offset ${record.offset} is newer than all of those. ` +
        'If the topic was created again, export it with a connector of another name.',
    )
  }

  pass(record: SinkRecord): void {
    const position = this.#own.get(originOf(record))
    if (position === undefined) return
    position.next = record.offset + 1
    position.timestampMs = Math.max(position.timestampMs, record.timestamp ?? -1)
  }

  /**
   * The marks for a snapshot after `table`. Undefined if the table has passed the offsets on which
   * the waiting rows build. Throws a ConnectError if it is behind them: new marks would hide the
   * records that it has lost.
   */
  marksAfter(table: Table): Record<string, string> | undefined {
    const stored = this.#storedIn(table)
    for (const [origin, { base, next, timestampMs }] of this.#own) {
      if (next === base) continue
      const [offset] = stored[origin] ?? [0]
      if (offset > base) return undefined
      if (offset < base)
        throw new ConnectError(
          `The table ${table.name} had ${origin} up to offset ${base}, and now only up to ${offset}. If it was rolled back, ` +
            'reset the offsets of the connector to export these records again, or restart the task to continue without them.',
        )
      stored[origin] = [next, timestampMs]
    }
    return { [this.#mark]: JSON.stringify(stored) }
  }

  /** Whether another task has written later records of this partition to the table. */
  isOvertaken(table: Table, record: SinkRecord): boolean {
    const origin = originOf(record)
    return (this.#storedIn(table)[origin]?.[0] ?? 0) > (this.#own.get(origin)?.base ?? 0)
  }

  /** Whether the table also gets records of other partitions than this one, or other connectors. */
  isShared(table: Table | undefined, record: SinkRecord): boolean {
    const origins = [...Object.keys(this.#storedIn(table)), ...this.#own.keys()]
    const properties = Object.keys(table?.metadata.properties ?? {})
    return (
      origins.some((origin) => origin !== originOf(record)) ||
      properties.some((key) => key.startsWith(MARK_PREFIX) && key !== this.#mark)
    )
  }

  committed(): void {
    for (const position of this.#own.values()) position.base = position.next
  }

  #storedIn(table: Table | undefined): Stored {
    return JSON.parse((table && findMark(table.metadata, this.#mark)) ?? '{}')
  }
}
