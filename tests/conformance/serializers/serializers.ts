import { join } from 'node:path'
import { inspect, isDeepStrictEqual } from 'node:util'
import { Kafka } from '@samsa/client'
import { schemaDeserializer, SchemaRegistryClient, schemaSerializer } from '@samsa/serde'
import type { SerializerOptions } from '@samsa/serde'
import { programsDir, serializersPython } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { cases, protoFiles, toComparable } from './cases.ts'
import type { Case, Echo, Peer, Task, WireRecord } from './cases.ts'
import { confluentJavaScript } from './confluent-javascript.ts'

export const serializers: Suite = {
  name: 'serializers',
  title:
    "Confluent's Python and JavaScript serializers read our records and write the same bytes, which a validating broker accepts",
  ownNode: true,
  async run({ log, nodes }) {
    const address = `127.0.0.1:${await freePort()}`
    const topics = cases.flatMap(({ name }) => [name, `${name}-python`, `${name}-javascript`])
    const rules = Object.fromEntries(
      topics.map((topic) => [`schema.validation.value.${topic}`, 'payload']),
    )
    // Peers have no registry of their own.
    const peers = nodes > 1 ? { 'schema.validation.registry.url': `http://${address}` } : {}
    const node = await BrokerNode.start('samsa', {
      settings: { 'registry.listener': address, ...peers, ...rules },
    })
    try {
      await exchange(log, `http://${address}`, node.bootstrap)
    } finally {
      await node.stop()
    }
  },
}

async function exchange(log: Transcript, url: string, bootstrapServers: string): Promise<void> {
  const registry = new SchemaRegistryClient({ url, maxRetries: 8 })
  await using producer = new Kafka({ bootstrapServers }).producer()
  const written = new Map<Task, Case>()
  for (const testCase of cases) {
    for (const schemaIdLocation of ['prefix', 'header'] as const) {
      const record = await write(registry, testCase.name, testCase, { schemaIdLocation })
      written.set(
        {
          topic: testCase.name,
          type: testCase.schema.type,
          message: testCase.schema.message,
          record,
        },
        testCase,
      )
    }
  }

  let count = 0
  async function check(peer: Peer, task: Task, testCase: Case, echo: Echo): Promise<void> {
    const schemaIdLocation = task.record.header === undefined ? 'prefix' : 'header'
    const name = `${peer}, ${testCase.name}, ${schemaIdLocation}`
    count++
    if ('error' in echo) return log.check(name, false, echo.error)
    const { view, topic, record } = echo
    log.equal(`${name}: the value that it reads`, toComparable(view), toComparable(testCase.value))
    if (testCase.followsMap !== true || peer !== 'javascript')
      log.equal(
        `${name}: the bytes`,
        await write(registry, topic, testCase, { schemaIdLocation, useLatestVersion: true }),
        record,
      )
    const { value, headers } = buildRecord(record)
    for (const reader of [testCase.schema, undefined]) {
      const read = await schemaDeserializer(registry, reader)
        .read(value, { topic, isKey: false, headers })
        .catch(String)
      log.check(
        `${name}: the value that we read`,
        isDeepStrictEqual(read, testCase.value),
        inspect(read),
      )
    }
    await producer.send({ topic, value, headers })
    if (Buffer.isBuffer(testCase.value)) return
    const rejection = await producer
      .send({ topic, value: value.subarray(0, -1), headers })
      .catch((error) => error)
    log.equal(
      `${name}: the broker rejects it without its last byte`,
      rejection.errorName,
      'INVALID_RECORD',
    )
  }

  const forPeer = (peer: Peer) =>
    [...written].filter(([, { without = [] }]) => !without.includes(peer))
  const stdin = JSON.stringify({
    files: protoFiles,
    tasks: forPeer('python').map(([task]) => task),
  })
  const { stdout } = await mustRun(
    await serializersPython(),
    [join(programsDir, 'python/serializers.py'), url],
    {
      stdin,
      timeoutMs: 300_000,
    },
  )
  const { descriptors, echoes } = JSON.parse(stdout)
  for (const [task, testCase] of forPeer('python'))
    await check('python', task, testCase, echoes.shift())
  const javaScript = await confluentJavaScript(url, Buffer.from(descriptors, 'hex'))
  for (const [task, testCase] of forPeer('javascript'))
    await check(
      'javascript',
      task,
      testCase,
      await javaScript(task).catch((error: unknown) => ({ error: String(error) })),
    )
  log.note(`${count} records in both directions`)
}

async function write(
  registry: SchemaRegistryClient,
  topic: string,
  { schema, value }: Case,
  options: SerializerOptions,
): Promise<WireRecord> {
  const headers: { key: string; value: Buffer }[] = []
  const bytes = await schemaSerializer(
    registry,
    schema,
    options,
  )(value, { topic, isKey: false, headers })
  return { value: bytes?.toString('hex') ?? '', header: headers[0]?.value.toString('hex') }
}

function buildRecord({ value, header }: WireRecord) {
  return {
    value: Buffer.from(value, 'hex'),
    headers:
      header === undefined ? [] : [{ key: '__value_schema_id', value: Buffer.from(header, 'hex') }],
  }
}
