import assert from 'node:assert/strict'

import type { SimulatedStreams } from '../scenarios/simulated-streams.ts'
import { readTopic } from '../scenarios/topics.ts'
import type { KafkaStreams, KStream, StreamsBuilder, StreamsConfig } from '../src/index.ts'
import { decodeOffsetMetadata } from '../src/runtime/offset-metadata.ts'
import { NO_PROGRESS } from '../src/watermarks/progress.ts'
import { buildTopology, EXACTLY_ONCE, simulated } from './simulated.ts'

type Input = [partition: number | undefined, timestampMs: number, value: string, key?: string]

// The timestamps are of 1970, so the broker deletes the records at its first check, after 30 s.
const ALL = { watermarks: 'all' } as const
const MOVED = 'app-moved-repartition'
const range = (length: number): number[] => Array.from({ length }, (_, index) => index)

async function write(cluster: SimulatedStreams, topic: string, inputs: Input[]): Promise<void> {
  await cluster.producer.sendAll(
    inputs.map(([partition, timestampMs, value, key = 'k']) => ({
      topic,
      ...(partition !== undefined && { partition }),
      timestampMs,
      key,
      value,
    })),
  )
}

/** Records for both partitions of `in`, 10 ms apart. The second partition has one in ten. */
function clicks(count: number, fromMs = 0): Input[] {
  return range(count).map((n) => [Number(n % 10 === 0), fromMs + 10 * n, `page-${n % 3}`])
}

function countWindows(
  define: (builder: StreamsBuilder) => KStream<string, string> = (builder) => builder.stream('in'),
  { isFinal = false, retentionMs = 100 } = {},
) {
  return buildTopology((builder) =>
    define(builder)
      .groupBy((_key, value) => value, { name: 'moved' })
      .windowedBy({ sizeMs: 100 })
      .emitStrategy(isFinal ? 'on-window-close' : 'on-window-update')
      .count({ store: 'counts', caching: false, retentionMs })
      .toStream()
      .map(({ key, start }, count) => [`${key}@${start}`, String(count)])
      .to('out'),
  )
}

/** The sum of the last count of each window. */
async function counted(cluster: SimulatedStreams, afterMs = 6000): Promise<number> {
  await cluster.sleep(afterMs)
  const last = new Map(
    (await readTopic(cluster.kafka, 'out')).map(({ key, value }) => [key, value]),
  )
  return last.values().reduce((sum, value) => sum + Number(value), 0)
}

function metric(streams: KafkaStreams, name: string): number {
  return streams.metrics().reduce((sum, found) => sum + (found.name === name ? found.value : 0), 0)
}

/** Lets all tasks that read a topic wait, as if its writer were behind. */
function gate(topic: string) {
  const state = { isOpen: false }
  const watermarkUpstream = (asked: string) =>
    Promise.resolve(asked === topic && !state.isOpen ? NO_PROGRESS : undefined)
  return { state, config: { watermarkUpstream } }
}

const MODES: Record<string, StreamsConfig> = {
  'at least once, long before the next commit': { commitIntervalMs: 30_000 },
  'exactly once': EXACTLY_ONCE,
  'in a streams group': { groupProtocol: 'streams' },
}
for (const [mode, config] of Object.entries(MODES))
  simulated(`windows count a whole backlog: ${mode}`, async (cluster) => {
    await write(cluster, 'in', clicks(600))
    await using _ = await cluster.start(countWindows(), config)
    assert.equal(await counted(cluster), 600)
    assert.deepEqual((await readTopic(cluster.kafka, 'out'))[0]?.headers, [])
  })

simulated(
  "without watermarks the topics are Java's, and so are the late records",
  async (cluster) => {
    await write(cluster, 'in', clicks(600))
    {
      await using _ = await cluster.start(countWindows(), { watermarks: 'none' })
      assert.ok((await counted(cluster)) < 600)
    }
    // These offsets could be those of a Java instance that is still there.
    await using _ = await cluster.start(countWindows())
    await write(cluster, 'in', clicks(10, 10_000))
    await cluster.read(MOVED, 610)
    assert.ok((await readTopic(cluster.kafka, MOVED)).every(({ headers }) => headers.length === 0))
    assert.match(cluster.log.join(), /has run without watermarks.*Set watermarks to 'all'/)
  },
)

