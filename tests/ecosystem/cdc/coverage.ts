// Snapshots and the stream cover the same rows and columns, also when DDL or a new configuration
// changes them without events.
import assert from 'node:assert/strict'
import type { Suite } from '../../harness/suite.ts'
import { rigSuite } from './rig.ts'
import type { Checks } from './rig.ts'

const FILTERED = { 'publication.autocreate.mode': 'filtered' }
const SIGNALS = 'CREATE TABLE signals (id text PRIMARY KEY, type text, data text)'
const PARTS = `CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
  CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10); INSERT INTO parts VALUES (1)`

const signal = (type: string): string =>
  `INSERT INTO signals VALUES ('${type}', 'execute-snapshot',
    '{"type": "${type}", "data-collections": [".*"]}')`

const createTable = (name: string): string =>
  `CREATE TABLE ${name} (id int PRIMARY KEY, n int); INSERT INTO ${name} VALUES (1, 7)`

const commonChecks: Checks = {
  async 'a table or a column that joins the include lists gets a snapshot'(rig) {
    await rig.sql(['first', 'narrow', 'added'].map(createTable).join(';'))
    await rig.capture({ 'table.exclude.list': '.*added', 'column.exclude.list': '.*narrow.n' })
    await rig.expect('narrow', ['r 1'])
    await rig.capture()
    await rig.expect('added', ['r 1,7'])
    await rig.expect('narrow', ['r 1', 'r 1,7'])
    await rig.expect('first', ['r 1,7'])
  },

  async 'DDL that changes rows causes a snapshot, and other DDL does not'(rig) {
    await rig.sql(['filled', 'renamed', 'kept', 'swapped'].map(createTable).join(';'))
    await rig.capture({ 'table.exclude.list': '.*_new', 'row.removal.accept.list': '.*swapped' })
    await rig.atLeast('swapped', 1)
    await rig.behind(
      'ALTER TABLE kept ADD note varchar(9); ALTER TABLE kept ALTER id SET DEFAULT 3',
      'ALTER TABLE filled ADD m int DEFAULT 5; ALTER TABLE filled ALTER m DROP DEFAULT',
      'ALTER TABLE renamed RENAME COLUMN n TO m',
      `${createTable('swapped_new')}; UPDATE swapped_new SET n = 8`,
      'DROP TABLE swapped; ALTER TABLE swapped_new RENAME TO swapped',
    )
    await rig.expect('filled', ['r 1,7', 'r 1,7,5'])
    assert.deepEqual((await rig.atLeast('renamed', 2))[1]?.after, { id: 1, m: 7 })
    await rig.expect('swapped', ['r 1,7', 'r 1,8'])
    await rig.warns(/swapped.* no delete events/)
    await rig.sql('ALTER TABLE filled ADD twice int GENERATED ALWAYS AS (n * 2) STORED')
    await rig.expect('filled', ['r 1,7', 'r 1,7,5', 'r 1,7,5,14'])
    await rig.expect('kept', ['r 1,7'])
  },

  async 'so does DDL of a table that the task has not seen before'(rig) {
    await rig.sql(createTable('first'))
    await rig.capture()
    await rig.atLeast('first', 1)
    await rig.behind(
      ['renamed', 'kept'].map(createTable).join(';'),
      'ALTER TABLE renamed RENAME COLUMN n TO m',
      `${createTable('filled')}; ALTER TABLE filled ADD m int DEFAULT 5`,
    )
    assert.deepEqual((await rig.atLeast('renamed', 2))[1]?.after, { id: 1, m: 7 })
    await rig.expect('filled', ['c 1,7', 'r 1,7,5'])
    await rig.expect('kept', ['c 1,7'])
  },

  async 'a dropped table only stops the task when its name is used again'(rig) {
    await rig.sql(['a', 'b', 'other'].map(createTable).join(';'))
    await rig.capture()
    await rig.atLeast('other', 1)
    // The snapshot shows that the task has looked at the catalog.
    await rig.sql('DROP TABLE a, b; ALTER TABLE other ADD m int DEFAULT 5')
    await rig.atLeast('other', 2)
    await rig.behind(createTable('a'), createTable('b'), 'DELETE FROM other')
    await rig.fails(/\.a .*replaced.*verify check\d+ SINK --repair/)
    await rig.behind()
    await rig.fails(/\.a .*replaced/)
    await rig.acceptGap()
    await rig.warns(/Copies may be wrong/)
    await rig.sql('INSERT INTO b VALUES (2, 8)')
    await rig.expect('b', ['r 1,7', 'c 1,7', 'c 2,8'])
    await rig.connect.until(
      async () => !(await rig.connect.offsets(rig.name))[0]?.offset?.['removals'],
    )
    await rig.sql(`DROP TABLE b; ${createTable('b')}`)
    await rig.fails(/add check\d+.b to row.removal.accept.list/)
    await rig.capture({ 'row.removal.accept.list': '.*b' })
    await rig.warns(/\.b get no delete events/)
  },

  async 'a blocking snapshot whose filter fails on a row does not stop the capture'(rig) {
    await rig.sql(`${createTable('bad')}; ${createTable('good')};
      CREATE TABLE signals (id varchar(64) PRIMARY KEY, type varchar(32), data text)`)
    await rig.capture({ 'signal.data.collection': `${rig.name}.signals` })
    await rig.expect('good', ['r 1,7'])
    const filter = 'id = (SELECT n UNION ALL SELECT n)'
    const data = JSON.stringify({
      type: 'blocking',
      'data-collections': ['.*bad', '.*good'],
      'additional-conditions': [{ 'data-collection': '.*bad', filter }],
    })
    await rig.sql(`INSERT INTO signals VALUES ('1', 'execute-snapshot', '${data}')`)
    await rig.warns(/snapshot of .*bad was abandoned/)
    await rig.expect('good', ['r 1,7', 'r 1,7'])
    await rig.sql('INSERT INTO bad VALUES (2, 8)')
    await rig.expect('bad', ['r 1,7', 'c 2,8'])
  },

  async 'a large table and one without a key get a warning in place of a snapshot'(rig) {
    await rig.sql(
      `${createTable('large')}, (2, 7); CREATE TABLE heap (n int); INSERT INTO heap VALUES (1)`,
    )
    await rig.capture({ 'snapshot.automatic.max.rows': 1 })
    await rig.atLeast('large', 2)
    await rig.sql('ALTER TABLE large ADD m int DEFAULT 5; ALTER TABLE heap ADD m int DEFAULT 5')
    await rig.warns(/m of check\d+.large.*raise snapshot.automatic.max.rows/)
    await rig.warns(/m of check\d+.heap.*Without a key/)
    assert.equal(await rig.omissions('snapshot'), 2)
    await rig.capture({ 'snapshot.automatic.max.rows': 2 })
    await rig.expect('large', ['r 1,7', 'r 2,7', 'r 1,7,5', 'r 2,7,5'])
    await rig.expect('heap', ['r 1'])
  },
}

