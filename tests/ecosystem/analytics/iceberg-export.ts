import { join } from 'node:path'
import { sleep } from '../../harness/children.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import { becomes, connectorSuite, schemaless } from '../connectors/pipeline.ts'
import type { Pipeline } from '../connectors/pipeline.ts'
import { pythonReaders, RestServer, s3Properties, samsaSql, sinkConfig } from './lakes.ts'
import type { Lake } from './lakes.ts'
import { exportTypedOrders } from './typed-orders.ts'

const COLUMNS =
  'id, text, small, ratio, flag, hex(blob) as blob, price, day, time, epoch_ms("at") as ms, lines, tags, _offset'
const NULLS = '"small":null,"ratio":null,"flag":null,"blob":null'
const TYPED_ROWS = [
  `{"id":1,"text":"old",${NULLS},"price":0.01,"day":null,"time":null,"ms":-1,"lines":null,"tags":null,"_offset":0}`,
  `{"id":2,"text":null,${NULLS},"price":null,"day":null,"time":null,"ms":null,"lines":null,"tags":null,"_offset":2}`,
  `{"id":3,"text":"${'z'.repeat(30)}",${NULLS},"price":null,"day":null,"time":null,"ms":null,"lines":[],"tags":{},"_offset":3}`,
  '{"id":9007199254740993,"text":"Řehoř","small":-8,"ratio":0.25,"flag":true,"blob":"00FF","price":-1.50,"day":"2022-01-08","time":"01:02:03.004",' +
    '"ms":1700000000123,"lines":[{"count":2},null,{"count":null}],"tags":{"a":1.5,"b":null},"_offset":1}',
]

export const icebergExport = connectorSuite(
  'connect-iceberg',
  "The Iceberg sink on a folder, on MinIO and with Iceberg's REST catalog, with kills; PyIceberg, DuckDB and samsa sql read the tables",
  async (pipeline, smoke) => {
    const folder = { warehouse: join(pipeline.worker.dir, 'lake') }
    if (smoke) return await types(pipeline, { folder })
    await using s3 = await S3Server.start()
    await using rest = await RestServer.start(s3)
    const lakes = {
      folder,
      s3: { warehouse: 's3://lake/plain', ...s3Properties(s3) },
      rest: rest.lake,
    }
    await types(pipeline, lakes)
    await kills(pipeline, lakes, [pipeline.worker, s3, rest, pipeline.worker])
    await pipeline.worker.put(
      'lost',
      sinkConfig({ ...lakes.s3, warehouse: 's3://absent' }, 'typed'),
    )
    await becomes(
      'the report of a missing bucket',
      async () => /s3:\/\/absent.*NoSuchBucket/.test(pipeline.worker.output),
      true,
    )
  },
)

async function types(pipeline: Pipeline, lakes: Readonly<Record<string, Lake>>): Promise<void> {
  const { log, worker } = pipeline
  // The REST server responds to a request for a token, but does not check it.
  await exportTypedOrders(pipeline, lakes, { 'iceberg.catalog.credential': 'samsa:secret' })
  for (const [name, lake] of Object.entries(lakes)) {
    const { pyiceberg, duckdb } = await pythonReaders(lake, 'kafka.typed', 'true', COLUMNS)
    const { rows } = await samsaSql(
      pipeline,
      lake,
      `select ${COLUMNS} from kafka.typed order by id`,
    )
    // findings/pyiceberg-null-list.sh
    const withoutNullLists = TYPED_ROWS.map((row) => row.replace('"lines":null', '"lines":[]'))
    log.equal(`the rows in ${name} for PyIceberg`, pyiceberg, withoutNullLists)
    log.equal(`the rows in ${name} for DuckDB`, duckdb, TYPED_ROWS)
    log.equal(`the rows in ${name} for samsa sql`, rows, TYPED_ROWS)
    await worker.request('DELETE', `/connectors/typed-${name}`)
  }
  // A reader skips files by their partitions and bounds, so a wrong one of those loses a row.
  const filters = [
    `"at" < '1970-01-01T00:00:00+00:00' and id = 1 and price = 0.01`,
    `text = '${'z'.repeat(30)}' and id = 3`,
    "text = 'Řehoř' and ratio > 0.1",
  ]
  for (const filter of filters) {
    const { pyiceberg, duckdb, files } = await pythonReaders(
      lakes['folder'] ?? {},
      'kafka.typed',
      filter,
      'id',
    )
    const { rows, report } = await samsaSql(
      pipeline,
      lakes['s3'] ?? lakes['folder'] ?? {},
      `select id from kafka.typed where ${filter}`,
    )
    log.equal(
      `rows and files for ${filter}`,
      [pyiceberg.length, duckdb.length, rows.length, files],
      [1, 1, 1, 1],
    )
    log.check(`samsa sql skips files for ${filter}`, /and [12] Iceberg file/.test(report), report)
  }
}

