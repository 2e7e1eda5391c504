// The same configurations and records for Apache Iceberg's sink and for ours. Iceberg's library
// reads both warehouses.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { icebergSinkClassPath } from '../../harness/artifacts.ts'
import { sleep, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import { connectorSuite, FULL_PAYLOAD, schemaless, typedRecord } from '../connectors/pipeline.ts'
import type { Pipeline } from '../connectors/pipeline.ts'

type Config = Readonly<Record<string, string>>

const COMMON = {
  'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'iceberg.catalog.type': 'hadoop',
  'iceberg.control.commit.interval-ms': '3000',
  'iceberg.control.commit.timeout-ms': '20000',
}
const CREATING = {
  'iceberg.tables.auto-create-enabled': 'true',
  'iceberg.tables.evolve-schema-enabled': 'true',
}
const DEBEZIUM = {
  ...CREATING,
  transforms: 'cdc',
  'transforms.cdc.type': 'org.apache.iceberg.connect.transforms.DebeziumTransform',
  'transforms.cdc.cdc.target.pattern': 'cdc.{db}_{table}',
  'iceberg.tables.dynamic-enabled': 'true',
  'iceberg.tables.route-field': '_cdc.target',
}

const ADDING = {
  transforms: 'copy,place',
  'transforms.copy.type': 'org.apache.iceberg.connect.transforms.CopyValue',
  'transforms.copy.source.field': 'id',
  'transforms.copy.target.field': 'copy',
  'transforms.place.type': 'org.apache.iceberg.connect.transforms.KafkaMetadataTransform',
  'transforms.place.external_field': 'cluster,one',
}

const COLUMNS = {
  id: 'long',
  amount: 'decimal(9,2)',
  at: 'timestamptz',
  day: 'date',
  ok: 'boolean',
  raw: 'binary',
  nested: 'string',
}
const EXISTING = {
  type: 'struct',
  fields: Object.entries(COLUMNS).map(([name, type], at) => ({
    id: at + 1,
    name,
    type,
    required: false,
  })),
}

const struct = (...fields: object[]) => ({ type: 'struct', fields })
const ROW = struct(
  { field: 'id', type: 'int32' },
  { field: 'at', type: 'int64', name: 'io.debezium.time.MicroTimestamp', optional: true },
)
const ENVELOPE = struct(
  { field: 'before', ...ROW, optional: true },
  { field: 'after', ...ROW, optional: true },
  {
    field: 'source',
    ...struct(...['db', 'schema', 'table'].map((field) => ({ field, type: 'string' }))),
  },
  { field: 'op', type: 'string' },
  { field: 'ts_ms', type: 'int64' },
)
const events = (table: string) =>
  ['r', 'c', 'u', 'd'].map((op, id) => ({
    [op === 'd' ? 'before' : 'after']: { id, at: 1_700_000_000_123_456 },
    source: { db: 'shop', schema: 'public', table },
    op,
    ts_ms: 1_700_000_000_000 + id,
  }))
const json = (...values: unknown[]): string[] => values.map((value) => JSON.stringify(value))

/** By the name of the topic. */
const CASES: Readonly<Record<string, { config: Config; values: readonly string[] }>> = {
  typed: {
    config: {
      ...CREATING,
      ...ADDING,
      'iceberg.tables': 'a.typed',
      'iceberg.table.a.typed.partition-by': 'day(at), bucket(id, 4)',
    },
    values: [
      typedRecord(FULL_PAYLOAD),
      typedRecord('{"id":2}'),
      ...json({
        schema: struct({ field: 'id', type: 'int64', optional: true }, { field: 'more', ...ROW }),
        payload: { id: null, more: { id: 1 } },
      }),
    ],
  },
  routed: {
    config: {
      ...CREATING,
      ...schemaless,
      ...ADDING,
      'iceberg.tables': 'a.views,a.all',
      'iceberg.tables.route-field': 'meta.type',
      'iceberg.table.a.views.route-regex': 'view',
      'iceberg.table.a.all.route-regex': 'view|click.*',
      'iceberg.tables.default-partition-by': 'id',
    },
    values: json(
      { id: 1, meta: { type: 'view' }, price: 1.5, tags: ['a'], none: null },
      { id: 2, meta: { type: 'clicked', depth: 3 }, lines: [{ n: 1 }] },
      { id: 3, meta: { type: 'preview' } },
      { id: 4 },
    ),
  },
  existing: {
    config: {
      ...schemaless,
      'iceberg.tables.dynamic-enabled': 'true',
      'iceberg.tables.route-field': 'table',
      'iceberg.tables.schema-case-insensitive': 'true',
    },
    values: json(
      {
        table: 'A.Existing',
        ID: '1',
        amount: '1.5',
        at: 1_700_000_000_123,
        day: 19_000,
        ok: 'true',
        raw: 'AP8=',
        nested: { a: [1] },
      },
      {
        table: 'a.existing',
        id: 2,
        amount: 3,
        at: '2024-02-29T01:02:03.000004+01:00',
        day: '2024-02-29',
        nested: 7,
        extra: 1,
      },
      { table: 'a.absent', id: 3 },
    ),
  },
  debezium: {
    config: DEBEZIUM,
    values: json(...events('Typed').map((payload) => ({ schema: ENVELOPE, payload }))),
  },
  'debezium-plain': { config: { ...DEBEZIUM, ...schemaless }, values: json(...events('plain')) },
  dms: {
    config: {
      ...CREATING,
      ...schemaless,
      'iceberg.tables': 'cdc.dms',
      transforms: 'cdc',
      'transforms.cdc.type': 'org.apache.iceberg.connect.transforms.DmsTransform',
    },
    values: json(
      ...['load', 'update', 'delete'].map((operation, id) => ({
        data: { id },
        metadata: {
          operation,
          timestamp: '2024-01-01T00:00:00Z',
          'schema-name': 's',
          'table-name': 't',
        },
      })),
    ),
  },
}
const ROWS = 19

/** Each must be named by an error. */
const REJECTED: Config = {
  'iceberg.catalog.type': 'glue',
  'iceberg.catalog.uri': 'thrift://metastore:9083',
  'iceberg.catalog.catalog-impl': 'org.apache.iceberg.nessie.NessieCatalog',
  'iceberg.catalog.io-impl': 'org.apache.iceberg.gcp.gcs.GCSFileIO',
  'iceberg.catalog.rest.sigv4-enabled': 'true',
  'iceberg.catalog.s3.sse.type': 'kms',
  'iceberg.tables.default-commit-branch': 'audit',
  'iceberg.table.a.typed.route-regex': '(',
  'iceberg.tables.write-props.write.format.default': 'orc',
  'iceberg.tables.auto-create-props.format-version': '3',
  'iceberg.hadoop-conf-dir': '/etc/hadoop',
}

async function startOriginal({ kafka, worker }: Pipeline) {
  const flags = [
    ...CHEAP_JVM,
    '-Xmx512m',
    `-Djava.io.tmpdir=${worker.dir}`,
    '-Dfile.encoding=UTF-8',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  ]
  const child = start(
    'java',
    [...flags, '-cp', await icebergSinkClassPath(), 'Original', kafka.bootstrapServers],
    { cwd: worker.dir },
  )
  let errors = ''
  child.stderr.on('data', (chunk) => (errors = `${errors}${chunk}`.slice(-3000)))
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return {
    errors: () => errors,
    async call(...parts: string[]): Promise<string[]> {
      child.stdin.write(`${parts.join('\t')}\n`)
      for (let line = await lines.next(); !line.done; line = await lines.next())
        if (line.value.startsWith('> ')) return JSON.parse(line.value.slice(2))
      throw new Error(`Iceberg's worker has exited\n${errors}`)
    },
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
  }
}

export const icebergApache = connectorSuite(
  'iceberg-apache',
  "Configurations of Apache Iceberg's sink give the same tables there and here, or an error that names the key",
  async (pipeline) => {
    const { kafka, worker, log } = pipeline
    using original = await startOriginal(pipeline)
    const [theirs, ours] = [join(worker.dir, 'theirs'), join(worker.dir, 'ours')]
    for (const warehouse of [theirs, ours]) {
      mkdirSync(warehouse)
      await original.call('create', warehouse, 'a.existing', JSON.stringify(EXISTING))
    }
    for (const [topic, { config, values }] of Object.entries(CASES)) {
      for (const name of [topic, `control-${topic}`])
        await kafka.createTopic(name, { partitions: 1 })
      await kafka.produce(topic, [...values, { value: null }])
      const inWarehouse = (warehouse: string): Config => ({
        ...COMMON,
        ...config,
        topics: topic,
        'iceberg.control.topic': `control-${topic}`,
        'iceberg.kafka.bootstrap.servers': kafka.bootstrapServers,
        'iceberg.kafka.auto.offset.reset': 'earliest',
        'iceberg.catalog.warehouse': warehouse,
      })
      await original.call(
        'start',
        JSON.stringify({ ...inWarehouse(theirs), name: `${topic}-java` }),
      )
      await worker.put(topic, inWarehouse(ours))
    }
    for (const topic of Object.keys(CASES))
      await kafka.groups.caughtUp(`connect-${topic}`, topic, { timeoutMs: 120_000 })
    let expected: string[] = []
    await eventually(
      `Iceberg's sink has written ${ROWS} rows`,
      async () => {
        await sleep(2000)
        expected = await original.call('read', theirs)
        const count = expected.filter((line) => line.includes(' row ')).length
        return count >= ROWS ? undefined : `${count} rows\n${original.errors()}`
      },
      300_000,
    )
    const found = await original.call('read', ours)
    log.equal(
      'what only the original has',
      expected.filter((line) => !found.includes(line)),
      [],
    )
    log.equal(
      'what only Samsa has',
      found.filter((line) => !expected.includes(line)),
      [],
    )
    log.equal('the number of columns, partition fields and rows', found.length, expected.length)
    log.note(`${expected.length} columns, partition fields and rows were compared`)

    for (const [key, value] of Object.entries(REJECTED)) {
      const config = {
        ...COMMON,
        ...CASES['typed']?.config,
        topics: 'typed',
        'iceberg.catalog.warehouse': ours,
        name: 'bad',
        [key]: value,
      }
      const response = await worker.request(
        'PUT',
        `/connector-plugins/${COMMON['connector.class']}/config/validate`,
        config,
      )
      const { configs }: { configs: { value: { name: string; errors: string[] } }[] } = JSON.parse(
        response.slice(response.indexOf('{')),
      )
      const named = configs
        .filter((entry) => entry.value.errors.length > 0)
        .map((entry) => entry.value.name)
      log.equal(`the keys with errors for ${key}`, named, [key])
    }
  },
)
