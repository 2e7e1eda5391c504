import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SqlError } from '../sql-error.ts'
import { printType } from '../types/sql-type.ts'
import { parseExpression, parseStatement, parseType } from './parse.ts'
import { splitStatements } from './split.ts'
import type { ParseOptions } from './parse.ts'
import { printExpression } from './print.ts'

function plain(node: unknown): unknown {
  return JSON.parse(JSON.stringify(node, (key, value) => (key === 'at' ? undefined : value)))
}

function body(text: string, options?: ParseOptions): unknown {
  const { text: _, ...rest } = parseStatement({ text }, options)
  return plain(rest)
}

function query(text: string) {
  const statement = parseStatement({ text })
  assert.equal(statement.kind, 'query')
  return statement.query
}

function failure(text: string, options?: ParseOptions): string {
  try {
    for (const piece of splitStatements(text)) parseStatement(piece, options)
  } catch (error) {
    assert.ok(error instanceof SqlError, String(error))
    assert.ok(error.at && error.suggestion, error.message)
    return error.message
  }
  return assert.fail(`It parses: ${text}`)
}

test('a script is split at semicolons outside quotes and comments', () => {
  const script = "-- a;\nSHOW `a;`; ;/* ; */ SET ';'='it''s';\n  LIST TYPES -- end"
  assert.deepEqual(splitStatements(script), [
    { text: 'SHOW `a;`;', at: { line: 2, column: 1 } },
    { text: "SET ';'='it''s';", at: { line: 2, column: 21 } },
    { text: 'LIST TYPES', at: { line: 3, column: 3 } },
  ])
})

test('expressions have the precedence of SQL, and print so that they parse again', () => {
  const cases = [
    ['a - b - c * d % 2', '(A - B) - ((C * D) % 2)'],
    ['a or not b = 1 and c', 'A OR ((NOT (B = 1)) AND C)'],
    ["a || b + 1 || 'x' != c", "CONCAT(CONCAT(A, B + 1), 'x') <> C"],
    ['a -1 - -2 - -(3) - - b', '(((A - 1) - -2) - (-(3))) - (-B)'],
    ['a not between 1 and 2 and b', '(NOT (A BETWEEN 1 AND 2)) AND B'],
    ["a not like 'x!%' escape '!'", "NOT (A LIKE 'x!%' ESCAPE '!')"],
    ['a is not null or a not in (1, 2)', '(NOT (A IS NULL)) OR (NOT (A IN (1, 2)))'],
    ['a is not distinct from b', 'A IS NOT DISTINCT FROM B'],
    ['-o.items[1]->`price`', '-O.ITEMS[1]->`price`'],
    ['case a when 1 then null else true end', 'CASE A WHEN 1 THEN NULL ELSE TRUE END'],
    ["map('k' := array[], 'l' := struct(a := 1))", "MAP('k' := ARRAY[], 'l' := STRUCT(A := 1))"],
    ['cast(a as int array)', 'CAST(A AS ARRAY<INTEGER>)'],
    ['count(*) + .5 + 1. + 2e3', '((COUNT(*) + 0.5) + 1.) + 2E3'],
    ['reduce(a, 0, (s, x) => s + x)', 'REDUCE(A, 0, (S, X) => S + X)'],
    ['dateadd(day, 1, day)', 'DATEADD(DAYS, 1, DAY)'],
    ['map + size + "select" + 1st + `a``b`', '(((MAP + SIZE) + `select`) + `1ST`) + `a``b`'],
  ] as const
  for (const [written, printed] of cases) {
    assert.equal(printExpression(parseExpression(written)), printed)
    assert.deepEqual(plain(parseExpression(printed)), plain(parseExpression(written)))
  }
})

test('a number has the narrowest type', () => {
  const cases = {
    '-2147483648': 'INTEGER',
    '2147483648': 'BIGINT',
    '-9223372036854775808': 'BIGINT',
    '1.0': 'DECIMAL',
    '1E0': 'DOUBLE',
  }
  for (const [text, type] of Object.entries(cases)) {
    assert.deepEqual(plain(parseExpression(text)), { kind: 'literal', type, text })
  }
})

test('a parameter hides a column only inside its lambda', () => {
  const x = (kind: string) => ({ kind, name: 'X' })
  assert.deepEqual(plain(parseExpression('f(x, x => x, x)')), {
    kind: 'call',
    name: 'F',
    arguments: [
      x('column'),
      { kind: 'lambda', parameters: ['X'], body: x('parameter') },
      x('column'),
    ],
  })
})

test('types', () => {
  const types = new Map([['MONEY', parseType('decimal(9, 2)')]])
  assert.equal(
    printType(parseType('map<varchar(20), array<struct<a money, `b` struct<>>>>', { types })),
    'MAP<STRING, ARRAY<STRUCT<`A` DECIMAL(9, 2), `b` STRUCT<>>>>',
  )
})

