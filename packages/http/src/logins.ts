import { hash } from 'node:crypto'
import type { Clock, Connection } from '@samsa/ports'

/** A client that has logged in. */
export interface Caller<Permissions> {
  /** Returns the permissions for one request. */
  access(): Permissions
  /** The name of its principal. */
  readonly user?: string | undefined
  /** When its credential expires, in milliseconds since the epoch. */
  readonly expiresAtMs?: number | undefined
}

/** Checks a client's certificate or its Authorization header. Resolves to undefined if the client is refused. */
export type Authenticate<Permissions> = (
  connection: Connection,
  authorization: string | undefined,
) => Promise<Caller<Permissions> | undefined>

/** A changed password or a removed user takes effect after this time. */
const REMEMBER_MS = 10_000

/** Remembers successful logins, because HTTP sends the credential with every request and a check takes milliseconds. */
export class Logins<Permissions> {
  readonly #clock: Clock
  readonly #authenticate: Authenticate<Permissions>
  readonly #callers = new Map<string, Promise<Caller<Permissions> | undefined>>()
  #forgetAtMs = 0

  constructor(clock: Clock, authenticate: Authenticate<Permissions>) {
    this.#clock = clock
    this.#authenticate = authenticate
  }

  /** Resolves to undefined if the client is refused. Rejects if the login cannot be checked. */
  async permissionsOf(connection: Connection, authorization: string | undefined): Promise<Permissions | undefined> {
    return (await this.callerOf(connection, authorization))?.access()
  }

  /** The same for a service that also needs the client's name. */
  async callerOf(connection: Connection, authorization: string | undefined): Promise<Caller<Permissions> | undefined> {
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
      throw error
    })
    if (caller !== undefined && this.#clock.nowMs() < (caller.expiresAtMs ?? Infinity)) return caller
    this.#callers.delete(key)
    return undefined
  }
}
