// Access tokens of OAuth 2 (RFC 6749).
import { basicAuthorization } from '@samsa/stdx'
import type { Clock } from './clock.ts'

type Fields = Readonly<Record<string, string>>

export interface TokenRequest {
  readonly client?: {
    readonly id: string | undefined
    readonly secret: string
    /** RFC 6749, 2.3.1 asks for percent-encoding in the header. Kafka and Confluent omit it. */
    readonly sentIn: 'header' | 'unencoded-header' | 'form'
  }
  readonly scope?: string | null | undefined
  /** Further fields of the form. `grant_type` is `client_credentials` by default. */
  readonly fields?: Fields
  /** Where the response may have the token; `access_token` by default. */
  readonly tokenFields?: readonly string[]
}

export interface AccessToken {
  readonly value: string
  /** Milliseconds since the epoch; undefined if the provider does not state it. */
  readonly expiresAtMs: number | undefined
}

/** Sends a POST to the provider, and returns the JSON of a success. Throws the caller's errors. */
type Post = (request: { readonly headers: Fields; readonly body: string }) => Promise<unknown>

/** Rejects as `post` does, or if the response has no token. */
export async function requestToken(
  clock: Pick<Clock, 'nowMs'>,
  { client, scope, fields, tokenFields = ['access_token'] }: TokenRequest,
  post: Post,
): Promise<AccessToken> {
  const form = new URLSearchParams({ grant_type: 'client_credentials', ...fields })
  const headers: Record<string, string> = {
    'content-type': 'application/x-www-form-urlencoded',
  }
  if (scope) form.set('scope', scope)
  if (client?.sentIn === 'form') {
    if (client.id !== undefined) form.set('client_id', client.id)
    form.set('client_secret', client.secret)
  } else if (client !== undefined) {
    const encode = client.sentIn === 'header' ? encodeURIComponent : String
    headers['authorization'] = basicAuthorization(encode(client.id ?? ''), encode(client.secret))
  }
  const askedMs = clock.nowMs()
  const response: Record<string, unknown> = Object(await post({ headers, body: String(form) }))
  const value = tokenFields.map((name) => response[name]).find((text) => typeof text === 'string')
  if (!value) throw new Error(`the response of the identity provider has no ${tokenFields[0]}`)
  const seconds = Number(response['expires_in'])
  return { value, expiresAtMs: seconds > 0 ? askedMs + seconds * 1000 : undefined }
}

/** As Kafka's `sasl.login.refresh.window.factor`. */
const USED_SHARE_OF_LIFETIME = 0.8
/** Iceberg's REST catalog has 419 for an expired token. */
const REJECTED = [401, 419]

/** Keeps a token for HTTP requests. Concurrent requests share its renewal. */
export class OAuthSession {
  readonly #clock: Pick<Clock, 'nowMs'>
  readonly #request: () => Promise<AccessToken>
  #token: string | undefined
  #renewAtMs = Infinity
  #renewal: Promise<string> | undefined

  /** `first` is used until a server rejects it. */
  constructor(clock: Pick<Clock, 'nowMs'>, request: TokenRequest, post: Post, first?: string) {
    this.#clock = clock
    this.#request = () => requestToken(clock, request, post)
    this.#token = first
  }

  /** Calls `send` with a token, and once more with a new one if the server rejects it. */
  async authorize<Response extends { readonly status: number }>(
    send: (authorization: string) => Promise<Response>,
  ): Promise<Response> {
    const token = await this.#current()
    const response = await send(`Bearer ${token}`)
    if (!REJECTED.includes(response.status)) return response
    if (this.#token === token) this.#token = undefined
    return await send(`Bearer ${await this.#current()}`)
  }

  async #current(): Promise<string> {
    if (this.#token !== undefined && this.#clock.nowMs() < this.#renewAtMs) return this.#token
    this.#renewal ??= this.#renew().finally(() => (this.#renewal = undefined))
    return await this.#renewal
  }

  async #renew(): Promise<string> {
    const { value, expiresAtMs = Infinity } = await this.#request()
    const nowMs = this.#clock.nowMs()
    this.#renewAtMs = nowMs + (expiresAtMs - nowMs) * USED_SHARE_OF_LIFETIME
    this.#token = value
    return value
  }
}
