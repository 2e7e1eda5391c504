import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate as turn } from 'node:timers/promises'

import { Prng } from '@samsa/stdx'

import { readStreamsConfig } from '../config/streams-config.ts'
import { Serdes, StreamsBuilder } from '../index.ts'
import type { ProcessorContext, Serde, StreamsConfig } from '../index.ts'
import { JOIN_EMIT_INTERVAL } from '../operators/time.ts'
import { TaskState } from '../state/task-state.ts'
import { ThreadState } from '../state/thread-state.ts'
import { StreamTask } from './stream-task.ts'
import type { TaskOutput } from './task-output.ts'

/** One task, whose records are written as `key=value@timestamp`. */
function createTask(
  define: (builder: StreamsBuilder) => void,
  given: StreamsConfig = {},
  lags?: Map<string, number>,
) {
  const builder = new StreamsBuilder()
  define(builder)
  const [subtopology] = builder.build().plan('app', {}).subtopologies
  assert.ok(subtopology)
  const time = { nowMs: 0 }
  const clock = {
    nowMs: () => time.nowMs,
    monotonicMs: () => time.nowMs,
    after: () => assert.fail('a task sets no timer'),
  }
  const thread = new ThreadState({ clock, cacheMaxBytes: 0 })
  const state = new TaskState({
    applicationId: 'app',
    taskId: '0_0',
    partition: 0,
    stores: subtopology.stores,
    thread,
    exactlyOnce: false,
  })
  const sent: { topic: string; text: string; headers: Record<string, string> }[] = []
  const output: TaskOutput = {
    partitionCount: () => 1,
    send: (topic, _, key, value, timestamp, headers) => {
      if (value !== null && value.length > 100) throw new RangeError('too large')
      sent.push({
        topic,
        text: `${String(key)}=${String(value)}@${timestamp}`,
        headers: Object.fromEntries(headers.map((header) => [header.key, String(header.value)])),
      })
    },
  }
  const config = readStreamsConfig({ applicationId: 'app', ...given })
  const task = new StreamTask({
    id: '0_0',
    subtopology,
    config,
    clock,
    output,
    state,
    ...(lags && { lagOf: ({ topic }) => lags.get(topic) }),
  })
  task.initialize()
  let offset = 0
  return {
    task,
    time,
    sent,
    out: (topic = 'out') =>
      sent.filter((record) => record.topic === topic).map((record) => record.text),
    add: (topic: string, ...records: string[]) => {
      for (const [key = '', value = '', timestamp = 0] of records.map((record) =>
        record.split(/[=@]/),
      ))
        task.add({
          topic,
          offset: offset++,
          key: Buffer.from(key),
          value: Buffer.from(value),
          timestamp: Number(timestamp),
          headers: [],
        })
    },
    drain: async () => {
      while (task.process(Infinity) > 0 || task.inFlight > 0) await task.settle()
    },
  }
}

/** An asynchronous identity whose calls the test ends. */
function gates() {
  const open = new Map<string, PromiseWithResolvers<string>>()
  return {
    running: () => [...open.keys()],
    call: async (value: string) =>
      await (open.set(value, Promise.withResolvers()).get(value)?.promise ?? ''),
    end: async (value: string, error?: Error) => {
      if (error === undefined) open.get(value)?.resolve(value)
      else open.get(value)?.reject(error)
      open.delete(value)
      await turn()
    },
  }
}

test('calls with different keys overlap, calls with one key do not, and results keep the order of the input', async () => {
  const { call, end, running } = gates()
  const { task, add, out } = createTask((builder) => builder.stream('in').mapValues(call).to('out'))
  add('in', 'a=1', 'a=2', 'b=3')
  task.process(Infinity)
  assert.deepEqual(running(), ['1', '3'])
  await end('3')
  assert.deepEqual(out(), [])
  await end('1')
  assert.deepEqual([running(), out(), task.inFlight], [['2'], ['a=1@0'], 2])
  await end('2')
  assert.deepEqual([out(), task.inFlight], [['a=1@0', 'a=2@0', 'b=3@0'], 0])
})

