import assert from 'node:assert/strict'

import { Serdes, Stores, Topology, readStreamsReports } from '../src/index.ts'
import type { RestoreEvent } from '../src/index.ts'
import { EXACTLY_ONCE, counting, runningTasks, simulated, buildTopology } from './simulated.ts'

simulated(
  'close() waits for asynchronous steps and commits; only cleanUp() makes the next start restore',
  async (cluster) => {
    const life = async (cleansUp: boolean): Promise<number> => {
      const called = Promise.withResolvers<void>()
      const slowly = async (value: string): Promise<string> => {
        called.resolve()
        return await cluster.sleep(300).then(() => value)
      }
      const streams = cluster.instance(counting(slowly), { commitIntervalMs: 60_000 })
      const states: string[] = []
      let restored = 0
      streams.setStateListener((state) => states.push(state))
      streams.setGlobalStateRestoreListener(
        (event) => (restored += event.type === 'end' ? event.restored : 0),
      )
      if (cleansUp) streams.cleanUp()
      await streams.start()
      assert.throws(() => streams.cleanUp(), /RUNNING/)
      await cluster.send('in', 'a=x')
      await called.promise
      assert.equal(await streams.close(), true)
      assert.deepEqual(states, ['REBALANCING', 'RUNNING', 'PENDING_SHUTDOWN', 'NOT_RUNNING'])
      await assert.rejects(streams.start(), /only once/)
      return restored
    }
    assert.deepEqual([await life(false), await life(false), await life(true)], [0, 0, 2])
    assert.deepEqual(await cluster.read('out', 3), ['a=1', 'a=2', 'a=3'])
  },
)

simulated(
  'what a processor forwards while it closes passes the asynchronous steps after it',
  async (cluster) => {
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .process<string, string>((context) => ({
          process() {},
          close: () =>
            context.forward({ key: context.taskId, value: 'closed', timestamp: 0, headers: [] }),
        }))
        .mapValues(async (value) => await cluster.sleep(50).then(() => value))
        .to('out'),
    )
    const streams = await cluster.start(topology, EXACTLY_ONCE)
    assert.equal(await streams.close({ timeoutMs: 5000 }), true)
    assert.deepEqual((await cluster.read('out', 2)).sort(), ['0_0=closed', '0_1=closed'])
  },
)

simulated('what a processor writes while it closes leaves the caches', async (cluster) => {
  const store = Stores.keyValue('last', { key: Serdes.string, value: Serdes.string, caching: true })
  const topology = new Topology()
    .addSource('in', 'in')
    .addProcessor('write', ['in'], (context) => ({
      process() {},
      close: () => context.getStateStore(store).put(context.taskId, 'closed'),
    }))
    .addStateStore(store, 'write')
  const streams = await cluster.start(topology, EXACTLY_ONCE)
  assert.equal(await streams.close({ timeoutMs: 5000 }), true)
  assert.deepEqual((await cluster.read('app-last-changelog', 2)).sort(), [
    '0_0=closed',
    '0_1=closed',
  ])
})

simulated('a new instance warms up and takes over a task without restoring it', async (cluster) => {
  const config = { ...EXACTLY_ONCE, acceptableRecoveryLag: 0 }
  const first = await cluster.start(counting(), config)
  await cluster.send('in', 'a=x', 'd=x')
  await cluster.read('out', 2)
  const second = cluster.instance(counting(), { ...config, stateDir: '/second' })
  const events: RestoreEvent[] = []
  second.setStandbyUpdateListener((event) => events.push(event))
  second.setGlobalStateRestoreListener((event) => events.push(event))
  await second.start()
  await cluster.until('the move', () => runningTasks(first) === 1 && runningTasks(second) === 1)
  const seen = new Set(events.map(({ role, type, restored }) => `${role} ${type} ${restored}`))
  assert.deepEqual(
    [...seen],
    ['standby start 0', 'standby batch 1', 'standby suspended 1', 'active start 0', 'active end 0'],
  )
  await cluster.send('in', 'a=x', 'd=x')
  assert.deepEqual((await cluster.read('out', 4)).sort(), ['a=1', 'a=2', 'd=1', 'd=2'])
})

