import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Admin } from '@samsa/client'
import { applyReversal, findActivity, Links, planReversal, verifyMirrors } from '@samsa/link'
import type { OffsetRange, Sides } from '@samsa/link'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { LinkedClusters, recordsOf } from './linked-clusters.ts'
import { committed, endOffset, everyone, on, ORDERS, withLink } from './stage.ts'

/** The steps of `samsa link reverse old`. */
function reversalOf(clusters: LinkedClusters, world: World) {
  const sides: Sides = {
    source: clusters.kafka('source', world).admin(),
    target: clusters.kafka('target', world).admin(),
  }
  const [links, old] = [new Links(sides.target), new Links(sides.source)]
  const source = clusters.servers('target')
  const define = async (awaitsReversal: boolean): Promise<void> => {
    const settings = { ...(await links.stored('old')).settings, source, reverses: 'old' }
    const client = { properties: { 'bootstrap.servers': source }, files: {} }
    await old.update('back', { ...settings, awaitsReversal }, { source: client })
    await sleep(world.clock, awaitsReversal ? 3000 : 15_000)
  }
  const wait = async (obstacle: () => Promise<string | undefined>): Promise<void> => {
    while ((await obstacle()) !== undefined) await sleep(world.clock, 300)
  }
  const run = async (
    release: (ranges: readonly OffsetRange[]) => Promise<void> = async () => {},
  ) => {
    await define(true)
    const options = { back: 'back', release, wait }
    const topics = await applyReversal(await links.stored('old'), sides, options)
    await define(false)
    return topics
  }
  const plan = async () => await planReversal(await links.stored('old'), sides, 'back')
  const verify = async () => {
    const { mirrors } = await old.view('back')
    return await verifyMirrors({ source: sides.target, target: sides.source }, mirrors, () => {})
  }
  return { old, define, run, plan, verify }
}

async function idsOf(admin: Admin, names: readonly string[]): Promise<string[]> {
  return [...(await admin.describeTopics(names)).all().values()].map(({ topicId }) => topicId)
}

test('a reversal keeps what both sites have, and sets the groups back', () =>
  withLink(async ({ clusters, world, source, target, theirs, ours, links, round, write }) => {
    const { old, run, plan, verify } = reversalOf(clusters, world)
    const configs = { 'cleanup.policy': 'compact' }
    const others = ['same', 'table', 'app-store-changelog', 'trimmed']
    await theirs.createTopics(
      others.map((name) => ({ name, ...(/table|log/.test(name) && { configs }) })),
    )
    const send = (kafka: typeof source, topic: string, value: string) =>
      kafka.producer().send({ topic, key: 'key', value })
    for (const topic of others) await send(source, topic, 'copied')
    await round()
    await assert.rejects(plan(), /still mirrors .*orders/)
    await links.setState('old', [], { state: 'promoted' })
    await write(2)
    for (const topic of others.slice(1)) await send(source, topic, 'stranded')
    await theirs.deleteRecords([{ topic: 'trimmed', partition: 0, beforeOffset: 2 }])
    for (const topic of ['orders', ...others])
      for (const value of ['a', 'b', 'c']) await send(target, topic, value)
    for (const group of ['billing', 'gone'])
      await theirs.alterConsumerGroupOffsets(group, [{ ...ORDERS, offset: 5 }])
    await theirs.alterShareGroupOffsets('workers', [{ ...ORDERS, offset: 5 }])
    await ours.alterConsumerGroupOffsets('billing', [{ ...ORDERS, offset: 4 }])
    await ours.alterShareGroupOffsets('workers', [{ ...ORDERS, offset: 1 }])
    const before = await idsOf(theirs, ['orders', ...others])
    const [log] = clusters.logs('source', 'orders', 0)
    const epoch = log?.offsetFor('earliest').leaderEpoch
    await assert.rejects(
      run(() => Promise.reject(new Error('not accepted'))),
      /not accepted/,
    )
    assert.deepEqual([await endOffset(theirs), (await old.view('back')).mirrors], [5, []])
    const topics = await run()
    assert.deepEqual(
      topics
        .map((t) => `${t.name} ${t.isReplaced ? 'again' : (t.truncations[0]?.offset ?? 'all')}`)
        .sort(),
      ['app-store-changelog again', 'orders 3', 'same all', 'table 0', 'trimmed again'],
    )
    const isKept = (await idsOf(theirs, ['orders', ...others])).map((id) => before.includes(id))
    assert.equal(isKept.filter(Boolean).length, 3)
    assert.equal(
      log?.endOffsetForEpoch(epoch ?? 0)?.endOffset,
      3,
      'the first three were not copied',
    )
    assert.deepEqual(await verify(), { records: 22, lag: 0, differences: [] })
    assert.deepEqual((await old.view('back')).losses, [])
    const gone = (await theirs.listConsumerGroupOffsets({ gone: null })).one('gone').one('orders-0')
    const shares = (await theirs.listShareGroupOffsets({ workers: null })).one('workers')
    assert.deepEqual(
      [await committed(theirs), gone?.offset, shares.one('orders-0')?.startOffset],
      [4, 3, 1],
    )
    assert.deepEqual((await plan()).topics, [], 'another run has nothing to do')
  }))