const binlogChecks: Checks = {
  ...commonChecks,

  async 'a narrower type, a dropped partition and a new cascade are noticed'(rig) {
    await rig.sql(`CREATE TABLE prices (id int PRIMARY KEY, price decimal(5, 2));
      INSERT INTO prices VALUES (1, 1.26); ${createTable('spread')};
      ALTER TABLE spread PARTITION BY RANGE (id)
        (PARTITION low VALUES LESS THAN (5), PARTITION high VALUES LESS THAN (9))`)
    await rig.capture({ 'decimal.handling.mode': 'string' })
    await rig.atLeast('spread', 1)
    await rig.sql(`ALTER TABLE prices MODIFY price decimal(5, 1);
      ALTER TABLE spread TRUNCATE PARTITION low`)
    await rig.fails(/spread or a partition of it was removed.*--repair/)
    await rig.acceptGap()
    await rig.expect('prices', ['r 1,1.26', 'r 1,1.3'])
    if (rig.database.kind === 'mysql') return
    await rig.sql(`CREATE TABLE offers (id int PRIMARY KEY,
      FOREIGN KEY (id) REFERENCES prices (id) ON DELETE CASCADE)`)
    await rig.warns(/foreign keys of check\d+.offers/)
    assert.equal(await rig.omissions('cascade'), 1)
  },
}

