import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '@samsa/protocol'
import { MemoryDisk } from '@samsa/sim'
import { OperatedCluster } from '../operated-cluster.ts'

function failDirectory(cluster: OperatedCluster, brokerId: number): void {
  cluster.nodes.machine(brokerId).volume.fault = (_action, path) =>
    path.startsWith('/data/a') ? 'EIO' : undefined
}

/** Puts a new, formatted disk in the place of a stopped broker's first directory. */
function replaceDirectory(cluster: OperatedCluster, brokerId: number): void {
  const disk = new MemoryDisk(cluster.nodes.machine(brokerId).volume)
  const meta = Buffer.from(disk.readFile('/data/a/meta.properties')).toString()
  disk.removeTree('/data/a')
  disk.makeDirectory('/data/a')
  disk.writeFile(
    '/data/a/meta.properties',
    Buffer.from(meta.replace(/directory.id=.*/, 'directory.id=bmV3LWRpcmVjdG9yeS1pZA')),
  )
}

test('the leadership leaves a failed directory, also if it fails while the log is created', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('in-a', [1, 2])
  await cluster.create('in-b', [1, 2])
  failDirectory(cluster, 1)
  await cluster.create('new', [1, 2])
  assert.deepEqual(
    ['in-a', 'in-b', 'new'].map((topic) => cluster.replica(2, topic).registration.isr),
    [[2], [1, 2], [2]],
  )
  await cluster.run(31_000)
  assert.ok(cluster.nodes.isReady(1))
})

test('a broker stops if it cannot report a failed directory', async () => {
  const cluster = await OperatedCluster.start({ 'log.dir.failure.timeout.ms': '3000' })
  await cluster.create('t', [1, 2])
  cluster.nodes.machine(9).kill()
  failDirectory(cluster, 2)
  await cluster.write(1, 't', { acks: 1 })
  assert.ok((await cluster.timeUntil(() => !cluster.nodes.isReady(2))) > 2000)
})

test('a directory that is offline at the start gets no empty replacement, and its records return with it', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [2])
  await cluster.write(2, 't', { count: 3 })
  await cluster.stop(2)
  failDirectory(cluster, 2)
  await cluster.restart(2)
  assert.deepEqual(
    [cluster.replica(2, 't').isOffline, cluster.replica(2, 't').registration.leader],
    [true, -1],
  )
  await cluster.stop(2)
  cluster.nodes.machine(2).volume.fault = undefined
  await cluster.restart(2)
  assert.deepEqual(
    [cluster.replica(2, 't').isLeader, cluster.replica(2, 't').log?.logEndOffset],
    [true, 3],
  )
})

test('a replica with a new disk is no eligible leader after a clean stop, and copies the records again', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [1, 2], { 'min.insync.replicas': '2' })
  await cluster.write(1, 't', { count: 3 })
  await cluster.stop(1)
  await cluster.stop(2)
  replaceDirectory(cluster, 2)
  await cluster.restart(2)
  assert.deepEqual(
    [cluster.replica(2, 't').registration.leader, cluster.replica(2, 't').registration.elr],
    [-1, [1]],
  )
  await cluster.restart(1)
  await cluster.timeUntil(() => cluster.replica(1, 't').isr.length === 2)
  assert.equal(cluster.replica(2, 't').log?.logEndOffset, 3)
  assert.equal(
    cluster.nodes.metric(
      9,
      'kafka_controller_controllerstats_electionfromeligibleleaderreplicas_total',
    ),
    1,
  )
})

test('a last leader with a new disk does not erase the records of the other replicas', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [2, 1])
  await cluster.write(2, 't', { count: 3 })
  await cluster.stop(1)
  await cluster.stop(2)
  replaceDirectory(cluster, 2)
  await cluster.restart(2)
  await cluster.restart(1)
  assert.deepEqual(
    [cluster.replica(1, 't').registration.leader, cluster.replica(1, 't').log?.logEndOffset],
    [-1, 3],
  )
  await cluster.configure({ 'unclean.leader.election.enable': 'true' }, 't')
  await cluster.timeUntil(() => cluster.replica(2, 't').log?.logEndOffset === 3)
})

test('the only replica leads again with a new disk, as an unclean election', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [2])
  await cluster.stop(2)
  replaceDirectory(cluster, 2)
  await cluster.restart(2)
  await cluster.write(2, 't')
  assert.equal(
    cluster.nodes.metric(9, 'kafka_controller_controllerstats_uncleanleaderelections_total'),
    1,
  )
})

test('a future log takes over if a crash has left no current one', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [2])
  await cluster.write(2, 't', { count: 3 })
  await cluster.stop(2)
  new MemoryDisk(cluster.nodes.machine(2).volume).rename(
    '/data/a/t-0',
    `/data/b/t-0.${'0'.repeat(32)}-future`,
  )
  await cluster.restart(2)
  assert.deepEqual(
    [cluster.replica(2, 't').log?.directory, cluster.replica(2, 't').log?.logEndOffset],
    ['/data/b', 3],
  )
})

test('a topic that was deleted while its broker was stopped is kept, and reported with its size', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [2])
  await cluster.write(2, 't', { bytes: 50_000 })
  await cluster.stop(2)
  await cluster.request({ request: DeleteTopicsRequest, response: DeleteTopicsResponse }, 5, {
    topicNames: ['t'],
    timeoutMs: 10_000,
  })
  await cluster.restart(2)
  assert.ok(cluster.logLines.some((line) => line.includes("rm -r '/data/a'/*-stray")))
  assert.equal(
    Math.floor(
      Number(cluster.nodes.metric(2, 'samsa_log_stray_bytes{logDirectory="/data/a"}')) / 1000,
    ),
    50,
  )
})