simulated('time survives two repartitions, an asynchronous step and a filter', async (cluster) => {
  await cluster.createTopics(4, 'wide')
  const ignored = range(300).map((n): Input => [2, n, 'ignored'])
  await write(cluster, 'wide', [...clicks(600), ...ignored])
  const topology = countWindows((builder) =>
    builder
      .stream('wide')
      .filter((_key, value) => value !== 'ignored')
      .mapValues(async (value) => await cluster.sleep(1).then(() => value))
      .selectKey((_key, value) => `other ${value}`)
      .repartition(),
  )
  await using _ = await cluster.start(topology, EXACTLY_ONCE)
  assert.equal(await counted(cluster, 10_000), 600)
})

simulated('a paused instance holds the other back, which says so', async (cluster) => {
  const start = async (clientId: string) =>
    await cluster.start(countWindows(), { ...EXACTLY_ONCE, clientId, stateDir: `/${clientId}` })
  await using one = await start('one')
  await using other = await start('other')
  await cluster.sleep(10_000)
  const tasksOf = (streams: KafkaStreams) => streams.metadataForLocalThreads()[0]?.activeTasks ?? []
  other.pause()
  await write(
    cluster,
    'in',
    range(600).map((n) => [n % 2, 10 * n, `page-${n % 7}`]),
  )
  await cluster.sleep(10_000)
  const unread = tasksOf(other).find(({ taskId }) => taskId.startsWith('0'))?.partitions[0]
  const [wait] = tasksOf(one).flatMap(({ waitsFor }) => waitsFor ?? [])
  assert.deepEqual([wait?.topic, wait?.partition], ['in', unread?.partition])
  assert.ok(metric(one, 'watermark-wait-ms') > 9000)
  other.resume()
  assert.equal(await counted(cluster), 600)
  assert.equal(metric(one, 'watermark-wait-ms'), 0)
})

for (const watermarks of ['auto', 'none'] as const)
  simulated(`waiting records survive a purge and a restart with ${watermarks}`, async (cluster) => {
    const { config } = gate('in')
    // The records of the second partition come last in the topic, and are processed first.
    await write(
      cluster,
      'in',
      range(2000).map((n) => [0, 10_000 + n, 'page']),
    )
    {
      await using streams = await cluster.start(countWindows(), {
        ...EXACTLY_ONCE,
        ...config,
        repartitionPurgeIntervalMs: 100,
        mainConsumer: { prefetchMaxBytes: 131_072 },
      })
      await cluster.sleep(3000)
      await write(
        cluster,
        'in',
        range(50).map((n) => [1, n, 'page']),
      )
      assert.equal(await counted(cluster), 50)
      assert.ok(metric(streams, 'watermark-memory-bytes') <= 131_072 / 8)
      assert.ok(metric(streams, 'watermark-file-bytes') > 50_000)
    }
    const offsets = (await cluster.admin.listConsumerGroupOffsets({ app: null })).one('app').all()
    assert.ok(
      offsets
        .values()
        .some((found) => decodeOffsetMetadata(found?.metadata ?? '').merge?.processed.size),
    )
    await using streams = await cluster.start(countWindows(), {
      ...EXACTLY_ONCE,
      watermarks,
      mainConsumer: { prefetchMaxBytes: 131_072 },
    })
    assert.equal(await counted(cluster), 2050)
    assert.equal(metric(streams, 'late-records-total') + metric(streams, 'watermark-file-bytes'), 0)
  })

