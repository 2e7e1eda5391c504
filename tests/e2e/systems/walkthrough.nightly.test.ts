// What depends on the operating system or the processor, with real files and processes. It needs
// the clone and the default ports. The workflows run it on each system, and emulated.ts under Wine
// and QEMU.
import assert from 'node:assert/strict'
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { after, test } from 'node:test'
import { isFree } from '@samsa/platform/setup'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import { startKafka } from '@samsa/testing'
import { exited, mustRun, run, start } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'

const TIMEOUT_MS = 600_000
const commands = process.env['COMMANDS'] ?? join(import.meta.dirname, '../../../node_modules/.bin')
process.env['PATH'] = `${commands}${delimiter}${process.env['PATH']}`
const root = mkdtempSync(join(tmpdir(), 'samsa systems '))
after(() => rmSync(root, { recursive: true, maxRetries: 10 }))
const newFolder = (): string => mkdtempSync(join(root, 'test-'))

async function shell(cwd: string, line: string): Promise<string> {
  return (await mustRun(line, [], { cwd, shell: true, timeoutMs: TIMEOUT_MS })).stdout.trim()
}

function until(goal: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  return eventually(goal, async () => ((await holds()) ? undefined : 'not yet'), TIMEOUT_MS)
}

function filesIn(folder: string, pattern: RegExp): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((path) =>
    pattern.test(path),
  )
}

test('library: retention, compaction, deletion and restarts of a broker on disk', async () => {
  const dataDirectory = newFolder()
  await using kafka = await startKafka({
    dataDirectory,
    config: {
      'log.roll.ms': 1,
      'log.initial.task.delay.ms': 0,
      'log.retention.check.interval.ms': 200,
      'log.segment.delete.delay.ms': 0,
      'log.cleaner.backoff.ms': 200,
      'log.cleaner.min.cleanable.ratio': 0,
    },
    topics: [
      { name: 'expiring', configs: { 'retention.bytes': '1' } },
      { name: 'compacted', configs: { 'cleanup.policy': 'compact', 'compression.type': 'lz4' } },
      'deleted',
    ],
  })
  const values = async (topic: string): Promise<string> =>
    (await kafka.records(topic)).map(({ value }) => value).join('')
  for (const [index, value] of ['a', 'b', 'c', 'd'].entries())
    for (const topic of ['expiring', 'compacted', 'deleted'])
      await kafka.produce(topic, { key: 'key', value, timestampMs: Date.now() + 10 * index })
  await kafka.deleteTopic('deleted')
  await kafka.produce('deleted', { value: 'new' })
  await until('old segments expire', async () => (await values('expiring')) === 'd')
  await until('old values are cleaned', async () => (await values('compacted')) === 'cd')
  await until(
    'their files are gone',
    () => filesIn(dataDirectory, /(\.deleted|-delete|unlinked)$/).length === 0,
  )
  for (const crash of [false, true]) {
    await kafka.restart({ crash })
    assert.deepEqual(await Promise.all(['expiring', 'compacted', 'deleted'].map(values)), [
      'd',
      'cd',
      'new',
    ])
  }
})

test('library: a topic does not overwrite one whose name differs only in case', async () => {
  const dataDirectory = newFolder()
  const lines: string[] = []
  await using kafka = await startKafka({
    dataDirectory,
    log: (line) => void lines.push(JSON.stringify(line)),
  })
  await kafka.produce('orders', { value: 'kept' })
  const admin = kafka.client().admin()
  await admin.createTopics([{ name: 'Orders' }])
  await until(
    'it has a folder or is rejected',
    () => filesIn(dataDirectory, /Orders-0$/).length > 0 || lines.join().includes('only in case'),
  )
  await admin.deleteTopics(['Orders'])
  await kafka.restart()
  assert.equal((await kafka.records('orders'))[0]?.value, 'kept')
})

test('library: Streams continues with its store', async (context) => {
  const stateDir = newFolder()
  await using kafka = await startKafka({ topics: ['words', 'counts'] })
  for (const count of [1, 2]) {
    const builder = new StreamsBuilder()
    builder.stream('words').groupByKey().count().toStream().mapValues(String).to('counts')
    const streams = new KafkaStreams(builder.build(), {
      applicationId: 'count',
      bootstrapServers: kafka.bootstrapServers,
      stateDir,
      commitIntervalMs: 100,
    })
    context.after(() => streams.close())
    await streams.start()
    await kafka.produce('words', { key: 'word', value: '' })
    const records = await kafka.records('counts', { atLeast: count, timeoutMs: TIMEOUT_MS })
    await streams.close()
    assert.equal(records.at(-1)?.value, String(count))
    assert.equal(filesIn(stateDir, /checkpoint$/).length, 1)
  }
})

test("node: the README's commands, the doctor and a restart", async (context) => {
  const cwd = newFolder()
  context.after(() => shell(cwd, 'samsa stop'))
  for (const isFirst of [true, false]) {
    const node = start('samsa start', [], { cwd, shell: true })
    let output = ''
    for (const stream of [node.stdout, node.stderr]) stream.on('data', (text) => (output += text))
    await until('the node is ready', () => output.includes('Ready for') || node.exitCode !== null)
    assert.equal(node.exitCode, null, output)
    if (isFirst) {
      await shell(cwd, 'samsa topics create greetings --partitions 3')
      await shell(cwd, 'echo hello| samsa produce greetings')
      assert.match(
        await shell(cwd, 'kafka-topics --bootstrap-server 127.0.0.1:9092 --describe'),
        /PartitionCount: 3/,
      )
      assert.equal((await fetch('http://127.0.0.1:8080')).status, 200)
      const doctor = await run('samsa doctor', [], { cwd, shell: true, timeoutMs: TIMEOUT_MS })
      assert.match(doctor.stdout, /samsa secure/, doctor.stderr)
      assert.doesNotMatch(doctor.stdout, /cannot start|chmod/)
    } else {
      assert.equal(
        await shell(cwd, 'samsa consume greetings --from-beginning --until-end'),
        'hello',
      )
    }
    assert.equal(await shell(cwd, 'samsa stop'), 'Samsa has stopped.')
    assert.ok(await isFree(9092))
    assert.equal(await exited(node), 0, output)
    assert.doesNotMatch(output, /ERROR/)
    assert.ok(existsSync(join(cwd, 'samsa-data/.kafka_cleanshutdown')))
  }
})

test("cluster: the README's commands", async (context) => {
  const cwd = newFolder()
  context.after(() => shell(cwd, 'samsa stop'))
  await shell(cwd, 'samsa cluster start --brokers 3 --detach')
  await shell(cwd, 'samsa secure')
  await until('it is healthy', async () => (await shell(cwd, 'samsa cluster status')) !== '')
  assert.equal(await shell(cwd, 'samsa stop'), 'The cluster has stopped.')
  assert.equal(filesIn(cwd, /\.kafka_cleanshutdown$/).length, 3)
})
