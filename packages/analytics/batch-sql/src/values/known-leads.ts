const MAX_MEMBERS = 256
const MAX_WORDS = 16

/**
 * The *lead* of an object's member is what comes between the previous value and its own, such as
 * `,"total":`. The records of a topic mostly have the same leads in the same order, and to compare
 * one is much quicker than to check it and to look its name up.
 */
export class KnownLeads {
  /** By member: what the caller has stored with the lead. */
  readonly indexes = new Int32Array(MAX_MEMBERS)
  /** By member: the length in bytes, or 0. */
  readonly #lengths = new Int32Array(MAX_MEMBERS)
  /** Four bytes each. The last word of a lead ends with it, and can overlap the one before. */
  readonly #words = new Int32Array(MAX_MEMBERS * MAX_WORDS)

  /** The length of the member's lead if `view[start, limit)` begins with it; otherwise 0. */
  match(member: number, view: DataView, start: number, limit: number): number {
    const length = member < MAX_MEMBERS ? this.#lengths[member]! : 0
    const last = start + length - 4
    if (length === 0 || start + length > limit) return 0
    const words = this.#words
    let word = member * MAX_WORDS
    for (let at = start; at < last; at += 4) if (view.getInt32(at, true) !== words[word++]) return 0
    return view.getInt32(last, true) === words[word] ? length : 0
  }

  /** Replaces the member's lead, which has at least four bytes. */
  learn(member: number, view: DataView, start: number, end: number, index: number): void {
    if (member >= MAX_MEMBERS || end - start > 4 * MAX_WORDS) return
    let word = member * MAX_WORDS
    for (let at = start; at < end; at += 4)
      this.#words[word++] = view.getInt32(Math.min(at, end - 4), true)
    this.#lengths[member] = end - start
    this.indexes[member] = index
  }
}
