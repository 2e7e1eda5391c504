import type { Clock } from '@samsa/ports'
import { addressText, setNewest } from '@samsa/stdx'
import type { BrokerAddress } from '../bootstrap.ts'

/** How long an address is tried last after a failure. */
const TROUBLED_MS = 60_000
/** How often the name of a broker is looked up ahead of time, at most. */
const LOOKUP_INTERVAL_MS = 60_000
const MAX_CLUSTERS = 256

/** By process: the simulator has a clock for each of its processes. */
const processes = new WeakMap<Clock, Map<string, SharedKnowledge>>()

/**
 * What the clients of one process have learned about the addresses of a cluster. A service that
 * creates a client for each task or user then waits for a silent host only once, and new clients
 * work while their only bootstrap server is down.
 */
export class SharedKnowledge {
  /** From the last metadata that a client has received. */
  cluster: { readonly id: string; readonly brokers: ReadonlyMap<number, BrokerAddress> } | undefined
  readonly #clock: Clock
  readonly #troubledAtMs = new Map<string, number>()
  readonly #lookedUpAtMs = new Map<string, number>()

  private constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Clients share it if they have the same clock and key. */
  static of(clock: Clock, key: string): SharedKnowledge {
    const clusters = processes.get(clock) ?? new Map<string, SharedKnowledge>()
    const knowledge = clusters.get(key) ?? new SharedKnowledge(clock)
    processes.set(clock, clusters)
    setNewest(clusters, key, knowledge, MAX_CLUSTERS)
    return knowledge
  }

  /** A connection to the address has failed, or was slower than another one. */
  troubled(address: BrokerAddress): void {
    this.#troubledAtMs.set(addressText(address), this.#clock.monotonicMs())
  }

  reached(address: BrokerAddress): void {
    this.#troubledAtMs.delete(addressText(address))
  }

  /** 0 without recent trouble; otherwise the more recent, the larger. */
  trouble(address: BrokerAddress): number {
    const atMs = this.#troubledAtMs.get(addressText(address)) ?? -Infinity
    return Math.max(0, atMs + TROUBLED_MS - this.#clock.monotonicMs())
  }

  /** Whether no client has looked up this name lately. */
  needsLookup(host: string): boolean {
    const atMs = this.#lookedUpAtMs.get(host) ?? -Infinity
    return this.#clock.monotonicMs() - atMs >= LOOKUP_INTERVAL_MS
  }

  lookedUp(host: string): void {
    this.#lookedUpAtMs.set(host, this.#clock.monotonicMs())
  }
}
