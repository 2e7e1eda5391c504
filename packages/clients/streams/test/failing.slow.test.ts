import assert from 'node:assert/strict'

import { MissingSourceTopicError, Serdes, ShutdownRequestedError } from '../src/index.ts'
import { EXACTLY_ONCE, counting, runningTasks, simulated, buildTopology } from './simulated.ts'

const copying = buildTopology((builder) => builder.stream('in').to('small'))

simulated('a replaced thread repeats the work of its aborted transaction once', async (cluster) => {
  let failures = 0
  const streams = cluster.instance(
    counting((value) => (value === 'bad' && failures++ === 0 ? assert.fail('boom') : value)),
    EXACTLY_ONCE,
  )
  streams.setUncaughtExceptionHandler(() => 'replace-thread')
  await streams.start()
  await cluster.send('in', 'a=x', 'a=bad')
  assert.deepEqual(await cluster.read('out', 2), ['a=1', 'a=2'])
  assert.equal(streams.metrics().find(({ name }) => name === 'failed-stream-threads')?.value, 1)
})

simulated('a thread that has lost its membership cannot commit', async (cluster) => {
  const held = Promise.withResolvers<string>()
  const config = {
    ...EXACTLY_ONCE,
    consumer: { maxPollIntervalMs: 2000, heartbeatIntervalMs: 500 },
  }
  const zombie = await cluster.start(
    counting(async () => await held.promise),
    config,
  )
  await cluster.send('in', 'a=x')
  await cluster.sleep(1000)
  await cluster.start(counting(), { ...config, stateDir: '/second' })
  await cluster.read('out', 1)
  held.resolve('x')
  await cluster.until('its return', () => runningTasks(zombie) === 1)
  assert.deepEqual(await cluster.read('out', 1), ['a=1'])
})

for (const groupProtocol of ['classic', 'streams'] as const) {
  simulated(
    `${groupProtocol}: a thread that is stuck gives up its tasks, and joins again later`,
    async (cluster) => {
      const held = Promise.withResolvers<string>()
      let calls = 0
      const topology = counting(async (value) => (calls++ === 0 ? await held.promise : value))
      const config = {
        ...EXACTLY_ONCE,
        groupProtocol,
        consumer: { maxPollIntervalMs: 2000, heartbeatIntervalMs: 500 },
      }
      const instances = [
        await cluster.start(topology, config),
        await cluster.start(topology, { ...config, stateDir: '/second' }),
      ]
      const balance = async (): Promise<void> =>
        await cluster.until('balance', () =>
          instances.every((instance) => runningTasks(instance) === 1),
        )
      await balance()
      await cluster.send('in', 'a=x')
      await cluster.until('the takeover', () =>
        instances.some((instance) => runningTasks(instance) === 2),
      )
      held.resolve('x')
      await balance()
      assert.deepEqual(await cluster.read('out', 1), ['a=1'])
    },
  )

  simulated(`${groupProtocol}: shutdown-application ends the other instances`, async (cluster) => {
    const other = await cluster.start(counting(), { groupProtocol, stateDir: '/other' })
    const failing = await cluster.start(
      counting(() => assert.fail('boom')),
      { groupProtocol },
    )
    failing.setUncaughtExceptionHandler(() => 'shutdown-application')
    other.setUncaughtExceptionHandler(() => 'replace-thread')
    await cluster.until('balance', () => runningTasks(failing) === 1)
    await cluster.send('in', 'a=x', 'd=x')
    await assert.rejects(failing.stopped(), /boom/)
    await assert.rejects(other.stopped(), ShutdownRequestedError)
    assert.deepEqual([failing.state(), other.state()], ['ERROR', 'ERROR'])
  })

  simulated(
    `${groupProtocol}: start() names a missing source and an internal topic of the wrong size`,
    async (cluster) => {
      const absent = buildTopology((builder) => builder.stream('absent').to('out'))
      await assert.rejects(
        cluster.start(absent, { groupProtocol, applicationId: 'other' }),
        new MissingSourceTopicError(['absent']),
      )
      await cluster.createTopics(3, 'app-counts-changelog')
      await assert.rejects(cluster.start(counting(), { groupProtocol }), /app-counts-changelog/)
    },
  )
}

simulated('a static member starts again as soon as its source exists', async (cluster) => {
  const config = { consumer: { groupInstanceId: 'one' } }
  const topology = buildTopology((builder) => builder.stream('late').to('out'))
  await assert.rejects(cluster.start(topology, config), MissingSourceTopicError)
  await cluster.createTopics(1, 'late')
  assert.equal(runningTasks(await cluster.start(topology, config)), 1)
})

simulated(
  'a result that the broker rejects is skipped with a dead letter, or fails the instance',
  async (cluster) => {
    await cluster.admin.createTopics([{ name: 'small', configs: { 'max.message.bytes': '200' } }])
    const large = `a=${'x'.repeat(300)}`
    await cluster.send('in', 'a=1', large, 'a=2')
    const skipping = await cluster.start(copying, {
      productionExceptionHandler: 'continue',
      errorsDeadLetterQueueTopicName: 'out',
    })
    assert.deepEqual(
      [await cluster.read('small', 2), await cluster.read('out', 1)],
      [['a=1', 'a=2'], [large]],
    )
    await skipping.close()
    for (const processingGuarantee of ['at_least_once', 'exactly_once_v2'] as const) {
      const streams = await cluster.start(copying, { applicationId: 'strict', processingGuarantee })
      await assert.rejects(streams.stopped(), /cannot send a record to topic small/)
    }
  },
)

