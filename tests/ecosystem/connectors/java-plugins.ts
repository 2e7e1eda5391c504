// Java connectors from Maven Central, and what their suites share.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import type { Database } from '../../harness/databases.ts'
import { BrokerNode, CHEAP_JVM } from '../../harness/nodes.ts'

const POSTGRES_SOURCE = 'io.debezium.connector.postgresql.PostgresConnector'
const JDBC_SINK = 'io.debezium.connector.jdbc.JdbcSinkConnector'
export const MONGO_SOURCE = 'com.mongodb.kafka.connect.MongoSourceConnector'
export const MONGO_SINK = 'com.mongodb.kafka.connect.MongoSinkConnector'
export const MONGO_PLUGIN = 'org.mongodb.kafka:mongo-kafka-connect:2.0.1'

const PLUGINS = {
  postgres: 'io.debezium:debezium-connector-postgres:3.7.1.Final',
  jdbc: 'io.debezium:debezium-connector-jdbc:zip:plugin:3.6.0.Final',
  mongodb: MONGO_PLUGIN,
}

/** Installs the plugins once. Returns the keys of a worker that has them. */
export async function javaSettings(): Promise<Record<string, string>> {
  const dir = join(cacheDir, 'java-connectors')
  for (const [plugin, source] of Object.entries(PLUGINS)) {
    const name = `${plugin}-${source.split(':').at(-1)}`
    if (existsSync(join(dir, 'plugins', name))) continue
    const line = ['connect', 'install', source, '--name', name, '--dir', dir]
    const [command = '', ...args] = BrokerNode.samsa(line)
    await mustRun(command, args, { timeoutMs: 900_000 })
  }
  return { 'java.dir': dir, 'java.options': [...CHEAP_JVM, '-Xmx512m'].join(' ') }
}

/** The last Java worker that a Samsa process has logged. */
export function javaProcess(output: string): { pid: number; port: number } {
  const starts = [...output.matchAll(/The Java worker has started \(pid=(\d+), port=(\d+)/g)]
  const [, pid, port] = starts.at(-1) ?? []
  if (pid === undefined) throw new Error('no Java worker has started')
  return { pid: Number(pid), port: Number(port) }
}

export function postgresSource(database: Database, prefix: string): Record<string, string> {
  return {
    'connector.class': POSTGRES_SOURCE,
    'database.hostname': database.host,
    'database.port': String(database.port),
    'database.user': database.user,
    'database.password': 'the-password-of-the-database',
    'database.dbname': database.database,
    'plugin.name': 'pgoutput',
    'slot.name': prefix,
    'publication.name': prefix,
    'publication.autocreate.mode': 'filtered',
    'table.include.list': 'public.orders',
    'topic.prefix': prefix,
  }
}

export function jdbcSink(
  database: Database,
  topics: string,
  table: string,
): Record<string, string> {
  return {
    'connector.class': JDBC_SINK,
    'connection.url': database.jdbcUrl,
    'connection.username': database.user,
    'connection.password': 'the-password-of-the-database',
    topics,
    'collection.name.format': table,
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_value',
    'primary.key.fields': 'id',
  }
}
