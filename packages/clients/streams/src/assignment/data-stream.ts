import { asBuffer } from '@samsa/stdx'

const LONG_MAX = 2n ** 63n - 1n

/**
 * Writes big-endian numbers, and strings and lists that begin with their length. Infinity stands
 * for the largest long.
 */
export class DataWriter {
  readonly #chunks: Buffer[] = []

  bytes(bytes: Buffer): this {
    this.#chunks.push(bytes)
    return this
  }

  int(size: 1 | 2 | 4, value: number): this {
    const bytes = Buffer.alloc(size)
    bytes.writeIntBE(value, 0, size)
    return this.bytes(bytes)
  }

  long(value: number): this {
    const bytes = Buffer.alloc(8)
    bytes.writeBigInt64BE(value >= LONG_MAX ? LONG_MAX : BigInt(value))
    return this.bytes(bytes)
  }

  text(lengthSize: 2 | 4, text: string): this {
    return this.int(lengthSize, Buffer.byteLength(text)).bytes(Buffer.from(text))
  }

  list<T>(items: Iterable<T>, write: (item: T) => unknown): this {
    const all = [...items]
    this.int(4, all.length)
    for (const item of all) write(item)
    return this
  }

  finish(): Buffer {
    return Buffer.concat(this.#chunks)
  }
}

/** Reads what DataWriter writes. Throws a RangeError if the bytes end too early. */
export class DataReader {
  #rest: Buffer

  constructor(bytes: Uint8Array) {
    this.#rest = asBuffer(bytes)
  }

  get isAtEnd(): boolean {
    return this.#rest.length === 0
  }

  bytes(length: number): Buffer {
    if (length > this.#rest.length)
      throw new RangeError(`Expected ${length} more bytes, but only ${this.#rest.length} are left`)
    const bytes = this.#rest.subarray(0, length)
    this.#rest = this.#rest.subarray(length)
    return bytes
  }

  int(size: 1 | 2 | 4): number {
    return this.bytes(size).readIntBE(0, size)
  }

  long(): number {
    const value = this.bytes(8).readBigInt64BE()
    return value === LONG_MAX ? Infinity : Number(value)
  }

  /** Null is read as empty. */
  text(lengthSize: 2 | 4): string {
    return this.bytes(Math.max(0, this.int(lengthSize))).toString()
  }

  list<T>(read: () => T): T[] {
    const items: T[] = []
    for (let left = this.int(4); left > 0; left--) items.push(read())
    return items
  }
}
