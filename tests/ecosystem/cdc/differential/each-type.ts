// Copies each column type alone, with default settings. A value arrives unchanged. One that
// Debezium's events cannot hold may instead fail a task, with an error that names its column.
import { testConnect } from '@samsa/connect'
import type { TestConnect } from '@samsa/connect'
import { mariadbConnector, mysqlConnector, postgresConnector } from '@samsa/connect-cdc'
import { jdbcSink } from '@samsa/connect-jdbc'
import { startKafka } from '@samsa/testing'
import { Database } from '../../../harness/databases.ts'
import { eventually } from '../../../harness/eventually.ts'
import type { Suite } from '../../../harness/suite.ts'
import { compareRows, readCopy, readSource } from './comparison.ts'
import type { Table } from './comparison.ts'
import { FORMATS, sinkConfig, sourceConfig } from './connectors.ts'
import type { Route } from './connectors.ts'
import type { ColumnType, Dialect } from './dialect.ts'
import { Dice } from './dice.ts'

const COLUMN = 'tested'
const LAST_ID = 1000

interface Trial {
  readonly type: ColumnType
  readonly values: readonly string[]
  readonly mayFail: boolean
}

function trialsOf(type: ColumnType): Trial[] {
  const dice = new Dice(type.sql)
  const { random, large, extremes = [] } = type
  const values = [
    ...type.values,
    ...(random ? dice.list(10, () => random(dice)) : []),
    ...(large ? [large(dice)] : []),
  ]
  return [
    ...(values.length > 0 ? [{ type, values, mayFail: false }] : []),
    ...extremes.map((value) => ({ type, values: [value], mayFail: true })),
  ]
}

/** Sends the values through the snapshot and through the log. Returns what has gone wrong. */
async function runTrial(
  connect: TestConnect,
  dialect: Dialect,
  route: Route,
  { type, values, mayFail }: Trial,
): Promise<string[]> {
  const { server, name, copy } = route
  const tables = [true, false].map((isPrepared): Table => ({
    name: `${name}_${isPrepared ? 'prepared' : 'created'}`,
    columns: [{ name: COLUMN, type }],
    isPrepared,
  }))
  const literals = [...values.map((value) => dialect.literal(type, value)), 'NULL']
  const rowsFrom = (id: number): string =>
    literals.map((literal, index) => `(${id + index}, 0, ${literal})`).join()
  for (const table of tables) {
    const create = `CREATE TABLE ${table.name} (id int PRIMARY KEY, n int, ${COLUMN} ${type.sql})`
    await server.query(`${create}; INSERT INTO ${table.name} VALUES ${rowsFrom(0)}`)
    if (table.isPrepared) await server.query(create, copy)
  }
  const connectors = [name, `${name}-sink`]
  const failure = (): string | undefined =>
    connectors
      .flatMap((connector) => connect.worker.status(connector)?.tasks ?? [])
      .find(({ state }) => state === 'FAILED')?.trace
  const arrival = async (id: number): Promise<void> => {
    const [left, right] = tables.map((table) => table.name)
    const sql = `SELECT id FROM ${left} JOIN ${right} USING (id) WHERE id = ${id}`
    const obstacle = async () => (failure() || (await server.value(sql, copy)) ? undefined : 'no')
    await eventually(`the copy has row ${id}`, obstacle, 60_000)
    if (failure() !== undefined) throw new Error(failure())
  }
  try {
    await connect.run(name, sourceConfig(route, `${name}_.*`))
    await connect.run(`${name}-sink`, sinkConfig(route))
    await arrival(values.length)
    for (const table of tables)
      await server.query(`INSERT INTO ${table.name} VALUES ${rowsFrom(100)};
        UPDATE ${table.name} SET n = 1 WHERE id >= 100;
        INSERT INTO ${table.name} (id) VALUES (${LAST_ID})`)
    await arrival(LAST_ID)
    const found = tables.map(async (table) =>
      compareRows(
        table,
        await readSource((sql) => server.query(sql), dialect, table),
        await readCopy((sql) => server.query(sql, copy), dialect, table),
      ),
    )
    return (await Promise.all(found)).flat()
  } catch (error) {
    const message = String(error).split('\n')[0]!
    return mayFail && message.includes(COLUMN) ? [] : [message.slice(0, 500)]
  } finally {
    for (const connector of connectors)
      if (connect.worker.config(connector)) await connect.delete(connector)
    await server.query(`DROP TABLE ${tables.map((table) => table.name).join()}`)
    if (server.kind === 'postgresql') await dropSlots(server)
  }
}

function dropSlots(server: Database): Promise<void> {
  const sql = 'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots'
  return eventually('the slots are dropped', async () => void (await server.query(sql)))
}

/** `COPY_TYPES` is a regular expression that selects types, and `COPY_FORMATS` one for formats. */
export function eachTypeSuite(dialect: Dialect): Suite {
  return {
    name: `copy-types-${dialect.name}`,
    title: `Each column type of ${dialect.name} is copied unchanged, or with an error that names it`,
    ownNode: true,
    async run({ log }) {
      await using server = await Database.start(dialect.product, dialect.serverSettings)
      await server.query('CREATE DATABASE copy')
      for (const database of [server.database, 'copy'])
        await server.query(dialect.preamble, database)
      await using kafka = await startKafka({ registry: true })
      const plugins = [postgresConnector, mysqlConnector, mariadbConnector, jdbcSink]
      await using connect = await testConnect(kafka, { plugins })
      const place = { server, bootstrap: kafka.bootstrapServers, registryUrl: kafka.registryUrl }
      const types = dialect.types.filter(({ sql }) => sql.match(process.env['COPY_TYPES'] ?? ''))
      const formats = FORMATS.filter((format) => format.match(process.env['COPY_FORMATS'] ?? ''))
      const trials = types.flatMap(trialsOf)
      for (const [index, trial] of trials.entries())
        for (const format of formats) {
          const route = { ...place, format, name: `${format}${index}`, copy: 'copy' }
          const problems = await runTrial(connect, dialect, route, trial)
          const subject = `${trial.type.sql}${trial.mayFail ? ` '${trial.values[0]}'` : ''}`
          log.check(`${subject} through ${format}`, problems.length === 0, problems.join('; '))
          if (log.verbose) console.log(subject, format, problems.join('; '))
        }
      log.note(`${types.length} types in ${trials.length * formats.length} pipelines`)
    },
  }
}
