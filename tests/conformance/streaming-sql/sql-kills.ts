import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { SqlRequests } from '../../../packages/services/sql-server/test/sql-requests.ts'
import { exited, sleep, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

const SHOPS = 20
const SETTLE_MS = 180_000
const over = (topic: string): string =>
  `WITH (KAFKA_TOPIC='${topic}', PARTITIONS=4, VALUE_FORMAT='JSON')`
const SCRIPT = `
  CREATE STREAM orders (id BIGINT, shop INT) ${over('sql-orders')};
  CREATE TABLE shops (shop INT PRIMARY KEY, city STRING) ${over('sql-shops')};
  ${Array.from({ length: SHOPS }, (_, shop) => `INSERT INTO shops (ROWTIME, shop, city) VALUES (1, ${shop}, 'c${shop}');`).join('')}
  CREATE STREAM evens AS SELECT id FROM orders WHERE id % 2 = 0;
  CREATE STREAM located AS SELECT o.shop, id, city FROM orders o LEFT JOIN shops s ON o.shop = s.shop;
  CREATE TABLE totals AS SELECT shop, COUNT(*) n, SUM(id) ids FROM orders GROUP BY shop;
  CREATE TABLE windows AS
    SELECT shop, COUNT(*) n FROM orders WINDOW TUMBLING (SIZE 5 SECONDS) GROUP BY shop;`

/** Each round gives it other rows, and so a rebuild. */
const changing = (round: number): string => `CREATE OR REPLACE TABLE changing AS
  SELECT shop, SUM(${round + 1}) n FROM orders GROUP BY shop HAVING shop % 2 = ${round % 2};`

export const sqlKills: Suite = {
  name: 'sql-kills',
  title:
    'two SQL servers get kill -9: no result is lost or repeated, and pull queries find their rows',
  smoke: true,
  ownNode: true,
  async run({ node, log, smoke, nightly }) {
    await node.format()
    await node.start()
    await using one = await new SqlProcess(node, await freePort()).start()
    await using other = await new SqlProcess(node, await freePort()).start()
    const both = [one, other]
    await one.sql.run(SCRIPT + changing(0))
    await using kafka = new Kafka({ bootstrapServers: node.bootstrap })
    const load = new Load(kafka, both, log)
    const rounds = nightly ? 40 : smoke ? 2 : 6
    await load.during(async () => {
      for (let round = 0; round < rounds; round++) {
        await load.makesProgress()
        await other.sql.run(changing(round + 1))
        await sleep(500 * (round % 10))
        const victims = [[one], both, [other]][round % 3] ?? []
        await Promise.all(victims.map((victim) => victim.end('SIGKILL')))
        // In these rounds the other server takes over, and the victim returns with an empty disk.
        if (round % 3 === 2) {
          await load.catchesUp(one)
          rmSync(other.stateDir, { recursive: true })
        }
        await Promise.all(victims.map((victim) => victim.start()))
      }
    })
    for (const server of both) await load.catchesUp(server)
    await checkResults(log, other.sql, load.sent, rounds)
    await checkRouting(log, one.sql)
    for (const server of both) log.equal('exit code after SIGTERM', await server.end('SIGTERM'), 0)
    log.note(`${rounds} rounds, ${load.sent} records, ${load.pulls} pull queries in between`)
  },
}

async function checkResults(
  log: Transcript,
  sql: SqlRequests,
  count: number,
  rounds: number,
): Promise<void> {
  const ids = Array.from({ length: count }, (_, id) => id)
  const shops = Array.from({ length: SHOPS }, (_, shop) => ids.filter((id) => id % SHOPS === shop))
  const compare = async (name: string, read: () => Promise<unknown>, expected: unknown) => {
    const obstacle = async (): Promise<string | undefined> => {
      const found = JSON.stringify(await read())
      return found === JSON.stringify(expected) ? undefined : `it has ${found.slice(0, 300)}`
    }
    await log.step(name, () => eventually(name, obstacle, SETTLE_MS).then(() => 'is complete'))
  }
  await compare(
    'the filter',
    () => sql.rows('SELECT id FROM evens ORDER BY id;'),
    ids.filter((id) => id % 2 === 0).map((id) => [id]),
  )
  await compare(
    'the join',
    () => sql.rows('SELECT id, city FROM located ORDER BY id;'),
    ids.map((id) => [id, `c${id % SHOPS}`]),
  )
  await compare(
    'the totals',
    () => sql.rows('SELECT n, ids FROM totals ORDER BY shop;'),
    shops.map((own) => [own.length, own.reduce((sum, id) => sum + id, 0)]),
  )
  await compare(
    'the topic of the rebuilt table',
    () => sql.rows('SELECT shop, n FROM changing WHERE ROWOFFSET >= 0 ORDER BY shop;'),
    shops.flatMap((own, shop) =>
      shop % 2 === rounds % 2 ? [[shop, own.length * (rounds + 1)]] : [],
    ),
  )
  await compare(
    'the windows',
    async () => (await sql.rows('SELECT n FROM windows;')).reduce((sum, [n]) => sum + n, 0),
    count,
  )
}

async function checkRouting(log: Transcript, sql: SqlRequests): Promise<void> {
  const reads = (): Promise<number[]> =>
    Promise.all(['store', 'peer'].map((from) => sql.metric(`pull_reads_total{from="${from}"}`)))
  const obstacle = async (): Promise<string | undefined> => {
    const before = await reads()
    let rows = 0
    for (let shop = 0; shop < SHOPS; shop++)
      rows += (await sql.rows(`SELECT n FROM totals WHERE shop = ${shop};`)).length
    const [own = 0, peer = 0] = (await reads()).map((total, index) => total - (before[index] ?? 0))
    const isRouted = own > 0 && peer > 0 && own + peer === SHOPS
    return isRouted && rows === SHOPS ? undefined : `${own} own, ${peer} of the peer, ${rows} rows`
  }
  const name = 'each key comes from the store of one server'
  await log.step(name, () => eventually(name, obstacle, SETTLE_MS).then(() => 'yes'))
}

/** Writes orders, and asks both servers for the totals meanwhile. */
class Load {
  sent = 0
  pulls = 0
  #counted = 0
  readonly #kafka: Kafka
  readonly #servers: readonly SqlProcess[]
  readonly #log: Transcript

  constructor(kafka: Kafka, servers: readonly SqlProcess[], log: Transcript) {
    this.#kafka = kafka
    this.#servers = servers
    this.#log = log
  }

  async during(work: () => Promise<void>): Promise<void> {
    let isDone = false
    const repeat = async (step: () => Promise<void>): Promise<void> => {
      while (!isDone) await step().then(() => sleep(100))
    }
    await using producer = this.#kafka.producer()
    const send = async (): Promise<void> => {
      const ids = Array.from({ length: 20 }, () => this.sent++)
      const values = ids.map((id) => JSON.stringify({ id, shop: id % SHOPS }))
      await producer.sendAll(values.map((value) => ({ topic: 'sql-orders', value })))
    }
    const loops = [repeat(send), ...this.#servers.map((server) => repeat(() => this.#pull(server)))]
    await work().finally(() => (isDone = true))
    await Promise.all(loops)
  }

  /** Resolves when the queries are at work again, so that the next kill interrupts them. */
  async makesProgress(): Promise<void> {
    const wanted = this.sent + 200
    const obstacle = () => (this.#counted >= wanted ? undefined : `${this.#counted} of ${wanted}`)
    await eventually('the totals grow', obstacle, SETTLE_MS)
  }

  async catchesUp(server: SqlProcess): Promise<void> {
    const wanted = this.sent
    const obstacle = async (): Promise<string | undefined> => {
      await this.#pull(server)
      return this.#counted >= wanted ? undefined : `${this.#counted}: ${server.output.slice(-2000)}`
    }
    await eventually(`the totals reach ${wanted}`, obstacle, SETTLE_MS)
  }

  async #pull({ sql }: SqlProcess): Promise<void> {
    const rows = await sql.rows('SELECT shop, n, ids FROM totals;').catch(() => undefined)
    if (rows === undefined || !rows.every((row) => Array.isArray(row))) return
    this.pulls++
    const total = rows.reduce((sum, [, n]) => sum + n, 0)
    this.#counted = Math.max(this.#counted, total)
    this.#log.check('no order counts twice', total <= this.sent, `${total} of ${this.sent}`)
    const shops = new Set(rows.map(([shop]) => shop))
    this.#log.check('no shop has two rows', shops.size === rows.length)
  }
}

/** `samsa sql start` on a fixed port. */
class SqlProcess implements AsyncDisposable {
  readonly sql: SqlRequests
  readonly stateDir: string
  /** The log of all runs. */
  output = ''
  readonly #command: string[]
  #child: ChildProcessWithoutNullStreams | undefined

  constructor(node: BrokerNode, port: number) {
    this.sql = new SqlRequests(`http://127.0.0.1:${port}`)
    this.stateDir = join(node.dir, `sql-${port}`)
    const options = ['--port', String(port), '--override', `state.dir=${this.stateDir}`]
    this.#command = BrokerNode.samsa(['sql', 'start', '-b', node.bootstrap, ...options])
  }

  async start(): Promise<this> {
    const [program = '', ...args] = this.#command
    const from = this.output.length
    const child = (this.#child = start(program, args))
    child.stderr.on('data', (chunk: Buffer) => (this.output += String(chunk)))
    const isUp = (): boolean =>
      child.exitCode !== null || this.output.includes('is listening', from)
    await eventually('the server listens', () => (isUp() ? undefined : this.output), SETTLE_MS)
    if (child.exitCode !== null) throw new Error(this.output.slice(from))
    return this
  }

  /** Resolves to the exit code. */
  async end(signal: 'SIGTERM' | 'SIGKILL'): Promise<number | undefined> {
    this.#child?.kill(signal)
    return this.#child && (await exited(this.#child))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end('SIGKILL')
  }
}
