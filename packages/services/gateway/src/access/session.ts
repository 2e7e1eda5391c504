import { rejectWith } from '@samsa/http'
import type { Caller } from '@samsa/http'
import type { Clock } from '@samsa/ports'
import type { Permissions } from '../options.ts'
import type { Clients } from './clients.ts'
import { Lease } from './lease.ts'

export type TopicOperation = 'Read' | 'Write'

/** What a request may do: that of its user, or the part of it that a ticket names. */
export interface Grant {
  readonly session: Session
  readonly lease: Lease
  /** Throws an HttpError if the operation is not allowed, or no longer. */
  check(operation: TopicOperation, topic: string): void
}

/**
 * In `samsa start` a decision is a call to the broker's thread, so it is not repeated for every
 * record.
 */
const DECISION_MS = 1000

/** One user from one address. */
export class Session implements Grant {
  readonly session = this
  readonly lease: Lease
  readonly clients: Clients
  /** For quotas. */
  readonly user: string
  /** For the gateway's limits: the user, or the address of an anonymous one. */
  readonly owner: string
  /** It is replaced when the credentials are checked again. */
  caller: Caller<Permissions>
  readonly #clock: Clock
  readonly #allowed = new Set<string>()
  #forgetAtMs = 0

  constructor(clock: Clock, caller: Caller<Permissions>, clients: Clients, host: string) {
    this.#clock = clock
    this.caller = caller
    this.clients = clients
    this.user = caller.user ?? 'ANONYMOUS'
    this.owner = this.user === 'ANONYMOUS' ? host : `User:${this.user}`
    this.lease = new Lease(clock, caller.expiresAtMs ?? Infinity, 'The token has expired')
  }

  check(operation: TopicOperation, topic: string): void {
    this.lease.check()
    if (this.#clock.monotonicMs() >= this.#forgetAtMs) {
      this.#allowed.clear()
      this.#forgetAtMs = this.#clock.monotonicMs() + DECISION_MS
    }
    if (this.#allowed.has(operation + topic)) return
    if (!this.caller.access().allows(operation, 'Topic', topic))
      rejectWith(403, `User:${this.user} needs ${operation} on the topic ${topic}`)
    this.#allowed.add(operation + topic)
  }
}
