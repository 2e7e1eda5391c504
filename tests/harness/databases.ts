// Private servers of PostgreSQL, MariaDB and MySQL in temporary folders. Each writes the log that
// change data capture reads.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { chownSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { createConnection } from 'mysql2/promise'
import pg from 'pg'
import { debianProgram, installFromDebian } from './artifacts.ts'
import { exited, mustRun, run, start } from './children.ts'
import { eventually } from './eventually.ts'
import { freePort } from './nodes.ts'
import { condaPackage } from './servers/server.ts'

export type DatabaseKind = 'postgresql' | 'mariadb' | 'mysql'

/** The values of a row, as the server prints them. */
export type TextRow = (string | null)[]

type Command = readonly [program: string, ...args: string[]]

interface Commands {
  readonly initialize: Command
  readonly serve: Command
}

interface Product {
  readonly user: string
  readonly database: string
  /** Installs the server if it is missing. */
  commands(dir: string, port: number): Promise<Commands>
  query(port: number, sql: string, database: string): Promise<TextRow[]>
}

const HOST = '127.0.0.1'
const INSTALL_MS = 600_000
/** The servers refuse to run as root. */
const account = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined

function postgresCommands(initdb: string, dir: string, port: number): Commands {
  const data = join(dir, 'data')
  const settings = [
    '--wal_level=logical',
    '--max_replication_slots=20',
    '--max_wal_senders=20',
    '--timezone=UTC',
    '--dynamic_shared_memory_type=mmap',
  ]
  return {
    initialize: [
      initdb,
      '-D',
      data,
      '-U',
      'postgres',
      '--auth=trust',
      '--encoding=UTF8',
      '--locale=C.UTF-8',
      '--no-sync',
    ],
    serve: [
      join(dirname(initdb), 'postgres'),
      '-D',
      data,
      '-h',
      HOST,
      '-p',
      `${port}`,
      '-k',
      dir,
      ...settings,
    ],
  }
}

const postgresql: Product = {
  user: 'postgres',
  database: 'postgres',
  async commands(dir, port) {
    const find = (): string | undefined =>
      globSync('/usr/lib/postgresql/*/bin/initdb').sort().at(-1)
    if (!find()) await installFromDebian('postgresql')
    return postgresCommands(find() ?? 'initdb', dir, port)
  },
  async query(port, text, database) {
    const client = new pg.Client({
      host: HOST,
      port,
      user: 'postgres',
      database,
      types: { getTypeParser: () => String },
    })
    client.on('error', () => {}) // The query fails with the same error.
    await client.connect()
    try {
      return [await client.query<TextRow>({ text, rowMode: 'array' })].flat().at(-1)?.rows ?? []
    } finally {
      await client.end()
    }
  },
}

/** The path of a program of PostgreSQL 18, which has PostGIS and pgvector. */
export async function postgresql18Program(name: string): Promise<string> {
  return join(await condaPackage('postgresql', '18', 'postgis', 'pgvector'), 'bin', name)
}

const postgresql18: Product = {
  ...postgresql,
  commands: async (dir, port) => postgresCommands(await postgresql18Program('initdb'), dir, port),
}

const binlogServer = (program: string, dir: string, port: number): Command => [
  program,
  ...[
    '--no-defaults',
    `--datadir=${dir}/data`,
    `--socket=${dir}/socket`,
    `--bind-address=${HOST}`,
    `--port=${port}`,
  ],
  ...[
    '--server-id=1',
    '--log-bin=binlog',
    '--binlog-format=ROW',
    '--character-set-server=utf8mb4',
    '--default-time-zone=+00:00',
  ],
]

const mariadb: Product = {
  user: 'root',
  database: 'test',
  async commands(dir, port) {
    await debianProgram('my_print_defaults', 'mariadb-client-core')
    const install = await debianProgram('mariadb-install-db', 'mariadb-server-core')
    return {
      initialize: [
        install,
        '--no-defaults',
        `--datadir=${dir}/data`,
        '--auth-root-authentication-method=normal',
        '--skip-test-db',
      ],
      serve: binlogServer('/usr/sbin/mariadbd', dir, port),
    }
  },
  async query(port, sql, database) {
    const connection = await createConnection({
      host: HOST,
      port,
      user: 'root',
      multipleStatements: true,
      rowsAsArray: true,
    })
    try {
      await connection
        .query(`USE ${database}`)
        .catch(() => connection.query(`CREATE DATABASE ${database}; USE ${database}`))
      // The first statement makes the driver return a list of results in every case.
      const [results] = await connection.query({
        sql: `DO 0; ${sql}`,
        typeCast: (field) => field.string('utf8'),
      })
      const last: unknown = [results].flat().at(-1)
      return Array.isArray(last) ? last : []
    } finally {
      await connection.end().catch(() => connection.destroy())
    }
  },
}

