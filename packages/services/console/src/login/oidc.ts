// The authorization code flow with PKCE (RFC 7636), of OpenID Connect or of plain OAuth 2.
import { rejectWith } from '@samsa/http'
import type { Clock, Web, World } from '@samsa/ports'
import { present } from '@samsa/stdx'
import type { Configuration, CustomFetch, TokenEndpointResponse } from 'openid-client'
import * as v from 'valibot'
import type { OidcSettings } from '../server/settings.ts'
import type { TokenCredential } from './session.ts'

/**
 * A login in progress. It is kept in a cookie, which binds it to the browser and costs the server
 * nothing.
 */
const ATTEMPT = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    cluster: v.nullable(v.string()),
    // Only a path of the console, never another site.
    next: v.fallback(v.pipe(v.string(), v.regex(/^\/(?![/\\])[!-~]*$/)), '/'),
    state: v.string(),
    nonce: v.string(),
    verifier: v.string(),
  }),
)
const PROFILE = v.record(v.string(), v.unknown())
const GROUPS = v.fallback(v.array(v.string()), [])
const TEAMS = v.array(v.object({ slug: v.string(), organization: v.object({ login: v.string() }) }))
const TEAMS_PER_PAGE = 100
const MAX_TEAM_PAGES = 10

export class OidcLogins {
  readonly #settings: OidcSettings
  readonly #clock: Clock
  readonly #resource: Record<string, string>
  readonly #send: CustomFetch
  #provider: Configuration | undefined

  constructor(settings: OidcSettings, { clock, web }: World) {
    this.#send = fetchOver(present(web, 'the world has the Web port'))
    this.#settings = settings
    this.#clock = clock
    this.#resource = settings.resource === undefined ? {} : { resource: settings.resource }
  }

