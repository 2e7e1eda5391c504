import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decodeEvent, encodeEvent, METADATA_TOPIC } from '@samsa/log/tier'
import { buildBatch } from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { produce } from '../sim-cluster.ts'
import { TieredCluster } from './tiered-cluster.ts'

test('a new follower copies only the local part, and gets the epochs and producers of the rest', async () => {
  const cluster = await TieredCluster.with([1])
  await cluster.use((kafka) => kafka.producer().send({ topic: 't', value: 'p'.padEnd(100) }))
  await cluster.stop(1)
  await cluster.restart(1)
  await cluster.append(22)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 20)
  const before = {
    epochs: [...cluster.log().tier.epochs],
    producers: cluster.log().activeProducers().toArray(),
  }
  assert.deepEqual([before.epochs.length, before.producers.length], [2, 1])
  await cluster.reassign('t', [1, 2])
  await cluster.timeUntil(() => cluster.replica(1, 't').isr.length === 2)
  cluster.nodes.machine(2).losePower()
  await cluster.restart(2)
  await cluster.timeUntil(() => cluster.log(2).highWatermark === 23)
  assert.deepEqual(
    { epochs: cluster.log(2).tier.epochs, producers: cluster.log(2).activeProducers().toArray() },
    before,
  )
  assert.equal(cluster.log(2).localLogStartOffset, 20)
  await cluster.reassign('t', [2])
  await cluster.timeUntil(() => cluster.replica(2, 't').isLeader)
  await cluster.admin((admin) =>
    admin.alterReplicaLogDirs(
      ['/data/a', '/data/b']
        .filter((path) => path !== cluster.log(2).directory)
        .map((path) => ({ topic: 't', partition: 0, brokerId: 2, path })),
    ),
  )
  await cluster.run(1000)
  assert.ok(cluster.logLines.some((line) => line.includes('moved a replica')))
  assert.deepEqual(
    [await cluster.marks(2), cluster.log(2).activeProducers().toArray()],
    [`p${'a'.repeat(22)}`, before.producers],
  )
})

test('with follower.fetch.last.tiered.offset.enable it skips the local segments that are copied too (KIP-1023)', async () => {
  const cluster = await TieredCluster.with(
    [1],
    { 'local.retention.bytes': '2000' },
    { 'follower.fetch.last.tiered.offset.enable': 'true' },
  )
  await cluster.append(33)
  await cluster.timeUntil(
    () =>
      cluster.replica(1, 't').remote?.offsetFor('latestTiered')?.offset === 29 &&
      cluster.log().localLogStartOffset === 20,
  )
  await cluster.reassign('t', [1, 2])
  await cluster.timeUntil(() => cluster.replica(1, 't').isr.length === 2)
  assert.deepEqual(
    [cluster.log(2).localLogStartOffset, await cluster.marks(2)],
    [30, 'a'.repeat(33)],
  )
})

test('after an unclean election no replica serves the remote records of the lost history', async () => {
  const cluster = await TieredCluster.with([1, 2], { 'unclean.leader.election.enable': 'true' })
  await cluster.append(7)
  await cluster.stop(2)
  await cluster.append(20, { mark: 'X' })
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 25)
  // Broker 2 catches up with the metadata topic. Without the store it cannot with the partition.
  cluster.bucket.state = 'down'
  await cluster.restart(2)
  await cluster.run(3000)
  await cluster.stop(1)
  cluster.bucket.state = 'up'
  await cluster.timeUntil(() => cluster.replica(2, 't').isLeader)
  assert.equal(cluster.log(2).logEndOffset, 7)
  await cluster.append(15, { brokerId: 2, mark: 'b' })
  await cluster.timeUntil(() => cluster.log(2).localLogStartOffset === 20)
  await cluster.restart(1)
  await cluster.timeUntil(
    () => cluster.replica(2, 't').isr.length === 2 && cluster.log(1).highWatermark === 22,
  )
  for (const id of [1, 2]) assert.equal(await cluster.marks(id), 'a'.repeat(7) + 'b'.repeat(15))
})

