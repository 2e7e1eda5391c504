import type { Slice } from './shared-fetches.ts'
import { printPosition } from './stream-request.ts'
import type { StreamRequest } from './stream-request.ts'

export interface StreamEvent {
  readonly type: 'record' | 'gap'
  /** A stream that starts after this position continues with the next event. */
  readonly position: string
  readonly json: string
}

/** How a protocol sends events. */
export interface Encoding {
  /** Encodings with the same key give the same bytes. */
  readonly key: string
  encode(events: readonly StreamEvent[]): Buffer
}

/** Consecutive records of a slice, as a client receives them. */
export interface Write {
  /** Other streams send the same buffer, so it must not be changed. */
  readonly bytes: Buffer
  readonly recordCount: number
  /** By partition: the next offsets of a stream that has sent it. */
  readonly nextOffsets: ReadonlyMap<number, number>
}

interface Reader {
  readonly request: StreamRequest
  readonly encoding: Encoding
  readonly nextOffsets: ReadonlyMap<number, number>
}

/** The limits of a write. It ends with the record that reaches its limit. */
const WRITE_CHARACTERS = { least: 8 * 1024, most: 128 * 1024 }
/** In a burst each stream has a write on its way. Those that are not shared divide this. */
const BURST_CHARACTERS = 8 * 1024 * 1024
/** A slice with more writes than this has readers with many positions or ids. */
const FEW_WRITES = 16
const KEPT_BYTES = 4 * 1024 * 1024

/**
 * The latest writes of all streams. Streams that share a slice, and have the same position and
 * encoding, send the same buffer. A slice belongs to one identity, and so do its writes.
 */
export class SharedWrites {
  readonly #streams: { readonly total: number }
  /** How many writes were built from each slice. */
  readonly #builtCounts = new WeakMap<Slice, number>()
  #bySlice = new WeakMap<Slice, Map<string, Write>>()
  #keptBytes = 0

  constructor(streams: { readonly total: number }) {
    this.#streams = streams
  }

  /** The write that starts with the record at the index `from`. */
  at(slice: Slice, from: number, reader: Reader): Write {
    const { request, encoding, nextOffsets } = reader
    const key = `${from} ${printPosition(request, nextOffsets)} ${encoding.key}`
    const known = this.#bySlice.get(slice)?.get(key)
    if (known !== undefined) return known
    const write = buildWrite(slice, from, reader, this.#nextLimit(slice))
    // A slow stream keeps its slices for long, and must not keep the writes of all others too.
    if (this.#keptBytes > KEPT_BYTES) [this.#bySlice, this.#keptBytes] = [new WeakMap(), 0]
    this.#keptBytes += write.bytes.length
    this.#bySlice.set(slice, (this.#bySlice.get(slice) ?? new Map()).set(key, write))
    return write
  }

  #nextLimit(slice: Slice): number {
    const { least, most } = WRITE_CHARACTERS
    const builtCount = this.#builtCounts.get(slice) ?? 0
    this.#builtCounts.set(slice, builtCount + 1)
    if (builtCount < FEW_WRITES) return most
    return Math.min(Math.max(BURST_CHARACTERS / this.#streams.total, least), most)
  }
}

function buildWrite({ records }: Slice, from: number, reader: Reader, limit: number): Write {
  const nextOffsets = new Map(reader.nextOffsets)
  const events: StreamEvent[] = []
  let characters = 0
  for (const { partition, offset, json } of records.slice(from)) {
    nextOffsets.set(partition, offset + 1)
    const position = printPosition(reader.request, nextOffsets)
    events.push({ type: 'record', position, json })
    characters += position.length + json.length
    if (characters >= limit) break
  }
  return { bytes: reader.encoding.encode(events), recordCount: events.length, nextOffsets }
}
