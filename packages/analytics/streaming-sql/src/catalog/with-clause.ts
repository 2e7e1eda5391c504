import { nearestName } from '@samsa/stdx'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { checkUnique } from '../syntax/literals.ts'
import type { Property } from '../syntax/statement.ts'

const OF_EVERY_CREATE = [
  'KAFKA_TOPIC',
  'PARTITIONS',
  'REPLICAS',
  'RETENTION_MS',
  'FORMAT',
  'KEY_FORMAT',
  'VALUE_FORMAT',
  'KEY_DELIMITER',
  'VALUE_DELIMITER',
  'KEY_SCHEMA_ID',
  'VALUE_SCHEMA_ID',
  'KEY_SCHEMA_FULL_NAME',
  'VALUE_SCHEMA_FULL_NAME',
  'VALUE_AVRO_SCHEMA_FULL_NAME',
  'KEY_PROTOBUF_NULLABLE_REPRESENTATION',
  'VALUE_PROTOBUF_NULLABLE_REPRESENTATION',
  'WRAP_SINGLE_VALUE',
  'TIMESTAMP',
  'TIMESTAMP_FORMAT',
] as const

/** The properties that each kind of statement can have after WITH. */
export const WITH_PROPERTIES = {
  'create-source': [...OF_EVERY_CREATE, 'WINDOW_TYPE', 'WINDOW_SIZE'],
  'create-as': OF_EVERY_CREATE,
  'insert-query': ['QUERY_ID'],
} as const

export type PropertyName = (typeof WITH_PROPERTIES)[keyof typeof WITH_PROPERTIES][number]

/** The properties of a statement. Its methods throw a SqlError for a value of the wrong type. */
export class WithClause {
  readonly #properties: ReadonlyMap<string, Property>
  readonly #start: Position | undefined

  /** Throws a SqlError for a property that is not among `known`. */
  constructor(
    statement: { readonly properties: readonly Property[]; readonly at?: Position },
    known: readonly string[],
  ) {
    const all = statement.properties.map((entry) => ({ ...entry, name: entry.name.toUpperCase() }))
    checkUnique(all, 'property')
    const unknown = all.find(({ name }) => !known.includes(name))
    if (unknown) {
      const nearest = nearestName(unknown.name, known)
      throw new SqlError(`This statement has no property ${unknown.name}.`, {
        at: unknown.at,
        suggestion: nearest ? `Did you mean ${nearest}?` : `It has ${known.join(', ')}.`,
      })
    }
    this.#properties = new Map(all.map((entry) => [entry.name, entry]))
    this.#start = statement.at
  }

  has(name: PropertyName): boolean {
    return this.#properties.has(name)
  }

  /** The position of the first of these properties that is there, or else that of the statement. */
  at(...names: PropertyName[]): Position | undefined {
    const name = names.find((candidate) => this.has(candidate))
    return name === undefined ? this.#start : this.#properties.get(name)?.at
  }

  text(name: PropertyName): string | undefined {
    const value = this.#properties.get(name)?.value
    if (value === undefined || value.type === 'STRING') return value?.text
    throw this.error(name, `${name} must be a string.`, 'Put its value in single quotes.')
  }

  integer(name: PropertyName, lowest: number, highest = 2 ** 31 - 1): number | undefined {
    const text = this.#properties.get(name)?.value.text
    if (text === undefined) return undefined
    const value = /^-?\d+$/.test(text) ? Number(text) : NaN
    if (value >= lowest && value <= highest) return value
    const suggestion = `Use a whole number from ${lowest} to ${highest}.`
    throw this.error(name, `${name} cannot be ${text}.`, suggestion)
  }

  flag(name: PropertyName): boolean | undefined {
    const text = this.#properties.get(name)?.value.text.toLowerCase()
    if (text === undefined) return undefined
    if (text === 'true' || text === 'false') return text === 'true'
    throw this.error(name, `${name} cannot be ${text}.`, 'Use true or false.')
  }

  /** The value of a property that has two names. */
  either(first: PropertyName, second: PropertyName): string | undefined {
    if (!this.has(first) || !this.has(second)) return this.text(first) ?? this.text(second)
    throw this.error(second, `${first} and ${second} exclude each other.`, 'Remove one of them.')
  }

  error(name: PropertyName, problem: string, suggestion: string): SqlError {
    return new SqlError(problem, { at: this.at(name), suggestion })
  }
}
