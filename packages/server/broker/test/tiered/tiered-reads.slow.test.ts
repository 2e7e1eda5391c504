import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes } from '@samsa/protocol'
import { decodeValues } from '../sim-cluster.ts'
import { TieredCluster } from './tiered-cluster.ts'

test('closed segments move to the store, and are read and searched there', async () => {
  const cluster = await TieredCluster.with([1])
  assert.deepEqual(await cluster.offsets('latestTiered', 'earliestPendingUpload'), [-1, -1])
  await cluster.append(23, { timeOf: (at) => (at === 17 ? 9000 : 1000 + 10 * at) })
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 20)
  assert.deepEqual(cluster.stored(), [0, 5, 10, 15])
  const points = await cluster.offsets(
    'earliest',
    'earliestLocal',
    'latestTiered',
    'earliestPendingUpload',
    'maxTimestamp',
    'latest',
  )
  assert.deepEqual(points, [0, 20, 19, 20, 17, 23])
  assert.deepEqual(
    await cluster.offsets(...[0, 1075, 1140, 1175, 9001].map((atOrAfterMs) => ({ atOrAfterMs }))),
    [0, 8, 14, 17, -1],
  )
  // Even a fetch that does not want to wait gets its records, and a batch above its limit.
  assert.deepEqual(await cluster.fetch(3, { maxBytes: 1 }), { errorCode: 0, values: ['3:a'] })
  assert.equal(await cluster.marks(), 'a'.repeat(23))
  assert.deepEqual(
    decodeValues((await cluster.replica(1, 't').remote?.segmentBytes(9, 1000)) ?? null).map(
      (value) => value.trim(),
    ),
    ['9:a'],
  )
  const names = [
    'remotecopybytes_total',
    'remotelogsizebytes',
    'remotelogmetadatacount',
    'remotecopylagsegments',
  ]
  assert.deepEqual(
    names.map((name) => cluster.topicMetric(name)),
    [3400, 3400, 4, 0],
  )
  assert.deepEqual(cluster.context(1).registry.unknownNames(), [])
  await cluster.stop(1)
  await cluster.restart(1)
  await cluster.run(1000)
  assert.equal(await cluster.marks(), 'a'.repeat(23))
})

test('read_committed skips a transaction whose marker is in a later segment, remote or local', async () => {
  const cluster = await TieredCluster.with([1])
  const read = await cluster.use(async (kafka) => {
    const producer = kafka.producer({ transactionalId: 'x' })
    await producer.initTransactions()
    for (const [mark, count] of [
      ['A', 12],
      ['c', 3],
      ['B', 14],
    ] as const) {
      producer.beginTransaction()
      for (let at = 0; at < count; at++)
        await producer.send({ topic: 't', value: mark.padEnd(100) })
      await (mark === 'c' ? producer.commitTransaction() : producer.abortTransaction())
    }
    await kafka.producer().send({ topic: 't', value: 'z' })
    const consumer = kafka.consumer({
      isolationLevel: 'read_committed',
      maxPartitionFetchBytes: 200,
    })
    while (cluster.log().localLogStartOffset < 25) await kafka.admin().listTopics()
    consumer.assign([{ topic: 't', partition: 0, offset: 0 }])
    let marks = ''
    while (!marks.endsWith('z'))
      for (const { value } of await consumer.poll({ timeoutMs: 500 })) marks += String(value).trim()
    return marks
  })
  assert.equal(read, 'cccz')
})

test('a reader finds the next chunks loaded, and the cache keeps its size', async () => {
  const cluster = await TieredCluster.with([1], {}, { 'rsm.config.cache.bytes': '4096' })
  await cluster.append(101)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 100)
  cluster.bucket.latencyMs = 100
  await cluster.fetch(0, { maxBytes: 1 })
  await cluster.run(500)
  const startedMs = cluster.nodes.simulation.nowMs
  assert.deepEqual((await cluster.fetch(6, { maxBytes: 1 })).values, ['6:a'])
  assert.ok(cluster.nodes.simulation.nowMs - startedMs < 20)
  const stale = cluster
    .replica(1, 't')
    .read(cluster.log(), 6, 1, { isolation: 'highWatermark', minOneMessage: true })
  assert.equal(await cluster.marks(), 'a'.repeat(101))
  assert.ok(
    'records' in stale && stale.records.sizeBytes === 170 && stale.records.bytes().length === 0,
    'its memory holds other records now',
  )
  // The 17,000 bytes are read about once, and the indexes have a limit of their own.
  assert.ok(cluster.bucket.reads < 120, `${cluster.bucket.reads} reads`)
  assert.ok(Number(cluster.nodes.metric(1, 'samsa_tiered_cache_sizebytes')) <= 4096 + 20 * 24)
})

test('a record is found although the search for it reads more chunks than the cache holds', async () => {
  const sparse = { 'internal.segment.bytes': '5000', 'index.interval.bytes': '100000' }
  const cluster = await TieredCluster.with([1], sparse, {
    'rsm.config.chunk.bytes': '128',
    'rsm.config.cache.bytes': '1024',
  })
  await cluster.append(31)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset > 25)
  assert.deepEqual((await cluster.fetch(25, { maxBytes: 1, maxWaitMs: 5000 })).values, ['25:a'])
})