for (const crashes of [false, true])
  test(`a former leader deletes the objects that it wrote after its successor had cleaned up${crashes ? ', even if it crashes first' : ''}`, async () => {
    const cluster = await TieredCluster.with([1, 2])
    await cluster.reassign('t', [2, 1])
    cluster.bucket.latencyMs = 30_000
    await cluster.append(6)
    await cluster.timeUntil(() => (cluster.topicMetric('remotecopyrequests_total') ?? 0) > 0)
    cluster.bucket.latencyMs = 10
    await cluster.admin((admin) => admin.electLeaders('PREFERRED', [{ topic: 't', partition: 0 }]))
    await cluster.timeUntil(() => cluster.log(2).localLogStartOffset === 5)
    const ofSuccessor = [...cluster.bucket.objects.keys()]
    await cluster.timeUntil(() => cluster.bucket.objects.size > ofSuccessor.length)
    if (crashes) {
      cluster.nodes.machine(1).kill()
      await cluster.restart(1)
    }
    await cluster.run(120_000)
    assert.deepEqual([...cluster.bucket.objects.keys()], ofSuccessor)
  })

test('a restart keeps a copy that was given up, announced again and then finished', async () => {
  const cluster = await TieredCluster.with([1])
  await cluster.append(6)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 5)
  const added = await cluster.use(async (kafka) => {
    const consumer = kafka.consumer()
    consumer.assign([{ topic: METADATA_TOPIC, partition: 0, offset: 0 }])
    const [first] = await consumer.poll({ timeoutMs: 5000 })
    return decodeEvent(first!.value!)
  })
  assert.ok(added?.kind === 'add')
  const update = { kind: 'update', partition: added.partition, id: added.segment.id } as const
  const steps = ['deleting', 'deleted', 'add', 'deleting', 'deleted', 'add', 'copied'] as const
  const records = steps.map((state) => ({
    timestamp: 0,
    key: null,
    value: encodeEvent(state === 'add' ? added : { ...update, state }, 1, 0),
  }))
  const leaderId = cluster.replica(1, METADATA_TOPIC).registration.leader
  const { errorCode } = await cluster.nodes.client((connect) =>
    produce(connect(leaderId), METADATA_TOPIC, 0, buildBatch({}, records)),
  )
  assert.equal(errorCode, 0)
  await cluster.stop(1)
  await cluster.restart(1)
  await cluster.run(5000)
  assert.deepEqual([cluster.stored(), await cluster.marks()], [[0], 'aaaaaa'])
})

test('lost epochs and snapshots are restored, and a damaged segment is not copied', async () => {
  const cluster = await TieredCluster.with([1])
  await cluster.append(11)
  await cluster.timeUntil(() => cluster.log().localLogStartOffset === 10)
  cluster.bucket.state = 'down'
  await cluster.append(15)
  const folder = `${cluster.log().directory}/t-0`
  await cluster.stop(1)
  const { volume } = cluster.nodes.machine(1)
  const disk = new MemoryDisk(volume)
  for (const name of ['leader-epoch-checkpoint', '00000000000000000015.snapshot'])
    disk.remove(`${folder}/${name}`)
  volume.corrupt(`${folder}/00000000000000000020.log`, 400)
  cluster.bucket.state = 'up'
  await cluster.restart(1)
  await cluster.run(5000)
  assert.deepEqual(
    [cluster.stored(), cluster.log().localLogStartOffset, cluster.log().logStartOffset],
    [[0, 5, 10, 15], 20, 0],
  )
  assert.equal((await cluster.fetch(0)).values[0], '0:a')
  assert.ok(
    cluster.logLines.some((line) =>
      /00020\.log is damaged at byte 340, so it is not copied/.test(line),
    ),
  )
})
