// A topic with the change events of one table, and a sink that reads it as a worker would.
import { Schema, Struct } from '@samsa/connect'
import type { Properties, SinkRecord, Value } from '@samsa/connect'
import { currentSchema } from '@samsa/iceberg'
import { present } from '@samsa/stdx'
import { Lake, PLACE, recordAt } from './lake.ts'

export const OMITTED = '__debezium_unavailable_value'
export const WARN = { 'iceberg.tables.on-inexact-change': 'warn' }
export const UPSERTS = {
  'iceberg.tables.upsert-mode-enabled': 'true',
  'iceberg.tables.metadata-columns': '',
}
const SOURCE = Schema.struct({ connector: Schema.string(), table: Schema.string() })

type Row = Readonly<Record<string, Value>>

export class Capture implements Disposable {
  readonly lake = new Lake()
  readonly records: SinkRecord[] = []
  readonly #partitions: number
  #key: ReturnType<typeof Schema.struct> | null = null
  #row = Schema.struct({})
  #envelope = Schema.struct({})

  constructor(columns: Record<string, Schema>, key: readonly string[], partitions = 1) {
    this.#partitions = partitions
    this.alter(columns, key)
  }

  alter(columns: Record<string, Schema>, key: readonly string[]): this {
    const keyFields = key.map((name) => [name, columns[name]!] as const)
    this.#key = key.length === 0 ? null : Schema.struct(keyFields, { name: 'orders.Key' })
    this.#row = Schema.struct(columns, { name: 'orders.Value', optional: true })
    this.#envelope = Schema.struct(
      { before: this.#row, after: this.#row, source: SOURCE, op: Schema.string() },
      { name: 'orders.Envelope' },
    )
    return this
  }

  /** Each event is a millisecond newer than the one before. */
  send(op: string, row: Row = {}, partition = 0, table = 'orders'): this {
    const source = Struct.of(SOURCE, { connector: 'postgresql', table })
    const state = op === 't' ? {} : { [op === 'd' ? 'before' : 'after']: Struct.of(this.#row, row) }
    const keySchema = op === 't' ? null : this.#key
    const offset = this.records.filter((record) => record.partition === partition).length
    this.records.push({
      ...recordAt(offset, Struct.of(this.#envelope, { ...state, source, op }), this.#envelope),
      partition,
      originalPartition: partition,
      timestamp: this.records.length,
      keySchema,
      key:
        keySchema &&
        new Struct(
          keySchema,
          keySchema.fields.map(({ name }) => row[name] ?? null),
        ),
    })
    return this
  }

  /** Starts a task, gives it all `records` in batches, and ends it. Each batch is committed. */
  async sink(more: Properties = {}, records = this.records, batchSize = Infinity): Promise<void> {
    const next = new Map<number, number>()
    const task = this.lake.task({
      more: { ...UPSERTS, ...more },
      partitions: this.#partitions,
      seek: (offset, partition) => void next.set(partition, offset),
    })
    try {
      for (let round = 0; round <= 2 * records.length; round++) {
        const batch = records
          .filter(({ partition, offset }) => offset >= (next.get(partition) ?? 0))
          .slice(0, batchSize)
        for (const { partition, offset } of batch) next.set(partition, offset + 1)
        await task.put(batch)
        const isRead = records.every(({ partition, offset }) => offset < next.get(partition)!)
        if (batch.length === 0 && isRead) return
      }
      throw new Error('The task does not get to the end of the topic')
    } finally {
      await task.close([PLACE])
    }
  }

  /** Sorted, with the cells separated by spaces and null as `-`. */
  async rows(): Promise<string[]> {
    return (await this.lake.rows()).map((row) => row.map((cell) => cell ?? '-').join(' ')).sort()
  }

  /** The names of the columns. An identifier field has `*`, and another required one `!`. */
  async columns(): Promise<string> {
    const table = present(await this.lake.catalog.load('kafka.orders'), 'the table exists')
    const { fields, 'identifier-field-ids': ids } = currentSchema(table.metadata)
    return fields
      .map(({ id, name, required }) => name + (ids?.includes(id) ? '*' : required ? '!' : ''))
      .join(' ')
  }

  [Symbol.dispose](): void {
    this.lake[Symbol.dispose]()
  }
}
