import { sslConfigOf, worldWithTls } from '@samsa/client'
import type { ConnectorStatus, Diagnostics } from '@samsa/connect'
import { exchange } from '@samsa/http'
import { createNodeWorld } from '@samsa/node-runtime'
import { Conditions } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { clientProperties } from '../connection.ts'
import { inheritedLogin } from '../http-login.ts'
import { CommandError } from '../terminal.ts'
import { messageOf } from '../words.ts'

const TIMEOUT_MS = 100_000
const REBALANCE_ATTEMPTS = 40
const PAUSE_MS = 250

export interface ConnectOptions {
  readonly url?: string | undefined
  readonly commandConfig?: string | undefined
}

/** The worker has answered with an error. */
export class Refused extends CommandError {
  readonly status: number

  constructor(status: number, body: string) {
    const { message = `The worker has answered with status ${status}` }: { message?: string } = body.startsWith('{') ? JSON.parse(body) : {}
    super(message)
    this.status = status
  }
}

export function connectorPath(name: string, rest = ''): string {
  return `/connectors/${encodeURIComponent(name)}${rest}${rest.includes('?') ? '&' : '?'}encoded=true`
}

/** Calls the REST API of any Connect worker, with the certificates and the password of the client file. */
export class ConnectClient {
  readonly #url: URL
  readonly #world: World
  readonly #headers: Record<string, string> = {}

  private constructor(given: string, file: ReadonlyMap<string, string>) {
    const url = URL.parse(given.includes('://') ? given : `http://${given}`)
    if (url === null) throw new CommandError(`${given} is not a URL`)
    const world = createNodeWorld()
    const inherited = inheritedLogin(file, url.href, world)
    const login =
      url.username === ''
        ? inherited && `${inherited.username}:${inherited.password}`
        : decodeURIComponent(`${url.username}:${url.password}`)
    if (login !== undefined) this.#headers['authorization'] = `Basic ${Buffer.from(login).toString('base64')}`
    else if (file.has('bearer.auth.token')) this.#headers['authorization'] = `Bearer ${file.get('bearer.auth.token')}`
    this.#url = url
    this.#world = url.protocol === 'https:' ? worldWithTls(world, { ...sslConfigOf(file), ssl: true }) : world
  }

  static async open(options: ConnectOptions): Promise<ConnectClient> {
    const file = new Map(Object.entries(await clientProperties(options)))
    return new ConnectClient(options.url ?? file.get('connect.url') ?? 'http://127.0.0.1:8083', file)
  }

  /** Returns the body of the response. Repeats the request during a rebalance. */
  async send(method: string, path: string, body = ''): Promise<string> {
    const { hostname, port, protocol, pathname, origin } = this.#url
    const address = { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || (protocol === 'https:' ? 443 : 80)) }
    const request = { method, path: pathname.replace(/\/$/, '') + path, body, headers: this.#headers, timeoutMs: TIMEOUT_MS }
    for (let attempt = 1; ; attempt++) {
      const reply = await exchange(this.#world.network, this.#world.clock, address, request).catch((error: unknown) => {
        throw new CommandError(`No worker answers at ${origin}: ${messageOf(error)}. samsa connect start runs one, and --url names another`)
      })
      if (reply.status < 300) return reply.body
      const isRebalancing = [409, 500].includes(reply.status) && /rebalance|momentarily/.test(reply.body)
      if (!isRebalancing || attempt === REBALANCE_ATTEMPTS) throw new Refused(reply.status, reply.body)
      await this.pause()
    }
  }

  async get<T>(path: string): Promise<T> {
    return JSON.parse(await this.send('GET', path))
  }

  /** Undefined until a worker has started the connector. */
  status(name: string): Promise<ConnectorStatus | undefined> {
    return this.#unless([404], this.get(connectorPath(name, '/status')))
  }

  /** Empty if the worker is Apache's, or if the user may not read them. */
  async diagnostics(name: string): Promise<Diagnostics[]> {
    return (await this.#unless([403, 404], this.get<Diagnostics[]>(connectorPath(name, '/diagnostics')))) ?? []
  }

  async pause(): Promise<void> {
    await new Conditions(this.#world.clock).sleep(PAUSE_MS)
  }

  #unless<T>(statuses: readonly number[], response: Promise<T>): Promise<T | undefined> {
    return response.catch((error: unknown) =>
      error instanceof Refused && statuses.includes(error.status) ? undefined : Promise.reject(error),
    )
  }
}
