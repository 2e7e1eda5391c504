// Encodes and decodes the data that members of a classic group exchange
// (ConsumerProtocolSubscription and ConsumerProtocolAssignment), in the same way as kafkajs.

export interface MemberMetadata {
  version: number
  topics: string[]
  userData: Buffer
}

export type Assignment = Record<string, number[]>

export interface MemberAssignment {
  version: number
  assignment: Assignment
  userData: Buffer
}

export interface ISerializer<T> {
  /** Returns the bytes of a value in the format of the consumer protocol. */
  encode(value: T): Buffer
  /** Reads what {@link encode} has written; null if the bytes hold no value. */
  decode(buffer: Buffer): T | null
}

type Encodable<T> = Omit<T, 'userData'> & { userData?: Uint8Array }

class Writer {
  readonly #parts: Buffer[] = []
  int16(value: number): this {
    const bytes = Buffer.alloc(2)
    bytes.writeInt16BE(value)
    this.#parts.push(bytes)
    return this
  }
  int32(value: number): this {
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(value)
    this.#parts.push(bytes)
    return this
  }
  string(text: string): this {
    const bytes = Buffer.from(text)
    this.int16(bytes.length)
    this.#parts.push(bytes)
    return this
  }
  bytes(bytes: Uint8Array): this {
    this.int32(bytes.length)
    this.#parts.push(Buffer.from(bytes))
    return this
  }
  end(): Buffer {
    return Buffer.concat(this.#parts)
  }
}

class Reader {
  readonly #bytes: Buffer
  #at = 0
  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }
  int16(): number {
    this.#at += 2
    return this.#bytes.readInt16BE(this.#at - 2)
  }
  int32(): number {
    this.#at += 4
    return this.#bytes.readInt32BE(this.#at - 4)
  }
  string(): string {
    return this.#take(this.int16()).toString()
  }
  bytes(): Buffer {
    return this.#take(this.int32())
  }
  list<T>(readItem: () => T): T[] {
    return Array.from({ length: Math.max(0, this.int32()) }, readItem)
  }
  #take(length: number): Buffer {
    if (length <= 0) return Buffer.alloc(0)
    if (this.#at + length > this.#bytes.length)
      throw new RangeError(
        `Cannot read ${length} bytes at position ${this.#at}: the message has ${this.#bytes.length} bytes`,
      )
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }
}

/**
 * Encodes and decodes the subscriptions and assignments of a classic consumer group, for custom
 * assigners and for the members that `describeGroups` returns.
 */
export const AssignerProtocol = {
  MemberMetadata: {
    /** Returns the bytes of a subscription, which a member sends in JoinGroup. */
    encode({ version, topics, userData = Buffer.alloc(0) }: Encodable<MemberMetadata>): Buffer {
      const writer = new Writer().int16(version).int32(topics.length)
      for (const topic of topics) writer.string(topic)
      return writer.bytes(userData).end()
    },
    /** Reads a subscription. Throws a RangeError if the bytes are cut off. */
    decode(bytes: Buffer): MemberMetadata {
      const reader = new Reader(bytes)
      return {
        version: reader.int16(),
        topics: reader.list(() => reader.string()),
        userData: reader.bytes(),
      }
    },
  },
  MemberAssignment: {
    /** Returns the bytes of a member's partitions by topic, which the leader sends in SyncGroup. */
    encode({
      version,
      assignment,
      userData = Buffer.alloc(0),
    }: Encodable<MemberAssignment>): Buffer {
      const topics = Object.entries(assignment)
      const writer = new Writer().int16(version).int32(topics.length)
      for (const [topic, partitions] of topics) {
        writer.string(topic).int32(partitions.length)
        for (const partition of partitions) writer.int32(partition)
      }
      return writer.bytes(userData).end()
    },
    /** Reads a member's partitions by topic. Returns null if it has no assignment. */
    decode(bytes: Buffer): MemberAssignment | null {
      if (bytes.length < 2) return null
      const reader = new Reader(bytes)
      const version = reader.int16()
      const topics = reader.list((): [string, number[]] => [
        reader.string(),
        reader.list(() => reader.int32()),
      ])
      return { version, assignment: Object.fromEntries(topics), userData: reader.bytes() }
    },
  },
} as const
