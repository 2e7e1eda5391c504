import type { Logger, World } from '@samsa/ports'
import type { Sequence } from '@samsa/stdx'
import type { Functions } from '@samsa/streaming-sql'
import type { SharedMemory } from '@samsa/streams'
import type { Clients } from './access/clients.ts'
import type { CommandLog } from './commands/command-log.ts'
import type { SqlHost } from './host.ts'
import type { TableIndexes } from './lookups/table-indexes.ts'
import type { Peers } from './persistent/peers.ts'
import type { PersistentQueries } from './persistent/persistent-queries.ts'
import type { Settings } from './settings.ts'
import type { OpenQueries } from './transient/open-queries.ts'

/** What does not change while a server runs. */
export interface Environment {
  readonly host: SqlHost
  readonly world: World
  readonly logger: Logger
  readonly settings: Settings
  readonly functions: Functions
  readonly memory: SharedMemory
  /** With the server's own identity, for the command topic and for looking up masks. */
  readonly own: Clients
  /** It stays the same across restarts, as long as the state directory does. */
  readonly serverId: string
  /** Aborted when the server closes, or makes its components again. */
  readonly stopping: AbortSignal
}

/** The parts that all requests of a server share. */
export interface Context extends Environment {
  readonly commands: CommandLog
  readonly queries: PersistentQueries
  readonly openQueries: OpenQueries
  readonly indexes: TableIndexes
  readonly peers: Peers
  /** The changes of this server take turns, so that only those of others make one plan again. */
  readonly changes: Sequence
  readonly totals: Totals
}

/** Counts since the start of the server. */
export interface Totals {
  statements: number
  failedRequests: number
  insertedRows: number
  /** Pull queries, by where their rows came from. One can count as both `store` and `peer`. */
  readonly pulls: Record<'store' | 'peer' | 'index' | 'topic', number>
}