test('readers that need more chunks than the cache holds all get a batch that lies in two of them', async () => {
  const cluster = await TieredCluster.with([1], {}, { 'rsm.config.cache.bytes': '2048' })
  await cluster.append(101)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 100)
  const offsets = Array.from({ length: 20 }, (_, segment) => [
    5 * segment + 1,
    5 * segment + 4,
  ]).flat()
  const fetched = await cluster.fetchAll(offsets, { maxBytes: 1 })
  assert.deepEqual(
    fetched.map(({ values }) => values.join()),
    offsets.map((offset) => `${offset}:a`),
  )
})

test('while the store is down, old records get an error that clients retry, and new ones are served', async () => {
  const cluster = await TieredCluster.with([1])
  await cluster.append(11)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 10)
  cluster.bucket.state = 'down'
  await cluster.append(10, { mark: 'b' })
  await cluster.run(3000)
  assert.equal((await cluster.fetch(0)).errorCode, errorCodes.KAFKA_STORAGE_ERROR)
  assert.equal((await cluster.fetch(10)).values.length, 5)
  assert.equal(cluster.topicMetric('remotecopylagsegments'), 2)
  assert.ok(
    Number(cluster.topicMetric('remotecopyerrors_total')) > 0 &&
      cluster.topicMetric('remotefetcherrors_total') === 1,
  )
  cluster.bucket.state = 'up'
  await cluster.timeUntil(
    () =>
      cluster.log().localLogStartOffset === 20 &&
      cluster.topicMetric('remotelogmetadatacount') === 4,
  )
  assert.equal(await cluster.marks(), 'a'.repeat(11) + 'b'.repeat(10))
})

test('a slow store makes a fetch and a search end at their timeouts', async () => {
  const cluster = await TieredCluster.with([1], {}, { 'remote.fetch.max.wait.ms': '50' })
  await cluster.append(6)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 5)
  cluster.bucket.latencyMs = 1_000_000
  assert.deepEqual(await cluster.fetch(0, { maxWaitMs: 10_000 }), { errorCode: 0, values: [] })
  assert.equal(cluster.nodes.metric(1, 'kafka_server_delayedremotefetchmetrics_expires_total'), 1)
  let errorCode = 0
  cluster
    .replica(1, 't')
    .remote?.search(
      0,
      0,
      (found) => (errorCode = found !== undefined && 'errorCode' in found ? found.errorCode : -1),
    )
  assert.ok((await cluster.timeUntil(() => errorCode === errorCodes.REQUEST_TIMED_OUT)) >= 30_000)
})

test('the quotas limit copies and reads', async () => {
  const cluster = await TieredCluster.with([1])
  await cluster.configure({
    'remote.log.manager.copy.max.bytes.per.second': '850',
    'remote.log.manager.fetch.max.bytes.per.second': '1700',
  })
  await cluster.append(41)
  const copyMs = await cluster.timeUntil(() => cluster.log().localLogStartOffset === 40)
  assert.ok(copyMs > 6000 && copyMs < 9000, `8 segments were copied in ${copyMs} ms`)
  const startedMs = cluster.nodes.simulation.nowMs
  await cluster.marks()
  const readMs = cluster.nodes.simulation.nowMs - startedMs
  assert.ok(readMs > 3000 && readMs < 5000, `they were read in ${readMs} ms`)
  assert.ok(
    Number(
      cluster.nodes.metric(1, 'kafka_server_remotelogmanager_remote_fetch_throttle_time_max'),
    ) > 0,
  )
})

for (const before of [0, 6])
  for (const spec of [{ atOrAfterMs: 9000 }, 'maxTimestamp'] as const)
    test(`a search finds a record that leaves the disk meanwhile: ${JSON.stringify(spec)}, after ${before} older records`, async (t) => {
      const cluster = await TieredCluster.with([1])
      const [log, { simulation }] = [cluster.log(), cluster.nodes]
      await cluster.append(before, { timeOf: () => 1000 })
      await cluster.timeUntil(() => log.localLogStartOffset >= before - 1)
      cluster.bucket.state = 'down'
      await cluster.append(23 - before, { timeOf: (at) => (at === 2 ? 9000 : 2000) })
      // The disk is slower than the store.
      const warmUp = (done: () => void): void => {
        cluster.bucket.state = 'up'
        if (log.localLogStartOffset === 20) done()
        else simulation.after(50, () => warmUp(done))
      }
      t.mock.method(log, 'warmUpSearch', (_ms: unknown, _from: unknown, done: () => void) =>
        warmUp(done),
      )
      assert.deepEqual(await cluster.offsets(spec), [before + 2])
    })

test('a folder that hangs holds up only the copies and the reads of remote records', async () => {
  const cluster = await TieredCluster.with([1], {}, { 'rsm.config.url': 'file:/cold' })
  await cluster.append(8)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 5)
  const machine = cluster.nodes.machine(1)
  const resume = machine.hangDisk('/cold')
  await cluster.append(10, { mark: 'b' })
  await cluster.run(30_000)
  assert.deepEqual([machine.blockedCalls, cluster.log().localLogStartOffset], [[], 5])
  assert.deepEqual((await cluster.fetch(17)).values, ['17:b'])
  resume()
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 15)
  assert.equal(await cluster.marks(), 'a'.repeat(8) + 'b'.repeat(10))
})
