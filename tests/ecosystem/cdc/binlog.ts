// What only a binlog has: rows that are rolled back after they were logged, compressed
// transactions, and the shadow tables of online schema changes.
import assert from 'node:assert/strict'
import { debianProgram } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'
import { removeLog } from './recovery.ts'
import { rigSuite } from './rig.ts'
import type { Checks, Rig } from './rig.ts'

const TABLES = `CREATE TABLE t (id int PRIMARY KEY, note longtext);
  CREATE TABLE plain (id int) ENGINE = MyISAM; INSERT INTO t VALUES (0, 'first')`
const DIGITS = `(${Array.from({ length: 10 }, (_, digit) => `SELECT ${digit} d`).join(' UNION ')})`

const insert = (id: number): string => `INSERT INTO t VALUES (${id}, 'a')`
/** A hundred rows from the id `first` on, which hardly compress. */
const insertMany = (first: number, megabytes: number): string =>
  `INSERT INTO t SELECT ${first} + 10 * a.d + b.d, concat(${Array(megabytes * 5)
    .fill('hex(random_bytes(1000))')
    .join()})
   FROM ${DIGITS} a, ${DIGITS} b`
const xa = (xid: string, sql: string, end = `PREPARE '${xid}'`): string =>
  `XA START '${xid}'; ${sql}; XA END '${xid}'; XA ${end}`
/** After it, a server logs what is rolled back. */
const TAINT = 'INSERT INTO plain VALUES (1)'

async function begin(rig: Rig): Promise<void> {
  await rig.sql(TABLES)
  await rig.capture({ 'table.exclude.list': '.*plain' })
  await rig.atLeast('t', 1)
}

