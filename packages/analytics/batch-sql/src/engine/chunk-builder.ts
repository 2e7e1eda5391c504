import type { ColumnType } from '../values/column-type.ts'
import { DirectReader } from './direct-reader.ts'
import type { PartDecoder } from './part-decoder.ts'
import { EncodedBatch } from './record-cursor.ts'
import type { Batch, TopicRecord } from './record-cursor.ts'
import { CHUNK_ROWS } from './scan-function.ts'
import type { Chunk } from './scan-function.ts'
import type { TopicColumn } from './topic-columns.ts'
import { createCells } from './vectors.ts'
import type { Cells } from './vectors.ts'

/** A column has become wider, and the statement must run again. */
export class Widened extends Error {}

/** By column: its type, and a cell for each record. */
export type Converted = readonly { readonly type: ColumnType; readonly cells: readonly unknown[] }[]

/** A chunk ends early after this many bytes of keys and values. */
const CHUNK_BYTES = 8 * 2 ** 20

/**
 * Collects the chunks of one scan. A row is read directly from its bytes if possible. The other
 * rows are kept as records, and decoded when the chunk is finished.
 */
export class ChunkBuilder {
  rows = 0
  readonly #types: readonly ColumnType[]
  readonly #cells: readonly Cells[]
  readonly #direct: DirectReader
  #records: TopicRecord[] = []
  #recordRows: number[] = []
  #bytes = 0
  /** DuckDB can end a LIMIT after any chunk, so the first ones are small. */
  #maxRows = 64

  constructor(columns: readonly TopicColumn[], values: PartDecoder) {
    this.#types = columns.map(({ type }) => type)
    this.#cells = this.#types.map((type) => createCells(type, CHUNK_ROWS))
    this.#direct = new DirectReader(columns, this.#cells, values)
  }

  get isFull(): boolean {
    return this.rows >= this.#maxRows || this.#bytes >= CHUNK_BYTES
  }

  /** Returns false if the batch's current record must be decoded. */
  addDirectly(batch: Batch): boolean {
    if (!(batch instanceof EncodedBatch) || !this.#direct.read(batch, this.rows)) return false
    this.#bytes += Math.max(batch.cursor.valueLength, 0) + Math.max(batch.cursor.keyLength, 0)
    this.rows++
    return true
  }

  addForDecoding(record: TopicRecord): void {
    this.#bytes += (record.value?.length ?? 0) + (record.key?.length ?? 0)
    this.#records.push(record)
    this.#recordRows.push(this.rows++)
  }

  /** Returns the chunk, and starts the next one. */
  finish(convert: (records: readonly TopicRecord[]) => Converted): Chunk {
    for (const [index, { type, cells }] of convert(this.#records).entries()) {
      // Another scan of the topic has widened it.
      if (type !== this.#types[index]) throw new Widened()
      const column = this.#cells[index]!
      for (let at = 0; at < cells.length; at++) column.set(this.#recordRows[at]!, cells[at])
    }
    const chunk = { rows: this.rows, columns: this.#cells }
    this.#records = []
    this.#recordRows = []
    this.rows = this.#bytes = 0
    this.#maxRows = Math.min(2 * this.#maxRows, CHUNK_ROWS)
    return chunk
  }
}
