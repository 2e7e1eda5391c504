import { retry, sleep } from '@samsa/ports'
import type { PersistentQuery } from '@samsa/streaming-sql'
import { RebuildPhase } from './rebuild-phase.ts'
import type { Surroundings } from './rebuild-phase.ts'

const POLL_MS = 100

/** Takes the rebuilds of the catalog from phase to phase. */
export class Rebuilds {
  readonly #surroundings: Surroundings
  /** Each change of a query makes a new object of it. */
  readonly #phases = new Map<PersistentQuery, { stop: AbortController; ended: Promise<void> }>()

  constructor(surroundings: Surroundings) {
    this.#surroundings = surroundings
  }

  /** Call it after the catalog has changed. */
  update(): void {
    const { queries } = this.#surroundings.commands.state.catalog
    for (const [query, { stop }] of this.#phases) if (queries.get(query.id) !== query) stop.abort()
    for (const query of queries.values()) {
      const isDue = query.rebuild !== undefined && query.state === 'RUNNING'
      if (!isDue || this.#phases.has(query)) continue
      const stop = new AbortController()
      const forget = (): void => void this.#phases.delete(query)
      this.#phases.set(query, {
        stop,
        ended: this.#attend(query, stop.signal).then(forget, forget),
      })
    }
  }

  async close(): Promise<void> {
    for (const { stop } of this.#phases.values()) stop.abort()
    await Promise.all(this.#phases.values().map(({ ended }) => ended))
  }

  /** The server that has the first task does the work. Only rejects when `signal` is aborted. */
  async #attend(query: PersistentQuery, signal: AbortSignal): Promise<void> {
    const { commands, running, settings, world } = this.#surroundings
    const { applications, predecessors } = commands.state
    const own = running.get(applications.get(query.id)?.applicationId ?? '')
    // The new query of a stream does not run before it has its offsets.
    const instance = own ?? running.get(predecessors.get(query.id)?.applicationId ?? '')
    const phase = new RebuildPhase(this.#surroundings, query, signal)
    const pause = (delayMs: number): Promise<void> => sleep(world.clock, delayMs, signal)
    const backoff = { firstMs: settings.restartBackoffMs, largestMs: settings.restartBackoffMaxMs }
    await retry(world, { backoff, retries: Infinity, sleep: pause }, async () => {
      while (own?.hasFirstTask === false) await pause(POLL_MS)
      await phase.complete().catch((error: unknown) => {
        if (!signal.aborted) instance?.failRebuild(error)
        throw error
      })
    })
  }
}
