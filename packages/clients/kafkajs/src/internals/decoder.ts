import { KafkaJSInvalidLongError, KafkaJSInvalidVarIntError } from '../errors/errors.ts'

type Reader<T> = (decoder: Decoder) => T

/** `kafkajs/src/protocol/decoder`. A length of -1 stands for null. */
export class Decoder {
  readonly buffer: Buffer
  offset = 0

  constructor(buffer: Buffer) {
    this.buffer = buffer
  }

  static int32Size(): number {
    return 4
  }
  static decodeZigZag(value: number): number {
    return (value >>> 1) ^ -(value & 1)
  }

  canReadBytes(length: number): boolean {
    return this.offset + length <= this.buffer.length
  }
  canReadInt16(): boolean {
    return this.canReadBytes(2)
  }
  canReadInt32(): boolean {
    return this.canReadBytes(4)
  }
  canReadInt64(): boolean {
    return this.canReadBytes(8)
  }
  forward(size: number): void {
    this.offset += size
  }
  /** A decoder of the next bytes. This one does not move. */
  slice(size: number): Decoder {
    return new Decoder(this.buffer.subarray(this.offset, this.offset + size))
  }

  readBoolean(): boolean {
    return this.readInt8() === 1
  }
  readInt8(): number {
    return this.#take(1).readInt8()
  }
  readInt16(): number {
    return this.#take(2).readInt16BE()
  }
  readInt32(): number {
    return this.#take(4).readInt32BE()
  }
  readInt64(): bigint {
    return this.#take(8).readBigInt64BE()
  }
  readDouble(): number {
    return this.#take(8).readDoubleBE()
  }
  readUVarInt(): number {
    const value = this.#variable(5)
    if (value === undefined) throw new KafkaJSInvalidVarIntError('A VarInt has at most 5 bytes')
    return Number(value) >>> 0
  }
  readVarInt(): number {
    return Decoder.decodeZigZag(this.readUVarInt())
  }
  /** kafkajs returns an object of its class Long. */
  readVarLong(): bigint {
    const value = this.#variable(10)
    if (value === undefined) throw new KafkaJSInvalidLongError('A VarLong has at most 10 bytes')
    return (value >> 1n) ^ -(value & 1n)
  }

  readBytes(length = this.readInt32()): Buffer | null {
    return length === -1 ? null : this.#take(length)
  }
  readVarIntBytes(): Buffer | null {
    return this.readBytes(this.readVarInt())
  }
  readUVarIntBytes(): Buffer | null {
    return this.readBytes(this.readUVarInt() - 1)
  }
  readString(): string | null {
    return this.readBytes(this.readInt16())?.toString() ?? null
  }
  readVarIntString(): string | null {
    return this.readVarIntBytes()?.toString() ?? null
  }
  readUVarIntString(): string | null {
    return this.readUVarIntBytes()?.toString() ?? null
  }
  readAll(): Buffer {
    return this.#take(this.buffer.length - this.offset)
  }

  readArray<T>(read: Reader<T>): T[] {
    return this.#repeat(this.readInt32(), read)
  }
  readVarIntArray<T>(read: Reader<T>): T[] {
    return this.#repeat(this.readVarInt(), read)
  }
  readUVarIntArray<T>(read: Reader<T>): T[] | null {
    const length = this.readUVarInt() - 1
    return length === -1 ? null : this.#repeat(length, read)
  }
  async readArrayAsync<T>(read: Reader<Promise<T>>): Promise<T[]> {
    const values: T[] = []
    for (let left = this.readInt32(); left > 0; left--) values.push(await read(this))
    return values
  }
  /** Skips the fields. Returns null if there are none. */
  readTaggedFields(): object | null {
    const tags = this.#repeat(this.readUVarInt(), () => {
      const tag = this.readUVarInt()
      this.forward(this.readUVarInt())
      return tag
    })
    return tags.length === 0 ? null : {}
  }

  #take(size: number): Buffer {
    this.offset += size
    return this.buffer.subarray(this.offset - size, this.offset)
  }

  #repeat<T>(length: number, read: Reader<T>): T[] {
    return Array.from({ length }, () => read(this))
  }

  #variable(maxBytes: number): bigint | undefined {
    let value = 0n
    for (let index = 0; index < maxBytes; index++) {
      const byte = this.readInt8()
      value |= BigInt(byte & 0x7f) << BigInt(7 * index)
      if (byte >= 0) return value
    }
    return undefined
  }
}
