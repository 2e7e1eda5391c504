import { asBuffer } from '@samsa/stdx'
import { ZERO_UUID } from '../schema/plan.ts'

/**
 * Strings and uuids out of bytes. Those of a request recur (topics, groups, client ids), so short
 * ones are looked up in a small table first: the same name is then the same string, which is
 * cheaper to make and whose hash is computed once.
 */

/** Longer strings are not worth the comparison. */
const INTERNED_BYTES = 64

const strings: (string | undefined)[] = Array.from({ length: 2048 })

/** The UTF-8 string of `length` bytes at `start`; malformed sequences become U+FFFD, as in Java. */
export function readString(bytes: Uint8Array, start: number, length: number): string {
  if (length === 0) return ''
  const end = start + length
  if (length > INTERNED_BYTES) return asBuffer(bytes).utf8Slice(start, end)
  let hash = length
  let seen = 0
  for (let i = start; i < end; i++) {
    const byte = bytes[i] ?? 0
    hash = (Math.imul(hash, 31) + byte) | 0
    seen |= byte
  }
  if (seen > 0x7f) return asBuffer(bytes).utf8Slice(start, end)
  const slot = (hash ^ (hash >>> 13)) & 2047
  const known = strings[slot]
  if (known !== undefined && isAscii(known, bytes, start, length)) return known
  const fresh = asBuffer(bytes).latin1Slice(start, end)
  strings[slot] = fresh
  return fresh
}

function isAscii(text: string, bytes: Uint8Array, start: number, length: number): boolean {
  if (text.length !== length) return false
  for (let i = 0; i < length; i++) if (text.charCodeAt(i) !== bytes[start + i]) return false
  return true
}

const UUIDS = 1024
const uuidWords = new Int32Array(UUIDS * 4)
const uuids: string[] = Array.from({ length: UUIDS }, () => ZERO_UUID)

/** The uuid at `start`, whose 16 bytes `view` has at the same position. */
export function readUuid(bytes: Buffer, view: DataView, start: number): string {
  const a = view.getInt32(start)
  const b = view.getInt32(start + 4)
  const c = view.getInt32(start + 8)
  const d = view.getInt32(start + 12)
  if ((a | b | c | d) === 0) return ZERO_UUID
  const hash = a ^ Math.imul(b, 0x9e3779b1) ^ Math.imul(c, 0x85ebca6b) ^ d
  const slot = (hash ^ (hash >>> 15)) & (UUIDS - 1)
  const at = slot * 4
  const known = uuids[slot]
  const isCached =
    known !== undefined &&
    uuidWords[at] === a &&
    uuidWords[at + 1] === b &&
    uuidWords[at + 2] === c &&
    uuidWords[at + 3] === d
  if (isCached) return known
  const fresh = bytes.base64urlSlice(start, start + 16)
  uuidWords[at] = a
  uuidWords[at + 1] = b
  uuidWords[at + 2] = c
  uuidWords[at + 3] = d
  uuids[slot] = fresh
  return fresh
}

const written: string[] = Array.from({ length: UUIDS }, () => ZERO_UUID)
const writtenWords = new Int32Array(UUIDS * 4)

/**
 * Writes the 16 bytes of a uuid; the caller reserves the space. Returns false if the text is not a
 * uuid.
 */
export function writeUuid(buffer: Buffer, view: DataView, position: number, text: string): boolean {
  if (text.length !== 22) return false
  const hash =
    (text.charCodeAt(3) << 12) ^
    (text.charCodeAt(9) << 8) ^
    (text.charCodeAt(14) << 4) ^
    text.charCodeAt(20) ^
    (text.charCodeAt(6) << 2)
  const slot = (hash ^ (hash >>> 9)) & (UUIDS - 1)
  const at = slot * 4
  if (written[slot] !== text) {
    if (buffer.base64urlWrite(text, position, 16) !== 16) return false
    written[slot] = text
    for (let i = 0; i < 4; i++) writtenWords[at + i] = view.getInt32(position + 4 * i)
    return true
  }
  view.setInt32(position, writtenWords[at] ?? 0)
  view.setInt32(position + 4, writtenWords[at + 1] ?? 0)
  view.setInt32(position + 8, writtenWords[at + 2] ?? 0)
  view.setInt32(position + 12, writtenWords[at + 3] ?? 0)
  return true
}
