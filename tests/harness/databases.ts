// Private servers of PostgreSQL, MariaDB and MySQL in temporary folders. Each writes the log that
// change data capture reads.
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { chownSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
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
  serve: Command
}

/** One connection. `query` runs statements and returns the rows of the last one. */
export interface Session extends AsyncDisposable {
  query(sql: string): Promise<TextRow[]>
}

interface Product {
  readonly user: string
  readonly database: string
  /** Installs the server if it is missing. */
  commands(dir: string, port: number): Promise<Commands>
  connect(port: number, database: string): Promise<Session>
  readonly replication: Replication
}

/** How a server follows another one. */
interface Replication {
  /** Fills the folder of a replica that has not started, in place of `initialize`. */
  copy(primary: Database, replica: Database, commands: Commands): Promise<void>
  /** Makes a running replica receive the log of `primary`. */
  follow(primary: Database, replica: Database): Promise<void>
  /** Makes it receive no more. */
  detach(replica: Database): Promise<void>
  /** Waits until it has all that `primary` has now. */
  catchUp(primary: Database, replica: Database): Promise<void>
  promote(replica: Database): Promise<void>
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

const until = (server: Database, condition: string): Promise<void> =>
  eventually(condition, async () =>
    (await server.value(`SELECT ${condition}`)) === 't' ? undefined : 'it is false',
  )

async function alterSystem(server: Database, settings: Record<string, string>): Promise<void> {
  for (const [key, value] of Object.entries(settings))
    await server.query(`ALTER SYSTEM SET ${key} = '${value}'`)
  await server.query('SELECT pg_reload_conf()')
}

/** A standby has the physical slot `standby_PORT`. From version 17 on it copies failover slots. */
const postgresReplication: Replication = {
  async copy(primary, { dir }, { initialize: [initdb] }) {
    const args = ['-d', primary.conninfo, '-D', join(dir, 'data'), '-c', 'fast', '--no-sync']
    await mustRun(join(dirname(initdb), 'pg_basebackup'), args, { ...account, cwd: dir })
    writeFileSync(join(dir, 'data/standby.signal'), '')
  },
  async follow(primary, replica) {
    const slot = `standby_${replica.port}`
    await primary.query(`SELECT pg_create_physical_replication_slot('${slot}', true)
      WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '${slot}')`)
    const copiesSlots = Number(await replica.value('SHOW server_version_num')) >= 170_000
    await alterSystem(replica, {
      primary_conninfo: `${primary.conninfo} dbname=${primary.database}`,
      primary_slot_name: slot,
      hot_standby_feedback: 'on',
      wal_receiver_status_interval: '1s',
      wal_retrieve_retry_interval: '200ms',
      ...(copiesSlots && { sync_replication_slots: 'on' }),
    })
    await until(replica, "EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')")
  },
  async detach(replica) {
    await alterSystem(replica, { primary_conninfo: '' })
    await until(replica, 'NOT EXISTS (SELECT FROM pg_stat_wal_receiver)')
  },
  async catchUp(primary, replica) {
    const lsn = await primary.value('SELECT pg_current_wal_flush_lsn()')
    await until(replica, `pg_last_wal_replay_lsn() >= '${lsn}'`)
    if (Number(await replica.value('SHOW server_version_num')) < 170_000) return
    const slots = await primary.query('SELECT slot_name FROM pg_replication_slots WHERE failover')
    for (const [name] of slots)
      await eventually(`the standby has the slot ${name}`, async () => {
        const sql = `SELECT synced AND NOT temporary FROM pg_replication_slots WHERE slot_name = '${name}'`
        if ((await replica.value(sql)) === 't') return undefined
        // The copy only lasts once the slot has passed the point at which the standby first saw it.
        await primary.query('SELECT pg_log_standby_snapshot()')
        // The worker that copies slots sleeps for up to 30 s, unless a signal wakes it.
        await replica.query('SELECT pg_reload_conf()')
        return 'it is missing or temporary'
      })
  },
  async promote(replica) {
    await replica.query('SELECT pg_promote()')
  },
}

const postgresql: Product = {
  replication: postgresReplication,
  user: 'postgres',
  database: 'postgres',
  async commands(dir, port) {
    const find = (): string | undefined =>
      globSync('/usr/lib/postgresql/*/bin/initdb').sort().at(-1)
    if (!find()) await installFromDebian('postgresql')
    return postgresCommands(find() ?? 'initdb', dir, port)
  },
  async connect(port, database) {
    const client = new pg.Client({
      host: HOST,
      port,
      user: 'postgres',
      database,
      types: { getTypeParser: () => String },
    })
    client.on('error', () => {}) // The query fails with the same error.
    await client.connect()
    return {
      query: async (text) =>
        [await client.query<TextRow>({ text, rowMode: 'array' })].flat().at(-1)?.rows ?? [],
      [Symbol.asyncDispose]: () => client.end(),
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
    // At its start a server deletes all temporary tables in this folder, also those of others.
    `--tmpdir=${dir}`,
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

/** A replica is read-only, and begins as a copy of the files of its frozen primary. */
const binlogReplication: Replication = {
  async copy(primary, { dir, port }, commands) {
    const pid = Number(readFileSync((await primary.value('SELECT @@pid_file')) ?? '', 'utf8'))
    process.kill(pid, 'SIGSTOP')
    await mustRun('cp', ['-a', join(primary.dir, 'data'), dir]).finally(() =>
      process.kill(pid, 'SIGCONT'),
    )
    rmSync(join(dir, 'data/auto.cnf'), { force: true })
    commands.serve = [...commands.serve, `--server-id=${port}`]
  },
  async follow({ port }, replica) {
    const change =
      replica.kind === 'mysql'
        ? `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '${HOST}', SOURCE_PORT = ${port},
            SOURCE_USER = 'root', SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1`
        : `SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos;
          CHANGE MASTER TO MASTER_HOST = '${HOST}', MASTER_PORT = ${port},
            MASTER_USER = 'root', MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1`
    await replica.query(`STOP REPLICA; SET GLOBAL read_only = ON; ${change}; START REPLICA`)
  },
  async detach(replica) {
    await replica.query('STOP REPLICA')
  },
  async catchUp(primary, replica) {
    const [variable, wait] =
      replica.kind === 'mysql'
        ? ['gtid_executed', 'wait_for_executed_gtid_set']
        : ['gtid_binlog_pos', 'master_gtid_wait']
    const gtids = await primary.value(`SELECT @@global.${variable}`)
    await eventually(`the replica has ${gtids}`, async () =>
      (await replica.value(`SELECT ${wait}('${gtids}', 1)`)) === '0'
        ? undefined
        : JSON.stringify(await replica.query('SHOW REPLICA STATUS')),
    )
  },
  async promote(replica) {
    await replica.query('STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF')
  },
}

const mariadb: Product = {
  replication: binlogReplication,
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
        `--tmpdir=${dir}`,
      ],
      serve: [...binlogServer('/usr/sbin/mariadbd', dir, port), '--log-slave-updates'],
    }
  },
  async connect(port, database) {
    const connection = await createConnection({
      host: HOST,
      port,
      user: 'root',
      multipleStatements: true,
      rowsAsArray: true,
    })
    connection.on('error', () => {}) // The next query fails.
    const close = (): Promise<void> => connection.end().catch(() => connection.destroy())
    await connection
      .query(`USE ${database}`)
      .catch(() => connection.query(`CREATE DATABASE ${database}; USE ${database}`))
      .catch((error: unknown) => close().then(() => Promise.reject(error)))
    return {
      async query(sql) {
        // The first statement makes the driver return a list of results in every case.
        const [results] = await connection.query({
          sql: `DO 0; ${sql}`,
          typeCast: (field) => field.string('utf8'),
        })
        const last: unknown = [results].flat().at(-1)
        return Array.isArray(last) ? last : []
      },
      [Symbol.asyncDispose]: close,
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
  readonly #product: keyof typeof products
  #settings: Readonly<Record<string, string>> = {}
  #serve: Command | undefined
  #child: ChildProcessWithoutNullStreams | undefined
  #output = ''

  private constructor(product: keyof typeof products, port: number) {
    const kind = product === 'postgresql-18' ? 'postgresql' : product
    this.#product = product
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
    const server = new Database(product, await freePort())
    await server.#create(settings, async ({ initialize: [program, ...args] }) => {
      await mustRun(program, args, { ...account, cwd: server.dir, timeoutMs: INSTALL_MS })
    })
    return server
  }

  /** A new server that follows this one. It has the same settings, apart from `settings`. */
  async startReplica(settings: Readonly<Record<string, string>> = {}): Promise<Database> {
    const replica = new Database(this.#product, await freePort())
    await replica.#create({ ...this.#settings, ...settings }, (commands) =>
      this.#replication.copy(this, replica, commands),
    )
    await replica.follow(this)
    return replica
  }

  /** Makes this replica receive the log of `primary`, also after `detach`. */
  follow(primary: Database): Promise<void> {
    return this.#replication.follow(primary, this)
  }

  /** This replica receives no more, so a promotion loses what its primary writes from now on. */
  detach(): Promise<void> {
    return this.#replication.detach(this)
  }

  /**
   * Waits until this replica has all that `primary` has now, and its failover slots. A slot that is
   * older than the replica is only copied while a capture reads it.
   */
  catchUp(primary: Database): Promise<void> {
    return this.#replication.catchUp(primary, this)
  }

  /** Makes this replica a primary. */
  promote(): Promise<void> {
    return this.#replication.promote(this)
  }

  get #replication(): Replication {
    return products[this.#product].replication
  }

  async #create(
    settings: Readonly<Record<string, string>>,
    fill: (commands: Commands) => Promise<void>,
  ): Promise<void> {
    const commands = await products[this.#product].commands(this.dir, this.port)
    await fill(commands)
    this.#settings = settings
    this.#serve = [
      ...commands.serve,
      ...Object.entries(settings).map(([key, value]) => `--${key}=${value}`),
    ]
    await this.start()
  }

  /** An entry of `database.hostname`. */
  get address(): string {
    return `${this.host}:${this.port}`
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
  async query(sql: string, database = this.database): Promise<TextRow[]> {
    await using session = await this.connect(database)
    return await session.query(sql)
  }

  /** For transactions that stay open, and for many queries. */
  connect(database = this.database): Promise<Session> {
    return products[this.kind].connect(this.port, database)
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
