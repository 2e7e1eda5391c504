import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BUILT_IN_FUNCTIONS } from '../functions/built-in.ts'
import { SqlError } from '../sql-error.ts'
import { splitStatements } from '../syntax/split.ts'
import { Catalog } from './catalog.ts'
import type { Change } from './change.ts'
import type { PlanningContext, TopicDescription } from './context.ts'
import { planInsert } from './insert-values.ts'
import { isChange, planChange } from './plan-change.ts'
import { planScript } from './plan-script.ts'
import { Session } from './session.ts'

/** A catalog and its topics. Each change passes through JSON, as in the command topic. */
class Cluster {
  catalog = Catalog.EMPTY
  readonly session = new Session()
  readonly topics = new Map<string, TopicDescription>([
    ['orders', { partitions: 3, replicas: 2, retentionMs: 5000 }],
  ])

  get context(): PlanningContext {
    return {
      catalog: this.catalog,
      functions: BUILT_IN_FUNCTIONS,
      properties: this.session.properties,
      describeTopic: (name) => Promise.resolve(this.topics.get(name)),
    }
  }

  async run(script: string): Promise<Change> {
    let change: Change | undefined
    for (const piece of splitStatements(script)) {
      const statement = this.session.parse(piece, this.catalog)
      if (statement.kind === 'set' || statement.kind === 'define') this.session.run(statement)
      if (statement.kind === 'insert-values') planInsert(statement, this.context)
      if (!isChange(statement)) continue
      change = JSON.parse(JSON.stringify(await planChange(statement, this.context))) as Change
      this.catalog = this.catalog.apply(change)
      const topic = change.createTopic
      if (topic) this.topics.set(topic.name, { replicas: 1, ...topic })
    }
    return change as Change
  }
}

const WITH = "WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON'"
const ORDERS = `CREATE STREAM orders (id INT KEY, item STRING, n BIGINT) ${WITH});`
const COUNTS = 'CREATE TABLE counts AS SELECT item, COUNT(*) n FROM orders GROUP BY item;'

async function cluster(script = ORDERS): Promise<Cluster> {
  const made = new Cluster()
  await made.run(script)
  return made
}

const KEEPS_TIME = { 'message.timestamp.type': 'CreateTime' }

test('a query inherits from its first source, and a table is compacted', async () => {
  const made = await cluster()
  const stream = await made.run(`SET 'ksql.output.topic.name.prefix'='dev.';
    CREATE STREAM copy AS SELECT * FROM orders`)
  assert.deepEqual(stream.createTopic, {
    name: 'dev.COPY',
    partitions: 3,
    replicas: 2,
    configs: { 'cleanup.policy': 'delete', 'retention.ms': '5000', ...KEEPS_TIME },
  })
  assert.equal(made.catalog.source('COPY').valueFormat.name, 'JSON')
  assert.deepEqual((await made.run(COUNTS)).createTopic?.configs, {
    'cleanup.policy': 'compact',
    ...KEEPS_TIME,
  })
  const windowed = await made.run(`CREATE TABLE w WITH (PARTITIONS=1) AS SELECT id, COUNT(*)
    FROM orders WINDOW TUMBLING (SIZE 1 SECOND, RETENTION 1 MINUTE, GRACE PERIOD 0 SECONDS)
    GROUP BY id`)
  assert.equal(windowed.createTopic?.partitions, 1)
  assert.deepEqual(windowed.createTopic.configs, {
    'cleanup.policy': 'compact,delete',
    'retention.ms': '60000',
    ...KEEPS_TIME,
  })
})

test('a query keeps its id and state when it is replaced, and no id is given twice', async () => {
  const made = await cluster(ORDERS + COUNTS)
  const before = made.catalog
  await made.run('PAUSE ALL')
  await made.run(
    COUNTS.replace('CREATE', 'CREATE OR REPLACE').replace('GROUP', 'WHERE n > 0 GROUP'),
  )
  assert.equal(made.catalog.query('CTAS_COUNTS_0').state, 'PAUSED')
  assert.equal(before.query('CTAS_COUNTS_0').state, 'RUNNING')
  assert.equal((await made.run(`DROP TABLE counts; ${COUNTS}`)).queryId, 'CTAS_COUNTS_1')
  assert.deepEqual([...made.catalog.queries.keys()], ['CTAS_COUNTS_1'])
})

test('IF EXISTS and IF NOT EXISTS change nothing, and say so', async () => {
  const made = await cluster()
  for (const text of ['CREATE STREAM IF NOT EXISTS orders (a INT)', 'DROP TABLE IF EXISTS t']) {
    const { edits, warnings } = await made.run(text)
    assert.deepEqual([edits.length, warnings.length], [0, 1])
  }
})

