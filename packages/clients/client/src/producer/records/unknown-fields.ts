import type { Cluster } from '../../cluster.ts'
import { suggestedName } from '../../configuration/other-names.ts'

const FIELDS = ['topic', 'partition', 'key', 'value', 'headers', 'timestampMs']

/**
 * Warns of the first record with fields that a producer ignores. It is no error, because TypeScript
 * allows further fields in an object that is not a literal.
 */
export class UnknownFields {
  readonly #cluster: Cluster
  #hasWarned = false
  #lastTopic: string | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  check(record: object): void {
    if (this.#hasWarned) return
    for (const name in record) if (!isField(name)) return this.#warn(record)
  }

  /** For `enqueue`, which is too fast for a check of each record. */
  checkFirstOfTopic(record: { readonly topic: string }): void {
    if (record.topic === this.#lastTopic) return
    this.#lastTopic = record.topic
    this.check(record)
  }

  #warn(record: object): void {
    // A consumed record, or a copy of one, may be sent on as it is.
    if ('offset' in record) return
    for (const [name, value] of Object.entries(record)) {
      if (value === undefined || isField(name)) continue
      const meant = name === 'partitionKey' ? 'key' : suggestedName(name, FIELDS)
      const hint =
        meant === undefined ? `expected ${FIELDS.join(', ')}` : `did you mean '${meant}'?`
      this.#cluster.warnOnce(
        `The producer ignores the unknown field '${name}' of a record: ${hint}`,
      )
      this.#hasWarned = true
    }
  }
}

/** Three times as fast as `FIELDS.includes`. */
function isField(name: string): boolean {
  switch (name) {
    case 'topic':
    case 'partition':
    case 'key':
    case 'value':
    case 'headers':
    case 'timestampMs':
      return true
    default:
      return false
  }
}
