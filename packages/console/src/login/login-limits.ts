import type { Clock } from '@samsa/ports'
import { counted } from '@samsa/stdx'
import { refuse, statusOf } from '../server/failure.ts'

/** For each kind of limit. The entry that was used least recently goes first. */
const MAX_ENTRIES = 10_000

/** Limits the guessing of passwords. A login over a limit is refused before its password is checked. */
export class LoginLimits {
  readonly #clock: Clock
  readonly #ofUserAtHost = new Allowances(5, 60_000)
  readonly #ofUser = new Allowances(20, 60_000)
  readonly #ofHost = new Allowances(50, 6000)
  /** Users with a host from which they have logged in. Failures of other users or hosts do not lock them out. */
  readonly #known = new Map<string, true>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  async attempt<T>(name: string, host: string, logIn: () => Promise<T>): Promise<T> {
    // A directory takes all these spellings for the same name.
    const user = name
      .normalize('NFKC')
      .toLowerCase()
      .replace(/[\s\p{C}\p{M}]/gu, '')
      .slice(0, 256)
    const pair = `${host} ${user}`
    const limits: [Allowances, string][] = [[this.#ofUserAtHost, pair]]
    if (!this.#known.has(pair)) limits.push([this.#ofUser, user], [this.#ofHost, host])
    const nowMs = this.#clock.monotonicMs()
    const waitMs = Math.max(...limits.map(([allowances, key]) => allowances.waitMs(key, nowMs)))
    if (waitMs > 0) refuse(429, `Too many logins have failed. Try again in ${counted(Math.ceil(waitMs / 1000), 'second')}.`)

    // An attempt counts from its start, so that parallel guesses do not pass the limit together.
    for (const [allowances, key] of limits) allowances.use(key, nowMs)
    const giveBack = (): void => limits.forEach(([allowances, key]) => allowances.giveBack(key))
    const result = await logIn().catch((error: unknown) => {
      if (statusOf(error) !== 401) giveBack()
      throw error
    })
    giveBack()
    remember(this.#known, pair, true)
    return result
  }
}

/** A token bucket for each key: `burst` failures at once, and then one in each interval. */
class Allowances {
  readonly #burst: number
  readonly #intervalMs: number
  readonly #fullAtMs = new Map<string, number>()

  constructor(burst: number, intervalMs: number) {
    this.#burst = burst
    this.#intervalMs = intervalMs
  }

  waitMs(key: string, nowMs: number): number {
    return Math.floor((this.#fullAtMs.get(key) ?? nowMs) - nowMs - (this.#burst - 1) * this.#intervalMs)
  }

  use(key: string, nowMs: number): void {
    remember(this.#fullAtMs, key, Math.max(this.#fullAtMs.get(key) ?? nowMs, nowMs) + this.#intervalMs)
  }

  giveBack(key: string): void {
    const atMs = this.#fullAtMs.get(key)
    if (atMs !== undefined) this.#fullAtMs.set(key, atMs - this.#intervalMs)
  }
}

function remember<T>(entries: Map<string, T>, key: string, value: T): void {
  entries.delete(key)
  if (entries.set(key, value).size > MAX_ENTRIES) entries.delete(entries.keys().next().value ?? key)
}
