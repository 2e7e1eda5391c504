import { setNewest } from '@samsa/stdx'
import type { Clock, Timer } from './clock.ts'
import { NetworkError } from './network.ts'
import type { ConnectionHandler } from './network.ts'

/** The addresses of a host name. There is at least one. */
export interface Resolved {
  readonly addresses: readonly string[]
  /** What went wrong on the way, such as a name server that did not respond. */
  readonly problem?: string | undefined
}

/**
 * Looks a name up, and calls `done` later. The error's code is `ENOTFOUND` if the name does not
 * exist, and usually `EAI_AGAIN` if that is unknown.
 */
export type Resolver = (host: string, done: (result: Resolved | NetworkError) => void) => void

/** A result is used for this long without a new lookup. */
const FRESH_MS = 1000
/** How long a connection waits for a lookup if there are addresses from an earlier one. */
const PATIENCE_MS = 100
/** How long the last addresses are used after the name servers have begun to deny the name. */
const DENIED_MS = 300_000
/** A lookup that takes longer is reported as a problem. */
const SLOW_MS = 1000
const MAX_NAMES = 10_000

interface Name {
  /** Those of the last lookup that succeeded. */
  addresses: readonly string[] | undefined
  resolvedAtMs: number
  deniedSinceMs: number | undefined
  lookup: Lookup | undefined
}

interface Lookup {
  readonly startedMs: number
  readonly waiting: Set<(result: Resolved | NetworkError) => void>
}

/** What a network does for a connection to a name. */
export interface Dialer extends Pick<ConnectionHandler, 'resolving'> {
  /** Connects to these addresses. May be called before `dial` returns. */
  connect(addresses: readonly string[]): void
  /** Closes the connection: the name has no address, or no longer those that `connect` got. */
  fail(error: NetworkError): void
}

/**
 * Keeps connections independent of the name servers. While those are quick, a new connection gets
 * the current addresses. While they are slow or fail, it gets the last good ones (as in RFC 8767).
 * Each name has one lookup at a time, which continues when its connections have given up.
 */
export class NameCache {
  readonly #clock: Clock
  readonly #resolve: Resolver
  readonly #names = new Map<string, Name>()

  constructor(clock: Clock, resolve: Resolver) {
    this.#clock = clock
    this.#resolve = resolve
  }

  /** Implements `Network.lookUp`. */
  lookUp(host: string, found: (addresses: readonly string[], problem?: string) => void): void {
    this.#lookup(host).waiting.add((result) =>
      result instanceof NetworkError
        ? found([], result.message)
        : found(result.addresses, result.problem),
    )
  }

  /**
   * Finds the addresses for a connection. Call the returned function when the connection is open
   * or closed. Until then the name is looked up each second, because nothing may respond at an
   * address that a host has left.
   */
  dial(host: string, dialer: Dialer): () => void {
    const { addresses: known, resolvedAtMs } = this.#name(host)
    let dialed: readonly string[] | undefined
    let timer: Timer | undefined
    let lookup: Lookup | undefined
    const wait = (): Lookup => {
      lookup = this.#lookup(host)
      lookup.waiting.add(found)
      return lookup
    }
    const connect = (addresses: readonly string[]): void => {
      dialed = addresses
      if (lookup?.waiting.has(found) !== true) timer = this.#clock.after(FRESH_MS, wait)
      dialer.connect(addresses)
    }
    const found = (result: Resolved | NetworkError): void => {
      timer?.cancel()
      if (known === undefined && dialed === undefined) dialer.resolving?.(false)
      if (result instanceof NetworkError) dialer.fail(result)
      else if (dialed === undefined) connect(result.addresses)
      else if (dialed.some((address) => result.addresses.includes(address)))
        timer = this.#clock.after(FRESH_MS, wait)
      else dialer.fail(moved(host, dialed, result.addresses))
    }

    const nowMs = this.#clock.monotonicMs()
    if (known === undefined) {
      dialer.resolving?.(true)
      wait()
    } else if (nowMs - resolvedAtMs < FRESH_MS) connect(known)
    else timer = this.#clock.after(wait().startedMs + PATIENCE_MS - nowMs, () => connect(known))
    return () => {
      timer?.cancel()
      lookup?.waiting.delete(found)
    }
  }

  #name(host: string): Name {
    const name = this.#names.get(host) ?? {
      addresses: undefined,
      resolvedAtMs: -Infinity,
      deniedSinceMs: undefined,
      lookup: undefined,
    }
    setNewest(this.#names, host, name, MAX_NAMES)
    return name
  }

  #lookup(host: string): Lookup {
    const name = this.#name(host)
    if (name.lookup !== undefined) return name.lookup
    const lookup: Lookup = { startedMs: this.#clock.monotonicMs(), waiting: new Set() }
    name.lookup = lookup
    this.#resolve(host, (response) => {
      name.lookup = undefined
      const result = this.#store(name, response, lookup.startedMs)
      for (const found of lookup.waiting) {
        lookup.waiting.delete(found)
        found(result)
      }
    })
    return lookup
  }

  #store(
    name: Name,
    response: Resolved | NetworkError,
    startedMs: number,
  ): Resolved | NetworkError {
    const nowMs = this.#clock.monotonicMs()
    if (response instanceof NetworkError) {
      if (response.code === 'ENOTFOUND') name.deniedSinceMs ??= nowMs
      const isGone =
        response.code === 'ENOTFOUND' && nowMs - (name.deniedSinceMs ?? nowMs) >= DENIED_MS
      if (isGone) name.addresses = undefined
      const { addresses } = name
      return addresses === undefined ? response : { addresses, problem: response.message }
    }
    name.addresses = response.addresses
    name.resolvedAtMs = nowMs
    name.deniedSinceMs = undefined
    const slowness = nowMs - startedMs > SLOW_MS ? 'the lookup took more than a second' : undefined
    return { addresses: response.addresses, problem: response.problem ?? slowness }
  }
}

function moved(host: string, from: readonly string[], to: readonly string[]): NetworkError {
  return new NetworkError('EREMCHG', `${host} has moved from ${from.join()} to ${to.join()}`)
}
