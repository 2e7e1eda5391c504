// Strings are the default serde, so binary keys and values get read as strings too. Each byte that
// is not UTF-8 becomes a lone surrogate, U+DC00 plus the byte, and is written as it was (PEP 383).
import { isUtf8 } from 'node:buffer'

const ESCAPE_BASE = 0xdc00
/** In Latin-1: what may be the bytes of one character, or else any other byte beyond ASCII. */
const SEQUENCE =
  /[\xc2-\xdf][\x80-\xbf]|[\xe0-\xef][\x80-\xbf]{2}|[\xf0-\xf4][\x80-\xbf]{3}|[\x80-\xff]/g
const ESCAPED_BYTE = /([\udc80-\udcff])/u

export function decodeUtf8(bytes: Buffer, start = 0, end = bytes.length): string {
  const text = bytes.utf8Slice(start, end)
  if (!text.includes('\ufffd')) return text
  return bytes.toString('latin1', start, end).replace(SEQUENCE, (characters) => {
    const sequence = Buffer.from(characters, 'latin1')
    if (isUtf8(sequence)) return sequence.toString()
    return String.fromCharCode(...Array.from(sequence, (byte) => ESCAPE_BASE + byte))
  })
}

export function encodeUtf8(text: string): Buffer {
  if (text.isWellFormed()) return Buffer.from(text)
  const pieces = text
    .split(ESCAPED_BYTE)
    .map((piece, index) =>
      index % 2 === 0 ? Buffer.from(piece) : Buffer.of(piece.charCodeAt(0) - ESCAPE_BASE),
    )
  return Buffer.concat(pieces)
}