simulated(
  'a jump of the wall clock during an asynchronous call does not fail its task',
  async (cluster) => {
    const machine = cluster.simulation.nodes.find(({ name }) => name === 'tester') ?? assert.fail()
    const jumping = counting(async (value) => {
      machine.clockOffsetMs += 600_000
      return await cluster.sleep(2000).then(() => value)
    })
    await cluster.send('in', 'a=x')
    await cluster.start(jumping)
    assert.deepEqual(await cluster.read('out', 1), ['a=1'])
  },
)

simulated(
  'a promise that never settles fails its task, and does not hold up close() beyond its timeout',
  async (cluster) => {
    let calls = 0
    const stuck = counting(async () => await new Promise(() => void calls++))
    await cluster.send('in', 'a=x')
    await assert.rejects(
      (await cluster.start(stuck, { taskTimeoutMs: 2000 })).stopped(),
      /has not settled within task.timeout.ms/,
    )
    const streams = await cluster.start(stuck)
    await cluster.until('the second call', () => calls === 2)
    assert.equal(await streams.close({ timeoutMs: 500 }), false)
    assert.match(cluster.log.join(), /close\(\) has timed out/)
    await streams.stopped()
    await cluster.start(counting())
    assert.deepEqual(await cluster.read('out', 1), ['a=1'])
  },
)

simulated('a thread that cannot return to its last commit fails', async (cluster) => {
  const called = Promise.withResolvers<void>()
  const topology = counting((value) => {
    called.resolve()
    return value
  })
  const streams = await cluster.start(topology, {
    ...EXACTLY_ONCE,
    taskTimeoutMs: 5000,
    producer: { maxBlockMs: 2000, deliveryTimeoutMs: 3000, requestTimeoutMs: 1000 },
    // The session outlasts the outage, so no rebalance brings the tasks back.
    consumer: { sessionTimeoutMs: 45_000 },
  })
  await cluster.send('in', 'a=x')
  await called.promise
  cluster.broker.kill()
  await cluster.sleep(14_000)
  cluster.broker.start()
  await cluster.until('the failure', () => streams.state() === 'ERROR' || streams.state())
  await assert.rejects(streams.stopped(), /cannot return to their last commit.*initTransactions/)
})

simulated('an instance that cannot reach its cluster closes at once', async (cluster) => {
  const global = buildTopology((builder) => builder.globalTable('in'))
  for (const [topology, config] of [
    [counting(), {}],
    [counting(), EXACTLY_ONCE],
    [counting(), { groupProtocol: 'streams' }],
    [global, {}],
  ] as const) {
    const streams = cluster.instance(topology, { ...config, bootstrapServers: 'broker:1' })
    const started = streams.start()
    await cluster.sleep(500)
    assert.equal(await streams.close({ timeoutMs: 500 }), true)
    await started
  }
})

simulated(
  'input that was deleted before it was read is skipped, unless the policy is none',
  async (cluster) => {
    await (await cluster.start(counting())).close()
    await cluster.send('in', 'a=x', 'a=x')
    await cluster.admin.deleteRecords([{ topic: 'in', partition: 0, beforeOffset: 1 }])
    await assert.rejects(
      (await cluster.start(counting(), { 'auto.offset.reset': 'none' })).stopped(),
      /in-0 has no valid committed offset/,
    )
    await cluster.start(counting())
    assert.deepEqual(await cluster.read('out', 1), ['a=1'])
  },
)

simulated('a handler that fails its task still sends its own dead letters', async (cluster) => {
  await cluster.createTopics(1, 'letters')
  const deadLetters = [{ topic: 'letters', key: Buffer.from('a'), value: Buffer.from('bad') }]
  const streams = await cluster.start(
    counting(() => assert.fail('boom')),
    { processingExceptionHandler: () => ({ result: 'fail', deadLetters }) },
  )
  await cluster.send('in', 'a=x')
  await assert.rejects(streams.stopped(), /boom/)
  assert.deepEqual(await cluster.read('letters', 1), ['a=bad'])
})

for (const response of ['replace-thread', 'shutdown-application'] as const)
  simulated(`the failure of a global store reaches the handler: ${response}`, async (cluster) => {
    await cluster.createTopics(1, 'names')
    const reading = (deserialize: () => string) =>
      buildTopology((builder) => {
        builder.globalTable('names', {
          value: { serialize: (text: string) => Buffer.from(text), deserialize },
        })
        builder.stream('in').to('out')
      })
    const other = await cluster.start(
      reading(() => ''),
      { stateDir: '/other' },
    )
    const failing = await cluster.start(reading(() => assert.fail('boom')))
    let calls = 0
    failing.setUncaughtExceptionHandler(() => {
      calls++
      return response
    })
    await cluster.send('names', 'a=Ada')
    await assert.rejects(failing.stopped(), /Cannot update the global stores.*boom/)
    assert.equal(calls, 1)
    if (response === 'shutdown-application')
      await assert.rejects(other.stopped(), ShutdownRequestedError)
  })

simulated('a handler with dead letters can skip a record of a global store', async (cluster) => {
  await cluster.send('in', 'a=not JSON')
  const deadLetters = [{ topic: 'out', key: null, value: Buffer.from('bad') }]
  await using streams = await cluster.start(
    buildTopology((builder) => builder.globalTable('in', { value: Serdes.json() })),
    { deserializationExceptionHandler: () => ({ result: 'continue', deadLetters }) },
  )
  assert.equal(streams.state(), 'RUNNING')
  assert.match(cluster.log.join(), /dead letter is not sent/)
})
