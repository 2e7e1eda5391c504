// npm run example -- hdfs [--bootstrap-server HOST:PORT]: keeps a table in HDFS equal to a topic,
// across a restart of the name node. Hdfs.java runs Hadoop and reads the table.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { setTimeout } from 'node:timers/promises'
import { promisify } from 'node:util'
import { testConnect } from '@samsa/connect'
import { icebergSink } from '@samsa/connect-iceberg'

import { prepareExport } from '../runner/export.ts'

await using running = new AsyncDisposableStack()
const { folder, work, connector, topic, bootstrapServers, producer } = await prepareExport(
  'hdfs',
  running,
)

console.log('Maven now fetches Hadoop and Iceberg, if it has not before.')
const pom = join(folder, 'pom.xml')
await promisify(execFile)('mvn', [
  '-q',
  '-B',
  '-f',
  pom,
  'dependency:build-classpath',
  `-Dmdep.outputFile=${work}/jars`,
])
const classPath = [work, readFileSync(join(work, 'jars'), 'utf8')].join(delimiter)
const flags = [
  '-Xmx512m',
  '--add-opens=java.base/java.lang=ALL-UNNAMED',
  `-Djava.io.tmpdir=${work}`,
]
const hadoop = spawn('java', [...flags, '-cp', classPath, join(folder, 'Hdfs.java')], {
  cwd: work,
  stdio: ['pipe', 'pipe', 'inherit'],
})
const ended = once(hadoop, 'exit')
running.defer(async () => {
  hadoop.kill('SIGKILL')
  await ended
})
const lines = createInterface({ input: hadoop.stdout })[Symbol.asyncIterator]()
async function response(command?: string): Promise<string> {
  if (command !== undefined) hadoop.stdin.write(`${command}\n`)
  for (let line = await lines.next(); !line.done; line = await lines.next())
    if (line.value.startsWith('> ')) return line.value.slice(2)
  throw new Error('Hadoop has exited')
}

const [warehouse = '', url = ''] = (await response()).split(' ')
const connect = running.use(await testConnect({ bootstrapServers }, { plugins: [icebergSink] }))
await connect.run(connector.name, {
  ...connector.config,
  'iceberg.catalog.warehouse': warehouse,
  'iceberg.catalog.webhdfs.url': url,
  'iceberg.control.commit.interval-ms': 500,
  'iceberg.tables.merge-min-files': 3,
  'retry.backoff.ms': 500,
})

let sent = 0
/** With null, the orders are deleted. */
async function order(from: number, to: number, cents: number | null): Promise<void> {
  const ids = Array.from({ length: to - from }, (_, at) => from + at)
  const values = ids.map((id) => (cents === null ? null : JSON.stringify({ id, cents })))
  await Promise.all(
    ids.map((id, at) => producer.send({ topic, key: JSON.stringify({ id }), value: values[at]! })),
  )
  sent += ids.length
}
async function exported(): Promise<number> {
  const offsets = await connect.offsets(connector.name)
  return offsets.reduce((sum, { offset }) => sum + Number(offset?.['kafka_offset']), 0)
}
async function check(expected: string): Promise<void> {
  // After its restart, the name node waits for the report of the data node.
  for (const endMs = Date.now() + 240_000; (await exported()) < sent; await setTimeout(200)) {
    const hasFailed = connect.states(connector.name).includes('FAILED') || Date.now() > endMs
    assert.ok(!hasFailed, JSON.stringify(connect.logs.slice(-5)))
  }
  const found = await response('read')
  console.log(`The table has ${found}`)
  assert.equal(found, expected)
}

await order(0, 3000, 250)
await check('3000 orders with 750000 cents')
await order(0, 1000, 100)
await order(2500, 3000, null)
console.log('1000 orders have changed and 500 are deleted, while the name node restarts')
await response('restart')
await check('2500 orders with 475000 cents')