test('keys that are equal objects share their order', () => {
  const { call, running } = gates()
  const { task, add } = createTask((builder) =>
    builder.stream('in', { key: Serdes.json<object>() }).mapValues(call),
  )
  add('in', '{"a":1,"b":2}=1', '{"b":2,"a":1}=2', '{"a":2}=3')
  task.process(Infinity)
  assert.deepEqual(running(), ['1', '3'])
})

test('async.max.in.flight limits the calls and the input, also behind a flatMap', async () => {
  const { call, end, running } = gates()
  const { task, add } = createTask(
    (builder) =>
      builder
        .stream('in')
        .flatMap((_, text) => text.split('').map((letter) => [letter, letter] as const))
        .mapValues(call),
    { asyncMaxInFlight: 2 },
  )
  add('in', 'k=abc', 'k=d')
  assert.equal(task.process(Infinity), 1)
  assert.deepEqual(running(), ['a', 'b'])
  await end('b')
  assert.deepEqual([running(), task.process(Infinity)], [['a', 'c'], 0])
})

test('a slow key takes in only what a commit can wait for', async () => {
  const { call, end } = gates()
  const { task, add, time } = createTask((builder) => builder.stream('in').mapValues(call))
  add('in', 'k=first')
  task.process(Infinity)
  time.nowMs += 4000
  await end('first')
  add('in', 'k=1', 'k=2', 'k=3')
  assert.equal(task.process(Infinity), 2)
})

test('windows, joins and punctuators after asynchronous steps give the results of synchronous ones', async () => {
  const run = async (seed: number, isAsync: boolean): Promise<string[][]> => {
    const [random, delays] = [new Prng(seed), new Prng(seed)]
    const slowly = async (value: string): Promise<string> => {
      for (let left = delays.below(30); left > 0; left--) await Promise.resolve()
      return value
    }
    const step = (value: string) => (isAsync && delays.below(4) > 0 ? slowly(value) : value)
    const { add, out, drain } = createTask((builder) => {
      const mapped = builder.stream('in').mapValues(step).mapValues(step)
      mapped.leftJoin(builder.table('table'), (left, right) => `${left}+${right}`).to('out')
      mapped
        .groupByKey()
        .windowedBy({ sizeMs: 5 })
        .count()
        .toStream()
        .map(({ key, start }, count) => [key, `${start}:${count}`])
        .to('windows')
      mapped
        .process((context) => {
          let seen = 0
          context.schedule(20, 'stream-time', (timestamp) =>
            context.forward({ key: 'seen', value: `${seen}`, timestamp, headers: [] }),
          )
          return { process: () => void seen++ }
        })
        .to('ticks')
    })
    for (let at = 0; at < 100; at++)
      add(
        random.below(5) === 0 ? 'table' : 'in',
        `k${random.below(4)}=${at}@${at + random.below(4)}`,
      )
    await drain()
    return [out(), out('windows'), out('ticks')]
  }
  for (let seed = 0; seed < 10; seed++)
    assert.deepEqual(await run(seed, true), await run(seed, false))
})

test('after an await a processor still sees its own input', async () => {
  const { call, end } = gates()
  const { task, add, out } = createTask((builder) =>
    builder
      .stream('in')
      .process((context) => ({
        async process(record) {
          await call(record.value)
          context.forward({ ...record, value: `${context.recordMetadata()?.offset}` })
        },
      }))
      .to('out'),
  )
  add('in', 'a=x', 'b=y', 'c=z')
  task.process(Infinity)
  for (const value of ['z', 'x', 'y']) await end(value)
  assert.deepEqual(out(), ['a=0@0', 'b=1@0', 'c=2@0'])
})

test('an asynchronous punctuator runs alone', async () => {
  const { call, end } = gates()
  const { task, add, out, time, drain } = createTask((builder) =>
    builder
      .stream('in')
      .process((context) => {
        context.schedule(10, 'wall-clock-time', async (timestamp) =>
          context.forward({ key: 'k', value: await call('tick'), timestamp, headers: [] }),
        )
        return { process: (record) => context.forward(record) }
      })
      .to('out'),
  )
  time.nowMs = 10
  task.punctuateWallClock()
  add('in', 'a=1')
  assert.equal(task.process(Infinity), 0)
  await end('tick')
  await drain()
  assert.deepEqual(out(), ['k=tick@10', 'a=1@0'])
})

