// A capture tells a server that is behind from one whose history has diverged, and notices one that
// is silent. The checks share a primary and its replica, so their order matters.
import assert from 'node:assert/strict'
import { testConnect } from '@samsa/connect'
import { mariadbConnector, mysqlConnector } from '@samsa/connect-cdc'
import { startKafka } from '@samsa/testing'
import { sleep } from '../../harness/children.ts'
import { Database } from '../../harness/databases.ts'
import { Link } from '../../harness/link.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { Rig } from './rig.ts'

const RETRY_SOON = { 'retriable.restart.connector.wait.ms': 300 }
const insert = (id: number): string => `INSERT INTO t (id) VALUES (${id})`

/** The rig is at the primary, whose table `t` has the row 0. */
type Check = (rig: Rig, other: Rig, captureBoth: () => Promise<void>) => Promise<void>

const checks: Readonly<Record<string, Check>> = {
  async 'a silent server is noticed, and a slow query or a paused task is not'(rig) {
    using link = await Link.open()
    link.leadTo(rig.database.port)
    const settings = { ...RETRY_SOON, 'server.silence.timeout.ms': 2000 }
    await rig.capture({
      ...settings,
      'snapshot.select.statement.overrides': `${rig.name}.t`,
      [`snapshot.select.statement.overrides.${rig.name}.t`]: `SELECT * FROM ${rig.name}.t WHERE NOT sleep(3)`,
    })
    await rig.expect('t', ['r 0'])
    await rig.connect.request('PUT', `/connectors/${rig.name}/pause`)
    await rig.sql("CREATE TABLE large (a longtext); INSERT INTO large VALUES (repeat('a', 900000))")
    await sleep(3000)
    await rig.connect.resume(rig.name)
    await rig.atLeast('large', 1)
    assert.doesNotMatch(JSON.stringify(rig.connect.logs), /has been silent/)
    await rig.capture({ ...settings, 'database.port': link.port })
    await rig.sql(insert(1))
    await rig.atLeast('t', 2)
    link.blackhole(true)
    await rig.warns(/silent for 2000 ms/)
    link.mend()
    await rig.sql(insert(2))
    await rig.expect('t', ['r 0', 'c 1', 'c 2'])
  },

  async 'a replica that is behind is waited for, and commits what was prepared'(rig, other) {
    await rig.capture()
    await rig.atLeast('t', 1)
    await other.sql('STOP REPLICA SQL_THREAD; SET GLOBAL read_only = OFF')
    await rig.sql(`XA START 'x'; ${insert(2)}; XA END 'x'; XA PREPARE 'x'`)
    await rig.sql(insert(1))
    await rig.atLeast('t', 2)
    await other.capture(RETRY_SOON)
    await rig.warns(/a replica that is behind the offset/)
    await other.sql('START REPLICA')
    await rig.sql("XA COMMIT 'x'")
    await rig.expect('t', ['r 0', 'c 1', 'c 2'])
  },

  async 'a list of hosts follows a switchover there and back'(rig, other, captureBoth) {
    await captureBoth()
    await rig.atLeast('t', 1)
    for (const [id, from, to] of [[1, rig, other] as const, [2, other, rig] as const]) {
      await from.sql('SET GLOBAL read_only = ON')
      await to.database.catchUp(from.database)
      await to.database.promote()
      await to.sql(insert(id))
      await rig.atLeast('t', id + 1)
      await from.database.follow(to.database)
    }
    await rig.expect('t', ['r 0', 'c 1', 'c 2'])
    const outlook = await (await rig.connect.request('GET', '/failover')).text()
    assert.match(outlook, /"hasReplica":true.*replicates asynchronously/)
  },

  async 'a replica continues though it has not logged a transaction that was rolled back'(
    rig,
    other,
  ) {
    await rig.capture()
    await rig.atLeast('t', 1)
    await rig.connect.stop(rig.name)
    // With the temporary table, the primary logs the rows and the rollback.
    await rig.sql(`${insert(1)}; BEGIN; ${insert(2)};
      CREATE TEMPORARY TABLE lasting (id int) ENGINE = MyISAM; INSERT INTO lasting VALUES (1);
      DROP TEMPORARY TABLE lasting; ROLLBACK`)
    await other.database.catchUp(rig.database)
    await other.capture()
    await rig.connect.resume(rig.name)
    await rig.expect('t', ['r 0', 'c 1'])
    await rig.sql(insert(3))
    await rig.expect('t', ['r 0', 'c 1', 'c 3'])
  },

  async 'a captured write of a replica diverges on a server that has only its later ones'(
    rig,
    other,
  ) {
    if (rig.database.kind === 'mysql') return
    const settings = { 'table.exclude.list': '.*ignored' }
    await rig.sql('CREATE TABLE ignored (id int)')
    for (const [id, table] of [[10, 'ignored'] as const, [20, 't'] as const]) {
      await other.database.catchUp(rig.database)
      await other.capture(settings)
      await rig.sql(insert(id))
      await other.database.catchUp(rig.database)
      await other.expectRows('t')
      await other.sql(
        `INSERT INTO ${table} VALUES (${id + 1}); INSERT INTO ${table} VALUES (${id + 2})`,
      )
      await rig.sql(`${insert(id + 3)}; ${insert(id + 4)}; ${insert(id + 5)}`)
      await other.database.catchUp(rig.database)
      await other.database.promote()
      await rig.database.follow(other.database)
      await other.sql(insert(id + 6))
      await rig.database.catchUp(other.database)
      await other.expectRows('t')
      await rig.database.promote()
      await other.database.follow(rig.database)
      const moved = rig.capture(settings)
      if (table === 't') return await rig.fails(/diverged.*wrote while it was a replica/, moved)
      await moved
      await rig.sql(insert(id + 7))
      await rig.expectRows('t')
    }
  },

  async 'an errant transaction only stops the task if it has changed a captured table'(rig, other) {
    for (const [id, table] of [[10, 'ignored'] as const, [20, 't'] as const]) {
      await rig.sql('CREATE TABLE IF NOT EXISTS ignored (id int)')
      await rig.capture({ 'table.exclude.list': '.*ignored' })
      await rig.connect.until(async () => (await rig.connect.offsets(rig.name)).length > 0)
      await other.database.catchUp(rig.database)
      await other.sql(`INSERT INTO ${table} VALUES (${id})`)
      await rig.sql(`${insert(id + 1)}; ${insert(id + 2)}`)
      await rig.expectRows('t')
      await other.database.catchUp(rig.database)
      const moved = other.capture({ 'table.exclude.list': '.*ignored' })
      if (table === 't') return await rig.fails(/diverged.*changed a captured table/, moved)
      await moved
      await rig.sql(insert(id + 3))
      await rig.expectRows('t')
      // The next round begins at the primary, which lacks the errant transaction.
      await rig.connect.stop(rig.name)
      await rig.connect.request('DELETE', `/connectors/${rig.name}/offsets`)
    }
  },

  async 'a lossy promotion diverges, and continues at the fork without the lost DDL'(
    rig,
    other,
    captureBoth,
  ) {
    await captureBoth()
    await rig.atLeast('t', 1)
    await other.database.detach()
    await rig.sql(`ALTER TABLE t ADD lost int; ${insert(1)}`)
    await rig.atLeast('t', 2)
    await rig.database.kill()
    await rig.warns(/is not promoted yet/)
    await other.database.promote()
    await other.sql(`${insert(2)}; ALTER TABLE t ADD kept int; INSERT INTO t VALUES (3, 4)`)
    await rig.fails(/has diverged.*lacks captured transactions.*--repair/)
    await rig.acceptGap()
    assert.deepEqual(
      (await rig.atLeast('t', 4)).slice(2).map(({ after }) => after),
      [{ id: 2 }, { id: 3, kept: 4 }],
    )
  },

  async 'a binlog that was reset diverges, though it has the same GTIDs again'(rig) {
    const reset = rig.database.kind === 'mysql' ? 'RESET BINARY LOGS AND GTIDS' : 'RESET MASTER'
    await rig.sql(reset)
    await rig.capture()
    await rig.atLeast('t', 1)
    await rig.sql(insert(1))
    await rig.atLeast('t', 2)
    await rig.behind(`DO sleep(1); ${reset}`, insert(2), insert(3), insert(4))
    await rig.fails(/has diverged.*was written again/)
    await rig.acceptGap()
    await rig.sql(insert(5))
    await rig.expect('t', ['r 0', 'c 1', 'c 5'])
  },
}

