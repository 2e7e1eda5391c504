// What a backup and a restore do when the cluster loses records, fails in part, or is another one.
import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { Cluster } from '@samsa/client'
import { WriteTxnMarkersRequest, WriteTxnMarkersResponse } from '@samsa/protocol'
import { startKafka } from '@samsa/testing'
import { readQueueProgress } from '../src/delay-queues.ts'
import { backUp, compareWithCluster, describeBackup, restore, verifyBackup } from '../src/index.ts'
import { getChecked, putChecked } from '../src/store/checked-objects.ts'
import {
  Case,
  clusters,
  moment,
  newCase,
  ownConfigs,
  source,
  start,
  stop,
  target,
} from './cases.ts'

before(start)
after(stop)

const valuesIn = async (topic: string): Promise<string> =>
  (await target.records(topic)).map(({ value }) => value).join()

/** Writes the runs as the first version did. */
async function downgrade(store: Case): Promise<void> {
  const added = [
    'startOffset',
    'problems',
    'cluster',
    'effectiveConfigs',
    'lastBatch',
    'hasTransactions',
    'delivery',
  ]
  for (const key of store.keys('runs/')) {
    const run = { ...JSON.parse(Buffer.from(await getChecked(store, key)).toString()), format: 1 }
    const json = JSON.stringify(run, (name, value) => (added.includes(name) ? undefined : value))
    store.objects.delete(key)
    await putChecked(store, key.slice(0, key.indexOf('-')), '.json', Buffer.from(json))
  }
}

test('a cluster that starts from old disks begins a new history, with the same epochs or new ones', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-backup-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const [dataDirectory, copy] = [join(folder, 'data'), join(folder, 'copy')]
  await using kafka = await startKafka({ dataDirectory, topics: ['same', 'later', 'short'] })
  await using cluster = new Cluster({
    world: clusters.source.world,
    bootstrapServers: kafka.bootstrapServers,
  })
  const write = async (topic: string, values: string): Promise<void> => {
    for (const value of values) await kafka.produce(topic, { value })
  }
  const [store, old] = [new Case('same'), new Case('same')]
  const topics = ['later', 'same', 'short']
  const save = (to = store) => backUp(cluster, to, { topics, chunkBytes: 200, groups: false })
  for (const topic of topics) await write(topic, 'ab')
  await kafka.stop()
  cpSync(dataDirectory, copy, { recursive: true })
  await kafka.start()
  for (const topic of topics) await write(topic, 'XYZ')
  const { timeMs: runMs } = await save()
  await save(old)
  await downgrade(old)
  assert.deepEqual(await compareWithCluster(cluster, store), [])
  const atMs = await moment()
  await kafka.stop()
  rmSync(dataDirectory, { recursive: true })
  cpSync(copy, dataDirectory, { recursive: true })
  await kafka.start()
  await write('same', 'cdef')
  await kafka.restart()
  await write('later', 'cdef')
  assert.match(
    (await compareWithCluster(cluster, store)).join(),
    /later-0 .* 2 on.*same-0 .* 2 on.*short-0 .* 2 on/,
  )
  for (const to of [store, old]) {
    const { warnings } = await save(to)
    assert.deepEqual(
      warnings.map((text) => /lost the offsets 2 to 4 of (\w+)-0.*--run/.exec(text)?.[1]),
      topics,
    )
  }
  await write('short', 'c')
  assert.deepEqual([(await save()).warnings, await compareWithCluster(cluster, store)], [[], []])
  await restore(clusters.target, store)
  assert.deepEqual(await Promise.all(topics.map(valuesIn)), ['a,b,c,d,e,f', 'a,b,c,d,e,f', 'a,b,c'])
  for (const [name, options] of Object.entries({ run: { runMs }, time: { atMs } }))
    assert.equal((await store.values(name, { topics: ['same'], ...options })).join(''), 'abXYZ')
  assert.equal((await old.values('upgraded', { topics: ['same'] })).join(''), 'abcdef')
  const { problems, notes } = await verifyBackup(store)
  assert.deepEqual([problems, notes.length], [[], 3])
  store.objects.delete(store.keys('topics/same').findLast((key) => !key.includes('after')) ?? '')
  assert.match((await verifyBackup(store)).problems.join(), /lost the offsets 3 to 4 of same-0/)
})

test('a run saves what is available, and it, the check and the restore name the rest', async () => {
  const it = await newCase('partly')
  await source.createTopic('whole')
  await it.write('a')
  await it.commit('kept', 1)
  const topics = ['partly', 'whole']
  await it.backUp({ topics })
  await it.write('b')
  await source.produce('whole', { value: 'new' })
  source.faults.fail('Fetch', { error: 'TOPIC_AUTHORIZATION_FAILED', topic: 'partly' })
  source.faults.fail('OffsetFetch', { error: 'GROUP_AUTHORIZATION_FAILED' })
  const { warnings } = await it.backUp({ topics: [...topics, 'absent'] })
  assert.match(
    warnings.join(),
    /absent does not exist.*group kept.*partly-0 is not saved from offset 1/,
  )
  assert.deepEqual((await verifyBackup(it)).omissions, warnings)
  assert.equal((await describeBackup(it, { last: 1 }))[0]?.problems.length, 3)
  await assert.rejects(it.restore(), /partly-0 is not saved.*group kept.*--accept-loss/s)
  assert.equal((await it.restore({ acceptsLoss: true })).losses.length, 2)
  assert.deepEqual([await valuesIn('partly'), await valuesIn('whole')], ['a', 'new'])
  assert.equal((await target.groups.offsets('kept'))[0]?.offset, 1)
  await it.write('c')
  await it.deleteBefore(2)
  await it.backUp({ topics })
  assert.match(
    (await verifyBackup(it)).omissions.join('\n'),
    /^.*absent.*\n.*offsets 1 to 1 of partly-0 were deleted.*$/,
  )
})

