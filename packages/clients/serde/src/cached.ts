import type { Clock } from '@samsa/ports'
import { RegistryUnavailableError } from './registry-errors.ts'

/**
 * A failure is kept for this time, so that a thousand waiting records do not cause a thousand
 * requests.
 */
const FAILURE_TTL_MS = 1000

/**
 * A value from the registry. Callers share one request. Once there is a value it stays usable, also
 * if a later request fails.
 */
export class Cached<T> {
  readonly #clock: Clock
  readonly #fetch: () => Promise<T>
  readonly #ttlMs: number
  #value: T | undefined
  #request: Promise<T> | undefined
  #expiresAtMs = Infinity

  constructor(clock: Clock, fetch: () => Promise<T>, ttlMs = Infinity) {
    this.#clock = clock
    this.#fetch = fetch
    this.#ttlMs = ttlMs
  }

  /**
   * The value if there is one, otherwise its promise. An expired value is returned too, and fetched
   * again in the background.
   */
  get(): T | Promise<T> {
    const hasExpired =
      this.#expiresAtMs !== Infinity && this.#clock.monotonicMs() >= this.#expiresAtMs
    if (this.#request === undefined || hasExpired) {
      this.#request = this.#load()
      this.#request.catch(() => undefined)
    }
    return this.#value ?? this.#request
  }

  async #load(): Promise<T> {
    let ttlMs = FAILURE_TTL_MS
    this.#expiresAtMs = Infinity
    try {
      this.#value = await this.#fetch()
      ttlMs = this.#ttlMs
      return this.#value
    } catch (error) {
      // The request has backed off already, and the registry may be back for the next caller.
      if (error instanceof RegistryUnavailableError && this.#value === undefined) ttlMs = 0
      throw error
    } finally {
      this.#expiresAtMs = this.#clock.monotonicMs() + ttlMs
    }
  }
}

/** Creates one state for the keys and one for the values of each topic. */
export function perTopic<T>(
  create: (topic: string, isKey: boolean) => T,
): (topic: string, isKey: boolean) => T {
  const ofKeys = memoized((topic) => create(topic, true))
  const ofValues = memoized((topic) => create(topic, false))
  return (topic, isKey) => (isKey ? ofKeys(topic) : ofValues(topic))
}

/** Most records have the topic of the previous one, which saves the lookup. */
function memoized<T>(create: (topic: string) => T): (topic: string) => T {
  const entries = new Map<string, { readonly topic: string; readonly state: T }>()
  let last: { readonly topic: string; readonly state: T } | undefined
  return (topic) => {
    if (last === undefined || last.topic !== topic) last = entries.get(topic)
    if (last === undefined) entries.set(topic, (last = { topic, state: create(topic) }))
    return last.state
  }
}
