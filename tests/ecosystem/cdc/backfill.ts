// Snapshots run beside the stream, and whatever a capture waits for is in its status and its lag.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseSettings } from '@samsa/connect'
import { createNodeWorld } from '@samsa/node-runtime'
import { Prng } from '@samsa/stdx'
import { Connection } from '../../../packages/connect/connect-cdc/src/postgres/connection.ts'
import { listTables } from '../../../packages/connect/connect-cdc/src/postgres/listing.ts'
import { postgresSettings } from '../../../packages/connect/connect-cdc/src/postgres/settings.ts'
import { idOf } from '../../../packages/connect/connect-cdc/src/table.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'
import { rigSuite } from './rig.ts'
import type { ChangeEvent, Checks, Rig } from './rig.ts'
import { captureConfig } from './setup.ts'

const ROWS = 2000

const createTable = (name: string): string =>
  `CREATE TABLE ${name} (id int PRIMARY KEY, n int); INSERT INTO ${name} VALUES (1, 7)`

const lockOf = ({ database }: Rig, table: string): string =>
  database.kind === 'postgresql' ? `BEGIN; LOCK TABLE ${table}` : `LOCK TABLES ${table} WRITE`

/** MariaDB only tells who holds a lock with its performance schema. */
const HOLDERS = {
  postgresql: 'is held up by process \\d+ \\(user postgres',
  mysql: 'is held up by connection \\d+ \\(user root',
  mariadb: 'reports "Waiting for',
}

/** Statements that make commits wait for a replica that does not exist, and that release them. */
const SYNCHRONOUS = {
  postgresql: (isOn: boolean) => [
    `ALTER SYSTEM SET synchronous_standby_names = '${isOn ? 'absent' : ''}'`,
    'SELECT pg_reload_conf(), pg_sleep(0.5)',
  ],
  mariadb: (isOn: boolean) =>
    ['wait_point = AFTER_SYNC', 'timeout = 600000', `enabled = ${isOn}`].map(
      (setting) => `SET GLOBAL rpl_semi_sync_master_${setting}`,
    ),
  mysql: (isOn: boolean) =>
    ['timeout = 600000', `enabled = ${isOn}`].map(
      (setting) => `SET GLOBAL rpl_semi_sync_source_${setting}`,
    ),
}

/** The rows that the events add up to. No `r` event may have an older `n` than its row. */
function replay(events: readonly ChangeEvent[]): string[] {
  const rows = new Map<unknown, NonNullable<ChangeEvent['after']>>()
  for (const { op, before, after } of events) {
    const isOlder = op === 'r' && Number(after?.['n']) < Number(rows.get(after?.['id'])?.['n'])
    assert.ok(!isOlder, `${JSON.stringify(after)} replaces a newer change`)
    if (after) rows.set(after['id'], after)
    else rows.delete(before?.['id'])
  }
  return Array.from(rows.values(), (row) => Object.values(row).join()).sort()
}

/** Updates, deletes and moves rows until `isDone`. Each update raises `n`. */
async function write(rig: Rig, seed: number, isDone: () => boolean): Promise<void> {
  await using session = await rig.session()
  const random = new Prng(seed)
  for (let step = 1; !isDone() && step < 20_000; step++) {
    const id = 2 * random.below(ROWS / 2) + seed
    const moved = `id = ${-(2 * step + seed)}`
    const change = random.chance(0.2) ? moved : 'n = n + 1'
    const statement = random.chance(0.1) ? 'DELETE FROM busy' : `UPDATE busy SET ${change}`
    // A writer can lose a deadlock with the other one, or with ALTER TABLE.
    await session
      .query(`${statement} WHERE id = ${id}`)
      .catch((error: unknown) => assert.match(String(error), /deadlock/i))
    await sleep(10)
  }
}

