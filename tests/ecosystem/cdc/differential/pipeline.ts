// The servers and connectors of a run, and a journal of what was done to them.
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ConnectWorker, Properties } from '../../../harness/connect-worker.ts'
import { Database } from '../../../harness/databases.ts'
import type { Session, TextRow } from '../../../harness/databases.ts'
import { eventually } from '../../../harness/eventually.ts'
import { LakeReader } from '../../../harness/lake-reader.ts'
import { freePort } from '../../../harness/nodes.ts'
import type { BrokerNode } from '../../../harness/nodes.ts'
import { S3Server } from '../../../harness/servers/s3.ts'
import { startBroker, startWorker } from '../setup.ts'
import { icebergConfig, parquetConfig, sinkConfig, sourceConfig } from './connectors.ts'
import type { Format, Route } from './connectors.ts'
import { icebergCopy, jdbcCopy, parquetCopy } from './copies.ts'
import type { Copy, Feed } from './copies.ts'
import type { Dialect } from './dialect.ts'
import type { Statement } from './migrations.ts'

/** A killed worker and its consumers leave their groups soon. A starved one must stay. */
const WORKER_SETTINGS = {
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '500',
  'consumer.session.timeout.ms': '6000',
  'consumer.heartbeat.interval.ms': '500',
}

export interface Layout {
  /** Each has a capture and a JDBC sink. */
  readonly formats: readonly Format[]
  /** A regular expression for the names of the captured tables. */
  readonly captured: string
  readonly hasLake: boolean
  /** The copies are then on a server of their own. */
  readonly hasPromotions: boolean
}

interface Parts {
  readonly dialect: Dialect
  readonly broker: BrokerNode
  readonly worker: ConnectWorker
  readonly primary: Database
  readonly copyServer: Database
  readonly stack: AsyncDisposableStack
  readonly note: (line: string) => void
}

export class Pipeline {
  readonly dialect: Dialect
  readonly broker: BrokerNode
  readonly worker: ConnectWorker
  readonly copyServer: Database
  readonly copies: Copy[] = []
  /** The configurations of the captures, by their names. */
  readonly sources = new Map<string, Properties>()
  /** Adds a line to the journal. */
  readonly note: (line: string) => void
  primary: Database
  readonly #stack: AsyncDisposableStack
  readonly #sessions = new Map<string, Session>()

  private constructor(parts: Parts) {
    this.dialect = parts.dialect
    this.broker = parts.broker
    this.worker = parts.worker
    this.primary = parts.primary
    this.copyServer = parts.copyServer
    this.note = parts.note
    this.#stack = parts.stack
    parts.stack.defer(() => this.closeSessions())
  }

  /** Starts the servers, which end with `stack`. `startConnectors` does the rest. */
  static async start(
    given: Pick<Parts, 'dialect' | 'broker' | 'stack' | 'note'>,
    layout: Layout,
  ): Promise<Pipeline> {
    const { dialect, broker, stack } = given
    const startServer = async (): Promise<Database> => {
      const server = stack.use(await Database.start(dialect.product, dialect.serverSettings))
      await server.query(dialect.preamble)
      return server
    }
    const [registryUrl, primary, copyServer = primary] = await Promise.all([
      startBrokerWithRegistry(broker),
      startServer(),
      layout.hasPromotions ? startServer() : undefined,
    ])
    const worker = stack.use(await startWorker('samsa', broker, WORKER_SETTINGS))
    const pipeline = new Pipeline({ ...given, worker, primary, copyServer })
    for (const format of layout.formats) {
      const place = { server: primary, bootstrap: broker.bootstrap, registryUrl }
      await pipeline.#addRoute({ ...place, format, name: format, copy: `by_${format}` }, layout)
    }
    return pipeline
  }

  async startConnectors(): Promise<void> {
    for (const [name, config] of this.sources) await this.put(name, config)
    for (const { sink, config } of this.copies) await this.put(sink, config)
  }

  /** Creates or changes a connector. The worker rejects that while it rebalances. */
  put(name: string, config: Properties): Promise<void> {
    return eventually(
      `${name} is configured`,
      async () => void (await this.worker.put(name, config)),
    )
  }

  /** Runs SQL in the source. */
  readonly query = (sql: string): Promise<TextRow[]> =>
    this.#query(this.primary, this.primary.database, sql)

  async execute({ sql, inCopy }: Statement): Promise<void> {
    if (inCopy !== undefined) {
      this.note(`in the copy: ${inCopy}`)
      for (const { query } of this.copies) await query?.(inCopy)
    }
    this.note(sql)
    await this.query(sql)
  }

  /** The next query opens a new one. */
  async closeSessions(): Promise<void> {
    for (const session of this.#sessions.values()) await session[Symbol.asyncDispose]()
    this.#sessions.clear()
  }

  /** Starts a replica of the primary, and gives the captures the addresses of both. */
  async addReplica(): Promise<Database> {
    const replica = this.#stack.use(await this.primary.startReplica())
    const hosts = [replica.address, this.primary.address].join()
    this.note(`the hosts are ${hosts}, and the first is a replica`)
    for (const [name, config] of this.sources)
      await this.put(name, { ...config, 'database.hostname': hosts })
    await replica.catchUp(this.primary)
    return replica
  }

  async #addRoute(route: Route, { captured, hasLake }: Layout): Promise<void> {
    const { dialect, copyServer } = this
    const { name: source, copy: database } = route
    const isPostgresql = dialect.name === 'postgresql'
    const feed = (sink: string, config: Properties): Feed => ({
      source,
      sink,
      config,
      topicOf: (table) => `${source}.${isPostgresql ? 'public' : copyServer.database}.${table}`,
    })
    this.sources.set(source, sourceConfig(route, captured))
    // That is faster than creating the extensions again.
    const template = isPostgresql ? `TEMPLATE ${copyServer.database}` : ''
    await copyServer.query(`CREATE DATABASE ${database} ${template}`)
    const config = { ...sinkConfig({ ...route, server: copyServer }), 'flush.max.retries': '1000' }
    this.copies.push(
      jdbcCopy(feed(database, config), dialect, (sql) => this.#query(copyServer, database, sql)),
    )
    if (!hasLake) return
    const s3 = this.#stack.use(await S3Server.start())
    const reader = this.#stack.use(await LakeReader.start(s3))
    const { path } = this.#stack.use(mkdtempDisposableSync(join(tmpdir(), 'samsa-lake-')))
    this.copies.push(
      icebergCopy(feed('iceberg', icebergConfig(route, path)), reader, path),
      parquetCopy(feed('parquet', parquetConfig(route, s3)), reader),
    )
  }

  async #query(server: Database, database: string, sql: string): Promise<TextRow[]> {
    const key = `${server.port}/${database}`
    const session = this.#sessions.get(key) ?? (await server.connect(database))
    this.#sessions.set(key, session)
    return await session.query(sql)
  }
}

/** Returns the URL of the registry, which runs in the broker. */
async function startBrokerWithRegistry(node: BrokerNode): Promise<string> {
  const url = `http://127.0.0.1:${await freePort()}`
  node.configure({ 'registry.listener': url, 'group.min.session.timeout.ms': '1000' })
  await startBroker(node)
  // The registry would reject some of the changes of tables, as it should.
  const body = JSON.stringify({ compatibility: 'NONE' })
  const headers = { 'content-type': 'application/json' }
  await eventually('the registry accepts all schemas', async () => {
    const response = await fetch(`${url}/config`, { method: 'PUT', headers, body })
    return response.ok ? undefined : await response.text()
  })
  return url
}
