// Text in the character sets of MariaDB and MySQL.
import mysql from 'mysql2'

/** The character sets that the Encoding Standard names differently. */
const encodings: Readonly<Record<string, string>> = {
  ucs2: 'utf-16be',
  utf16: 'utf-16be',
  utf16le: 'utf-16le',
  latin7: 'iso-8859-13',
  koi8r: 'koi8-r',
  koi8u: 'koi8-u',
  cp932: 'shift_jis',
  ujis: 'euc-jp',
  eucjpms: 'euc-jp',
  euckr: 'euc-kr',
  tis620: 'tis-620',
  macroman: 'macintosh',
}

const charsetsByCollation = new Map(
  Object.entries(mysql.Charsets).map(([name, id]) => [id, name.toLowerCase().split('_')[0]]),
)

/** MariaDB adds 1024 for NO PAD, and has 256 numbers for each Unicode set from 2048 on. */
export const charsetOf = (collation: number): string | undefined =>
  collation < 2048
    ? charsetsByCollation.get(collation % 1024)
    : ['utf8mb3', 'utf8mb4', 'ucs2', 'utf16', 'utf32'][(collation - 2048) >> 8]

type Decode = (bytes: Buffer) => string

const range = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index)

/**
 * The Hangul syllables that Node's EUC-KR lacks, by their two bytes. The servers give them the free
 * codes from 0x8141 on, in the order of Unicode.
 */
function addedSyllables(decode: Decode): Map<number, string> {
  const basic = range(0xb0, 0xc8).flatMap((lead) => range(0xa1, 0xfe).flatMap((end) => [lead, end]))
  const known = new Set(decode(Buffer.from(basic)))
  const ends = [...range(0x41, 0x5a), ...range(0x61, 0x7a), ...range(0x81, 0xfe)]
  const codes = range(0x81, 0xc6).flatMap((lead) =>
    ends.filter((end) => lead < 0xa1 || end < 0xa1).map((end) => lead * 256 + end),
  )
  const syllables = range(0xac_00, 0xd7_a3)
    .map((point) => String.fromCodePoint(point))
    .filter((syllable) => !known.has(syllable))
  return new Map(syllables.map((syllable, index) => [codes[index] ?? 0, syllable]))
}

let syllables: Map<number, string> | undefined

function withAllSyllables(decode: Decode): Decode {
  const added = (syllables ??= addedSyllables(decode))
  return (bytes) => {
    let [text, start] = ['', 0]
    for (let at = 0; at + 1 < bytes.length; at += bytes.readUInt8(at) > 0x80 ? 2 : 1) {
      const syllable = added.get(bytes.readUInt16BE(at))
      if (syllable === undefined) continue
      text += decode(bytes.subarray(start, at)) + syllable
      start = at + 2
    }
    return text + decode(bytes.subarray(start))
  }
}

/** Throws a RangeError for an unknown character set. */
export function decoderFor(charset: string): Decode {
  const decoder = new TextDecoder(encodings[charset] ?? charset, { ignoreBOM: true })
  const decode: Decode = (bytes) => decoder.decode(bytes)
  return charset === 'euckr' ? withAllSyllables(decode) : decode
}
