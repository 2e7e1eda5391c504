import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { Kafka } from '../src/index.ts'

const skip = process.platform === 'win32' && 'it needs signals'

/** A program that reads topic `t` as the only member of group `g` and prints the records. */
function program(bootstrapServers: string, extra: string): ChildProcess {
  const source = `
    import { Kafka, closeOnSignals } from '${new URL('../src/index.ts', import.meta.url).href}'
    const kafka = new Kafka({ bootstrapServers: '${bootstrapServers}' })
    const consumer = kafka.consumer({ groupId: 'g', autoOffsetReset: 'earliest', valueDeserializer: 'string' })
    ${extra}
    consumer.subscribe('t')
    for await (const { value } of consumer) console.log(value)`
  return spawn(process.execPath, ['--no-warnings', '--input-type=module', '-e', source], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
}

async function ended(
  child: ChildProcess,
  signal: NodeJS.Signals,
): Promise<readonly [code: number | null, signal: string | null]> {
  const exit = once(child, 'exit')
  child.kill(signal)
  const [code, by] = await exit
  return [code, by]
}

test(
  'with closeOnSignals a consumer leaves its group at Ctrl-C, and the next one receives records at once',
  { skip },
  async () => {
    await using broker = await startKafka({ topics: ['t'] })
    await using admin = new Kafka({ bootstrapServers: broker.bootstrapServers }).admin()
    const members = async (): Promise<number> =>
      (await admin.describeConsumerGroups(['g'])).one('g').members.length
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      await broker.produce('t', [{ value: signal }])
      const child = program(broker.bootstrapServers, 'closeOnSignals(kafka)')
      assert.ok(child.stdout)
      const [printed] = await once(child.stdout, 'data')
      assert.equal(String(printed), `${signal}\n`)
      // The signal terminates the process, as without the client.
      assert.deepEqual(await ended(child, signal), [null, signal])
      assert.equal(await members(), 0)
    }
    const vanishing = program(broker.bootstrapServers, '')
    await broker.produce('t', [{ value: 'last' }])
    assert.ok(vanishing.stdout)
    await once(vanishing.stdout, 'data')
    await ended(vanishing, 'SIGINT')
    assert.equal(await members(), 1, 'without it the member remains until the session timeout')
  },
)

test(
  'with closeOnSignals an endless poll loop does not terminate the process before all is closed',
  { skip },
  async () => {
    await using broker = await startKafka({ topics: ['t', 'out'] })
    await broker.produce('t', 'v')
    const child = program(
      broker.bootstrapServers,
      `closeOnSignals(kafka)
    void kafka.producer({ lingerMs: 60_000 }).send({ topic: 'out', value: 'waits' })
    consumer.subscribe('t')
    for (;;) for (const { value } of await consumer.poll()) console.log(value)`,
    )
    assert.ok(child.stdout)
    await once(child.stdout, 'data')
    assert.deepEqual(await ended(child, 'SIGTERM'), [null, 'SIGTERM'])
    assert.deepEqual(
      [await broker.groups.lag('g', 't'), (await broker.records('out')).length],
      [0, 1],
    )
  },
)

test('of two calls of closeOnSignals, the slower one ends the process', { skip }, async () => {
  await using broker = await startKafka({ topics: ['t'] })
  await broker.produce('t', 'v')
  const child = program(
    broker.bootstrapServers,
    'closeOnSignals(kafka); closeOnSignals({ close() {} })',
  )
  assert.ok(child.stdout)
  await once(child.stdout, 'data')
  assert.deepEqual(await ended(child, 'SIGTERM'), [null, 'SIGTERM'])
  assert.deepEqual((await broker.groups.describe('g')).members, [])
})

test('closing a Kafka waits for a producer that is already closing', async () => {
  await using broker = await startKafka({ topics: ['t'] })
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers })
  const producer = kafka.producer()
  const offsets: number[] = []
  const sent = producer
    .send({ topic: 't', value: 'waits' })
    .then(({ offset }) => offsets.push(offset))
  const closing = producer.close()
  await kafka.close()
  assert.deepEqual(offsets, [0])
  await Promise.all([sent, closing])
})

test('the timeout of a later close ends the first, and fails the records in flight', async () => {
  await using broker = await startKafka({ topics: ['t'] })
  const producer = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer()
  const dropped = broker.faults.drop('Produce')
  const rejected = assert.rejects(
    producer.send({ topic: 't', value: 'waits' }),
    /closed before the record was acknowledged/,
  )
  await dropped.done
  await Promise.all([producer.close(), producer.close({ timeoutMs: 1 }), rejected])
})

test('closing a Kafka only closes its own clients', async () => {
  await using broker = await startKafka({ topics: ['t'] })
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers })
  const other = new Kafka({ bootstrapServers: broker.bootstrapServers }).producer()
  const producer = kafka.producer({ lingerMs: 1000 })
  await producer.prepare('t')
  const sent = producer.send({ topic: 't', value: 'waits' })
  const consumer = kafka.consumer({ groupId: 'g' })
  const closed = kafka.producer()
  await closed.close()
  await kafka.close()
  assert.equal((await sent).offset, 0)
  await assert.rejects(producer.send({ topic: 't', value: 'v' }), /closed/)
  assert.throws(() => consumer.subscribe('t'), /closed/)
  await other.send({ topic: 't', value: 'v' })
  await other.close()
})
