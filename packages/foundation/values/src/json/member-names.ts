import { jsonLabel } from './label.ts'
import type { JsonLabel } from './label.ts'
import type { JsonScanner } from './scanner.ts'

const MAX_KNOWN_NAMES = 1000
const MAX_KNOWN_LENGTH = 200

interface Known<T> {
  /** The name with its quotes and its colon. */
  readonly label: JsonLabel
  readonly meaning: T
  /** The name that followed it the last time. */
  next: Known<T> | undefined
}

/**
 * Reads the names of the objects at one place in a topic's records. They mostly come in the same
 * order, and to compare a name is much quicker than to decode it and look it up.
 */
export class MemberNames<T> {
  readonly #lookUp: (name: string) => T
  readonly #known = new Map<string, Known<T>>()
  readonly #beginning: Pick<Known<T>, 'next'> = { next: undefined }
  #previous = this.#beginning

  /** `lookUp` returns what a name means to the reader. Its results are cached. */
  constructor(lookUp: (name: string) => T) {
    this.#lookUp = lookUp
  }

  /** The next name is the first of an object. */
  rewind(): void {
    this.#previous = this.#beginning
  }

  /** Consumes a name with its colon, and returns its meaning. */
  read(json: JsonScanner): T {
    const expected = this.#previous.next
    if (expected === undefined || !json.accept(expected.label)) return this.#readUnexpected(json)
    this.#previous = expected
    return expected.meaning
  }

  #readUnexpected(json: JsonScanner): T {
    const { at } = json
    json.peek()
    if (json.at > at) return this.read(json)
    const name = json.name()
    let known = this.#known.get(name)
    if (known === undefined) {
      const meaning = this.#lookUp(name)
      if (this.#known.size >= MAX_KNOWN_NAMES || name.length > MAX_KNOWN_LENGTH) return meaning
      known = { label: jsonLabel(`${JSON.stringify(name)}:`), meaning, next: undefined }
      this.#known.set(name, known)
    }
    this.#previous.next = known
    this.#previous = known
    return known.meaning
  }
}
