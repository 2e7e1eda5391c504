import { Admin, Cluster, Producer } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import { ConnectClient } from '@samsa/connect-client'
import { rejectWith } from '@samsa/http'
import { RecordCounter } from '@samsa/operations'
import { sleep } from '@samsa/ports'
import type { Web } from '@samsa/ports'
import type { SchemaRegistryClient } from '@samsa/serde'
import type { ConsoleCluster } from './options.ts'

/** How long a person waits for an error. */
const TIMEOUT_MS = 15_000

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

  connect(url: string): ConnectClient {
    const world = { ...this.cluster.world, web: this.web }
    return new ConnectClient({ url: new URL(url), world, timeoutMs: 4 * TIMEOUT_MS })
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
