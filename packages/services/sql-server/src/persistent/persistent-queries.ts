import { addressText, messageOf } from '@samsa/stdx'
import type { Edit, Source } from '@samsa/streaming-sql'
import type { AuthoredApplication, SharedState } from '../commands/shared-state.ts'
import type { Environment } from '../context.ts'
import { findUnfinished, removeApplication, removeStores } from './cleanup.ts'
import { RunningQuery } from './running-query.ts'
import { findWriters } from './upstream.ts'
import type { QueryEnvironment } from './upstream.ts'

/** Keeps the queries of this server equal to those of the catalog. */
export class PersistentQueries {
  /** By application id. */
  readonly running = new Map<string, RunningQuery>()
  readonly #environment: QueryEnvironment
  readonly #state: SharedState
  /** By the id of the query. */
  readonly #stopping = new Map<string, Promise<void>>()
  readonly #cleaning = new Set<Promise<void>>()
  /** The terminated applications that this server has dealt with. */
  readonly #retired = new WeakSet<AuthoredApplication>()

  constructor(environment: Environment, state: SharedState) {
    this.#environment = { ...environment, writtenUntil: this.writtenUntil.bind(this) }
    this.#state = state
  }

  /** Starts, changes and stops queries after the catalog has changed. */
  update(): void {
    if (this.#environment.stopping.aborted) return
    const { catalog, applications, retired } = this.#state
    for (const [id, application] of applications) {
      const { applicationId } = application
      const query = catalog.query(id)
      if (this.running.has(applicationId))
        this.running.get(applicationId)?.update(query, application)
      else this.running.set(applicationId, new RunningQuery(this.#environment, query, application))
    }
    const ended = [...retired.values()].filter((application) => !this.#retired.has(application))
    const [own, others] = [true, false].map((isOwn) =>
      ended.filter(({ applicationId }) => this.running.has(applicationId) === isOwn),
    )
    for (const application of ended) this.#retired.add(application)
    for (const application of own ?? []) this.#clean(() => this.#retire(application))
    if (others?.length) this.#clean(() => this.#finishRemovals(others))
  }

  /** Resolves when the queries that these edits end or replace have stopped. */
  async settle(edits: readonly Edit[]): Promise<void> {
    this.update()
    for (const edit of edits) {
      if (edit.kind === 'drop-query') await this.#stopping.get(edit.id)
      if (edit.kind === 'put-query') await this.#find(edit.query.id)?.settle()
    }
  }

  /** The query whose stores have the rows of a table, or will soon. */
  keeperOf({ name }: Source): RunningQuery | undefined {
    const query = this.#find(this.#state.catalog.ownQuery(name)?.id ?? '')
    return query?.servesLookups === true ? query : undefined
  }

  /**
   * A time on the monotonic clock: the queries that write a topic have written the results of all
   * that their sources had then. Undefined if there is no query for which `reader` has to wait.
   */
  async writtenUntil(topic: string, reader?: string): Promise<number | undefined> {
    const timesMs = findWriters(this.#state.catalog, topic, reader).map(
      async ({ id }) => (await this.#find(id)?.streams?.processedUntil()) ?? -Infinity,
    )
    return timesMs.length === 0 ? undefined : Math.min(...(await Promise.all(timesMs)))
  }

  /** The addresses of the servers that take part in any query. */
  addresses(): Set<string> {
    const instances = [...this.running.values()].flatMap(
      ({ streams }) => streams?.metadataForAllStreamsClients() ?? [],
    )
    return new Set(instances.map((instance) => addressText(instance)))
  }

  async close(): Promise<void> {
    await Promise.all([...this.running.values().map((query) => query.stop()), ...this.#cleaning])
  }

  #find(id: string): RunningQuery | undefined {
    return this.running.get(this.#state.applications.get(id)?.applicationId ?? '')
  }

  async #retire(application: AuthoredApplication): Promise<void> {
    const { applicationId } = application
    const query = this.running.get(applicationId)
    if (query === undefined) return
    this.running.delete(applicationId)
    this.#stopping.set(query.id, query.stop())
    await this.#stopping.get(query.id)
    this.#stopping.delete(query.id)
    removeStores(this.#environment, applicationId)
    await removeApplication(this.#environment, application)
  }

  /** For queries that have ended while this server did not run them. */
  async #finishRemovals(retired: readonly AuthoredApplication[]): Promise<void> {
    for (const { applicationId } of retired) removeStores(this.#environment, applicationId)
    for (const application of await findUnfinished(this.#environment, retired))
      await removeApplication(this.#environment, application)
  }

  #clean(work: () => Promise<void>): void {
    const { logger, stopping } = this.#environment
    const cleaning = work()
      .catch((error: unknown) => {
        if (!stopping.aborted)
          logger.warn('Cannot remove the state of a terminated query', { error: messageOf(error) })
      })
      .finally(() => this.#cleaning.delete(cleaning))
    this.#cleaning.add(cleaning)
  }
}