test('a session overrides the system, and a query keeps the settings of its start', async () => {
  const made = await cluster(`${ORDERS} ALTER SYSTEM 'commit.interval.ms'='5';
    ALTER SYSTEM 'auto.offset.reset'='latest'; SET 'ksql.streams.auto.offset.reset'='EARLIEST';
    ${COUNTS} ALTER SYSTEM 'commit.interval.ms'='6'`)
  assert.deepEqual(made.catalog.query('CTAS_COUNTS_0').properties, {
    'commit.interval.ms': '5',
    'auto.offset.reset': 'earliest',
  })
})

test('INSERT VALUES fills key and value, and the rest with NULL', async () => {
  const made = await cluster()
  const insert = (text: string) => {
    const statement = made.session.parse({ text }, made.catalog)
    assert.equal(statement.kind, 'insert-values')
    const { key, value, timestamp } = planInsert(statement, made.context)
    return [key, value, timestamp]
  }
  assert.deepEqual(insert("INSERT INTO orders VALUES (1, 'a', 1 + 1)"), [[1], ['a', 2], undefined])
  assert.deepEqual(insert('INSERT INTO orders (n, rowtime) VALUES (3, 9)'), [[null], [null, 3], 9])
})

test('wrong statements are rejected with a position and a suggestion', async () => {
  const made = await cluster(`${ORDERS} ${COUNTS}
    CREATE SOURCE TABLE fixed (id INT PRIMARY KEY, a INT) ${WITH});
    CREATE STREAM bare (a INT) ${WITH}, WRAP_SINGLE_VALUE=false);`)
  const stream = (columns: string, more = ''): string =>
    `CREATE STREAM s (${columns}) ${WITH}${more})`
  const doubling = 'SELECT STRUCT(a := n, b := n) n FROM ('.repeat(20)
  const cases = [
    [ORDERS, /already exists/],
    [stream('a INT', ', PARTITONS=1'), /1:74: .* Did you mean PARTITIONS/],
    [stream('a INT', ', PARTITIONS=1'), /exists with PARTITIONS=3, not 1/],
    [stream('a INT', ', RETENTION_MS=1'), /exists with RETENTION_MS=5000/],
    [stream('a INT', ', PARTITIONS=1.5'), /whole number/],
    [stream('a INT', ", FORMAT='JSON'"), /exclude each other/],
    [stream('a INT', ", VALUE_DELIMITER=';'"), /does not apply/],
    [stream('a INT', ", TIMESTAMP='a'"), /cannot give the time/],
    [stream('a STRING', ", TIMESTAMP_FORMAT='yyyy'"), /has no column/],
    [stream('a STRING', ", TIMESTAMP='a', TIMESTAMP_FORMAT='yyyy-bb'"), /An example/],
    [stream('a INT KEY', ", WINDOW_SIZE='1 DAY'"), /Only TUMBLING and HOPPING/],
    [stream('a INT KEY', ", WINDOW_TYPE='HOPPING'"), /needs a duration/],
    [stream('a INT', ", KEY_FORMAT='AVRO'"), /needs a schema registry/],
    [stream('a INT PRIMARY KEY'), /Write KEY/],
    [stream('rowtime BIGINT'), /pseudo column/],
    [stream("a INT HEADER('a')"), /must be BYTES/],
    [stream("a BYTES HEADER('a'), b BYTES HEADER('a')"), /same header/],
    ["CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='Orders', FORMAT='JSON')", /does not exist/],
    ["CREATE STREAM s (a INT) WITH (KAFKA_TOPIC='orders')", /format of values/],
    [`CREATE TABLE t (a INT) ${WITH})`, /needs a primary key/],
    [`CREATE TABLE t (a INT PRIMARY KEY) ${WITH}, RETENTION_MS=5000)`, /keeps its rows/],
    ['CREATE TABLE t AS SELECT * FROM orders', /Use CREATE STREAM/],
    ['CREATE STREAM s AS SELECT * FROM order', /Did you mean ORDERS/],
    [`CREATE OR REPLACE STREAM orders (id INT KEY, n BIGINT) ${WITH})`, /value would change/],
    [
      "CREATE OR REPLACE STREAM orders WITH (KAFKA_TOPIC='orders') AS SELECT * FROM orders",
      /itself/,
    ],
    ['ALTER STREAM bare ADD COLUMN b INT', /value format would change/],
    ['ALTER TABLE counts ADD COLUMN b INT', /CTAS_COUNTS_0 defines/],
    ['ALTER STREAM orders ADD COLUMN k INT KEY', /key would change/],
    ['DROP STREAM orders', /First run DROP TABLE COUNTS;/],
    ['DROP STREAM counts', /Use DROP TABLE/],
    ['DROP STREAM bare DELETE TOPIC', /also uses the topic/],
    ['DROP TABLE fixed DELETE TOPIC', /read-only/],
    ['TERMINATE CST_FIXED_1', /source table/],
    ['TERMINATE counts', /Did you mean CTAS_COUNTS_0/],
    ['INSERT INTO bare SELECT * FROM orders', /has the key/],
    ["INSERT INTO orders WITH (QUERY_ID='csas_x') SELECT * FROM orders", /cannot have the id/],
    ['INSERT INTO fixed VALUES (1, 2)', /read-only/],
    ['INSERT INTO counts (n) VALUES (1)', /primary key ITEM has no value/],
    ['INSERT INTO counts VALUES (NULL, 1)', /primary key ITEM is NULL/],
    ['INSERT INTO orders VALUES (1)', /1 values for 3 columns/],
    ['INSERT INTO orders (itme, n) VALUES (1, 2)', /no column ITME/],
    [`CREATE STREAM s AS ${doubling} SELECT * FROM orders ${')'.repeat(20)}`, /over 10000 parts/],
    ['CREATE TYPE int AS STRING', /already exists/],
    ["SET 'auto.offset.rest'='earliest'", /Did you mean 'auto.offset.reset'/],
    ["ALTER SYSTEM 'auto.offset.reset'='first'", /Allowed: earliest, latest/],
  ] as const
  for (const [text, expected] of cases) {
    await assert.rejects(
      made.run(text),
      (error) => {
        assert.ok(
          error instanceof SqlError && error.at && error.suggestion,
          `${text}: ${String(error)}`,
        )
        assert.match(error.message, expected, text)
        return true
      },
      text,
    )
  }
})

