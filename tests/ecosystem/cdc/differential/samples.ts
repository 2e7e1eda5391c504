// Copies Pagila and Sakila, and compares the server's text of all rows.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { testConnect } from '@samsa/connect'
import type { TestConnect } from '@samsa/connect'
import { mysqlConnector, postgresConnector } from '@samsa/connect-cdc'
import { jdbcSink } from '@samsa/connect-jdbc'
import { startKafka } from '@samsa/testing'
import { mustRun } from '../../../harness/children.ts'
import { Database, postgresql18Program } from '../../../harness/databases.ts'
import { eventually } from '../../../harness/eventually.ts'
import type { Suite, Transcript } from '../../../harness/suite.ts'
import { sinkConfig, sourceConfig, verify } from './connectors.ts'
import type { Dialect } from './dialect.ts'
import { mysql } from './mysql.ts'
import { postgresql } from './postgresql.ts'

interface Sample {
  readonly name: string
  readonly variable: string
  readonly dialect: Dialect
  /** Selects the names of the tables that hold rows. */
  readonly tables: string
  load(server: Database, script: string, database: string): Promise<unknown>
}

const CHANGES = `
  UPDATE film SET rental_rate = rental_rate + 1, rating = NULL WHERE film_id % 7 = 0;
  UPDATE film SET title = LOWER(title), description = NULL WHERE film_id % 11 = 0;
  UPDATE staff SET email = NULL;
  UPDATE address SET address2 = 'rear', phone = '' WHERE address_id % 5 = 0;
  DELETE FROM film_actor WHERE actor_id = 1;
  DELETE FROM payment WHERE customer_id = 1;
  INSERT INTO language (name) VALUES ('Czech')`

const pagila: Sample = {
  name: 'Pagila',
  variable: 'PAGILA_DIR',
  dialect: postgresql,
  tables: `SELECT relname FROM pg_class
    WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace`,
  async load({ conninfo }, script, database) {
    const args = ['-q', '-v', 'ON_ERROR_STOP=1', `${conninfo} dbname=${database}`]
    await mustRun(await postgresql18Program('psql'), args, { stdin: script, timeoutMs: 600_000 })
  },
}

const sakila: Sample = {
  name: 'Sakila',
  variable: 'SAKILA_DIR',
  dialect: mysql,
  tables: `SELECT table_name FROM information_schema.tables
    WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE'`,
  // DELIMITER is a command of MySQL's client. The server finds the end of a routine by itself.
  load(server, script, database) {
    const statements = script
      .replace(/^DELIMITER (\S+)\r?\n([^]*?)^DELIMITER ;/gm, (_all, end: string, block: string) =>
        block.replaceAll(end, ';'),
      )
      .replace(/\bsakila(?=[.;])/g, database)
    return server.query(statements, database)
  },
}

/** Describes how a table of the copy differs. */
async function differenceOf(
  server: Database,
  { name, columnsOf }: Dialect,
  table: string,
  copy: string,
): Promise<string | undefined> {
  const columns = await server.query(columnsOf(table))
  const cells = columns.map(([column, type]) => {
    // A cast of char(n) to `text` drops the padding, which a `text` column of the copy keeps.
    const isPadded = type!.startsWith('character(')
    if (name === 'postgresql') return `"${column}"${isPadded ? `::${type}` : ''}::text`
    if (/^(datetime|timestamp)/.test(type!)) return `CAST(\`${column}\` AS datetime(6))`
    return /blob|geometry/.test(type!) ? `HEX(\`${column}\`)` : `\`${column}\``
  })
  const read = async (database: string): Promise<string[]> => {
    const rows = await server.query(`SELECT ${cells.join()} FROM ${table}`, database)
    return rows.map((row) => JSON.stringify(row)).sort()
  }
  const [expected, copied] = [await read(server.database), await read(copy)]
  if (expected.length !== copied.length) return `${copied.length} of ${expected.length} rows`
  const at = expected.findIndex((row, index) => row !== copied[index])
  return at < 0 ? undefined : `${copied[at]?.slice(0, 400)}, not ${expected[at]?.slice(0, 400)}`
}

async function awaitEquality(
  connect: TestConnect,
  server: Database,
  { dialect, tables }: Sample,
  copy: string,
): Promise<number> {
  const names = (await server.query(tables)).map(([name]) => name!)
  const open = [...names]
  let failure: string | undefined
  const obstacle = async (): Promise<string | undefined> => {
    const tasks = ['source', copy].flatMap((name) => connect.worker.status(name)?.tasks ?? [])
    failure = tasks.find(({ state }) => state === 'FAILED')?.trace
    for (; failure === undefined && open.length > 0; open.shift()) {
      const difference = await differenceOf(server, dialect, open[0]!, copy)
      if (difference !== undefined) return `${open[0]} has ${difference}`
    }
    return undefined
  }
  await eventually(`${copy} equals the source`, obstacle)
  if (failure !== undefined) throw new Error(failure)
  return names.length
}

async function copySample(sample: Sample, folder: string, log: Transcript): Promise<void> {
  const { dialect } = sample
  const [schema = '', data = ''] = ['schema', 'data'].map((part) => {
    const [file] = globSync(`*-${part}.sql`, { cwd: folder }).sort()
    if (file === undefined) throw new Error(`${folder} has no file *-${part}.sql`)
    return readFileSync(join(folder, file), 'utf8')
  })
  await using server = await Database.start(dialect.product, dialect.serverSettings)
  const copies = { created: {}, prepared: { 'replica.mode': 'true' } }
  for (const copy of Object.keys(copies)) await server.query(`CREATE DATABASE ${copy}`)
  await sample.load(server, schema, server.database)
  await sample.load(server, data, server.database)
  await sample.load(server, schema, 'prepared')
  await using kafka = await startKafka({ registry: true })
  const plugins = [postgresConnector, mysqlConnector, jdbcSink]
  await using connect = await testConnect(kafka, { plugins })
  const { bootstrapServers: bootstrap, registryUrl } = kafka
  const route = {
    server,
    bootstrap,
    registryUrl,
    format: 'avro',
    name: 'source',
    copy: '',
  } as const
  await connect.run('source', sourceConfig(route, '.*'))
  for (const [copy, settings] of Object.entries(copies))
    await connect.run(copy, { ...sinkConfig({ ...route, copy }), ...settings })
  for (const stage of ['snapshot', 'changes']) {
    if (stage === 'changes') await server.query(CHANGES)
    for (const copy of Object.keys(copies)) {
      const count = await awaitEquality(connect, server, sample, copy)
      log.note(`${sample.name}, ${copy} tables, after the ${stage}: all ${count} are equal`)
    }
  }
  for (const copy of Object.keys(copies)) {
    const { code, stdout, stderr } = await verify(['source', copy, '--url', connect.worker.url])
    log.check(`samsa connect verify agrees on ${sample.name}`, code === 0, stdout + stderr)
    if (log.verbose) console.log(stdout)
  }
}

export const samples: Suite = {
  name: 'copy-samples',
  title: 'Pagila and Sakila are copied without a difference',
  ownNode: true,
  async run({ log }) {
    const given = [pagila, sakila].filter(({ variable }) => process.env[variable])
    if (given.length < 2) log.skip('set both PAGILA_DIR and SAKILA_DIR')
    for (const sample of given)
      await copySample(sample, process.env[sample.variable]!, log).catch((error: unknown) =>
        log.check(sample.name, false, String(error)),
      )
  },
}
