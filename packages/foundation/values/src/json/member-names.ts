import { jsonLabel } from './label.ts'
import type { JsonLabel } from './label.ts'
import { CLOSE_BRACE } from './scanner.ts'
import type { JsonScanner } from './scanner.ts'

const MAX_KNOWN_NAMES = 1000
const MAX_KNOWN_LENGTH = 200

interface Known<T> {
  /** The name with its quotes and its colon. */
  readonly label: JsonLabel
  /** The same after a brace, and after a comma. */
  readonly asFirst: JsonLabel
  readonly asNext: JsonLabel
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

  /** Consumes the brace and the first name. Returns its meaning, or undefined for `{}`. */
  first(json: JsonScanner): T | undefined {
    const expected = this.#beginning.next
    if (expected !== undefined && json.accept(expected.asFirst)) return this.#moveTo(expected)
    this.#previous = this.#beginning
    return json.open(CLOSE_BRACE) ? this.#readName(json) : undefined
  }

  /** As `first`, after a value. At the end it consumes the brace. */
  next(json: JsonScanner): T | undefined {
    const expected = this.#previous.next
    if (expected !== undefined && json.accept(expected.asNext)) return this.#moveTo(expected)
    return json.next(CLOSE_BRACE) ? this.#readName(json) : undefined
  }

  #moveTo(known: Known<T>): T {
    this.#previous = known
    return known.meaning
  }

  #readName(json: JsonScanner): T {
    const expected = this.#previous.next
    json.peek()
    if (expected !== undefined && json.accept(expected.label)) return this.#moveTo(expected)
    const name = json.name()
    let known = this.#known.get(name)
    if (known === undefined) {
      const meaning = this.#lookUp(name)
      if (this.#known.size >= MAX_KNOWN_NAMES || name.length > MAX_KNOWN_LENGTH) return meaning
      const after = (lead: string): JsonLabel => jsonLabel(`${lead}${JSON.stringify(name)}:`)
      known = {
        label: after(''),
        asFirst: after('{'),
        asNext: after(','),
        meaning,
        next: undefined,
      }
      this.#known.set(name, known)
    }
    this.#previous.next = known
    return this.#moveTo(known)
  }
}