test('a record that arrives after the export is kept until the next run', () =>
  withLink(async ({ clusters, world, theirs, links, write }) => {
    const { old, run, verify } = reversalOf(clusters, world)
    await links.setState('old', [], { state: 'promoted' })
    await write(1)
    await run(() => write(1))
    const [status] = (await old.view('back')).mirrors[0]?.partitions ?? []
    assert.deepEqual([status?.state, await endOffset(theirs)], ['diverged', 5])
    const released: OffsetRange[] = []
    await run(async (ranges) => void released.push(...ranges))
    assert.deepEqual(released, [{ ...ORDERS, offset: 3, endOffset: 5 }])
    assert.deepEqual([await endOffset(theirs), (await verify()).differences], [3, []])
  }))

test('a transaction that the cut leaves open ends as it has at the new site', () =>
  withLink(async ({ clusters, world, source, target, theirs, links, round }) => {
    const { run, verify } = reversalOf(clusters, world)
    const begin = async (transactionalId: string) => {
      const producer = source.producer({ transactionalId })
      await producer.initTransactions()
      producer.beginTransaction()
      await producer.send({ ...ORDERS, value: transactionalId })
      return producer
    }
    const [aborted, early, late] = [
      await begin('aborted'),
      await begin('early'),
      await begin('late'),
    ]
    await aborted.abortTransaction()
    await early.commitTransaction()
    await round()
    await links.setState('old', [], { state: 'promoted' })
    await late.commitTransaction()
    await target.producer().send({ ...ORDERS, value: 'new' })
    const [orders] = await run()
    assert.equal(orders?.truncations[0]?.offset, 5)
    assert.deepEqual(await verify(), { records: 5, lag: 0, differences: [] })
    const stable = await theirs.listOffsets([{ ...ORDERS, offset: 'latest' }], {
      isolationLevel: 'read_committed',
    })
    assert.equal(stable.one('orders-0').offset, 10)
  }))

test('it names running clients, topics that it may not read, and those of another link', () =>
  withLink(async ({ clusters, world, source, theirs, ours, links, round, write }) => {
    const { old, define, plan } = reversalOf(clusters, world)
    await links.setState('old', [], { state: 'promoted' })
    const activity = async () =>
      findActivity(await links.stored('old'), theirs, (await plan()).topics)
    const writing = sleep(world.clock, 1000).then(() => write(1))
    assert.equal(await activity(), 'the producers of orders')
    await writing
    const consumer = source.consumer({ groupId: 'billing' })
    consumer.subscribe(['orders'])
    await consumer.poll({ timeoutMs: 10_000 })
    assert.equal(await activity(), 'the consumers of billing')
    await consumer.close()
    assert.equal(await activity(), undefined)
    await ours.createAcls([{ ...on('orders'), ...everyone, operation: 'DESCRIBE' }])
    await define(true)
    await round()
    const { losses, mirrors } = await old.view('back')
    assert.deepEqual(
      losses.map(({ kind, topic }) => [kind, topic]),
      [
        ['topic', undefined],
        ['uncopied', 'orders'],
      ],
    )
    assert.deepEqual(mirrors, [], 'it has not begun to copy own')
    const value = JSON.stringify({ link: 'back', state: 'creating' })
    const configs = [{ name: 'link.mirror.orders', operation: 'SET', value }] as const
    await theirs.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])
    await round()
    const sides = { source: theirs, target: ours }
    const { topics, left } = await planReversal(await links.stored('old'), sides, 'another')
    assert.deepEqual(topics, [])
    assert.match(String(left[0]?.text), /^orders stays as it is: .* its link back/)
  }))

