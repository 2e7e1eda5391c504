import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { Kafka } from '@samsa/client'
import { createLogging, createNodeWorld } from '@samsa/node-runtime'
import { serve, ServiceSettings } from '@samsa/service-kit'
import { SqlClient } from '@samsa/sql-client'
import { startSqlService } from '@samsa/sql-server'
import { startPlatform } from '../index.ts'
import type { Platform } from '../index.ts'
import { nextFree } from '../setup/ports.ts'

async function copies({ bootstrapServers }: Platform, value: string): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers })
  await kafka.producer().send({ topic: 'words', value })
  const consumer = kafka.consumer({ valueDeserializer: 'string', isolationLevel: 'read_committed' })
  consumer.assign([{ topic: 'LOUD', partition: 0, offset: 0 }])
  for await (const record of consumer) if (record.value === value.toUpperCase()) break
}

test('a node runs queries without a request: those of another server, and after a restart', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-sql-'))
  const port = await nextFree(20_000 + (process.pid % 10_000), [])
  const options = {
    dataDirectory: folder.path,
    port,
    services: ['sql'],
    logLevel: 'ERROR',
  } as const
  {
    await using platform = await startPlatform(options)
    using stores = mkdtempDisposableSync(join(tmpdir(), 'samsa-sql-'))
    const world = createNodeWorld()
    const other = await serve(startSqlService, {
      settings: new ServiceSettings(),
      cluster: { world, bootstrapServers: platform.bootstrapServers },
      network: world.network,
      address: { scheme: 'http', host: '127.0.0.1', port: 0 },
      logger: createLogging({ level: 'ERROR' }).logger('other'),
      stateDir: stores.path,
      mustEncrypt: false,
    })
    await new SqlClient({ url: other.url }).execute(
      `CREATE STREAM words (word STRING) WITH (kafka_topic = 'words', value_format = 'KAFKA', partitions = 1);
      CREATE STREAM loud AS SELECT UCASE(word) AS word FROM words;`,
      { properties: { 'auto.offset.reset': 'earliest' } },
    )
    await other.close()
    await world.close()
    await copies(platform, 'first')
  }
  // Apache Kafka only accepts folders with these names.
  const folders = readdirSync(folder.path, { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  )
  const [stores, ...others] = folders.map(({ name }) => name).filter((name) => !/-\d+$/.test(name))
  assert.match(stores ?? '', /^\S+-\d+\.[^.]+-delete$/)
  assert.deepEqual(others, [])
  const readId = (): string => readFileSync(join(folder.path, `${stores}/server-id`), 'utf8')
  const id = readId()
  await using restarted = await startPlatform({
    ...options,
    config: { 'log.segment.delete.delay.ms': '0' },
  })
  await copies(restarted, 'second')
  assert.equal(readId(), id)
})
