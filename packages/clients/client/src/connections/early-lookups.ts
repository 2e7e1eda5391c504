import type { Timer, World } from '@samsa/ports'
import type { BrokerAddress } from '../bootstrap.ts'
import type { SharedKnowledge } from './shared-knowledge.ts'

/** A command that ends within this time makes no lookups that it does not need. */
const DELAY_MS = 1000

/**
 * Looks up the names of all brokers ahead of time, so that a failover does not depend on the name
 * servers. One at a time, because a lookup may need a thread, and delays the exit of the process.
 */
export class EarlyLookups {
  readonly #world: World
  readonly #knowledge: SharedKnowledge
  #hosts: string[] = []
  /** Set until the last lookup has ended. */
  #timer: Timer | undefined

  constructor(world: World, knowledge: SharedKnowledge) {
    this.#world = world
    this.#knowledge = knowledge
  }

  brokersKnown(brokers: ReadonlyMap<number, BrokerAddress>): void {
    if (brokers.size < 2) return
    this.#hosts = Array.from(brokers.values(), ({ host }) => host)
    if (this.#hosts.some((host) => this.#knowledge.needsLookup(host)))
      this.#timer ??= this.#world.clock.after(DELAY_MS, () => this.#next())
  }

  stop(): void {
    this.#hosts = []
    this.#timer?.cancel()
  }

  #next(): void {
    const host = this.#hosts.find((candidate) => this.#knowledge.needsLookup(candidate))
    if (host === undefined) {
      this.#timer = undefined
      return
    }
    this.#hosts = this.#hosts.filter((other) => other !== host)
    this.#knowledge.lookedUp(host)
    this.#world.network.lookUp?.(host, () => this.#next())
  }
}
