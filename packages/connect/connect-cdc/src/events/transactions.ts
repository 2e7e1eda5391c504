// The records and blocks of `provide.transaction.metadata`.
import { Schema, Struct } from '@samsa/connect'
import { inJavaOrder, javaHashCode } from '@samsa/stdx'
import { named } from '../types/scalars.ts'
import { optionalInt64 } from './source.ts'

export const transactionBlockSchema = Schema.struct(
  { id: Schema.string(), total_order: Schema.int64(), data_collection_order: Schema.int64() },
  { name: 'event.block', version: 1, optional: true },
)

const keySchema = Schema.struct(
  { id: Schema.string() },
  named('connector.common.TransactionMetadataKey'),
)

const countSchema = Schema.struct(
  { data_collection: Schema.string(), event_count: Schema.int64() },
  { name: 'event.collection', version: 1, optional: true },
)

const valueSchema = Schema.struct(
  {
    status: Schema.string(),
    id: Schema.string(),
    event_count: optionalInt64,
    data_collections: Schema.array(countSchema, { optional: true }),
    ts_ms: Schema.int64(),
  },
  named('connector.common.TransactionMetadataValue'),
)

/** Counts the events of one transaction. */
export class TransactionMetadata {
  readonly key: Struct
  readonly id: string
  readonly #timeMs: number
  readonly #counts: Map<string, number>
  #total: number

  /** With `counts`, it continues a transaction that an earlier run has begun. */
  constructor(id: string, timeMs: number, counts: readonly [string, number][] = []) {
    this.#counts = new Map(counts)
    this.#total = counts.reduce((sum, [, count]) => sum + count, 0)
    this.key = new Struct(keySchema, [id])
    this.id = id
    this.#timeMs = timeMs
  }

  /** The arguments of the constructor that continue it. */
  toJSON(): ConstructorParameters<typeof TransactionMetadata> {
    return [this.id, this.#timeMs, [...this.#counts]]
  }

  begin(): Struct {
    return new Struct(valueSchema, ['BEGIN', this.id, null, null, this.#timeMs])
  }

  /** The `transaction` block of the next event. */
  next(tableId: string): Struct {
    const count = (this.#counts.get(tableId) ?? 0) + 1
    this.#counts.set(tableId, count)
    return new Struct(transactionBlockSchema, [this.id, ++this.#total, count])
  }

  end(): Struct {
    const counts = inJavaOrder(this.#counts, ([id]) => javaHashCode(id)).map(
      (entry) => new Struct(countSchema, entry),
    )
    return new Struct(valueSchema, ['END', this.id, this.#total, counts, this.#timeMs])
  }
}
