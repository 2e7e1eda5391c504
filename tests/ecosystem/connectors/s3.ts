import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { createNodeWorld } from '@samsa/node-runtime'
import { S3Store } from '@samsa/object-store/s3'
import { programsDir, lakePython } from '../../harness/artifacts.ts'
import { mustRun, sleep } from '../../harness/children.ts'
import { S3Server } from '../../harness/servers/s3.ts'
import { changeEvents } from './parquet-changes.ts'
import { becomes, connectorSuite, FULL_PAYLOAD, schemaless, typedRecord } from './pipeline.ts'
import type { Pipeline } from './pipeline.ts'

const NULLS =
  '"text":null,"small":null,"ratio":null,"flag":null,"blob":null,"price":null,"day":null,"time":null,"at":null'
const PAYLOADS = [
  FULL_PAYLOAD,
  `{"id":2,${NULLS},"lines":null,"tags":null}`,
  `{"id":3,${NULLS},"lines":[],"tags":{}}`,
]
const IN_PYTHON = String.raw`"blob":"b'\\x00\\xff'","price":"-1.50","day":"2022-01-08","time":"01:02:03.004000","at":"2023-11-14 22:13:20.123000+00:00"`

export const s3 = connectorSuite(
  'connect-s3',
  'The S3 sink with MinIO: formats that pyarrow, fastavro and DuckDB read, and exactly-once with kills',
  async (pipeline, smoke) => {
    await using server = await S3Server.start()
    await secondWriter(server)
    await formats(pipeline, server)
    await changeEvents(pipeline, server)
    if (smoke) return
    await byteArrays(pipeline, server)
    await kills(pipeline, server)
    await pipeline.worker.put('lost', {
      ...server.connectorConfig,
      topics: 'typed',
      's3.bucket.name': 'absent',
    })
    await becomes(
      'the report of a missing bucket',
      async () => /s3:\/\/absent.*NoSuchBucket/.test(pipeline.worker.output),
      true,
    )
  },
)

async function secondWriter({ url, connectorConfig: config }: S3Server): Promise<void> {
  const options = {
    endpoint: url,
    accessKeyId: config['aws.access.key.id'],
    secretAccessKey: config['aws.secret.access.key'],
  }
  const store = new S3Store(config['s3.bucket.name'], 'writers/', options, createNodeWorld().clock)
  assert.equal(await store.create('a', Buffer.from('first')), true)
  assert.equal(await store.create('a', Buffer.from('second')), false)
  const first = await store.getTagged('a')
  assert.ok(await store.putTagged('a', Buffer.from('third'), first?.etag))
  assert.equal(await store.putTagged('a', Buffer.from('fourth'), first?.etag), undefined)
  assert.equal(String(await store.get('a', { position: 1, length: 3 })), 'hir')
  await store.delete('a')
  store.close()
}

async function formats({ kafka, worker, log }: Pipeline, server: S3Server): Promise<void> {
  await kafka.createTopic('typed')
  await kafka.produce('typed', PAYLOADS.map(typedRecord))
  const files: string[] = []
  for (const [format, codecs] of Object.entries({
    avro: ['null', 'deflate', 'snappy', 'zstandard'],
    parquet: ['none', 'snappy', 'gzip', 'zstd'],
  }))
    for (const codec of codecs) {
      const name = `${format}-${codec}`
      await worker.put(name, {
        ...server.connectorConfig,
        topics: 'typed',
        'topics.dir': name,
        'flush.size': '3',
        'format.class': format,
        [`${format}.codec`]: codec,
      })
      await becomes(
        `the number of objects of ${name}`,
        async () => (await server.objects(name)).size,
        1,
      )
      await worker.request('DELETE', `/connectors/${name}`)
      for (const [key, bytes] of await server.objects(name)) {
        const file = join(server.dir, `${name}-${basename(key)}`)
        writeFileSync(file, bytes)
        files.push(file)
      }
    }
  const lines = (
    await mustRun(await lakePython(), [join(programsDir, 'python/read_objects.py'), ...files])
  ).stdout.split('\n')
  files.forEach((file, index) =>
    log.equal(
      basename(file),
      lines[index],
      `[${PAYLOADS.join().replace(/"blob".*?"at":\d+/, IN_PYTHON)}]`,
    ),
  )
}

