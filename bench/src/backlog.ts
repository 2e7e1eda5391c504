// node bench/src/backlog.ts [CHECKOUT] [--megabytes 2000] [--seconds 20] [--readers name,…]: the
// peak memory of consumers with a slow handler, on a backlog in 200 partitions, beside kafkajs.
// With CHECKOUT, the libraries of that checkout are measured too.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Kafka } from '@samsa/client'
import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { mustRun } from '../../tests/harness/children.ts'
import { BrokerNode } from '../../tests/harness/nodes.ts'

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    megabytes: { type: 'string', default: '2000' },
    seconds: { type: 'string', default: '20' },
    'handler-ms': { type: 'string', default: '5' },
    readers: { type: 'string', default: 'kafkajs,run,loop,@samsa/kafkajs,streams' },
  },
})
const PARTITIONS = 200
const VALUE_BYTES = 10_000
/** It is passed as source, so that its imports resolve in the checkout that is measured. */
const READER = readFileSync(join(import.meta.dirname, 'clients/slow-reader.ts'), 'utf8')

/** JSON that gzip shrinks to about a tenth. */
function createValue(): Buffer {
  const readings = Array.from({ length: 200 }, () => ({
    sensor: 'temperature',
    status: 'normal',
    value: Math.round(Math.random() * 1e6),
  }))
  return Buffer.from(JSON.stringify(readings).slice(0, VALUE_BYTES))
}

async function fill(kafka: Kafka, topic: 'none' | 'gzip'): Promise<void> {
  await using admin = kafka.admin()
  ;(await admin.createTopics([{ name: topic, partitions: PARTITIONS }])).all()
  await using producer = kafka.producer({ compressionType: topic, batchSize: 500_000 })
  const length = (Number(options.megabytes) * 1e6) / PARTITIONS / VALUE_BYTES
  const values = Array.from({ length }, createValue)
  for (let partition = 0; partition < PARTITIONS; partition++)
    await producer.sendBatch(
      topic,
      values.map((value) => ({ partition, value })),
    )
}

const node = await BrokerNode.start('samsa', {})
try {
  const rows: object[] = []
  for (const compression of ['none', 'gzip'] as const) {
    await fill(new Kafka({ bootstrapServers: node.bootstrap }), compression)
    for (const reader of options.readers.split(',')) {
      for (const cwd of [repositoryDir, ...(reader === 'kafkajs' ? [] : positionals)]) {
        const flags = ['--expose-gc', '--input-type=module-typescript', '-e', READER]
        const task = [reader, node.bootstrap, compression, options.seconds, options['handler-ms']]
        const { stdout } = await mustRun(process.execPath, [...flags, ...task], {
          cwd,
          timeoutMs: 600_000,
        })
        const checkout = cwd === repositoryDir ? 'this' : 'other'
        rows.push({
          compression,
          reader,
          checkout,
          ...JSON.parse(stdout.trim().split('\n').at(-1) ?? ''),
        })
      }
    }
  }
  console.table(rows)
} finally {
  await node.stop()
  node.remove()
}
