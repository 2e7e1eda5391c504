import type { Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import { ConnectError, RetriableError } from '@samsa/connect'
import { watchSilence } from '@samsa/ports'
import type { Clock, Timer } from '@samsa/ports'
import { present } from '@samsa/stdx'
import pg from 'pg'
import { Inbox } from '../capture/inbox.ts'
import type { Dialect } from '../capture/sql.ts'
import { tlsFiles } from '../capture/tls-files.ts'
import type { Row } from '../table.ts'
import type { PostgresConfig } from './settings.ts'

export const dialect: Dialect = {
  quote: pg.escapeIdentifier,
  literal: pg.escapeLiteral,
  output: ({ name }) => pg.escapeIdentifier(name),
  comparesRows: true,
}

/** The text of values depends on these. A snapshot may take hours, and a connection idle for days. */
const SESSION = `SET TimeZone = UTC; SET DateStyle = ISO; SET IntervalStyle = postgres; SET bytea_output = hex; SET extra_float_digits = 3;
  SET client_encoding = UTF8; SET standard_conforming_strings = on; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0;
  SELECT set_config(name, '0', false) FROM unnest('{transaction_timeout,idle_session_timeout}'::text[]) name
    WHERE current_setting(name, true) IS NOT NULL`

/**
 * SQLSTATE: a lost connection, a shutdown, a canceled query, too many connections, a slot in use,
 * `lock_timeout`, a conflict with the recovery of a standby, a deadlock.
 */
const TRANSIENT = /^(08|57P|57014|53300|55006|55P03|40001|40P01)/
const TOO_MANY_CONNECTIONS = '53300'
const UNDEFINED_OBJECT = '42704'

/** The log has reached a change from a time at which the publication did not exist. */
export class MissingPublication extends ConnectError {}

/**
 * A process id alone can be that of a later process. After SET ROLE, the start and the waits of a
 * process are hidden: it then counts as busy while it exists, and is never ended.
 */
const BACKEND_ID = `concat(pid, '@', extract(epoch FROM backend_start))`

const IDENTITY = `SELECT current_setting('server_version_num')::int AS version,
  extract(epoch FROM pg_postmaster_start_time())::text AS "serverStart",
  (SELECT ${BACKEND_ID} FROM pg_stat_activity WHERE pid = pg_backend_pid()) AS backend`

/** A walsender that waits for WAL responds at once, but only while it streams. */
const IS_BUSY = `SELECT FROM pg_stat_activity WHERE ${BACKEND_ID} = $1 AND (wait_event IS NULL
  OR wait_event NOT IN ('ClientRead', 'ClientWrite')
    AND NOT ($2 AND wait_event_type IN ('Client', 'Activity')))`

const END_BACKENDS = `SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE ${BACKEND_ID} = ANY ($1) AND backend_start IS NOT NULL`

/** Connections end when `signal` aborts. */
export interface Lifetime {
  readonly signal: AbortSignal
  readonly world: { readonly clock: Clock }
}

interface Identity {
  readonly version: number
  readonly serverStart: string
  readonly backend: string
}

type Kind = 'sql' | 'replication'

/** Connections to one run of one server. If one is silent or reaches another server, all end. */
interface Group {
  readonly config: PostgresConfig
  readonly lifetime: Lifetime
  readonly members: Set<Connection>
  /** The server's processes for those that `close` has not ended. */
  readonly backends: Set<string>
  /** Whether they only ask about another connection. */
  readonly isProbe?: boolean
}

/** The code of the server's error behind an error of a connection. */
export function sqlStateOf(error: unknown): string | undefined {
  const cause = error instanceof Error ? error.cause : undefined
  return cause instanceof pg.DatabaseError ? cause.code : undefined
}

/** Makes the error for a missing table or column retriable, for a query that DDL has overtaken. */
export function retryIfOvertaken(error: unknown): never {
  const { cause, message } = error as ConnectError
  const isMissing = /^(42703|42P01)$/.test(sqlStateOf(error) ?? '')
  throw isMissing ? new RetriableError(message, { cause }) : error
}

function toConnectError(cause: unknown): ConnectError {
  const message = `PostgreSQL: ${cause instanceof Error ? cause.message || String(Reflect.get(cause, 'code')) : String(cause)}`
  if (!(cause instanceof pg.DatabaseError) || TRANSIENT.test(cause.code ?? ''))
    return new RetriableError(message, { cause })
  return new ConnectError([message, cause.detail, cause.hint].filter(Boolean).join('. '), { cause })
}

async function tlsOptions(config: PostgresConfig): Promise<ConnectionOptions | false> {
  const mode = config['database.sslmode']
  if (mode === 'disable') return false
  const files = await tlsFiles(config)
  if (mode === 'verify-full') return { ...files, host: config['database.hostname'] }
  return {
    ...files,
    rejectUnauthorized: mode === 'verify-ca',
    checkServerIdentity: () => undefined,
  }
}

/**
 * A connection whose errors are RetriableError if a new connection may succeed, and otherwise
 * ConnectError.
 */
export class Connection {
  readonly #client: pg.Client
  readonly #group: Group
  readonly #watch: Timer
  #isClosed = false
  #identity: Identity = { version: 0, serverStart: '', backend: '' }
  /** The commands that have not ended. */
  #pending = 0
  #nudge: (() => void) | undefined
  #groupFailure: RetriableError | undefined

  private constructor(options: pg.ClientConfig, group: Group) {
    const { signal, world } = group.lifetime
    signal.throwIfAborted()
    this.#client = new pg.Client(options).on('error', this.#end)
    this.#group = group
    group.members.add(this)
    signal.addEventListener('abort', this.#end)
    const socket = (): Socket => this.#client.connection.stream as Socket
    const timeoutMs = group.config['server.silence.timeout.ms']
    const silence = `PostgreSQL has been silent for ${timeoutMs / 1000} s (server.silence.timeout.ms)`
    this.#watch = watchSilence(world.clock, timeoutMs, {
      received: () => socket().bytesRead,
      isWaiting: () => this.#pending > 0 && !socket().isPaused(),
      nudge: () => this.#nudge?.(),
      isBusy: (probeSignal) => this.#isBusy(probeSignal),
      onSilence: () => void this.#endGroup(silence),
    })
  }

  /**
   * `config` has one host. `backends` gets the server's processes for this connection and those
   * from `another`, until they are closed in order.
   */
  static open(
    config: PostgresConfig,
    lifetime: Lifetime,
    backends = new Set<string>(),
  ): Promise<Connection> {
    return Connection.#open({ config, lifetime, members: new Set(), backends }, 'sql')
  }

  /** After a failover, a host name or a proxy can lead a new connection to another server. */
  async another(kind: Kind = 'sql'): Promise<Connection> {
    if (this.#groupFailure) throw this.#groupFailure
    const connection = await Connection.#open(this.#group, kind)
    if (connection.serverStart === this.serverStart) return connection
    connection.close()
    throw this.#endGroup('the server has restarted, or another one responds in its place')
  }

  static async #open(group: Group, kind: Kind, config = group.config): Promise<Connection> {
    const options = {
      host: config['database.hostname'],
      port: config['database.port'],
      user: config['database.user'],
      // The driver would replace an empty string with the PGPASSWORD of the worker.
      password: () => config['database.password'],
      database: config['database.dbname'],
      ssl: await tlsOptions(config),
      application_name: `Samsa ${config['topic.prefix']}`,
      keepAlive: true,
      keepAliveInitialDelayMillis: 30_000,
      ...(kind === 'replication' && { replication: 'database' }),
    }
    const connection = new Connection(options, group)
    try {
      await connection.#await(connection.#client.connect())
      await connection.query(SESSION)
      const [identity] = await connection.query<Identity>(IDENTITY)
      connection.#identity = present(identity, 'the identity of the server')
      group.backends.add(connection.#identity.backend)
      return connection
    } catch (error) {
      connection.close()
      const mayBePlain = /allow|prefer/.test(config['database.sslmode'])
      if (!mayBePlain || !String(error).includes('does not support SSL')) throw error
      return await Connection.#open(group, kind, { ...config, 'database.sslmode': 'disable' })
    }
  }

  /** That of the server, such as 180001 for 18.1. */
  get version(): number {
    return this.#identity.version
  }

  /** The time at which the server started, which identifies this run of it. */
  get serverStart(): string {
    return this.#identity.serverStart
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  async query<Result extends pg.QueryResultRow>(
    sql: string,
    ...values: unknown[]
  ): Promise<Result[]> {
    return (await this.#await(this.#client.query<Result>(sql, values))).rows
  }

  /** The rows of a query in the text that the log has. */
  async rows(text: string, ...values: unknown[]): Promise<Row[]> {
    const types = { getTypeParser: () => String }
    return (await this.#await(this.#client.query({ text, values, types, rowMode: 'array' }))).rows
  }

  /** Ends processes that may not have noticed the loss of their connections, and hold a slot. */
  async endBackends(backends: Iterable<string>): Promise<void> {
    await this.query(END_BACKENDS, [...backends]).catch((error: unknown) => {
      // Without the right, the task waits for the server's wal_sender_timeout.
      if (error instanceof RetriableError) throw error
    })
  }

  /**
   * Runs a command that responds with CopyData messages. `decode` must copy what it keeps, because
   * the driver reuses the bytes.
   */
  copyOut<T>(sql: string, clock: Clock, batchSize: number, decode: (bytes: Buffer) => T): Inbox<T> {
    const { connection } = this.#client
    const inbox = new Inbox<T>(connection.stream, clock, batchSize)
    const receive = ({ chunk }: { chunk: Buffer }): void => {
      try {
        inbox.push(decode(chunk), chunk.length)
      } catch (cause) {
        inbox.end(
          new ConnectError(`Cannot read a message of PostgreSQL: ${String(cause)}`, { cause }),
        )
      }
    }
    connection.on('copyData', receive)
    const isReplication = sql.startsWith('START_REPLICATION')
    // From version 18 on, the server only warns if the publication is missing, and skips all
    // changes.
    if (isReplication)
      this.#client.on('notice', ({ routine, message }) => {
        if (routine === 'LoadPublications') inbox.end(new MissingPublication(message))
      })
    // The extended protocol allows only one statement, whatever the filter of a signal contains.
    const query = { text: sql, ...(!isReplication && { queryMode: 'extended' }) }
    this.#pending++
    this.#client.query(query, (error: Error | null) => {
      this.#pending--
      if (this.#groupFailure) inbox.end(this.#groupFailure)
      connection.off('copyData', receive)
      if (!isReplication) return inbox.end(error ? toConnectError(error) : undefined)
      const isUnpublished = error instanceof pg.DatabaseError && error.code === UNDEFINED_OBJECT
      inbox.end(
        isUnpublished
          ? new MissingPublication(error.message)
          : toConnectError(error ?? 'the server has ended the replication'),
      )
    })
    return inbox
  }

  /** `nudge` asks the server for a response during a replication that has been quiet. */
  onQuiet(nudge: () => void): void {
    this.#nudge = nudge
  }

  sendCopyData(bytes: Buffer): void {
    const header = Buffer.alloc(5, 'd')
    header.writeUInt32BE(bytes.length + 4, 1)
    if (!this.#isClosed) this.#client.connection.stream.write(Buffer.concat([header, bytes]))
  }

  readonly close = (): void => {
    const { backends, lifetime } = this.#group
    if (!this.#isClosed && !lifetime.signal.aborted) backends.delete(this.#identity.backend)
    this.#end()
  }

  async #await<T>(response: Promise<T>): Promise<T> {
    this.#pending++
    try {
      return await response
    } catch (error) {
      throw this.#groupFailure ?? toConnectError(error)
    } finally {
      this.#pending--
    }
  }

  async #isBusy(signal: AbortSignal): Promise<boolean> {
    const { config, lifetime, isProbe } = this.#group
    const { backend } = this.#identity
    if (isProbe || backend === '') return false
    const group = { config, lifetime: { signal, world: lifetime.world }, isProbe: true }
    try {
      const probe = await Connection.#open(
        { ...group, members: new Set(), backends: new Set() },
        'sql',
      )
      const isStreaming = this.#nudge !== undefined
      return (await probe.query(IS_BUSY, backend, isStreaming).finally(probe.close)).length > 0
    } catch (error) {
      // A server without room for the question is alive, and gets the benefit of the doubt.
      return sqlStateOf(error) === TOO_MANY_CONNECTIONS
    }
  }

  #endGroup(reason: string): RetriableError {
    const failure = new RetriableError(reason)
    for (const member of this.#group.members) {
      member.#groupFailure = failure
      member.#end()
    }
    return failure
  }

  readonly #end = (): void => {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#watch.cancel()
    this.#group.members.delete(this)
    this.#group.lifetime.signal.removeEventListener('abort', this.#end)
    const { stream } = this.#client.connection
    // After a Terminate message, the server logs no error.
    if (stream.writable) stream.write('X\0\0\0\u0004')
    stream.destroy()
  }
}
