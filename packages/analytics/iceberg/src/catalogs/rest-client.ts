import type { WebRequest, WebResponse } from '@samsa/ports'
import { OAuthSession } from '@samsa/ports/oauth'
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
  readonly #oauth: OAuthSession | undefined

  constructor(properties: Properties, world: IcebergWorld) {
    this.#properties = properties
    this.#world = world
    this.#oauth = this.#createSession()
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
    const { token } = this.#properties
    const send = (authorization: string | undefined): Promise<WebResponse> =>
      this.#send({
        url,
        headers: {
          'content-type': 'application/json',
          ...this.#headers,
          ...(authorization && { authorization }),
        },
        body: body && printJson(body),
      })
    const response = await (this.#oauth?.authorize(send) ?? send(token && `Bearer ${token}`))
    return response.status === expected ? undefined : (parseContent(url, response) as T)
  }

  #createSession(): OAuthSession | undefined {
    const {
      credential,
      token,
      uri = '',
      scope = 'catalog',
      'oauth2-server-uri': url = `${uri.replace(/\/+$/, '')}/v1/oauth/tokens`,
    } = this.#properties
    if (credential === undefined) return undefined
    const colon = credential.indexOf(':')
    const id = colon < 0 ? undefined : credential.slice(0, colon)
    return new OAuthSession(
      this.#world.clock,
      { client: { id, secret: credential.slice(colon + 1), sentIn: 'form' }, scope },
      async (post) => parseContent(url, await this.#send({ url, ...post })),
      token,
    )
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
