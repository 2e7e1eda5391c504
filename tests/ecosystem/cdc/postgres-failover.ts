// Promotions, restores and silences of PostgreSQL 18, with broker and worker in this process.
import assert from 'node:assert/strict'
import { testConnect } from '@samsa/connect'
import { postgresConnector } from '@samsa/connect-cdc'
import { startKafka } from '@samsa/testing'
import { mustRun, sleep } from '../../harness/children.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { Link } from '../../harness/link.ts'
import type { Suite } from '../../harness/suite.ts'
import { Rig } from './rig.ts'

const SETTINGS = { fsync: 'off', autovacuum: 'off', shared_buffers: '16MB' }
const QUICK = { 'status.update.interval.ms': 200, 'retriable.restart.connector.wait.ms': 300 }
const DIVERGED = /has diverged from what was captured.*samsa connect verify \w+ SINK --repair/

/** A primary with the table `t`, which has the row 0, and the servers that a check adds. */
class Stage {
  readonly rig: Rig
  readonly primary: Database
  readonly servers: AsyncDisposableStack

  constructor(rig: Rig, servers: AsyncDisposableStack) {
    this.rig = rig
    this.primary = rig.database
    this.servers = servers
  }

  async standby(of = this.primary): Promise<Database> {
    return this.servers.use(await of.startReplica())
  }

  capture(hosts: readonly { port: number }[], more = {}): Promise<void> {
    const list = hosts.map(({ port }) => `127.0.0.1:${port}`).join()
    return this.rig.capture({
      ...QUICK,
      'database.user': 'capture',
      'database.hostname': list,
      ...more,
    })
  }

  async insert(server: Database, ...ids: number[]): Promise<void> {
    for (const id of ids) await server.query(`INSERT INTO ${this.rig.name}.t VALUES (${id})`)
  }

  /** Waits until these are all events after the snapshot. */
  expect(...ids: number[]): Promise<void> {
    return this.rig.expect('t', ['r 0', ...ids.map((id) => `c ${id}`)])
  }

  async offset(): Promise<Readonly<Record<string, unknown>>> {
    return (await this.rig.connect.offsets(this.rig.name))[0]?.offset ?? {}
  }

  /** Starts the connector again with a changed offset. */
  async alterOffset(change: (offset: Readonly<Record<string, unknown>>) => object): Promise<void> {
    const { connect, name } = this.rig
    await connect.stop(name)
    const offsets = [{ partition: { server: name }, offset: change(await this.offset()) }]
    assert.ok((await connect.request('PATCH', `/connectors/${name}/offsets`, { offsets })).ok)
    await this.resume()
  }

  /** A check may expect the failure. */
  resume(): Promise<void> {
    return this.rig.connect.resume(this.rig.name).catch(() => {})
  }

  acceptGap(): Promise<void> {
    return this.alterOffset((offset) => ({ ...offset, accept_gap: true }))
  }

  /** What `samsa doctor` gets. */
  async outlook(): Promise<string> {
    return await (await this.rig.connect.request('GET', '/failover')).text()
  }
}

const until = (server: Database, sql: string): Promise<void> =>
  eventually(sql, async () => ((await server.value(sql)) === 't' ? undefined : 'false'), 60_000)

async function awaitStandby(primary: Database, slot: string): Promise<void> {
  await primary.query(`ALTER SYSTEM SET synchronized_standby_slots = '${slot}'`)
  await primary.query('SELECT pg_reload_conf()')
}

type Checks = Readonly<Record<string, (stage: Stage) => Promise<void>>>

const promotion: Checks = {
  async 'a clean promotion continues, and a lossy one stops before the new history'(stage) {
    const { primary, rig } = stage
    const second = await stage.standby()
    await stage.capture([second, primary])
    await stage.expect()
    await stage.insert(primary, 1)
    await second.catchUp(primary)
    await stage.expect(1)
    assert.match(await stage.outlook(), /synchronized_standby_slots/)
    await awaitStandby(primary, `standby_${second.port}`)
    assert.match(await stage.outlook(), /"hasReplica":true,"risks":\[\]/)
    await primary.kill()
    await rig.warns(/is a standby, and has not been promoted/)
    await second.promote()
    await stage.insert(second, 2)
    await stage.expect(1, 2)

    const third = await stage.standby(second)
    await stage.capture([primary, second, third])
    await stage.insert(second, 3)
    await third.catchUp(second)
    await third.detach()
    await stage.insert(second, 4, 5)
    await stage.expect(1, 2, 3, 4, 5)
    await second.kill()
    await third.promote()
    await stage.insert(third, 6, 7, 8, 9)
    await rig.fails(DIVERGED)
    await stage.expect(1, 2, 3, 4, 5)
    await stage.acceptGap()
    await stage.expect(1, 2, 3, 4, 5, 6, 7, 8, 9)
    await rig.connect.stop(rig.name)
    const { timeline, accept_gap: accepts } = await stage.offset()
    assert.deepEqual([timeline, accepts], [3, undefined])
  },
}

