type Int64 = number | string | bigint
type Text = string | null | undefined
type Bytes = Buffer | Text | number
type Element = number | string | Encoder

/** `kafkajs/src/protocol/encoder`. Programs write the data of Kafka's protocol with it. */
export class Encoder {
  #chunks: Buffer[] = []

  static encodeZigZag(value: number): number {
    return (value << 1) ^ (value >> 31)
  }
  static sizeOfVarInt(value: number): number {
    return new Encoder().writeVarInt(value).size()
  }
  static sizeOfVarLong(value: Int64): number {
    return new Encoder().writeVarLong(value).size()
  }
  static sizeOfVarIntBytes(value: Bytes): number {
    return new Encoder().writeVarIntBytes(value).size()
  }

  get buffer(): Buffer {
    const whole = Buffer.concat(this.#chunks)
    this.#chunks = [whole]
    return whole
  }
  size(): number {
    return this.buffer.length
  }
  toJSON(): object {
    return this.buffer.toJSON()
  }

  writeBoolean(value: unknown): this {
    return this.writeInt8(value ? 1 : 0)
  }
  writeInt8(value: number): this {
    return this.#fixed(1, (bytes) => bytes.writeInt8(value))
  }
  writeInt16(value: number): this {
    return this.#fixed(2, (bytes) => bytes.writeInt16BE(value))
  }
  writeInt32(value: number): this {
    return this.#fixed(4, (bytes) => bytes.writeInt32BE(value))
  }
  writeUInt32(value: number): this {
    return this.#fixed(4, (bytes) => bytes.writeUInt32BE(value))
  }
  writeInt64(value: Int64): this {
    return this.#fixed(8, (bytes) => bytes.writeBigInt64BE(BigInt(value)))
  }
  writeDouble(value: number): this {
    return this.#fixed(8, (bytes) => bytes.writeDoubleBE(value))
  }
  writeUVarInt(value: number): this {
    return this.#variable(BigInt(value >>> 0))
  }
  writeVarInt(value: number): this {
    return this.writeUVarInt(Encoder.encodeZigZag(value))
  }
  writeVarLong(value: Int64): this {
    const signed = BigInt(value)
    return this.#variable(BigInt.asUintN(64, (signed << 1n) ^ (signed >> 63n)))
  }

  writeString(value: Text): this {
    return this.#sized(value, (length) => this.writeInt16(length))
  }
  writeVarIntString(value: Text): this {
    return this.writeVarIntBytes(value)
  }
  writeUVarIntString(value: Text): this {
    return this.writeUVarIntBytes(value)
  }
  writeBytes(value: Bytes): this {
    return this.#sized(value, (length) => this.writeInt32(length))
  }
  writeVarIntBytes(value: Bytes): this {
    return this.#sized(value, (length) => this.writeVarInt(length))
  }
  writeUVarIntBytes(value: Bytes): this {
    return this.#sized(value, (length) => this.writeUVarInt(length + 1))
  }
  writeBuffer(value: Buffer): this {
    if (!Buffer.isBuffer(value)) throw new Error('value should be an instance of Buffer')
    this.#chunks.push(Buffer.from(value))
    return this
  }
  writeEncoder(value: Encoder): this {
    if (!(value instanceof Encoder)) throw new Error('value should be an instance of Encoder')
    return this.writeBuffer(value.buffer)
  }

  writeEncoderArray(values: readonly Encoder[]): this {
    for (const value of values) this.writeEncoder(value)
    return this
  }
  /** Without a `type`, that of each element decides. */
  writeArray(values: readonly Element[], type?: string, length = values.length): this {
    this.writeInt32(length)
    for (const value of values) {
      const kind = type ?? typeof value
      if (value instanceof Encoder) this.writeEncoder(value)
      else if (kind === 'string') this.writeString(value as Text)
      else if (kind === 'number' || kind === 'int32') this.writeInt32(Number(value))
      else throw new Error(`An array cannot have an element of the type ${kind}`)
    }
    return this
  }
  /** An empty array is written as null. */
  writeNullableArray(values: readonly Element[], type?: string): this {
    return this.writeArray(values, type, values.length || -1)
  }
  writeVarIntArray(values: readonly Encoder[]): this {
    return this.writeVarInt(values.length).writeEncoderArray(values)
  }
  writeUVarIntArray(values: readonly Encoder[] | null): this {
    return this.writeUVarInt((values?.length ?? -1) + 1).writeEncoderArray(values ?? [])
  }

  #fixed(size: number, write: (bytes: Buffer) => void): this {
    const bytes = Buffer.alloc(size)
    write(bytes)
    this.#chunks.push(bytes)
    return this
  }

  /** Seven bits in each byte, the lowest first. */
  #variable(value: bigint): this {
    const bytes: number[] = []
    let rest = value
    for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80)
    return this.writeBuffer(Buffer.of(...bytes, Number(rest)))
  }

  /** Null has the length -1. */
  #sized(value: Bytes, writeLength: (length: number) => this): this {
    if (value === null || value === undefined) return writeLength(-1)
    const bytes = Buffer.isBuffer(value) ? value : Buffer.from(String(value))
    return writeLength(bytes.length).writeBuffer(bytes)
  }
}
