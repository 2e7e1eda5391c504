import type { Clock } from '@samsa/ports'
import { addCount, addressGroup, asBuffer, counted, setNewest, TokenBuckets } from '@samsa/stdx'
import { parseHttpCredential } from '../http-credential.ts'
import { digests } from '../sasl/digests.ts'
import { defaultHttpLimits } from './http-limits.ts'

/**
 * Why a credential is not a guess. Such an attempt is neither counted nor rejected because of
 * failures.
 */
export interface Exemption {
  /** A service checks a credential again that it has accepted before. */
  readonly isRecheck?: boolean | undefined
  /** The header RELAY_HEADER. It has an effect only if it is the limiter's `relayKey`. */
  readonly relayKey?: string | undefined
}

/** A password for `user`, a bearer token, or with neither a ticket of the gateway. */
export interface Attempt extends Exemption {
  readonly host: string
  readonly user?: string
  readonly token?: string
}

/** `unchecked`: the credential could not be checked. */
export type Outcome = 'accepted' | 'failed' | 'unchecked'

/**
 * Resolves when a credential may be checked, to a function that must be called once afterwards.
 * Rejects with a TooManyAttemptsError.
 */
export type AdmitAttempt = (attempt: Attempt) => Promise<(outcome: Outcome) => void>

/**
 * The console and the gateway of a node send this header when they call its other ports for a user
 * whom they have authenticated.
 */
export const RELAY_HEADER = 'x-samsa-relay'

/** The credential was not checked. The response has the status 429 (RFC 6585). */
export class TooManyAttemptsError extends Error {
  readonly status = 429
  readonly retryAfterSeconds: number

  constructor(retryAfterSeconds: number) {
    super(
      `Too many authentications have failed. Try again in ${counted(retryAfterSeconds, 'second')}.`,
    )
    this.retryAfterSeconds = retryAfterSeconds
  }

  /** Names and values in turn. */
  get headers(): string[] {
    return ['Retry-After', String(this.retryAfterSeconds)]
  }
}

type Limit = readonly [buckets: TokenBuckets, key: string]

interface Waiter extends PromiseWithResolvers<(outcome: Outcome) => void> {
  readonly address: string
  /** The address with the user or token. */
  readonly client: string
  readonly limits: readonly Limit[]
}

const MAX_KNOWN_CLIENTS = 10_000
const MAX_RUNNING = 64
const MAX_RUNNING_PER_ADDRESS = 8
const MAX_WAITING = 8192
const MAX_WAITING_PER_ADDRESS = 2048

/**
 * Limits failed authentication for all HTTP ports of a process. No more checks run at once than may
 * still fail, and the others wait for their outcomes. So concurrent guesses cannot pass a limit
 * together, and concurrent valid requests all succeed.
 */
export class AuthenticationLimiter {
  /** A random secret of the node's services. */
  relayKey: string | undefined
  readonly #clock: Clock
  readonly #byClient: TokenBuckets
  /** Refills as fast as the bucket of a client, so one address cannot empty it. */
  readonly #byUser: TokenBuckets
  readonly #byAddress: TokenBuckets
  readonly #tokensByAddress: TokenBuckets
  /**
   * Clients that have authenticated. The failures of other users and addresses do not lock them
   * out.
   */
  readonly #known = new Map<string, true>()
  /** The running checks by address, and by the key of each limit. */
  readonly #running = new Map<string, number>()
  #runningCount = 0
  readonly #waiting = new Set<Waiter>()
  readonly #waitingByAddress = new Map<string, number>()

  constructor(clock: Clock, { maxFailures, failureIntervalMs } = defaultHttpLimits()) {
    this.#clock = clock
    this.#byClient = new TokenBuckets(maxFailures, failureIntervalMs)
    this.#byUser = new TokenBuckets(4 * maxFailures, failureIntervalMs)
    this.#byAddress = new TokenBuckets(10 * maxFailures, failureIntervalMs / 10)
    this.#tokensByAddress = new TokenBuckets(4 * maxFailures, failureIntervalMs / 10)
  }

