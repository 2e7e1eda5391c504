// Turns the bytes of a replica's connection into events. Under MySQL's
// `binlog_transaction_compression` a whole transaction is one event of up to a gigabyte, so a large
// one is decompressed while it arrives.
import { pipeline, Readable } from 'node:stream'
import { crc32, createZstdDecompress, zstdDecompressSync } from 'node:zlib'
import type { Inbox } from '../capture/inbox.ts'
import { EventType } from './format/codes.ts'
import { Cursor } from './format/cursor.ts'
import { announcesChecksums, HEADER_BYTES, readEvent, verifyChecksum } from './format/events.ts'
import type { BinlogEvent, Place } from './format/events.ts'
import type { Piece } from './format/packets.ts'

/** Batches of events. An empty one lets the reader do other work. */
export type Batches = AsyncIterable<BinlogEvent[]>

/** The binlog of a server, for reading a part of it again beside the stream. */
export interface BinlogFiles {
  /** From the oldest to the newest. */
  names(): Promise<string[]>
  /** The events from a place on, after those with which a server begins each stream. */
  read(place: { readonly file: string; readonly pos: number }): Batches
}

/** The events from a place on, without those that begin a stream. */
export async function* readAgain(files: BinlogFiles, from: Place): Batches {
  for await (const batch of files.read({ file: from.file, pos: from.pos }))
    yield batch.filter(
      ({ type, pos, part }) =>
        !PREAMBLE.has(type) && (pos > from.pos || (pos === from.pos && part >= from.part)),
    )
}

const PREAMBLE = new Set<number>([
  EventType.rotate,
  EventType.formatDescription,
  EventType.startEncryption,
])

/** Up to this size, the checksum of a payload is verified before any of its rows is read. */
const MAX_WHOLE_PAYLOAD_BYTES = 1 << 20
/** A payload that expands to no more than this is not worth a stream. */
const MAX_SMALL_PAYLOAD_BYTES = 1 << 17
/** Without its last bytes a payload does not show its commit. They wait for the checksum. */
const TAIL_BYTES = 64

const PayloadField = { end: 0, compression: 2, uncompressedSize: 3 }
const ZSTD = 0

/** Reads the fields before the data of a payload. */
function readPayloadHeader(body: Cursor): { isCompressed: boolean; bytes: number } {
  const header = { isCompressed: true, bytes: Infinity }
  for (let field = body.packed(); field !== PayloadField.end; field = body.packed()) {
    const value = new Cursor(body.slice(body.packed()))
    if (field === PayloadField.compression) header.isCompressed = value.packed() === ZSTD
    if (field === PayloadField.uncompressedSize) header.bytes = value.packed()
  }
  return header
}

/** Returns a function for the decompressed chunks of a payload. Its events get its position. */
function payloadSplitter({ file, pos, size, end }: BinlogEvent): (chunk: Buffer) => BinlogEvent[] {
  let chunks: Buffer[] = []
  let missing = HEADER_BYTES
  let part = 0
  return (chunk) => {
    chunks.push(chunk)
    if ((missing -= chunk.length) > 0) return []
    const input = new Cursor(chunks.length === 1 ? chunk : Buffer.concat(chunks))
    const events = []
    for (;;) {
      const length =
        input.remaining < HEADER_BYTES ? HEADER_BYTES : input.bytes.readUInt32LE(input.at + 9)
      missing = length - input.remaining
      if (missing > 0) break
      const event = readEvent(input.slice(length), false, { file, pos, part: part++ })
      events.push(Object.assign(event, { size, end }))
    }
    chunks = input.remaining > 0 ? [input.slice()] : []
    return events
  }
}

export class EventStream {
  /** How long a batch waits for its first event. */
  waitMs = 500
  readonly #inbox: Pick<Inbox<Piece>, 'take'>
  readonly #batchBytes: number
  /** What was taken from the inbox, from the last to the next. */
  #pieces: Piece[] = []
  /** The pieces of an incomplete event. */
  #parts: Buffer[] = []
  #partBytes = 0
  #hasChecksums = false
  /** That of the next event. */
  readonly #place = { file: '', pos: 0, part: 0 }

  constructor(inbox: Pick<Inbox<Piece>, 'take'>, batchBytes: number) {
    this.#inbox = inbox
    this.#batchBytes = batchBytes
  }

