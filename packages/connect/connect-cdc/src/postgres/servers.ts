// The hosts of a configuration, for all that does not depend on an offset.
import { RetriableError } from '@samsa/connect'
import { messageOf } from '@samsa/stdx'
import { atHost, formatHost, hostsOf } from '../capture/hosts.ts'
import { Connection } from './connection.ts'
import type { Lifetime } from './connection.ts'
import type { PostgresConfig } from './settings.ts'

/** The name of a WAL file starts with its timeline. */
const TIMELINE = `SELECT CASE WHEN NOT pg_is_in_recovery()
  THEN ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline`

export interface Reached {
  readonly address: string
  readonly connection: Connection
  /** Null for a standby. */
  readonly timeline: number | null
}

export interface Survey {
  readonly reached: readonly Reached[]
  readonly failed: readonly { readonly address: string; readonly error: unknown }[]
}

/** The hosts of a configuration. Its connections last until the signal of `lifetime` aborts. */
export class Servers {
  readonly #config: PostgresConfig
  readonly #lifetime: Lifetime
  readonly #connections = new Map<string, Connection>()

  constructor(config: PostgresConfig, lifetime: Lifetime) {
    this.#config = config
    this.#lifetime = lifetime
  }

  /** Asks all hosts at once for their role. */
  async survey(): Promise<Survey> {
    const results = await Promise.all(
      hostsOf(this.#config).map(async (host) => {
        const address = formatHost(host)
        try {
          let connection = this.#connections.get(address)
          if (connection?.isClosed !== false)
            connection = await Connection.open(atHost(this.#config, host), this.#lifetime)
          this.#connections.set(address, connection)
          const [row] = await connection.query<{ timeline: number | null }>(TIMELINE)
          return { address, connection, timeline: row?.timeline ?? null }
        } catch (error) {
          return { address, error }
        }
      }),
    )
    return {
      reached: results.filter((result): result is Reached => 'connection' in result),
      failed: results.flatMap(({ address, error }) => (error ? { address, error } : [])),
    }
  }
}

/** The server that has the slot: the only host, or else the newest primary. Throws without one. */
export function slotServer({ reached, failed }: Survey): Reached {
  const [newest] = reached.toSorted((a, b) => (b.timeline ?? 0) - (a.timeline ?? 0))
  const isOnlyHost = reached.length + failed.length === 1
  if (newest && (isOnlyHost || newest.timeline !== null)) return newest
  if (isOnlyHost) throw failed[0]?.error
  const states = [
    ...failed.map(({ address, error }) => `${address}: ${messageOf(error)}`),
    ...reached.map(({ address }) => `${address}: the server is a standby`),
  ]
  throw new RetriableError(`No host is a primary. ${states.join('; ')}`)
}
