import { hash } from 'node:crypto'
import type { Clock, Connection } from '@samsa/ports'
import { errors } from '../errors.ts'
import type { Authenticate, Caller } from '../options.ts'
import type { Permissions } from '../rest/call.ts'

/** A changed password or a removed user takes effect after this time. */
const REMEMBER_MS = 10_000

/** Remembers successful logins, because HTTP sends the credential with every request and a check takes milliseconds. */
export class Logins {
  readonly #clock: Clock
  readonly #authenticate: Authenticate
  readonly #callers = new Map<string, Promise<Caller | undefined>>()
  #forgetAtMs = 0

  constructor(clock: Clock, authenticate: Authenticate) {
    this.#clock = clock
    this.#authenticate = authenticate
  }

  /** Rejects with status 401 if the client is refused. */
  async permissionsOf(connection: Connection, authorization: string | undefined): Promise<Permissions> {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#forgetAtMs) {
      this.#callers.clear()
      this.#forgetAtMs = nowMs + REMEMBER_MS
    }
    const key = hash('sha256', JSON.stringify([connection.remoteHost, connection.tls?.peerSubject, authorization]))
    const login = this.#callers.get(key) ?? this.#authenticate(connection, authorization)
    this.#callers.set(key, login)
    const caller = await login.catch((error: unknown) => {
      this.#callers.delete(key)
      throw errors.store(error)
    })
    if (caller !== undefined && this.#clock.nowMs() < (caller.expiresAtMs ?? Infinity)) return caller.access()
    this.#callers.delete(key)
    throw errors.unauthorized()
  }
}
