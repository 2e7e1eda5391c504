import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { eventually } from '@samsa/waits'
import { becomes, startServer } from './running-server.ts'
import { EARLIEST } from './sql-requests.ts'

const stream = (name: string, columns = 'k STRING KEY, n INT', format = 'JSON'): string =>
  `CREATE STREAM ${name} (${columns}) WITH (KAFKA_TOPIC='${name}', PARTITIONS=2, VALUE_FORMAT='${format}');`

describe('the SQL server', { concurrency: true }, () => {
  let kafka: TestKafka
  const topics = async (prefix: string): Promise<string[]> => {
    await using client = kafka.client()
    const all = (await client.admin().listTopics()).map(({ name }) => name)
    return all.filter((name) => name.startsWith(prefix)).sort()
  }
  const values = async (topic: string): Promise<unknown[]> =>
    (await kafka.records(topic, { isolation: 'read_committed' })).map(({ value }) => value)

  before(async () => (kafka = await startKafka({ registry: true })))
  after(() => kafka.close())

  test('a format without schema ids does not write to a topic with a subject', async () => {
    const settings = { 'service.id': 'framed', 'schema.registry.url': kafka.registryUrl }
    await using sql = await startServer(kafka, settings)
    await new SchemaRegistryClient({ url: kafka.registryUrl }).register('ids-key', {
      schema: '"int"',
    })
    await sql.run(`${stream('fares', 'n INT', 'JSON_SR')} ${stream('tips', 'n INT', 'JSON')}
      ${stream('ids', 'k INT KEY, n INT', 'JSON')}
      CREATE STREAM bare (n INT) WITH (KAFKA_TOPIC='fares', VALUE_FORMAT='JSON');`)
    for (const statement of [
      'INSERT INTO bare VALUES (1);',
      'INSERT INTO bare VALUES (2);',
      'INSERT INTO bare SELECT * FROM tips;',
      "CREATE STREAM copy WITH (KAFKA_TOPIC='fares') AS SELECT * FROM tips;",
    ])
      assert.match(await sql.failure(statement), /fares-value.*VALUE_FORMAT='JSON_SR'/)
    assert.match(await sql.failure('INSERT INTO ids VALUES (1, 1);'), /KEY_FORMAT='AVRO'/)
  })

  test('the command topic must keep its records, and its loss stops all statements', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'lost' })
    const topic = '_samsa-sql-lostcommands'
    await kafka.createTopic(topic)
    assert.match(await sql.failure(stream('lost')), /^503 .*must have retention.ms=-1/)
    await kafka.deleteTopic(topic)
    await sql.run(stream('lost'))
    await kafka.deleteTopic(topic)
    assert.match(await sql.failure('SHOW STREAMS;'), /^503 .*deleted. Restart/)
    await kafka.createTopic(topic)
    await kafka.produce(topic, [{ value: '{}' }, { value: '{}' }])
    assert.match(await sql.failure('SHOW STREAMS;'), /^503 .*created again. Restart/)
  })

  test('no statement writes to the state of Kafka or a service', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'state' })
    const topic = '_samsa-sql-statecommands'
    await sql.run(stream('plain', 'n INT'))
    await sql.run(`CREATE STREAM commands (n INT) WITH (KAFKA_TOPIC='${topic}', FORMAT='JSON');`)
    for (const statement of [
      'INSERT INTO commands VALUES (1);',
      'INSERT INTO commands SELECT * FROM plain;',
      "CREATE STREAM copy WITH (KAFKA_TOPIC='__consumer_offsets') AS SELECT * FROM plain;",
    ])
      assert.match(await sql.failure(statement), /^400 .*is internal/)
    assert.match((await sql.send('/inserts-stream', { target: 'commands' })).text, /is internal/)
  })

  test('a syntax error does not repeat the password of a connector', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'typos' })
    for (const [word, value] of [
      ['CONECTOR', "'sesame'"],
      ['CONNECTOR', '"open sesame"'],
      ['CONNECTOR', 'sesame'],
    ]) {
      const ksql = `CREATE SINK ${word} c WITH ('connector.class'='A', 'db.password'=${value});`
      const { text } = await sql.send('/ksql', { ksql })
      assert.match(text, /Unexpected/)
      assert.doesNotMatch(text, /sesame/)
    }
  })

  test('a request with a wrong statement changes nothing', async () => {
    const settings = { 'service.id': 'whole', 'schema.registry.url': kafka.registryUrl }
    await using sql = await startServer(kafka, settings)
    const script = `${stream('whole', 'n INT', 'AVRO')}
      CREATE STREAM inferred WITH (KAFKA_TOPIC='whole', VALUE_FORMAT='AVRO');
      INSERT INTO inferred VALUES (1);`
    const wrong = 'CREATE STREAM c AS SELECT n FROM infered;'
    const { status, json } = await sql.send('/ksql', { ksql: `${script}\n${wrong}` })
    assert.equal(status, 400)
    assert.deepEqual(json, {
      '@type': 'statement_error',
      error_code: 40_001,
      message: 'line 4:34: There is no stream or table INFERED. Did you mean INFERRED?',
      statementText: wrong,
      entities: [],
      line: 4,
      column: 34,
      suggestion: 'Did you mean INFERRED?',
    })
    const tooMany = stream('whole2').replace('PARTITIONS', 'REPLICAS=2, PARTITIONS')
    assert.match(await sql.failure(script + tooMany), /^400 .*replication factor/i)
    const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    assert.deepEqual(await registry.subjects({ subjectPrefix: 'whole' }), [])
    assert.deepEqual([await topics('whole'), await topics('_samsa-sql-whole')], [[], []])
    await sql.run(script)
    assert.deepEqual(await sql.rows('SELECT * FROM whole;'), [[1]])
  })

  test('of conflicting changes on two servers one wins, and the others leave no topic', async () => {
    await using one = await startServer(kafka, { 'service.id': 'race' })
    await using other = await startServer(kafka, { 'service.id': 'race' })
    const create = (name: string, topic: string): string =>
      stream(name).replace(`'${name}'`, `'${topic}'`)
    const responses = await Promise.all(
      [one, other, one, other].flatMap((server, index) => [
        server.send('/ksql', { ksql: create('same', `race${index}`) }),
        server.send('/ksql', { ksql: `CREATE TYPE t${index} AS INT;` }),
      ]),
    )
    const statuses = responses.map(({ status }) => status)
    assert.deepEqual(statuses.toSorted(), [200, 200, 200, 200, 200, 400, 400, 400])
    const winner = `race${statuses.filter((_status, index) => index % 2 === 0).indexOf(200)}`
    for (const server of [one, other]) {
      const [{ streams }, { types }] = await server.run('SHOW STREAMS; SHOW TYPES;')
      assert.deepEqual([streams[0].topic, Object.keys(types).length], [winner, 4])
    }
    await becomes(() => topics('race'), [winner])
  })

  test('a record of the command topic that cannot be used blocks nothing', async () => {
    const topic = '_samsa-sql-junk_commands'
    await using first = await startServer(kafka, { 'service.id': 'junk_' })
    await first.run('CREATE TYPE a AS INT;')
    const command = JSON.parse(String((await values(topic))[0]))
    const withEdit = (sequence: number, edit: object): object => ({
      ...command,
      sequence,
      change: { ...command.change, edits: [edit] },
    })
    const junk = [
      withEdit(1, { kind: 'drop-type', name: 'A' }),
      withEdit(2 ** 50, { kind: 'drop-type', name: 'A' }),
      { version: 2, sequence: 2 },
      withEdit(3, { kind: 'put-source', source: null }),
    ]
    const records = ['{', null, ...junk.map((record) => JSON.stringify(record))]
    await kafka.produce(
      topic,
      records.map((value) => ({ value })),
    )
    await first.run('CREATE TYPE b AS INT;')
    await using second = await startServer(kafka, { 'service.id': 'junk_' })
    assert.deepEqual(Object.keys((await second.run('SHOW TYPES;'))[0].types), ['A', 'B'])
    assert.equal(await second.metric('skipped_commands_total'), 5)
  })

  test('a query starts where its statement ran, keeps its state, and is cleaned up', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'life' })
    const insert = (n: number): Promise<unknown> => sql.run(`INSERT INTO life VALUES ('a', ${n});`)
    const define = (where: string): string =>
      `CREATE OR REPLACE TABLE sums AS SELECT k, SUM(n) AS n FROM life WHERE ${where} GROUP BY k;`
    const total = (n: number): Promise<void> =>
      becomes(() => sql.rows('SELECT n FROM sums;'), [[n]])
    await sql.run(`${stream('life')} INSERT INTO life VALUES ('a', 1000);`)
    await sql.run(`${define('n > 0')} INSERT INTO life VALUES ('a', 1);`)
    await total(1)

    await sql.run('PAUSE CTAS_SUMS_0;')
    await insert(2)
    const paused = await sql.explain('CTAS_SUMS_0')
    assert.deepEqual([paused.state, paused.lag], ['PAUSED', 1])
    await sql.run('RESUME ALL;')
    await total(3)

    await sql.run(define('n > 5'))
    await insert(4)
    await kafka.produce('life', { key: 'a', value: '{"n":' })
    await insert(10)
    await total(13)
    const { diagnostics, consumerGroupId } = await sql.explain('CTAS_SUMS_0')
    assert.match(diagnostics.lastError, /^Offset 4 of life-0: /)
    assert.equal(await sql.metric('query_dead_letters_total{query="CTAS_SUMS_0"}'), 1)

    assert.ok(existsSync(`${sql.stateDir}/${consumerGroupId}`))
    const ofLongerId = `${consumerGroupId}2-store-changelog`
    await kafka.createTopic(ofLongerId)
    await sql.run('TERMINATE CTAS_SUMS_0;')
    await becomes(() => topics(`${consumerGroupId}-`), [diagnostics.deadLetterTopic])
    assert.deepEqual(await topics(ofLongerId), [ofLongerId])
    assert.ok(!existsSync(`${sql.stateDir}/${consumerGroupId}`))
    assert.deepEqual(await values(diagnostics.deadLetterTopic), ['{"n":'])
    await total(13)
  })

  test('a stream and an aggregate get the rows of a table as they were computed', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'drawn' })
    const drawn = '(SELECT k, n, UUID() id FROM lots)'
    await sql.run(
      `CREATE TABLE lots (k STRING PRIMARY KEY, n INT) WITH (VALUE_FORMAT='JSON', PARTITIONS=1);
       CREATE STREAM draws (k STRING KEY, n INT) WITH (VALUE_FORMAT='JSON', PARTITIONS=1);
       INSERT INTO lots VALUES ('a', 1); INSERT INTO lots VALUES ('a', 2);
       INSERT INTO draws VALUES ('a', 0); INSERT INTO draws VALUES ('a', 0);
       CREATE STREAM won AS SELECT d.k, l.n, id FROM draws d LEFT JOIN ${drawn} l ON d.k = l.k;
       CREATE TABLE ids AS SELECT id, SUM(n) total FROM ${drawn} GROUP BY id;`,
      // With watermarks, Streams itself empties the caches before a lookup.
      { ...EARLIEST, watermarks: 'none' },
    )
    const [first, second] = await sql.rows('SELECT l_n, id FROM won EMIT CHANGES LIMIT 2;')
    assert.deepEqual([first[0], second], [2, first])
    await becomes(() => sql.rows('SELECT total FROM ids WHERE total != 0;'), [[2]])
    await sql.run("INSERT INTO lots VALUES ('a', 5);")
    await becomes(() => sql.rows('SELECT total FROM ids WHERE total != 0;'), [[5]])
  })

  test('a push query gets what comes after its header, and leaves nothing behind', async () => {
    const settings = { 'service.id': 'push', 'max.open.queries.per.user': '1' }
    await using sql = await startServer(kafka, settings)
    await sql.run(`${stream('push')} INSERT INTO push VALUES ('a', 7);`)
    const select = 'SELECT n, COUNT(*) FROM push GROUP BY n HAVING COUNT(*) < 2 EMIT CHANGES;'
    using query = await sql.open(select, { 'samsa.tombstones': true })
    await sql.run("INSERT INTO push VALUES ('a', 7); INSERT INTO push VALUES ('d', 7);")
    assert.deepEqual([await query.next(), await query.next()], [[7, 1], { tombstone: [7, null] }])
    assert.match(await sql.failure(select, '/query'), /^429 .*max.open.queries.per.user/)
    assert.equal(readdirSync(`${sql.stateDir}/push`).length, 1)
    await sql.send('/close-query', { queryId: query.header.queryId })
    assert.equal(await query.next(), undefined)
    assert.deepEqual(readdirSync(`${sql.stateDir}/push`), [])
    assert.deepEqual(await topics('_samsa-sql-push'), ['_samsa-sql-pushcommands'])
  })

  test('a push query fails when its topic is created again', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'again' })
    await sql.run(stream('again'))
    using query = await sql.open('SELECT n FROM again EMIT CHANGES;')
    await sql.run("INSERT INTO again VALUES ('a', 1);")
    assert.deepEqual(await query.next(), [1])
    await using client = kafka.client()
    await client.admin().deleteTopics(['again'])
    await kafka.produce('again', [{ value: '{"n":2}' }, { value: '{"n":3}' }])
    assert.match(JSON.stringify(await query.next()), /deleted and created again/)
  })

  test('a push query and PRINT read added partitions, and a query with state fails', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'grown' })
    await sql.run(stream('grown'))
    const printed = sql.send('/query', { ksql: "PRINT 'grown' FROM BEGINNING LIMIT 2;" })
    using rows = await sql.open('SELECT n FROM grown EMIT CHANGES;')
    using counts = await sql.open('SELECT n, COUNT(*) FROM grown GROUP BY n EMIT CHANGES;')
    await sql.run("INSERT INTO grown VALUES ('a', 1);")
    assert.deepEqual([await rows.next(), await counts.next()], [[1], [1, 1]])
    await using client = kafka.client()
    await client.admin().createPartitions({ grown: { total: 9 } })
    await kafka.produce('grown', [{ partition: 8, value: '{"n":2}' }])
    assert.deepEqual(await rows.next(), [2])
    assert.match(JSON.stringify(await counts.next()), /grown has got more partitions/)
    assert.match((await printed).text, /"n":2}, partition: 8/)
  })

  test('a table without a query is read from its topic in passes, as committed', async () => {
    await using sql = await startServer(kafka, { 'service.id': 'scan', 'max.scan.bytes': '4000' })
    await sql.run(stream('scan', 'k STRING PRIMARY KEY, n INT').replace('STREAM', 'TABLE'))
    const keys = Array.from({ length: 100 }, (_, index) => index)
    for (const factor of [1, -1])
      await kafka.produce(
        'scan',
        keys.map((n) => ({ key: `k${n}`, value: `{"n":${factor * n}}` })),
      )
    await kafka.produce('scan', { key: 'k0', value: null })
    await using client = kafka.client()
    const producer = client.producer({ transactionalId: 'scan' })
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'scan', key: 'k1', value: '{"n":1000}' })
    await producer.abortTransaction()
    const all = await sql.rows('SELECT n FROM scan ORDER BY n DESC;')
    assert.deepEqual(
      all,
      keys.slice(1).map((n) => [-n]),
    )
    assert.deepEqual(await sql.rows("SELECT * FROM scan WHERE k IN ('k0', 'k1');"), [['k1', -1]])
    const guarded = "SET 'ksql.query.pull.table.scan.enabled' = 'false'; SELECT n FROM scan WHERE"
    assert.deepEqual(await sql.rows(`${guarded} k > 'k98';`), [[-99]])
    assert.match(
      await sql.failure(`${guarded} k > 'k98' OR n = 1;`, '/query'),
      /scans are switched/,
    )
  })

  test('no query sees a masked value', async () => {
    const masks = { 'mask.a.topics': 'cards', 'mask.a.fields': 'pin,card', 'mask.a.action': 'mask' }
    await using sql = await startServer(kafka, { 'service.id': 'masks', ...masks })
    await sql.run(stream('cards', 'card STRING, pin INT, shop STRING, more STRUCT<pin STRING>'))
    const value = '{"card":"Ab 12","pin":4711,"shop":"s","more":{"pin":"4711"}}'
    await kafka.produce(
      'cards',
      [{ value }, { value: '{"pin":"secret"}' }].map((record) => ({
        key: 'k',
        headers: { pin: '4711', trace: '1' },
        ...record,
      })),
    )
    const masked = ['Xx nn', null, 's', { PIN: 'nnnn' }]
    assert.deepEqual(await sql.rows('SELECT * FROM cards;'), [masked])
    assert.deepEqual(await sql.rows('SELECT * FROM cards EMIT CHANGES LIMIT 1;'), [masked])
    assert.deepEqual(await sql.rows('SELECT shop FROM cards WHERE pin = 4711;'), [])

    const over = (name: string, columns: string, format: string): string =>
      `CREATE STREAM ${name} (${columns}) WITH (KAFKA_TOPIC='cards', VALUE_FORMAT='${format}');`
    await sql.run(over('raw', 'x STRING', 'KAFKA') + over('nested', 'more STRING', 'JSON'))
    assert.deepEqual((await sql.rows('SELECT * FROM raw;'))[0], ['********'])
    assert.deepEqual((await sql.rows('SELECT * FROM nested;'))[0], ['********'])
    const printed = await sql.send('/query', { ksql: 'PRINT cards FROM BEGINNING LIMIT 2;' })
    assert.match(printed.text, /value: {"card":"Xx nn","pin":"nnnn","shop":"s"/)

    const [created] = await sql.run('CREATE STREAM copy AS SELECT card AS c FROM cards;', EARLIEST)
    assert.match(created.warnings[0].message, /CARDS is masked/)
    await becomes(() => values('COPY'), ['{"C":"Xx nn"}'])
    assert.deepEqual((await kafka.records('COPY'))[0]?.headers, { trace: '1' })
    const { diagnostics } = await sql.explain('CSAS_COPY_0')
    assert.doesNotMatch(JSON.stringify(diagnostics), /secret/)
  })

  test('PRINT decodes a record whose subject is in another context', async () => {
    const settings = { 'service.id': 'far', 'schema.registry.url': kafka.registryUrl }
    await using sql = await startServer(kafka, settings)
    const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    const { id } = await registry.register(':.far:far-value', { schemaType: 'JSON', schema: '{}' })
    await kafka.createTopic('far')
    await kafka.produce('far', { value: Buffer.from([0, 0, 0, 0, id, ...Buffer.from('[1]')]) })
    const printed = await sql.send('/query', { ksql: "PRINT 'far' FROM BEGINNING LIMIT 1;" })
    assert.match(printed.text, /Value format: JSON_SR[^]*value: \[1\]/)
  })

  test('a mask holds for every name by which a column finds its field', async () => {
    const masks = { 'mask.a.topics': 'names', 'mask.a.fields': 'card_pin,straße' }
    const settings = { 'service.id': 'names', 'schema.registry.url': kafka.registryUrl, ...masks }
    await using sql = await startServer(kafka, settings)
    const over = (name: string, columns: string, format: string): string =>
      stream(name, columns, format).replace(`'${name}'`, "'names'")
    await sql.run(`${over('plain', 'card_pin STRING', 'AVRO')} INSERT INTO plain VALUES ('4711');
      ${over('dotted', '`CARD.PIN` STRING', 'AVRO')} ${over('upper', 'strasse STRING', 'JSON')}`)
    await kafka.produce('names', { value: '{"straße":"Ring 1"}' })
    assert.deepEqual(await sql.rows('SELECT * FROM upper;'), [['********']])
    assert.deepEqual(await sql.rows('SELECT * FROM dotted;'), [['********']])
  })

  test('each mask holds in lists, maps, keys and headers', async () => {
    await using sql = await startServer(kafka, {
      'service.id': 'deep',
      'mask.a.topics': 'deep',
      'mask.a.fields': 'pin',
      'mask.b.topics': 'deep',
      'mask.b.fields': 'mail',
      'mask.b.action': 'remove',
      'mask.c.topics': 'owners',
      'mask.c.fields': '$key',
    })
    const secrets = { pin: '4711', mail: 'a@b' }
    const value = JSON.stringify({ l: [secrets], m: secrets })
    for (const topic of ['deep', 'owners']) await kafka.produce(topic, { key: 'ann', value })
    const declare = (columns: string, topic = 'deep'): string =>
      `CREATE STREAM s (${columns}) WITH (KAFKA_TOPIC='${topic}', VALUE_FORMAT='JSON');`
    const cases: [string, unknown[]][] = [
      [declare('l ARRAY<STRUCT<pin STRING, mail STRING>>'), [[{ PIN: '********', MAIL: null }]]],
      [declare('k STRING KEY, m MAP<STRING, STRING>'), ['ann', { pin: '********', mail: null }]],
      [declare('k BYTES KEY, l ARRAY<STRING>'), [null, ['********']]],
      [declare('k STRING KEY, m MAP<STRING, STRING>', 'owners'), ['********', secrets]],
      [declare('m MAP<STRING, STRING>').replace(');', ', WRAP_SINGLE_VALUE=false);'), [null]],
    ]
    for (const [statement, row] of cases) {
      await sql.run(statement)
      assert.deepEqual(await sql.rows('SELECT * FROM s;'), [row], statement)
      await sql.run('DROP STREAM s;')
    }
    await sql.run(declare("n INT, h BYTES HEADER('pin')"))
    assert.match(
      await sql.failure('SELECT * FROM s;', '/query'),
      /^403 .*headers cannot be columns/,
    )
  })

  test('a mask holds for the fields that no column names', async () => {
    const masks = { 'mask.a.topics': 'wrapped', 'mask.a.fields': 'payload,value' }
    await using sql = await startServer(kafka, { 'service.id': 'wrapped', ...masks })
    await sql.run(stream('wrapped', 'n INT, m MAP<STRING, INT>', 'JSON'))
    await kafka.produce('wrapped', [
      { key: 'k', value: '{"schema":null,"payload":{"n":4711}}' },
      { key: 'k', value: '{"n":1,"m":[{"key":"pin","value":4711}]}' },
    ])
    assert.deepEqual(await sql.rows('SELECT n, m FROM wrapped;'), [
      [null, null],
      [1, null],
    ])
  })

  test('queries end when their user loses a right, and need the rights of their author', async () => {
    const granted = new Set(['ada Read rights', 'ada Write OUT'])
    const decide = (user: string, operation: string, name: string): boolean =>
      user === 'admin' || operation === 'Create' || granted.has(`${user} ${operation} ${name}`)
    await using server = await startServer(
      kafka,
      { 'service.id': 'rights', 'access.check.ms': '50', 'restart.backoff.max.ms': '50' },
      {
        allows: async ({ principal }, operation, _type, name) =>
          decide(principal.slice('User:'.length), operation, name),
        async authenticate(_connection, authorization = '') {
          const [user = ''] = atob(authorization.slice('Basic '.length)).split(':')
          const has = (operation: string, _type: string, name: string): boolean =>
            decide(user, operation, name)
          return user === ''
            ? undefined
            : { user, access: () => ({ has, allows: has, hasAny: () => true }) }
        },
      },
    )
    const [admin, ada, bob] = [server.as('admin'), server.as('ada'), server.as('bob')]
    assert.match(await server.failure('SHOW STREAMS;'), /^401/)
    await admin.run(stream('rights'))
    granted.add('ada Describe rights')
    await ada.run('CREATE STREAM out AS SELECT * FROM rights;')
    assert.equal(
      (await bob.run('TERMINATE ALL;'))[0].commandStatus.message,
      'There are no queries.',
    )
    granted.add('bob Describe rights').add('bob Describe OUT')
    assert.match(await bob.failure('TERMINATE ALL;'), /^403 User:bob needs Alter on the topic OUT/)
    assert.match(await ada.failure('DROP STREAM out; DROP STREAM rights;'), /^403 .* Alter/)
    assert.match(await ada.failure("INSERT INTO rights VALUES ('a', 1);"), /^403 .* Write/)
    assert.equal((await admin.send('/peer/statuses', { applicationIds: [] })).status, 403)

    using push = await ada.open('SELECT * FROM rights EMIT CHANGES;')
    granted.delete('ada Read rights')
    assert.equal((await push.next()).error_code, 40_301)
    const state = async (): Promise<string> => (await admin.explain('CSAS_OUT_0')).state
    await becomes(state, 'ERROR')
    await admin.run("INSERT INTO rights VALUES ('a', 1);")
    const { queryErrors } = await admin.explain('CSAS_OUT_0')
    assert.equal(queryErrors[0].errorMessage, 'User:ada needs Read on the topic rights')
    granted.add('ada Read rights')
    await becomes(() => values('OUT'), ['{"N":1}'])
    await eventually(async () => assert.equal(await state(), 'RUNNING'))
  })
})
