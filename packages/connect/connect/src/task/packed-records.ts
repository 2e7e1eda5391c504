// The global `Buffer` is a getter, which each record would call.
import { Buffer } from 'node:buffer'
import type { OutgoingHeader, RecordHeader } from '@samsa/client'

/** Records as they cross threads. Copying two arrays is many times faster than cloning objects. */
export interface PackedRecords {
  readonly count: number
  /** The size of the largest key, value or header. */
  readonly largestBytes: number
  readonly topics: readonly string[]
  /**
   * For each record: the index of its topic, partition, offset, timestamp, the lengths of key and
   * value, the number of headers, and two lengths for each header. NaN is a missing number, and a
   * length of -1 is null.
   */
  readonly numbers: Float64Array<ArrayBuffer>
  /** Keys, values and headers, one after another. */
  readonly bytes: Uint8Array<ArrayBuffer>
}

type Headers = readonly RecordHeader[]
type Data = Uint8Array | string | null

interface Packable {
  readonly topic: string
  readonly partition: number | undefined
  readonly key: Data
  readonly value: Data
  readonly headers: readonly OutgoingHeader[] | undefined
}

export interface UnpackedRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

const NO_HEADERS: readonly never[] = []
/** In place of the number of headers: they are those of the previous record. */
const SAME_HEADERS = -1
const NUMBERS_PER_RECORD = 7
const MAX_BYTES_PER_CHARACTER = 3

/** Packs one batch after another, in memory that it reuses. */
export class RecordPacker {
  count = 0
  sizeBytes = 0
  #largestBytes = 0
  #topics: string[] = []
  #numbers = new Float64Array(0)
  #numberCount = 0
  #bytes = Buffer.alloc(0)
  #lastHeaders: readonly OutgoingHeader[] = NO_HEADERS

  add(
    { topic, partition, key, value, headers = NO_HEADERS }: Packable,
    timestamp: number | undefined,
    offset = NaN,
  ): void {
    let at = this.#numberCount
    const end = at + NUMBERS_PER_RECORD + 2 * headers.length
    if (end > this.#numbers.length)
      this.#numbers = new Float64Array(
        this.#numbers.buffer.transfer(2 * end * Float64Array.BYTES_PER_ELEMENT),
      )
    if (this.count === 0 || topic !== this.#topics.at(-1)) this.#topics.push(topic)
    const numbers = this.#numbers
    numbers[at++] = this.#topics.length - 1
    numbers[at++] = partition ?? NaN
    numbers[at++] = offset
    numbers[at++] = timestamp ?? NaN
    numbers[at++] = this.#write(key)
    numbers[at++] = this.#write(value)
    const repeats = this.count > 0 && headers === this.#lastHeaders
    this.#lastHeaders = headers
    numbers[at++] = repeats ? SAME_HEADERS : headers.length
    for (const header of repeats ? NO_HEADERS : headers) {
      numbers[at++] = this.#write(header.key)
      numbers[at++] = this.#write(header.value)
    }
    this.#numberCount = at
    this.count++
  }

  /** Returns the added records, and starts the next batch. */
  take(): PackedRecords {
    const bytes = new Uint8Array(this.#bytes.subarray(0, this.sizeBytes))
    const packed = {
      count: this.count,
      largestBytes: this.#largestBytes,
      topics: this.#topics,
      numbers: this.#numbers.slice(0, this.#numberCount),
      bytes,
    }
    this.count = this.sizeBytes = this.#largestBytes = this.#numberCount = 0
    this.#topics = []
    return packed
  }

  /** Returns the length. */
  #write(data: Data): number {
    if (data === null) return -1
    const isText = typeof data === 'string'
    const start = this.sizeBytes
    const limit = start + data.length * (isText ? MAX_BYTES_PER_CHARACTER : 1)
    if (limit > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], 2 * limit)
    if (isText) this.sizeBytes += this.#bytes.write(data, start)
    else {
      this.#bytes.set(data, start)
      this.sizeBytes = limit
    }
    this.#largestBytes = Math.max(this.#largestBytes, this.sizeBytes - start)
    return this.sizeBytes - start
  }
}

/**
 * Frees the memory at once. Otherwise it would wait for a full garbage collection, and cause one.
 * All views of it become empty.
 */
export function freeBytes({ bytes }: PackedRecords): void {
  // Bytes that came from another process share their memory with other messages.
  if (bytes.length === bytes.buffer.byteLength) bytes.buffer.transfer(0)
}

/** Reads packed records in order. Their keys and values are views of the packed bytes. */
export class RecordUnpacker {
  readonly #packed: PackedRecords
  readonly #buffer: ArrayBufferLike
  readonly #share: (headers: Headers) => Headers
  #numberAt = 0
  #byteAt: number
  #lastHeaders: Headers = NO_HEADERS
  #sharedHeaders: Headers | undefined

  /** `share` prepares the headers that consecutive records have in common. */
  constructor(packed: PackedRecords, share = (headers: Headers) => headers) {
    this.#share = share
    this.#packed = packed
    this.#buffer = packed.bytes.buffer
    this.#byteAt = packed.bytes.byteOffset
  }

  next(): UnpackedRecord {
    return {
      topic: this.#packed.topics[this.#number()] ?? '',
      partition: this.#number(),
      offset: this.#number(),
      timestamp: this.#number(),
      key: this.#data(),
      value: this.#data(),
      headers: this.#headers(),
    }
  }

  #number(): number {
    return this.#packed.numbers[this.#numberAt++] ?? NaN
  }

  #data(): Buffer | null {
    const length = this.#number() | 0
    if (length < 0) return null
    this.#byteAt += length
    return Buffer.from(this.#buffer, this.#byteAt - length, length)
  }

  #headers(): Headers {
    const length = this.#number()
    if (length === SAME_HEADERS) return (this.#sharedHeaders ??= this.#share(this.#lastHeaders))
    this.#sharedHeaders = length === 0 ? NO_HEADERS : undefined
    this.#lastHeaders =
      this.#sharedHeaders ??
      Array.from({ length }, () => ({ key: String(this.#data()), value: this.#data() }))
    return this.#lastHeaders
  }
}