const checks: Checks = {
  async 'the rows of an XA transaction appear at its commit, and others pass it'(rig) {
    await begin(rig)
    for (const sql of [xa('a', insert(1)), xa('b', insert(2)), insert(3)]) await rig.sql(sql)
    await rig.expect('t', ['r 0,first', 'c 3,a'])
    await rig.sql(`XA ROLLBACK 'a'; XA COMMIT 'b'; ${xa('a', insert(4), "COMMIT 'a' ONE PHASE")}`)
    await rig.expect('t', ['r 0,first', 'c 3,a', 'c 2,a', 'c 4,a'])
  },

  async 'XA transactions outlast the snapshot, rotations, and restarts of task and server'(rig) {
    await rig.sql(TABLES)
    await rig.sql(`${xa('early', insert(9))}; XA COMMIT 'early'; ${xa('early', insert(1))}`)
    await rig.capture()
    await rig.atLeast('t', 2)
    await rig.sql(`FLUSH LOGS; ${xa('kept', insert(2))}`)
    await rig.sql(xa('undone', insert(3)))
    await rig.sql(insert(4))
    await rig.atLeast('t', 3)
    await rig.connect.stop(rig.name)
    await rig.database.kill()
    await rig.database.start()
    await rig.behind("XA COMMIT 'early'", "XA ROLLBACK 'undone'", "XA COMMIT 'kept'")
    await rig.expect('t', ['r 0,first', 'r 9,a', 'c 4,a', 'c 1,a', 'c 2,a'])
  },

  async 'a large XA transaction is read again at its commit'(rig) {
    await begin(rig)
    await rig.sql(xa('undone', insertMany(100, 5)))
    await rig.sql(xa('kept', insertMany(200, 5)))
    await rig.sql("FLUSH LOGS; XA ROLLBACK 'undone'; XA COMMIT 'kept'")
    assert.equal((await rig.expectRows('t')).length, 101)
  },

  async 'an XA transaction whose rows are purged is a gap'(rig) {
    await rig.sql(`${TABLES}; ${xa('purged', insert(1))}`)
    await removeLog(rig.database, '')
    await rig.capture()
    await rig.atLeast('t', 1)
    await rig.sql("XA COMMIT 'purged'")
    await rig.fails(/Changes are missing: the server no longer has the rows of the XA transaction/)
    await rig.acceptGap()
    await rig.sql(insert(2))
    await rig.expect('t', ['r 0,first', 'c 2,a'])
  },

  async 'small rollbacks in the binlog have no events'(rig) {
    await begin(rig)
    await rig.sql(`BEGIN; ${insert(1)}; CREATE TEMPORARY TABLE scratch (a int); ROLLBACK;
      BEGIN; SAVEPOINT a; ${insert(2)}; ${TAINT}; ROLLBACK TO a; ${insert(3)}; COMMIT;
      BEGIN; ${insert(4)}; SAVEPOINT a; ${insert(5)}; SAVEPOINT \`b\`\`c\`; ${insert(6)}; ${TAINT};
        ROLLBACK TO \`B\`\`C\`; SAVEPOINT a; ${insert(7)}; ROLLBACK TO a; COMMIT`)
    const undone = `${insert(8)}; SAVEPOINT a; ${insert(9)}; ${TAINT}; ROLLBACK TO a`
    await rig.sql(`${xa('x', undone)}; XA COMMIT 'x'; ${insert(10)}`)
    await rig.expect('t', ['r 0,first', 'c 3,a', 'c 4,a', 'c 5,a', 'c 8,a', 'c 10,a'])
  },

  async 'large rollbacks in the binlog are undone by further events'(rig) {
    await begin(rig)
    const change = (note: string): string => `UPDATE t SET note = '${note}' WHERE id = 0`
    await rig.sql(`BEGIN; ${insert(1)}; SAVEPOINT a; ${change('a')}; ${insertMany(100, 2)}; ${TAINT};
      SAVEPOINT b; ${change('b')}; UPDATE t SET id = id + 100 WHERE id >= 100; ROLLBACK TO b;
      SAVEPOINT c; DELETE FROM t WHERE id = 1; ROLLBACK TO c;
      ${change('c')}; ${insertMany(300, 1)}; ROLLBACK TO a; ${insert(2)}; ROLLBACK TO a; COMMIT;
      BEGIN; DELETE FROM t; ${insertMany(400, 2)}; CREATE TEMPORARY TABLE scratch (a int); ROLLBACK;
      ${insert(3)}`)
    const events = await rig.expectRows('t')
    // MySQL 9 keeps such rows out of its binlog.
    if (rig.database.kind === 'mariadb') assert.ok(events.length > 400)
  },

  async 'a large compressed transaction arrives whole'(rig) {
    await begin(rig)
    const compress = (value: string): string =>
      rig.database.kind === 'mysql'
        ? `SET binlog_transaction_compression = ${value}`
        : `SET GLOBAL log_bin_compress = ${value}`
    // It spans two packets of the protocol.
    await rig.sql(`${compress('ON')}; ${insertMany(100, 36)}; ${xa('x', insertMany(200, 5))};
      XA COMMIT 'x'; ${compress('OFF')}`)
    assert.equal((await rig.expectRows('t')).length, 201)
  },

  async 'online schema changes leave exact copies, and no topics of shadow tables'(rig) {
    await begin(rig)
    const { host, port, user } = rig.database
    await mustRun(await debianProgram('pt-online-schema-change', 'percona-toolkit'), [
      ...['--execute', '--no-version-check', '--recursion-method=none'],
      ...['--alter', 'ADD n int DEFAULT 7', `h=${host},P=${port},u=${user},D=${rig.name},t=t`],
    ])
    await rig.expectRows('t')
    // These are the steps of gh-ost.
    await rig.sql(`CREATE TABLE _t_ghc (hint varchar(64) PRIMARY KEY); INSERT INTO _t_ghc VALUES ('state');
      CREATE TABLE _t_gho LIKE t; ALTER TABLE _t_gho DROP note, ADD m int DEFAULT 8;
      INSERT INTO _t_gho (id, n) SELECT id, n FROM t; CREATE TABLE _t_del (id int); DROP TABLE _t_del;
      RENAME TABLE t TO _t_del, _t_gho TO t; DROP TABLE _t_ghc; INSERT INTO t (id) VALUES (1)`)
    await rig.expectRows('t')
    for (const shadow of ['_t_new', '_t_old', '_t_ghc', '_t_gho', '_t_del'])
      assert.deepEqual(await rig.events(shadow), [], shadow)
    assert.deepEqual([await rig.omissions('removal'), await rig.omissions('shadow')], [0, 0])
    await rig.sql('CREATE TABLE u LIKE t; RENAME TABLE t TO v, u TO t')
    await rig.fails(/\.t or a partition of it was removed or replaced/)
  },

  async 'an online schema change that rewrites a key stops the task'(rig) {
    await begin(rig)
    await rig.sql(`CREATE TABLE _t_new LIKE t; ALTER TABLE _t_new MODIFY id char(8);
      INSERT INTO _t_new SELECT * FROM t; RENAME TABLE t TO _t_old, _t_new TO t`)
    await rig.fails(/rewritten the key column id/)
  },

  async 'a table that only has the name of a shadow table can be captured'(rig) {
    await rig.sql('CREATE TABLE _brand_new (id int PRIMARY KEY); INSERT INTO _brand_new VALUES (1)')
    await rig.capture()
    await rig.warns(/omits \w+\._brand_new/)
    await rig.capture({ 'table.include.list': '.*_brand_new' })
    await rig.expect('_brand_new', ['r 1'])
  },
}

export const binlogSuites: readonly Suite[] = (['mariadb', 'mysql'] as const).map((kind) =>
  rigSuite(
    {
      name: `cdc-${kind}-binlog`,
      title: `Rollbacks, compression and online schema changes in the binlog of ${kind}`,
    },
    kind,
    checks,
    'DO 0',
    // With GTIDs, MySQL rejects a transaction that also writes to MyISAM.
    kind === 'mysql' ? { gtid_mode: 'OFF', enforce_gtid_consistency: 'OFF' } : {},
  ),
)