test('a query with all clauses', () => {
  const column = (name: string) => ({ kind: 'column', name })
  const text = `SELECT *, o.*, s->*, a b FROM orders o
    LEFT OUTER JOIN (SELECT * FROM p) AS q WITHIN (1 SECOND, 2 MINUTES) GRACE PERIOD 1 DAY ON c
    WINDOW HOPPING (SIZE 1 HOUR, ADVANCE BY 5 MILLISECONDS, GRACE PERIOD 0 DAYS, RETENTION 2 DAYS)
    WHERE d GROUP BY (e, f) PARTITION BY (g) HAVING h ORDER BY i DESC, j EMIT FINAL LIMIT 3`
  assert.deepEqual(plain(query(text)), {
    select: [
      { kind: 'all' },
      { kind: 'all', source: 'O' },
      { kind: 'fields', struct: column('S') },
      { kind: 'expression', expression: column('A'), alias: 'B' },
    ],
    from: { kind: 'source', name: 'ORDERS', alias: 'O' },
    joins: [
      {
        type: 'LEFT',
        right: { kind: 'subquery', query: plain(query('SELECT * FROM p')), alias: 'Q' },
        within: { beforeMs: 1000, afterMs: 120_000, graceMs: 86_400_000 },
        on: column('C'),
      },
    ],
    window: {
      type: 'HOPPING',
      sizeMs: 3_600_000,
      advanceMs: 5,
      graceMs: 0,
      retentionMs: 172_800_000,
    },
    where: column('D'),
    groupBy: [column('E'), column('F')],
    partitionBy: [column('G')],
    having: column('H'),
    orderBy: [
      { expression: column('I'), isDescending: true },
      { expression: column('J'), isDescending: false },
    ],
    emit: 'FINAL',
    limit: 3,
  })
})

test('a word that starts a clause is an alias only where it cannot start one', () => {
  assert.equal(query('SELECT * FROM orders order WHERE order.id = 1').from.alias, 'ORDER')
  for (const clause of ['ORDER BY a', 'PARTITION BY a', 'EMIT CHANGES']) {
    assert.equal(query(`SELECT * FROM orders ${clause}`).from.alias, undefined)
  }
  assert.equal(query('SELECT * FROM s GROUP BY (a + b) * 2, f(c, d)').groupBy.length, 2)
})

test('statements', () => {
  const one = { kind: 'literal', type: 'INTEGER', text: '1' }
  const cases = {
    'DROP TABLE IF EXISTS t DELETE TOPIC': {
      kind: 'drop-source',
      sourceKind: 'TABLE',
      ifExists: true,
      name: 'T',
      deletesTopic: true,
    },
    'CREATE SINK CONNECTOR IF NOT EXISTS `c` WITH ("a.b" = 1, \'c\' = 1, d = 1)': {
      kind: 'create-connector',
      type: 'SINK',
      name: 'c',
      ifNotExists: true,
      properties: ['a.b', 'c', 'D'].map((name) => ({ name, value: one })),
    },
    'INSERT INTO s (a) VALUES (1)': {
      kind: 'insert-values',
      name: 'S',
      columns: ['A'],
      values: [one],
    },
    'ASSERT NULL VALUES t KEY (1)': {
      kind: 'assert-tombstone',
      name: 'T',
      columns: [],
      values: [one],
    },
    'ASSERT NOT EXISTS SCHEMA SUBJECT s ID 4 TIMEOUT 2 SECONDS': {
      kind: 'assert-schema',
      exists: false,
      subject: 's',
      id: 4,
      timeoutMs: 2000,
    },
    'PRINT myTopic FROM BEGINNING INTERVAL 2 LIMIT 5': {
      kind: 'print',
      topic: 'myTopic',
      fromBeginning: true,
      interval: 2,
      limit: 5,
    },
    'LIST ALL TOPICS EXTENDED': { kind: 'show', what: 'ALL TOPICS', isExtended: true },
    'SHOW CONNECTOR PLUGINS': { kind: 'show', what: 'CONNECTOR PLUGINS', isExtended: false },
    'DESCRIBE function EXTENDED': { kind: 'describe-source', name: 'FUNCTION', isExtended: true },
    'DESCRIBE FUNCTION abs': { kind: 'describe-function', name: 'ABS' },
    'DESCRIBE TABLES': { kind: 'describe-sources', sourceKind: 'TABLE', isExtended: false },
    'EXPLAIN csas_s_0;': { kind: 'explain-query', id: 'CSAS_S_0' },
    'EXPLAIN PAUSE ALL;': {
      kind: 'explain',
      statement: { kind: 'control-query', action: 'PAUSE', text: 'PAUSE ALL;' },
    },
    "DEFINE Env = 'x'": { kind: 'define', name: 'Env', value: 'x' },
    "UNSET 'a'": { kind: 'set', name: 'a' },
  }
  for (const [text, expected] of Object.entries(cases)) assert.deepEqual(body(text), expected)
})

