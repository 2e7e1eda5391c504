import type { Agent, IncomingMessage } from 'node:http'
import { loadTlsSettings } from '@samsa/auth'
import { sslConfigOf } from '@samsa/client'
import { ConnectError, RetriableError, setting, valid, withPrefix } from '@samsa/connect'
import type { ConfigOf, Properties, TaskContext } from '@samsa/connect'
import { NodeTlsContext } from '@samsa/node-runtime'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { exponentialDelayMs, messageOf } from '@samsa/stdx'

// Every worker loads this plugin. An import of node:http would also load all of undici.
const http = () => process.getBuiltinModule('node:http')
const https = () => process.getBuiltinModule('node:https')

export interface HttpRequest {
  readonly method: string
  readonly url: string
  readonly headers: Properties
  readonly body?: string | Uint8Array | undefined
}

export interface HttpResponse {
  /** The method and the address, without credentials and query, for messages. */
  readonly target: string
  readonly status: number
  readonly text: string
  /** What Retry-After asks for; 0 without it. */
  readonly retryAfterMs: number
}

const MAX_RESPONSE_BYTES = 32 * 2 ** 20
const MAX_BACKOFF_MS = 60_000

export const statusText = ({ target, status, text }: HttpResponse): string =>
  `${target} returned ${status}: ${text.slice(0, 500)}`

/** Whether the status says that the server, not the request, is at fault. */
export const isBusy = ({ status }: HttpResponse): boolean =>
  status >= 500 || [408, 429].includes(status)

/** A response after which the request is worth another attempt. */
export class BusyError extends RetriableError {
  readonly response: HttpResponse

  constructor(response: HttpResponse) {
    super(statusText(response))
    this.response = response
  }
}

/**
 * Sends requests over connections that stay open. It does not follow redirects, which could take
 * credentials to another host.
 */
export class HttpClient {
  readonly #context: TaskContext
  readonly #timeoutMs: number
  readonly #plain: Agent
  readonly #secure: Agent

  /** Kafka's `ssl.*` keys configure TLS, after `sslPrefix`. `proxy` is a URL. */
  constructor(context: TaskContext, sslPrefix: string, timeoutMs: number, proxy?: string) {
    const common = {
      keepAlive: true,
      // The timeout closes the connection to a proxy that never opens its tunnel.
      ...(proxy && { proxyEnv: { HTTP_PROXY: proxy, HTTPS_PROXY: proxy }, timeout: timeoutMs }),
    }
    this.#plain = new (http().Agent)(common)
    this.#context = context
    this.#timeoutMs = timeoutMs
    const ssl = Object.entries(withPrefix(context.properties, sslPrefix)).filter(([key]) =>
      key.startsWith('ssl.'),
    )
    const tls = loadTlsSettings(sslConfigOf(new Map(ssl)), context.world.disk)
    this.#secure = new (https().Agent)({
      ...common,
      ...(ssl.length > 0 && { secureContext: new NodeTlsContext(tls).secureContext }),
      ...(tls.verifiesHostName === false && { checkServerIdentity: () => undefined }),
    })
  }

  /** Throws RetriableError without a complete response, and for the statuses 408, 429 and 5xx. */
  async send(request: HttpRequest): Promise<HttpResponse> {
    const response = await this.exchange(request)
    if (isBusy(response)) throw new BusyError(response)
    return response
  }

  /** Returns a response of any status. Throws RetriableError without a complete one. */
  async exchange({ method, url, headers, body }: HttpRequest): Promise<HttpResponse> {
    const { protocol, origin, pathname } = new URL(url)
    const target = `${method} ${origin}${pathname}`
    const options = { method, headers, signal: this.#context.signal }
    const request =
      protocol === 'https:'
        ? https().request(url, { ...options, agent: this.#secure })
        : http().request(url, { ...options, agent: this.#plain })
    const timer = this.#context.world.clock.after(this.#timeoutMs, () =>
      request.destroy(new Error(`no response within ${this.#timeoutMs} ms`)),
    )
    try {
      const message = await new Promise<IncomingMessage>((resolve, reject) =>
        request.on('response', resolve).on('error', reject).end(body),
      )
      return {
        target,
        status: message.statusCode ?? 0,
        text: await readText(message, target),
        retryAfterMs: this.#delayMs(message.headers['retry-after']),
      }
    } catch (cause) {
      if (cause instanceof ConnectError) throw cause
      // Node's message may have the password of the proxy.
      const { code, statusCode = 'no response' } = Object(cause)
      if (code === 'ERR_PROXY_TUNNEL')
        throw new RetriableError(`${target} failed: the proxy opened no tunnel (${statusCode})`)
      throw new RetriableError(`${target} failed: ${String(cause)}`, { cause })
    } finally {
      timer.cancel()
    }
  }

  close(): void {
    this.#plain.destroy()
    this.#secure.destroy()
  }

  /** Retry-After has seconds or a date (RFC 9110, 10.2.3). */
  #delayMs(retryAfter = '0'): number {
    return /^\d+$/.test(retryAfter)
      ? Number(retryAfter) * 1000
      : Date.parse(retryAfter) - this.#context.world.clock.nowMs() || 0
  }
}

async function readText(message: IncomingMessage, target: string): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of message) {
    bytes += chunk.length
    if (bytes > MAX_RESPONSE_BYTES)
      throw new ConnectError(`${target} returned more than ${MAX_RESPONSE_BYTES} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

export const retrySettings = {
  'max.retries': setting.int({
    default: 10,
    doc: 'The retries of a request while the server is unavailable. Then the task fails.',
    valid: valid.atLeast(0),
  }),
  'retry.backoff.ms': setting.long({
    default: 100,
    doc: 'The time before the first retry. It doubles up to a minute.',
    valid: valid.atLeast(0),
  }),
}

/**
 * Repeats `work` after a RetriableError. It passes the error on when the task stops, and throws a
 * ConnectError when no retries are left.
 */
export async function retrying<T>(
  config: ConfigOf<typeof retrySettings>,
  { world, signal, sleep, warning }: TaskContext,
  work: () => Promise<T>,
): Promise<T> {
  const backoff = { firstMs: config['retry.backoff.ms'], largestMs: MAX_BACKOFF_MS }
  const policy: RetryPolicy = {
    isRetriable: (error) => error instanceof RetriableError && !signal.aborted,
    backoff(failures, error) {
      const askedMs = error instanceof BusyError ? error.response.retryAfterMs : 0
      return Math.max(exponentialDelayMs(failures, backoff), Math.min(askedMs, MAX_BACKOFF_MS))
    },
    retries: config['max.retries'],
    sleep,
    onRetry: (error) => warning('server', messageOf(error)),
    exhausted: (cause, retries) =>
      new ConnectError(`${messageOf(cause)} (after ${retries} retries)`, { cause }),
  }
  return await retry(world, policy, async (failures) => {
    const result = await work()
    if (failures > 0) warning('server', undefined)
    return result
  })
}
