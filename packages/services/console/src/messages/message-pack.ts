// The layout is that of the MessagePack specification (msgpack.org), "Formats".
import { decode } from '@msgpack/msgpack'
import { rejectWith } from '@samsa/http'
import { DecodeLimitError, DISPLAY_LIMITS } from '@samsa/values'

/**
 * For the types from 0xc0 to 0xdf: the bytes of the length after the type, and the further bytes
 * that this length does not count.
 */
const LENGTH_BYTES = [
  0, 0, 0, 0, 1, 2, 4, 1, 2, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2, 4, 2, 4, 2, 4,
]
const FIXED_BYTES = [
  0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 4, 8, 1, 2, 4, 8, 1, 2, 4, 8, 2, 3, 5, 9, 17, 0, 0, 0, 0, 0, 0, 0,
]

/**
 * Checks first that the bytes contain all items that they announce, so that the memory is
 * proportional to the record. Throws otherwise.
 */
export function decodeMessagePack(bytes: Buffer): unknown {
  for (let [at, missing, seen] = [0, 1, 0]; missing > 0; missing--, seen++) {
    if (missing > bytes.length - at) rejectWith(400, 'The MessagePack value is incomplete')
    if (seen + missing > DISPLAY_LIMITS.elements)
      throw new DecodeLimitError(DISPLAY_LIMITS.elements, 'elements')
    const type = bytes.readUInt8(at++)
    const lengthBytes = LENGTH_BYTES[type - 0xc0] ?? 0
    const length = lengthBytes > 0 ? bytes.readUIntBE(at, lengthBytes) : lengthInType(type)
    const isMap = type >> 4 === 0x8 || type === 0xde || type === 0xdf
    const isArray = type >> 4 === 0x9 || type === 0xdc || type === 0xdd
    at += lengthBytes + (FIXED_BYTES[type - 0xc0] ?? 0)
    if (isMap) missing += 2 * length
    else if (isArray) missing += length
    else at += length
  }
  return decode(bytes, { useBigInt64: true })
}

/** Of fixmap, fixarray and fixstr. */
function lengthInType(type: number): number {
  if (type < 0x80 || type >= 0xc0) return 0
  return type & (type < 0xa0 ? 0x0f : 0x1f)
}