test('a restore keeps the configs that a topic had from the defaults of its cluster', async () => {
  const setDefaults = async (operation: 'SET' | 'DELETE'): Promise<void> => {
    const values = {
      'log.cleanup.policy': 'compact',
      'log.message.timestamp.type': 'LogAppendTime',
      'log.segment.bytes': '2000000',
    }
    const configs = Object.entries(values).map(([name, value]) => ({ name, operation, value }))
    ;(
      await source
        .client()
        .admin()
        .incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])
    ).all()
  }
  await setDefaults('SET')
  const it = await newCase('inherits')
  await source.produce('inherits', { key: 'k', value: 'v' })
  await it.backUp()
  await setDefaults('DELETE')
  assert.match(
    (await it.restore()).warnings.join(),
    /has got cleanup.policy=compact.*segment.bytes=\d+ \(was 2000000\)/,
  )
  assert.deepEqual(await ownConfigs(target, 'inherits'), [
    'cleanup.policy=compact',
    'message.timestamp.type=LogAppendTime',
  ])
  assert.deepEqual(await target.records('inherits'), await source.records('inherits'))
  await it.values('chosen', { configs: { 'cleanup.policy': '' } })
  assert.deepEqual(await ownConfigs(target, 'chosen'), ['message.timestamp.type=LogAppendTime'])
  await downgrade(it)
  const names = new Map([['inherits', 'unknown']])
  const { warnings } = await it.restore({ topics: ['inherits'], names })
  assert.match(warnings.join(), /cleanup.policy=delete.* from this cluster/)
})

for (const [version, epochStep] of [
  [1, 0],
  [2, 1],
] as const) {
  test(`no time and no run splits a transaction of version ${version} between topics`, async () => {
    const it = await newCase(`debit${version}`)
    const topics = [it.topic, `credit${version}`] as const
    await source.createTopic(topics[1])
    const producer = await it.transaction('transfer', 'first')
    await producer.send({ topic: topics[1], value: 'first' })
    const place = { topic: it.topic, partition: 0 }
    const [state] = (await source.client().admin().describeProducers([place])).one(`${it.topic}-0`)
    const commitIn = async (name: string): Promise<void> => {
      const { producerId = -1, producerEpoch = 0 } = state ?? {}
      const marker = {
        producerId,
        producerEpoch: producerEpoch + epochStep,
        transactionResult: true,
        coordinatorEpoch: 0,
      }
      const api = { request: WriteTxnMarkersRequest, response: WriteTxnMarkersResponse }
      const markers = [{ ...marker, topics: [{ name, partitionIndexes: [0] }] }]
      await (await clusters.source.anyNode()).call(api, { markers })
    }
    await commitIn(topics[0])
    const atMs = await moment()
    // The second marker arrives when the run has read its end offsets.
    let ending: Promise<void> | undefined
    const { timeMs: runMs } = await it.backUp({
      topics,
      onProgress: () => void (ending ??= commitIn(topics[1])),
    })
    await it.backUp({ topics })
    const restored = (name: string, options = {}) =>
      it.values(`${name}${version}`, { topics: [it.topic], ...options })
    assert.deepEqual(
      [
        await restored('between', { atMs }),
        await restored('during', { runMs }),
        await restored('after', { atMs: await moment() }),
      ],
      [[], [], ['first']],
    )
  })
}

test('a restored queue has only the records that were waiting', async () => {
  await using kafka = await startKafka({ topics: [{ name: 'jobs', delays: true }] })
  await using cluster = new Cluster({
    world: clusters.source.world,
    bootstrapServers: kafka.bootstrapServers,
  })
  const delays = { late: 3_600_000, early: 1000, middle: 30_000 }
  await kafka.produce(
    'jobs.delayed',
    Object.entries(delays).map(([value, ms]) => ({ value, headers: { 'delay-ms': String(ms) } })),
  )
  await kafka.clock.advance({ seconds: 2 })
  const atMs = kafka.clock.nowMs()
  await kafka.clock.advance({ seconds: 30 })
  while ((await readQueueProgress(cluster)).values().some(({ outbox }) => outbox.length > 0))
    await kafka.clock.advance({ seconds: 1 })
  const [both, alone] = [new Case('jobs.delayed'), new Case('jobs.delayed')]
  await backUp(cluster, both, { topics: ['jobs', 'jobs.delayed'], groups: false })
  await backUp(cluster, alone, { topics: ['jobs.delayed'], groups: false })
  const topics = ['jobs.delayed']
  for (const [index, store] of [both, alone].entries()) {
    assert.deepEqual(await store.values(`end${index}`, { topics }), ['late'])
    assert.deepEqual(await store.values(`then${index}`, { topics, atMs }), ['late', 'middle'])
  }
  await downgrade(both)
  assert.deepEqual(await both.values('old-queue', { topics }), ['late'])
})

