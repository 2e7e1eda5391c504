import type { ConnectionOptions } from 'node:tls'
import { ConnectError, RetriableError } from '@samsa/connect'
import type { Clock } from '@samsa/ports'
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

/** The text of values depends on these, and a snapshot may take hours. */
const SESSION = `SET TimeZone = UTC; SET DateStyle = ISO; SET IntervalStyle = postgres; SET bytea_output = hex; SET extra_float_digits = 3;
  SET client_encoding = UTF8; SET standard_conforming_strings = on; SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0`

/** SQLSTATE: a lost connection, a shutdown, too many connections, a slot in use. */
const TRANSIENT = /^(08|57P|53300|55006)/
const UNDEFINED_OBJECT = '42704'

/** The log has reached a change from a time at which the publication did not exist. */
export class MissingPublication extends ConnectError {}

/** Makes the error for a missing table or column retriable, for a query that DDL has overtaken. */
export function retryIfOvertaken(error: unknown): never {
  const { cause, message } = error as ConnectError
  const isMissing = cause instanceof pg.DatabaseError && /^(42703|42P01)$/.test(cause.code ?? '')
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
  readonly #signal: AbortSignal
  #isClosed = false
  #version = 0

  private constructor(options: pg.ClientConfig, signal: AbortSignal) {
    signal.throwIfAborted()
    this.#client = new pg.Client(options).on('error', this.close)
    this.#signal = signal
    signal.addEventListener('abort', this.close)
  }

  /** The connection ends when `signal` aborts. */
  static async open(
    config: PostgresConfig,
    signal: AbortSignal,
    kind: 'sql' | 'replication' = 'sql',
  ): Promise<Connection> {
    const options = {
      host: config['database.hostname'],
      port: config['database.port'],
      user: config['database.user'],
      // The driver would replace an empty string with the PGPASSWORD of the worker.
      password: () => config['database.password'],
      database: config['database.dbname'],
      ssl: await tlsOptions(config),
      application_name: `Samsa ${config['topic.prefix']}`,
      connectionTimeoutMillis: 30_000,
      keepAlive: true,
      keepAliveInitialDelayMillis: 30_000,
      ...(kind === 'replication' && { replication: 'database' }),
    }
    const connection = new Connection(options, signal)
    try {
      await connection.#client.connect()
      await connection.#client.query(SESSION)
      const { rows } = await connection.#client.query('SHOW server_version_num')
      connection.#version = Number(rows[0].server_version_num)
      return connection
    } catch (error) {
      connection.close()
      if (
        /allow|prefer/.test(config['database.sslmode']) &&
        String(error).includes('does not support SSL')
      )
        return await Connection.open({ ...config, 'database.sslmode': 'disable' }, signal, kind)
      throw toConnectError(error)
    }
  }

  /** That of the server, such as 180001 for 18.1. */
  get version(): number {
    return this.#version
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  async query<Result extends pg.QueryResultRow>(
    sql: string,
    ...values: unknown[]
  ): Promise<Result[]> {
    try {
      return (await this.#client.query<Result>(sql, values)).rows
    } catch (error) {
      throw toConnectError(error)
    }
  }

  /** The rows of a query in the text that the log has. */
  async rows(text: string, ...values: unknown[]): Promise<Row[]> {
    try {
      const types = { getTypeParser: () => String }
      return (await this.#client.query({ text, values, types, rowMode: 'array' })).rows
    } catch (error) {
      throw toConnectError(error)
    }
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
    this.#client.query(query, (error: Error | null) => {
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

  sendCopyData(bytes: Buffer): void {
    const header = Buffer.alloc(5, 'd')
    header.writeUInt32BE(bytes.length + 4, 1)
    if (!this.#isClosed) this.#client.connection.stream.write(Buffer.concat([header, bytes]))
  }

  readonly close = (): void => {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#signal.removeEventListener('abort', this.close)
    const { stream } = this.#client.connection
    // After a Terminate message, the server logs no error.
    if (stream.writable) stream.write('X\0\0\0\u0004')
    stream.destroy()
  }
}
