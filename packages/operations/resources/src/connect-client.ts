import { exchange } from '@samsa/http'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'

const TIMEOUT_MS = 100_000
const REBALANCE_ATTEMPTS = 40
const PAUSE_MS = 250

export interface ConnectClientOptions {
  /** Any worker. */
  readonly url: URL
  /** For `https:`, a world with TLS: see `worldWithTls` in `@samsa/client`. */
  readonly world: World
  /** The value of the Authorization header. */
  readonly authorization?: string | undefined
}

/** The worker has responded with an error, or (status 0) it has not responded. */
export class ConnectRestError extends Error {
  override readonly name = 'ConnectRestError'
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export function connectorPath(name: string, rest = ''): string {
  return `/connectors/${encodeURIComponent(name)}${rest}${rest.includes('?') ? '&' : '?'}encoded=true`
}

/** Calls the REST API of any Connect worker. It keeps no connection. */
export class ConnectClient {
  readonly #options: ConnectClientOptions

  constructor(options: ConnectClientOptions) {
    this.#options = options
  }

  /**
   * Returns the body of the response. Repeats the request during a rebalance. Throws a
   * ConnectRestError.
   */
  async send(method: string, path: string, body = ''): Promise<string> {
    const { url, world, authorization } = this.#options
    const { hostname, port, protocol, pathname, origin } = url
    const defaultPort = protocol === 'https:' ? 443 : 80
    const address = {
      host: hostname.replace(/^\[|\]$/g, ''),
      port: Number(port || defaultPort),
    }
    const headers = authorization === undefined ? {} : { authorization }
    const request = {
      method,
      path: pathname.replace(/\/$/, '') + path,
      body,
      headers,
      timeoutMs: TIMEOUT_MS,
    }
    for (let attempt = 1; ; attempt++) {
      const reply = await exchange(world.network, world.clock, address, request).catch(
        (error: unknown) => {
          throw new ConnectRestError(0, `No worker responds at ${origin}: ${messageOf(error)}`)
        },
      )
      if (reply.status < 300) return reply.body
      const isRebalancing =
        [409, 500].includes(reply.status) && /rebalance|momentarily/.test(reply.body)
      if (!isRebalancing || attempt === REBALANCE_ATTEMPTS) {
        const { message }: { message?: string } = reply.body.startsWith('{')
          ? JSON.parse(reply.body)
          : {}
        throw new ConnectRestError(
          reply.status,
          message ?? `The worker has responded with status ${reply.status}`,
        )
      }
      await this.pause()
    }
  }

  async get<T>(path: string): Promise<T> {
    return JSON.parse(await this.send('GET', path))
  }

  /** Undefined if the worker responds with one of the statuses. */
  async getUnless<T>(statuses: readonly number[], path: string): Promise<T | undefined> {
    return await this.get<T>(path).catch((error: unknown) =>
      error instanceof ConnectRestError && statuses.includes(error.status)
        ? undefined
        : Promise.reject(error),
    )
  }

  async pause(): Promise<void> {
    await sleep(this.#options.world.clock, PAUSE_MS)
  }
}