simulated(
  'large records keep their bytes and headers while they wait in the file',
  async (cluster) => {
    const values = range(12).map((n) => `${n} `.repeat(2000 * n + 1))
    await cluster.producer.sendAll(
      values.map((value) => ({
        topic: 'in',
        key: 'k',
        value,
        headers: [{ key: 'size', value: `${value.length}` }],
      })),
    )
    const topology = buildTopology((builder) => builder.stream('in').repartition().to('out'))
    const { state, config } = gate('in')
    const mainConsumer = { prefetchMaxBytes: 131_072 }
    await using streams = await cluster.start(topology, { ...ALL, ...config, mainConsumer })
    await cluster.until('the file', () => metric(streams, 'watermark-file-bytes') > 200_000)
    state.isOpen = true
    await cluster.read('out', values.length)
    const read = async (topic: string) =>
      (await readTopic(cluster.kafka, topic)).map(({ value, headers }) => ({ value, headers }))
    assert.deepEqual(await read('out'), await read('in'))
  },
)

simulated('records without a stamp keep their place among the others', async (cluster) => {
  const topology = buildTopology((builder) =>
    builder.stream('in').repartition({ name: 'moved' }).to('out'),
  )
  const { state, config } = gate('in')
  await using _ = await cluster.start(topology, { ...ALL, ...config })
  await write(cluster, 'in', [[0, 500, 'first']])
  await cluster.sleep(3000)
  await write(cluster, MOVED, [[undefined, 100, 'second']])
  state.isOpen = true
  assert.deepEqual(await cluster.read('out', 2), ['k=first', 'k=second'])
})

simulated(
  'an empty partition hardly delays a live record, and idleness costs nothing',
  async (cluster) => {
    let surveys = 0
    await using _ = await cluster.start(countWindows(), { watermarkUpstream: () => void surveys++ })
    await cluster.sleep(2000)
    await write(cluster, 'in', [[0, Math.floor(cluster.world.clock.nowMs()), 'page']])
    assert.equal(await counted(cluster, 300), 1)
    surveys = 0
    await cluster.sleep(10_000)
    assert.equal(surveys, 0)
  },
)

simulated(
  'a load may fill one partition after the other, or one may stay behind',
  async (cluster) => {
    await using _ = await cluster.start(countWindows())
    await write(cluster, 'in', [[0, 100_000, 'page']])
    for (const n of range(20)) {
      await cluster.sleep(400)
      await write(cluster, 'in', [[1, 100 * n, 'page']])
    }
    assert.equal(await counted(cluster), 21)
  },
)

simulated('after an idle time, a record is late only by its own partition', async (cluster) => {
  await using streams = await cluster.start(countWindows(undefined, { retentionMs: 10_000 }), ALL)
  await write(cluster, 'in', [[0, 20_000, 'page']])
  assert.equal(await counted(cluster), 1)
  // Beyond the retention, twice in time, and late.
  await write(
    cluster,
    'in',
    [0, 15_000, 16_000, 15_000].map((timeMs) => [1, timeMs, 'page']),
  )
  assert.deepEqual([await counted(cluster), metric(streams, 'late-records-total')], [3, 2])
})

simulated('a timestamp far in the future closes no window', async (cluster) => {
  await cluster.createTopics(1, 'dead')
  const future = String(Math.floor(cluster.world.clock.nowMs()) + 2 * 3_600_000)
  await write(cluster, 'in', clicks(600).toSpliced(100, 0, [0, 0, 'page-1', future]))
  const topology = countWindows((builder) =>
    builder.stream('in', { timestampExtractor: ({ key, timestamp }) => Number(key) || timestamp }),
  )
  await using _ = await cluster.start(topology, { errorsDeadLetterQueueTopicName: 'dead' })
  assert.equal(await counted(cluster), 600)
  assert.deepEqual(await cluster.read('dead', 1), [`${future}=page-1`])
  assert.match(cluster.log.join(), /watermark.max.ahead.ms/)
})

simulated('the slowest source partition closes the windows of all tasks', async (cluster) => {
  const topology = countWindows(
    (builder) =>
      builder
        .stream('in')
        .filter((_key, value) => value !== 'tick')
        .repartition(),
    { isFinal: true },
  )
  await write(cluster, 'in', [...clicks(10), [0, 5000, 'tick']])
  await using _ = await cluster.start(topology, ALL)
  assert.equal(await counted(cluster, 8000), 0)
  await write(cluster, 'in', [[1, 100, 'tick']])
  assert.equal(await counted(cluster, 8000), 10)
})

