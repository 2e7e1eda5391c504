// MongoDB with its capture, and copies in PostgreSQL, Iceberg and Parquet.
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Document } from 'mongodb'
import type { ConnectWorker, Properties } from '../../../harness/connect-worker.ts'
import { Database } from '../../../harness/databases.ts'
import type { Session } from '../../../harness/databases.ts'
import { LakeReader } from '../../../harness/lake-reader.ts'
import type { LakeRow } from '../../../harness/lake-reader.ts'
import type { BrokerNode } from '../../../harness/nodes.ts'
import { S3Server } from '../../../harness/servers/s3.ts'
import { startBroker } from '../setup.ts'
import { findDifference, flattened } from './comparison.ts'
import { Pair } from './replica-set.ts'
import { mongoConfig, startMongoWorker } from './setup.ts'
import { DATABASE } from './workload.ts'

export const SOURCE = 'm'

/** A killed worker and its consumers leave their groups soon. A starved one must stay. */
const WORKER_SETTINGS = {
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '500',
  'consumer.session.timeout.ms': '6000',
  'consumer.heartbeat.interval.ms': '500',
}

const SINK = {
  'topics.regex': `${SOURCE}\\.${DATABASE}\\..+`,
  'consumer.override.metadata.max.age.ms': '500',
  transforms: 'unwrap',
  'transforms.unwrap.type': 'io.debezium.connector.mongodb.transforms.ExtractNewDocumentState',
}

export interface Pipeline {
  readonly pair: Pair
  readonly worker: ConnectWorker
  readonly sql: Session
  /** By the names of the connectors. */
  readonly configs: Readonly<Record<string, Properties>>
  /** Describes the first difference of any copy from these documents. */
  compare(collection: string, documents: readonly Document[]): Promise<string | undefined>
}

function configsOf(pair: Pair, database: Database, s3: S3Server, warehouse: string) {
  return {
    [SOURCE]: { ...mongoConfig(pair.uri, SOURCE), 'retriable.restart.connector.wait.ms': '500' },
    jdbc: {
      ...SINK,
      'transforms.unwrap.flatten.struct': 'true',
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      'connection.url': database.jdbcUrlOf(database.database),
      'connection.username': database.user,
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_key',
      'delete.enabled': 'true',
      'schema.evolution': 'basic',
    },
    iceberg: {
      ...SINK,
      'connector.class': 'IcebergSink',
      'iceberg.catalog.warehouse': warehouse,
      'iceberg.tables.upsert-mode-enabled': 'true',
      'iceberg.control.commit.interval-ms': '1500',
    },
    parquet: {
      ...SINK,
      ...s3.connectorConfig,
      'transforms.unwrap.delete.tombstone.handling.mode': 'rewrite',
      'transforms.unwrap.delete.tombstone.handling.mode.rewrite-with-id': 'true',
      'format.class': 'parquet',
      'rotate.schedule.interval.ms': '2000',
    },
  }
}

/** Starts the servers, which end with `stack`, but no connector. */
export async function startPipeline(
  stack: AsyncDisposableStack,
  node: BrokerNode,
): Promise<Pipeline> {
  node.configure({ 'group.min.session.timeout.ms': '1000' })
  const startWorker = async (): Promise<ConnectWorker> => {
    await startBroker(node)
    return stack.use(await startMongoWorker('samsa', node.bootstrap, WORKER_SETTINGS))
  }
  const [worker, pair] = await Promise.all([startWorker(), Pair.start(stack)])
  const database = stack.use(await Database.start('postgresql'))
  const sql = stack.use(await database.connect())
  const s3 = stack.use(await S3Server.start())
  const lake = stack.use(await LakeReader.start(s3))
  const warehouse = stack.use(mkdtempDisposableSync(join(tmpdir(), 'samsa-lake-'))).path

  async function readTable(table: string): Promise<LakeRow[]> {
    const exact = (_: string, value: unknown, { source }: { source?: string } = {}): unknown =>
      typeof value === 'number' ? source : value
    const rows = await sql.query(`SELECT row_to_json(t)::text FROM ${table} t`)
    return rows.map(([json]) => JSON.parse(json!, exact))
  }

  /** The objects have each version of a document. */
  async function readObjects(topic: string): Promise<LakeRow[]> {
    const versions = [...(await lake.parquet(`topics/${topic}/**`)).values()].flat()
    const newest = new Map(versions.map((row) => [row['_id'], row]))
    return [...newest.values()].filter((row) => !row['__deleted'])
  }

  async function compare(collection: string, documents: readonly Document[]) {
    const topic = `${SOURCE}.${DATABASE}.${collection}`
    const table = topic.replaceAll('.', '_')
    const inSql = findDifference(documents.map(flattened), await readTable(table), /^id$/)
    if (inSql) return `PostgreSQL: ${inSql}`
    const inIceberg = await lake.iceberg(join(warehouse, 'kafka', table))
    for (const [reader, rows] of Object.entries({
      ...inIceberg,
      Parquet: await readObjects(topic),
    })) {
      // Iceberg has a second column for the field that has changed its type.
      const merged = rows.map(({ recast_text, ...row }) => ({
        ...row,
        recast: row['recast'] ?? recast_text ?? null,
      }))
      const difference = findDifference(documents, merged, /^_(?!id)/)
      if (difference) return `${reader}: ${difference}`
    }
    return undefined
  }

  return { pair, worker, sql, configs: configsOf(pair, database, s3, warehouse), compare }
}
