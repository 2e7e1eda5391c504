import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { ConnectClient } from '@samsa/connect-client'
import { createNodeWorld } from '@samsa/node-runtime'
import { isLoopback } from '@samsa/stdx'
import { pick } from './shop.ts'
import type { Demo } from './shop.ts'
import { PRICES_IN_CENTS } from './topics.ts'

/** The name of the database, the replication slot and the publication. */
const NAME = 'samsa_demo'
const SALE_EVERY_MS = 3000
const {
  PGHOST = '127.0.0.1',
  PGPORT = '5432',
  PGUSER = 'postgres',
  PGPASSWORD = 'postgres',
} = process.env

/**
 * Adds the connectors whose packages are installed, and deletes them at the end, so that PostgreSQL
 * keeps no slot.
 */
export async function runConnectors(demo: Demo, url: string): Promise<void> {
  const connect = new ConnectClient({ url: new URL(url), world: createNodeWorld() })
  const add = async (name: string, config: object): Promise<void> => {
    const plainJson = {
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
    }
    await connect.configure(name, {
      'key.converter': 'StringConverter',
      ...plainJson,
      ...config,
    })
    // A demo that was ended in the middle of its clean-up has left the connector stopped.
    await connect.change(name, 'resume')
    demo.running.defer(async () => {
      // The user may have deleted it.
      if (!(await connect.names()).includes(name)) return
      await connect.change(name, 'stop')
      await connect.resetOffsets(name)
      await connect.delete(name)
    })
  }
  const plugins = (await connect.plugins()).map((plugin) => plugin.class).join()
  if (plugins.includes('Datagen'))
    await add('shop-pageviews', {
      'connector.class': 'Datagen',
      'kafka.topic': 'shop.pageviews',
      quickstart: 'pageviews',
      'max.interval': '1000',
    })
  if (!plugins.includes('PostgresConnector') || !(await hasPostgres())) return
  await keepStock(demo)
  await add('shop-stock', {
    'connector.class': 'PostgresConnector',
    'database.hostname': PGHOST,
    'database.port': PGPORT,
    'database.user': PGUSER,
    'database.password': PGPASSWORD,
    'database.dbname': NAME,
    'topic.prefix': 'shop',
    'slot.name': NAME,
    'slot.drop.on.delete': 'true',
    'publication.name': NAME,
  })
}

/**
 * Only a server on this machine counts: PGHOST may name a real one. Rejects if it cannot capture
 * changes.
 */
async function hasPostgres(): Promise<boolean> {
  const level = isLoopback(PGHOST)
    ? await psql('postgres', 'SHOW wal_level').catch(() => undefined)
    : undefined
  if (level !== undefined && level !== 'logical')
    throw new Error(
      `PostgreSQL on port ${PGPORT} has wal_level=${level}, and change capture needs logical`,
    )
  return level !== undefined
}

async function keepStock({ running }: Demo): Promise<void> {
  const items = Object.keys(PRICES_IN_CENTS)
  if ((await psql('postgres', `SELECT 1 FROM pg_database WHERE datname = '${NAME}'`)) === '')
    await psql('postgres', `CREATE DATABASE ${NAME}`)
  await psql(
    NAME,
    `CREATE TABLE IF NOT EXISTS stock (item text PRIMARY KEY, amount int);
     ALTER TABLE stock REPLICA IDENTITY FULL;
     INSERT INTO stock SELECT unnest('{${items.join()}}'::text[]), 99 ON CONFLICT DO NOTHING`,
  )
  // The connector reports it if the server goes away.
  const sell = (): void =>
    void psql(
      NAME,
      `UPDATE stock SET amount = (amount + 99) % 100 WHERE item = '${pick(items)}'`,
    ).catch(() => {})
  running.use(setInterval(sell, SALE_EVERY_MS))
}

async function psql(database: string, sql: string): Promise<string> {
  const env = { PATH: process.env['PATH'], PGHOST, PGPORT, PGUSER, PGPASSWORD }
  const { stdout } = await promisify(execFile)('psql', ['-XAtw', '-d', database, '-c', sql], {
    env,
    timeout: 30_000,
  })
  return stdout.trim()
}
