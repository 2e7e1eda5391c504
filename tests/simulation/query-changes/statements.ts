import type { Prng } from '@samsa/stdx'

const on = (topic: string): string => `WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON')`

/** The versions of the sources, of the table RESULT and of the stream LABELLED. */
export class Statements {
  /** The source of the table. */
  readonly input: 'events' | 'items'
  /** Whether the sources have their wider number and their second nested field. */
  isWide = false
  readonly #random: Prng
  #columns = 1
  #select = ''
  readonly #labelled = ['id', 'label']

  constructor(random: Prng) {
    this.#random = random
    this.input = random.chance(0.5) ? 'events' : 'items'
  }

  sources(suffix = ''): string {
    const rest = this.isWide ? 'v BIGINT, s STRUCT<b INT, a INT>' : 'v INT, s STRUCT<a INT>'
    const columns = `id INT, g STRING, ${rest}`
    return `
      CREATE OR REPLACE STREAM events${suffix} (k STRING KEY, ${columns}) ${on(`events${suffix}`)};
      CREATE OR REPLACE TABLE items${suffix} (k STRING PRIMARY KEY, ${columns}) ${on(`items${suffix}`)};
      CREATE OR REPLACE TABLE labels${suffix} (name STRING PRIMARY KEY, label STRING) ${on(`labels${suffix}`)};`
  }

  /** Any of its filter, its grouping, its joins and its columns may differ from the last one. */
  nextTable(): string {
    if (this.#random.chance(0.5)) this.#columns++
    const operands = ['v', 'v + 1', 's->a', ...(this.isWide ? ['s->b'] : [])]
    const isGrouped = this.input === 'events' || this.#random.chance(0.4)
    const calls = isGrouped ? ['SUM', 'COUNT', ...(this.input === 'events' ? ['MAX'] : [])] : ['']
    const columns = Array.from(
      { length: this.#columns },
      (_, index) => `CAST(${this.#pick(calls)}(${this.#pick(operands)}) AS BIGINT) AS c${index}`,
    )
    const key = isGrouped ? this.#pick(['k', 'g']) : 'k'
    const join = this.#pick(['', '', 'JOIN labels# ON k = name', 'JOIN labels# ON g = name'])
    const filter = this.#pick(['', 'WHERE v > 4', 'WHERE v % 2 = 0', "WHERE k > 'k2'"])
    const group = isGrouped ? `GROUP BY ${key} HAVING COUNT(*) > ${this.#pick(['0', '2'])}` : ''
    this.#select = `SELECT ${key} AS key1, ${columns.join(', ')} FROM ${this.input}# ${join} ${filter} ${group}`
    return `CREATE OR REPLACE TABLE result AS ${this.#select.replaceAll('#', '')};`
  }

  /** Every version has one result for each event. */
  nextStream(): string {
    const columns = this.#labelled
    columns.push(`${this.#pick(['v', 's->a', 'events.ROWTIME'])} AS c${columns.length}`)
    const key = this.#pick(['k', 'g'])
    return `CREATE OR REPLACE STREAM labelled AS SELECT ${key} AS key1, ${columns.join(', ')}
      FROM events LEFT JOIN labels ON ${key} = name;`
  }

  /** The topic of the table as another program sees it. */
  topicReader(): string {
    const columns = Array.from({ length: this.#columns }, (_, index) => `c${index} BIGINT`)
    return `CREATE OR REPLACE TABLE seen (key1 STRING PRIMARY KEY, ${columns.join(', ')}) ${on('RESULT')};`
  }

  afresh(): string {
    return `${this.sources('2')} SET 'auto.offset.reset' = 'earliest';
      CREATE TABLE afresh AS ${this.#select.replaceAll('#', '2')};`
  }

  #pick(choices: readonly string[]): string {
    return this.#random.pick(choices) ?? ''
  }
}
