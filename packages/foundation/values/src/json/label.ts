/**
 * A short JSON text that most records have, such as `,"total":`. It is compared and written four
 * bytes at a time.
 */
export interface JsonLabel {
  /** In bytes. */
  readonly length: number
  /** Little-endian. The last word ends with the label, and can overlap the one before. */
  readonly words: readonly number[]
}

export function jsonLabel(json: string): JsonLabel {
  const length = Buffer.byteLength(json)
  const bytes = Buffer.from(`${json}\0\0\0`)
  const last = Math.max(length - 4, 0)
  const words: number[] = []
  for (let at = 0; at < length; at += 4) words.push(bytes.readInt32LE(Math.min(at, last)))
  return { length, words }
}
