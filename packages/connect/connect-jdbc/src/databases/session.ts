import { warnWhileWaiting } from '@samsa/connect'
import type { PluginContext, TaskContext } from '@samsa/connect'
import { retry, watchSilence } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { addressText, messageOf } from '@samsa/stdx'
import { parseAddress } from './address.ts'
import type { ConnectionSettings, ServerAddress } from './address.ts'
import { DatabaseError, hasFault } from './database.ts'
import type { Database, ServerSession } from './database.ts'

const SILENCE_TIMEOUT_MS = 20_000

/** Only a task has a status with warnings. */
type Context = PluginContext & Partial<Pick<TaskContext, 'warning'>>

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
  readonly #context: PluginContext & Pick<TaskContext, 'warning'>
  #database: Database | undefined
  /** That of a lost connection. The server may not know of the loss, and keep its locks. */
  #abandoned: ServerSession | undefined

  constructor(options: SessionOptions, context: Context) {
    this.#options = options
    this.#context = { warning() {}, ...context }
  }

  /** Runs `work`, and repeats it on a new connection after a transient fault. */
  async run<T>(work: (database: Database) => Promise<T>): Promise<T> {
    const { world, warning, sleep, signal } = this.#context
    const { retries, retryDelayMs } = this.#options
    const wasOpen = this.#database !== undefined
    let hasWarned = false
    const policy: RetryPolicy = {
      isRetriable: (error) => hasFault(error, 'transient') && !signal.aborted,
      // Servers close idle connections, which is no reason to wait.
      backoff: (failures) => (wasOpen && failures === 0 ? 0 : retryDelayMs),
      retries,
      sleep,
      onRetry(error, _failures, delayMs) {
        if (delayMs === 0) return
        hasWarned = true
        warning('database', `A request to the database is repeated: ${messageOf(error)}`)
      },
    }
    try {
      return await retry(world, policy, () => this.#attempt(work))
    } finally {
      if (hasWarned) warning('database', undefined)
    }
  }

  async #attempt<T>(work: (database: Database) => Promise<T>): Promise<T> {
    try {
      const database = (this.#database ??= await this.#connect())
      const watched = this.#unlessSilent(database, work(database))
      return await warnWhileWaiting(this.#context, 'wait', 'the database', watched)
    } catch (error) {
      if (hasFault(error, 'transient')) {
        this.#abandoned = this.#database?.serverSession ?? this.#abandoned
        await this.close()
      }
      throw error
    }
  }

  /** A statement may take any time, as long as the server says that it works on it. */
  async #unlessSilent<T>({ serverSession }: Database, work: Promise<T>): Promise<T> {
    if (serverSession === undefined) return await work
    const silence = Promise.withResolvers<never>()
    const watch = watchSilence(this.#context.world.clock, SILENCE_TIMEOUT_MS, {
      received: () => serverSession.receivedBytes(),
      isWaiting: () => true,
      isBusy: () => serverSession.isBusy().catch(hasResponded),
      onSilence: () =>
        silence.reject(new DatabaseError('transient', new Error('The server is silent'))),
    })
    return await Promise.race([work, silence.promise]).finally(() => watch.cancel())
  }

  async #connect(): Promise<Database> {
    const database = await this.#open()
    // After a failover its server is gone, so nothing waits for this.
    this.#abandoned?.terminate().catch(() => {})
    this.#abandoned = undefined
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

/** Whether the server has rejected a request itself, for example for too many connections. */
function hasResponded({ cause }: Error): boolean {
  return cause instanceof Error && ('severity' in cause || 'sqlMessage' in cause)
}

/** `readOnly` applies to SQLite, which would otherwise create a missing file. */
export async function openDatabase(
  address: ReturnType<typeof parseAddress>,
  readOnly: boolean,
): Promise<Database> {
  if (address.product === 'sqlite')
    return (await import('./sqlite.ts')).openSqlite(address.file, readOnly)
  return await (address.otherHosts.length === 0 ? openServer(address) : openPrimary(address))
}

async function openServer(address: ServerAddress): Promise<Database> {
  if (address.product === 'mysql') return (await import('./mysql.ts')).openMysql(address)
  return (await import('./postgresql.ts')).openPostgresql(address)
}

async function openPrimary(address: ServerAddress): Promise<Database> {
  const reasons: string[] = []
  for (const host of [address.target, ...address.otherHosts]) {
    let database: Database | undefined
    try {
      database = await openServer({ ...address, target: { ...address.target, ...host } })
      if (!(await database.isReadOnly())) return database
      await database.close()
      reasons.push(`${addressText(host)} is read-only`)
    } catch (error) {
      await database?.close()
      if (!hasFault(error, 'transient')) throw error
      reasons.push(`${addressText(host)}: ${error.message}`)
    }
  }
  throw new DatabaseError('transient', new Error(`No host is a primary (${reasons.join('; ')})`))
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
