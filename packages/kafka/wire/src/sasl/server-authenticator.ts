import { SaslRejection } from '@samsa/auth'
import type { Identity, SaslServer, SaslStep } from '@samsa/auth'
import type { Clock, Timer } from '@samsa/ports'
import {
  apiByKey,
  apiKeys,
  ApiVersionsRequest,
  decodeMessage,
  encodeResponseFrame,
  errors,
  parseVersions,
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import type { Authenticator, ServerConnection } from '../server-connection.ts'
import type { ServerRequest } from '../server-request.ts'
import type { Session } from '../session.ts'
import type { PreAuthMemory } from './pre-auth-memory.ts'
import type { AuthenticationQueue } from './authentication-queue.ts'
import type { PreAuthRotation } from './pre-auth-rotation.ts'

/** A mechanism that a listener offers. */
export interface ServerMechanism {
  /** `connections.max.reauth.ms`; with 0 a session lasts as long as its credential. */
  readonly maxSessionMs: number
  begin(): SaslServer
}

/** An authentication that has ended. */
export interface AuthenticationAttempt {
  readonly session: Session
  /** Undefined if the client has not chosen an enabled one. */
  readonly mechanism: string | undefined
  readonly isReauthentication: boolean
  readonly durationMs: number
}

export interface AuthenticationObserver {
  /** `canReauthenticate`: the client has learned the lifetime of its session. */
  succeeded(attempt: AuthenticationAttempt, canReauthenticate: boolean): void
  failed(attempt: AuthenticationAttempt, reason: string): void
  /** A request arrived after the end of the session, so the connection is closed. */
  expired(session: Session): void
}

/** What the connections of a SASL listener share. */
export interface SaslListener {
  readonly clock: Clock
  readonly memory: PreAuthMemory
  readonly queue: AuthenticationQueue
  readonly rotation: PreAuthRotation
  readonly observer: AuthenticationObserver
  /** `sasl.server.max.receive.size` */
  readonly maxMessageBytes: number
  /** `connection.failed.authentication.delay.ms` */
  readonly failureDelayMs: number
  mechanisms(): ReadonlyMap<string, ServerMechanism>
}

/**
 * What the connection must send next. After version 0 of SaslHandshake the messages are bare: they
 * have no request header.
 */
type State =
  | { readonly is: 'versions or handshake' | 'handshake' | 'authenticated' | 'ended' }
  | {
      readonly is: 'messages'
      readonly server: SaslServer
      readonly maxSessionMs: number
      readonly areBare: boolean
    }

const AUTHENTICATION_TIMEOUT_MS = 30_000
const MIN_REAUTHENTICATION_INTERVAL_MS = 1000
const HIGHEST_API_VERSIONS = parseVersions(ApiVersionsRequest.validVersions).highest

/**
 * SASL on one connection of a server: authentication (KIP-43, KIP-152), the delay after a failure
 * (KIP-306), and re-authentication (KIP-368).
 */
export class ServerAuthenticator implements Authenticator {
  readonly #connection: ServerConnection
  readonly #listener: SaslListener
  #state: State = { is: 'versions or handshake' }
  #mechanism: string | undefined
  /** The times are those of the monotonic clock. */
  #beganMs = 0
  #sessionEndMs = Infinity
  #reauthenticatedMs = -Infinity
  #hasFailed = false
  #timer: Timer | undefined

  constructor(connection: ServerConnection, listener: SaslListener) {
    this.#connection = connection
    this.#listener = listener
    listener.rotation.expect(connection)
    this.#begin()
  }

  get isAuthenticated(): boolean {
    return this.#state.is === 'authenticated'
  }

  get expectsBareMessage(): boolean {
    return this.#state.is === 'messages' && this.#state.areBare
  }

  admits(bytes: number): boolean {
    const { maxMessageBytes, memory } = this.#listener
    if (bytes <= maxMessageBytes && memory.reserve(this, bytes)) return true
    const limit =
      bytes > maxMessageBytes
        ? 'sasl.server.max.receive.size'
        : 'the memory that other authentications have left'
    this.#abort(`${bytes} bytes exceed ${limit}`)
    return false
  }

  intercepts(request: ServerRequest): boolean {
    if (this.isAuthenticated) {
      if (this.#sessionEndMs === Infinity) return false
      if (!this.#beginsAgain(request)) return this.#closeIfExpired(request)
    }
    if (!this.admits(request.frame.byteLength)) return true
    if (this.#state.is === 'versions or handshake' && request.apiKey === apiKeys.ApiVersions) {
      // A client with an unknown version sends the request again (KIP-511).
      if (request.apiVersion <= HIGHEST_API_VERSIONS) this.#enter({ is: 'handshake' })
      return false
    }
    // The frame is borrowed memory.
    const copy = { ...request, frame: Buffer.from(request.frame) }
    this.#listener.queue.add(() => this.#handle(copy))
    return true
  }

  closed(): void {
    this.#enter({ is: 'ended' })
    this.#release()
  }

  #begin(): void {
    this.#beganMs = this.#listener.clock.monotonicMs()
    this.#after(AUTHENTICATION_TIMEOUT_MS, () =>
      this.#abort(`no authentication within ${AUTHENTICATION_TIMEOUT_MS} ms`),
    )
  }

  #beginsAgain({ apiKey, trace }: ServerRequest): boolean {
    if (
      apiKey !== apiKeys.SaslHandshake ||
      trace.servedMs - this.#reauthenticatedMs < MIN_REAUTHENTICATION_INTERVAL_MS
    )
      return false
    this.#reauthenticatedMs = trace.servedMs
    this.#enter({ is: 'handshake' })
    this.#begin()
    return true
  }

  #closeIfExpired({ trace }: ServerRequest): boolean {
    if (trace.servedMs <= this.#sessionEndMs) return false
    this.#listener.observer.expired(this.#connection.session)
    this.#connection.close()
    return true
  }

  #handle(request: ServerRequest): void {
    const state = this.#state
    if (state.is !== 'ended' && this.#connection.session.identity === undefined)
      this.#listener.rotation.expect(this.#connection)
    try {
      if (state.is === 'messages') this.#message(state, request)
      else if (state.is !== 'ended' && request.apiKey === apiKeys.SaslHandshake)
        this.#handshake(request)
      else this.#abort(`${unexpected(request)} during SASL handshake.`)
    } catch (error) {
      this.#stepFailed(request, error)
    }
  }

  #handshake(request: ServerRequest): void {
    const { mechanism: name } = decodeBody(SaslHandshakeRequest, request)
    const enabled = this.#listener.mechanisms()
    const mechanisms = [...enabled.keys()]
    const mechanism = enabled.get(name)
    if (mechanism === undefined) {
      const response = encodeFrame(SaslHandshakeResponse, request, {
        errorCode: errors.UNSUPPORTED_SASL_MECHANISM.code,
        mechanisms,
      })
      this.#reject(`Unsupported SASL mechanism ${JSON.stringify(name.slice(0, 20))}`, response)
      return
    }
    this.#mechanism ??= name
    const server =
      name === this.#mechanism
        ? mechanism.begin()
        : rejectingServer(mechanismChange(this.#mechanism, name))
    this.#enter({
      is: 'messages',
      server,
      maxSessionMs: mechanism.maxSessionMs,
      areBare: request.apiVersion === 0,
    })
    this.#connection.respond(encodeFrame(SaslHandshakeResponse, request, { mechanisms }))
  }

  #message(state: State & { is: 'messages' }, request: ServerRequest): void {
    if (request.apiKey !== apiKeys.SaslAuthenticate) {
      this.#reject(`${unexpected(request)} during SASL authentication.`, illegalState(request))
      return
    }
    const respond = ({ challenge, identity, rejection }: SaslStep): void => {
      if (this.#state !== state) return
      if (rejection !== undefined) {
        // Some clients close the connection in place of an acknowledgement.
        this.#report(rejection.message)
        this.#enter({ ...state, server: rejectingServer(rejection) })
      }
      const sessionLifetimeMs =
        identity === undefined
          ? 0
          : this.#complete(identity, state.maxSessionMs, request.apiVersion > 0)
      const body = { authBytes: challenge, sessionLifetimeMs }
      // The last message of GSSAPI has no response of its own.
      const isSilent = identity !== undefined && this.#mechanism === 'GSSAPI'
      if (state.areBare) this.#connection.respond(isSilent ? undefined : bareFrame(challenge))
      else this.#connection.respond(encodeFrame(SaslAuthenticateResponse, request, body))
    }
    const step = state.server.step(
      state.areBare ? request.frame : decodeBody(SaslAuthenticateRequest, request).authBytes,
    )
    if (step instanceof Promise)
      step.then(respond).catch((error: unknown) => this.#stepFailed(request, error))
    else respond(step)
  }

  /** Returns the lifetime of the session in milliseconds, 0 if it is unlimited. */
  #complete(identity: Identity, maxSessionMs: number, canReauthenticate: boolean): number {
    const { session } = this.#connection
    const { clock, observer } = this.#listener
    if (session.identity !== undefined && session.identity.user !== identity.user) {
      throw SaslRejection.openly(
        `Cannot change principals during re-authentication from User.${session.identity.user}: User.${identity.user}`,
      )
    }
    const attempt = this.#attempt()
    session.identity = identity
    if (session.impersonation === undefined)
      session.principal = { type: 'User', name: identity.user }
    const credentialMs = Math.max(0, Math.floor((identity.expiresAtMs ?? Infinity) - clock.nowMs()))
    const lifetimeMs = Math.min(credentialMs, maxSessionMs > 0 ? maxSessionMs : Infinity)
    this.#sessionEndMs = clock.monotonicMs() + lifetimeMs
    this.#enter({ is: 'authenticated' })
    this.#release()
    observer.succeeded(attempt, canReauthenticate)
    return Number.isSafeInteger(lifetimeMs) ? lifetimeMs : 0
  }

  /**
   * Only a rejection gets a response. After another error, such as an identity provider that is
   * down, clients connect again.
   */
  #stepFailed(request: ServerRequest, error: unknown): void {
    if (!(error instanceof SaslRejection))
      return this.#abort(error instanceof Error ? error.message : String(error))
    if (this.expectsBareMessage) return this.#reject(error.message, undefined)
    const phase = this.#attempt().isReauthentication ? 're-authentication' : 'authentication'
    const errorMessage =
      error.clientMessage ??
      `Authentication failed during ${phase} due to invalid credentials with SASL mechanism ${this.#mechanism}`
    const body = {
      errorCode: errors.SASL_AUTHENTICATION_FAILED.code,
      errorMessage: errorMessage.slice(0, 1000),
    }
    this.#reject(error.message, encodeFrame(SaslAuthenticateResponse, request, body))
  }

  /** Sends the response after the delay, and ends the connection. */
  #reject(reason: string, response: Uint8Array[] | undefined): void {
    if (this.#state.is === 'ended') return
    this.#fail(reason)
    this.#connection.endGracefully()
    this.#after(this.#listener.failureDelayMs, () => {
      this.#after(AUTHENTICATION_TIMEOUT_MS, () => this.#connection.close())
      this.#listener.queue.add(() => this.#connection.respond(response))
    })
  }

  #abort(reason: string): void {
    if (this.#state.is !== 'ended') this.#fail(reason)
    this.#connection.close()
  }

  #fail(reason: string): void {
    this.#enter({ is: 'ended' })
    this.#report(reason)
  }

  #report(reason: string): void {
    if (!this.#hasFailed) this.#listener.observer.failed(this.#attempt(), reason)
    this.#hasFailed = true
  }

  #attempt(): AuthenticationAttempt {
    const { session } = this.#connection
    const durationMs = this.#listener.clock.monotonicMs() - this.#beganMs
    return {
      session,
      mechanism: this.#mechanism,
      isReauthentication: session.identity !== undefined,
      durationMs,
    }
  }

  #enter(state: State): void {
    if (this.#state.is === 'messages') this.#state.server.close?.()
    this.#state = state
  }

  #after(delayMs: number, fire: () => void): void {
    this.#timer?.cancel()
    this.#timer = this.#listener.clock.after(delayMs, fire)
  }

  #release(): void {
    this.#timer?.cancel()
    this.#listener.memory.release(this)
    this.#listener.rotation.remove(this.#connection)
  }
}

