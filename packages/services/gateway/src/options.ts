import type { Access, Impersonation } from '@samsa/auth'
import type { ClusterOptions } from '@samsa/client'
import type { AdmitAttempt, Authenticate, HttpLimits } from '@samsa/http'
import type { Logger, Network, Web, World } from '@samsa/ports'
import type { GatewayConfig } from './settings.ts'

export type Permissions = Pick<Access, 'allows'>

export interface GatewayOptions {
  /**
   * The gateway's own connections. It reads the quotas with them, and uses them for clients without
   * a password or a token. With `impersonation`, each such client gets connections with its own
   * principal.
   */
  readonly cluster: ClusterOptions
  readonly logger: Logger
  /** The network of its listener. The health check reads the certificates there. */
  readonly network?: Network | undefined
  /** Checks credentials and ACLs. Without it every client has the permissions of `cluster`. */
  readonly authenticate?: Authenticate<Permissions> | undefined
  /** A listener with SASL. The gateway logs in there with the password or token of each client. */
  readonly login?:
    | (Pick<ClusterOptions, 'world' | 'bootstrapServers'> & {
        readonly mechanisms: readonly string[]
      })
    | undefined
  /**
   * Returns the world for the connections of one user to the brokers, with a limit on their number.
   */
  readonly limitUser?: ((world: World, user: string) => World) | undefined
  /** For the format `schema`. */
  readonly registry?:
    | {
        readonly url: string
        readonly web?: Web | undefined
        /** Whether schemas with rules are used, though those are not executed. */
        readonly ignoreRules?: boolean | undefined
        /** Returns the Authorization header for a client without a password or a token. */
        readonly vouchFor?: ((user: Impersonation) => string) | undefined
      }
    | undefined
  /**
   * The names, besides localhost, under which the gateway responds and whose pages may use it. See
   * `crossSiteError`.
   */
  readonly allowedHosts?: readonly string[] | undefined
  /** Timeouts and memory limits of its connections. */
  readonly httpLimits?: HttpLimits | undefined
  /** The limiter of invalid tickets that it shares with other ports. By default it has its own. */
  readonly admitAttempt?: AdmitAttempt | undefined
  /** The keys `mask.NAME.*` of the console. Streams then get masked records. */
  readonly masks?: ReadonlyMap<string, string> | undefined
  readonly config?: GatewayConfig | undefined
}
