// PostgreSQL to Kafka to Iceberg tables with upserts and deletes, through kills.
import { join } from 'node:path'
import { sleep } from '../../harness/children.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import { Accounts } from '../cdc/accounts.ts'
import { captureConfig } from '../cdc/setup.ts'
import { connectorSuite } from '../connectors/pipeline.ts'
import type { Pipeline } from '../connectors/pipeline.ts'
import { inSpark } from './iceberg-engines.ts'
import { followMigrations } from './iceberg-migrations.ts'
import { pythonReaders, RestServer, samsaSql, sinkConfig } from './lakes.ts'

const TOPIC = 'bank.public.accounts'
const TABLE = 'bank.accounts'
const CONVERTERS = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' }
/** A row that is missing, repeated, outdated or not deleted changes them. */
const SUMS = [
  'count(*)',
  'count(distinct id)',
  'sum(id)',
  'sum(version * (id % 1000))',
  'sum(balance * 100)',
]
const TOTALS = `concat_ws(' ', ${SUMS.map((sum) => `cast(${sum} as bigint)`).join(', ')}) as totals`

const COMMON = {
  ...CONVERTERS,
  'tasks.max': '3',
  'iceberg.tables.merge-min-files': '4',
  'iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms': '20000',
  'iceberg.tables.auto-create-props.commit.manifest.min-count-to-merge': '8',
}
/** Debezium's events as they are. An update moves its row to another partition. */
const ENVELOPES = {
  'iceberg.tables': TABLE,
  'iceberg.tables.upsert-mode-enabled': 'true',
  'iceberg.tables.default-partition-by': 'version',
}
/** As the users of Tabular's sink write it. */
const TABULAR = {
  'connector.class': 'io.tabular.iceberg.connect.IcebergSinkConnector',
  transforms: 'cdc',
  'transforms.cdc.type': 'io.tabular.iceberg.connect.transforms.DebeziumTransform',
  'transforms.cdc.cdc.target.pattern': 'bank.{table}',
  'iceberg.tables.dynamic-enabled': 'true',
  'iceberg.tables.route-field': '_cdc.target',
  'iceberg.tables.cdc-field': '_cdc.op',
  'iceberg.tables.default-id-columns': 'id',
  'iceberg.tables.auto-create-enabled': 'true',
}

export const icebergChanges = connectorSuite(
  'iceberg-changes',
  'Changes in PostgreSQL become upserts and deletes in Iceberg through migrations and kills; PyIceberg, DuckDB, Spark and samsa sql read the tables',
  async (pipeline, smoke) => {
    const { kafka, worker, log } = pipeline
    await using database = await Database.start('postgresql')
    const folder = { warehouse: join(worker.dir, 'lake') }
    if (smoke) return await followMigrations(pipeline, database, { folder })
    await using s3 = await S3Server.start()
    await using rest = await RestServer.start(s3)
    const lakes = { folder, rest: rest.lake }
    await followMigrations(pipeline, database, lakes)
    const accounts = await Accounts.create(database, 5000)
    await kafka.createTopic(TOPIC, { partitions: 3 })
    const putSinks = async (settings: Record<string, string>): Promise<void> => {
      await worker.put('folder', { ...sinkConfig(lakes.folder, TOPIC), ...settings, ...ENVELOPES })
      await worker.put('rest', { ...sinkConfig(lakes.rest, TOPIC), ...settings, ...TABULAR })
    }
    await putSinks(COMMON)
    await worker.put('bank', {
      ...captureConfig(database, kafka.bootstrapServers, 'bank'),
      ...CONVERTERS,
      'table.include.list': accounts.id,
      'publication.autocreate.mode': 'filtered',
    })
    let marker = 0
    /** Each partition of the topic has all changes so far when the last one has arrived. */
    const settle = async (): Promise<void> => {
      await database.query(`INSERT INTO accounts VALUES (${--marker}, 0, 0)`)
      await until(pipeline, lakes.folder, `select id from ${TABLE} where id = ${marker}`)
      for (const name of Object.keys(lakes))
        await kafka.groups.caughtUp(`connect-${name}`, TOPIC, { timeoutMs: 240_000 })
    }
    const change = async (rounds: number): Promise<void> => {
      for (let round = 0; round < rounds; round++)
        await Promise.all([accounts.change(), sleep(400)])
    }
    for (const victim of [worker, s3, worker]) {
      await settle()
      await change(8)
      await victim.kill()
      await change(3)
      await victim.start()
    }
    await settle()
    // The readers must meet delete files, which a last merge could remove.
    await putSinks({ ...COMMON, 'iceberg.tables.merge-files-enabled': 'false' })
    await settle()
    await database.query('DELETE FROM accounts WHERE id % 50 = 7')
    await settle()
    await worker.kill('SIGTERM')

    const expected = `{"totals":"${await database.value(`SELECT ${TOTALS} FROM accounts`)}"}`
    for (const [name, lake] of Object.entries(lakes)) {
      const { pyiceberg, duckdb, files } = await pythonReaders(lake, TABLE, 'true', TOTALS)
      const { rows } = await samsaSql(pipeline, lake, `select ${TOTALS} from ${TABLE}`)
      log.equal(
        `the totals in ${name} for PyIceberg, DuckDB and samsa sql`,
        [pyiceberg, duckdb, rows],
        [[expected], [expected], [expected]],
      )
      const deleted = await samsaSql(pipeline, lake, `select id from ${TABLE} where id % 50 = 7`)
      log.equal(`the deleted rows that samsa sql shows in ${name}`, deleted.rows, [])
      log.note(`${name}: ${expected} in ${files} data files`)
    }
    const statements = Object.keys(lakes).flatMap((name) => [
      `select ${TOTALS} from ${name}.${TABLE}`,
      `select count(*) > 0 as has from ${name}.${TABLE}.delete_files`,
    ])
    const results = await inSpark(worker.dir, lakes, [
      ...statements,
      `select count_if(operation = 'replace') > 0 as has from rest.${TABLE}.snapshots`,
      // Spark's delete files can name several data files.
      `alter table folder.${TABLE} set tblproperties ('write.delete.mode' = 'merge-on-read', 'write.delete.granularity' = 'partition')`,
      `delete from folder.${TABLE} where id % 50 = 8`,
    ])
    const [totals, yes] = [`[${expected}]`, '[{"has":true}]']
    log.equal('the totals, delete files and merges for Spark', results.slice(0, 5), [
      totals,
      yes,
      totals,
      yes,
      yes,
    ])
    const { rows } = await samsaSql(pipeline, lakes.folder, `select ${TOTALS} from ${TABLE}`)
    const remaining = await database.value(`SELECT ${TOTALS} FROM accounts WHERE id % 50 <> 8`)
    log.equal("the totals for samsa sql after Spark's delete", rows, [`{"totals":"${remaining}"}`])
    const failures = worker.output.match(/were not \w+: (?!Unavailable).*/g)
    log.equal('merges and expiries that failed without an outage', failures, null)
  },
)

async function until(
  pipeline: Pipeline,
  lake: Record<string, string>,
  query: string,
): Promise<void> {
  await eventually(
    `${query} has a row`,
    async () => {
      await sleep(2000)
      return (await samsaSql(pipeline, lake, query)).rows.length > 0 ? undefined : 'it has none'
    },
    240_000,
  )
}