  /** Only ends with an error: that of the connection, or a RangeError for a damaged event. */
  async *batches(): Batches {
    for (;;) {
      if (this.#pieces.length === 0) await this.#receive()
      const batch: BinlogEvent[] = []
      const large = this.#decode(batch)
      yield batch
      if (large) yield* large
    }
  }

  async #receive(): Promise<void> {
    this.#pieces = (await this.#inbox.take(this.waitMs, this.#batchBytes)).reverse()
  }

  /** Fills the batch. It stops at a large payload, and returns the events of that. */
  #decode(batch: BinlogEvent[]): Batches | undefined {
    for (let expandedBytes = 0; expandedBytes < this.#batchBytes;) {
      const piece = this.#pieces.pop()
      if (!piece) break
      const bytes = this.#join(piece)
      if (!bytes) continue
      const event = this.#read(bytes, piece.isLast)
      if (event.type !== EventType.transactionPayload) {
        if (event.type !== EventType.heartbeat) batch.push(event)
        continue
      }
      const header = readPayloadHeader(event.body)
      if (!piece.isLast || header.bytes > MAX_SMALL_PAYLOAD_BYTES)
        return this.#expand(event, header.isCompressed, piece.isLast)
      const data = event.body.slice()
      batch.push(...payloadSplitter(event)(header.isCompressed ? zstdDecompressSync(data) : data))
      expandedBytes += header.bytes
    }
    return undefined
  }

  /** Returns a whole event, or the first part of a large payload. */
  #join({ bytes, isLast }: Piece): Buffer | undefined {
    if (isLast && this.#parts.length === 0) return bytes
    this.#parts.push(bytes)
    this.#partBytes += bytes.length
    const isPayload = this.#parts[0]?.[4] === EventType.transactionPayload
    if (!isLast && !(isPayload && this.#partBytes > MAX_WHOLE_PAYLOAD_BYTES)) return undefined
    const joined = Buffer.concat(this.#parts)
    this.#parts = []
    this.#partBytes = 0
    return joined
  }

  #read(bytes: Buffer, isWhole: boolean): BinlogEvent {
    const place = this.#place
    const [type = 0, size, end] = [bytes[4], bytes.readUInt32LE(9), bytes.readUInt32LE(13)]
    const isInFile = type !== EventType.heartbeat && !(end === 0 && PREAMBLE.has(type))
    // The server skips the transactions that a replica has. Its positions have only 32 bits.
    if (isInFile && end !== 0 && (place.pos + size) % 2 ** 32 !== end) place.pos = end - size
    const event = readEvent(bytes, this.#hasChecksums && isWhole, place)
    if (isInFile) place.pos += size
    if (type === EventType.formatDescription) this.#hasChecksums = announcesChecksums(bytes)
    if (type === EventType.rotate) {
      const body = new Cursor(event.body.bytes, HEADER_BYTES)
      Object.assign(place, { pos: Number(body.uint64()), file: body.text() })
    }
    return event
  }

  async *#expand(payload: BinlogEvent, isCompressed: boolean, isWhole: boolean): Batches {
    const data = Readable.from(isWhole ? [payload.body.slice()] : this.#restOf(payload.body), {
      objectMode: false,
    })
    const chunkSize = Math.max(this.#batchBytes, 1 << 16)
    // An error also destroys the last stream, and so reaches the loop.
    const chunks: AsyncIterable<Buffer> = isCompressed
      ? pipeline(data, createZstdDecompress({ chunkSize }), () => {})
      : data
    const split = payloadSplitter(payload)
    for await (const chunk of chunks) yield split(chunk)
  }

  /** The data of a payload whose first part has arrived. */
  async *#restOf(body: Cursor): AsyncGenerator<Buffer> {
    let checksum = crc32(body.bytes.subarray(0, body.at))
    let bytes = body.slice()
    for (let isLast = false; !isLast;) {
      const passed = bytes.subarray(0, -TAIL_BYTES)
      checksum = crc32(passed, checksum)
      yield passed
      let piece
      while (!(piece = this.#pieces.pop())) await this.#receive()
      bytes = Buffer.concat([bytes.subarray(passed.length), piece.bytes])
      isLast = piece.isLast
    }
    if (this.#hasChecksums) verifyChecksum(bytes, checksum)
    yield this.#hasChecksums ? bytes.subarray(0, -4) : bytes
  }
}
