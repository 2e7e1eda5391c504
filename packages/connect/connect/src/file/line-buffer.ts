import { isAscii, isUtf8 } from 'node:buffer'
import { LossError } from '../data/errors.ts'

const LINE_FEED = 10

/** Splits bytes into lines of UTF-8 that end with LF, CR or CR LF. */
export class LineBuffer {
  /** The number of bytes before the next line. */
  position: number
  /**
   * One character for each byte, because searching and slicing a string is much faster than
   * decoding each line.
   */
  #text = ''
  #at = 0
  #isAscii = true
  #nextReturn = -1

  constructor(position: number) {
    this.position = position
  }

  /** The number of bytes before the next chunk. */
  get end(): number {
    return this.position + this.#text.length - this.#at
  }

  push(chunk: Buffer): void {
    const bytes = Buffer.concat([Buffer.from(this.#text.slice(this.#at), 'latin1'), chunk])
    this.#text = bytes.toString('latin1')
    this.#at = 0
    this.#isAscii = isAscii(bytes)
    this.#nextReturn = this.#text.indexOf('\r')
  }

  /**
   * Undefined if no line is complete. A final CR is not, since an LF may follow. Throws LossError
   * for a line that is not UTF-8, and stays before it.
   */
  next(): string | undefined {
    const text = this.#text
    const start = this.#at
    const carriageReturn = this.#nextReturn
    let end = text.indexOf('\n', start)
    let after = end + 1
    const isCarriageReturnFirst = carriageReturn >= 0 && (end < 0 || carriageReturn < end)
    if (isCarriageReturnFirst) {
      if (carriageReturn === text.length - 1) return undefined
      end = carriageReturn
      after = end + (text.charCodeAt(end + 1) === LINE_FEED ? 2 : 1)
    }
    if (end < 0) return undefined
    const nextPosition = this.position + after - start
    const raw = text.slice(start, end)
    const line = this.#isAscii ? raw : this.#decode(raw, nextPosition)
    if (isCarriageReturnFirst) this.#nextReturn = text.indexOf('\r', after)
    this.#at = after
    this.position = nextPosition
    return line
  }

  #decode(raw: string, nextPosition: number): string {
    const bytes = Buffer.from(raw, 'latin1')
    if (isUtf8(bytes)) return bytes.toString()
    throw new LossError(
      `The line at byte ${this.position} is not UTF-8: convert the input, or skip the line by setting the offset's position to ${nextPosition}`,
    )
  }
}
