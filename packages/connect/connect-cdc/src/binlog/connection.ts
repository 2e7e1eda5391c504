import { isIP, Socket } from 'node:net'
import { ConnectError, RetriableError } from '@samsa/connect'
import { watchSilence } from '@samsa/ports'
import type { Clock, Timer } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import mysql from 'mysql2'
import { Inbox } from '../capture/inbox.ts'
import type { Dialect } from '../capture/sql.ts'
import { tlsFiles } from '../capture/tls-files.ts'
import type { Row } from '../table.ts'
import { packetSplitter } from './format/packets.ts'
import type { Piece } from './format/packets.ts'
import type { BinlogConfig } from './settings.ts'

const quote = (name: string): string => mysql.escapeId(name, true)

export const dialect: Dialect = {
  quote,
  literal: (text) => mysql.escape(text),
  // The server prints only six digits of a FLOAT.
  output: ({ name, type }) =>
    type?.schema.type === 'float32' ? `${quote(name)} + 0e0` : quote(name),
  comparesRows: false,
}

/** The server must wait while the task is paused or Kafka is away, and a query may take hours. */
const SESSION = `SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '', autocommit = 1, sql_quote_show_create = 1, lock_wait_timeout = 10,
  net_write_timeout = 86400, wait_timeout = 2000000 /*!50708 , max_execution_time = 0 */ /*M!100102 , max_statement_time = 0 */`

const TRANSIENT = new Set(
  Object.values({
    tooManyConnections: [1040, 1203, 1226],
    galeraNotReady: 1047,
    shutdown: 1053,
    offlineMode: 3032,
    lostConnection: [1152, 1158, 1159, 1160, 1161, 1927, 3169, 4031],
    lockTimeout: 1205,
    deadlock: 1213,
    interruptedQuery: 1317,
    tableNewerThanView: 1412,
  }).flat(),
)

/** The states of a server's thread that has sent all it has, or whose bytes do not arrive. */
const IDLE = /^Sleep|has sent all binlog|Sending to client|Writing to net/

/** A request for the binlog that does not wait for more has reached the end. */
export class EndOfBinlog extends RetriableError {}

/** Makes the error for a missing table or column retriable, for a query that DDL has overtaken. */
export function retryIfOvertaken(error: unknown): never {
  const { cause, message } = error as ConnectError
  throw /\(error (1054|1146)\)$/.test(message) ? new RetriableError(message, { cause }) : error
}

/** Errors of the network have no positive number. */
function toConnectError(cause: {
  readonly message: string
  readonly errno?: number | undefined
  readonly code?: string
}): ConnectError {
  const { errno = 0, message, code } = cause
  return errno <= 0 || TRANSIENT.has(errno)
    ? new RetriableError(message || code, { cause })
    : new ConnectError(`${message} (error ${errno})`, { cause })
}

/**
 * A connection whose errors are RetriableError if a new connection may succeed, and otherwise
 * ConnectError.
 */
export class Connection {
  readonly #driver: mysql.Connection
  readonly #clock: Clock
  readonly #config: BinlogConfig
  /** Those of the commands that are running. */
  readonly #inboxes = new Set<Pick<Inbox<unknown>, 'end'>>()
  readonly #closed = new AbortController()
  readonly #watch: Timer
  #failure: ConnectError | undefined
  /** An SQL condition for the server's thread of this connection. */
  #thread: string | undefined

