// Streaming SQL on the events of a real PostgreSQL. Each result must equal the database's own.
import assert from 'node:assert/strict'
import { testConnect } from '@samsa/connect'
import { postgresConnector } from '@samsa/connect-cdc'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { SqlRequests } from '../../../packages/services/sql-server/test/sql-requests.ts'
import { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'
import { captureConfig } from './setup.ts'

const PATIENCE_MS = 90_000
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'

const VARIANTS = [
  { name: 'json', converter: JSON_CONVERTER, partitions: 3 },
  { name: 'bare', converter: JSON_CONVERTER, partitions: 1, lacksTombstones: true },
  {
    name: 'avro',
    converter: 'io.confluent.connect.avro.AvroConverter',
    partitions: 2,
    lacksTombstones: true,
  },
  { name: 'protobuf', converter: 'io.confluent.connect.protobuf.ProtobufConverter', partitions: 1 },
  { name: 'json_sr', converter: 'io.confluent.connect.json.JsonSchemaConverter', partitions: 1 },
]
type Variant = (typeof VARIANTS)[number]

/** `note`, `photo` and `sizes` are large enough for TOAST. */
const TABLES = `
  CREATE TABLE shops (land text, id int, town text, PRIMARY KEY (land, id));
  CREATE TABLE items (id bigint PRIMARY KEY, land text, shop int, price numeric(9, 2), weight numeric,
    made date, seen timestamp, sold timestamptz, note text, photo bytea, sizes int[]);
  ALTER TABLE items ALTER note SET STORAGE EXTERNAL, ALTER photo SET STORAGE EXTERNAL, ALTER sizes SET STORAGE EXTERNAL;
  INSERT INTO shops SELECT land, id, land || id FROM unnest('{no,se}'::text[]) land, generate_series(0, 2) id`
const insertItems = (from: number): string => `
  INSERT INTO items SELECT n, ('{no,se}'::text[])[1 + n % 2], n % 3, nullif(n % 7, 0) * 1.25, n / 8.0,
    date '2020-01-01' + n, timestamp '2021-02-03 04:05:06.789' + n * interval '1 hour', '2022-03-04 05:06+02',
    repeat('n', 3000 + n), repeat('p', 3000 + n)::bytea, array_fill(n, ARRAY[700 + n])
  FROM generate_series(${from}, ${from + 19}) n`
const CHANGES = [
  'UPDATE items SET price = round((random() * 20 - 10)::numeric, 2) WHERE random() < 0.4',
  'UPDATE items SET shop = nullif(floor(random() * 4), 3) WHERE random() < 0.3',
  'UPDATE items SET id = id + 9007199254740000 WHERE random() < 0.2',
  'UPDATE items SET note = NULL WHERE random() < 0.1',
  'DELETE FROM items WHERE price = (SELECT max(price) FROM items) OR random() < 0.1',
  "UPDATE shops SET town = town || '!' WHERE random() < 0.5",
  'DELETE FROM shops WHERE town = (SELECT min(town) FROM shops)',
]

const COLUMNS = {
  shops: '(land STRING PRIMARY KEY, id INT PRIMARY KEY, town STRING)',
  items: `(id BIGINT PRIMARY KEY, land STRING, shop INT, price DECIMAL(9, 2), weight STRING, made DATE,
    seen TIMESTAMP, sold TIMESTAMP, note STRING, photo BYTES, sizes ARRAY<INT>)`,
}
const OUR_ROW = `CAST(id AS STRING), shop, CAST(price AS STRING), made, UNIX_TIMESTAMP(seen),
  UNIX_TIMESTAMP(sold), LEN(note), LEN(photo), ARRAY_LENGTH(sizes)`
const THEIR_ROW = `id, shop, price, made, (extract(epoch FROM seen) * 1000)::bigint,
  (extract(epoch FROM sold) * 1000)::bigint, length(note), length(photo), cardinality(sizes)`
const RANGES = `SELECT shop, CAST(MIN(price) AS VARCHAR) AS low, CAST(MAX(price) AS VARCHAR) AS high,
  MAX(made) AS newest FROM items WHERE shop IS NOT NULL GROUP BY shop HAVING COUNT(*) > 0`
const PLACES = 'FROM items i JOIN shops s ON i.shop = s.id AND i.land = s.land'

function connectorConfig(
  { name, converter, lacksTombstones }: Variant,
  { registryUrl }: TestKafka,
) {
  const own =
    converter === JSON_CONVERTER
      ? {
          'schemas.enable': name !== 'bare',
          ...(name === 'bare' && { 'decimal.format': 'NUMERIC' }),
        }
      : { 'schema.registry.url': registryUrl }
  const converters = ['key', 'value'].flatMap((part) => [
    [`${part}.converter`, converter],
    ...Object.entries(own).map(([key, value]) => [`${part}.converter.${key}`, value]),
  ])
  return {
    ...Object.fromEntries(converters),
    ...(name === 'bare' && { 'time.precision.mode': 'connect' }),
    // The registry takes a new property of an open JSON Schema to be incompatible.
    ...(name === 'json_sr' && { 'value.converter.object.additional.properties': false }),
    'schema.include.list': name,
    'skipped.operations': 'none',
    'tombstones.on.delete': lacksTombstones !== true,
  }
}

async function check(variant: Variant, database: Database): Promise<void> {
  const { name, partitions } = variant
  await using kafka = await startKafka({ sql: true, registry: true })
  const sql = new SqlRequests(kafka.sqlUrl)
  const ask = (text: string) => database.query(`SET search_path = ${name}; ${text}`)
  const until = (what: string, holds: () => Promise<unknown>) =>
    eventually(what, async () => void (await holds()), PATIENCE_MS)
  const agree = (ours: string, theirs: string) =>
    until(ours, async () => {
      const print = (rows: readonly (readonly unknown[])[]) =>
        rows.map((row) => row.map(String).join()).sort()
      assert.deepEqual(print(await sql.rows(`${ours};`)), print(await ask(theirs)))
    })
  const compare = async (): Promise<void> => {
    const keys = 'WHERE id IN (0, 1, 2, 3, 4, 5, 20, 21, 22, 23, 40, 41, 42, 43)'
    for (const table of ['items', 'copy'])
      for (const where of ['', keys])
        await agree(
          `SELECT ${OUR_ROW} FROM ${table} ${where}`,
          `SELECT ${THEIR_ROW} FROM items ${where}`,
        )
    await agree('SELECT * FROM ranges', RANGES)
    await agree('SELECT CAST(item AS STRING), town FROM places', `SELECT i.id, town ${PLACES}`)
  }
  const change = (from: number) =>
    ask([`SELECT setseed(0.${from})`, insertItems(from), ...CHANGES].join(';'))

  await ask(`CREATE SCHEMA ${name}; ${TABLES}; ${insertItems(0)}`)
  await kafka.createTopics(
    Object.keys(COLUMNS).map((table) => ({ name: `${name}.${name}.${table}`, partitions })),
  )
  await using connect = await testConnect(kafka, { plugins: [postgresConnector] })
  await connect.run(name, {
    ...captureConfig(database, kafka.bootstrapServers, name),
    ...connectorConfig(variant, kafka),
  })
  for (const [table, columns] of Object.entries(COLUMNS)) {
    const create = `CREATE TABLE ${table} ${name === 'bare' ? columns : ''} WITH (KAFKA_TOPIC='${name}.${name}.${table}', FORMAT='DEBEZIUM');`
    await until(create, () => sql.run(create))
  }
  await sql.run(`CREATE TABLE copy AS SELECT * FROM items; CREATE TABLE ranges AS ${RANGES};
    CREATE TABLE places AS SELECT i.id AS item, town ${PLACES};`)
  await compare()
  if (name !== 'bare')
    await agree('SELECT CAST(weight * 8 AS INT) FROM copy', 'SELECT id FROM items')
  await change(20)
  await compare()
  const events = await kafka.records(`${name}.${name}.items`)
  assert.ok(events.some(({ value }) => String(value).includes('__debezium_unavailable_value')))
  if (name !== 'bare') {
    await ask('ALTER TABLE shops ADD floors smallint; UPDATE shops SET floors = id')
    await until('the new column is there', async () => {
      await sql.run(
        `CREATE OR REPLACE TABLE shops WITH (KAFKA_TOPIC='${name}.${name}.shops', FORMAT='DEBEZIUM');`,
      )
      await sql.rows('SELECT floors FROM shops;')
    })
    await agree('SELECT * FROM shops', 'SELECT * FROM shops')
  }
  await ask('TRUNCATE items')
  await change(40)
  if (partitions === 1) return await compare()
  const problem = /ITEMS was truncated, but .* has several partitions/
  await until('the TRUNCATE is an error', async () => {
    assert.match(JSON.stringify((await sql.explain('CTAS_COPY_0')).queryErrors), problem)
    for (const rest of ['', 'WHERE id = 1', 'EMIT CHANGES'])
      assert.match(
        (await sql.send('/query', { ksql: `SELECT id FROM items ${rest};` })).text,
        problem,
      )
  })
}

export const sqlTables: Suite = {
  name: 'cdc-sql',
  title: 'Tables of streaming SQL on the changes of PostgreSQL',
  ownNode: true,
  async run({ log, smoke }) {
    await using database = await Database.start('postgresql', { fsync: 'off' })
    for (const variant of smoke ? VARIANTS.slice(0, 1) : VARIANTS) {
      const failure = await check(variant, database).catch(String)
      log.check(variant.name, failure === undefined, failure ?? '')
    }
  },
}
