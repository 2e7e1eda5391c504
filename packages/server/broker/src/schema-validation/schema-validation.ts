import { schemaValidationConfig } from '@samsa/config'
import type { DynamicBrokerConfig, SchemaValidationConfig } from '@samsa/config'
import { RejectedBatch } from '@samsa/log'
import type { Logger, World } from '@samsa/ports'
import { RecordBatch } from '@samsa/protocol'
import type { RecordCursor, SchemaId } from '@samsa/protocol'
import { code } from '../base/error-codes.ts'
import { checkBatch, needsDeepCheck } from './batch-check.ts'
import type { BatchRules, RegistrySchema, Verdict } from './batch-check.ts'
import { fetchSchema, registryGet } from './registry-requests.ts'
import { SchemaCache } from './schema-cache.ts'
import { ValidationWorkers } from './validation-workers.ts'

/**
 * The event loop checks the ids of a batch up to these sizes, which takes less than a millisecond.
 */
const BRIEF_BYTES = 256 * 1024
const BRIEF_RECORDS = 2000
/** A worker gets this many of the schemas that a topic has used last. It asks for others. */
const RECENT_SCHEMAS = 16
const WARNING_INTERVAL_MS = 10_000

export interface SchemaValidationOptions {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logger: Logger
  /** The URL of the registry that runs beside this node. */
  readonly ownRegistryUrl?: (() => string | undefined) | undefined
}

/**
 * Validates produced batches against the schema registry, for the topics that have a rule
 * (docs/develop/schemas.md).
 */
export class SchemaValidation {
  readonly #options: SchemaValidationOptions
  readonly #workers: ValidationWorkers
  readonly #recent = new Map<string, readonly SchemaId[]>()
  #settings: SchemaValidationConfig
  #cache: SchemaCache
  #warnAtMs = -Infinity
  #isStopped = false

  constructor(options: SchemaValidationOptions) {
    const { world, config } = options
    this.#options = options
    this.#workers = new ValidationWorkers(world.compute)
    this.#settings = schemaValidationConfig(config.current)
    this.#cache = this.#newCache()
    config.onChange(() => {
      const { registryUrls } = this.#settings
      this.#settings = schemaValidationConfig(config.current)
      if (registryUrls.join() !== this.#settings.registryUrls.join()) this.#cache = this.#newCache()
    })
  }

  /**
   * Whether the topic has no rule, or a brief check with cached schemas finds the batch valid.
   * Otherwise `validate` decides.
   */
  acceptsAtOnce(topic: string, records: Uint8Array): boolean {
    const rules = this.#settings.rules.get(topic)
    if (rules === undefined) return true
    const cursor = briefCursor({ topic, rules }, records)
    const nowMs = this.#options.world.clock.monotonicMs()
    return (
      cursor !== undefined &&
      checkBatch(cursor, { topic, rules }, (id) => this.#cache.get(id, nowMs)).is === 'valid'
    )
  }

  /**
   * Validates a copy of the batch. If the registry is needed and unavailable, the rejection is
   * REQUEST_TIMED_OUT, which producers retry.
   */
  validate(
    topic: string,
    records: Uint8Array,
    done: (outcome: RejectedBatch | 'valid') => void,
  ): void {
    void this.#outcome(topic, new Uint8Array(records)).then((outcome) => {
      if (!this.#isStopped) done(outcome)
    })
  }

  /** Unfinished validations report no outcome, because the logs are closed next. */
  stop(): void {
    this.#isStopped = true
  }

  async #outcome(topic: string, copy: Uint8Array): Promise<RejectedBatch | 'valid'> {
    const verdict = await this.#decide(
      { topic, rules: this.#settings.rules.get(topic) ?? [] },
      copy,
    ).catch((error: Error) => {
      this.#warn(error.message)
      return {
        is: 'undecided',
        message:
          'The records could not be validated: the schema registry is not available to the broker',
      } as const
    })
    if (verdict.is === 'valid') return 'valid'
    const problem = { errorMessage: verdict.message, reason: verdict.message }
    if (verdict.is === 'undecided')
      return new RejectedBatch({ ...problem, errorCode: code.REQUEST_TIMED_OUT }, -1)
    if (!new RecordBatch(copy, 0).isCrcValid)
      return new RejectedBatch({ errorCode: code.CORRUPT_MESSAGE, reason: 'wrong CRC' }, -1)
    return new RejectedBatch(
      { ...problem, errorCode: code.INVALID_RECORD, recordErrors: verdict.recordErrors },
      -1,
    )
  }

  /** Each round adds or reloads a schema, so the loop ends. */
  async #decide(
    batchRules: BatchRules,
    records: Uint8Array,
  ): Promise<Exclude<Verdict, { is: 'incomplete' }>> {
    const { topic } = batchRules
    const nowMs = this.#options.world.clock.monotonicMs()
    const schemas = new Map<SchemaId, RegistrySchema>()
    const addCached = (id: SchemaId): boolean => {
      const cached = schemas.has(id) ? undefined : this.#cache.get(id, nowMs)
      if (cached !== undefined) schemas.set(id, cached)
      return cached !== undefined
    }
    this.#recent.get(topic)?.forEach(addCached)
    for (;;) {
      const cursor = briefCursor(batchRules, records)
      const verdict = cursor
        ? checkBatch(cursor, batchRules, (id) => schemas.get(id))
        : await this.#workers.validate({ ...batchRules, records, schemas })
      if (verdict.is === 'undecided') this.#warn(verdict.message)
      if (verdict.is !== 'incomplete') return verdict
      for (const id of verdict.missing) {
        if (addCached(id)) continue
        const schema = await this.#cache.reload(id)
        schemas.set(id, { ...schema, isFresh: true })
        // One unknown id rejects the batch.
        if (schema.subjects.size === 0) break
      }
      this.#recent.set(topic, [...schemas.keys()].slice(-RECENT_SCHEMAS))
    }
  }

  #newCache(): SchemaCache {
    const { world, config, ownRegistryUrl } = this.#options
    const { registryUrls } = this.#settings
    return new SchemaCache(world.clock, async (id, previous) => {
      const urls = registryUrls.length > 0 ? registryUrls : [ownRegistryUrl?.() ?? []].flat()
      const proxy = registryUrls.length > 0 ? undefined : false
      const get = registryGet(world, urls, config.current, proxy)
      return await fetchSchema(get, id, previous)
    })
  }

  #warn(reason: string): void {
    const nowMs = this.#options.world.clock.monotonicMs()
    if (nowMs < this.#warnAtMs) return
    this.#warnAtMs = nowMs + WARNING_INTERVAL_MS
    this.#options.logger.warn(
      'records cannot be validated against their schemas, and producers must retry',
      { reason },
    )
  }
}

/** Undefined if the batch is work for a worker. */
function briefCursor({ rules }: BatchRules, records: Uint8Array): RecordCursor | undefined {
  const batch = new RecordBatch(records, 0)
  if (
    rules.some(needsDeepCheck) ||
    records.length > BRIEF_BYTES ||
    batch.recordCount > BRIEF_RECORDS
  )
    return undefined
  return batch.cursorWithin(BRIEF_BYTES)
}
