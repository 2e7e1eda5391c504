// Collects cells in the layout of DuckDB's vectors, so that a column takes a few native calls. The
// bindings' own classes would make an object of each value.
import duckdb from '@duckdb/node-bindings'
import { assert } from '@samsa/stdx'
import type { ColumnType, Scalar } from '../values/column-type.ts'

type Store = (view: DataView, at: number, cell: never) => void
type Layout = readonly [width: number, store: Store]

const INT16: Layout = [2, (view, at, cell: bigint) => view.setInt16(at, Number(cell), true)]
const INT32: Layout = [
  4,
  (view, at, cell: number | bigint) => view.setInt32(at, Number(cell), true),
]
const INT64: Layout = [
  8,
  (view, at, cell: number | bigint) =>
    typeof cell === 'bigint' ? view.setBigInt64(at, cell, true) : storeLong(view, at, cell),
]
const INT128: Layout = [
  16,
  (view, at, cell: bigint) => {
    view.setBigInt64(at, cell, true)
    view.setBigInt64(at + 8, cell >> 64n, true)
  },
]

function storeLong(view: DataView, at: number, value: number): void {
  view.setInt32(at, value, true)
  view.setInt32(at + 4, Math.floor(value / 2 ** 32), true)
}

const LAYOUTS: Readonly<Partial<Record<Scalar, Layout>>> = {
  boolean: [1, (view, at, cell: boolean) => view.setUint8(at, Number(cell))],
  int: INT32,
  date: INT32,
  long: INT64,
  time: INT64,
  timestamp: INT64,
  timestamptz: INT64,
  timestamp_ns: INT64,
  uuid: INT128,
  float: [4, (view, at, cell: number) => view.setFloat32(at, cell, true)],
  double: [8, (view, at, cell: number) => view.setFloat64(at, cell, true)],
}

/** The cells of one column in a chunk. A row can be set again. */
export abstract class Cells {
  /** By row: 1 for NULL. */
  protected readonly nulls: Uint8Array

  constructor(maxRows: number) {
    this.nulls = new Uint8Array(maxRows)
  }

  /** `cell` is what the `cellConverter` of the column's type returns. */
  set(row: number, cell: unknown): void {
    this.nulls[row] = Number(cell === null)
    if (cell !== null) this.store(row, cell)
  }

  /** Writes the first rows, which must all be set. The next chunk can then be collected. */
  moveTo(vector: duckdb.Vector, rows: number): void {
    if (rows === 0) return
    this.#writeValidity(vector, rows)
    this.write(vector, rows)
  }

  protected abstract store(row: number, cell: unknown): void
  protected abstract write(vector: duckdb.Vector, rows: number): void

  /** A clear bit marks NULL. */
  #writeValidity(vector: duckdb.Vector, rows: number): void {
    let bits: Uint8Array<ArrayBuffer> | undefined
    for (let row = 0; row < rows; row++) {
      if (this.nulls[row] === 0) continue
      bits ??= new Uint8Array(8 * Math.ceil(rows / 64)).fill(0xff)
      bits[row >> 3]! &= ~(1 << (row & 7))
    }
    if (bits === undefined) return
    duckdb.vector_ensure_validity_writable(vector)
    duckdb.copy_data_to_vector_validity(vector, 0, bits.buffer, 0, bits.length)
  }
}

export function createCells(type: ColumnType, maxRows: number): Cells {
  if (typeof type === 'string') {
    const layout = LAYOUTS[type]
    return layout === undefined ? new StringCells(maxRows) : new FixedCells(maxRows, layout)
  }
  if (type.kind === 'decimal') return new FixedCells(maxRows, decimalLayout(type.precision))
  if (type.kind === 'list') return new ListCells(maxRows, type.items)
  if (type.kind === 'map') {
    const fields = new Map<string, ColumnType>().set('key', 'string').set('value', type.values)
    return new ListCells(maxRows, { kind: 'struct', fields })
  }
  return type.fields.size === 0
    ? new StringCells(maxRows)
    : new StructCells(maxRows, [...type.fields.values()])
}

