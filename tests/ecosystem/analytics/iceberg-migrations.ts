// An Iceberg table with default settings follows large values and the migrations of its source.
import { isDeepStrictEqual } from 'node:util'
import { mustRun, sleep } from '../../harness/children.ts'
import type { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode } from '../../harness/nodes.ts'
import { captureConfig } from '../cdc/setup.ts'
import { createDocuments } from '../connectors/documents.ts'
import type { Pipeline } from '../connectors/pipeline.ts'
import { pythonReaders, sinkConfig } from './lakes.ts'
import type { Lake } from './lakes.ts'

const TOPIC = 'office.public.documents'
const DOCUMENTS = 'office.documents'
const KEY = 'ALTER TABLE documents DROP CONSTRAINT documents_pkey, ADD PRIMARY KEY'
/** The same SQL in PostgreSQL and DuckDB. */
const COLUMNS = [
  'id, tenant, md5(body), md5(blob), md5(doc::text), md5(tags[1]), numbers[600]',
  'until::text, day::text, made::text, price::text, huge::text, clock::text, uid::text, flag::text',
].join(', ')

/** Each lake gets a sink. */
export async function followMigrations(
  { kafka, worker, log }: Pipeline,
  database: Database,
  lakes: Readonly<Record<string, Lake>>,
): Promise<void> {
  const converters = { 'key.converter': 'JsonConverter', 'value.converter': 'JsonConverter' }
  const names = Object.keys(lakes).map((name) => `office-${name}`)
  const configure = async (more = {}): Promise<void> => {
    for (const [name, lake] of Object.entries(lakes))
      await worker.put(`office-${name}`, {
        ...sinkConfig(lake, TOPIC),
        ...converters,
        'iceberg.tables': DOCUMENTS,
        'iceberg.tables.upsert-mode-enabled': 'true',
        'errors.tolerance': 'all',
        'errors.log.enable': 'true',
        ...more,
      })
  }
  /** The readers are slow, so they only start when the sinks have nothing to do. */
  const compare = async (step: string, counter = 'n'): Promise<void> => {
    const line = `concat_ws(' ', ${counter}, ${COLUMNS}) as line`
    const lines = await database.query(`SET TimeZone = 'UTC'; SELECT ${line} FROM documents`)
    const expected = lines.map(([text]) => JSON.stringify({ line: text })).sort()
    for (const [name, lake] of Object.entries(lakes))
      await eventually(`PyIceberg and DuckDB read the rows of ${name} after ${step}`, async () => {
        await sleep(1500)
        await kafka.groups.caughtUp(`connect-office-${name}`, TOPIC, { timeoutMs: 60_000 })
        const { pyiceberg, duckdb } = await pythonReaders(lake, DOCUMENTS, 'true', line)
        const found = [pyiceberg.sort(), duckdb.sort()]
        return isDeepStrictEqual(found, [expected, expected])
          ? undefined
          : JSON.stringify({ found, expected })
      })
  }

  await createDocuments(database)
  await kafka.createTopic(TOPIC)
  await worker.put('office', {
    ...captureConfig(database, kafka.bootstrapServers, 'office'),
    ...converters,
    'table.include.list': 'public.documents',
    'publication.autocreate.mode': 'filtered',
    'skipped.operations': 'none',
  })
  await configure()
  await compare('the snapshot')
  await database.query('UPDATE documents SET n = n + 1')
  await database.query('UPDATE documents SET n = n + 1, body = reverse(body) WHERE id = 1')
  await compare('updates without their large values')

  const copyRows = `INSERT INTO documents (id, tenant, n, body) SELECT id, 2, 0, body FROM documents`
  await database.query(`${KEY} (tenant, id); ${copyRows}; UPDATE documents SET n = n + tenant`)
  await database.query('DELETE FROM documents WHERE tenant = 2 AND id = 2')
  await compare('a larger key')
  await database.query(`CREATE TEMP TABLE kept AS SELECT * FROM documents WHERE tenant = 1;
    TRUNCATE documents; INSERT INTO documents SELECT * FROM kept WHERE id < 3`)
  await database.query(`${KEY} (id); UPDATE documents SET tenant = 3`)
  await database.query('ALTER TABLE documents RENAME n TO count')
  await compare('a truncation, a smaller key and a new name', 'count')

  await database.query("ALTER TABLE documents ALTER count TYPE text USING 'n' || count")
  for (const name of names)
    await eventually(`${name} stops at the new type`, async () => {
      const trace = (await worker.states(name))[1]?.trace ?? 'it runs'
      return /column count .* int32 to string.*on-inexact-change=warn/.test(trace)
        ? undefined
        : trace
    })
  await configure({ 'iceberg.tables.on-inexact-change': 'warn' })
  await compare('the way out', 'count')
  const env = {
    ...process.env,
    CONNECT_URL: worker.url,
    SAMSA_BOOTSTRAP_SERVERS: kafka.bootstrapServers,
  }
  for (const name of names) {
    const [program = '', ...args] = BrokerNode.samsa([
      'connect',
      'verify',
      'office',
      name,
      '--repair',
    ])
    const { stdout } = await mustRun(program, args, { env, timeoutMs: 300_000 })
    log.check(`${name} is equal to its source`, /1 of 1 tables are equal/.test(stdout), stdout)
  }
  for (const name of ['office', ...names]) await worker.request('DELETE', `/connectors/${name}`)
}
