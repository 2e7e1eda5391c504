import { parseJsonObject } from '@samsa/auth'
import { ConnectError, fromJsonText, setting, valid } from '@samsa/connect'
import type { ConfigOf, Properties, TaskContext, Value } from '@samsa/connect'
import { OAuthSession } from '@samsa/ports/oauth'
import { proxyUrl } from '@samsa/stdx'
import { BusyError, HttpClient, retrying, retrySettings, statusText } from './client.ts'
import type { HttpRequest, HttpResponse } from './client.ts'
import { combineHeaders } from './headers.ts'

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
  'http.proxy.host': setting.string({
    default: '',
    valid: valid.host,
    doc: 'An HTTP proxy. By default `HTTP_PROXY` or `HTTPS_PROXY` applies.',
  }),
  'http.proxy.port': setting.int({
    default: -1,
    valid: valid.between(-1, 65_535),
    doc: 'Its port.',
  }),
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

/** `keys` has the keys that each value of `typeKey` needs. Warns about those of other values. */
export function warnAboutCredentials<Key extends string>(
  { warning }: TaskContext,
  config: Readonly<Record<Key, unknown>>,
  typeKey: Key,
  keys: Readonly<Record<string, readonly Key[]>>,
): void {
  for (const [type, needed] of Object.entries(keys)) {
    const unused = type === config[typeKey] ? undefined : needed.find((key) => config[key])
    if (unused !== undefined)
      warning(unused, `The key ${unused} has no effect without ${typeKey}=${type}.`)
  }
}

export const isSuccess = ({ status }: HttpResponse): boolean => status >= 200 && status < 300

export function jsonOf({ target, text }: HttpResponse): Value {
  try {
    return fromJsonText(text)
  } catch (cause) {
    throw new ConnectError(`${target} did not return JSON`, { cause })
  }
}

/** Returns the JSON of an identity provider. Throws a ConnectError. */
export async function postToProvider(
  client: HttpClient,
  request: Omit<HttpRequest, 'method'>,
): Promise<unknown> {
  const response = await client.send({ ...request, method: 'POST' })
  if (!isSuccess(response)) throw new ConnectError(statusText(response))
  return parseJsonObject(response.text)
}

/** Adds the configured headers, the credentials and retries to requests. */
export class Endpoint {
  readonly #config: EndpointConfig
  readonly #context: TaskContext
  readonly #client: HttpClient
  readonly #headers: Properties
  readonly #oauth: OAuthSession

  constructor(config: EndpointConfig, context: TaskContext) {
    this.#config = config
    this.#context = context
    warnAboutCredentials(context, config, 'http.authorization.type', neededKeys)
    const proxy = proxyUrl(config['http.proxy.host'], config['http.proxy.port'])
    this.#client = new HttpClient(context, 'http.', config['http.timeout'] * 1000, proxy)
    this.#headers = combineHeaders(
      config['http.headers.additional'].map((header) => {
        const [, name = '', value = ''] = HEADER.exec(header) ?? []
        return [name, value]
      }),
    )
    const id = config['oauth2.client.id']
    const secret = config['oauth2.client.secret'] ?? ''
    const url = config['oauth2.access.token.url'] ?? ''
    this.#oauth = new OAuthSession(
      context.world.clock,
      { client: { id, secret, sentIn: 'header' }, scope: config['oauth2.client.scope'] },
      (post) => postToProvider(this.#client, { url, ...post }),
    )
  }

  send(request: HttpRequest): Promise<HttpResponse> {
    const { 'http.authorization.type': type, 'http.headers.authorization': fixed } = this.#config
    const attempt = (authorization: string | null) =>
      this.#client.send({
        ...request,
        headers: { ...request.headers, ...this.#headers, ...(authorization && { authorization }) },
      })
    let attempts = 0
    let isInDoubt = false
    return retrying(this.#config, this.#context, async () => {
      attempts++
      const response = await (
        type === 'oauth2'
          ? this.#oauth.authorize(attempt)
          : attempt(type === 'static' ? fixed : null)
      ).catch((error: unknown) => {
        isInDoubt ||= !(error instanceof BusyError) || [502, 504].includes(error.response.status)
        throw error
      })
      // The server may still be at work on the earlier attempt. The next request must not overtake it.
      const mayBeInProgress =
        response.status === 409 && isInDoubt && 'idempotency-key' in request.headers
      if (mayBeInProgress && attempts <= this.#config['max.retries']) throw new BusyError(response)
      return response
    })
  }
}
