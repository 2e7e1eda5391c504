import type { Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type { Logger } from './logger.ts'

// The types of kafkajs for TLS, SASL and sockets.

export interface OauthbearerProviderResponse {
  value: string
  extensions?: Record<string, string>
}

export interface SASLMechanismOptionsMap {
  plain: { username: string; password: string }
  'scram-sha-256': { username: string; password: string }
  'scram-sha-512': { username: string; password: string }
  aws: {
    authorizationIdentity: string
    accessKeyId: string
    secretAccessKey: string
    sessionToken?: string
  }
  oauthbearer: {
    /** Resolves to the token with which a connection authenticates. */
    oauthBearerProvider: () => Promise<OauthbearerProviderResponse>
  }
}

export type SASLMechanism = keyof SASLMechanismOptionsMap
export type SASLMechanismOptions<Name> = Name extends SASLMechanism
  ? { mechanism: Name } & SASLMechanismOptionsMap[Name]
  : never
export type SASLOptions = SASLMechanismOptions<SASLMechanism>

export interface SaslAuthenticationRequest {
  /** Returns the bytes to send. */
  encode: () => Buffer | Promise<Buffer>
}

export interface SaslAuthenticationResponse<ParseResult> {
  /** Receives the broker's bytes, and returns those for `parse`. */
  decode: (rawResponse: Buffer) => Buffer | Promise<Buffer>
  /** Returns the result of `saslAuthenticate`. */
  parse: (data: Buffer) => ParseResult
}

export interface SaslAuthenticateArgs<ParseResult> {
  request: SaslAuthenticationRequest
  response?: SaslAuthenticationResponse<ParseResult>
}

export interface Authenticator {
  /** Runs the SASL exchange of one connection. Rejects if the authentication fails. */
  authenticate: () => Promise<void>
}

export interface AuthenticationProviderArgs {
  host: string
  port: number
  logger: Logger
  /**
   * Sends one message of the exchange. Resolves to the parsed response, or to undefined without
   * `response`.
   */
  saslAuthenticate: <ParseResult>(
    args: SaslAuthenticateArgs<ParseResult>,
  ) => Promise<ParseResult | void>
}

/** A custom SASL mechanism. */
export interface Mechanism {
  mechanism: string
  /** Creates the authenticator of a connection to the broker at `host` and `port`. */
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator
}

export interface ISocketFactoryArgs {
  host: string
  port: number
  ssl: ConnectionOptions
  /** Must be called when the socket is connected, with TLS after its handshake. */
  onConnect: () => void
}

export type ISocketFactory = (args: ISocketFactoryArgs) => Socket
export type SslOptions = ConnectionOptions | boolean
