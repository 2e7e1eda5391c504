import { rejectWith } from '@samsa/http'

const MAX_ELEMENT_LENGTH = 4 * 1024 * 1024

/** Cuts the objects out of a JSON array that arrives in pieces and may never end. */
export class ArrayReader {
  /** The start of an object that has not ended. */
  #open = ''
  #depth = 0
  #isInString = false
  #isEscaped = false

  get isWithinObject(): boolean {
    return this.#depth > 0
  }

  /** Returns the text of each object that ends in this piece. */
  read(text: string): string[] {
    const objects: string[] = []
    let start = 0
    for (let at = 0; at < text.length; at++) {
      const sign = text[at]
      if (this.#isEscaped) this.#isEscaped = false
      else if (sign === '"') this.#isInString = !this.#isInString
      else if (this.#isInString) this.#isEscaped = sign === '\\'
      else if (sign === '{') {
        if (this.#depth === 0) start = at
        this.#depth++
      } else if (sign === '}') {
        this.#depth--
        if (this.#depth !== 0) continue
        objects.push(this.#open + text.slice(start, at + 1))
        this.#open = ''
      }
    }
    if (this.#depth > 0) this.#open += text.slice(start)
    if (this.#open.length > MAX_ELEMENT_LENGTH)
      rejectWith(502, `A row has more than ${MAX_ELEMENT_LENGTH} characters`)
    return objects
  }
}
