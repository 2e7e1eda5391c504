import { Admin, Cluster, Producer } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import { RecordCounter } from '@samsa/operations'
import { sleep } from '@samsa/ports'
import type { Web, WebRequest } from '@samsa/ports'
import type { SchemaRegistryClient } from '@samsa/serde'
import { messageOf, urlAuthorization } from '@samsa/stdx'
import { passedOn } from './failure.ts'
import type { ConsoleCluster } from './options.ts'

/** How long a person waits for an error. */
const TIMEOUT_MS = 15_000
const MAX_RESPONSE_BYTES = 64 * 1024 * 1024

export type Services = ConsoleCluster & { readonly web: Web }

/**
 * The clients of one identity. The cluster, the registry and Connect check its permissions
 * themselves.
 */
export class Clients {
  readonly cluster: Cluster
  readonly admin: Admin
  readonly counter: RecordCounter
  /** Sends the credential with every request. */
  readonly web: Web
  readonly #options: ClusterOptions
  readonly #services: Services

  /**
   * `authorization` returns the header for the registry and Connect. It replaces a login in their
   * URLs.
   */
  constructor(options: ClusterOptions, services: Services, authorization?: () => Promise<string>) {
    this.#options = { ...options, clientId: 'samsa-console', apiTimeoutMs: TIMEOUT_MS }
    this.#services = services
    this.web =
      authorization === undefined ? services.web : withAuthorization(services.web, authorization)
    this.cluster = this.newCluster()
    this.admin = new Admin(this.cluster)
    this.counter = new RecordCounter(this.cluster)
  }

  /** Separate connections, for requests that would hold up the others. The caller closes them. */
  newCluster(): Cluster {
    return new Cluster(this.#options)
  }

  /** The caller closes it. */
  newProducer(): Producer {
    const cluster = this.newCluster()
    const limits = {
      maxBlockMs: TIMEOUT_MS,
      requestTimeoutMs: TIMEOUT_MS / 2,
      deliveryTimeoutMs: TIMEOUT_MS,
      maxRequestSize: 16 * 1024 * 1024,
    }
    return new Producer(cluster, limits, () => cluster.close())
  }

  async registry(): Promise<SchemaRegistryClient> {
    const url =
      this.#services.registryUrl ??
      rejectWith(404, 'The console has no schema registry: set schema.registry.url')
    const serde = await import('@samsa/serde')
    return new serde.SchemaRegistryClient({
      url,
      maxRetries: 1,
      world: { ...this.cluster.world, web: this.web },
    })
  }

  /** Calls the REST API of Connect. */
  async connect<T>(
    url: string,
    method: NonNullable<WebRequest['method']>,
    path: string,
    body?: unknown,
  ): Promise<T> {
    const { origin, pathname, username, password } = new URL(url)
    const request = {
      url: origin + pathname.replace(/\/$/, '') + path,
      method,
      headers: {
        'content-type': 'application/json',
        ...(username && { authorization: urlAuthorization({ username, password }) }),
      },
      body: JSON.stringify(body),
      timeoutMs: 4 * TIMEOUT_MS,
      maxResponseBytes: MAX_RESPONSE_BYTES,
    }
    for (let attempt = 0; ; attempt++) {
      const reply = await this.web
        .request(request)
        .catch((error: unknown) =>
          rejectWith(503, `Connect does not respond at ${origin}: ${messageOf(error)}`),
        )
      const result = /^\s*[[{]/.test(reply.body) ? JSON.parse(reply.body) : undefined
      if (reply.status < 300) return result
      const isRebalancing =
        [409, 500].includes(reply.status) && /rebalance|momentarily/.test(reply.body)
      if (!isRebalancing || attempt === 40)
        rejectWith(
          passedOn(reply.status),
          result?.message ?? `Connect has responded with status ${reply.status}`,
        )
      await this.pause(250)
    }
  }

  pause(delayMs: number): Promise<void> {
    return sleep(this.cluster.world.clock, delayMs)
  }

  close(): Promise<void> {
    return this.cluster.close()
  }
}

function withAuthorization(web: Web, authorization: () => Promise<string>): Web {
  return {
    request: async (request) =>
      await web.request({
        ...request,
        headers: { ...request.headers, authorization: await authorization() },
      }),
  }
}