const histories: Checks = {
  async 'a promotion that only loses WAL without events skips nothing'(stage) {
    const { primary, rig } = stage
    const standby = await stage.standby()
    await stage.capture([primary, standby])
    await stage.expect()
    await stage.insert(primary, 1)
    await standby.catchUp(primary)
    await standby.detach()
    await primary.query('CREATE TABLE other AS SELECT generate_series(1, 1000)')
    const end = Number(await primary.value("SELECT pg_current_wal_flush_lsn() - '0/0'"))
    await rig.connect.until(async () => Number((await stage.offset())['lsn']) >= end)
    // The old primary stays up, and the task must notice that it was replaced.
    await standby.promote()
    await stage.insert(standby, 2, 3)
    await stage.expect(1, 2, 3)
  },

  async 'an address that moves is followed, though the old primary keeps its connections'(stage) {
    const { primary } = stage
    const standby = await stage.standby()
    const link = await Link.open()
    stage.servers.defer(() => link.close())
    link.leadTo(primary.port)
    await stage.capture([link])
    await stage.expect()
    await stage.insert(primary, 1)
    await standby.catchUp(primary)
    await stage.expect(1)
    await standby.promote()
    link.leadTo(standby.port)
    await stage.insert(standby, 2)
    await stage.expect(1, 2)
  },

  async "the database's timeouts fail neither a snapshot nor a backfill"(stage) {
    const { primary, rig } = stage
    const table = `${rig.name}.t`
    await primary.query(`ALTER USER capture SET transaction_timeout = '2s';
      ALTER USER capture SET lock_timeout = '100ms'`)
    await stage.capture([primary], {
      'snapshot.select.statement.overrides': table,
      [`snapshot.select.statement.overrides.${table}`]: `SELECT id FROM ${table}, pg_sleep(2.5)`,
    })
    await stage.expect()
    await stage.capture([primary])
    await rig.connect.stop(rig.name)
    await primary.query(`ALTER TABLE ${table} ADD n int DEFAULT 7`)
    const locking = primary.query(`DO $$ BEGIN LOCK ${table}; PERFORM pg_sleep(120); END $$`)
    locking.catch(() => {})
    await until(primary, "SELECT count(*) = 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
    await stage.resume()
    await rig.warns(/keeps trying.*lock timeout/)
    await primary.query(
      "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'",
    )
    await rig.connect.until(async () => (await rig.events('t')).length === 2)
  },

  async 'a new capture avoids a primary that was replaced'(stage) {
    const standby = await stage.standby()
    await standby.promote()
    await stage.capture([stage.primary, standby])
    await stage.expect()
    await until(stage.primary, 'SELECT count(plugin) = 0 FROM pg_replication_slots')
  },

  async 'a promotion within a transaction repeats and skips nothing'(stage) {
    const { primary, rig } = stage
    const standby = await stage.standby()
    await stage.capture([primary, standby])
    await stage.expect()
    await stage.insert(primary, 1)
    await standby.catchUp(primary)
    await stage.expect(1)
    await rig.connect.stop(rig.name)
    await primary.query(`INSERT INTO ${rig.name}.t VALUES (2), (3), (4)`)
    await standby.catchUp(primary)
    // The offset after the event of row 2, from the Begin message of that transaction.
    const [[lsn, timeUs] = []] = await primary.query(`
      SELECT ('x' || encode(substr(data, 2, 8), 'hex'))::bit(64)::int8,
        ('x' || encode(substr(data, 10, 8), 'hex'))::bit(64)::int8 + 946684800000000
      FROM pg_logical_slot_peek_binary_changes('${rig.name}', NULL, NULL, 'proto_version', '1',
        'publication_names', '${rig.name}') WHERE get_byte(data, 0) = ascii('B') ORDER BY 1 DESC`)
    await primary.kill()
    await standby.promote()
    const within = { lsn: Number(lsn), last_lsn: Number(lsn), last_us: Number(timeUs), ordinal: 2 }
    await stage.alterOffset((offset) => ({ ...offset, ...within }))
    await stage.insert(standby, 5)
    await stage.expect(1, 3, 4, 5)
  },

  async 'a second standby that is promoted to the same timeline has diverged'(stage) {
    const { primary, rig } = stage
    const [first, second] = [await stage.standby(), await stage.standby()]
    await stage.capture([primary, first])
    await stage.expect()
    await stage.insert(primary, 1)
    for (const standby of [first, second]) await standby.catchUp(primary)
    await primary.kill()
    for (const standby of [first, second]) await standby.promote()
    await stage.insert(first, 2)
    await stage.insert(second, 3, 4, 5)
    await stage.expect(1, 2)
    await stage.capture([second], { 'snapshot.mode': 'when_needed' }).catch(() => {})
    await rig.fails(DIVERGED)
    await stage.expect(1, 2)
  },

  async 'two promotions while the connector is stopped lose nothing'(stage) {
    const { primary, rig } = stage
    const first = await stage.standby()
    await stage.capture([primary, first])
    await stage.expect()
    await stage.insert(primary, 1)
    await first.catchUp(primary)
    await stage.expect(1)
    await rig.connect.stop(rig.name)
    await stage.insert(primary, 2)
    await first.catchUp(primary)
    await primary.kill()
    await first.promote()
    await stage.insert(first, 3)
    // A restore to the end of the WAL begins a timeline too.
    await first.kill()
    await mustRun('touch', [`${first.dir}/data/standby.signal`])
    await first.start()
    await first.promote()
    await stage.insert(first, 4)
    await stage.resume()
    await stage.expect(1, 2, 3, 4)
  },

  async 'a crash continues, and a restore on the same timeline has diverged'(stage) {
    const { primary, rig } = stage
    const [data, backup] = [`${primary.dir}/data`, `${primary.dir}/backup`]
    await stage.capture([primary])
    await stage.expect()
    await stage.insert(primary, 1)
    await stage.expect(1)
    await primary.kill()
    await mustRun('cp', ['-a', data, backup])
    await primary.start()
    await stage.insert(primary, 2)
    await stage.expect(1, 2)
    await rig.connect.stop(rig.name)
    await primary.kill()
    await mustRun('sh', ['-c', `rm -r ${data} && mv ${backup} ${data}`])
    await primary.start()
    await primary.query('CREATE TABLE other AS SELECT generate_series(1, 5000)')
    await stage.insert(primary, 3)
    await stage.resume()
    await rig.fails(/has diverged.*lacks the captured commit/)
    await stage.capture([primary], {
      'snapshot.mode': 'when_needed',
      'snapshot.truncate.after.gap': true,
    })
    await rig.expect('t', ['r 0', 'c 1', 'c 2', 't ', 'r 0', 'r 1', 'r 3'])
  },

  async 'an offset without a timeline continues, but not one of another cluster'(stage) {
    const { primary, rig } = stage
    await stage.capture([primary])
    await stage.expect()
    await stage.alterOffset(({ lsn }) => ({ lsn }))
    await stage.insert(primary, 1)
    await stage.expect(1)
    await stage.alterOffset((offset) => ({ ...offset, system_id: '7' }))
    await rig.fails(/has diverged.*system identifier 7,/)
    await stage.acceptGap()
    await rig.connect.until(async () => (await stage.offset())['system_id'] !== '7')
    await stage.insert(primary, 2)
    await stage.expect(1, 2)
  },

  async 'a capture from a standby follows its promotion and its restart'(stage) {
    const { primary, rig } = stage
    const standby = await stage.standby()
    await stage.capture([standby])
    // A standby only creates a slot when its primary logs the running transactions.
    await eventually('the standby has a slot', async () => {
      await primary.query('SELECT pg_log_standby_snapshot()')
      return (await rig.events('t')).length > 0 ? undefined : 'there is no snapshot'
    })
    await stage.insert(primary, 1)
    await stage.expect(1)
    await standby.detach()
    await rig.warns(/is not connected to its primary/)
    await standby.promote()
    await stage.insert(standby, 2)
    await stage.expect(1, 2)
    await standby.kill()
    await standby.start()
    await stage.insert(standby, 3)
    await stage.expect(1, 2, 3)
  },

  async 'a standby that holds changes back causes a warning'(stage) {
    const { primary, rig } = stage
    const standby = await stage.standby()
    await awaitStandby(primary, `standby_${standby.port}`)
    await stage.capture([primary], { 'server.silence.timeout.ms': 2000 })
    await stage.expect()
    assert.deepEqual((await stage.outlook()).match(/"problem":"[^,]*/g), [
      '"problem":"It knows one host',
    ])
    await standby.detach()
    await stage.insert(primary, 1)
    await rig.warns(/synchronized_standby_slots.*standby_\d+ is behind/)
    await stage.expect()
    await standby.follow(primary)
    await stage.expect(1)
  },

  async 'settings apply to a slot and a publication that exist'(stage) {
    const { primary, rig } = stage
    await stage.capture([primary], { 'slot.failover': false })
    await stage.expect()
    await until(primary, 'SELECT NOT failover FROM pg_replication_slots')
    assert.match(await stage.outlook(), /"hasReplica":false/)
    await stage.capture([primary], {
      'database.user': 'postgres',
      'publish.via.partition.root': true,
      'publication.autocreate.mode': 'filtered',
    })
    await until(primary, 'SELECT failover AND pubviaroot FROM pg_replication_slots, pg_publication')
    await rig.warns(/publication.autocreate.mode=filtered has no effect/)
  },

  async 'a silent server is noticed, and a slow one is not'(stage) {
    const { primary, rig } = stage
    const link = await Link.open()
    stage.servers.defer(() => link.close())
    link.leadTo(primary.port)
    const table = `${rig.name}.t`
    await stage.capture([link], {
      'server.silence.timeout.ms': 2000,
      'snapshot.select.statement.overrides': table,
      [`snapshot.select.statement.overrides.${table}`]: `SELECT id FROM ${table}, pg_sleep(3)`,
    })
    await stage.expect()
    await sleep(3000)
    assert.doesNotMatch(JSON.stringify(rig.connect.logs), /silent/)
    // The old walsender keeps the slot, and would for ever.
    await primary.query('ALTER SYSTEM SET wal_sender_timeout = 0')
    await primary.query('SELECT pg_reload_conf()')
    link.blackhole(true)
    await stage.insert(primary, 1)
    await rig.warns(/PostgreSQL has been silent for 2 s/)
    link.mend()
    await stage.expect(1)
    // Now new connections work all the time, and show that the server has nothing more to send.
    link.blackhole(true)
    link.mend()
    await stage.insert(primary, 2)
    await stage.expect(1, 2)
  },
}

/** Each check has a server of its own. */
function stagedSuite(head: Pick<Suite, 'name' | 'title'>, checks: Checks): Suite {
  return {
    ...head,
    ownNode: true,
    async run({ log }) {
      await using kafka = await startKafka()
      for (const [index, [title, check]] of Object.entries(checks).entries()) {
        const name = `check${index}`
        await using servers = new AsyncDisposableStack()
        const primary = servers.use(await Database.start('postgresql-18', SETTINGS))
        await primary.query(`CREATE SCHEMA ${name}; CREATE TABLE ${name}.t (id int PRIMARY KEY);
          INSERT INTO ${name}.t VALUES (0); CREATE PUBLICATION ${name} FOR ALL TABLES;
          CREATE USER capture REPLICATION IN ROLE pg_read_all_data`)
        await using connect = await testConnect(kafka, { plugins: [postgresConnector] })
        const stage = new Stage(new Rig(name, primary, connect, kafka.bootstrapServers), servers)
        await check(stage).catch((error: unknown) => log.check(title, false, String(error)))
      }
    },
  }
}

export const postgresFailoverSuites: readonly Suite[] = [
  stagedSuite(
    { name: 'cdc-postgresql-promotion', title: 'A clean and a lossy promotion of PostgreSQL' },
    promotion,
  ),
  stagedSuite(
    {
      name: 'cdc-postgresql-failover',
      title: 'PostgreSQL: timelines, restores, standbys, silence, and settings of existing slots',
    },
    histories,
  ),
]
