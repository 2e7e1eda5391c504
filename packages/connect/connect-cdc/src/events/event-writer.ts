import { Struct } from '@samsa/connect'
import type { Header, SourcePosition, SourceRecord } from '@samsa/connect'
import type { CaptureContext, Product, RowChange } from '../capture/database.ts'
import type { CaptureConfig } from '../settings.ts'
import type { Row, Table } from '../table.ts'
import { RecordWriter } from './record-writer.ts'
import { toInstant } from './source.ts'
import type { Instant } from './source.ts'
import { TableFormats } from './table-format.ts'
import type { TableFormat } from './table-format.ts'

export const sourcePartition = (config: CaptureConfig): SourcePosition => ({
  server: config['topic.prefix'],
})

/** Turns the changes of tables into records. */
export class EventWriter extends RecordWriter {
  readonly formats: TableFormats
  readonly #config: CaptureConfig
  readonly #skipsKeyEvents: boolean
  #now: Instant | undefined

  constructor(
    product: Product,
    config: CaptureConfig,
    context: CaptureContext,
    offset: SourcePosition | undefined,
  ) {
    super(product.name, config, context, { partition: sourcePartition(config), offset })
    this.formats = new TableFormats(config, context, product.sourceSchema)
    this.#config = config
    this.#skipsKeyEvents = product.skipsKeyEvents
  }

  override take(sourceOffset: SourcePosition): SourceRecord[] {
    this.#now = undefined
    return super.take(sourceOffset)
  }

  /** A row of a snapshot. */
  read(table: Table, row: Row, source: Struct): void {
    this.#event(this.formats.of(table), 'r', undefined, row, source, this.headers)
  }

  change({ table, before, after, survivor, source }: RowChange): void {
    const format = this.formats.of(table)
    const op = before && !after ? 'd' : before === undefined ? 'c' : 'u'
    const skipped = this.#config['skipped.operations']
    if (skipped.includes(op)) return
    if (before && after) {
      if (format.changesKey(before, after)) {
        if (!this.#skipsKeyEvents || !skipped.includes('d'))
          this.#event(
            format,
            'd',
            before,
            undefined,
            source,
            this.#withKey('__debezium.newkey', format.keyOf(after)),
          )
        if (survivor) this.#event(format, 'c', undefined, survivor, source, this.headers)
        if (!this.#skipsKeyEvents || !skipped.includes('c'))
          this.#event(
            format,
            'c',
            undefined,
            after,
            source,
            this.#withKey('__debezium.oldkey', format.keyOf(before)),
          )
        return
      }
      if (
        this.#config['skip.messages.without.change'] &&
        format.valueIndexes.every((index) => before[index] === after[index])
      )
        return
    }
    this.#event(format, op, before ?? undefined, after, source, this.headers)
    if (survivor && before) this.#event(format, 'c', undefined, survivor, source, this.headers)
  }

  truncate(table: Table, source: Struct): void {
    this.#event(this.formats.of(table), 't', undefined, undefined, source, this.headers)
  }

  /** All schema changes go to one partition, which keeps their order. */
  schemaChange(key: Struct, value: Struct): void {
    this.add(this.#config['topic.prefix'], key, value, this.headers, 0)
  }

  message(key: Struct, valueOf: (transaction: Struct | null) => Struct): void {
    this.add(
      `${this.#config['topic.prefix']}.message`,
      key,
      valueOf(this.transaction?.next('message') ?? null),
    )
  }

  #withKey(name: string, key: Struct | null): Header[] {
    return [{ key: name, schema: key?.schema ?? null, value: key }, ...this.headers]
  }

  #event(
    format: TableFormat,
    op: string,
    before: Row | undefined,
    after: Row | undefined,
    source: Struct,
    headers: readonly Header[],
  ): void {
    const transaction = op === 'r' ? null : (this.transaction?.next(format.id) ?? null)
    if (this.replaying) return
    const { ms, us, ns } = (this.#now ??= toInstant(this.clock.nowMs() * 1000))
    const row = after ?? before
    const key = row ? format.keyOf(row) : null
    const values = [
      before ? format.valueOf(before) : null,
      after ? format.valueOf(after) : null,
      source,
      transaction,
      op,
      ms,
      us,
      ns,
    ]
    this.add(format.topic, key, new Struct(format.envelope, values), headers)
    if (op === 'd' && this.#config['tombstones.on.delete'])
      this.add(format.topic, key, null, headers)
  }
}