const loadChecks: Checks = {
  async 'a backfill under writes, a restart and a new key ends with the rows of the table'(rig) {
    const rows = Array.from({ length: ROWS }, (_, id) => `(${id}, 0)`)
    await rig.sql(`${createTable('other')}; CREATE TABLE busy (id int PRIMARY KEY, n int);
      INSERT INTO busy VALUES ${rows.join()}`)
    await rig.capture({ 'incremental.snapshot.chunk.size': 20 })
    await rig.atLeast('busy', ROWS)
    await using unrelated = await rig.session()
    await unrelated.query('BEGIN; INSERT INTO other VALUES (2, 7)')
    let isDone = false
    const writers = Promise.all([0, 1].map((seed) => write(rig, seed, () => isDone)))
    const backfilled = (count: number): Promise<void> =>
      eventually(`${count} rows are backfilled`, async () => {
        const read = (await rig.events('busy')).filter(
          ({ op, after }) => op === 'r' && after?.['m'],
        )
        return read.length >= count ? undefined : `${read.length}`
      })
    try {
      await rig.sql('ALTER TABLE busy ADD m int NOT NULL DEFAULT 5')
      await backfilled(1)
      const drop = rig.database.kind === 'postgresql' ? 'CONSTRAINT busy_pkey' : 'PRIMARY KEY'
      await rig.behind(`ALTER TABLE busy DROP ${drop}, ADD PRIMARY KEY (m, id)`)
      await backfilled(ROWS * 0.75)
    } finally {
      isDone = true
      await writers
    }
    const expected = (await rig.sql('SELECT * FROM busy')).map((row) => row.join()).sort()
    await eventually(
      'the events add up to the table',
      async () => void assert.deepEqual(replay(await rig.events('busy')), expected),
    )
  },

  async 'a snapshot waits for a commit that is in the log, but that queries do not see'(rig) {
    await rig.sql(`${createTable('late')};
      CREATE TABLE signals (id varchar(64) PRIMARY KEY, type varchar(32), data text)`)
    await rig.capture({ 'signal.data.collection': `${rig.name}.signals` })
    await rig.atLeast('late', 1)
    const setSynchronous = async (isOn: boolean): Promise<void> => {
      for (const sql of SYNCHRONOUS[rig.database.kind](isOn)) await rig.database.query(sql)
    }
    await setSynchronous(true)
    const commit = rig.sql(`BEGIN; UPDATE late SET n = 8;
      INSERT INTO signals VALUES ('1', 'execute-snapshot', '{"data-collections": [".*late"]}');
      COMMIT`)
    try {
      await rig.warns(/snapshot of check\d+.late has waited .*(process \d+|semisynchronous)/)
      await rig.expect('late', ['r 1,7', 'u 1,8'])
    } finally {
      await setSynchronous(false)
      await commit
    }
    await rig.expect('late', ['r 1,7', 'u 1,8', 'r 1,8'])
  },

  async 'the lag grows while the task is paused, and is 0 while only other tables change'(rig) {
    await rig.sql(`${createTable('near')}; ${createTable('far')}`)
    await rig.capture({ 'table.exclude.list': '.*far', 'lag.warning.ms': 1000 })
    await rig.atLeast('near', 1)
    await rig.connect.request('PUT', `/connectors/${rig.name}/pause`)
    await eventually('the task is paused', async () =>
      rig.connect.states(rig.name).includes('RUNNING') ? 'it runs' : undefined,
    )
    await sleep(1000)
    await rig.sql('INSERT INTO near VALUES (2, 7)')
    if (rig.database.kind !== 'postgresql') await rig.sql('FLUSH BINARY LOGS')
    await rig.warns(/is over 1 s \(lag.warning.ms\) behind/)
    assert.ok((await rig.metric('milliseconds-behind-source')) > 1000)
    assert.ok((await rig.metric('bytes-behind-source')) > 100)
    await rig.connect.resume(rig.name)
    await rig.hasNoWarning()
    for (let id = 2; id < 8; id++) await rig.sql(`INSERT INTO far VALUES (${id}, 7)`)
    await sleep(5000)
    await eventually('the lag is 0', async () => {
      assert.equal(await rig.metric('milliseconds-behind-source'), 0)
      return void assert.equal(await rig.metric('bytes-behind-source'), 0)
    })
  },
}

const commonChecks: Checks = {
  ...loadChecks,

  async 'a lock holds up a backfill and is named, while the other tables stream'(rig) {
    await rig.sql(`${createTable('locked')}; ${createTable('other')}`)
    await rig.capture()
    await rig.atLeast('other', 1)
    {
      await using holder = await rig.session()
      await rig.connect.stop(rig.name)
      await rig.sql('ALTER TABLE locked ADD m int DEFAULT 5')
      await holder.query(lockOf(rig, 'locked'))
      await rig.connect.resume(rig.name)
      await rig.warns(new RegExp(`has waited over 5 s .*${HOLDERS[rig.database.kind]}`))
      await rig.sql('INSERT INTO other VALUES (2, 7)')
      await rig.expect('other', ['r 1,7', 'c 2,7'])
    }
    await rig.expect('locked', ['r 1,7', 'r 1,7,5'])
    await rig.hasNoWarning()
  },

  async 'a table without a key joins while an unrelated transaction is open'(rig) {
    await rig.sql(`${createTable('other')}; CREATE TABLE heap (n int);
      INSERT INTO heap VALUES (1), (1), (2)`)
    await rig.capture({ 'table.exclude.list': '.*heap' })
    await rig.atLeast('other', 1)
    await using unrelated = await rig.session()
    await unrelated.query('BEGIN; INSERT INTO other VALUES (2, 7)')
    await rig.capture({ 'max.batch.size': 2 })
    await rig.expect('heap', ['r 1', 'r 1', 'r 2'])
  },

  async 'the first snapshot names the transaction that it waits for'(rig) {
    await rig.sql(createTable('first'))
    {
      await using holder = await rig.session()
      await holder.query(lockOf(rig, 'first'))
      await rig.capture()
      const { kind } = rig.database
      const holders = kind === 'postgresql' ? 'process \\d+' : HOLDERS[kind]
      await rig.warns(new RegExp(`The capture has waited over 5 s for .*${holders}`))
    }
    await rig.expect('first', ['r 1,7'])
    await rig.hasNoWarning()
  },
}

