import { Decimal128 } from 'mongodb'
import type { Bson, Document } from './bson.ts'

const OLD_BINARY = 2

/** Decodes a document that the server has sent. Binary values share memory with `bytes`. */
export const readDocument = (bytes: Buffer): Document => new Map(new Reader(bytes).fields())

class Reader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  fields(): [string, Bson][] {
    const fields: [string, Bson][] = []
    this.#skip(4)
    for (let type = this.#byte(); type !== 0; type = this.#byte())
      fields.push([this.#name(), this.#value(type)])
    return fields
  }

  #value(type: number): Bson {
    const bytes = this.#bytes
    switch (type) {
      case 0x01:
        return { type: 'double', value: bytes.readDoubleLE(this.#skip(8)) }
      case 0x02:
        return this.#string()
      case 0x03:
        return new Map(this.fields())
      case 0x04:
        return this.fields().map(([, item]) => item)
      case 0x05: {
        const [length, subtype] = [this.#int32(), this.#byte()]
        const data = this.#take(length)
        return { type: 'binary', subtype, bytes: subtype === OLD_BINARY ? data.subarray(4) : data }
      }
      case 0x06:
        return { type: 'undefined' }
      case 0x07:
        return { type: 'oid', text: this.#take(12).toString('hex') }
      case 0x08:
        return this.#byte() !== 0
      case 0x09:
        return { type: 'date', ms: bytes.readBigInt64LE(this.#skip(8)) }
      case 0x0a:
        return null
      case 0x0b:
        return { type: 'regex', pattern: this.#name(), options: this.#name() }
      case 0x0c:
        return { type: 'dbPointer', collection: this.#string(), id: this.#take(12).toString('hex') }
      case 0x0d:
        return { type: 'code', text: this.#string() }
      case 0x0e:
        return { type: 'symbol', text: this.#string() }
      case 0x0f:
        this.#skip(4)
        return { type: 'code', text: this.#string(), scope: new Map(this.fields()) }
      case 0x10:
        return this.#int32()
      case 0x11:
        return { type: 'timestamp', increment: this.#int32() >>> 0, seconds: this.#int32() >>> 0 }
      case 0x12:
        return bytes.readBigInt64LE(this.#skip(8))
      case 0x13:
        return { type: 'numberDecimal', text: new Decimal128(this.#take(16)).toString() }
      case 0x7f:
        return { type: 'maxKey' }
      case 0xff:
        return { type: 'minKey' }
      default:
        throw new RangeError(`A document has the unknown BSON type ${type}`)
    }
  }

  /** Returns the position before the step. */
  #skip(length: number): number {
    this.#at += length
    return this.#at - length
  }

  #take(length: number): Buffer {
    return this.#bytes.subarray(this.#skip(length), this.#at)
  }

  #byte(): number {
    return this.#bytes.readUInt8(this.#skip(1))
  }

  #int32(): number {
    return this.#bytes.readInt32LE(this.#skip(4))
  }

  #string(): string {
    return this.#text(this.#int32())
  }

  #name(): string {
    return this.#text(this.#bytes.indexOf(0, this.#at) + 1 - this.#at)
  }

  /** The length includes the closing zero. */
  #text(length: number): string {
    return this.#bytes.toString('utf8', this.#skip(length), this.#at - 1)
  }
}