type Branch = (stream: KStream<string, string>, builder: StreamsBuilder) => KStream<string, string>
const suppressed: Branch = (stream) =>
  stream
    .groupByKey()
    .windowedBy({ sizeMs: 60_000 })
    .count()
    .suppress({ untilWindowCloses: true })
    .toStream()
    .map(({ key }, count) => [key, String(count)])
const SLOW_BRANCHES: Record<string, Branch> = {
  suppress: suppressed,
  'suppress before a repartition': (stream, builder) => suppressed(stream, builder).repartition(),
  'an outer join': (stream, builder) =>
    stream.leftJoin(builder.stream('right'), (one) => one, {
      timeDifferenceMs: 60_000,
      graceMs: 0,
    }),
  'a foreign-key join': (stream, builder) =>
    stream
      .toTable()
      .join(
        builder.table('right'),
        (value) => value,
        (one) => one,
      )
      .toStream()
      .mapValues(String)
      .repartition(),
}
for (const [name, branch] of Object.entries(SLOW_BRANCHES))
  simulated(`a window closes although another branch has ${name}`, async (cluster) => {
    await cluster.createTopics(2, 'right', 'other')
    const define = (builder: StreamsBuilder) => {
      const stream = builder.stream('in')
      branch(stream, builder).to('other')
      return stream.filter((_key, value) => value !== 'tick')
    }
    await write(cluster, 'in', [...clicks(10), [0, 5000, 'tick'], [1, 5000, 'tick']])
    await using streams = await cluster.start(countWindows(define, { isFinal: true }), ALL)
    assert.equal(await counted(cluster, 12_000), 10)
    // The other branch still holds back the application's results.
    if (name !== 'a foreign-key join')
      assert.equal((await streams.outputProgress()).watermarkMs, -1)
  })

for (const isRepartitioned of [false, true])
  simulated(
    `a window follows a ${isRepartitioned ? 'repartition' : 'source'} that runs ahead of a join`,
    async (cluster) => {
      await cluster.createTopics(2, 'right', 'lookups', 'other')
      const define = (builder: StreamsBuilder) => {
        const source = builder.stream('in')
        const stream = isRepartitioned ? source.repartition() : source
        const table = stream.toTable().join(
          builder.table('right'),
          (value) => value,
          (one) => one,
          { store: 'joined' },
        )
        const joined = builder.stream('lookups').join(table, (one) => one)
        joined.groupByKey().windowedBy({ sizeMs: 100 }).count()
        return stream.filter((_key, value) => value !== 'tick')
      }
      await write(
        cluster,
        'lookups',
        range(8).map((n) => [undefined, 900_000, 'page', `key-${n}`]),
      )
      await write(cluster, 'in', clicks(600))
      await using _ = await cluster.start(countWindows(define, { isFinal: true }), ALL)
      for (const n of range(20)) {
        await write(cluster, 'in', clicks(10, 6000 + 100 * n))
        await cluster.sleep(400)
      }
      await write(cluster, 'in', [
        [0, 900_000, 'tick'],
        [1, 900_000, 'tick'],
      ])
      assert.equal(await counted(cluster, 10_000), 800)
    },
  )

simulated('a window is complete behind a topic that a task feeds itself', async (cluster) => {
  await cluster.createTopics(2, 'other')
  const define = (builder: StreamsBuilder) => {
    const stream = builder.stream('in').filter((_key, value) => value !== 'tick')
    const moved = stream.repartition()
    stream.merge(moved).to('other')
    return moved
  }
  await write(cluster, 'in', [...clicks(600), [0, 9000, 'tick'], [1, 9000, 'tick']])
  await using _ = await cluster.start(countWindows(define, { isFinal: true }), ALL)
  assert.equal(await counted(cluster, 15_000), 600)
  assert.doesNotMatch(cluster.log.join(), /cannot wait/)
})

simulated(
  'a stream that meets its own repartition before a window gets a warning',
  async (cluster) => {
    const define = (builder: StreamsBuilder) => {
      const stream = builder.stream('in')
      return stream.merge(stream.repartition({ name: 'again' }), { name: 'both' })
    }
    await using _ = await cluster.start(countWindows(define))
    const warning = /cannot wait.*input that both gets from KSTREAM-SOURCE-0+\..*app-again-repart/
    assert.match(cluster.log.join('\n'), warning)
  },
)

