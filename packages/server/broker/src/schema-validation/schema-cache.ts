import type { Clock } from '@samsa/ports'
import type { SchemaId } from '@samsa/protocol'
import { setNewest } from '@samsa/stdx'
import type { RegistrySchema } from './batch-check.ts'

type Fetch = (id: SchemaId, previous: RegistrySchema | undefined) => Promise<RegistrySchema>

/** A deleted version is accepted for about this time. */
const REFRESH_MS = 30_000
const MAX_SCHEMAS = 10_000

/**
 * The schemas that producers have used. They stay usable while the registry is unavailable. Unknown
 * ids are not kept.
 */
export class SchemaCache {
  readonly #clock: Clock
  readonly #fetch: Fetch
  readonly #entries = new Map<SchemaId, { readonly schema: RegistrySchema; refreshAtMs: number }>()
  readonly #loading = new Map<SchemaId, Promise<RegistrySchema>>()

  constructor(clock: Clock, fetch: Fetch) {
    this.#clock = clock
    this.#fetch = fetch
  }

  /** Refreshes an old entry in the background. `nowMs` is on the monotonic clock. */
  get(id: SchemaId, nowMs: number): RegistrySchema | undefined {
    const entry = this.#entries.get(id)
    if (entry !== undefined && entry.refreshAtMs <= nowMs) {
      entry.refreshAtMs = nowMs + REFRESH_MS
      this.load(id).catch(() => undefined)
    }
    return entry?.schema
  }

  /** Asks the registry. Concurrent calls share a request. */
  load(id: SchemaId): Promise<RegistrySchema> {
    const loading =
      this.#loading.get(id) ?? this.#request(id).finally(() => this.#loading.delete(id))
    this.#loading.set(id, loading)
    return loading
  }

  /**
   * Like `load`, but with a request that starts after this call, and so finds all versions that
   * were registered before it.
   */
  async reload(id: SchemaId): Promise<RegistrySchema> {
    await this.#loading.get(id)
    return await this.load(id)
  }

  async #request(id: SchemaId): Promise<RegistrySchema> {
    const schema = await this.#fetch(id, this.#entries.get(id)?.schema)
    const refreshAtMs = this.#clock.monotonicMs() + REFRESH_MS
    if (schema.subjects.size === 0) this.#entries.delete(id)
    else setNewest(this.#entries, id, { schema, refreshAtMs }, MAX_SCHEMAS)
    return schema
  }
}