async function byteArrays({ kafka, worker, log }: Pipeline, server: S3Server): Promise<void> {
  const line = 'a'.repeat(1000)
  await kafka.createTopic('raw')
  await kafka.produce('raw', [{ value: line }, { value: null }, { value: 'b' }])
  for (const level of ['0', '9']) {
    const name = `raw-${level}`
    await worker.put(name, {
      ...server.connectorConfig,
      topics: 'raw',
      'topics.dir': name,
      'flush.size': '2',
      'value.converter': 'org.apache.kafka.connect.converters.ByteArrayConverter',
      'format.class': 'io.confluent.connect.s3.format.bytearray.ByteArrayFormat',
      'format.bytearray.extension': '.txt',
      'format.bytearray.separator': String.raw`\u0001\t`,
      'behavior.on.null.values': 'ignore',
      's3.compression.type': 'gzip',
      's3.compression.level': level,
    })
    await becomes(
      `the number of objects of ${name}`,
      async () => (await server.objects(name)).size,
      1,
    )
    await worker.request('DELETE', `/connectors/${name}`)
    for (const [key, bytes] of await server.objects(name))
      log.equal(
        `the extension, contents and compression of ${name}`,
        [key.endsWith('.txt.gz'), gunzipSync(bytes).toString(), bytes.length < line.length],
        [true, `${line}\u0001\tb\u0001\t`, level === '9'],
      )
  }
  log.check('the tombstone is logged', /skipped.*tombstones.*raw-0 at offset 1/.test(worker.output))
}

/**
 * Objects end by the wall clock, and the group is set back after each kill, as if its last commits
 * had been lost.
 */
async function kills({ kafka, worker, log }: Pipeline, server: S3Server): Promise<void> {
  await kafka.createTopic('events', { partitions: 3 })
  await worker.put('events', {
    ...server.connectorConfig,
    ...schemaless,
    topics: 'events',
    'tasks.max': '2',
    'flush.size': '1500',
    'rotate.schedule.interval.ms': '700',
    'partitioner.class': 'field',
    'partition.field.name': 'kind',
    's3.compression.type': 'gzip',
    'retry.backoff.ms': '500',
  })
  const caughtUp = () => kafka.groups.caughtUp('connect-events', 'events', { timeoutMs: 120_000 })
  let count = 0
  const produce = async (): Promise<void> => {
    for (let round = 0; round < 10; round++) {
      await kafka.produce(
        'events',
        Array.from({ length: 1000 }, () => JSON.stringify({ kind: count % 2, id: count++ })),
      )
      await sleep(150)
    }
  }
  await using admin = kafka.client().admin()
  for (const victim of [worker, server, worker]) {
    await produce()
    await caughtUp()
    const offsets = (await kafka.groups.offsets('connect-events')).map(
      ({ topic, partition, offset }) => ({ topic, partition, offset }),
    )
    await produce()
    await victim.kill()
    await produce()
    if (victim === worker)
      await becomes(
        'the number of rejected offsets',
        async () =>
          (await admin.alterConsumerGroupOffsets('connect-events', offsets)).errors().size,
        0,
      )
    await victim.start()
  }
  await caughtUp()
  const objects = [...(await server.objects('topics/events')).values()]
  const ids = objects.flatMap((bytes) =>
    gunzipSync(bytes)
      .toString()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).id),
  )
  log.equal('stored and different records', [ids.length, new Set(ids).size], [count, count])
  log.note(`${ids.length} of ${count} records in ${objects.length} objects`)
}
