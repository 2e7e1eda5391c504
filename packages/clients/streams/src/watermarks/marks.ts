const MOST_MARKS = 128

/** Values that belong to rising offsets of a partition. It forgets some if there are too many. */
export class Marks<T> {
  #marks: { readonly offset: number; readonly value: T }[] = []
  #reached: T | undefined

  get lastOffset(): number {
    return this.#marks.at(-1)?.offset ?? -1
  }

  /** Replaces the marks at this offset and beyond it. */
  add(offset: number, value: T): void {
    while (this.#marks.length > 0 && this.lastOffset >= offset) this.#marks.pop()
    if (this.#marks.length === MOST_MARKS)
      this.#marks = this.#marks.filter((_mark, index) => index % 2 === 0)
    this.#marks.push({ offset, value })
  }

  /** Returns the value of the last mark at or before `offset`, and forgets the earlier ones. */
  reach(offset: number): T | undefined {
    while ((this.#marks[0]?.offset ?? Infinity) <= offset)
      this.#reached = this.#marks.shift()?.value
    return this.#reached
  }

  /** Like `reach`, but returns the value of the first mark beyond `offset`. */
  after(offset: number): T | undefined {
    this.reach(offset)
    return this.#marks[0]?.value
  }
}
