// Change events of PostgreSQL in Parquet, as DuckDB reads all objects of a topic together.
import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { DuckDBInstance } from '@duckdb/node-api'
import { Database } from '../../harness/databases.ts'
import type { S3Server } from '../../harness/servers/s3.ts'
import { captureConfig } from '../cdc/setup.ts'
import { createDocuments } from './documents.ts'
import { becomes } from './pipeline.ts'
import type { Pipeline } from './pipeline.ts'

const TOPIC = 'office.public.documents'
const TIMES = ['until', 'day', 'made', 'clock', 'price', 'huge']
  .map((name) => `${name}::text`)
  .join()
const CONVERTERS = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' }
const UNWRAP = {
  transforms: 'row',
  'transforms.row.type': 'ExtractNewRecordState',
  'transforms.row.delete.tombstone.handling.mode': 'rewrite',
}

/** As in the README of the sink: each column has the last value that an event did not omit. */
const currentRows = (events: string): string => `
  SELECT ${['n', 'body', 'tags'].map((name) => `last(${name} ORDER BY place) FILTER (NOT coalesce(list_contains(__unavailable_fields, '${name}'), false)) AS ${name}`).join()},
    last(concat_ws(' ', ${TIMES}) ORDER BY place) AS times, id
  FROM ${events} GROUP BY id HAVING NOT last(is_deleted ORDER BY place)`

export async function changeEvents(
  { kafka, worker, log }: Pipeline,
  server: S3Server,
): Promise<void> {
  await using database = await Database.start('postgresql')
  await createDocuments(database)
  await kafka.createTopic(TOPIC)
  await worker.put('office', {
    ...captureConfig(database, kafka.bootstrapServers, 'office'),
    ...CONVERTERS,
    // Without a snapshot after the migration, only the first events have the large values.
    'snapshot.automatic.max.rows': '0',
  })
  const sinks = { events: {}, rows: UNWRAP }
  for (const [name, more] of Object.entries(sinks))
    await worker.put(`parquet-${name}`, {
      ...server.connectorConfig,
      ...CONVERTERS,
      ...more,
      topics: TOPIC,
      'topics.dir': `parquet-${name}`,
      'format.class': 'parquet',
      'flush.size': '1',
      'behavior.on.null.values': 'ignore',
    })
  const written = async (count: number): Promise<void> => {
    for (const name of Object.keys(sinks))
      await becomes(
        `the objects of ${name}`,
        async () => (await server.objects(`parquet-${name}/${TOPIC}`)).size,
        count,
      )
  }
  await written(3)
  await database.query('UPDATE documents SET n = 1; UPDATE documents SET tags = NULL WHERE id = 1')
  await written(7)
  await database.query(
    'ALTER TABLE documents ALTER made TYPE timestamp(6), ALTER clock TYPE time(6)',
  )
  await database.query(`DELETE FROM documents WHERE id = 2;
    UPDATE documents SET made = made + '1 microsecond', clock = clock + '1 microsecond' WHERE id = 3`)
  await written(9)

  const duckdb = await (await DuckDBInstance.create()).connect()
  const read = async (query: string) => (await duckdb.runAndReadAll(query)).getRowsJson()
  await duckdb.run("SET TimeZone = 'UTC'")
  const expected = await database.query(`SET TimeZone = 'UTC';
    SELECT n, md5(body), md5(tags[1]), concat_ws(' ', ${TIMES}) FROM documents ORDER BY id`)
  for (const name of Object.keys(sinks)) {
    await worker.request('DELETE', `/connectors/parquet-${name}`)
    const folder = join(server.dir, `parquet-${name}`)
    mkdirSync(folder)
    for (const [key, bytes] of await server.objects(`parquet-${name}/${TOPIC}`))
      writeFileSync(join(folder, basename(key)), bytes)
    const row =
      name === 'rows'
        ? "*, __deleted = 'true' AS is_deleted"
        : "unnest(coalesce(after, before)), __unavailable_fields, op = 'd' AS is_deleted"
    const events = `(SELECT ${row}, (filename, file_row_number) AS place FROM read_parquet('${folder}/*', union_by_name = true, filename = true, file_row_number = true))`
    log.equal(
      `the current rows of ${name}`,
      await read(
        `SELECT n::text, md5(body), md5(tags[1]), times FROM (${currentRows(events)}) ORDER BY id`,
      ),
      expected,
    )
    log.equal(
      `the types, the omitted bodies and the placeholders of ${name}`,
      await read(`SELECT any_value(concat_ws(', ', typeof(until), typeof(day), typeof(made), typeof(clock))),
        count(*) FILTER (body IS NULL) > 3, count(*) FILTER (event::text LIKE '%debezium_unavailable%' OR numbers[1] = 95)::int FROM ${events} event`),
      [['TIMESTAMP WITH TIME ZONE, DATE, TIMESTAMP, TIME', true, 0]],
    )
  }
  duckdb.closeSync()
  await worker.request('DELETE', '/connectors/office')
}