/**
 * As in Kafka, the handshake for another mechanism succeeds, and the next message closes the
 * connection.
 */
function mechanismChange(from: string, to: string): Error {
  return new Error(`a session of ${from} cannot continue with ${to}`)
}

function rejectingServer(rejection: Error): SaslServer {
  return {
    step() {
      throw rejection
    },
  }
}

function unexpected({ apiKey }: ServerRequest): string {
  return `Unexpected Kafka request of type ${apiByKey(apiKey)?.name}`
}

/**
 * The body of an unauthenticated request is not decoded, so only a top-level error code can be set.
 */
function illegalState(request: ServerRequest): Uint8Array[] | undefined {
  const response: MessageSchema | undefined = apiByKey(request.apiKey)?.response
  const versions = response?.fields['errorCode']?.versions
  if (
    response === undefined ||
    versions === undefined ||
    request.apiVersion < parseVersions(versions).lowest
  )
    return undefined
  return encodeFrame(response, request, {
    errorCode: errors.ILLEGAL_SASL_STATE.code,
  } as Input<MessageSchema>)
}

function decodeBody<Request extends MessageSchema>(
  schema: Request,
  { apiVersion, frame, bodyOffset }: ServerRequest,
): Message<Request> {
  return decodeMessage(schema, apiVersion, frame, bodyOffset)
}

function encodeFrame<Response extends MessageSchema>(
  schema: Response,
  request: ServerRequest,
  body: Input<Response>,
): Uint8Array[] {
  return encodeResponseFrame(schema, request.apiVersion, request.correlationId, body)
}

function bareFrame(message: Uint8Array): Uint8Array[] {
  const frame = Buffer.alloc(4 + message.length)
  frame.set(message, frame.writeInt32BE(message.length))
  return [frame]
}