async function runChecks(kind: 'mariadb' | 'mysql', { log }: SuiteContext): Promise<void> {
  await using first = await Database.start(kind)
  await using second = await first.startReplica()
  await using kafka = await startKafka()
  for (const [index, [title, check]] of Object.entries(checks).entries()) {
    const name = `check${index}`
    await using connect = await testConnect(kafka, { plugins: [mariadbConnector, mysqlConnector] })
    // The last check runs on what the lossy promotion has left.
    const isLast = index === Object.keys(checks).length - 1
    const rigAt = (server: Database): Rig => new Rig(name, server, connect, kafka.bootstrapServers)
    const rig = rigAt(isLast ? second : first)
    await rig.database.query(`CREATE SCHEMA ${name}`)
    await rig.sql(`CREATE TABLE t (id int PRIMARY KEY); ${insert(0)}`)
    if (!isLast) await second.catchUp(first)
    const hosts = { ...RETRY_SOON, 'database.hostname': `${second.address},${first.address}` }
    await check(rig, rigAt(second), () => rig.capture(hosts)).catch((error: unknown) =>
      log.check(title, false, String(error)),
    )
  }
}

export const historySuites: readonly Suite[] = (['mariadb', 'mysql'] as const).map((kind) => ({
  name: `cdc-${kind}-histories`,
  title: `Change capture of ${kind} waits for a replica, and stops where histories diverge`,
  ownNode: true,
  run: (context) => runChecks(kind, context),
}))