const checks: Checks = {
  ...commonChecks,

  async 'a publication that changes while the task is stopped causes snapshots'(rig) {
    await rig.sql(`${['kept', 'paused', 'narrow', 'added'].map(createTable).join(';')};
      CREATE PUBLICATION ${rig.name} FOR TABLE kept, paused, narrow (id)`)
    await rig.capture()
    await rig.atLeast('paused', 1)
    const alter = `ALTER PUBLICATION ${rig.name}`
    await rig.behind(
      `${alter} DROP TABLE paused`,
      'UPDATE paused SET n = 8',
      `${alter} SET TABLE kept, paused, narrow, added`,
      `${alter} SET (publish = 'insert, update, delete')`,
    )
    await rig.expect('paused', ['r 1,7', 'r 1,8'])
    await rig.expect('narrow', ['r 1', 'r 1,7'])
    await rig.expect('added', ['r 1,7'])
    await rig.expect('kept', ['r 1,7'])
    await rig.warns(/paused.* no delete events/)
    await rig.warns(/The options of the publication check\d+ have changed/)
  },

  async 'a rewrite with other values and a renamed label cause snapshots'(rig) {
    await rig.sql(`${['kept', 'scaled'].map(createTable).join(';')}; CREATE TYPE mood AS ENUM ('ok');
      ALTER TABLE kept ADD old int; CREATE TYPE size AS ENUM ('s'); ALTER TABLE kept ADD size size;
      CREATE TABLE moods (id int PRIMARY KEY, mood mood); INSERT INTO moods VALUES (1, 'ok')`)
    await rig.capture()
    await rig.atLeast('scaled', 1)
    await rig.behind(
      "CLUSTER kept USING kept_pkey; ALTER TYPE size ADD VALUE 'm'",
      'ALTER TABLE scaled ALTER n TYPE int USING n * 100',
      "ALTER TYPE mood RENAME VALUE 'ok' TO 'fine'",
    )
    await rig.expect('scaled', ['r 1,7', 'r 1,700'])
    await rig.expect('moods', ['r 1,ok', 'r 1,fine'])
    await rig.expect('kept', ['r 1,7,null,null'])
  },

  async 'a partition that is created in place needs no snapshot, but an attached one does'(rig) {
    await rig.sql(PARTS)
    await rig.capture({ 'table.include.list': '.*parts' })
    await rig.atLeast('parts', 1)
    await rig.behind(
      'CREATE TABLE mid PARTITION OF parts FOR VALUES FROM (10) TO (20); INSERT INTO parts VALUES (11)',
      `CREATE TABLE high (id int PRIMARY KEY); INSERT INTO high VALUES (21);
        ALTER TABLE parts ATTACH PARTITION high FOR VALUES FROM (20) TO (30)`,
    )
    await rig.expect('parts', ['r 1', 'c 11', 'r 21'])
  },

  async 'row-level security that can hide rows fails the snapshot'(rig) {
    await rig.sql(`CREATE TABLE secrets (id int PRIMARY KEY); INSERT INTO secrets VALUES (1), (2);
      ALTER TABLE secrets ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON secrets USING (id = 1);
      CREATE USER watcher REPLICATION; GRANT USAGE ON SCHEMA ${rig.name} TO watcher;
      GRANT SELECT ON secrets TO watcher; CREATE PUBLICATION ${rig.name} FOR TABLE secrets`)
    const start = () => rig.capture({ 'database.user': 'watcher' })
    await rig.fails(/Row-level security .*secrets.*ALTER ROLE "watcher" BYPASSRLS/, start())
    await rig.sql(`CREATE POLICY capture ON secrets FOR SELECT TO watcher USING (true);
      CREATE POLICY narrow ON secrets AS RESTRICTIVE USING (id = 1)`)
    await rig.fails(/Row-level security/, start())
    await rig.sql('DROP POLICY narrow ON secrets')
    await start()
    await rig.expect('secrets', ['r 1', 'r 2'])
  },

  async 'the row filter and the column list of the publication apply to all snapshots'(rig) {
    await rig.sql(`${SIGNALS}; CREATE TABLE absent (id int PRIMARY KEY); INSERT INTO absent VALUES (1);
      CREATE TABLE people (id int PRIMARY KEY, pin int, name text,
        twice int GENERATED ALWAYS AS (pin * 2) STORED);
      INSERT INTO people VALUES (1, 11, 'a'), (2, 22, 'b');
      CREATE PUBLICATION ${rig.name} FOR TABLE signals, people (id, name) WHERE (id > 1)`)
    await rig.capture({ 'signal.data.collection': `${rig.name}.signals` })
    await rig.atLeast('people', 1)
    await rig.sql(`UPDATE people SET name = 'c'; ${signal('incremental')}`)
    await rig.atLeast('people', 3)
    await rig.sql(signal('blocking'))
    await rig.expect('people', ['r 2,b', 'u 2,c', 'r 2,c', 'r 2,c'])
    await rig.warns(/has no changes of check\d+.absent/)
    await rig.expect('absent', [])

    await rig.sql(`ALTER PUBLICATION ${rig.name} SET TABLE signals, absent, people (id, name)`)
    await rig.expect('absent', ['r 1'])
    await rig.expectIds('people', [1, 2])
    await rig.warns(/The row filter of check\d+.people has changed/)
  },

  async 'a row that enters the row filter has all its values'(rig) {
    await rig.sql(`CREATE TABLE docs (id int PRIMARY KEY, body text);
      ALTER TABLE docs ALTER body SET STORAGE EXTERNAL;
      INSERT INTO docs VALUES (1, repeat('x', 3000)), (2, '');
      CREATE PUBLICATION ${rig.name} FOR TABLE docs WHERE (id > 1)`)
    await rig.capture()
    await rig.atLeast('docs', 1)
    await rig.sql('UPDATE docs SET id = 3 WHERE id = 1')
    await rig.expect('docs', ['r 2,', `c 3,${'x'.repeat(3000)}`])
  },

  async 'partitions and heirs have their rows once, under their own names'(rig) {
    await rig.sql(`${PARTS}; CREATE TABLE parent (id int PRIMARY KEY);
      CREATE TABLE heir (PRIMARY KEY (id)) INHERITS (parent); CREATE TABLE other () INHERITS (parent);
      INSERT INTO parent VALUES (1); INSERT INTO heir VALUES (2); INSERT INTO other VALUES (3)`)
    await rig.capture({ ...FILTERED, 'table.exclude.list': '.*other' })
    await rig.atLeast('low', 1)
    await rig.sql('INSERT INTO parts VALUES (2); DELETE FROM parent')
    await rig.expect('low', ['r 1', 'c 2'])
    await rig.expect('parent', ['r 1', 'd 1'])
    await rig.expect('heir', ['r 2', 'd 2'])
    await rig.expect('parts', [])
    await rig.warns(/The rows of check\d+.other have no events/)
  },

  async 'a partitioned table alone has the rows of its partitions, also of attached ones'(rig) {
    await rig.sql(`${PARTS}; CREATE TABLE high (id int PRIMARY KEY); INSERT INTO high VALUES (11)`)
    await rig.capture({ 'table.include.list': '.*parts' })
    await rig.atLeast('parts', 1)
    await rig.sql(`INSERT INTO parts VALUES (2);
      ALTER TABLE parts ATTACH PARTITION high FOR VALUES FROM (10) TO (20)`)
    await rig.expect('parts', ['r 1', 'c 2', 'r 11'])
    await rig.sql('DROP TABLE low')
    await rig.fails(/The partition check\d+.low has left check\d+.parts/)
  },

  async 'a partition that a mask of its table would miss has no event'(rig) {
    await rig.sql(`${PARTS}; ALTER TABLE parts ADD card text; UPDATE parts SET card = 'a'`)
    const masking = (tables: string) =>
      rig.capture({ 'column.mask.with.1.chars': `.*(${tables}).card` })
    await rig.fails(/parts.card does not apply to check\d+.low.card/, masking('parts'))
    await masking('parts|low')
    await rig.expect('low', ['r 1,*'])
    await rig.sql(`CREATE TABLE mid PARTITION OF parts FOR VALUES FROM (10) TO (20);
      INSERT INTO parts VALUES (11, 'b')`)
    await rig.fails(/parts.card does not apply to check\d+.mid.card/)
    await masking('parts|low|mid')
    await rig.expect('mid', ['c 11,*'])
  },

  async 'a mask of a partitioned table is enough if events name that table'(rig) {
    await rig.sql(`${PARTS}; ALTER TABLE parts ADD card text`)
    await rig.capture({
      'column.mask.with.1.chars': '.*parts.card',
      'publish.via.partition.root': true,
    })
    await rig.atLeast('parts', 1)
    await rig.sql(`INSERT INTO parts VALUES (2, 'b')`)
    await rig.expect('parts', ['r 1,*', 'c 2,*'])
  },

  async 'a delete has no wrong key if only the partitioned table has a full identity'(rig) {
    await rig.sql(`${PARTS}; ALTER TABLE parts ADD code int NOT NULL DEFAULT 7;
      ALTER TABLE parts REPLICA IDENTITY FULL`)
    await rig.capture({ 'table.include.list': '.*parts', 'message.key.columns': '.*parts:code' })
    await rig.atLeast('parts', 1)
    await rig.sql('DELETE FROM parts')
    await rig.fails(/replica identity of check\d+.parts lacks a key column/)
    await rig.expect('parts', ['r 1,7'])
  },

  async 'the identity that is set for a partitioned table reaches its partitions'(rig) {
    await rig.sql(`${PARTS}; ALTER TABLE parts ADD code int NOT NULL DEFAULT 7;
      ALTER TABLE parts REPLICA IDENTITY FULL`)
    const root = { 'table.include.list': '.*parts' }
    await rig.capture(root)
    await rig.atLeast('parts', 1)
    await rig.warns(/REPLICA IDENTITY FULL of check\d+.parts .* partition check\d+.low/)
    await rig.capture({ ...root, 'replica.identity.autoset.values': '.*parts:FULL' })
    await rig.sql('CREATE TABLE mid PARTITION OF parts FOR VALUES FROM (10) TO (20)')
    const full = `SELECT 1 FROM pg_class WHERE oid IN ('low'::regclass, 'mid'::regclass)
      AND relreplident = 'f'`
    await rig.connect.until(async () => (await rig.sql(full)).length === 2)
    await rig.sql('INSERT INTO parts VALUES (11, 8); UPDATE parts SET code = 9')
    const updates = (await rig.atLeast('parts', 4)).slice(2)
    assert.deepEqual(
      updates.map(({ before }) => before?.['code']),
      [7, 8],
    )
    await rig.hasNoWarning()
  },

  async 'an index is set as the identity of a table that has another'(rig) {
    await rig.sql(`CREATE TABLE users (id int NOT NULL UNIQUE, mail int NOT NULL UNIQUE);
      ALTER TABLE users REPLICA IDENTITY USING INDEX users_id_key`)
    await rig.capture({ 'replica.identity.autoset.values': '.*users:INDEX users_mail_key' })
    const chosen = `SELECT indisreplident FROM pg_index WHERE indexrelid = 'users_mail_key'::regclass
      AND indisreplident`
    await rig.connect.until(async () => (await rig.sql(chosen)).length === 1)
  },

  async 'a publication that reports a captured table under other names is an error'(rig) {
    await rig.sql(`${PARTS}; CREATE PUBLICATION ${rig.name} FOR TABLE parts`)
    const only = (table: string) => rig.capture({ 'table.include.list': `.*${table}` })
    await rig.fails(/parts as those of its partitions.*partition_root = true/, only('parts'))
    await rig.sql(`ALTER PUBLICATION ${rig.name} SET (publish_via_partition_root = true)`)
    await rig.fails(/low as those of check\d+.parts.*partition_root = false/, only('low'))
  },

  async 'a filtered publication gets later tables with their first rows'(rig) {
    const create = (table: string): string =>
      `CREATE TABLE ${table} (id int PRIMARY KEY); INSERT INTO ${table} VALUES (1)`
    await rig.sql(create('first'))
    await rig.capture(FILTERED)
    await rig.atLeast('first', 1)
    await rig.sql(`${create('later')}; ${PARTS}; CREATE TABLE keyless (id int)`)
    await rig.expect('later', ['r 1'])
    await rig.expect('low', ['r 1'])
    await rig.behind(create('meanwhile'), 'INSERT INTO later VALUES (2)')
    await rig.expect('meanwhile', ['r 1'])
    await rig.sql('INSERT INTO meanwhile VALUES (2)')
    for (const table of ['later', 'meanwhile']) await rig.expect(table, ['r 1', 'c 2'])
    await rig.expect('first', ['r 1'])
    // In the publication, the table would reject this.
    await rig.sql('DELETE FROM keyless')
    await rig.warns(/has no changes of check\d+.keyless.*primary key/)
  },

  async 'a later table in a publication of all tables needs no snapshot'(rig) {
    await rig.sql('CREATE TABLE first (id int PRIMARY KEY); INSERT INTO first VALUES (1)')
    await rig.capture({ 'table.exclude.list': '.*hidden' })
    await rig.sql('CREATE TABLE hidden (id int PRIMARY KEY); INSERT INTO hidden VALUES (1)')
    await rig.atLeast('first', 1)
    await rig.behind('CREATE TABLE later (id int PRIMARY KEY)', 'INSERT INTO later VALUES (1)')
    await rig.atLeast('later', 1)
    await rig.sql(`CREATE TABLE last (id int PRIMARY KEY); INSERT INTO last VALUES (1);
      ALTER TABLE hidden RENAME TO shown; TRUNCATE first`)
    await rig.expect('shown', ['r 1'])
    for (const table of ['later', 'last']) await rig.expect(table, ['c 1'])
    await rig.warns(/first was truncated without an event/)
    await rig.behind()
    await rig.warns(/first was truncated without an event/)
    assert.equal(await rig.omissions('truncate'), 1)
  },

  async 'a publication that is dropped under a running task is a gap'(rig) {
    await rig.sql('CREATE TABLE logs (id int PRIMARY KEY); INSERT INTO logs VALUES (1)')
    await rig.capture()
    await rig.atLeast('logs', 1)
    await rig.sql(`DROP PUBLICATION ${rig.name}; INSERT INTO logs VALUES (2)`)
    await rig.fails(/Changes are missing: the publication check\d+ (does not exist|was dropped)/)
    await rig.sql(`CREATE PUBLICATION ${rig.name} FOR TABLE logs`)
    const start = rig.capture({ 'max.batch.size': 9 })
    await rig.fails(/Changes are missing: the publication check\d+ was dropped/, start)
    await rig.capture({ 'snapshot.mode': 'when_needed' })
    await rig.expect('logs', ['r 1', 'r 1', 'r 2'])
  },

  async 'operations that the publication omits cause a warning'(rig) {
    await rig.sql(`CREATE TABLE logs (id int PRIMARY KEY);
      CREATE PUBLICATION ${rig.name} FOR TABLE logs WITH (publish = 'insert')`)
    await rig.capture()
    await rig.warns(/omits updates, deletes\./)
    assert.deepEqual(rig.connect.states(rig.name), ['RUNNING', 'RUNNING'])
  },
}

export const coverageSuites: readonly Suite[] = (
  ['postgresql', 'postgresql-18', 'mariadb', 'mysql'] as const
).map((server) =>
  rigSuite(
    {
      name: `cdc-${server}-coverage`,
      title: `Snapshots and the stream of ${server} cover the same rows and columns`,
    },
    server,
    server.startsWith('postgresql') ? checks : binlogChecks,
  ),
)