test('forward() outside of a call throws, and a closed task discards late results', async () => {
  const { call, end } = gates()
  let leaked: ProcessorContext<string, string> | undefined
  const { task, add, out } = createTask((builder) =>
    builder
      .stream('in')
      .process((context) => ({ process: (record) => (leaked = context).forward(record) }))
      .mapValues(call)
      .to('out'),
  )
  add('in', 'a=1')
  task.process(1)
  assert.throws(
    () => leaked?.forward({ key: 'k', value: 'v', timestamp: 0, headers: [] }),
    /after its work had ended/,
  )
  task.close()
  await end('1')
  assert.deepEqual(out(), [])
})

test('a rejection fails the task before the next call of its key', async () => {
  const { call, end, running } = gates()
  const { task, add, out } = createTask((builder) =>
    builder.stream('in').mapValues(call, { name: 'look-up' }).to('out'),
  )
  add('in', 'a=1', 'b=2', 'b=3')
  task.process(Infinity)
  await end('2', new Error('boom'))
  await end('1')
  await assert.rejects(task.settle(), /in look-up at offset 1 of in-0: boom/)
  assert.deepEqual([out(), running()], [['a=1@0'], []])
})

test('each kind of failure can be skipped, and its input becomes a dead letter', async () => {
  const handlers = {
    deserializationExceptionHandler: 'continue',
    processingExceptionHandler: 'continue',
    productionExceptionHandler: 'continue',
  } as const
  const { task, add, out, sent, drain } = createTask(
    (builder) =>
      builder
        .stream('in', { value: Serdes.json<number>() })
        .mapValues(async (value) =>
          value === 1 ? await Promise.reject(new TypeError('one')) : value,
        )
        .mapValues((value) => 'x'.repeat(value))
        .to('out'),
    { ...handlers, errorsDeadLetterQueueTopicName: 'dead' },
  )
  add('in', 'a={', 'a=1@7', 'a=-1', 'a=200', 'a=2')
  await drain()
  assert.deepEqual(
    [out(), out('dead'), task.scope.dropped],
    [['a=xx@0'], ['a={@0', 'a=1@7', 'a=-1@0', 'a=200@0'], 4],
  )
  const details = ['exception', 'message', 'topic', 'partition', 'offset'].map(
    (name) => sent[1]?.headers[`__streams.errors.${name}`],
  )
  assert.deepEqual(details, ['TypeError', 'one', 'in', '0', '1'])
})

test('a sink after an asynchronous step fails like any other', async () => {
  const { add, out, drain } = createTask(
    (builder) =>
      builder
        .stream('in')
        .mapValues(async (value) => value)
        .to((_key, value) => (value === 'none' ? assert.fail('boom') : value)),
    { processingExceptionHandler: 'continue', errorsDeadLetterQueueTopicName: 'dead' },
  )
  add('in', 'a=none', 'a=o/t', 'a=out')
  await drain()
  assert.deepEqual([out(), out('dead')], [['a=out@0'], ['a=none@0', 'a=o/t@0']])
})

test('the last commit waits for the promise of close()', async () => {
  const { task, add, out } = createTask((builder) =>
    builder
      .stream('in')
      .process((context: ProcessorContext<string, string>) => ({
        process() {},
        async close() {
          await turn()
          context.forward({ key: 'a', value: 'last', timestamp: 1, headers: [] })
        },
      }))
      .to('out'),
  )
  add('in', 'a=1')
  task.process(1)
  await task.finish()
  assert.deepEqual(out(), ['a=last@1'])
})

test('a skipped record leaves the buffer of a join', async () => {
  const { add, out, drain } = createTask(
    (builder) =>
      builder
        .stream('in')
        .leftJoin(
          builder.stream('other'),
          (value) => (value === 'bad' ? assert.fail('boom') : value),
          { timeDifferenceMs: 10 },
        )
        .to('out'),
    {
      processingExceptionHandler: 'continue',
      [JOIN_EMIT_INTERVAL]: 0,
    },
  )
  add('in', 'a=bad@1', 'b=good@2', 'c=late@100')
  await drain()
  assert.deepEqual(out(), ['b=good@2'])
})