function decimalLayout(precision: number): Layout {
  if (precision <= 9) return precision <= 4 ? INT16 : INT32
  return precision <= 18 ? INT64 : INT128
}

export class FixedCells extends Cells {
  readonly #view: DataView<ArrayBuffer>
  readonly #width: number
  readonly #store: Store

  constructor(maxRows: number, [width, store]: Layout) {
    super(maxRows)
    this.#view = new DataView(new ArrayBuffer(width * maxRows))
    this.#width = width
    this.#store = store
  }

  /** Like `set` for a safe integer in a column of 64 bits, and small enough for V8 to inline. */
  setLong(row: number, value: number): void {
    this.nulls[row] = 0
    storeLong(this.#view, 8 * row, value)
  }

  /** The same for a column of doubles. */
  setDouble(row: number, value: number): void {
    this.nulls[row] = 0
    this.#view.setFloat64(8 * row, value, true)
  }

  protected store(row: number, cell: unknown): void {
    this.#store(this.#view, row * this.#width, cell as never)
  }

  protected write(vector: duckdb.Vector, rows: number): void {
    duckdb.copy_data_to_vector(vector, 0, this.#view.buffer, 0, rows * this.#width)
  }
}

const SLOT_BYTES = 16
const INLINE_BYTES = 12
const PREFIX_AT = 4
const POINTER_AT = 8
/** Up to this length, a loop is quicker than a native call. */
const LOOP_BYTES = 48

/**
 * A slot (`duckdb_string_t`) has the length, and then a short string itself, or the first four bytes
 * of a longer one and a pointer to it.
 */
export class StringCells extends Cells {
  readonly #slots: Uint8Array<ArrayBuffer>
  readonly #view: DataView
  /** The longer strings. Until they are written, their pointers are positions in here. */
  #heap = Buffer.alloc(0)
  #heapBytes = 0

  constructor(maxRows: number) {
    super(maxRows)
    this.#slots = new Uint8Array(SLOT_BYTES * maxRows)
    this.#view = new DataView(this.#slots.buffer)
  }

  /** The bytes must be UTF-8, unless the column is a BLOB. */
  setBytes(row: number, bytes: Uint8Array, start: number, end: number): void {
    const length = end - start
    this.nulls[row] = 0
    this.#setSlot(row, bytes, start, length)
    if (length <= INLINE_BYTES) return
    const heap = this.#reserve(length)
    const to = this.#heapBytes
    if (length > LOOP_BYTES) heap.set(bytes.subarray(start, end), to)
    else for (let index = 0; index < length; index++) heap[to + index] = bytes[start + index]!
    this.#heapBytes += length
  }

  protected store(row: number, cell: string | Uint8Array): void {
    if (typeof cell !== 'string') return this.setBytes(row, cell, 0, cell.length)
    const length = this.#encode(cell)
    this.#setSlot(row, this.#heap, this.#heapBytes, length)
    if (length > INLINE_BYTES) this.#heapBytes += length
  }

  protected write(vector: duckdb.Vector, rows: number): void {
    const view = this.#view
    const address = this.#heapBytes === 0 ? 0n : this.#copyHeap(vector)
    // An address need not be a safe integer.
    const [low, high] = [Number(address & 0xffff_ffffn), Number(address >> 32n)]
    for (let row = 0, at = 0; row < rows; row++, at += SLOT_BYTES) {
      if (this.nulls[row] === 1) this.#clearSlot(at, 0)
      if (view.getUint32(at, true) <= INLINE_BYTES) continue
      const sum = low + view.getUint32(at + POINTER_AT, true)
      view.setUint32(at + POINTER_AT, sum, true)
      view.setUint32(at + POINTER_AT + 4, high + Number(sum >= 2 ** 32), true)
    }
    duckdb.copy_data_to_vector(vector, 0, this.#slots.buffer, 0, rows * SLOT_BYTES)
    this.#heapBytes = 0
  }

  /** Hands the heap over as one string, which lives as long as the vector. Returns its address. */
  #copyHeap(vector: duckdb.Vector): bigint {
    duckdb.copy_data_to_vector(vector, 0, new ArrayBuffer(SLOT_BYTES), 0, SLOT_BYTES)
    duckdb.vector_assign_string_element_len(vector, 0, this.#heap.subarray(0, this.#heapBytes))
    const slot = Buffer.from(duckdb.vector_get_data(vector, SLOT_BYTES))
    assert(slot.readUInt32LE() === this.#heapBytes, 'DuckDB has taken the strings')
    return slot.readBigUInt64LE(POINTER_AT)
  }

  /** Writes after the end of the heap. Returns the length in bytes. */
  #encode(text: string): number {
    if (text.length <= LOOP_BYTES) {
      const heap = this.#reserve(text.length)
      let index = 0
      for (; index < text.length && text.charCodeAt(index) < 0x80; index++)
        heap[this.#heapBytes + index] = text.charCodeAt(index)
      if (index === text.length) return index
    }
    return this.#reserve(Buffer.byteLength(text)).write(text, this.#heapBytes)
  }

  /** A longer string must then be added to the heap. */
  #setSlot(row: number, bytes: Uint8Array, start: number, length: number): void {
    const slots = this.#slots
    const at = row * SLOT_BYTES
    this.#clearSlot(at, length)
    const count = length <= INLINE_BYTES ? length : POINTER_AT - PREFIX_AT
    for (let index = 0; index < count; index++)
      slots[at + PREFIX_AT + index] = bytes[start + index]!
    if (length > INLINE_BYTES) this.#view.setUint32(at + POINTER_AT, this.#heapBytes, true)
  }

  /** DuckDB compares whole slots, so the unused bytes must be 0. */
  #clearSlot(at: number, length: number): void {
    this.#view.setUint32(at, length, true)
    this.#view.setUint32(at + PREFIX_AT, 0)
    this.#view.setFloat64(at + POINTER_AT, 0)
  }

  #reserve(length: number): Buffer {
    const needed = this.#heapBytes + length
    if (needed > this.#heap.length) {
      const larger = Buffer.allocUnsafe(Math.max(needed, 2 * this.#heap.length, 1024))
      this.#heap.copy(larger, 0, 0, this.#heapBytes)
      this.#heap = larger
    }
    return this.#heap
  }
}

class StructCells extends Cells {
  readonly #fields: readonly Cells[]

  constructor(maxRows: number, types: readonly ColumnType[]) {
    super(maxRows)
    this.#fields = types.map((type) => createCells(type, maxRows))
  }

  protected store(row: number, cell: readonly unknown[]): void {
    for (let index = 0; index < cell.length; index++) this.#fields[index]!.set(row, cell[index])
  }

  protected write(vector: duckdb.Vector, rows: number): void {
    for (const [index, field] of this.#fields.entries()) {
      for (let row = 0; row < rows; row++) if (this.nulls[row] === 1) field.set(row, null)
      field.moveTo(duckdb.struct_vector_get_child(vector, index), rows)
    }
  }
}

/** Each row has the offset and the length of its items in the child vector. */
class ListCells extends Cells {
  readonly #itemType: ColumnType
  #lists: (readonly unknown[])[] = []

  constructor(maxRows: number, itemType: ColumnType) {
    super(maxRows)
    this.#itemType = itemType
  }

  protected store(row: number, cell: readonly unknown[]): void {
    this.#lists[row] = cell
  }

  protected write(vector: duckdb.Vector, rows: number): void {
    const entries = new Uint32Array(4 * rows)
    const items: unknown[] = []
    for (let row = 0; row < rows; row++) {
      entries[4 * row] = items.length
      if (this.nulls[row] === 0) for (const item of this.#lists[row]!) items.push(item)
      entries[4 * row + 2] = items.length - entries[4 * row]!
    }
    this.#lists = []
    duckdb.copy_data_to_vector(vector, 0, entries.buffer, 0, entries.byteLength)
    duckdb.list_vector_reserve(vector, items.length)
    duckdb.list_vector_set_size(vector, items.length)
    const cells = createCells(this.#itemType, items.length)
    for (let index = 0; index < items.length; index++) cells.set(index, items[index])
    cells.moveTo(duckdb.list_vector_get_child(vector), items.length)
  }
}