for (const groupProtocol of ['classic', 'streams'] as const) {
  simulated(
    `${groupProtocol}: threads are added and removed, and processing pauses`,
    async (cluster) => {
      const streams = await cluster.start(counting(), { groupProtocol, clientId: 'c' })
      await cluster.send('in', 'a=x', 'd=x')
      assert.equal(streams.addStreamThread(), 'c-StreamThread-2')
      await cluster.until('balance', () =>
        streams.metadataForLocalThreads().every((thread) => thread.activeTasks.length === 1),
      )
      streams.pause()
      await cluster.send('in', 'a=x', 'd=x')
      await cluster.sleep(1000)
      assert.equal(await streams.removeStreamThread(), 'c-StreamThread-2')
      assert.equal((await cluster.read('out', 2)).length, 2)
      streams.resume()
      assert.deepEqual((await cluster.read('out', 4)).sort(), ['a=1', 'a=2', 'd=1', 'd=2'])
    },
  )
}

simulated('a delayed assignment does not count towards task.timeout.ms', async (cluster) => {
  const configs = [
    { name: 'streams.assignment.interval.ms', value: '10000', operation: 'SET' },
  ] as const
  ;(await cluster.admin.incrementalAlterConfigs([{ type: 'GROUP', name: 'app', configs }])).all()
  const copying = buildTopology((builder) => builder.stream('in').to('out'))
  const config = { groupProtocol: 'streams', taskTimeoutMs: 2000 } as const
  const first = await cluster.start(copying, config)
  const second = cluster.instance(copying, config)
  await Promise.race([second.start(), first.stopped()])
  await cluster.until('balance', () => runningTasks(first) === 1 && runningTasks(second) === 1)
})

simulated('stream time survives a restart', async (cluster) => {
  const topology = buildTopology((builder) =>
    builder
      .stream('in')
      .process((context) => ({
        process: (record) =>
          context.forward({ ...record, value: `${context.currentStreamTimeMs()}` }),
      }))
      .to('out'),
  )
  for (const [index, timestampMs] of [900, 100].entries()) {
    await using _ = await cluster.start(topology)
    await cluster.producer.send({ topic: 'in', key: 'a', value: 'x', timestampMs })
    assert.equal((await cluster.read('out', index + 1)).at(-1), 'a=900')
  }
})

simulated(
  'each source has its reset policy, patterns find new topics, and sinks choose topics',
  async (cluster) => {
    await cluster.createTopics(1, 'p1')
    for (const topic of ['in', 'p1']) await cluster.send(topic, `out=old ${topic}`)
    const topology = buildTopology((builder) =>
      builder
        .stream('in', { offsetReset: 'latest' })
        .merge(builder.stream(/p\d/))
        .to((key) => key),
    )
    await cluster.start(topology, { ...EXACTLY_ONCE, metadataMaxAgeMs: 1000 })
    await cluster.createTopics(3, 'p2', 'p2x')
    for (const topic of ['in', 'p2x', 'p2']) await cluster.send(topic, `out=new ${topic}`)
    assert.deepEqual((await cluster.read('out', 3)).sort(), [
      'out=new in',
      'out=new p2',
      'out=old p1',
    ])
  },
)

simulated(
  'a global table is complete before the first record, follows its topic and continues at its checkpoint',
  async (cluster) => {
    await cluster.createTopics(2, 'names')
    await cluster.send('names', 'a=Ann', 'd=Dan')
    await cluster.send('in', 'k=a', 'k=d')
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .join(
          builder.globalTable('names'),
          (_, id) => id,
          (_, name) => name,
        )
        .to('out'),
    )
    const first = await cluster.start(topology)
    await cluster.read('out', 2)
    await cluster.send('names', 'a=Amy')
    await cluster.sleep(1000)
    await first.close()
    const second = cluster.instance(topology)
    const restored: number[] = []
    second.setGlobalStateRestoreListener((event) => restored.push(event.restored))
    await second.start()
    await cluster.send('in', 'k=a')
    assert.deepEqual(
      [await cluster.read('out', 3), restored],
      [
        ['k=Ann', 'k=Dan', 'k=Amy'],
        [0, 0, 0, 0],
      ],
    )
  },
)

simulated('a read-only store is restored through its processor', async (cluster) => {
  await cluster.createTopics(2, 'rows')
  const store = Stores.keyValue('upper', {
    key: Serdes.string,
    value: Serdes.string,
    inMemory: true,
    logging: false,
  })
  const topology = new Topology()
    .addReadOnlyStateStore(store, {
      topic: 'rows',
      sourceName: 'rows',
      processorName: 'fill',
      processor: (context) => ({
        process: ({ key, value }) => context.getStateStore(store).put(key, value.toUpperCase()),
      }),
    })
    .addSource('in', 'in')
    .addProcessor<'get', 'in', string, string | null>(
      'get',
      ['in'],
      (context) => ({
        process: (record) =>
          context.forward({ ...record, value: context.getStateStore(store).get(record.key) }),
      }),
      ['upper'],
    )
    .addSink('out', ['get'], 'out')
  await cluster.send('rows', 'a=ann')
  for (const count of [1, 2]) {
    await using _ = await cluster.start(topology)
    await cluster.send('in', 'a=?')
    assert.equal((await cluster.read('out', count)).at(-1), 'a=ANN')
  }
})

