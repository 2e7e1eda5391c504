import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { icebergEngineClassPath } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import { becomes, connectorSuite, schemaless, typedRecord } from '../connectors/pipeline.ts'
import type { Pipeline } from '../connectors/pipeline.ts'
import { pythonReaders, RestServer, samsaSql, sinkConfig } from './lakes.ts'
import type { Lake } from './lakes.ts'
import { exportTypedOrders } from './typed-orders.ts'

const OPENED = [
  'java.lang',
  'java.lang.invoke',
  'java.nio',
  'java.util',
  'sun.nio.ch',
  'sun.util.calendar',
].map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`)
/** Iceberg maps no type of Spark to its `time`. */
const WITHOUT_TIME = {
  transforms: 'drop',
  'transforms.drop.type': 'ReplaceField$Value',
  'transforms.drop.exclude': 'time',
}
const TYPED = 'select id, text, small, ratio, flag, `blob`, price, `day`, `at`, lines, tags from'
const EVENTS = 3000

/** Returns the result of each statement. */
async function inEngine(
  engine: 'spark' | 'flink',
  dir: string,
  args: readonly string[],
  statements: readonly string[],
): Promise<string[]> {
  const flags = [
    ...CHEAP_JVM,
    ...OPENED,
    // Without it, the Netty in Iceberg's runtime cannot allocate buffers on Java 25.
    '--sun-misc-unsafe-memory-access=allow',
    '-Xmx768m',
    `-Djava.io.tmpdir=${dir}`,
    '-Dfile.encoding=UTF-8',
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  ]
  const options = { cwd: dir, stdin: statements.join('\n'), timeoutMs: 900_000 }
  const { stdout } = await mustRun(
    'java',
    [...flags, '-cp', await icebergEngineClassPath(engine), 'Query', ...args],
    options,
  )
  return stdout
    .split('\n')
    .flatMap((line) => (line.startsWith('rows ') ? line.slice('rows '.length) : []))
}

export const icebergEngines = connectorSuite(
  'iceberg-engines',
  'Spark and Flink read the tables of the Iceberg sink, which continues after Spark has compacted and altered one',
  async (pipeline) => {
    const { kafka, worker, log } = pipeline
    await using s3 = await S3Server.start()
    await using rest = await RestServer.start(s3)
    const folder = { warehouse: join(worker.dir, 'lake') }
    await exportTypedOrders(pipeline, { folder, rest: rest.lake }, WITHOUT_TIME)
    await kafka.createTopic('events', { partitions: 2 })
    await worker.put('events', {
      ...sinkConfig(folder, 'events'),
      ...schemaless,
      'tasks.max': '2',
      'iceberg.control.commit.interval-ms': '0',
      'iceberg.tables.default-partition-by': 'hour(_timestamp)',
      'iceberg.tables.auto-create-props.commit.manifest.min-count-to-merge': '3',
    })
    let count = 0
    const produce = async (rounds: number): Promise<void> => {
      for (let round = 0; round < rounds; round++) {
        const event = () => ({
          value: JSON.stringify({ id: count++, name: `user ${count % 7}`, isNew: count % 3 === 0 }),
          timestampMs: 1e12,
        })
        await kafka.produce('events', Array.from({ length: EVENTS / 6 }, event))
        await kafka.groups.caughtUp('connect-events', 'events', { timeoutMs: 120_000 })
      }
    }
    await produce(6)
    await flink(pipeline, folder)
    await spark(pipeline, folder, rest.lake)

    const data = join(folder.warehouse, 'kafka/events/data')
    const compacted = readdirSync(data).filter((name) => name.endsWith('.parquet'))
    await worker.request('POST', '/connectors/events/restart?includeTasks=true')
    await produce(2)
    await kafka.produce('typed', [typedRecord('{"id":4}')])
    await kafka.groups.caughtUp('connect-typed-rest', 'typed', { timeoutMs: 120_000 })
    await becomes(
      'the number of files that compaction has replaced',
      async () => compacted.filter((name) => existsSync(join(data, name))).length,
      0,
    )
    const totals = 'count(*) as rows, count(distinct id) as ids, count(login) as renamed'
    const { pyiceberg, duckdb } = await pythonReaders(folder, 'kafka.events', 'true', totals)
    const { rows } = await samsaSql(pipeline, folder, `select ${totals} from kafka.events`)
    const expected = [`{"rows":${count},"ids":${count},"renamed":${EVENTS}}`]
    log.equal(
      'the totals after Spark has changed the table',
      [pyiceberg, duckdb, rows],
      [expected, expected, expected],
    )
    log.equal(
      "the rows after Spark's own append",
      (await samsaSql(pipeline, rest.lake, 'select count(*) as n from kafka.typed')).rows,
      ['{"n":6}'],
    )
  },
)

async function flink({ worker, log }: Pipeline, { warehouse }: Lake): Promise<void> {
  const [, typed, totals] = await inEngine(
    'flink',
    worker.dir,
    [],
    [
      `create catalog folder with ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '${warehouse}')`,
      `${TYPED} folder.kafka.typed order by id`,
      'select count(*), count(distinct id), count(distinct name), count(*) filter (where isNew) from folder.kafka.events',
    ],
  )
  const nulls = (count: number): string => Array.from({ length: count }, () => 'null').join(', ')
  const rows = [
    `1, old, ${nulls(4)}, 0.01, null, 1969-12-31T23:59:59.999Z, null, null`,
    `2, ${nulls(10)}`,
    `3, ${'z'.repeat(30)}, ${nulls(7)}, [], {}`,
    '9007199254740993, Řehoř, -8, 0.25, true, [0, -1], -1.50, 2022-01-08, 2023-11-14T22:13:20.123Z, [+I[2], null, +I[null]], {a=1.5, b=null}',
  ]
  log.equal('the rows for Flink', typed, `[${rows.map((row) => `+I[${row}]`).join(', ')}]`)
  log.equal('the totals for Flink', totals, `[+I[${EVENTS}, ${EVENTS}, 7, ${EVENTS / 3}]]`)
}

/** Runs statements on the catalogs `folder` and `rest`, and returns the result of each. */
export function inSpark(
  dir: string,
  { folder, rest }: Record<'folder' | 'rest', Lake>,
  statements: readonly string[],
): Promise<string[]> {
  const catalogs = {
    folder: { type: 'hadoop', ...folder },
    rest: { type: 'rest', 'io-impl': 'org.apache.iceberg.aws.s3.S3FileIO', ...rest },
  }
  const settings = Object.entries(catalogs).flatMap(([name, properties]) => [
    `spark.sql.catalog.${name}=org.apache.iceberg.spark.SparkCatalog`,
    ...Object.entries(properties).map(
      ([key, value]) => `spark.sql.catalog.${name}.${key}=${value}`,
    ),
  ])
  return inEngine('spark', dir, settings, statements)
}

async function spark({ worker, log }: Pipeline, folder: Lake, rest: Lake): Promise<void> {
  const [inFolder, inRest, filtered, totals, byStatistics] = await inSpark(
    worker.dir,
    { folder, rest },
    [
      `${TYPED} folder.kafka.typed order by id`,
      `${TYPED} rest.kafka.typed order by id`,
      "select id from rest.kafka.typed where id = 9007199254740993 and text like 'Ře%' and price = -1.5 and `at` > '2023-11-14'",
      'select count(distinct id) ids, count(distinct name) names, count_if(isNew) new from folder.kafka.events',
      // Spark responds to this from the manifests.
      'select count(*) rows, min(id) min, max(id) max from folder.kafka.events',
      "call folder.system.rewrite_data_files(table => 'kafka.events', options => map('rewrite-all', 'true'))",
      'alter table folder.kafka.events rename column name to login',
      'alter table folder.kafka.events add partition field isNew',
      "alter table folder.kafka.events set tblproperties ('history.expire.max-snapshot-age-ms' = '1')",
      'insert into rest.kafka.typed select * from rest.kafka.typed where id = 1',
    ],
  )
  const rows = [
    '{"id":1,"text":"old","price":0.01,"at":"1969-12-31T23:59:59.999Z"}',
    '{"id":2}',
    `{"id":3,"text":"${'z'.repeat(30)}","lines":[],"tags":{}}`,
    '{"id":9007199254740993,"text":"Řehoř","small":-8,"ratio":0.25,"flag":true,"blob":"AP8=","price":-1.50,"day":"2022-01-08",' +
      '"at":"2023-11-14T22:13:20.123Z","lines":[{"count":2},null,{}],"tags":{"a":1.5,"b":null}}',
  ]
  log.equal(
    'the rows for Spark',
    [inFolder, inRest, filtered],
    [`[${rows.join(', ')}]`, `[${rows.join(', ')}]`, '[{"id":9007199254740993}]'],
  )
  log.equal(
    'the totals for Spark',
    [totals, byStatistics],
    [
      `[{"ids":${EVENTS},"names":7,"new":${EVENTS / 3}}]`,
      `[{"rows":${EVENTS},"min":0,"max":${EVENTS - 1}}]`,
    ],
  )
}
