import { retry } from '@samsa/ports'
import type { TlsSettings, World } from '@samsa/ports'
import { messageOf, present, unlessThrown } from '@samsa/stdx'
import type {
  ConfigDefinition,
  ConfigValidation,
  ConnectorInfo,
  ConnectorStatus,
  Diagnostics,
  FailoverReport,
  PluginInfo,
  ReplicationSlot,
} from './bodies.ts'

const MAX_RESPONSE_BYTES = 64 * 1024 * 1024
const REBALANCE = { isRetriable: isRebalancing, backoff: () => 250, timeoutMs: 10_000 }

type Config = Readonly<Record<string, string | null>>

interface Expansions {
  readonly info: ConnectorInfo
  readonly status: ConnectorStatus
}

export interface ConnectClientOptions {
  /** Any worker. It may contain `user:password@`. */
  readonly url: URL
  readonly world: Pick<World, 'clock' | 'random' | 'web'>
  readonly tls?: TlsSettings | undefined
  /** The value of the Authorization header. */
  readonly authorization?: string | undefined
  /** For one request; by default 100000, which is longer than a worker's own limit. */
  readonly timeoutMs?: number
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

/** Undefined if the worker responds with one of the statuses. */
export function unlessStatus<T>(statuses: number[], call: Promise<T>): Promise<T | undefined> {
  return call.catch((error: unknown) =>
    error instanceof ConnectRestError && statuses.includes(error.status)
      ? undefined
      : Promise.reject(error),
  )
}

/** Calls the REST API of any Connect worker. Each call rejects with a ConnectRestError. */
export class ConnectClient {
  readonly #options: ConnectClientOptions

  constructor(options: ConnectClientOptions) {
    this.#options = options
  }

  names(): Promise<string[]> {
    return this.#json('GET', '/connectors')
  }

  /** With `status`, a worker leaves out the connectors that have none yet. */
  list<Part extends keyof Expansions>(
    ...parts: [Part, ...Part[]]
  ): Promise<Record<string, Pick<Expansions, Part> & Partial<Expansions>>> {
    return this.#json('GET', `/connectors?expand=${parts.join('&expand=')}`)
  }

  create(name: string, config: Config, initialState?: string): Promise<ConnectorInfo> {
    return this.#json('POST', '/connectors', { name, config, initial_state: initialState })
  }

  /** Creates the connector, or replaces its configuration. */
  configure(name: string, config: Config): Promise<ConnectorInfo> {
    return this.#json('PUT', connectorPath(name, '/config'), config)
  }

  info(name: string): Promise<ConnectorInfo> {
    return this.#json('GET', connectorPath(name))
  }

  /** Has the status 404 until a worker has started the connector. */
  status(name: string): Promise<ConnectorStatus> {
    return this.#json('GET', connectorPath(name, '/status'))
  }

  async topics(name: string): Promise<string[]> {
    const path = connectorPath(name, '/topics')
    return (await this.#json<Record<string, { topics: string[] }>>('GET', path))[name]?.topics ?? []
  }

  async change(name: string, verb: 'pause' | 'resume' | 'stop'): Promise<void> {
    await this.#send('PUT', connectorPath(name, `/${verb}`))
  }

  /** Restarts the connector with its tasks, those of them that have failed, or one task. */
  async restart(name: string, which: 'all' | 'failed' | number): Promise<void> {
    const rest =
      typeof which === 'number'
        ? `/tasks/${which}/restart`
        : `/restart?includeTasks=true&onlyFailed=${which === 'failed'}`
    await this.#send('POST', connectorPath(name, rest))
  }

  async delete(name: string): Promise<void> {
    await this.#send('DELETE', connectorPath(name))
  }

  /** As JSON text, since offsets can be larger than JavaScript's numbers. */
  offsets(name: string): Promise<string> {
    return this.#send('GET', connectorPath(name, '/offsets'))
  }

  alterOffsets(name: string, json: string): Promise<{ message: string }> {
    return this.#json('PATCH', connectorPath(name, '/offsets'), json)
  }

  resetOffsets(name: string): Promise<{ message: string }> {
    return this.#json('DELETE', connectorPath(name, '/offsets'))
  }

  plugins({ connectorsOnly = true } = {}): Promise<PluginInfo[]> {
    return this.#json('GET', `/connector-plugins?connectorsOnly=${connectorsOnly}`)
  }

  definitions(className: string): Promise<ConfigDefinition[]> {
    return this.#json('GET', `/connector-plugins/${encodeURIComponent(className)}/config`)
  }

  validate(className: string, config: Config): Promise<ConfigValidation> {
    const path = `/connector-plugins/${encodeURIComponent(className)}/config/validate`
    return this.#json('PUT', path, config)
  }

  // Apache's workers respond to the next four with the status 404.

  /** Which of these keys have other values than the stored ones, which may be hidden. */
  compare(name: string, config: Config): Promise<{ changed: string[] }> {
    return this.#json('PUT', connectorPath(name, '/config/compare'), config)
  }

  diagnostics(name: string): Promise<Diagnostics[]> {
    return this.#json('GET', connectorPath(name, '/diagnostics'))
  }

  failoverReports(): Promise<FailoverReport[]> {
    return this.#json('GET', '/failover')
  }

  slots(): Promise<ReplicationSlot[]> {
    return this.#json('GET', '/replication-slots')
  }

  async dropSlot(id: string, forget: boolean, password?: string): Promise<void> {
    const path = `/replication-slots/${encodeURIComponent(id)}?forget=${forget}`
    await this.#send('DELETE', path, password && JSON.stringify({ password }))
  }

  async #json<T>(method: string, path: string, body?: object | string): Promise<T> {
    const sent = typeof body === 'object' ? JSON.stringify(body) : body
    const text = await this.#send(method, path, sent)
    try {
      return JSON.parse(text)
    } catch {
      throw new ConnectRestError(502, `The response of ${this.#options.url.origin} is not JSON`)
    }
  }

  async #send(method: string, path: string, body?: string): Promise<string> {
    // A URL would resolve these to another resource.
    if (/\/\.{0,2}[/?]/.test(path))
      throw new ConnectRestError(404, 'A name cannot be empty, "." or ".."')
    const { url, world, tls, authorization, timeoutMs = 100_000 } = this.#options
    const request = {
      url: url.href.replace(/\/?([?#].*)?$/, '') + path,
      method,
      headers: { 'content-type': 'application/json', ...(authorization && { authorization }) },
      body,
      tls,
      timeoutMs,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    }
    const web = present(world.web, 'the world has the Web port')
    return await retry(world, REBALANCE, async () => {
      const { status, body: text } = await web.request(request).catch((error: unknown) => {
        throw new ConnectRestError(0, `No worker responds at ${url.origin}: ${messageOf(error)}`)
      })
      if (status < 300) return text
      const message = unlessThrown(() => JSON.parse(text).message)
      throw new ConnectRestError(
        status,
        message ?? `The worker has responded with status ${status}`,
      )
    })
  }
}

function connectorPath(name: string, rest = ''): string {
  return `/connectors/${encodeURIComponent(name)}${rest}${rest.includes('?') ? '&' : '?'}encoded=true`
}

function isRebalancing(error: unknown): boolean {
  if (!(error instanceof ConnectRestError)) return false
  return [409, 500].includes(error.status) && /rebalance|momentarily/.test(error.message)
}
