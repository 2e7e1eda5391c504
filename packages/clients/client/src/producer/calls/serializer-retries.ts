import { backoffMs, Conditions, retry } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import type { Cluster } from '../../cluster.ts'
import type { Deadline } from '../../deadline.ts'
import { isOutage } from '../../outage.ts'

/** Failures that are further apart belong to different outages. */
const OUTAGE_GAP_MS = 60_000

/** One back-off and one warning for all records whose serializer waits for a service. */
export class SerializerRetries {
  readonly #cluster: Cluster
  readonly #timers: Conditions
  #pause: Promise<void> | undefined
  #failures = 0
  #last: { readonly error: unknown; readonly atMs: number } | undefined

  constructor(cluster: Cluster) {
    this.#cluster = cluster
    this.#timers = new Conditions(cluster.world.clock)
  }

  /** The last failure of the current outage. */
  get failure(): unknown {
    const ageMs = this.#cluster.world.clock.monotonicMs() - (this.#last?.atMs ?? -Infinity)
    return ageMs < OUTAGE_GAP_MS ? this.#last?.error : undefined
  }

  async backOff(error: unknown): Promise<void> {
    const { world, retryBackoff } = this.#cluster
    if (this.failure === undefined) {
      this.#failures = 0
      this.#cluster.warn(`Records wait for their serializer: ${messageOf(error)}. Trying again.`)
    }
    this.#last = { error, atMs: world.clock.monotonicMs() }
    this.#pause ??= this.#timers
      .sleep(backoffMs(this.#failures++, world.random, retryBackoff))
      .finally(() => (this.#pause = undefined))
    await this.#pause
  }

  /** Repeats `attempt` while its service is not available. */
  async run(what: string, deadline: Deadline, attempt: () => Promise<void>): Promise<void> {
    const sleep = async (_delayMs: number, error: unknown): Promise<void> => {
      if (!deadline.isOver) await this.backOff(error)
      if (deadline.isOver || this.#timers.isClosed) throw error
    }
    const attempts = retry(this.#cluster.world, { isRetriable: isOutage, sleep }, attempt)
    await deadline.race(what, attempts, () => this.failure)
  }

  close(): void {
    this.#timers.close()
  }
}