const FILE = `DEFINE least = '1';
  CREATE TYPE amount AS BIGINT;
  CREATE STREAM IF NOT EXISTS sales (id INT KEY, n amount) WITH (FORMAT='JSON', PARTITIONS=2);
  CREATE STREAM big AS SELECT * FROM sales WHERE n > \${least};
  INSERT INTO big SELECT * FROM sales WHERE n < 0`

async function actions(made: Cluster, file: string): Promise<string> {
  const { steps, script } = await planScript(file, made.context)
  await made.run(script)
  return steps.map(({ action }) => action).join(' ')
}

test('a file is applied once, and then only where its meaning has changed', async () => {
  const made = await cluster()
  assert.equal(await actions(made, FILE), 'create create create create')
  const respelt = FILE.replace("FORMAT='JSON', PARTITIONS=2", "partitions = 2, /**/ format='JSON'")
  assert.equal(await actions(made, respelt), 'unchanged unchanged unchanged unchanged')
  const edited = FILE.replace("'1'", "'2'").replace('amount)', 'amount, note STRING)')
  assert.equal(await actions(made, edited), 'unchanged replace replace unchanged')
  assert.match(made.catalog.query('CSAS_BIG_0').sql, /n > 2/)
  assert.equal(made.catalog.source('BIG').values.length, 2)
  const { missing, script } = await planScript(edited.replace(/INSERT.*/, ''), made.context)
  assert.equal(script, '')
  assert.deepEqual(missing, [
    { kind: 'STREAM', name: 'ORDERS' },
    { kind: 'QUERY', name: 'INSERTQUERY_1' },
  ])
})

test('nothing of a file with an error is applied', async () => {
  const made = await cluster()
  assert.equal(await actions(made, `${FILE}; DROP STREAM big`), 'create create create create error')
  assert.equal(await actions(made, ORDERS + ORDERS), 'unchanged error')
  assert.deepEqual([...made.catalog.sources.keys()], ['ORDERS'])
  await actions(made, FILE)
  assert.match(await actions(made, FILE.replace('BIGINT', 'INT')), /^replace error/)
})

test('an outer join of streams warns unless it waits for partners', async () => {
  const cases: [join: string, warns: boolean][] = [
    ['LEFT JOIN orders b WITHIN 1 HOUR', true],
    ['FULL JOIN orders b WITHIN 1 HOUR', true],
    ['LEFT JOIN orders b WITHIN 1 HOUR GRACE PERIOD 0 SECONDS', false],
    ['JOIN orders b WITHIN 1 HOUR', false],
    ['LEFT JOIN counts b', false],
  ]
  for (const [join, warns] of cases) {
    const made = await cluster(ORDERS + COUNTS)
    for (const head of ['CREATE STREAM pairs AS', 'INSERT INTO pairs']) {
      const { warnings } = await made.run(
        `${head} SELECT * FROM orders a ${join} ON a.item = b.item`,
      )
      assert.equal(warnings.join().includes('GRACE PERIOD'), warns, `${head} ${join}`)
    }
  }
})
