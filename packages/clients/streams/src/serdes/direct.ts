// A Buffer for each key and value costs more than most steps. The serdes that topologies use by
// default can do without one, and so can those with `serializeInto` and `deserializeRange`.

import { writeInt64 } from '@samsa/protocol'

import { SCRATCH_BYTES, Scratch, copySlice } from '../state/engine/bytes.ts'
import type { Serde, SerdeContext } from './serde.ts'
import { Serdes } from './serdes.ts'
import { decodeUtf8, encodeUtf8 } from './utf8.ts'

/** Up to this length a loop is faster than a call into native code. */
const SHORT_TEXT = 20
const MAX_BYTES_PER_CHARACTER = 3

/**
 * Deserializes `bytes[at, end)`, which are overwritten later. Other serdes get a copy, since many
 * decoders return views of their input.
 */
export function deserializeRange<T>(
  serde: Serde<T>,
  bytes: Buffer,
  at: number,
  end: number,
  context: SerdeContext,
): T {
  if (serde === Serdes.string) return readString(bytes, at, end) as T
  if (serde === Serdes.bytes) return copySlice(bytes, at, end) as T
  if (serde.deserializeRange !== undefined) return serde.deserializeRange(bytes, at, end, context)
  return serde.deserialize(
    serde === Serdes.long && end - at === bytes.length ? bytes : copySlice(bytes, at, end),
    context,
  )
}

/** A list of character codes for each short length. */
const codeLists = Array.from({ length: SHORT_TEXT + 1 }, (_, length) => [...Buffer.alloc(length)])

function readString(bytes: Buffer, at: number, end: number): string {
  if (end - at <= SHORT_TEXT) {
    const codes = codeLists[end - at] as number[]
    let bits = 0
    for (let index = 0; index < codes.length; index++)
      bits |= codes[index] = bytes[at + index] as number
    if (bits < 0x80) return String.fromCharCode(...codes)
  }
  return decodeUtf8(bytes, at, end)
}

/** Serializes values whose bytes are copied at once. */
export class DirectSerializer<T> {
  readonly #serde: Serde<T>
  readonly #scratch = new Scratch()

  constructor(serde: Serde<T>) {
    this.#serde = serde
  }

  /** The result is valid until the next call. */
  serialize(value: T, context: SerdeContext): Buffer {
    if (this.#serde.serializeInto !== undefined)
      return this.#serde.serializeInto(value, this.#scratch, context)
    const fitsScratch =
      this.#serde === Serdes.string &&
      typeof value === 'string' &&
      value.length * MAX_BYTES_PER_CHARACTER < SCRATCH_BYTES
    if (fitsScratch) return this.#text(value)
    if (this.#serde !== Serdes.long || !Number.isSafeInteger(value))
      return this.#serde.serialize(value, context)
    writeInt64(this.#scratch.memory, 0, value as number)
    return this.#scratch.take(8)
  }

  #text(text: string): Buffer {
    const { memory } = this.#scratch
    if (text.length <= SHORT_TEXT) {
      let bits = 0
      for (let at = 0; at < text.length; at++) bits |= memory[at] = text.charCodeAt(at)
      if (bits < 0x80) return this.#scratch.take(text.length)
    }
    if (!text.isWellFormed()) return encodeUtf8(text)
    return this.#scratch.take((memory as Buffer).utf8Write(text, 0, SCRATCH_BYTES))
  }
}
