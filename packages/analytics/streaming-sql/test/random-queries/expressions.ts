// Random expressions, in our dialect and in DuckDB's. Values are small, and doubles are multiples
// of a quarter, so that nothing overflows or rounds.
import type { Prng } from '@samsa/stdx'

/** The same meaning in both dialects. */
export interface Sql {
  readonly ours: string
  readonly duckdb: string
}

/** Every stream, table and subquery has the key K and these columns, each named for its type. */
export const COLUMNS = {
  I: 'INTEGER',
  B: 'BIGINT',
  M: 'DECIMAL(9, 2)',
  D: 'DOUBLE',
  T: 'VARCHAR',
  F: 'BOOLEAN',
} as const
export type Type = keyof typeof COLUMNS
export const TYPES = Object.keys(COLUMNS) as [Type, ...Type[]]
export const WORDS = ['', 'a', 'ab', 'b', 'Ba', 'abb'] as const

/** Joins texts that are the same in both dialects, and pieces that may differ. */
export function sql(texts: TemplateStringsArray, ...pieces: (Sql | string | number)[]): Sql {
  const print = (dialect: keyof Sql) =>
    String.raw(
      texts,
      ...pieces.map((piece) => (typeof piece === 'object' ? piece[dialect] : piece)),
    )
  return { ours: print('ours'), duckdb: print('duckdb') }
}

export function listOf(items: readonly Sql[], separator = ', '): Sql {
  const print = (dialect: keyof Sql) => items.map((item) => item[dialect]).join(separator)
  return { ours: print('ours'), duckdb: print('duckdb') }
}

/** For what is NULL in standard SQL, but false or 0 in ksqlDB. */
export function orElse({ ours, duckdb }: Sql, value: string): Sql {
  return { ours: `(${ours})`, duckdb: `COALESCE(${duckdb}, ${value})` }
}

export class Expressions {
  readonly #random: Prng
  readonly #leaf: (type: Type) => Sql

  /** `leaf` gives a column or an aggregate of a type. */
  constructor(random: Prng, leaf: (type: Type) => Sql) {
    this.#random = random
    this.#leaf = leaf
  }

  /** It always has a leaf. */
  make(type: Type, depth = this.#random.below(3)): Sql {
    if (depth === 0) return this.#leaf(type)
    const first = (of = type) => this.make(of, depth - 1)
    const other = (of = type) => (this.#random.chance(0.35) ? this.#literal(of) : first(of))
    const forms = [
      () => sql`CASE WHEN ${first('F')} THEN ${other()} ELSE ${other()} END`,
      () => sql`CASE WHEN ${first('F')} THEN ${other()} END`,
      () => sql`COALESCE(${first()}, ${other()})`,
      ...this.#formsOf(type, first, other),
    ]
    return this.#random.pick(forms)!()
  }

  /** A condition that keeps most rows, since an empty result proves little. */
  filter(): Sql {
    return sql`(${this.make('F')} OR ${this.make('F')} OR NOT ${this.make('F')})`
  }

  #formsOf(type: Type, first: (of?: Type) => Sql, other: (of?: Type) => Sql): (() => Sql)[] {
    const random = this.#random
    const sign = random.pick(['+', '-'])
    const divide = random.pick([{ ours: '/', duckdb: '//' }, sql`%`])
    switch (type) {
      case 'I':
      case 'B':
        return [
          () => sql`(${first()} ${sign} ${other()})`,
          () => sql`(${first()} ${divide} NULLIF(${other('I')}, 0))`,
          () => sql`(${first(random.pick([type, 'I']))} * ${this.#literal(type)})`,
          () => sql`ABS(${first()})`,
          () => sql`(- ${first()})`,
        ]
      case 'M':
      case 'D':
        return [
          () => sql`(${first()} ${sign} ${other(random.pick([type, 'I']))})`,
          () => sql`(${first()} * ${other('I')})`,
          () => sql`CAST(${first('I')} AS ${COLUMNS[type]})`,
        ]
      case 'T':
        return [
          () => sql`CONCAT(${first()}, ${other()})`,
          () => sql`UCASE(${first()})`,
          () => sql`CAST(${first(random.pick(['I', 'B', 'F']))} AS VARCHAR)`,
        ]
      case 'F':
        return this.#conditions(first, other)
    }
  }

  #conditions(first: (of?: Type) => Sql, other: (of?: Type) => Sql): (() => Sql)[] {
    const random = this.#random
    const type = random.pick<Type>(['I', 'B', 'M', 'D', 'T'])
    const mixed = type === 'T' ? type : random.pick<Type>([type, 'I'])
    const operator = random.pick(['=', '<>', '<', '<=', '>', '>='])
    const compare = () => orElse(sql`${first(type)} ${operator} ${other(mixed)}`, 'false')
    return [
      compare,
      compare,
      () => orElse(sql`${first(type)} BETWEEN ${other(type)} AND ${other(mixed)}`, 'false'),
      () => orElse(sql`${first(type)} IN (${other(type)}, ${other(mixed)})`, 'false'),
      () => sql`(${first(type)} IS ${random.pick(['', 'NOT'])} NULL)`,
      () => sql`(${first(type)} IS DISTINCT FROM ${other(mixed)})`,
      () => sql`(${first('T')} LIKE '${random.pick(['a%', '%b', '_b%', '%a%b'])}')`,
      () => sql`(${first()} ${random.pick(['AND', 'OR'])} ${first()})`,
      () => sql`(NOT ${first()})`,
    ]
  }

  #literal(type: Type): Sql {
    const random = this.#random
    const whole = random.between(-2, 3)
    const texts = {
      I: `(${whole})`,
      B: `CAST(${whole} AS BIGINT)`,
      M: `(${whole}.25)`,
      D: `(${whole}.5E0)`,
      T: `'${random.pick(WORDS)}'`,
      F: String(whole > 0),
    }
    return sql`${texts[type]}`
  }
}