test('a variable becomes one name, one literal, or a part of one', () => {
  const variables = new Map(Object.entries({ s: 'orders', n: '-1', q: "it's", bad: '1 OR TRUE' }))
  const text = "INSERT INTO ${S} VALUES (${n}, '${q} $${q} ${other}');"
  const replaced = "INSERT INTO orders VALUES (-1, 'it''s ${q} ${other}');"
  assert.equal(parseStatement({ text }, { variables }).text, replaced)
  assert.deepEqual(body(text, { variables }), body(replaced))
  assert.match(
    failure('SELECT ${bad} FROM s', { variables }),
    /1:8: .* neither a name nor a literal/,
  )
  assert.match(failure('SELECT ${nope} FROM s', { variables }), /nope is not defined/)
  assert.match(failure('SELECT ${s} FROM ${s} )', { variables }), /^line 1:23/)
})

test('errors have the position in the script, and say what to do', () => {
  const cases = {
    'SHOW TYPES;\n  SELCT 1': "line 2:3: Unexpected 'SELCT'. Did you mean SELECT?",
    'SELECT a FORM s': "line 1:10: Unexpected 'FORM'. Did you mean FROM?",
    'SELECT a FROM s WHER a > 1': "line 1:17: Unexpected 'WHER'. Did you mean WHERE?",
    'SELECT a FROM s EMIT CHANGE': /Did you mean CHANGES/,
    'SELECT a FROM s GRUOP BY a': /Did you mean GROUP/,
    'CREATE STREAM s (a INT b INT)': /1:24: .* comma missing/,
    'SELECT a, FROM s': /Remove the comma/,
    'CREATE STREAM s (a INT,)': /Remove the comma/,
    'SELECT a FROM s\nSELECT b FROM s': /2:1: .* semicolon missing/,
    'SELECT a FROM s\nDROP STREAM s': /2:1: .* semicolon missing/,
    'CREATE STREAM s (from INT)': /write `FROM`/,
    'CREATE STREAM s (a INT, from INT)': /write `FROM`/,
    'SELECT a, end FROM s': /write `END`/,
    'CREATE STREAM s WITH (format="JSON")': /for names. A string needs single quotes/,
    "SELECT * FROM 's'": /A name needs back quotes/,
    'PRINT my-topic': /'-' needs single quotes/,
    'SELECT * FROM my-stream': /'-' needs back quotes/,
    'SELECT a FROM s GROUP BY a WHERE b': /1:28: .* in this order/,
    'SELECT a FROM s WHERE a == 1': /single =/,
    'SELECT DISTINCT a FROM s': /There is no DISTINCT/,
    'SELECT a FROM s WHERE a IN (SELECT b FROM t)': /only stand in FROM/,
    'SELECT f(a FROM s': /'\)' missing/,
    'CREATE STREAM s SELECT * FROM t': /Write AS/,
    'CREATE STREAM s (a INT) AS SELECT * FROM t': /leave out/,
    'SELECT a FROM s WHERE': 'line 1:22: The statement is incomplete. Add an expression.',
    'SELECT a FROM s WHERE ;': "line 1:23: Unexpected ';'. Expected an expression.",
    'CREATE STREAM s (a FLOAT)': /no type FLOAT. Did you mean DOUBLE/,
    'CREATE STREAM s (a DECIMAL(2, 3))': /not a valid type/,
    'CREATE STREAM s (a INT, A INT)': /1:25: The column A appears twice/,
    'CREATE STREAM `a.b` (a INT)': /cannot have the name/,
    "SELECT 'a FROM s": /1:8: This string is not closed/,
    'SELECT a /* FROM s': /comment is not closed/,
    'SELECT 9223372036854775808 FROM s': /too large for a BIGINT/,
    'SELECT a FROM s LIMIT 1.5': /whole number/,
    "SET 'password' 'secret'": "line 1:16: Unexpected string. Expected '='.",
  }
  for (const [text, expected] of Object.entries(cases)) {
    if (typeof expected === 'string') assert.equal(failure(text), expected)
    else assert.match(failure(text), expected)
  }
})

test('variables and types that double each other reach a limit', () => {
  const variables = new Map([['a', 'x'.repeat(600_000)]])
  assert.match(failure("DEFINE a = '${a}${a}'", { variables }), /add more than/)
  const double = (text: string): void => {
    const types = new Map([['T', parseType('INT')]])
    for (let count = 0; count < 100; count++) types.set('T', parseType(text, { types }))
  }
  assert.throws(() => double('MAP<t, t>'), /more than 100000 parts/)
  assert.throws(() => double('ARRAY<t>'), /nested/)
})

test('no statement overflows the stack', () => {
  const starts = ['(', 'NOT ', '- ', 'f(', 'a[', 'CASE ', 'f(x, (', '1 FROM (SELECT ']
  for (const start of starts) assert.match(failure(`SELECT ${start.repeat(1000)}`), /nested/)
  assert.match(failure(`CREATE TYPE t AS ${'ARRAY<'.repeat(1000)}`), /nested/)
  assert.match(failure('EXPLAIN '.repeat(1000)), /nested/)
  for (const link of [' + a', '->a', ' OR a']) {
    assert.match(failure(`SELECT a${link.repeat(1000)} FROM s`), /chain of more than/)
  }
  assert.match(failure(`SELECT * FROM s${' JOIN t ON a'.repeat(100)}`), /at most 64 joins/)
  assert.ok(parseExpression(`${'f('.repeat(63)}1${')'.repeat(63)}`))
})