test('a cluster with the oldest metadata.version replicates, and reports its directories after an upgrade', async () => {
  const cluster = await OperatedCluster.start(
    { 'log.dirs': '/data/a' },
    { level: 7, name: '3.3-IV3', changesRecords: false },
  )
  await cluster.create('t', [2, 1])
  await cluster.stop(2)
  await cluster.write(1, 't')
  await cluster.restart(2)
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: 33, upgradeType: 1 }]
  await cluster.request({ request: UpdateFeaturesRequest, response: UpdateFeaturesResponse }, 1, {
    timeoutMs: 10_000,
    featureUpdates,
  })
  await cluster.run(2000)
  const { directories, isr } = cluster.replica(1, 't').registration
  assert.deepEqual(
    [directories, isr],
    [[2, 1].map((id) => cluster.replica(id, 't').log?.directoryId), [1, 2]],
  )
})

test('an idle follower in a failed directory stays out of the ISR', async () => {
  const cluster = await OperatedCluster.start()
  for (const topic of ['idle', 'in-b', 'written']) await cluster.create(topic, [1, 2])
  failDirectory(cluster, 2)
  await cluster.write(1, 'written', { acks: 1 })
  await cluster.run(3000)
  assert.deepEqual(
    [cluster.replica(2, 'idle').isOffline, cluster.replica(1, 'idle').isr],
    [true, [1]],
  )
})

test('a record on which a follower has failed is committed without a further write', async () => {
  const cluster = await OperatedCluster.start({ 'replica.lag.time.max.ms': '2000' })
  await cluster.create('t', [1, 2])
  failDirectory(cluster, 2)
  await cluster.write(1, 't', { acks: 1 })
  assert.ok(
    (await cluster.timeUntil(() => cluster.replica(1, 't').log?.highWatermark === 1)) < 4000,
  )
})

test('a follower that stops because of its own disk says so', async () => {
  const cluster = await OperatedCluster.start({ 'log.dir.threads.mode': 'never' })
  await cluster.create('t', [1, 2])
  failDirectory(cluster, 2)
  await cluster.write(1, 't', { acks: 1 })
  await cluster.run(1000)
  assert.match(
    cluster.logLines.filter((line) => line.includes('is not replicated')).join(),
    /the log directory of this replica is offline/,
  )
})

test('a follower continues after a write that failed for lack of memory', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [1, 2])
  const { volume } = cluster.nodes.machine(2)
  volume.fault = (action, path) =>
    action === 'write' && path.includes('/t-0/') ? 'ENOMEM' : undefined
  await cluster.write(1, 't', { acks: 1 })
  await cluster.run(200)
  volume.fault = undefined
  await cluster.timeUntil(() => cluster.replica(2, 't').log?.logEndOffset === 1)
})

test('a follower reports a record only after the flush that its topic requires has succeeded', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [1, 2], { 'flush.messages': '1' })
  const { volume } = cluster.nodes.machine(2)
  volume.fault = (action, path) =>
    action === 'sync' && path.includes('/t-0/') ? 'ENOMEM' : undefined
  await cluster.write(1, 't', { acks: 1 })
  await cluster.run(500)
  assert.equal(cluster.replica(1, 't').log?.highWatermark, 0)
  volume.fault = undefined
  assert.ok(
    (await cluster.timeUntil(() => cluster.replica(1, 't').log?.highWatermark === 1)) < 1000,
  )
})

test('a log that could not be created for lack of memory is created later', async () => {
  const cluster = await OperatedCluster.start()
  const { volume } = cluster.nodes.machine(1)
  volume.fault = (_action, path) => (path.includes('/t-0') ? 'ENOMEM' : undefined)
  await cluster.create('t', [1])
  volume.fault = undefined
  await cluster.run(1500)
  await cluster.write(1, 't')
})

test('a follower that was killed before a required flush reports the record only after it', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [1, 2], { 'flush.messages': '1' })
  const machine = cluster.nodes.machine(2)
  machine.volume.fault = (action, path) =>
    action === 'sync' && path.includes('/t-0/') ? 'ENOMEM' : undefined
  await cluster.write(1, 't', { acks: 1 })
  await cluster.run(100)
  machine.kill()
  machine.volume.fault = undefined
  await cluster.timeUntil(() => cluster.replica(1, 't').registration.isr.length === 1)
  machine.start()
  await cluster.timeUntil(() => cluster.replica(1, 't').registration.isr.length === 2)
  assert.equal(cluster.replica(2, 't').log?.recoveryPoint, 1)
})

test('the replicas of a deleted topic are removed with their logs', async () => {
  const cluster = await OperatedCluster.start()
  await cluster.create('t', [1, 2])
  await cluster.request({ request: DeleteTopicsRequest, response: DeleteTopicsResponse }, 5, {
    topicNames: ['t'],
    timeoutMs: 1000,
  })
  for (const { partitions, store } of [cluster.context(1), cluster.context(2)]) {
    assert.ok(partitions.get('t', 0) === undefined && store.log('t', 0) === undefined)
  }
})
