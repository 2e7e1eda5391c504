const NUMBERED = /^(?<stem>.*?)(?:_(?<number>\d+))?$/s
const UNNAMED = 'KSQL_COL'

/** Names for columns without an alias. They are ksqlDB's, because they end up in records. */
export class GeneratedNames {
  /** The numbers that are taken for each stem. A name without a number takes 0. */
  readonly #taken = new Map<string, Set<number>>()

  constructor(existing: readonly string[]) {
    for (const name of existing) {
      const { stem = name, number = '0' } = NUMBERED.exec(name)?.groups ?? {}
      this.#numbers(stem).add(Number(number))
    }
  }

  /** Returns the first free one of NAME, NAME_1, NAME_2 and so on. */
  like(name: string): string {
    const stem = NUMBERED.exec(name)?.groups?.['stem'] ?? name
    const numbers = this.#numbers(stem)
    let number = 0
    while (numbers.has(number)) number++
    numbers.add(number)
    return number === 0 && stem !== UNNAMED ? stem : `${stem}_${number}`
  }

  /** Returns the first free one of KSQL_COL_0, KSQL_COL_1 and so on. */
  unnamed(): string {
    return this.like(UNNAMED)
  }

  #numbers(stem: string): Set<number> {
    const numbers = this.#taken.get(stem) ?? new Set()
    this.#taken.set(stem, numbers)
    return numbers
  }
}
