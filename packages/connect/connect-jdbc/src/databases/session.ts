import type { PluginContext } from '@samsa/connect'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { parseAddress } from './address.ts'
import type { ConnectionSettings } from './address.ts'
import { hasFault } from './database.ts'
import type { Database } from './database.ts'

export interface SessionOptions extends ConnectionSettings {
  readonly retries: number
  readonly retryDelayMs: number
  /** A source must not create a missing SQLite file. */
  readonly readOnly: boolean
  /** Whether each connection runs {@link Database.replicaMode}. */
  readonly isReplica?: boolean
}

/** A connection that is opened when it is needed, and again after it has failed. */
export class Session implements AsyncDisposable {
  readonly #options: SessionOptions
  readonly #context: PluginContext
  #database: Database | undefined

  constructor(options: SessionOptions, context: PluginContext) {
    this.#options = options
    this.#context = context
  }

  /** Runs `work`, and repeats it on a new connection after a transient fault. */
  async run<T>(work: (database: Database) => Promise<T>): Promise<T> {
    const { world, log, sleep, signal } = this.#context
    const { retries, retryDelayMs } = this.#options
    const wasOpen = this.#database !== undefined
    const policy: RetryPolicy = {
      isRetriable: (error) => hasFault(error, 'transient') && !signal.aborted,
      // Servers close idle connections, which is no reason to wait.
      backoff: (failures) => (wasOpen && failures === 0 ? 0 : retryDelayMs),
      retries,
      sleep,
      onRetry: (error, failures) =>
        log.warn('A request to the database failed and is repeated', {
          reason: messageOf(error),
          retriesLeft: retries - failures,
        }),
    }
    return await retry(world, policy, async () => {
      try {
        return await work((this.#database ??= await this.#connect()))
      } catch (error) {
        if (hasFault(error, 'transient')) await this.close()
        throw error
      }
    })
  }

  async #connect(): Promise<Database> {
    const database = await this.#open()
    try {
      if (this.#options.isReplica === true) await database.query(database.replicaMode)
      return database
    } catch (error) {
      await database.close()
      throw error
    }
  }

  async close(): Promise<void> {
    const database = this.#database
    this.#database = undefined
    await database?.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #open(): Promise<Database> {
    const address = parseAddress(this.#options)
    if (address.product === 'sqlite') this.#context.checkPath(address.file)
    return await openDatabase(address, this.#options.readOnly)
  }
}

/** `readOnly` applies to SQLite, which would otherwise create a missing file. */
export async function openDatabase(
  address: ReturnType<typeof parseAddress>,
  readOnly: boolean,
): Promise<Database> {
  if (address.product === 'sqlite')
    return (await import('./sqlite.ts')).openSqlite(address.file, readOnly)
  if (address.product === 'mysql') return (await import('./mysql.ts')).openMysql(address)
  return (await import('./postgresql.ts')).openPostgresql(address)
}

export async function inTransaction(database: Database, work: () => Promise<void>): Promise<void> {
  await database.query('BEGIN')
  try {
    await work()
    await database.query('COMMIT')
  } catch (error) {
    // This only fails if the transaction or its connection has ended already.
    await database.query('ROLLBACK').catch(() => {})
    throw error
  }
}
