// A real database with a broker and a worker in this process, for checks of single events.
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import { testConnect } from '@samsa/connect'
import type { Diagnostics } from '@samsa/connect'
import { mariadbConnector, mysqlConnector, postgresConnector } from '@samsa/connect-cdc'
import { jdbcSink } from '@samsa/connect-jdbc'
import { startKafka } from '@samsa/testing'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'
import { allRecords, captureConfig, topicNames } from './setup.ts'

const PATIENCE_MS = 60_000

type Fields = Readonly<Record<string, unknown>>
type Settings = Readonly<Record<string, string | number | boolean>>
type Connect = Awaited<ReturnType<typeof testConnect>>

export interface ChangeEvent {
  readonly op: string
  readonly before: Fields | null
  readonly after: Fields | null
}

/** One check's schema or database, connector, slot and publication. All have the same name. */
export class Rig {
  readonly name: string
  readonly database: Database
  readonly connect: Connect
  readonly bootstrap: string

  constructor(name: string, database: Database, connect: Connect, bootstrap: string) {
    this.name = name
    this.database = database
    this.connect = connect
    this.bootstrap = bootstrap
  }

  sql(text: string): ReturnType<Database['query']> {
    return this.database.query(`${this.#use}; ${text}`)
  }

  /** For a transaction that stays open. */
  async session(): ReturnType<Database['connect']> {
    const session = await this.database.connect()
    await session.query(this.#use)
    return session
  }

  get #use(): string {
    const isPostgres = this.database.kind === 'postgresql'
    return isPostgres ? `SET search_path = ${this.name}, public` : `USE ${this.name}`
  }

  /** Creates or changes the connector. */
  capture(more: Settings = {}): Promise<void> {
    const scope = this.database.kind === 'postgresql' ? 'schema' : 'database'
    return this.connect.run(this.name, {
      ...captureConfig(this.database, this.bootstrap, this.name),
      [`${scope}.include.list`]: this.name,
      ...more,
    })
  }

  /** Runs transactions while the connector is stopped, so that it reads them late. */
  async behind(...transactions: string[]): Promise<void> {
    await this.connect.stop(this.name)
    for (const text of transactions) await this.sql(text)
    await this.connect.resume(this.name).catch(() => {}) // A check may expect the failure.
  }

  async events(table: string): Promise<ChangeEvent[]> {
    const topic = `${this.name}.${this.name}.${table}`
    if (!(await topicNames(this.bootstrap)).includes(topic)) return []
    const records = await allRecords(this.bootstrap, topic)
    return records.flatMap(({ value }) => (value === null ? [] : JSON.parse(value)))
  }

  /** Waits for at least `count` events. */
  async atLeast(table: string, count: number): Promise<ChangeEvent[]> {
    let events: ChangeEvent[] = []
    const obstacle = async (): Promise<string | undefined> => {
      events = await this.events(table)
      return events.length >= count ? undefined : `${events.length}. ${this.#lastLines()}`
    }
    await eventually(`${count} events of ${table}`, obstacle, PATIENCE_MS)
    return events
  }

  /** Waits until a table has these events, each as its operation and the values of its row. */
  async expect(table: string, expected: readonly string[]): Promise<void> {
    const lines = (await this.atLeast(table, expected.length)).map(
      ({ op, before, after }) =>
        `${op} ${Object.values(after ?? before ?? {})
          .map(String)
          .join()}`,
    )
    assert.deepEqual(lines, expected, `${table} has ${JSON.stringify(lines)}`)
  }

  /** Waits until the last event of each id of a table gives these ids. */
  async expectIds(table: string, expected: readonly number[]): Promise<void> {
    const obstacle = async (): Promise<string | undefined> => {
      const rows = (await this.events(table)).map(({ before, after }) => after ?? before)
      const ids = [...new Set(rows.map((row) => Number(row?.['id'])))].sort((a, b) => a - b)
      return isDeepStrictEqual(ids, expected) ? undefined : `${ids.join()}. ${this.#lastLines()}`
    }
    await eventually(`${table} has the ids ${expected.join()}`, obstacle, PATIENCE_MS)
  }