const postgresChecks: Checks = {
  ...commonChecks,

  async 'the published tables are those of pg_publication_tables'(rig) {
    await rig.sql(`CREATE SCHEMA elsewhere; CREATE TABLE plain (id int); CREATE UNLOGGED TABLE scratch ();
      CREATE TABLE top (id int) PARTITION BY LIST (id);
      CREATE TABLE elsewhere.mid PARTITION OF top FOR VALUES IN (1, 2) PARTITION BY LIST (id);
      CREATE TABLE low PARTITION OF elsewhere.mid FOR VALUES IN (1);
      CREATE TABLE elsewhere.side PARTITION OF top FOR VALUES IN (3)`)
    const config = parseSettings(postgresSettings, captureConfig(rig.database, '', rig.name))
    const session = new AbortController()
    using _open = { [Symbol.dispose]: () => session.abort() }
    const lifetime = { signal: session.signal, world: createNodeWorld() }
    const connection = await Connection.open(config, lifetime)
    const scopes = ['ALL TABLES', 'TABLE top', 'TABLE low, elsewhere.mid, plain', 'TABLE top, low']
    const schemas = ['elsewhere', rig.name].map((schema) => `TABLES IN SCHEMA ${schema}`)
    for (const scope of [...scopes, ...schemas])
      for (const viaRoot of [false, true]) {
        const expected = await rig.sql(`DROP PUBLICATION IF EXISTS ${rig.name};
          CREATE PUBLICATION ${rig.name} FOR ${scope} WITH (publish_via_partition_root = ${viaRoot});
          SELECT DISTINCT schemaname || '.' || tablename FROM pg_publication_tables`)
        const found = (await listTables(connection, config)).filter((table) => table.isPublished)
        assert.deepEqual(
          [scope, viaRoot, found.map(idOf).sort()],
          [scope, viaRoot, expected.flat().sort()],
        )
      }
  },

  async 'a table that joins the publication has the rows of a transaction from before'(rig) {
    await rig.sql(`${createTable('other')}; ${createTable('joined')};
      CREATE PUBLICATION ${rig.name} FOR TABLE other; CREATE USER reader REPLICATION;
      GRANT USAGE ON SCHEMA ${rig.name} TO reader; GRANT SELECT ON other, joined TO reader;
      ALTER USER reader SET default_transaction_read_only = on`)
    await rig.capture({ 'database.user': 'reader' })
    await rig.atLeast('other', 1)
    await using writer = await rig.session()
    await writer.query('BEGIN; INSERT INTO joined VALUES (2, 7)')
    await rig.sql(`ALTER PUBLICATION ${rig.name} ADD TABLE joined`)
    await rig.warns(/joined has waited .* have written to it: process \d+ \(user postgres/)
    await rig.sql('INSERT INTO other VALUES (2, 7)')
    await rig.expect('other', ['r 1,7', 'c 2,7'])
    await writer.query('COMMIT')
    await rig.expectIds('joined', [1, 2])
  },
}

const SEMISYNC_PLUGIN = "INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so'"
const WITHOUT_GTIDS = ['ON_PERMISSIVE', 'OFF_PERMISSIVE', 'OFF']
  .map((mode) => `SET GLOBAL gtid_mode = ${mode}`)
  .join(';')

export const backfillSuites: readonly Suite[] = (
  [
    ['postgresql', 'postgresql', postgresChecks, undefined],
    ['postgresql-18', 'postgresql-18', postgresChecks, undefined],
    ['mariadb', 'mariadb', commonChecks, undefined],
    ['mysql', 'mysql', commonChecks, SEMISYNC_PLUGIN],
    ['mysql-no-gtid', 'mysql', loadChecks, `${SEMISYNC_PLUGIN}; ${WITHOUT_GTIDS}`],
  ] as const
).map(([name, server, checks, prepare]) =>
  rigSuite(
    { name: `cdc-${name}-backfill`, title: `Backfills, waits and lag of ${name}` },
    server,
    checks,
    prepare,
  ),
)