for (const seed of [1, 2, 3])
  test(`all replicas are truncated, also one that was down, and under new leaders (seed ${seed})`, async () => {
    const clusters = new LinkedClusters(seed, { size: 3, isReversible: true })
    await clusters.nodes.ready()
    await clusters.nodes.client(async (_, world) => {
      const { clock, random } = world
      const [source, target] = [clusters.kafka('source', world), clusters.kafka('target', world)]
      const { run, verify } = reversalOf(clusters, world)
      const partitions = [0, 1, 2]
      const send = async (kafka: typeof source, value: string, count: number): Promise<void> => {
        const producer = kafka.producer()
        for (let sent = 0; sent < 3 * count; sent++)
          await producer.send({ topic: 'orders', partition: sent % 3, value })
      }
      await source.admin().createTopics([{ name: 'orders', partitions: 3 }])
      await send(source, 'copied', 3)
      const links = await clusters.link(world)
      await sleep(clock, 10_000)
      await links.setState('old', [], { state: 'promoted' })
      await sleep(clock, 2000)
      await send(source, 'stranded', 4)
      await send(target, 'new', 2 + 2 * seed)
      let killing: Promise<void> | undefined
      const reverse = async (): Promise<void> => {
        await sleep(clock, 15_000)
        await run()
      }
      await clusters.restart(3, world, seed === 1 ? reverse : undefined)
      if (seed > 1) {
        await sleep(clock, 15_000)
        // A leader dies about when it truncates.
        await run(async () => {
          killing = sleep(clock, 5 + random.below(30)).then(() => clusters.restart(seed, world))
        })
      }
      await killing
      await sleep(clock, 30_000)
      assert.deepEqual((await verify()).differences, [])
      for (const partition of partitions) {
        const [wanted] = clusters.logs('target', 'orders', partition).map((log) => recordsOf(log))
        const logs = clusters.logs('source', 'orders', partition)
        assert.deepEqual(
          logs.map((log) => recordsOf(log)),
          [wanted, wanted, wanted],
        )
      }
    })
  })

type Write = (site: 'source' | 'target', value: string) => Promise<void>

/** A promoted link of a topic with one key, to which both sites have written since. */
async function withCompactedTopic(
  play: (clusters: LinkedClusters, world: World, write: Write) => Promise<void>,
): Promise<void> {
  const config = { 'log.cleaner.backoff.ms': '500' }
  const clusters = new LinkedClusters(1, { size: 3, isReversible: true, config })
  await clusters.nodes.ready()
  await clusters.nodes.client(async (_, world) => {
    const [source, target] = [clusters.kafka('source', world), clusters.kafka('target', world)]
    const send = async (kafka: typeof source, value: string): Promise<void> => {
      await kafka.producer({ enableIdempotence: false }).send({ ...ORDERS, key: 'key', value })
      await sleep(world.clock, 3000)
    }
    const configs = {
      'cleanup.policy': 'compact',
      'segment.ms': '1000',
      'min.cleanable.dirty.ratio': '0.01',
    }
    await source.admin().createTopics([{ name: 'orders', partitions: 1, configs }])
    await send(source, 'copied')
    const links = await clusters.link(world)
    await sleep(world.clock, 10_000)
    await links.setState('old', [], { state: 'promoted' })
    await sleep(world.clock, 2000)
    await send(source, 'stranded')
    for (const value of ['a', 'b', 'c']) await send(target, value)
    await play(clusters, world, (site, value) => send({ source, target }[site], value))
  })
}

test('a new leader goes on with a truncated mirror whose first records the source had compacted', () =>
  withCompactedTopic(async (clusters, world) => {
    const { old, run, verify } = reversalOf(clusters, world)
    await run()
    for (const id of [1, 2, 3]) {
      await clusters.restart(id, world)
      await sleep(world.clock, 20_000)
      const [status] = (await old.view('back')).mirrors[0]?.partitions ?? []
      assert.deepEqual([status?.state, status?.problem], ['mirroring', undefined])
    }
    assert.deepEqual((await verify()).differences, [])
  }))

test('records that replace the exported ones under a new leader stop a compacted mirror', () =>
  withCompactedTopic(async (clusters, world, write) => {
    const { old, run, verify } = reversalOf(clusters, world)
    await run(async () => {
      for (const id of [1, 2, 3]) {
        await clusters.restart(id, world)
        await sleep(world.clock, 20_000)
      }
      for (const value of ['late', 'later']) await write('source', value)
      // The cleaner removes the batch with which the mirror would compare its last one.
      for (const value of ['d', 'e', 'f']) await write('target', value)
    })
    const [status] = (await old.view('back')).mirrors[0]?.partitions ?? []
    assert.equal(status?.state, 'diverged')
    await run()
    assert.deepEqual((await verify()).differences, [])
  }))