test('a dead letter has only the beginning of a long error', () => {
  const { task, add, sent } = createTask(
    (builder) => builder.stream('in').foreach(() => assert.fail('x'.repeat(1_000_000))),
    { processingExceptionHandler: 'continue', errorsDeadLetterQueueTopicName: 'dead' },
  )
  add('in', 'a=1')
  task.process(1)
  for (const name of ['message', 'stacktrace'])
    assert.equal(sent[0]?.headers[`__streams.errors.${name}`]?.length, 4000)
})

test('a handler is asked once, may send its own dead letters, and fails the task if it throws', () => {
  const failing = (builder: StreamsBuilder): void =>
    builder
      .stream('in')
      .peek(() => {})
      .foreach(() => assert.fail('boom'))
  const deadLetters = [{ topic: 'own', key: null, value: Buffer.from('note'), timestamp: 3 }]
  const first = createTask(failing, {
    processingExceptionHandler: () => ({ result: 'fail', deadLetters }),
  })
  first.add('in', 'a=1')
  assert.throws(() => first.task.process(1), /boom/)
  assert.deepEqual(first.out('own'), ['null=note@3'])
  const second = createTask(failing, { processingExceptionHandler: () => assert.fail('worse') })
  second.add('in', 'a=1')
  assert.throws(() => second.task.process(1), /boom.*has failed too: worse/)
})

test('no handler can skip a change that its changelog has not taken', () => {
  const { task, add } = createTask(
    (builder) =>
      builder
        .stream('in')
        .groupByKey()
        .reduce((_, value) => value),
    { processingExceptionHandler: 'continue' },
  )
  add('in', `a=${'x'.repeat(200)}`)
  assert.throws(() => task.process(1), /cannot write to the changelog/)
})

test('a task waits for an empty input while it has lag, and then for max.task.idle.ms', () => {
  const lags = new Map([['a', 0]])
  const { task, add, out, time } = createTask(
    (builder) => builder.stream(['a', 'b']).to('out'),
    { maxTaskIdleMs: 50 },
    lags,
  )
  task.queue('b')
  add('a', 'k=late@9')
  time.nowMs += 100
  for (const lag of [1, 0]) {
    assert.equal(task.process(9), 0)
    lags.set('b', lag)
  }
  add('b', 'k=early@1')
  assert.equal(task.process(9), 1)
  time.nowMs += 49
  assert.equal(task.process(9), 0)
  time.nowMs += 1
  task.process(9)
  assert.deepEqual(out(), ['k=early@1', 'k=late@9'])
})

test('a record waits for its schema, and a sink for that of its topic', async () => {
  const loaded = new Set<string>()
  const load = async (name: string): Promise<unknown> => await turn().then(() => loaded.add(name))
  const value: Serde<string> = {
    prepareBytes: (bytes) => (loaded.has(String(bytes)) ? undefined : load(String(bytes))),
    prepareTopic: load,
    deserialize: (bytes) => (loaded.has(String(bytes)) ? String(bytes) : assert.fail()),
    serialize: (text, { topic }) => (loaded.has(topic) ? Buffer.from(text) : assert.fail()),
  }
  const { add, out, drain } = createTask((builder) => builder.stream('in', { value }).to('out'))
  add('in', 'a=1', 'b=2', 'c=1')
  await drain()
  assert.deepEqual(out(), ['a=1@0', 'b=2@0', 'c=1@0'])
})

test('an undefined key or value of a processor is null', () => {
  const { task, add, out } = createTask((builder) =>
    builder
      .stream('in')
      .process<string | undefined, string | undefined>((context) => ({
        process: (record) =>
          [{ key: undefined }, { value: undefined }, {}].forEach((part) =>
            context.forward({ ...record, ...part }),
          ),
      }))
      .filter((key, value) => key !== null && value !== null)
      .to('out'),
  )
  add('in', 'a=1@1')
  task.process(1)
  assert.deepEqual(out(), ['a=1@1'])
})
