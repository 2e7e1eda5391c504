// Change capture through kills, schema changes, signals and gaps in the log.
import { sleep } from '../../harness/children.ts'
import type { ConnectWorker } from '../../harness/connect-worker.ts'
import { Database } from '../../harness/databases.ts'
import type { DatabaseKind } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { Accounts } from './accounts.ts'
import {
  allRecords,
  captureConfig,
  endOffset,
  EXACTLY_ONCE,
  logged,
  MYSQL_GTIDS,
  PLAIN_JSON,
  startBroker,
  startWorker,
  whileStopped,
} from './setup.ts'

/** Compressed binlogs get their test here. */
const serverSettings = {
  postgresql: {},
  mariadb: { log_bin_compress: 'ON', log_bin_compress_min_len: '10' },
  mysql: { binlog_transaction_compression: 'ON' },
}

export async function removeLog(database: Database, slot: string): Promise<void> {
  await eventually('the log is removed', async () => {
    if (database.kind === 'postgresql')
      return void (await database.query(`SELECT pg_drop_replication_slot('${slot}')`))
    const files = await database.query('FLUSH LOGS; DO sleep(1); SHOW BINARY LOGS')
    return (await database.query(`PURGE BINARY LOGS TO '${files.at(-1)?.[0]}'; SHOW BINARY LOGS`))
      .length > 1
      ? 'a file is in use'
      : undefined
  })
}

async function restart(
  server: Database | ConnectWorker,
  meanwhile?: () => Promise<unknown>,
): Promise<void> {
  await server.kill()
  await meanwhile?.()
  await server.start()
}

async function recover(kind: DatabaseKind, { node, log }: SuiteContext): Promise<void> {
  await startBroker(node)
  await using database = await Database.start(kind, serverSettings[kind])
  await using worker = await startWorker('samsa', node, EXACTLY_ONCE)
  const accounts = await Accounts.create(database, 10_000)
  if (kind === 'mariadb')
    await database.query(
      "ALTER TABLE accounts ADD packed text COMPRESSED DEFAULT (repeat('é', 100)), MODIFY note varchar(40) COMPRESSED",
    )
  const signals = accounts.id.replace('accounts', 'signals')
  const common = {
    ...PLAIN_JSON,
    'table.include.list': accounts.id,
    'retriable.restart.connector.wait.ms': '1000',
  }
  const replicaOf = (name: string) =>
    accounts.readReplica(node.bootstrap, `${name}.${accounts.id}`, () => worker.output)
  const reach = (name: string, count: number): Promise<void> =>
    eventually(`${count} events`, async () =>
      (await endOffset(node.bootstrap, `${name}.${accounts.id}`)) >= count
        ? undefined
        : worker.output.slice(-3000),
    )

  await accounts.underLoad(async () => {
    // Small batches make offsets within tables and transactions.
    await worker.put('exact', {
      ...captureConfig(database, node.bootstrap, 'exact'),
      ...common,
      'max.batch.size': '50',
      // The snapshot for a new column would count as repeated events.
      'snapshot.automatic.max.rows': '0',
      'snapshot.mode': 'when_needed',
      'snapshot.truncate.after.gap': 'true',
    })
    await reach('exact', 1000)
    log.check(
      'the first kill interrupts the snapshot',
      !worker.output.includes('The snapshot is complete'),
    )
    await restart(worker, () => database.query('ALTER TABLE accounts ADD extra int DEFAULT 1'))
    await logged(worker, /The snapshot is complete/)
    await sleep(1000)
    await restart(worker, () => database.query('ALTER TABLE accounts DROP extra'))
    await reach('exact', (await endOffset(node.bootstrap, `exact.${accounts.id}`)) + 1000)
    await restart(database)
    await sleep(1000)
  })
  const exact = await replicaOf('exact')
  log.equal('events that are lost or repeated', exact.irregular.slice(0, 5), [])
  if (kind === 'mariadb') {
    const last =
      (await allRecords(node.bootstrap, `exact.${accounts.id}`)).findLast(({ value }) => value)
        ?.value ?? ''
    log.check(
      'compressed columns have their text',
      /"note":"account \d+","packed":"é{100}"/.test(last),
      last,
    )
  }
  log.note(`exactly once: ${JSON.stringify(exact.counts)}`)

  await whileStopped(worker, 'exact', () =>
    accounts.change().then(() => removeLog(database, 'exact')),
  )
  await logged(
    worker,
    /Changes are missing: the (replication slot exact no longer exists|server no longer has the binlog file)/,
  )
  log.equal('truncate events after the gap', (await replicaOf('exact')).counts['t'], 1)
  await worker.request('DELETE', '/connectors/exact')

  worker.output = ''
  const incremental = {
    'snapshot.mode': 'no_data',
    'signal.data.collection': signals,
    'incremental.snapshot.chunk.size': '200',
  }
  await worker.put('chunks', {
    ...captureConfig(database, node.bootstrap, 'chunks'),
    ...common,
    ...incremental,
  })
  await accounts.underLoad(async () => {
    await reach('chunks', 1)
    await database.query(
      `INSERT INTO signals VALUES ('bad', 'execute-snapshot', '{'), ('good', 'execute-snapshot', '{"data-collections": ["${accounts.id}"]}')`,
    )
    await reach('chunks', 2000)
    await restart(worker)
    await logged(
      worker,
      /The signal bad was ignored[^]*The incremental snapshot of a table is complete/,
    )
  })
  log.equal(
    'rows of the incremental snapshot that replace a newer change',
    (await replicaOf('chunks')).stale,
    0,
  )

  await whileStopped(worker, 'chunks', () =>
    accounts.change().then(() => removeLog(database, 'chunks')),
  )
  await logged(worker, /Changes are missing: .* Set snapshot.mode=when_needed/)
}