simulated('a foreign-key join of a versioned table gets no warning', async (cluster) => {
  await cluster.createTopics(2, 'right')
  const topology = buildTopology((builder) =>
    builder
      .table('in', { store: 'versions', historyRetentionMs: 1000 })
      .join(
        builder.table('right'),
        (value) => value,
        (one) => one,
      )
      .toStream()
      .to('out'),
  )
  await using _ = await cluster.start(topology)
  assert.doesNotMatch(cluster.log.join(), /cannot wait/)
})

simulated('the watermark releases suppressed windows and unmatched records', async (cluster) => {
  await cluster.createTopics(2, 'right')
  const topology = buildTopology((builder) => {
    const read = (topic: string) => builder.stream(topic).filter((_key, value) => value !== 'tick')
    const left = read('in')
    left
      .leftJoin(read('right'), (one, other) => `${one}+${other}`, {
        timeDifferenceMs: 5,
        graceMs: 50,
      })
      .to('out')
    left
      .groupByKey()
      .windowedBy({ sizeMs: 100 })
      .count()
      .suppress({ untilWindowCloses: true })
      .toStream()
      .map(({ key }, count) => [key, String(count)])
      .to('out')
  })
  const tick: Input = [undefined, 1000, 'tick']
  await write(cluster, 'in', [[undefined, 40, 'a'], [undefined, 10, 'b'], tick])
  await write(cluster, 'right', [[undefined, 50, 'x'], [undefined, 12, 'y'], tick])
  await using _ = await cluster.start(topology, ALL)
  assert.deepEqual((await cluster.read('out', 3)).sort(), ['k=2', 'k=a+null', 'k=b+y'])
})

simulated(
  'a repartitioned stream finds the row of its time, also at the same time',
  async (cluster) => {
    await cluster.createTopics(2, 'prices')
    await write(
      cluster,
      'prices',
      range(200).map((n) => [undefined, n, `${n}`, 'tea']),
    )
    await write(
      cluster,
      'in',
      range(200).map((n) => [n % 2, n, `${n}`]),
    )
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .selectKey(() => 'tea')
        .leftJoin(builder.table('prices'), (shown, price) => String(shown === price))
        .to('out'),
    )
    await using _ = await cluster.start(topology)
    assert.deepEqual(new Set(await cluster.read('out', 200)), new Set(['tea=true']))
  },
)

simulated('a stream waits for the result of a foreign-key join', async (cluster) => {
  await cluster.createTopics(2, 'customers', 'cities')
  await write(
    cluster,
    'cities',
    range(5).map((n) => [undefined, 1, 'found', `city-${n}`]),
  )
  await write(
    cluster,
    'customers',
    range(50).map((n) => [undefined, n, `city-${n % 5}`, `c${n}`]),
  )
  await write(
    cluster,
    'in',
    range(50).map((n) => [undefined, 1000 + n, 'order', `c${n}`]),
  )
  const topology = buildTopology((builder) => {
    const homes = builder.table('customers').join(
      builder.table('cities'),
      (city) => city,
      (_city, name) => name,
      { store: 'homes' },
    )
    builder
      .stream('in')
      .leftJoin(homes, (_order, name) => String(name))
      .selectKey(() => 'city')
      .to('out')
  })
  await using _ = await cluster.start(topology, EXACTLY_ONCE)
  assert.deepEqual(new Set(await cluster.read('out', 50)), new Set(['city=found']))
})

simulated('a task does not wait for records that only it can cause', async (cluster) => {
  await cluster.createTopics(2, 'parents')
  await write(
    cluster,
    'parents',
    range(60).map((n) => [undefined, 0, `${n + 1}`, `${n}`]),
  )
  await write(
    cluster,
    'in',
    range(50).map((n) => [undefined, 10 + n, '', `${n}`]),
  )
  const topology = buildTopology((builder) => {
    const parents = builder.table('parents')
    builder
      .stream('in')
      .join(parents, (_value, parent) => parent)
      .selectKey((_key, parent) => parent)
      .join(parents, (_value, parent) => parent)
      .to('out')
  })
  await using _ = await cluster.start(topology, { ...ALL, ...EXACTLY_ONCE })
  await cluster.sleep(5000)
  assert.equal((await readTopic(cluster.kafka, 'out')).length, 50)
})