  /** Waits until the events, applied by `id`, give the rows of the table. Returns the events. */
  async expectRows(table: string): Promise<ChangeEvent[]> {
    const expected = await this.sql(`SELECT * FROM ${table} ORDER BY id`)
    let events: ChangeEvent[] = []
    const obstacle = async (): Promise<string | undefined> => {
      events = await this.events(table)
      const copy = new Map(events.map(({ before, after }) => [(after ?? before)?.['id'], after]))
      const rows = [...copy.values()]
        .filter((row) => row !== null)
        .sort((a, b) => Number(a['id']) - Number(b['id']))
        .map((row) => Object.values(row).map(String))
      return isDeepStrictEqual(rows, expected) ? undefined : `${rows.length}. ${this.#lastLines()}`
    }
    await eventually(
      `the events give the ${expected.length} rows of ${table}`,
      obstacle,
      PATIENCE_MS,
    )
    return events
  }

  /** Lets the connector continue after a gap or a divergence, and waits until it has. */
  async acceptGap(): Promise<void> {
    const { connect, name } = this
    await connect.stop(name)
    const offsets = (await connect.offsets(name)).map(({ partition, offset }) => ({
      partition,
      offset: { ...offset, accept_gap: true },
    }))
    await connect.request('PATCH', `/connectors/${name}/offsets`, { offsets })
    await connect.resume(name)
    await connect.until(async () => !(await connect.offsets(name))[0]?.offset?.['accept_gap'])
  }

  /** `start` may reject with the same failure. */
  async fails(message: RegExp, start?: Promise<void>): Promise<void> {
    const rejection = await start?.catch(String)
    assert.match(rejection ?? (await this.connect.failure(this.name)), message)
  }

  async warns(message: RegExp): Promise<void> {
    const obstacle = async (): Promise<string | undefined> => {
      const warnings = (await this.#diagnostics()).warnings.map((warning) => warning.message)
      return warnings.some((text) => message.test(text)) ? undefined : `${warnings.join()}.`
    }
    await eventually(`a warning matches ${message}`, obstacle, PATIENCE_MS)
  }

  async hasNoWarning(): Promise<void> {
    const obstacle = async () => (await this.#diagnostics()).warnings[0]?.message
    await eventually('there is no warning', obstacle, PATIENCE_MS)
  }

  async metric(name: string): Promise<number> {
    return (await this.#diagnostics()).metrics.find((one) => one.name === name)?.value ?? Number.NaN
  }

  /** The value of the metric `omitted-changes` for a cause, over all tables. */
  async omissions(cause: string): Promise<number> {
    const { metrics } = await this.#diagnostics()
    return metrics
      .filter(({ name, labels }) => name === 'omitted-changes' && labels['cause'] === cause)
      .reduce((sum, { value }) => sum + value, 0)
  }

  async #diagnostics(): Promise<Diagnostics> {
    const response = await this.connect.request('GET', `/connectors/${this.name}/diagnostics`)
    return ((await response.json()) as Diagnostics[])[0]!
  }

  #lastLines(): string {
    return JSON.stringify(this.connect.logs.slice(-3))
  }
}

export type Checks = Readonly<Record<string, (rig: Rig) => Promise<void>>>

/**
 * A suite that runs each check with a rig of its own. `prepare` is SQL that runs first, and
 * `settings` are those of the server.
 */
export function rigSuite(
  head: Pick<Suite, 'name' | 'title'>,
  product: Parameters<typeof Database.start>[0],
  checks: Checks,
  prepare = 'SELECT 1',
  settings: Readonly<Record<string, string>> = {},
): Suite {
  return {
    ...head,
    ownNode: true,
    async run({ log }) {
      const isPostgres = product.startsWith('postgresql')
      await using database = await Database.start(
        product,
        isPostgres ? { fsync: 'off', ...settings } : settings,
      )
      await database.query(prepare)
      await using kafka = await startKafka()
      for (const [index, [title, check]] of Object.entries(checks).entries()) {
        const name = `check${index}`
        const plugins = [postgresConnector, mariadbConnector, mysqlConnector, jdbcSink]
        const connect = await testConnect(kafka, { plugins })
        await database.query(`CREATE SCHEMA ${name}`)
        await check(new Rig(name, database, connect, kafka.bootstrapServers)).catch(
          (error: unknown) => log.check(title, false, String(error)),
        )
        await connect.worker.stop()
        if (!isPostgres) continue
        const drop = `DROP PUBLICATION IF EXISTS ${name};
          SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots`
        await eventually('the slots are dropped', async () => void (await database.query(drop)))
      }
    },
  }
}
