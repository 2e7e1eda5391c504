import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Definitions } from './definitions.ts'
import { resolveKey } from './table-editor.ts'

/**
 * The table `t` after the statements: the name, kind, `!` for NOT NULL, character set and default
 * of each column, and the key.
 */
function after(statements: string, lowerCaseNames = false): string {
  const definitions = new Definitions(lowerCaseNames)
  for (const sql of ['CREATE TABLE t (a int PRIMARY KEY, b date)', ...statements.split(';')])
    definitions.apply(sql, 'db')
  const table = definitions.get({ namespace: 'db', name: 't' })
  const columns = table.columns.map((column) =>
    [column.name, column.kind + (column.optional ? '' : '!'), column.charset, column.constant]
      .filter(Boolean)
      .join(' '),
  )
  return `${columns.join(', ')} (${resolveKey(table).join()})`
}

test('a table removes rows if it takes the name of an earlier one, unless it is its shadow', () => {
  const removes = (sql: string): boolean => {
    const definitions = new Definitions(false)
    const statements = `CREATE TABLE t (a int); CREATE TABLE u LIKE t; ${sql}`.split('; ')
    const effects = statements.flatMap((statement) => definitions.apply(statement, 'db'))
    return effects.at(-1)?.removesRows === true
  }
  for (const sql of [
    'DROP TABLE t; CREATE TABLE t (a int)',
    'DROP DATABASE db; CREATE DATABASE db; CREATE TABLE t (a int)',
    'CREATE OR REPLACE TABLE t (a int)',
    'RENAME TABLE t TO old; RENAME TABLE u TO t',
    'ALTER TABLE t RENAME old; ALTER TABLE u RENAME t',
  ])
    assert.ok(removes(sql), sql)
  for (const sql of [
    'DROP TABLE IF EXISTS v; CREATE TABLE v (a int)',
    'RENAME TABLE u TO v',
    'CREATE TABLE _t_new LIKE t; DROP TABLE t; RENAME TABLE _t_new TO t',
  ])
    assert.ok(!removes(sql), sql)
})

test('ALTER TABLE names the columns whose existing values it changes', () => {
  const expected = {
    'ADD x int, ADD y int DEFAULT NULL, DROP price, ALTER n SET DEFAULT 1': '',
    "MODIFY n bigint, MODIFY price decimal(9, 2), MODIFY name text, MODIFY size enum('s', 'm')": '',
    'ADD x int DEFAULT (n), ADD y int NOT NULL, ADD z int AS (n + 1), ADD s SERIAL': 'x,y,z,s',
    'MODIFY price decimal(9, 1), MODIFY at time(1), MODIFY name char(9)': 'price,name,at',
    "MODIFY n int AS (1) STORED, RENAME COLUMN name TO title, MODIFY size enum('m')":
      'n,title,size',
  }
  for (const [clauses, columns] of Object.entries(expected)) {
    const definitions = new Definitions(false)
    definitions.apply(
      "CREATE TABLE t (n int, price decimal(5, 2), name varchar(9), at time(3), size enum('s'))",
      'db',
    )
    const [effect] = definitions.apply(`ALTER TABLE t ${clauses}`, 'db')
    assert.equal(effect?.alteredColumns?.join(), columns, clauses)
  }
})

test('without strict mode, a narrower column changes values too', () => {
  const altered = (clauses: string): string | undefined => {
    const definitions = new Definitions(false)
    definitions.apply('CREATE TABLE t (n int, name varchar(300), note text)', 'db')
    return definitions
      .apply(`ALTER TABLE t ${clauses}`, 'db', { isStrict: false })[0]
      ?.alteredColumns?.join()
  }
  for (const [clauses, columns] of Object.entries({
    'MODIFY n bigint, MODIFY name text, MODIFY note longtext': '',
    'MODIFY n smallint, MODIFY name tinytext, MODIFY note varchar(9)': 'n,name,note',
    'MODIFY n bigint unsigned, MODIFY name varchar(300) NOT NULL': 'n,name',
    'CONVERT TO CHARACTER SET latin1': 'name,note',
  }))
    assert.equal(altered(clauses), columns, clauses)
})

test('a statement has an effect on each table whose rows it moves', () => {
  for (const [sql, expected] of Object.entries({
    'ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u': 't-+ u-+',
    'ALTER TABLE t CONVERT PARTITION p TO TABLE v': 't- v+',
    'ALTER TABLE t CONVERT TABLE u TO PARTITION p VALUES LESS THAN (9)': 't+ u-',
    'ALTER IGNORE TABLE t ADD UNIQUE (a)': 't-',
    'ALTER TABLE t ADD UNIQUE (a)': 't',
    'DROP DATABASE db': 't- u-',
  })) {
    const definitions = new Definitions(false)
    for (const name of ['t', 'u']) definitions.apply(`CREATE TABLE ${name} (a int)`, 'db')
    const effects = definitions
      .apply(sql, 'db')
      .flatMap(({ table, removesRows, addsRows }) =>
        table ? `${table.name}${removesRows ? '-' : ''}${addsRows ? '+' : ''}` : [],
      )
    assert.equal(effects.join(' '), expected, sql)
  }
})

