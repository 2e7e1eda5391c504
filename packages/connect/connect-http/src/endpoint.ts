import { asMap, ConnectError, fromJsonText, setting, valid } from '@samsa/connect'
import type { ConfigOf, Properties, TaskContext, Value } from '@samsa/connect'
import { basicAuthorization } from '@samsa/stdx'
import { HttpClient, retrying, retrySettings, statusText } from './client.ts'
import type { HttpRequest, HttpResponse } from './client.ts'

const HEADER = /^([\w-]+)\s*:\s*([ -~]*)$/

export const endpointSettings = {
  'http.authorization.type': setting.choice(['none', 'static', 'oauth2'], {
    default: 'none',
    doc: 'How requests authenticate.',
    importance: 'HIGH',
  }),
  'http.headers.authorization': setting.password({
    default: null,
    doc: 'The Authorization header for `static`.',
  }),
  'http.headers.additional': setting.list({
    default: [],
    doc: 'More headers, each as `name:value`.',
  }),
  'oauth2.access.token.url': setting.string({
    default: null,
    doc: 'Issues tokens for client credentials (RFC 6749, 4.4).',
    valid: valid.httpUrl,
  }),
  'oauth2.client.id': setting.string({ default: '', doc: 'The client for `oauth2`.' }),
  'oauth2.client.secret': setting.password({ default: null, doc: 'The secret of the client.' }),
  'oauth2.client.scope': setting.string({ default: null, doc: 'The scope of tokens.' }),
  'http.timeout': setting.int({
    default: 30,
    doc: 'The time limit of a request, in seconds.',
    valid: valid.between(1, 3600),
  }),
  ...retrySettings,
}

type EndpointConfig = ConfigOf<typeof endpointSettings> & { readonly 'http.url': string }

const neededKeys = {
  none: [],
  static: ['http.headers.authorization'],
  oauth2: ['oauth2.access.token.url', 'oauth2.client.id', 'oauth2.client.secret'],
} as const

export function endpointProblems(config: EndpointConfig): Record<string, string> {
  const problems: Record<string, string> = {}
  const type = config['http.authorization.type']
  for (const key of neededKeys[type])
    if (!config[key]) problems[key] = `http.authorization.type=${type} needs ${key}`
  if (!config['http.headers.additional'].every((header) => HEADER.test(header)))
    problems['http.headers.additional'] = 'Expected name:value for each header'
  if (new URL(config['http.url']).host.includes('$'))
    problems['http.url'] = 'Only the path and the query can have variables'
  return problems
}

export const isSuccess = ({ status }: HttpResponse): boolean => status >= 200 && status < 300

export function jsonOf({ target, text }: HttpResponse): Value {
  try {
    return fromJsonText(text)
  } catch (cause) {
    throw new ConnectError(`${target} did not return JSON`, { cause })
  }
}

interface TokenRequest {
  readonly url: string
  readonly headers: Properties
  /** The parameters besides the grant type. */
  readonly form: Properties
  /** The field of the response that has the token. */
  readonly property?: string
}

/** Gets a token for client credentials (RFC 6749, 4.4). Throws a ConnectError. */
export async function requestToken(
  client: HttpClient,
  { url, headers, form, property = 'access_token' }: TokenRequest,
): Promise<string> {
  const response = await client.send({
    method: 'POST',
    url,
    headers: { ...headers, 'content-type': 'application/x-www-form-urlencoded' },
    body: String(new URLSearchParams({ grant_type: 'client_credentials', ...form })),
  })
  if (!isSuccess(response)) throw new ConnectError(statusText(response))
  const token = asMap(jsonOf(response))?.get(property)
  if (typeof token !== 'string')
    throw new ConnectError(`${response.target} returned no ${property}`)
  return token
}

/** Adds the configured headers, the credentials and retries to requests. */
export class Endpoint {
  readonly #config: EndpointConfig
  readonly #context: TaskContext
  readonly #client: HttpClient
  readonly #headers: Properties
  #token: string | undefined

  constructor(config: EndpointConfig, context: TaskContext) {
    this.#config = config
    this.#context = context
    this.#client = new HttpClient(context, 'http.', config['http.timeout'] * 1000)
    this.#headers = Object.fromEntries(
      config['http.headers.additional'].map((header) => HEADER.exec(header)?.slice(1) ?? []),
    )
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    const attempt = async () =>
      await this.#client.send({
        ...request,
        headers: { ...request.headers, ...this.#headers, ...(await this.#authorization()) },
      })
    return retrying(this.#config, this.#context, async () => {
      const response = await attempt()
      if (response.status !== 401 || this.#token === undefined) return response
      this.#token = undefined
      return await attempt()
    })
  }

  close(): void {
    this.#client.close()
  }

  async #authorization(): Promise<Properties> {
    const type = this.#config['http.authorization.type']
    if (type === 'oauth2')
      return { authorization: `Bearer ${(this.#token ??= await this.#newToken())}` }
    return type === 'static'
      ? { authorization: this.#config['http.headers.authorization'] ?? '' }
      : {}
  }

  async #newToken(): Promise<string> {
    const {
      'oauth2.access.token.url': url,
      'oauth2.client.id': id,
      'oauth2.client.secret': secret,
      'oauth2.client.scope': scope,
    } = this.#config
    const authorization = basicAuthorization(
      encodeURIComponent(id),
      encodeURIComponent(secret ?? ''),
    )
    const form = scope === null ? {} : { scope }
    return await requestToken(this.#client, { url: url ?? '', headers: { authorization }, form })
  }
}
