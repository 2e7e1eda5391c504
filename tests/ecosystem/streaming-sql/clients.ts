// Public clients of ksqlDB, unchanged, against a server of ours on either broker.
import { join } from 'node:path'
import { npmRequire, programsDir, pythonWith } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import { python312 } from '../../harness/servers/server.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'

type Client = (url: string, log: Transcript) => Promise<void>

const EARLIEST = { 'auto.offset.reset': 'earliest' }

/** It speaks only HTTP/2, and parses each frame of a stream by itself. */
const npmClient: Client = async (url, log) => {
  const KsqldbClient = (await npmRequire('ksqldb-client@1.0.5'))('ksqldb-client')
  const client = new KsqldbClient({ host: '127.0.0.1', port: new URL(url).port })
  await client.connect()
  await using _ = { [Symbol.asyncDispose]: () => client.disconnect() }
  for (const statement of [
    "CREATE STREAM rides (city STRING KEY, km INT) WITH (kafka_topic='sql-rides', value_format='JSON', partitions=1);",
    'CREATE TABLE distances AS SELECT city, SUM(km) AS km FROM rides GROUP BY city;',
  ]) {
    const { error } = await client.executeStatement(statement, { streamsProperties: EARLIEST })
    log.equal(statement, error, undefined)
  }
  const rides = [3, 4, 5].map((km) => ({ CITY: 'Oslo', KM: km }))
  for (const ride of rides)
    log.equal('npm: an insert', (await client.insertInto('RIDES', ride)).status, 200)
  await eventually(
    'npm: a pull query has the sum',
    async () => {
      const pulled = JSON.stringify(
        await client.query("SELECT * FROM distances WHERE city='Oslo';"),
      )
      return pulled.includes('"rows":[{"CITY":"Oslo","KM":12}]') ? undefined : pulled
    },
    90_000,
  )

  const pushed: unknown[] = []
  const collect = ({
    rows = [],
    metadata,
  }: {
    rows?: unknown[]
    metadata: { queryId: string }
  }) => {
    if (pushed.push(...rows) === rides.length) void client.terminatePushQuery(metadata.queryId)
  }
  await client.streamQuery('SELECT * FROM rides EMIT CHANGES;', collect, { properties: EARLIEST })
  log.equal('npm: a push query until it is closed', pushed, rides)

  const has = (items: object[], field: string, value: string): boolean =>
    items.some((item) => String(Reflect.get(item, field)).startsWith(value))
  log.check('npm: the streams', has(await client.listStreams(), 'name', 'RIDES'))
  log.check('npm: the tables', has(await client.listTables(), 'name', 'DISTANCES'))
  log.check('npm: the topics', has(await client.listTopics(), 'name', 'sql-rides'))
  log.check('npm: the queries', has(await client.listQueries(), 'id', 'CTAS_DISTANCES_'))
  log.check('npm: the columns', has((await client.describeSource('RIDES')).fields, 'name', 'KM'))
  const { status, error } = await client.query('SELECT kn FROM rides;')
  log.equal('npm: an error', [status, error.error_code, error.column], [400, 40_001, 8])
}

/** Cube keeps each of its aggregates in a table. */
const cubeDriver: Client = async (url, log) => {
  const load = await npmRequire('@cubejs-backend/ksql-driver@1.7.43')
  const driver = new (load('@cubejs-backend/ksql-driver').KsqlDriver)({ url })
  await driver.testConnection()
  await driver.query(
    "CREATE STREAM visits (page STRING, ms BIGINT) WITH (kafka_topic='sql-visits', value_format='JSON', partitions=2)",
  )
  await driver.loadPreAggregationIntoTable(
    'cube.pages',
    'CREATE TABLE `cube.pages` AS SELECT page, COUNT(*) AS n FROM visits WINDOW TUMBLING (SIZE 1 HOUR) WHERE page <> ? GROUP BY page',
    ['/health'],
    { streamOffset: 'earliest' },
  )
  log.equal('Cube: its tables', await driver.getTablesQuery('cube'), [{ table_name: 'pages' }])
  log.equal('Cube: the schema', (await driver.tablesSchema())['']?.VISITS, [
    { name: 'PAGE', type: 'STRING' },
    { name: 'MS', type: 'BIGINT' },
  ])
  const { types, partitions } = await driver.downloadTable('cube.pages', {})
  log.equal(
    'Cube: a table with windows',
    [types.map(({ name }: { name: string }) => name), partitions],
    [['PAGE', 'WINDOWSTART', 'WINDOWEND', 'N'], 2],
  )
  await driver.dropTable('cube.pages')
  log.equal('Cube: after the drop', await driver.getTablesQuery('cube'), [])
}

/** The program asserts what it expects. */
function pythonClient(
  name: string,
  version: string,
  program: string,
  interpreter?: () => Promise<string>,
): Client {
  return async (url) => {
    const python = await pythonWith(name, [`${name}==${version}`], await interpreter?.())
    await mustRun(python, [join(programsDir, 'python', program), url], { timeoutMs: 300_000 })
  }
}

const CLIENTS = [
  npmClient,
  cubeDriver,
  pythonClient('ksqldb', '1.0.1', 'sql_streams.py'),
  pythonClient('ksqldb-client', '0.28.2a2', 'sql_models.py', python312),
]

export const sqlClients: Suite = {
  name: 'sql-clients',
  title: 'Four clients of ksqlDB from npm and PyPI (one in smoke), against the SQL server',
  smoke: true,
  async run({ node, log, smoke }) {
    await using server = new SamsaProcess()
    const args = ['-b', node.bootstrap, '--port', '0', '--override', 'service.id=clients_']
    await server.start(['sql', 'start', ...args], /is listening.*url.*\n/)
    const [url = ''] = /http:\/\/[\d.:]+/.exec(server.output) ?? []
    for (const client of smoke ? [npmClient] : CLIENTS) await client(url, log)
    const cleanUp = 'DROP TABLE distances DELETE TOPIC; DROP STREAM rides DELETE TOPIC'
    log.equal(cleanUp, (await server.run('sql', '--url', url, cleanUp)).stderr, '')
    log.equal('the exit code and warnings', [await server.stop(), server.complaints], [0, []])
  },
}
