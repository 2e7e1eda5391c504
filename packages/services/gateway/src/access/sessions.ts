import { hash } from 'node:crypto'
import { unrestricted } from '@samsa/auth'
import { clientKey, HttpError, rejectWith } from '@samsa/http'
import type { Caller } from '@samsa/http'
import type { Clock, Connection } from '@samsa/ports'
import { setNewest } from '@samsa/stdx'
import { parseHttpCredential } from '@samsa/wire'
import type { GatewayOptions, Permissions } from '../options.ts'
import type { Settings } from '../settings.ts'
import { Clients, logIn } from './clients.ts'
import { Counts } from './counts.ts'
import { Session } from './session.ts'

interface Known {
  readonly session: Session
  readonly authenticate: () => Promise<Caller<Permissions> | undefined>
  checkAtMs: number
  failedChecks: number
}

/** One user, or one anonymous address, gets half. */
const MAX_SESSIONS = 16_384
const IDLE_MS = 30_000
/** A session ends if its credentials cannot be checked this many times in a row. */
const MAX_FAILED_CHECKS = 6

/**
 * The credentials that are in use. They are checked again and again, because a stream sends its
 * credential only once.
 */
export class Sessions {
  /** With the gateway's identity. */
  readonly own: Clients
  readonly #options: GatewayOptions
  readonly #clock: Clock
  readonly #checkMs: number
  readonly #opening = new Map<string, Promise<Session>>()
  readonly #known = new Map<string, Known>()
  /** By `clientKey`: the key of the session that a request may use without a new check. */
  readonly #verified = new Map<string, string>()
  readonly #counts: Counts
  #isClosed = false

  constructor(options: GatewayOptions, settings: Settings) {
    this.#options = options
    this.#clock = options.cluster.world.clock
    this.#checkMs = settings.loginCheckMs
    this.#counts = new Counts(MAX_SESSIONS, MAX_SESSIONS / 2)
    this.own = new Clients(options, options.cluster)
  }

  async of(connection: Connection, authorization: string | undefined): Promise<Session> {
    const credential =
      (this.#options.authenticate ?? this.#options.login) && parseHttpCredential(authorization)
    const { remoteHost, tls } = connection
    const key = hash(
      'sha256',
      JSON.stringify([remoteHost, tls?.peerSubject, tls?.peerValidity, credential]),
    )
    const known = this.#known.get(key)?.session
    const client = clientKey(connection, authorization)
    if (known !== undefined && this.#verified.get(client) === key) return known
    this.#verified.delete(client)
    const opening =
      this.#opening.get(key) ??
      this.#open(key, connection, authorization).finally(() => this.#opening.delete(key))
    this.#opening.set(key, opening)
    const session = await opening
    setNewest(this.#verified, client, key, MAX_SESSIONS)
    return session
  }

  /** Must be called often. */
  sweep(): void {
    for (const known of this.#known.values()) {
      const { lease } = known.session
      if (lease.idleMs > IDLE_MS) lease.end(new HttpError(503, 'The session was idle'))
      if (lease.endIfExpired() === undefined && this.#clock.monotonicMs() >= known.checkAtMs)
        void this.#checkAgain(known)
    }
  }

  async close(reason: HttpError): Promise<void> {
    this.#isClosed = true
    for (const { session } of this.#known.values()) session.lease.end(reason)
    await this.own.close()
  }

  async #open(
    key: string,
    connection: Connection,
    authorization: string | undefined,
  ): Promise<Session> {
    const { authenticate: check, login } = this.#options
    const authenticate = async (isRecheck = true): ReturnType<Known['authenticate']> =>
      check === undefined
        ? { access: () => unrestricted }
        : await check(connection, authorization, { isRecheck })
    const rejected = (): never => rejectWith(401, 'The request has no valid credentials or ticket')
    const caller = (await authenticate(false)) ?? rejected()
    const known = this.#known.get(key)
    if (known !== undefined) return known.session
    const { user = 'ANONYMOUS' } = caller
    const clients =
      login === undefined
        ? this.#withoutCredential(caller, connection)
        : await logIn(
            this.#options,
            user,
            parseHttpCredential(authorization) ?? rejected(),
            authorization,
          )
    const session = new Session(this.#clock, caller, clients, connection.remoteHost)
    this.#known.set(key, {
      session,
      authenticate,
      checkAtMs: this.#clock.monotonicMs() + this.#checkMs,
      failedChecks: 0,
    })
    const uncount = this.#counts.take(session.owner)
    session.lease.whenEnded(() => {
      uncount?.()
      this.#known.delete(key)
      if (clients !== this.own) void clients.close()
    })
    if (uncount === undefined)
      session.lease.end(
        new HttpError(429, 'Too many different credentials are in use. Try again in 30 seconds'),
      )
    if (this.#isClosed) session.lease.end(new HttpError(503, 'The gateway is stopping'))
    return session
  }

  /** A certificate cannot be passed on, but the gateway of a node can impersonate its user. */
  #withoutCredential(
    { user = 'ANONYMOUS', epoch }: Caller<Permissions>,
    { remoteHost: host }: Connection,
  ): Clients {
    const { cluster, limitUser, registry } = this.#options
    if (cluster.impersonation === undefined) return this.own
    const world = limitUser?.(cluster.world, user) ?? cluster.world
    const caller = { principal: `User:${user}`, host, epoch }
    const connection = { ...cluster, world, impersonation: JSON.stringify(caller) }
    return new Clients(this.#options, connection, () => registry?.vouchFor?.(caller))
  }

  async #checkAgain(known: Known): Promise<void> {
    const { session } = known
    known.checkAtMs = Infinity
    try {
      const caller = await known.authenticate()
      if (caller === undefined || caller.epoch !== session.caller.epoch)
        session.lease.end(new HttpError(401, 'The credentials are no longer valid'))
      else session.caller = caller
      known.failedChecks = 0
    } catch {
      if (++known.failedChecks >= MAX_FAILED_CHECKS)
        session.lease.end(new HttpError(503, 'The credentials cannot be checked at the cluster'))
    }
    known.checkAtMs = this.#clock.monotonicMs() + this.#checkMs
  }
}
