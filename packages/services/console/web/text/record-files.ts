// The files of Import. They are read as bytes, since a decoder would replace those that are not UTF-8.
import type { ExportedRecord } from '../data/api.ts'

const [LINE_FEED, CARRIAGE_RETURN] = [10, 13]
/** Of one request. */
const CHUNK = { records: 5000, characters: 4_000_000 }

/** Throws with the number of the first line that is no exported record. */
export function parseExport(file: Uint8Array): ExportedRecord[] {
  const decoder = new TextDecoder('utf-8', { fatal: true })
  return linesOf(file).flatMap((line, index) => {
    if (line.length === 0) return []
    try {
      const record = JSON.parse(decoder.decode(line))
      if (isBytes(record.keyBase64) && isBytes(record.valueBase64)) return [record]
    } catch {
      // It is reported below.
    }
    throw new Error(
      `Line ${index + 1} is not a record of Export: it needs keyBase64 and valueBase64.`,
    )
  })
}

/** Each line that is not empty is a value, without its line break. */
export function parseValues(file: Uint8Array): ExportedRecord[] {
  return linesOf(file)
    .filter((line) => line.length > 0)
    .map((line) => ({
      keyBase64: null,
      valueBase64: btoa(Array.from(line, (byte) => String.fromCharCode(byte)).join('')),
    }))
}

export function* inChunks(records: readonly ExportedRecord[]): Generator<ExportedRecord[]> {
  let [chunk, characters]: [ExportedRecord[], number] = [[], 0]
  for (const record of records) {
    const { length } = JSON.stringify(record)
    const isFull = chunk.length === CHUNK.records || characters + length > CHUNK.characters
    if (isFull && chunk.length > 0) {
      yield chunk
      ;[chunk, characters] = [[], 0]
    }
    chunk.push(record)
    characters += length
  }
  if (chunk.length > 0) yield chunk
}

function isBytes(value: unknown): boolean {
  return value === null || typeof value === 'string'
}

function linesOf(file: Uint8Array): Uint8Array[] {
  const lines: Uint8Array[] = []
  for (let start = 0; start < file.length;) {
    const found = file.indexOf(LINE_FEED, start)
    const end = found < 0 ? file.length : found
    const hasReturn = found > start && file[end - 1] === CARRIAGE_RETURN
    lines.push(file.subarray(start, hasReturn ? end - 1 : end))
    start = end + 1
  }
  return lines
}