simulated(
  'a foreign-key join deletes a result although the response that deletes it is outdated',
  async (cluster) => {
    await cluster.createTopics(2, 'products')
    await cluster.send('products', 'tea=3')
    await cluster.send('in', 'order=tea 1')
    const topology = buildTopology((builder) =>
      builder
        .table('in')
        .join(
          builder.table('products'),
          (order) => order.split(' ')[0],
          (_, price) => price,
        )
        .toStream()
        .to('out'),
    )
    await cluster.start(topology, { statestoreCacheMaxBytes: 0 })
    await cluster.read('out', 1)
    await cluster.send('in', 'order=unknown 1', 'order=unknown 2')
    assert.deepEqual(await cluster.read('out', 2), ['order=3', 'order=null'])
  },
)

simulated(
  'a foreign-key join deletes a result whose right row has only lived in a cache',
  async (cluster) => {
    await cluster.createTopics(2, 'products')
    const topology = buildTopology((builder) =>
      builder
        .table('in', { caching: false })
        .join(
          builder.table('products'),
          (order) => order,
          (_, price) => price,
        )
        .toStream()
        .to('out'),
    )
    await cluster.start(topology, { commitIntervalMs: 3000 })
    await cluster.send('products', 'tea=3')
    await cluster.send('in', 'order=tea')
    await cluster.read('out', 1)
    await cluster.send('products', 'tea')
    await cluster.until(
      'the deletion',
      async () => (await cluster.read('out', 1)).at(-1) === 'order=null',
    )
  },
)

simulated(
  'an instance has metrics, reports its topology with rates, and purges its repartition topics',
  async (cluster) => {
    const topology = buildTopology((builder) =>
      builder
        .stream('in', { name: 'source' })
        .filter((key) => key === 'a', { name: 'filter' })
        .repartition({ name: 'moved' })
        .to('out', { name: 'sink' }),
    )
    const streams = await cluster.start(topology, {
      topologyReportIntervalMs: 2000,
      repartitionPurgeIntervalMs: 1000,
    })
    await cluster.send('in', 'a=x', 'a=x', 'b=x', 'c=x')
    await cluster.sleep(3000)
    const produced = streams
      .metrics()
      .filter(({ name, tags }) => name === 'records-produced-total' && tags['topic'] === 'out')
    assert.deepEqual(
      produced.map(({ group, value }) => [group, value]),
      [['stream-topic-metrics', 2]],
    )
    const [report] = await readStreamsReports(cluster.kafka, cluster.world.clock.nowMs())
    const rateOf = (name: string): number =>
      Math.round(report?.nodes.find((node) => node.name === name)?.recordsPerSecond ?? -1)
    assert.deepEqual(['source', 'filter', 'sink'].map(rateOf), [2, 2, 1])
    assert.deepEqual(await cluster.read('app-moved-repartition', 0), [])
    assert.deepEqual(
      await readStreamsReports(cluster.kafka, cluster.world.clock.nowMs() + 60_000),
      [],
    )
  },
)

simulated('an instance warns if an edit has renumbered its state', async (cluster) => {
  const captureWarnings = async (...options: [{ value: typeof Serdes.long }?]): Promise<string> => {
    await using _ = await cluster.start(
      buildTopology((builder) =>
        builder
          .stream('in')
          .groupByKey()
          .count(...options),
      ),
    )
    return cluster.log.filter((line) => line.startsWith('WARN')).join()
  }
  assert.deepEqual([await captureWarnings(), await captureWarnings()], ['', ''])
  assert.match(
    await captureWarnings({ value: Serdes.long }),
    /renumbered.*0000000002-changelog.*formerName="KSTREAM-AGGREGATE-STATE-STORE-0000000001"/,
  )
})

simulated('latest skips nothing in a partition that is added later', async (cluster) => {
  await cluster.send('in', 'a=old', 'd=old')
  const topology = buildTopology((builder) => builder.stream('in').to('out'))
  await cluster.start(topology, { 'auto.offset.reset': 'latest', metadataMaxAgeMs: 5000 })
  await cluster.admin.createPartitions({ in: { total: 3 } })
  await cluster.sleep(200)
  await cluster.producer.send({ topic: 'in', partition: 2, key: 'k', value: 'new' })
  assert.deepEqual(await cluster.read('out', 1), ['k=new'])
})