const cases = {
  'ALTER TABLE t DROP PRIMARY KEY, ADD c int PARTITION BY KEY (a)': 'a int!, b date, c int ()',
  'ALTER TABLE db.t ADD c int DEFAULT -1 FIRST, ADD COLUMN (d bit(4) DEFAULT 5)':
    'c int -1, a int!, b date, d bit 101 (a)',
  'ALTER TABLE t CHANGE a b bigint, RENAME COLUMN b TO a': 'b bigint!, a date (b)',
  'alter table `t` modify A int after b, algorithm=copy': 'b date, A int! (A)',
  'ALTER TABLE t DROP a, DROP IF EXISTS x, ADD COLUMN IF NOT EXISTS b int': 'b date ()',
  'ALTER TABLE t DROP PRIMARY KEY, ADD UNIQUE (b), ADD CONSTRAINT u UNIQUE (a)':
    'a int!, b date (a)',
  'DROP INDEX `PRIMARY` ON t; CREATE UNIQUE INDEX u ON t (a); ALTER TABLE t RENAME KEY u TO v; DROP INDEX v ON t':
    'a int!, b date ()',
  "ALTER TABLE t ADD `key` char DEFAULT 'it''s\\'' COMMENT 'NOT NULL, x', CHARSET=latin1":
    "a int!, b date, key text latin1 it's' (a)",
  'ALTER TABLE t MODIFY b text COLLATE ucs2_bin; ALTER TABLE t CONVERT TO CHARACTER SET gbk':
    'a int!, b text gbk (a)',
  'ALTER TABLE t ADD c int REFERENCES first (a) ON DELETE SET DEFAULT /* NOT NULL */':
    'a int!, b date, c int (a)',
  '/* tool */ SET STATEMENT x=1 FOR ALTER ONLINE TABLE "t" WAIT 1 /*!50100 DROP b */ -- , DROP a':
    'a int! (a)',
  'CREATE TABLE n LIKE t; ALTER TABLE n DROP b; RENAME TABLE t TO old, n TO t; DROP TABLE old':
    'a int! (a)',
  'DROP DATABASE db; CREATE DATABASE db DEFAULT CHARSET latin2; CREATE TABLE t (1é text)':
    '1é text latin2 ()',
  'ALTER TABLE t ADD c int FIRST, ADD d int DEFAULT 0x1F, MODIFY c date NOT NULL':
    'a int!, b date, d int 31, c date! (a)',
  'ALTER TABLE t ADD PRIMARY KEY IF NOT EXISTS (b); ALTER TABLE t DROP a': 'b date ()',
  'ALTER TABLE t DROP PRIMARY KEY, ADD UNIQUE u (b); ALTER TABLE t ADD UNIQUE IF NOT EXISTS u (a); CREATE UNIQUE INDEX IF NOT EXISTS u ON t (a)':
    'a int!, b date ()',
  'CREATE OR REPLACE TABLE t (a int NOT NULL, b date, UNIQUE (a, b), UNIQUE (a)); DROP INDEX a ON t':
    'a int!, b date (a)',
  'ALTER TABLE t DROP PRIMARY KEY, ADD UNIQUE (a, b); ALTER TABLE t MODIFY a int NOT NULL UNIQUE; DROP INDEX a_2 ON t':
    'a int!, b date ()',
  'ALTER TABLE t DROP PRIMARY KEY, ADD PRIMARY KEY IF NOT EXISTS (b)': 'a int!, b date ()',
  'CREATE TABLE IF NOT EXISTS t (x int); DROP TEMPORARY TABLE t; ALTER TABLE other DROP x; GRANT ALL ON t TO u':
    'a int!, b date (a)',
}

for (const [statements, expected] of Object.entries(cases))
  test(statements, () => assert.equal(after(statements), expected))

test('names follow lower_case_table_names', () => {
  assert.equal(after('ALTER TABLE DB.T DROP b', true), 'a int! (a)')
  assert.equal(after('ALTER TABLE DB.T DROP b'), 'a int!, b date (a)')
})

test('a table is unknown after a statement that does not fit it', () => {
  assert.throws(
    () => after('ALTER TABLE t DROP x; ALTER TABLE t DROP b'),
    /db.t are unknown: .*no column x/,
  )
  assert.throws(() => after('ALTER TABLE t RENAME TO u'), /no CREATE TABLE/)
})

test('rare spellings give the columns that the server creates', () => {
  const definitions = new Definitions(false)
  definitions.apply(
    "CREATE TABLE t (a int SERIAL DEFAULT VALUE, b varcharacter(4) NOT NULL NULL DEFAULT 'x' 'y', c enum(0x61, x'62', 'x63') NOT NULL REFERENCES u (c) ON DELETE SET NULL)",
    'db',
  )
  definitions.apply('ALTER TABLE t CONVERT TO CHARACTER SET latin1, COLLATE ascii_bin', 'db')
  const table = definitions.get({ namespace: 'db', name: 't' })
  assert.deepEqual([resolveKey(table), table.charset], [['a'], 'ascii'])
  assert.partialDeepStrictEqual(table.columns, [
    { kind: 'text', charset: 'latin1', optional: true, constant: 'xy' },
    { labels: ['a', 'b', 'x63'], optional: false },
  ])
})