async function takeOver(kind: DatabaseKind, { node, log }: SuiteContext): Promise<void> {
  await startBroker(node)
  await using database = await Database.start(kind, kind === 'mysql' ? MYSQL_GTIDS : {})
  const accounts = await Accounts.create(database, 1000)
  const replicaOf = (worker: ConnectWorker) =>
    accounts.readReplica(node.bootstrap, `moved.${accounts.id}`, () => worker.output)
  await using debezium = await startWorker('kafka', node)
  await debezium.put('moved', {
    ...captureConfig(database, node.bootstrap, 'moved'),
    ...PLAIN_JSON,
  })
  await replicaOf(debezium)
  await database.query('ALTER TABLE accounts ADD extra int')
  for (let count = 0; count < 3; count++) await accounts.change()
  await replicaOf(debezium)
  await debezium.kill('SIGTERM')
  await accounts.change()
  await using samsa = await startWorker('samsa', node)
  const replica = await replicaOf(samsa)
  log.equal('rows read by snapshots', replica.counts['r'], 1000)
  log.note(`${replica.irregular.length} repeated events`)
  if (kind === 'postgresql') return

  await database.query('FLUSH LOGS; ALTER TABLE accounts ADD other int')
  await eventually('the offset has GTIDs', async () => {
    const offsets = await samsa.request('GET', '/connectors/moved/offsets')
    return offsets.includes('binlog_server') && offsets.includes('gtids') ? undefined : offsets
  })
  await whileStopped(samsa, 'moved', () => accounts.change())
  const continued = await replicaOf(samsa)
  log.equal(
    'repeated events after a restart by GTID',
    continued.irregular.length,
    replica.irregular.length,
  )
}

export const recoverySuites: readonly Suite[] = (
  ['postgresql', 'mariadb', 'mysql'] as const
).flatMap((kind): Suite[] => [
  {
    name: `cdc-${kind}-recovery`,
    title: `Change capture of ${kind} through kills and gaps`,
    ownNode: true,
    run: (context) => recover(kind, context),
  },
  {
    name: `cdc-${kind}-takeover`,
    title: `Samsa continues Debezium's capture of ${kind}`,
    ownNode: true,
    run: (context) => takeOver(kind, context),
  },
])
