import { RegistryError, SchemaRegistryClient } from '@samsa/serde'
import type { SchemaInfo } from '@samsa/serde'
import type { Catalog, Change, TopicDescription } from '@samsa/streaming-sql'

/** What the statements of a request would have done so far. Later ones are planned against it. */
export class Rehearsal {
  catalog: Catalog
  /** Undefined for a topic that would be deleted. */
  readonly topics = new Map<string, TopicDescription | undefined>()
  readonly registry: SchemaRegistryClient | undefined
  readonly #subjects = new Map<string, SchemaInfo | undefined>()

  constructor(catalog: Catalog, registry: SchemaRegistryClient | undefined) {
    this.catalog = catalog
    this.registry = registry && new RehearsedRegistry(registry, this.#subjects)
  }

  apply(change: Change): void {
    const { createTopic, schemas, deleteTopic } = change
    this.catalog = this.catalog.apply(change)
    if (createTopic !== undefined) {
      const { name, partitions, replicas = 1 } = createTopic
      this.topics.set(name, { partitions, replicas })
    }
    for (const { subject, schema } of schemas) this.#subjects.set(subject, schema)
    if (deleteTopic === undefined) return
    this.topics.set(deleteTopic.name, undefined)
    for (const subject of deleteTopic.subjects) this.#subjects.set(subject, undefined)
  }
}

type Method<Name extends keyof SchemaRegistryClient> = SchemaRegistryClient[Name]

/** Answers the planner's questions as if these subjects had been registered or deleted. */
class RehearsedRegistry extends SchemaRegistryClient {
  readonly #real: SchemaRegistryClient
  readonly #subjects: ReadonlyMap<string, SchemaInfo | undefined>

  constructor(real: SchemaRegistryClient, subjects: ReadonlyMap<string, SchemaInfo | undefined>) {
    super({ url: real.urls.join() })
    this.#real = real
    this.#subjects = subjects
  }

  override request: Method<'request'> = (...request) => this.#real.request(...request)

  override subjects: Method<'subjects'> = async (query) => {
    const all = new Set([...(await this.#real.subjects(query)), ...this.#subjects.keys()])
    return [...all].filter((name) => !this.#subjects.has(name) || this.#subjects.get(name))
  }

  override version: Method<'version'> = async (subject, ...rest) => {
    if (!this.#subjects.has(subject)) return await this.#real.version(subject, ...rest)
    const schema = this.#subjects.get(subject)
    if (schema === undefined) throw new RegistryError(404, 40_401, `${subject} would be deleted`)
    return { ...schema, subject, version: 1, id: 0 }
  }

  /** Only the registry can tell, when the statement runs. */
  override testCompatibility: Method<'testCompatibility'> = async (subject, ...rest) =>
    this.#subjects.has(subject)
      ? { isCompatible: true, messages: [] }
      : await this.#real.testCompatibility(subject, ...rest)
}
