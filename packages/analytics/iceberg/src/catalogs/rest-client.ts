import type { WebRequest, WebResponse } from '@samsa/ports'
import { printJson } from '@samsa/values'
import { IcebergError, UnavailableError } from '../errors.ts'
import { parseJson } from '../metadata.ts'
import type { Properties } from '../metadata.ts'
import type { IcebergWorld } from './catalog.ts'

const TIMEOUT_MS = 60_000
const MAX_RESPONSE_BYTES = 256 * 2 ** 20

/**
 * Requests to a REST catalog, with `token`, or with `credential` by OAuth 2's client credentials
 * grant.
 */
export class RestClient {
  readonly #properties: Properties
  readonly #world: IcebergWorld
  readonly #headers: Properties
  #token: string | undefined

  constructor(properties: Properties, world: IcebergWorld) {
    this.#properties = properties
    this.#world = world
    this.#token = properties['token']
    const headers = Object.entries(properties).filter(([key]) => key.startsWith('header.'))
    this.#headers = Object.fromEntries(
      headers.map(([key, value]) => [key.slice('header.'.length).toLowerCase(), value]),
    )
  }

  /** GET, or POST with a body. Returns undefined for the status `expected`. */
  async request<T>(
    url: string,
    expected: number | undefined,
    body?: object,
  ): Promise<T | undefined> {
    const { credential } = this.#properties
    const send = (): Promise<WebResponse> =>
      this.#send({
        url,
        headers: {
          'content-type': 'application/json',
          ...this.#headers,
          ...(this.#token && { authorization: `Bearer ${this.#token}` }),
        },
        body: body && printJson(body),
      })
    if (credential !== undefined) this.#token ??= await this.#newToken(credential)
    let response = await send()
    // 419 is this API's status for an expired token.
    if ([401, 419].includes(response.status) && credential !== undefined) {
      this.#token = await this.#newToken(credential)
      response = await send()
    }
    return response.status === expected ? undefined : (parseContent(url, response) as T)
  }

  async #newToken(credential: string): Promise<string> {
    const {
      uri = '',
      scope = 'catalog',
      'oauth2-server-uri': url = `${uri.replace(/\/+$/, '')}/v1/oauth/tokens`,
    } = this.#properties
    const colon = credential.indexOf(':')
    const form = new URLSearchParams({
      grant_type: 'client_credentials',
      scope,
      client_secret: credential.slice(colon + 1),
    })
    if (colon >= 0) form.set('client_id', credential.slice(0, colon))
    const response = await this.#send({
      url,
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: form.toString(),
    })
    return (parseContent(url, response) as { access_token: string }).access_token
  }

  async #send(request: Omit<WebRequest, 'timeoutMs'>): Promise<WebResponse> {
    const { web } = this.#world
    if (web === undefined)
      throw new IcebergError('A REST catalog needs HTTP, which this runtime does not have')
    try {
      return await web.request({
        ...request,
        timeoutMs: TIMEOUT_MS,
        maxResponseBytes: MAX_RESPONSE_BYTES,
      })
    } catch (cause) {
      throw new UnavailableError(
        `The catalog does not respond at ${new URL(request.url).origin}: ${String(cause)}`,
        { cause },
      )
    }
  }
}

function parseContent(url: string, { status, body }: WebResponse): unknown {
  const { origin, pathname } = new URL(url)
  let content: { error?: { message?: string } | string } | undefined
  try {
    content = parseJson(body) as typeof content
  } catch {
    // A proxy responds with a page.
  }
  if (status < 300 && content !== undefined) return content
  const reason =
    (typeof content?.error === 'string' ? content.error : content?.error?.message) ??
    'the response is not of a REST catalog'
  throw new (status >= 500 || status === 408 || status === 429 ? UnavailableError : IcebergError)(
    `${origin}${pathname} has returned status ${status}: ${reason}`,
  )
}