simulated('a join waits for the application that writes its table', async (cluster) => {
  await cluster.createTopics(2, 'raw', 'names')
  await write(cluster, 'raw', [[undefined, 1, 'Ada']])
  await write(cluster, 'in', [[undefined, 2, 'order']])
  const copying = buildTopology((builder) => builder.stream('raw').to('names'))
  await using copier = cluster.instance(copying, { ...EXACTLY_ONCE, applicationId: 'copier' })
  copier.pause()
  await copier.start()
  const joining = buildTopology((builder) =>
    builder
      .stream('in')
      .leftJoin(builder.table('names'), (_order, name) => String(name))
      .to('out'),
  )
  await using _ = await cluster.start(joining, {
    ...ALL,
    watermarkUpstream: (topic: string) => (topic === 'names' ? copier.outputProgress() : undefined),
  })
  await cluster.sleep(10_000)
  copier.resume()
  assert.deepEqual(await cluster.read('out', 1), ['k=Ada'])
})

simulated('the clock closes no window while an earlier task has a backlog', async (cluster) => {
  const { state, config } = gate('in')
  await write(cluster, 'in', [
    [0, 1, 'page'],
    [1, 1, 'page'],
  ])
  const topology = countWindows(undefined, { isFinal: true })
  await using _ = await cluster.start(topology, { ...config, windowCloseIdleMs: 500 })
  assert.equal(await counted(cluster), 0)
  state.isOpen = true
  assert.equal(await counted(cluster), 2)
})

simulated(
  'a count without windows does not wait for a producer that stays behind',
  async (cluster) => {
    const topology = buildTopology((builder) =>
      builder
        .stream('in')
        .groupBy((_key, value) => value)
        .count()
        .toStream()
        .mapValues(String)
        .to('out'),
    )
    await using _ = await cluster.start(topology, ALL)
    await write(cluster, 'in', [[0, 100_000, 'page']])
    for (const n of range(10)) {
      await cluster.sleep(400)
      await write(cluster, 'in', [[1, n, 'page']])
    }
    assert.equal(await counted(cluster, 800), 11)
  },
)

simulated(
  'an open window of old events outlives the retention check and a restore',
  async (cluster) => {
    {
      await using _ = await cluster.start(countWindows(), ALL)
      await write(cluster, 'in', [
        [0, 10, 'page'],
        [1, 90, 'page'],
      ])
      assert.equal(await counted(cluster), 2)
    }
    await cluster.sleep(40_000)
    assert.deepEqual(await readTopic(cluster.kafka, 'in'), [])
    await write(cluster, 'in', [[0, 20, 'page']])
    await using _ = await cluster.start(countWindows(), { ...ALL, stateDir: '/empty' })
    assert.equal(await counted(cluster, 15_000), 3)
    assert.equal((await readTopic(cluster.kafka, 'out')).at(-1)?.timestamp, 90)
  },
)

simulated('a replay rejects a timestamp that was in the future at its writing', async (cluster) => {
  const dayMs = 86_400_000
  // In the second partition all events are a day later, so its Kafka timestamps mean something else.
  const isAhead = (partition: number, n: number): boolean => partition === 1 || n === 5
  for (const partition of [0, 1])
    await write(
      cluster,
      'in',
      range(20).map((n) => [
        partition,
        1000 + 50 * n,
        'page',
        isAhead(partition, n) ? 'ahead' : 'k',
      ]),
    )
  const topology = countWindows((builder) =>
    builder.stream('in', {
      timestampExtractor: ({ key, timestamp }) => timestamp + (key === 'ahead' ? dayMs : 0),
    }),
  )
  await using _ = await cluster.start(topology, ALL)
  assert.equal(await counted(cluster), 39)
})
