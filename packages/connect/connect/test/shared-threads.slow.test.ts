import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { testConnect } from '../src/index.ts'
import type { Properties } from '../src/index.ts'

const PLUGINS = [import.meta.resolve('./tenant-plugins.ts')]

/** Runs `good` and `bad` in one thread. The fault of `bad` begins after both have committed. */
async function together(fault: string, properties: Properties = {}) {
  await using stack = new AsyncDisposableStack()
  const trigger = join(stack.use(mkdtempDisposableSync(join(tmpdir(), 'tenants-'))).path, 'go')
  const kafka = stack.use(await startKafka({ topics: ['good', 'bad'] }))
  const connect = stack.use(
    await testConnect(kafka, {
      plugins: PLUGINS,
      properties: {
        'task.isolation': 'shared',
        'task.shared.threads': '1',
        'task.heap.max.mb': '64',
        'task.shutdown.graceful.timeout.ms': '2000',
        'value.converter': 'StringConverter',
        ...properties,
      },
    }),
  )
  /** One for each start. */
  const threadsOf = (name: string): string[] =>
    connect.logs.flatMap(({ message }) => message.split(`${name} runs in thread `)[1] ?? [])
  const committed = async (name: string): Promise<number> =>
    Number((await connect.offsets(name))[0]?.offset?.['at'] ?? 0)
  await connect.run('good', { 'connector.class': 'Tenant', trigger })
  await connect.run('bad', { 'connector.class': 'Tenant', trigger, fault })
  await connect.until(async () => (await committed('good')) > 0 && (await committed('bad')) > 0)
  assert.deepEqual(threadsOf('good'), threadsOf('bad'), JSON.stringify(connect.logs))
  writeFileSync(trigger, '')

  /** Returns how many records of the connector were repeated. None may be missing. */
  async function continues(name: string, starts: number): Promise<number> {
    await connect.until(() => threadsOf(name).length >= starts)
    const before = await committed(name)
    await connect.until(async () => (await committed(name)) > before + 2)
    assert.deepEqual(connect.states(name), ['RUNNING', 'RUNNING'])
    assert.equal(threadsOf(name).length, starts)
    await connect.stop(name)
    const last = await committed(name)
    const values = (await kafka.records(name)).map(({ value }) => String(value))
    assert.deepEqual(
      [...new Set(values)],
      Array.from({ length: last }, (_, at) => `a:${at + 1}`),
    )
    return values.length - last
  }
  return Object.assign(stack.move(), { connect, threadsOf, continues })
}

for (const [fault, message] of [
  ['throws', /SyntaxError/],
  ['rejects', /Nobody waits/],
] as const)
  test(`a task that ${fault} in a callback fails, and its neighbour is not restarted`, async () => {
    await using pair = await together(fault)
    assert.match(await pair.connect.failure('bad'), message)
    assert.equal(await pair.continues('good', 1), 0)
  })

test('the neighbour of a task that throws after its end moves, and repeats nothing', async () => {
  await using pair = await together('lingers')
  assert.match(await pair.connect.failure('bad'), /SyntaxError/)
  assert.equal(await pair.continues('good', 2), 0)
  assert.equal(new Set(pair.threadsOf('good')).size, 2)
})

for (const [fault, message] of [
  ['exits', /exit code 3/],
  ['leaks', /has used up its heap of 64 MiB/],
] as const)
  test(`a task that ${fault} fails alone, and its neighbour continues`, async () => {
    await using pair = await together(fault)
    assert.match(await pair.connect.failure('bad'), message)
    await pair.continues('good', 2)
    assert.notEqual(pair.threadsOf('good').at(-1), pair.threadsOf('bad').at(-1))
  })

test('the neighbour of a task that blocks continues in a thread of its own', async () => {
  await using pair = await together('blocks')
  await pair.continues('good', 2)
})

test('a task that does not stop ends with its thread, after its neighbour has left', async () => {
  await using pair = await together('hangs')
  await new Promise((resolve) => setTimeout(resolve, 200))
  await pair.connect.stop('bad')
  assert.equal(await pair.continues('good', 2), 0)
  assert.equal(new Set(pair.threadsOf('good')).size, 2)
})

test('one of two busy tasks moves to a thread of its own, and repeats nothing', async () => {
  await using pair = await together('busy', { 'offset.flush.interval.ms': '500' })
  await pair.connect.until(() => pair.threadsOf('good').length + pair.threadsOf('bad').length > 2)
  for (const name of ['good', 'bad'])
    assert.equal(await pair.continues(name, pair.threadsOf(name).length), 0)
  assert.notEqual(pair.threadsOf('good').at(-1), pair.threadsOf('bad').at(-1))
})
