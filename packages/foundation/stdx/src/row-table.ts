/** A chunk is copied when a row is added, so it is short. Its header costs 64 bytes. */
const CHUNK_ROWS = 16
/** A row begins with its key and the number of its values. */
const HEADER = 2
const NO_CHUNK = allocate(0)

/**
 * A sorted map from a number to a few numbers, for millions of entries. A row takes 8 bytes for
 * each value and about 20 more, and is not an object that the garbage collector must visit.
 *
 * The rows lie one after the other in chunks: plain arrays without spare capacity, whose numbers V8
 * stores unboxed. No operation rehashes or copies all rows, and the choice of keys cannot make a
 * search slow. Unlike typed arrays, chunks count towards the heap's limit (ADR 0068).
 *
 * The table has a cursor: `find` moves it to a row, and `value` reads that row. Finding the same
 * key again, or the next one, takes constant time.
 */
export class RowTable {
  /** None is empty. */
  #chunks: number[][] = []
  #size = 0
  /** The cursor: a chunk, its index, and the start of a row in it or its end. */
  #chunk = NO_CHUNK
  #index = 0
  #at = 0

  get size(): number {
    return this.#size
  }

  /** The key of the row at the cursor. */
  get key(): number {
    return this.#chunk[this.#at] as number
  }

  /** The number of values in the row at the cursor. */
  get valueCount(): number {
    return this.#chunk[this.#at + 1] as number
  }

  /** A value of the row at the cursor. `column` is less than `valueCount`. */
  value(column: number): number {
    return this.#chunk[this.#at + HEADER + column] as number
  }

  /** Moves the cursor to the row of `key`. Returns false if there is none. */
  find(key: number): boolean {
    this.#seek(key)
    return this.#at < this.#chunk.length && this.key === key
  }

  /** Moves the cursor to the first row whose key is greater. Returns false if there is none. */
  findAfter(key: number): boolean {
    return this.find(key) ? this.next() : this.#reachRow()
  }

  /** Moves the cursor from a row to the next. Returns false if there is none. */
  next(): boolean {
    this.#at = rowEnd(this.#chunk, this.#at)
    return this.#reachRow()
  }

  /** In ascending order, each with the cursor at its row. The table may change meanwhile. */
  *keys(): Generator<number, void> {
    for (let key = -Infinity; this.findAfter(key);) yield (key = this.key)
  }

  /** Adds or replaces the row of `key`, which is finite, with the first `count` of `values`. */
  set(key: number, values: Float64Array, count: number): void {
    const isNew = !this.find(key)
    if (isNew) {
      this.#makeRoom(key)
      this.#size++
    }
    if (isNew || this.valueCount !== count)
      this.#resize(isNew ? 0 : HEADER + this.valueCount, HEADER + count)
    const chunk = this.#chunk
    const at = this.#at
    chunk[at] = key
    chunk[at + 1] = count
    for (let column = 0; column < count; column++)
      chunk[at + HEADER + column] = values[column] as number
  }

  /** Returns whether there was such a row. */
  delete(key: number): boolean {
    if (!this.find(key)) return false
    this.#size--
    this.#resize(HEADER + this.valueCount, 0)
    if (this.#chunk.length === 0) {
      this.#chunks.splice(this.#index, 1)
      this.#enter(0)
    }
    return true
  }

  /** Moves the cursor on from the end of a chunk. Returns false at the end of the table. */
  #reachRow(): boolean {
    if (this.#at < this.#chunk.length) return true
    if (this.#index + 1 >= this.#chunks.length) return false
    this.#enter(this.#index + 1)
    return true
  }

  /** Moves the cursor to where the row of `key` is or belongs. */
  #seek(key: number): void {
    if (this.#size === 0) return
    const chunks = this.#chunks
    const isInChunk =
      key >= this.#firstKey(this.#index) &&
      (this.#index + 1 === chunks.length || key < this.#firstKey(this.#index + 1))
    if (!isInChunk) this.#enter(this.#chunkIndex(key))
    const chunk = this.#chunk
    let at = this.#at < chunk.length && this.key <= key ? this.#at : 0
    while (at < chunk.length && (chunk[at] as number) < key) at = rowEnd(chunk, at)
    this.#at = at
  }

  /** The last chunk that does not begin after `key`, or else the first. */
  #chunkIndex(key: number): number {
    let low = 0
    let high = this.#chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#firstKey(middle) <= key) low = middle
      else high = middle - 1
    }
    return low
  }

  #firstKey(index: number): number {
    return (this.#chunks[index] as number[])[0] as number
  }

  #enter(index: number): void {
    this.#chunk = this.#chunks[index] ?? NO_CHUNK
    this.#index = index
    this.#at = 0
  }

  /** Splits the chunk at the cursor if it is full. The cursor stays where `key` belongs. */
  #makeRoom(key: number): void {
    // Unlike `push`, a literal reserves no capacity. Most tables have one chunk.
    if (this.#size === 0) this.#chunks = [NO_CHUNK]
    const chunk = this.#chunk
    let rowCount = 0
    let middle = 0
    for (let at = 0; at < chunk.length; at = rowEnd(chunk, at))
      if (rowCount++ === CHUNK_ROWS / 2) middle = at
    if (rowCount < CHUNK_ROWS) return
    if (this.#at === chunk.length && this.#index + 1 === this.#chunks.length) {
      // Keys usually ascend, and then leave full chunks behind.
      this.#enter(this.#chunks.push(NO_CHUNK) - 1)
      return
    }
    this.#chunks.splice(this.#index, 1, chunk.slice(0, middle), chunk.slice(middle))
    this.#enter(this.#index)
    this.#seek(key)
  }

  /** Replaces `before` numbers at the cursor with room for `after`. */
  #resize(before: number, after: number): void {
    const old = this.#chunk
    const chunk = allocate(old.length - before + after)
    for (let at = 0; at < this.#at; at++) chunk[at] = old[at] as number
    for (let at = this.#at + before; at < old.length; at++)
      chunk[at - before + after] = old[at] as number
    this.#chunks[this.#index] = this.#chunk = chunk
  }
}

function rowEnd(chunk: readonly number[], at: number): number {
  return at + HEADER + ((chunk[at + 1] as number) | 0)
}

function allocate(length: number): number[] {
  // oxlint-disable-next-line unicorn/no-new-array -- the only way to an exact capacity
  return new Array<number>(length)
}