test('a restore fails if another producer writes after the target was checked', async () => {
  const it = await newCase('raced')
  await it.write('a', 'b')
  await it.backUp()
  for (const renumbers of [false, true]) {
    const name = `raced-${renumbers}`
    await target.createTopic(name)
    await assert.rejects(
      it.values(name, { renumbers, onStart: writeAfterStart(it, name) }),
      /Another producer has written to raced-\w+-0/,
    )
    assert.deepEqual(await ownConfigs(target, name), [])
  }
})

/** Returns an `onStart`, after which a producer writes to the topic before the next object is read. */
function writeAfterStart(it: Case, topic: string): () => void {
  const { get } = it
  return () => {
    it.get = async (key) => {
      it.get = get
      await target.produce(topic, { value: 'foreign' })
      return await get(key)
    }
  }
}

test('nor does it lock that producer out, if the saved records begin later', async () => {
  const it = await newCase('raced-late')
  await it.write('a', 'b', 'c')
  await it.deleteBefore(2)
  await it.backUp()
  await target.createTopic(it.topic)
  const onStart = writeAfterStart(it, it.topic)
  await assert.rejects(it.restore({ onStart }), /Another producer has written to raced-late-0/)
  assert.deepEqual(await ownConfigs(target, it.topic), [])
})

test('a topic that comes into use while an earlier one is restored stays as it is', async () => {
  const it = await newCase('turn-a')
  await it.write('a')
  for (const kafka of [source, target]) await kafka.createTopic('turn-b')
  await it.backUp({ topics: ['turn-a', 'turn-b'] })
  const options = { onStart: writeAfterStart(it, 'turn-b'), configs: { 'retention.bytes': '1' } }
  await assert.rejects(it.restore(options), /turn-b-0 has been written to/)
  assert.deepEqual(await ownConfigs(target, 'turn-b'), [])
})

test('a restore that is rejected for its second topic does not begin with the first', async () => {
  const it = await newCase('pair-a')
  for (const kafka of [source, target]) await kafka.createTopic('pair-b', { partitions: 2 })
  await it.backUp({ topics: ['pair-a', 'pair-b'] })
  await target.produce('pair-b', { partition: 1, value: 'foreign' })
  const rename = (from: string, to: string) => it.restore({ names: new Map([[from, to]]) })
  await assert.rejects(it.restore(), /pair-b-1 has been written to/)
  await assert.rejects(rename('pair-b', 'pair-a'), /Two topics would be restored as pair-a/)
  await assert.rejects(rename('pair-c', 'other'), /pair-c has a new name, but is not among/)
  const topics = await target.client().admin().listTopics()
  assert.ok(!topics.some(({ name }) => name === 'pair-a'))
})

test('a target whose records were deleted is not taken for an interrupted restore', async () => {
  const it = await newCase('emptied')
  await it.write('a', 'b')
  await it.backUp()
  await target.createTopic('emptied')
  await target.produce('emptied', { value: 'foreign' })
  const admin = target.client().admin()
  ;(await admin.deleteRecords([{ topic: 'emptied', partition: 0, beforeOffset: 1 }])).all()
  await assert.rejects(it.restore(), /emptied-0 has been written to/)
  assert.equal(await valuesIn('emptied'), '')
})

test('a restore names the records that the cluster had deleted', async () => {
  const it = await newCase('purged')
  await it.write('a', 'b')
  await it.backUp()
  await it.deleteBefore(1)
  await it.backUp()
  assert.match((await it.restore()).warnings.join(), /had deleted before .*: 0:1\./)
})

test('also the first run names the records that are deleted while it runs', async () => {
  const it = await newCase('overtaken')
  await it.write('a', 'b', 'c')
  let deletion: Promise<unknown> | undefined
  let isDeleted = false
  source.faults.fail('Fetch', {
    topic: it.topic,
    error: 'NOT_LEADER_OR_FOLLOWER',
    next: Infinity,
    when() {
      deletion ??= it.deleteBefore(2).then(() => (isDeleted = true))
      return !isDeleted
    },
  })
  assert.match((await it.backUp()).warnings.join(), /offsets 0 to 1 of overtaken-0 were deleted/)
  assert.deepEqual(await it.values('overtaken'), ['c'])
})

test('a target that would replace the timestamps gets no record', async () => {
  const it = await newCase('restamped')
  await it.write('a')
  await it.backUp()
  await target.createTopic('restamped', { configs: { 'message.timestamp.type': 'LogAppendTime' } })
  await assert.rejects(it.restore({ renumbers: true }), /would replace the timestamps/)
  assert.equal(await valuesIn('restamped'), '')
})
