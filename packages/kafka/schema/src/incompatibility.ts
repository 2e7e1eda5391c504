import { invalid } from './invalid-schema.ts'

/** One reason why a schema cannot read the data of another. */
export interface Incompatibility {
  /** The `errorType` of Confluent's registry, such as READER_FIELD_MISSING_DEFAULT_VALUE. */
  readonly type: string
  /**
   * Avro: `/fields/1/type`. JSON Schema: `#/properties/price`. Protobuf: `#/Order/3`, with the
   * field's number.
   */
  readonly path: string
  /** A sentence for the reviewer of the change. */
  readonly description: string
  /** The message that the REST API returns. */
  readonly message: string
}

/** What the messages call the two schemas. */
export interface Roles {
  readonly reader: 'new' | 'old'
  readonly writer: 'new' | 'old'
}

/**
 * A type that is used in many places repeats its problems in each of them, so a list could grow
 * exponentially.
 */
export const MAX_INCOMPATIBILITIES = 100

const MAX_STEPS = 500_000

/**
 * Unions make a comparison quadratic. Returns a function that counts its steps, about one per field
 * or branch, and ends it at the limit.
 */
export function stepCounter(): (steps: number) => void {
  let total = 0
  return (steps) => {
    total += steps
    if (total > MAX_STEPS)
      invalid(`The schemas are too complex to compare: they need more than ${MAX_STEPS} steps`)
  }
}

/** Results by the pair of types that was compared. */
export class PairMap<Key, Value> {
  readonly #byReader = new Map<Key, Map<Key, Value>>()

  get(reader: Key, writer: Key): Value | undefined {
    return this.#byReader.get(reader)?.get(writer)
  }

  set(reader: Key, writer: Key, value: Value): void {
    this.#byReader.set(
      reader,
      (this.#byReader.get(reader) ?? new Map<Key, Value>()).set(writer, value),
    )
  }

  delete(reader: Key, writer: Key): void {
    this.#byReader.get(reader)?.delete(writer)
  }
}
