// The examples for warehouses: the S3 sink writes Parquet files to MinIO, and the example's
// `load.py` loads them into an emulator.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { testConnect } from '@samsa/connect'
import { s3Sink } from '@samsa/connect-s3'

import { pythonWith } from '../../tests/harness/artifacts.ts'
import { S3Server } from '../../tests/harness/servers/s3.ts'
import { condaPackage } from '../../tests/harness/servers/server.ts'
import { prepareExport } from './export.ts'

const CUSTOMERS = ['ada', 'grace', 'Řehoř']
const START_MS = Date.UTC(2026, 0, 1)
const ORDERS_PER_FILE = 500
const SCHEMA = {
  type: 'struct',
  name: 'Order',
  fields: [
    { field: 'id', type: 'int64' },
    { field: 'customer', type: 'string' },
    {
      field: 'amount',
      type: 'bytes',
      name: 'org.apache.kafka.connect.data.Decimal',
      parameters: { scale: '2', 'connect.decimal.precision': '10' },
    },
    { field: 'ordered_at', type: 'int64', name: 'org.apache.kafka.connect.data.Timestamp' },
  ],
}

export async function runWarehouse(name: string): Promise<void> {
  await using running = new AsyncDisposableStack()
  const { folder, work, connector, topic, bootstrapServers, producer } = await prepareExport(
    name,
    running,
  )
  console.log('MinIO and Python come from conda-forge and the emulator from PyPI, once.')
  const s3 = running.use(await S3Server.start())
  const python = await pythonWith(
    name,
    readFileSync(join(folder, 'requirements.txt'), 'utf8').trim().split('\n'),
    join(await condaPackage('python', '3.12'), 'bin/python'),
  )
  const load = startEmulator(python, folder, work, s3, running)
  const connect = running.use(await testConnect({ bootstrapServers }, { plugins: [s3Sink] }))
  const here = {
    ...s3.connectorConfig,
    'flush.size': ORDERS_PER_FILE,
    'rotate.schedule.interval.ms': -1,
  }
  await connect.run(connector.name, { ...connector.config, ...here })

  let count = 0
  // The last round has no new orders, and must load nothing.
  for (const end of [2000, 3000, 3000]) {
    const sent: Promise<unknown>[] = []
    for (; count < end; count++) {
      const payload = {
        id: count,
        customer: CUSTOMERS[count % 3],
        amount: 19.99,
        ordered_at: START_MS + count,
      }
      const value = JSON.stringify({ schema: SCHEMA, payload })
      sent.push(producer.send({ topic, partition: count % 2, value }))
    }
    await Promise.all(sent)
    await connect.until(async () => (await s3.count(`topics/${topic}/`)) === end / ORDERS_PER_FILE)
    const totals = await load()
    console.log(`After ${end} orders, the rows, ids, customers, sum and last time are ${totals}`)
    assert.equal(totals, `${end} ${end} 3 ${((end * 1999) / 100).toFixed(2)} ${START_MS + end - 1}`)
  }
}

/** Returns the function that runs one load, and resolves to the totals of the table. */
function startEmulator(
  python: string,
  folder: string,
  cwd: string,
  { connectorConfig: s3 }: S3Server,
  running: AsyncDisposableStack,
): () => Promise<string> {
  const env = {
    ...process.env,
    AWS_ENDPOINT_URL: s3['store.url'],
    AWS_ACCESS_KEY_ID: s3['aws.access.key.id'],
    AWS_SECRET_ACCESS_KEY: s3['aws.secret.access.key'],
    AWS_DEFAULT_REGION: 'us-east-1',
    HOME: cwd,
    TMPDIR: cwd,
    // The example's folder gets no cache, and the packages are not compiled for each run.
    PYTHONPYCACHEPREFIX: join(python, '../../bytecode'),
  }
  const child = spawn(python, [join(folder, 'emulate.py')], {
    cwd,
    env,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const ended = once(child, 'exit')
  running.defer(async () => {
    child.kill('SIGKILL')
    await ended
  })
  // If it has failed, its output says why.
  child.stdin.on('error', () => {})
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  return async () => {
    child.stdin.write('load\n')
    for (let line = await lines.next(); !line.done; line = await lines.next())
      if (line.value.startsWith('totals ')) return line.value.slice('totals '.length)
    throw new Error('The emulator has exited')
  }
}
