import { Admin, Cluster, Producer } from '@samsa/client'
import type { ClusterOptions } from '@samsa/client'
import type { Web, World } from '@samsa/ports'
import { SchemaRegistryClient } from '@samsa/serde'
import { present } from '@samsa/stdx'
import type { SqlHost } from '../host.ts'
import type { Settings } from '../settings.ts'

/** How the server appears at the brokers, and at the registry and Connect. */
export interface Identity {
  readonly connection: ClusterOptions
  /** Returns the Authorization header for a URL. */
  readonly authorization: (url: string) => string | undefined
}

const CLUSTER_SETTINGS = {
  clientId: 'samsa-sql',
  apiTimeoutMs: 15_000,
  metadataMaxAgeMs: 10_000,
  connectionsMaxIdleMs: 30_000,
}
const PRODUCER_SETTINGS = {
  lingerMs: 0,
  maxBlockMs: 15_000,
  requestTimeoutMs: 10_000,
  deliveryTimeoutMs: 30_000,
  allowAutoCreateTopics: false,
}

export function connect(connection: ClusterOptions): Cluster {
  return new Cluster({ ...connection, ...CLUSTER_SETTINGS })
}

/** The clients of one identity. They connect when they are used. */
export class Clients implements AsyncDisposable {
  readonly identity: Identity
  readonly cluster: Cluster
  readonly admin: Admin
  readonly web: Web
  readonly registry: SchemaRegistryClient | undefined
  #producer: Producer | undefined

  constructor(
    host: Pick<SqlHost, 'cluster' | 'web'>,
    { schemaRegistryUrl: url }: Pick<Settings, 'schemaRegistryUrl'>,
    identity: Identity,
  ) {
    const { world } = host.cluster
    this.identity = identity
    this.cluster = connect(identity.connection)
    this.admin = new Admin(this.cluster)
    this.web = {
      async request(request) {
        const authorization = identity.authorization(request.url)
        const headers = { ...request.headers, ...(authorization && { authorization }) }
        const web = present(host.web ?? world.web, 'the world has the Web port')
        return await web.request({ ...request, headers })
      },
    }
    const withWeb: World = { ...world, web: this.web }
    this.registry =
      url === undefined
        ? undefined
        : new SchemaRegistryClient({ url, maxRetries: 2, world: withWeb })
  }

  get producer(): Producer {
    return (this.#producer ??= new Producer(this.cluster, PRODUCER_SETTINGS))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#producer?.close({ timeoutMs: 0 }).catch(() => undefined)
    await this.cluster.close()
  }
}