  readonly admit: AdmitAttempt = (attempt) => {
    const address = addressGroup(attempt.host)
    const name =
      attempt.user === undefined
        ? `token ${digest(attempt.token ?? '')}`
        : `user ${digest(normalize(attempt.user))}`
    const client = `${address} ${name}`
    const waiter: Waiter = {
      ...Promise.withResolvers(),
      address,
      client,
      limits: this.#selectLimits(attempt, address, name, client),
    }
    if (this.#settle(waiter)) return waiter.promise
    if (
      this.#waiting.size >= MAX_WAITING ||
      this.#waitingByAddress.get(address) === MAX_WAITING_PER_ADDRESS
    )
      return Promise.reject(new TooManyAttemptsError(1))
    this.#waiting.add(waiter)
    addCount(this.#waitingByAddress, address, 1)
    return waiter.promise
  }

  /**
   * Runs `check` within the limits if the Authorization header has a credential. It resolves to
   * undefined for a wrong one.
   */
  async check<T>(
    request: Exemption & { readonly host: string; readonly authorization: string | undefined },
    check: () => Promise<T | undefined>,
  ): Promise<T | undefined> {
    const credential = parseHttpCredential(request.authorization)
    if (credential === undefined) return undefined
    const finish = await this.admit({ ...request, ...credential })
    let outcome: Outcome = 'unchecked'
    try {
      const result = await check()
      outcome = result === undefined ? 'failed' : 'accepted'
      return result
    } finally {
      finish(outcome)
    }
  }

  #selectLimits(
    { user, token, isRecheck, relayKey }: Attempt,
    address: string,
    name: string,
    client: string,
  ): Limit[] {
    if (isRecheck === true || this.#isRelayKey(relayKey)) return []
    const isKnown = this.#known.has(client)
    if (user === undefined)
      return isKnown
        ? []
        : [[this.#tokensByAddress, `${address} ${token === undefined ? 'tickets' : 'tokens'}`]]
    const own: Limit = [this.#byClient, client]
    return isKnown ? [own] : [own, [this.#byUser, name], [this.#byAddress, `${address} passwords`]]
  }

  /** Compares digests, so that the time of the comparison reveals nothing about the key. */
  #isRelayKey(given: string | undefined): boolean {
    return (
      given !== undefined && this.relayKey !== undefined && digest(given) === digest(this.relayKey)
    )
  }

  /** Admits or rejects an attempt. Returns false if it must wait for running checks. */
  #settle(waiter: Waiter): boolean {
    const { address, limits } = waiter
    if (this.#runningCount >= MAX_RUNNING || this.#running.get(address) === MAX_RUNNING_PER_ADDRESS)
      return false
    const nowMs = this.#clock.monotonicMs()
    const waitMs = Math.max(...limits.map(([buckets, key]) => buckets.waitMs(key, nowMs)))
    if (waitMs > 0) {
      waiter.reject(new TooManyAttemptsError(Math.ceil(waitMs / 1000)))
      return true
    }
    if (
      limits.some(
        ([buckets, key]) => buckets.waitMs(key, nowMs, 1 + (this.#running.get(key) ?? 0)) > 0,
      )
    )
      return false
    this.#countRunning(waiter, 1)
    waiter.resolve((outcome) => this.#finish(waiter, outcome))
    return true
  }

  #finish(finished: Waiter, outcome: Outcome): void {
    const { client, limits } = finished
    this.#countRunning(finished, -1)
    if (outcome === 'accepted') setNewest(this.#known, client, true, MAX_KNOWN_CLIENTS)
    if (outcome === 'failed') {
      for (const [buckets, key] of limits) buckets.take(key, this.#clock.monotonicMs())
      // A known token has no limit, until it has expired.
      if (limits.length === 0) this.#known.delete(client)
    }
    for (const waiter of this.#waiting) {
      if (!this.#settle(waiter)) continue
      this.#waiting.delete(waiter)
      addCount(this.#waitingByAddress, waiter.address, -1)
    }
  }

  #countRunning({ address, limits }: Waiter, change: number): void {
    this.#runningCount += change
    addCount(this.#running, address, change)
    for (const [, key] of limits) addCount(this.#running, key, change)
  }
}

/** An LDAP directory takes all these spellings for the same name. */
function normalize(user: string): string {
  return user
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[\s\p{C}\p{M}]/gu, '')
}

function digest(text: string): string {
  return asBuffer(digests.hash('sha256', Buffer.from(text))).toString('base64')
}
