// npm run example -- spark [--bootstrap-server HOST:PORT]: exports orders to Iceberg, runs Job.java
// in a local Spark, and checks its results.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempDisposableSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { Kafka } from '@samsa/client'
import { testConnect } from '@samsa/connect'
import { icebergSink } from '@samsa/connect-iceberg'
import { startKafka } from '@samsa/testing'

const [ORDERS, REVENUE] = ['spark.orders', 'spark.lifetime-revenue']
const CUSTOMERS = ['ada', 'grace', 'linus']

const { values } = parseArgs({
  allowPositionals: true,
  options: { 'bootstrap-server': { type: 'string' } },
})
await using running = new AsyncDisposableStack()
const work = running.use(mkdtempDisposableSync(join(tmpdir(), 'samsa-spark-'))).path
const bootstrapServers =
  values['bootstrap-server'] ?? running.use(await startKafka()).bootstrapServers
const kafka = running.adopt(new Kafka({ bootstrapServers }), (opened) => opened.close())
const admin = kafka.admin()
;(
  await admin.createTopics([
    { name: ORDERS, partitions: 2 },
    { name: REVENUE, configs: { 'cleanup.policy': 'compact' } },
  ])
).all()
running.defer(async () => void (await admin.deleteTopics([ORDERS, REVENUE])))

const producer = kafka.producer()
async function order(count: number): Promise<void> {
  const orders = Array.from({ length: count }, (_, at) => ({
    partition: at % 2,
    value: JSON.stringify({ customer: CUSTOMERS[at % 3], cents: 250 }),
  }))
  await Promise.all(orders.map((record) => producer.send({ topic: ORDERS, ...record })))
}

await order(3000)
const connect = running.use(await testConnect({ bootstrapServers }, { plugins: [icebergSink] }))
await connect.run('spark.export', {
  'connector.class': 'IcebergSink',
  topics: ORDERS,
  'iceberg.catalog.warehouse': join(work, 'lake'),
  'iceberg.tables': 'shop.orders',
  'iceberg.tables.default-partition-by': 'day(_timestamp)',
  'iceberg.control.commit.interval-ms': 500,
})
await connect.until(
  async () =>
    (await connect.offsets('spark.export')).filter(
      ({ offset }) => offset?.['kafka_offset'] === 1500,
    ).length === 2,
)
await connect.stop('spark.export')
// As retention would.
;(
  await admin.deleteRecords(
    [0, 1].map((partition) => ({ topic: ORDERS, partition, beforeOffset: 1000 })),
  )
).all()
await order(300)
console.log(
  '2000 orders are only in the table, 1000 in both, and 300 only in the topic. Maven now fetches Spark, if it has not before.',
)

const run = promisify(execFile)
await run('mvn', [
  '-q',
  '-B',
  '-f',
  join(import.meta.dirname, 'pom.xml'),
  'dependency:build-classpath',
  `-Dmdep.outputFile=${work}/jars`,
])
const settings = {
  'spark.master': 'local[2]',
  'spark.driver.host': '127.0.0.1',
  'spark.ui.enabled': false,
  'spark.log.level': 'WARN',
  'spark.sql.shuffle.partitions': 2,
  'spark.sql.catalog.lake': 'org.apache.iceberg.spark.SparkCatalog',
  'spark.sql.catalog.lake.type': 'hadoop',
  'spark.sql.catalog.lake.warehouse': join(work, 'lake'),
  'java.io.tmpdir': work,
}
const flags = [
  // Without it, the Netty in Iceberg's runtime cannot allocate buffers on Java 25.
  '--sun-misc-unsafe-memory-access=allow',
  ...Object.entries(settings).map(([key, value]) => `-D${key}=${value}`),
  ...['java.lang', 'java.lang.invoke', 'java.nio', 'sun.nio.ch'].map(
    (name) => `--add-opens=java.base/${name}=ALL-UNNAMED`,
  ),
]
const classPath = readFileSync(join(work, 'jars'), 'utf8')
await run(
  'java',
  ['-Xmx1g', ...flags, '-cp', classPath, join(import.meta.dirname, 'Job.java'), bootstrapServers],
  { cwd: work },
)

const consumer = kafka.consumer({
  autoOffsetReset: 'earliest',
  keyDeserializer: 'string',
  valueDeserializer: 'string',
})
consumer.assign([{ topic: REVENUE, partition: 0 }])
const results: string[] = []
for (const endMs = Date.now() + 30_000; results.length < CUSTOMERS.length && Date.now() < endMs;)
  for (const { key, value } of await consumer.poll({ timeoutMs: 500 }))
    results.push(`${key} ${value}`)
console.log(results.sort().join('\n'))
assert.deepEqual(
  results,
  CUSTOMERS.map((customer) => `${customer} {"orders":1100,"cents":275000}`),
)
await admin.deleteConsumerGroups(['connect-spark.export'])