/**
 * Three tasks commit to each table, while manifests are merged, snapshots expire and fields are
 * added. A kill of the worker also loses the groups' offsets.
 */
async function kills(
  pipeline: Pipeline,
  lakes: Readonly<Record<string, Lake>>,
  victims: readonly { kill(): Promise<void>; start(): Promise<unknown> }[],
): Promise<void> {
  const { kafka, worker, log } = pipeline
  await kafka.createTopic('events', { partitions: 3 })
  const groups = Object.keys(lakes).map((name) => `connect-${name}`)
  for (const [name, lake] of Object.entries(lakes))
    await worker.put(name, {
      ...sinkConfig(lake, 'events'),
      ...schemaless,
      'tasks.max': '3',
      'iceberg.tables.default-partition-by': 'kind',
      'iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms': '15000',
      'iceberg.tables.auto-create-props.commit.manifest.min-count-to-merge': '8',
      'iceberg.tables.auto-create-props.write.metadata.previous-versions-max': '20',
    })
  let count = 0
  const produce = async (): Promise<void> => {
    const added = `since_${count}`
    for (let round = 0; round < 8; round++) {
      await kafka.produce(
        'events',
        Array.from({ length: 1000 }, () =>
          JSON.stringify({ kind: count % 2, id: count++, [added]: true }),
        ),
      )
      await sleep(200)
    }
  }
  const caughtUp = async (): Promise<void> => {
    for (const group of groups) await kafka.groups.caughtUp(group, 'events', { timeoutMs: 240_000 })
  }
  await using admin = kafka.client().admin()
  const start = [0, 1, 2].map((partition) => ({ topic: 'events', partition, offset: 0 }))
  await produce()
  for (const victim of victims) {
    await caughtUp()
    await produce()
    await victim.kill()
    await produce()
    for (const group of victim === worker ? groups : [])
      await becomes(
        'the number of rejected offsets',
        async () => (await admin.alterConsumerGroupOffsets(group, start)).errors().size,
        0,
      )
    await victim.start()
  }
  await caughtUp()
  const totals = 'count(*) as rows, count(distinct id) as ids, count(since_8000) as added'
  const expected = [`{"rows":${count},"ids":${count},"added":8000}`]
  for (const [name, lake] of Object.entries(lakes)) {
    const { pyiceberg, duckdb, files } = await pythonReaders(lake, 'kafka.events', 'true', totals)
    const { rows } = await samsaSql(
      pipeline,
      lake,
      `select ${totals} from (select *, _kafka_partition as _partition from kafka.events) semi join events topic using (_partition, _offset, id)`,
    )
    log.equal(
      `the totals in ${name} for PyIceberg, DuckDB and samsa sql`,
      [pyiceberg, duckdb, rows],
      [expected, expected, expected],
    )
    log.note(`${name}: ${count} records in ${files} files`)
  }
  log.check(
    'no expiry has failed for another reason than an outage',
    !/were not removed: IcebergError/.test(worker.output),
    () => worker.output.slice(-2000),
  )
}
