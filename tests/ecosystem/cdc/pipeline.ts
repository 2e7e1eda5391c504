// PostgreSQL to Kafka to PostgreSQL and to S3, while the worker, the broker and the database are
// killed in turn.
import { Kafka } from '@samsa/client'
import { findOpenTransactions } from '@samsa/operations'
import { sleep } from '../../harness/children.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import type { Suite } from '../../harness/suite.ts'
import { Accounts, Replica } from './accounts.ts'
import type { Account } from './accounts.ts'
import { captureConfig, endOffset, EXACTLY_ONCE, startBroker, startWorker } from './setup.ts'

const TOPIC = 'bank.public.accounts'
const PATIENCE_MS = 900_000

const sink = {
  topics: TOPIC,
  'consumer.override.isolation.level': 'read_committed',
  'consumer.override.session.timeout.ms': '10000',
}

const jdbcSink = {
  ...sink,
  'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
  'collection.name.format': 'copy',
  'insert.mode': 'upsert',
  'primary.key.mode': 'record_key',
  'delete.enabled': 'true',
  'schema.evolution': 'basic',
}

const s3Sink = {
  ...sink,
  'format.class': 'json',
  'flush.size': '20000',
  'rotate.schedule.interval.ms': '5000',
  transforms: 'row',
  'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState',
  'transforms.row.delete.tombstone.handling.mode': 'rewrite',
  'transforms.row.add.fields': 'op',
  'transforms.row.add.fields.prefix': '',
}

/** The events of all objects, once the last object has the row with id -1. */
async function replicaIn(s3: S3Server): Promise<Replica> {
  let objects: Buffer[] = []
  const isIncomplete = async (): Promise<string | undefined> => {
    await sleep(10_000)
    objects = [...(await s3.objects()).values()]
    return objects.at(-1)?.includes('"id":-1,') ? undefined : `${objects.length} objects`
  }
  await eventually('S3 has the last row', isIncomplete, PATIENCE_MS)
  const replica = new Replica()
  for (const object of objects) {
    for (const line of object.toString().trimEnd().split('\n')) {
      const row: Account & { op: string } = JSON.parse(line)
      replica.apply(row.op, row)
    }
  }
  return replica
}

/** Those of the worker's offsets. One without a transactional id hangs, and stops the capture. */
async function openTransactions(bootstrapServers: string): Promise<string> {
  await using admin = new Kafka({ bootstrapServers }).admin()
  const topic = 'connect-offset'
  const { partitions } = (await admin.describeTopics([topic])).one(topic)
  const places = partitions.map(({ partition }) => ({ topic, partition }))
  return JSON.stringify(await findOpenTransactions(admin, places))
}

export const pipeline: Suite = {
  name: 'cdc-pipeline',
  title:
    'Rows with updates and deletes from PostgreSQL to PostgreSQL and S3 through kills; a million with --nightly',
  ownNode: true,
  async run({ node, log, nightly }) {
    const rows = nightly ? 1_000_000 : 20_000
    await startBroker(node)
    await using database = await Database.start('postgresql')
    await using s3 = await S3Server.start()
    await using worker = await startWorker('samsa', node, EXACTLY_ONCE)
    const accounts = await Accounts.create(database, rows)
    const until = (goal: string, holds: () => Promise<boolean>): Promise<void> =>
      eventually(
        goal,
        async () => ((await holds()) ? undefined : worker.output.slice(-4000)),
        nightly ? PATIENCE_MS : undefined,
      ).catch(async (error: unknown) => {
        log.note(`open transactions: ${await openTransactions(node.bootstrap).catch(String)}`)
        throw error
      })

    await accounts.underLoad(async () => {
      const source = {
        'table.include.list': accounts.id,
        'publication.autocreate.mode': 'filtered',
        'exactly.once.support': 'required',
      }
      await worker.put('copy', {
        ...jdbcSink,
        'connection.url': database.jdbcUrl,
        'connection.username': database.user,
      })
      await worker.put('lake', { ...s3Sink, ...s3.connectorConfig })
      await worker.put('bank', { ...captureConfig(database, node.bootstrap, 'bank'), ...source })
      for (const phase of ['snapshot', 'stream']) {
        for (const [name, victim] of Object.entries({ worker, broker: node, database })) {
          const goal =
            (await endOffset(node.bootstrap, TOPIC)) + (phase === 'snapshot' ? rows / 5 : 3000)
          await until(
            `the topic grows to ${goal}`,
            async () => (await endOffset(node.bootstrap, TOPIC)) >= goal,
          )
          await victim.kill()
          log.note(
            `killed the ${name} after offset ${goal}, ${worker.output.includes('The snapshot is complete') ? 'after' : 'during'} the snapshot`,
          )
          await victim.start()
        }
        await until('the snapshot is complete', () =>
          Promise.resolve(worker.output.includes('The snapshot is complete')),
        )
      }
    })
    await database.query('INSERT INTO accounts VALUES (-1, 0)')
    await until(
      'the copy has the last row',
      async () => (await database.value('SELECT id FROM copy WHERE id = -1')) === '-1',
    )
    const different = `SELECT count(*) FROM accounts a FULL JOIN copy c USING (id)
      WHERE (a.version, a.balance, a.note) IS DISTINCT FROM (c.version, c.balance, c.note)`
    log.equal('rows that differ in the copy', await database.value(different), '0')
    const lake = await replicaIn(s3)
    log.equal(
      'the difference of S3 to the table',
      lake.differenceTo(await accounts.versions()),
      undefined,
    )
    log.equal('events in S3 that are lost or repeated', lake.irregular.slice(0, 5), [])
    log.note(`events in S3: ${JSON.stringify(lake.counts)}`)
  },
}
