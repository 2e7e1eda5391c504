import type { Random } from '@samsa/ports'
import {
  apiKeys,
  errorByCode,
  errors,
  parseVersions,
  SaslAuthenticateRequest,
  SaslAuthenticateResponse,
  SaslHandshakeRequest,
  SaslHandshakeResponse,
} from '@samsa/protocol'
import type { ApiVersionsResponse } from '@samsa/protocol'
import { RpcError } from '../rpc-client.ts'
import type { RpcAuthentication } from '../rpc-client.ts'

/** One authentication with one broker. */
export interface SaslExchange {
  readonly host: string
  readonly port: number
  /**
   * Sends a message of the mechanism, and resolves with the broker's response. Rejects if the
   * broker rejects the credentials.
   */
  readonly send: (message: Uint8Array) => Promise<Uint8Array>
}

/** The client's side of a SASL mechanism. */
export interface SaslClient {
  /** The name in the handshake, such as `SCRAM-SHA-512`. */
  readonly mechanism: string
  /**
   * Called for each new connection, and again before its session ends. The authentication fails if
   * it rejects.
   */
  authenticate(exchange: SaslExchange): Promise<void>
  /** The timeout of each request of the exchange; by default that of other requests. */
  readonly requestTimeoutMs?: number | undefined
  /**
   * Returns after how many milliseconds of a session to authenticate again. By default that is after
   * 85 to 95 % of it.
   */
  readonly renewAfterMs?: (lifetimeMs: number) => number | undefined
}

export interface BuiltInClient extends SaslClient {
  /** The name with which this client authenticates, if it is known. */
  username(): string | undefined
}

/** Authentication has failed, and would fail again. `code` is Kafka's error code. */
export class SaslAuthenticationError extends Error {
  readonly code: number

  constructor(code: number, message: string, options?: ErrorOptions) {
    super(message, options)
    this.name = 'SaslAuthenticationError'
    this.code = code
  }
}

const HANDSHAKE = { request: SaslHandshakeRequest, response: SaslHandshakeResponse }
const AUTHENTICATE = { request: SaslAuthenticateRequest, response: SaslAuthenticateResponse }
const HIGHEST_VERSION = parseVersions(SaslAuthenticateRequest.validVersions).highest

/**
 * The authentication for `RpcClient.authenticate` with a broker of these versions. It rejects with
 * a SaslAuthenticationError, or with an RpcError if a retry may succeed.
 */
export function saslAuthentication(
  client: SaslClient,
  versions: ApiVersionsResponse,
  random: Random,
): RpcAuthentication {
  const { mechanism, requestTimeoutMs } = client
  const theirs = versions.apiKeys.find(({ apiKey }) => apiKey === apiKeys.SaslAuthenticate)
  const version = Math.min(HIGHEST_VERSION, theirs?.maxVersion ?? 0)
  return async ({ host, port, request }) => {
    const handshake = await request(HANDSHAKE, 1, { mechanism }, requestTimeoutMs)
    if (handshake.errorCode !== 0)
      throw new SaslAuthenticationError(
        handshake.errorCode,
        handshakeProblem(handshake, mechanism, `${host}:${port}`),
      )
    let lifetimeMs = 0
    const send = async (authBytes: Uint8Array): Promise<Uint8Array> => {
      const { errorCode, errorMessage, ...response } = await request(
        AUTHENTICATE,
        version,
        { authBytes },
        requestTimeoutMs,
      )
      if (errorCode !== 0)
        throw new SaslAuthenticationError(errorCode, errorMessage || errorByCode(errorCode).message)
      lifetimeMs = response.sessionLifetimeMs
      return response.authBytes
    }
    try {
      await client.authenticate({ host, port, send })
    } catch (cause) {
      if (cause instanceof RpcError || cause instanceof SaslAuthenticationError) throw cause
      const message = `Authentication with ${mechanism} failed: ${cause instanceof Error ? cause.message : String(cause)}`
      throw new SaslAuthenticationError(errors.SASL_AUTHENTICATION_FAILED.code, message, { cause })
    }
    if (lifetimeMs <= 0) return Infinity
    // After 85 to 95 % of the session, as in Kafka's clients.
    return client.renewAfterMs?.(lifetimeMs) ?? (lifetimeMs * (850 + random.below(100))) / 1000
  }
}

function handshakeProblem(
  { errorCode, mechanisms }: SaslHandshakeResponse,
  mechanism: string,
  address: string,
): string {
  if (errorCode === errors.ILLEGAL_SASL_STATE.code)
    return `The listener at ${address} does not expect SASL authentication: check security.protocol`
  if (errorCode !== errors.UNSUPPORTED_SASL_MECHANISM.code) return errorByCode(errorCode).message
  return `Client SASL mechanism '${mechanism}' not enabled in the server, enabled mechanisms are [${mechanisms.join(', ')}]`
}
