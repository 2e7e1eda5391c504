import { hash } from 'node:crypto'
import { HttpError, rejectWith } from '@samsa/http'
import type { AdmitAttempt } from '@samsa/http'
import type { World } from '@samsa/ports'
import * as v from 'valibot'
import { fields, topicSchema, wholeNumber } from '../input.ts'
import type { Settings } from '../settings.ts'
import { Counts } from './counts.ts'
import { Lease } from './lease.ts'
import type { Grant, Session } from './session.ts'

interface Ticket extends Grant {
  /** The address that has used it first. */
  host?: string
}

const MAX_TOPICS = 100
const LIST = `read and write are lists of at most ${MAX_TOPICS} topics`
const topicList = v.optional(v.pipe(v.array(topicSchema, LIST), v.maxLength(MAX_TOPICS, LIST)), [])

export const ticketSchema = fields('A ticket', {
  read: topicList,
  write: topicList,
  lifetimeMs: v.optional(wholeNumber('lifetimeMs')),
})

/**
 * Credentials for EventSource and WebSocket, which cannot set headers in a browser. A URL gets into
 * logs, so a ticket is worth little: it is random, names its topics, works only from the address of
 * its first use, and ends soon after its last connection.
 */
export class Tickets {
  readonly #world: World
  readonly #settings: Settings
  readonly #counts: Counts
  readonly #admitAttempt: AdmitAttempt
  /** By the hash of the secret. */
  readonly #tickets = new Map<string, Ticket>()

  constructor(world: World, settings: Settings, admitAttempt: AdmitAttempt) {
    this.#admitAttempt = admitAttempt
    this.#world = world
    this.#settings = settings
    this.#counts = new Counts(2 * settings.maxStreams, settings.maxStreamsPerUser)
  }

  issue(
    session: Session,
    request: v.InferOutput<typeof ticketSchema>,
  ): { ticket: string; expiresAt: number } {
    const { clock, random } = this.#world
    const topics = { Read: request.read, Write: request.write }
    if (topics.Read.length + topics.Write.length === 0)
      rejectWith(400, 'A ticket needs topics in read or write')
    for (const operation of ['Read', 'Write'] as const)
      for (const topic of topics[operation]) session.check(operation, topic)
    const lifetimeMs = Math.min(request.lifetimeMs ?? Infinity, this.#settings.ticketMaxMs)
    const expiresAt = Math.min(clock.nowMs() + lifetimeMs, session.caller.expiresAtMs ?? Infinity)
    const uncount =
      this.#counts.take(session.owner) ??
      rejectWith(429, 'Too many tickets are open (max.streams, max.streams.per.user)')
    const secret = Buffer.from(random.bytes(24)).toString('base64url')
    const lease = new Lease(clock, expiresAt, 'The ticket has expired')
    const release = session.lease.hold((reason) => lease.end(reason))
    const check: Grant['check'] = (operation, topic) => {
      lease.check()
      if (!topics[operation].includes(topic))
        rejectWith(403, `The ticket does not include ${operation} on the topic ${topic}`)
      session.check(operation, topic)
    }
    this.#tickets.set(hash('sha256', secret), { session, lease, check })
    lease.whenEnded(() => {
      this.#tickets.delete(hash('sha256', secret))
      uncount()
      release()
    })
    return { ticket: secret, expiresAt }
  }

  /**
   * A ticket is too long to guess, so a valid one also works from an address that has sent too many
   * invalid ones.
   */
  async redeem(secret: string, host: string): Promise<Grant> {
    const ticket = this.#tickets.get(hash('sha256', secret))
    if (ticket !== undefined) {
      // The first address that uses a ticket owns it.
      ticket.host ??= host
      if (ticket.host === host) return ticket
    }
    const finish = await this.#admitAttempt({ host })
    finish('failed')
    return rejectWith(401, 'The ticket has ended, or belongs to another address')
  }

  /** Must be called often. */
  sweep(): void {
    for (const { lease } of this.#tickets.values()) {
      if (lease.idleMs > this.#settings.ticketIdleMs)
        lease.end(new HttpError(401, 'The ticket was not used'))
      lease.endIfExpired()
    }
  }
}
