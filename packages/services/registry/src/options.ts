import type { ClusterOptions } from '@samsa/client'
import type * as http from '@samsa/http'
import type { HttpLimits } from '@samsa/http'
import type { Logger, Network } from '@samsa/ports'
import { readKeys } from '@samsa/service-kit/settings'
import { addressText } from '@samsa/stdx'
import type { Permissions } from './rest/call.ts'
import { registryKeys, registrySettings } from './settings.ts'

export const defaultSettings = registrySettings(readKeys(registryKeys))
export type RegistrySettings = typeof defaultSettings

/** How long a request waits for each of: a leader, the cluster, a forwarded write. */
export const TIMEOUT_MS = 30_000

export interface NodeAddress {
  readonly scheme: string
  readonly host: string
  readonly port: number
}

export function urlOf({ scheme, host, port }: NodeAddress): string {
  return `${scheme}://${addressText({ host, port })}`
}

export type Caller = http.Caller<Permissions>
export type Authenticate = http.Authenticate<Permissions>

export interface RegistryOptions extends Partial<RegistrySettings> {
  /** The cluster that stores the schemas. */
  readonly cluster: ClusterOptions
  /** The network for HTTP, to clients and to other nodes. With `https` it must use TLS. */
  readonly network: Network
  /** The address at which other nodes reach this one. */
  readonly address: NodeAddress
  readonly logger: Logger
  /**
   * The runtime's function that stops synchronous work. Without it `checkTimeoutMs` has no effect.
   */
  readonly runWithin?: <T>(timeoutMs: number, work: () => T) => { readonly result: T } | undefined
  /** Without it every client may do everything. */
  readonly authenticate?: Authenticate | undefined
  /**
   * False if `authenticate` also admits anonymous clients. Writes are then forwarded without TLS
   * too.
   */
  readonly hasAuthentication?: boolean
  /**
   * If it is set, requests from other web sites are rejected, and so are host names other than
   * these and localhost.
   */
  readonly allowedHosts?: readonly string[] | undefined
  /** Timeouts and memory limits of its connections. */
  readonly httpLimits?: HttpLimits | undefined
}