const mysql: Product = {
  ...mariadb,
  async commands(dir, port) {
    const program = join(await condaPackage('mysql-server', '9.6'), 'bin/mysqld')
    return {
      initialize: [program, '--no-defaults', '--initialize-insecure', `--datadir=${dir}/data`],
      serve: [...binlogServer(program, dir, port), '--mysqlx=OFF'],
    }
  },
}

const products = { postgresql, 'postgresql-18': postgresql18, mariadb, mysql }

/** A server whose administrator `user` logs in with an empty password. */
export class Database implements AsyncDisposable {
  readonly host = HOST
  readonly kind: DatabaseKind
  readonly port: number
  readonly user: string
  readonly database: string
  readonly dir = mkdtempSync(join(tmpdir(), 'samsa-database-'))
  #serve: Command | undefined
  #child: ChildProcessWithoutNullStreams | undefined
  #output = ''

  private constructor(kind: DatabaseKind, port: number) {
    this.kind = kind
    this.port = port
    this.user = products[kind].user
    this.database = products[kind].database
    if (account) chownSync(this.dir, account.uid, account.gid)
    process.on('exit', this.#remove)
  }

  /** `settings` are variables of the server, such as `{ fsync: 'off' }`. */
  static async start(
    product: keyof typeof products,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<Database> {
    const server = new Database(
      product === 'postgresql-18' ? 'postgresql' : product,
      await freePort(),
    )
    const { initialize, serve } = await products[product].commands(server.dir, server.port)
    await mustRun(initialize[0], initialize.slice(1), {
      ...account,
      cwd: server.dir,
      timeoutMs: INSTALL_MS,
    })
    server.#serve = [
      ...serve,
      ...Object.entries(settings).map(([key, value]) => `--${key}=${value}`),
    ]
    await server.start()
    return server
  }

  get jdbcUrl(): string {
    return this.jdbcUrlOf(this.database)
  }

  jdbcUrlOf(database: string): string {
    return `jdbc:${this.kind}://${this.host}:${this.port}/${database}`
  }

  /** The connection string of psql. */
  get conninfo(): string {
    return `host=${this.host} port=${this.port} user=${this.user}`
  }

  /**
   * Runs statements on a new connection and returns the rows of the last one. PostgreSQL runs them
   * as one transaction.
   */
  query(sql: string, database = this.database): Promise<TextRow[]> {
    return products[this.kind].query(this.port, sql, database)
  }

  /** The first value of the first row. */
  async value(sql: string, database = this.database): Promise<string | undefined> {
    return (await this.query(sql, database))[0]?.[0] ?? undefined
  }

  /**
   * Waits until the server responds. PostgreSQL exits while a process of its last run exists, so it
   * is started again.
   */
  async start(): Promise<void> {
    await eventually(`${this.kind} responds`, async () => {
      if (!this.#child) this.#spawn()
      return await this.query('SELECT 1').then(
        () => undefined,
        (error: unknown) => `${String(error)}\n${this.#output}`,
      )
    })
  }

  /** kill -9 of the server and its child processes. */
  async kill(): Promise<void> {
    const child = this.#child
    if (!child) return
    const ps = await debianProgram('ps', 'procps')
    child.kill('SIGSTOP')
    const backends =
      (await run(ps, ['-o', 'pid=', '--ppid', `${child.pid}`])).stdout.match(/\d+/g) ?? []
    for (const pid of backends) process.kill(Number(pid), 'SIGKILL')
    child.kill('SIGKILL')
    await exited(child)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const child = this.#child
    // After SIGQUIT, PostgreSQL frees its shared memory.
    child?.kill(this.kind === 'postgresql' ? 'SIGQUIT' : 'SIGKILL')
    if (child) await exited(child)
    process.off('exit', this.#remove)
    this.#remove()
  }

  #spawn(): void {
    const [program = '', ...args] = this.#serve ?? []
    this.#child = start(program, args, { ...account, cwd: this.dir }).on(
      'exit',
      () => (this.#child = undefined),
    )
    for (const stream of [this.#child.stdout, this.#child.stderr])
      stream.on(
        'data',
        (chunk: Buffer) => (this.#output = (this.#output + chunk.toString()).slice(-3000)),
      )
  }

  readonly #remove = (): void => rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 })
}