  /** Returns the provider's page, and the cookie that `finish` needs. */
  async start(
    cluster: string | null,
    next: string,
  ): Promise<{ location: string; attempt: string }> {
    const { client, provider } = await this.#discover()
    const [state, nonce, verifier] = [
      client.randomState(),
      client.randomNonce(),
      client.randomPKCECodeVerifier(),
    ]
    const { href } = client.buildAuthorizationUrl(provider, {
      ...this.#resource,
      redirect_uri: this.#settings.redirectUrl.href,
      ...(this.#settings.scope && { scope: this.#settings.scope }),
      state,
      ...(this.#settings.endpoints === undefined && { nonce }),
      code_challenge: await client.calculatePKCECodeChallenge(verifier),
      code_challenge_method: 'S256',
    })
    return {
      location: href,
      attempt: Buffer.from(JSON.stringify({ cluster, next, state, nonce, verifier })).toString(
        'base64url',
      ),
    }
  }

  async finish(
    cookie: string,
    query: URLSearchParams,
  ): Promise<{ cluster: string | null; next: string; credential: TokenCredential }> {
    const { redirectUrl, userClaim, groupsClaim, teamsUrl, endpoints } = this.#settings
    const attempt = v.safeParse(ATTEMPT, Buffer.from(cookie, 'base64url').toString())
    if (!attempt.success)
      rejectWith(400, `This browser has not started a login at ${redirectUrl.origin}`)
    if (query.has('error'))
      rejectWith(
        403,
        `The provider has rejected the login: ${query.get('error_description') ?? query.get('error')}`,
      )
    const { cluster, next, state, nonce, verifier } = attempt.output
    const { client, provider } = await this.#discover()
    const checks = {
      expectedState: state,
      pkceCodeVerifier: verifier,
      ...(endpoints === undefined && { expectedNonce: nonce }),
    }
    const tokens = await client.authorizationCodeGrant(
      provider,
      new URL(`?${query.toString()}`, redirectUrl),
      checks,
      this.#resource,
    )
    const claims =
      endpoints === undefined
        ? tokens.claims()
        : await this.#fetch(endpoints.user, tokens.access_token, PROFILE, 'user')
    const claim = claims?.[userClaim]
    const user = Number.isSafeInteger(claim) ? JSON.stringify(claim) : claim
    if (typeof user !== 'string') rejectWith(403, `The provider has sent no claim ${userClaim}`)
    if (userClaim === 'email' && claims?.['email_verified'] !== true)
      rejectWith(403, `The provider has not verified the address ${user}`)
    const groups =
      teamsUrl === undefined
        ? v.parse(GROUPS, claims?.[groupsClaim])
        : await this.#teams(teamsUrl, tokens.access_token)
    return { cluster, next, credential: { user, groups, token: this.#renewing(tokens) } }
  }

  /** As `organization/team`. */
  async #teams(first: URL, token: string): Promise<string[]> {
    const names: string[] = []
    for (
      let page = 1;
      page <= MAX_TEAM_PAGES && names.length === (page - 1) * TEAMS_PER_PAGE;
      page++
    ) {
      const teams = await this.#fetch(
        new URL(`?per_page=${TEAMS_PER_PAGE}&page=${page}`, first),
        token,
        TEAMS,
        'teams',
      )
      names.push(...teams.map(({ organization, slug }) => `${organization.login}/${slug}`))
    }
    return names
  }

  async #fetch<T>(
    url: URL,
    token: string,
    schema: v.GenericSchema<unknown, T>,
    what: string,
  ): Promise<T> {
    const { client, provider } = await this.#discover()
    const response = await client.fetchProtectedResource(
      provider,
      token,
      url,
      'GET',
      undefined,
      new Headers({ accept: 'application/json' }),
    )
    const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), await response.text())
    return response.ok && parsed.success
      ? parsed.output
      : rejectWith(502, `${url.href} has sent no ${what} (status ${response.status})`)
  }

  /**
   * Renews a token after half of its lifetime. A refresh token may be valid only once, so callers
   * share a renewal.
   */
  #renewing(first: TokenEndpointResponse): TokenCredential['token'] {
    let tokens = first
    let receivedAtMs = this.#clock.nowMs()
    let renewal: Promise<void> | undefined
    const usedShare = (): number =>
      (this.#clock.nowMs() - receivedAtMs) / 1000 / (tokens.expires_in ?? Infinity)
    const renew = async (refreshToken: string): Promise<void> => {
      const { client, provider } = await this.#discover()
      tokens = {
        ...tokens,
        ...(await client.refreshTokenGrant(provider, refreshToken, this.#resource)),
      }
      receivedAtMs = this.#clock.nowMs()
    }
    return async () => {
      if (usedShare() > 0.5 && tokens.refresh_token !== undefined)
        await (renewal ??= renew(tokens.refresh_token).finally(() => (renewal = undefined)))
      return usedShare() < 1 ? tokens.access_token : rejectWith(401, 'The login has expired')
    }
  }

  async #discover(): Promise<{ client: typeof import('openid-client'); provider: Configuration }> {
    const client = await import('openid-client')
    const { issuer, clientId, clientSecret, endpoints } = this.#settings
    if (endpoints !== undefined) {
      const server = {
        issuer: issuer.href.replace(/\/$/, ''),
        authorization_endpoint: endpoints.authorization.href,
        token_endpoint: endpoints.token.href,
      }
      // The secret goes in the form, where GitHub expects it.
      const provider = new client.Configuration(server, clientId, clientSecret)
      provider[client.customFetch] = this.#send
      if (issuer.protocol === 'http:') client.allowInsecureRequests(provider)
      return { client, provider }
    }
    const login =
      clientSecret === undefined ? client.None() : client.ClientSecretBasic(clientSecret)
    const execute = [
      client.enableNonRepudiationChecks,
      ...(issuer.protocol === 'http:' ? [client.allowInsecureRequests] : []),
    ]
    this.#provider ??= await client
      .discovery(issuer, clientId, undefined, login, {
        execute,
        timeout: 10,
        [client.customFetch]: this.#send,
      })
      .catch((error: Error) =>
        rejectWith(503, `The provider ${issuer.href} is not available: ${error.message}`),
      )
    return { client, provider: this.#provider }
  }
}

/** Gives the library our HTTP client. Its signal has the deadline, and its bodies are forms. */
function fetchOver(web: Web): CustomFetch {
  return async (url, { method, headers, body: form, signal }) => {
    const body = form instanceof URLSearchParams ? String(form) : undefined
    const reply = await web.request({ url, method, headers, body, signal, timeoutMs: Infinity })
    return new Response(reply.body || null, {
      status: reply.status,
      headers: Object.entries(reply.headers ?? {}).map(([name, value]) => [name, String(value)]),
    })
  }
}