  private constructor(
    options: mysql.ConnectionOptions,
    config: BinlogConfig,
    signal: AbortSignal,
    clock: Clock,
  ) {
    signal.throwIfAborted()
    this.#driver = mysql
      .createConnection(options)
      .on('error', (error) => this.#fail(toConnectError(error)))
    this.#config = config
    this.#clock = clock
    signal.addEventListener('abort', this.close, { signal: this.#closed.signal })
    const timeoutMs = config['server.silence.timeout.ms']
    this.#watch = watchSilence(clock, timeoutMs, {
      received: () => this.#socket().bytesRead,
      isWaiting: () => this.#inboxes.size > 0 && !this.#socket().isPaused(),
      isBusy: (probeSignal) => this.#isBusy(probeSignal),
      onSilence: () =>
        this.#fail(new RetriableError(`The server has been silent for ${timeoutMs} ms`)),
    })
  }

  /** The connection ends when `signal` aborts. */
  static async open(config: BinlogConfig, signal: AbortSignal, clock: Clock): Promise<Connection> {
    const mode = config['database.ssl.mode']
    const ssl = {
      ...(await tlsFiles(config)),
      rejectUnauthorized: mode.startsWith('verify'),
      verifyIdentity: /identity|full/.test(mode),
    }
    if (ssl.verifyIdentity && isIP(config['database.hostname']))
      throw new ConnectError(`database.ssl.mode=${mode} needs a host name, not an address`)
    const options = {
      host: config['database.hostname'],
      port: config['database.port'],
      user: config['database.user'],
      password: config['database.password'],
      connectTimeout: config['server.silence.timeout.ms'],
      keepAliveInitialDelay: 30_000,
      flags: ['-LOCAL_FILES'],
      rowsAsArray: true,
      typeCast: false,
      ...(!mode.startsWith('disable') && { ssl }),
    }
    const connection = new Connection(options, config, signal, clock)
    try {
      await connection.query(SESSION)
      const [[id, server] = []] = await connection.query('SELECT connection_id(), @@server_id')
      connection.#thread = `id = ${Number(id)} AND @@server_id = ${Number(server)}`
      return connection
    } catch (error) {
      connection.close()
      if (mode !== 'preferred' || !String(error).includes('does not support secure')) throw error
      return await Connection.open({ ...config, 'database.ssl.mode': 'disabled' }, signal, clock)
    }
  }

  /** Null becomes an empty string. */
  async query(sql: string): Promise<string[][]> {
    const batches = []
    for await (const rows of this.rows(sql, [])) batches.push(rows)
    return batches.flat().map((row) => row.map((text) => text ?? ''))
  }

  /** `encodings` states how the bytes of each column become text; UTF-8 by default. */
  rows(sql: string, encodings: readonly BufferEncoding[]): AsyncIterable<Row[]> {
    const inbox = this.#newInbox<Row>(this.#driver)
    const receive = (cells: unknown): void => {
      if (!Array.isArray(cells)) return
      const row = cells.map(
        (bytes: Buffer | null, index) => bytes?.toString(encodings[index]) ?? null,
      )
      inbox.push(
        row,
        row.reduce((sum, text) => sum + 1 + (text?.length ?? 0), 0),
      )
    }
    const end = (error?: ConnectError): void => {
      this.#inboxes.delete(inbox)
      inbox.end(error)
    }
    this.#driver
      .query(sql)
      .on('result', receive)
      .on('error', (error) => end(toConnectError(error)))
      .on('end', () => end())
    return inbox.batches()
  }

  /**
   * Sends a request for the binlog and returns its events. The driver has done authentication and
   * TLS, and cannot be used afterwards.
   */
  dump(request: Buffer): Inbox<Piece> {
    const socket = this.#socket()
    const inbox = this.#newInbox<Piece>(socket)
    let isFirst = true
    const receive = (bytes: Buffer, isLast: boolean): void => {
      if (!isFirst || bytes[0] === 0)
        inbox.push({ bytes: isFirst ? bytes.subarray(1) : bytes, isLast }, bytes.length)
      else if (bytes[0] === 0xff)
        this.#fail(
          toConnectError({ errno: bytes.readUInt16LE(1), message: bytes.toString('utf8', 9) }),
        )
      else this.#fail(new EndOfBinlog('The server has ended the stream of its binlog'))
      isFirst = isLast
    }
    socket
      .removeAllListeners('data')
      .on('data', packetSplitter(receive))
      .on('close', this.close)
      .resume()
    socket.write(request)
    return inbox
  }

  /** How often a server should send heartbeats while its binlog is idle. */
  get heartbeatMs(): number {
    return this.#config['server.silence.timeout.ms'] / 4
  }

  readonly close = (): void =>
    this.#fail(new RetriableError('The connection to the database has ended'))

  #newInbox<T>(source: Socket | mysql.Connection): Inbox<T> {
    if (this.#failure) throw this.#failure
    const inbox = new Inbox<T>(source, this.#clock, this.#config['max.batch.size'])
    this.#inboxes.add(inbox)
    return inbox
  }

  /** Asks on another connection whether the server works for this one. */
  async #isBusy(signal: AbortSignal): Promise<boolean> {
    if (this.#thread === undefined) return false
    try {
      const other = await Connection.open(this.#config, signal, this.#clock)
      other.#thread = undefined
      const [state] = await other
        .query(`SELECT command, state FROM information_schema.processlist WHERE ${this.#thread}`)
        .finally(other.close)
      return state !== undefined && !IDLE.test(state.join(' '))
    } catch (error) {
      // A server that refuses, as when it has too many connections, is not silent.
      const { errno = 0 } = ((error as Error).cause ?? {}) as { errno?: number }
      return errno > 0
    }
  }

  #socket(): Socket {
    const socket: unknown = Reflect.get(this.#driver, 'stream')
    assert(socket instanceof Socket, 'mysql2 keeps its socket in `stream`')
    return socket
  }

  #fail(error: ConnectError): void {
    if (this.#failure) return
    this.#failure = error
    for (const inbox of this.#inboxes) inbox.end(error)
    this.#watch.cancel()
    this.#closed.abort()
    this.#driver.destroy()
    this.#socket().destroy()
  }
}
