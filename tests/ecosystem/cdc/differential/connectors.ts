// The configurations of a copy: change capture, a format, and the sinks.
import { run } from '../../../harness/children.ts'
import type { Outcome } from '../../../harness/children.ts'
import type { Properties } from '../../../harness/connect-worker.ts'
import type { Database } from '../../../harness/databases.ts'
import { BrokerNode } from '../../../harness/nodes.ts'
import type { S3Server } from '../../../harness/servers/s3.ts'
import { captureConfig } from '../setup.ts'

const CONVERTERS = {
  json: 'org.apache.kafka.connect.json.JsonConverter',
  avro: 'io.confluent.connect.avro.AvroConverter',
  protobuf: 'io.confluent.connect.protobuf.ProtobufConverter',
}

export type Format = keyof typeof CONVERTERS
export const FORMATS: readonly Format[] = ['json', 'avro', 'protobuf']

export interface Route {
  readonly server: Database
  readonly bootstrap: string
  readonly registryUrl: string
  readonly format: Format
  /** The prefix of the topics, and the name of the slot. */
  readonly name: string
  /** The database of the copy. */
  readonly copy: string
}

/** The converters have their default settings. */
function converters({ format, registryUrl }: Route): Properties {
  return Object.fromEntries(
    ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, CONVERTERS[format]],
      ...(format === 'json' ? [] : [[`${part}.converter.schema.registry.url`, registryUrl]]),
    ]),
  )
}

/** `tables` is a regular expression for their names. */
export function sourceConfig(route: Route, tables: string): Properties {
  const { server, bootstrap, name } = route
  const isPostgresql = server.kind === 'postgresql'
  return {
    ...captureConfig(server, bootstrap, name),
    ...converters(route),
    ...(!isPostgresql && { 'database.include.list': server.database }),
    'table.include.list': `${isPostgresql ? 'public' : server.database}\\.(${tables})`,
    'skipped.operations': 'none',
    'retriable.restart.connector.wait.ms': '500',
  }
}

export function sinkConfig(route: Route): Properties {
  const { server, name, copy } = route
  return {
    ...converters(route),
    'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
    'connection.url': server.jdbcUrlOf(copy),
    'connection.username': server.user,
    'topics.regex': `${name}\\..+`,
    'collection.name.format': '${source.table}',
    'insert.mode': 'upsert',
    'primary.key.mode': 'record_key',
    'delete.enabled': 'true',
    'truncate.enabled': 'true',
    'schema.evolution': 'basic',
    'consumer.override.metadata.max.age.ms': '500',
  }
}

function lakeConfig(route: Route): Properties {
  return {
    ...converters(route),
    'topics.regex': `${route.name}\\..+\\.l\\d+`,
    'consumer.override.metadata.max.age.ms': '500',
  }
}

/** For the tables whose names begin with `l`. */
export function icebergConfig(route: Route, warehouse: string): Properties {
  return {
    ...lakeConfig(route),
    'connector.class': 'IcebergSink',
    'iceberg.catalog.warehouse': warehouse,
    'iceberg.tables.upsert-mode-enabled': 'true',
    'iceberg.control.commit.interval-ms': '1500',
  }
}

/** For the same tables. */
export function parquetConfig(route: Route, s3: S3Server): Properties {
  return {
    ...lakeConfig(route),
    ...s3.connectorConfig,
    'format.class': 'parquet',
    'store.kafka.keys': 'true',
    'keys.format.class': 'parquet',
    'behavior.on.null.values': 'ignore',
    'rotate.schedule.interval.ms': '2000',
  }
}

/** Runs `samsa connect verify`. */
export function verify(args: readonly string[], variables: Properties = {}): Promise<Outcome> {
  const [program = '', ...all] = BrokerNode.samsa(['connect', 'verify', ...args])
  return run(program, all, { env: { ...process.env, ...variables }, timeoutMs: 600_000 })
}
