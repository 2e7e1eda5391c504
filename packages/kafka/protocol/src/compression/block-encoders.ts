// Compresses blocks of at most 64 KiB where no native codec is installed, as in a bundled program.
// Sources: Snappy's format_description.txt and LZ4's lz4_Block_format.md.
import { asBuffer } from '@samsa/stdx'

const MIN_MATCH_BYTES = 4
/** In LZ4, no match begins in the last 12 bytes or reaches into the last 5. */
const TAIL = { withoutStart: 12, withoutMatch: 5 }
const HASH_BITS = 12
const MAX_SNAPPY_COPY_BYTES = 64
/** Shorter copies are faster in a loop. */
const LOOP_BELOW = 32

/** Where four bytes with each hash were last seen. */
const lastSeen = new Uint16Array(1 << HASH_BITS)

/** The literals `[from, to)`, followed by a match. The last sequence has none: its `length` is 0. */
type Sequence = (from: number, to: number, distance: number, length: number) => void

/** Greedy LZ77. It takes longer steps while it finds nothing. */
function forEachSequence(input: Uint8Array, emit: Sequence): void {
  const words = new DataView(input.buffer, input.byteOffset, input.length)
  const matchLimit = input.length - TAIL.withoutMatch
  lastSeen.fill(0)
  let from = 0
  for (let at = 1; at < input.length - TAIL.withoutStart;) {
    const word = words.getInt32(at, true)
    const hash = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS)
    const earlier = lastSeen[hash] ?? 0
    lastSeen[hash] = at
    if (words.getInt32(earlier, true) !== word) {
      at += 1 + ((at - from) >> 6)
      continue
    }
    let length = MIN_MATCH_BYTES
    while (at + length < matchLimit && input[earlier + length] === input[at + length]) length++
    emit(from, at, at - earlier, length)
    at += length
    from = at
  }
  emit(from, input.length, 0, 0)
}

/** Returns the length of the block. `target` must have room for Snappy's worst case. */
export function encodeSnappyBlock(input: Uint8Array, target: Buffer): number {
  let out = 0
  let size = input.length
  for (; size >= 0x80; size >>>= 7) target[out++] = size | 0x80
  target[out++] = size
  forEachSequence(input, (from, to, distance, length) => {
    const literals = to - from
    if (literals > 60) {
      target[out] = 61 << 2
      out = target.writeUInt16LE(literals - 1, out + 1)
    } else if (literals > 0) target[out++] = (literals - 1) << 2
    out = copyLiterals(input, from, to, target, out)
    for (let left = length; left > 0; left -= MAX_SNAPPY_COPY_BYTES) {
      const isShort = left >= 4 && left < 12 && distance < 2048
      target[out++] = isShort
        ? ((distance >> 8) << 5) | ((left - 4) << 2) | 1
        : ((Math.min(left, MAX_SNAPPY_COPY_BYTES) - 1) << 2) | 2
      target[out++] = distance
      if (!isShort) target[out++] = distance >> 8
    }
  })
  return out
}

/** Returns the length of the block, 0 if it does not fit into `target`. */
export function encodeLz4Block(input: Uint8Array, target: Uint8Array): number {
  let out = 0
  // A token holds a length up to 14. The rest of a longer one follows in bytes.
  const writeRest = (length: number): void => {
    for (let left = length - 15; left >= 0; left -= 255) target[out++] = Math.min(left, 255)
  }
  forEachSequence(input, (from, to, distance, length) => {
    const extra = Math.max(0, length - MIN_MATCH_BYTES)
    target[out++] = (Math.min(to - from, 15) << 4) | Math.min(extra, 15)
    writeRest(to - from)
    out = copyLiterals(input, from, to, target, out)
    if (length === 0) return
    target[out++] = distance
    target[out++] = distance >> 8
    writeRest(extra)
  })
  return out > target.length ? 0 : out
}

/** Returns the new end. What lies beyond `target` is counted, but not written. */
function copyLiterals(
  input: Uint8Array,
  from: number,
  to: number,
  target: Uint8Array,
  out: number,
): number {
  const length = to - from
  if (length >= LOOP_BELOW) asBuffer(input).copy(target, out, from, to)
  else for (let index = 0; index < length; index++) target[out + index] = input[from + index] ?? 0
  return out + length
}
