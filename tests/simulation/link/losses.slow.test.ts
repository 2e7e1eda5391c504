import assert from 'node:assert/strict'
import { test } from 'node:test'
import { copiedOffsets } from '@samsa/config'
import { cutoverLosses } from '@samsa/link'
import type { Links } from '@samsa/link'
import { sleep } from '@samsa/ports'
import { everyone, on, withLink } from './stage.ts'

async function kinds(links: Links, ...topics: string[]): Promise<string> {
  const losses = cutoverLosses(await links.view('old'), topics)
  return losses.map(({ kind, topic = '' }) => `${kind} ${topic}`.trim()).join()
}

test('a source that has just died is no loss, and a restart does not renew its silence', () =>
  withLink(async ({ clusters, world, theirs, links, round }) => {
    await theirs.alterConsumerGroupOffsets('billing', [
      { topic: 'orders', partition: 0, offset: 1 },
    ])
    await sleep(world.clock, 60_000)
    clusters.nodes.machine(1).kill()
    for (let rounds = 0; rounds < 5; rounds++) {
      assert.equal(await kinds(links), '')
      await round()
    }
    await clusters.restart(4, world)
    assert.equal(await kinds(links), '')
    await sleep(world.clock, 30_000)
    assert.equal(await kinds(links), 'stale')
  }))

test('the backlog of all partitions is remembered when both sides have failed', () =>
  withLink(async ({ clusters, world, source, theirs, links, round }) => {
    await theirs.createTopics([{ name: 'refunds', partitions: 2 }])
    await round()
    await theirs.createAcls([
      { ...on('refunds'), ...everyone },
      { ...on('refunds'), ...everyone, operation: 'READ', permissionType: 'DENY' },
    ])
    await round()
    const producer = source.producer()
    for (const partition of [0, 1, 1])
      await producer.send({ topic: 'refunds', partition, value: 'x' })
    await round()
    clusters.nodes.machine(1).kill()
    await clusters.restart(4, world)
    for (let rounds = 0; rounds < 3; rounds++) {
      const { losses } = await links.view('old')
      assert.equal(
        losses.map(({ text }) => text).join(),
        'refunds lacks at least 3 offsets of the source.',
      )
      await round()
    }
    assert.equal(await kinds(links, 'orders'), '')
  }))

test('the last promotion waits for a topic that cannot follow, unless the loss is accepted', () =>
  withLink(async ({ theirs, links, round }) => {
    const states = async () => (await links.view('old')).mirrors.map(({ state }) => state).join()
    await theirs.createTopics([{ name: 'own' }, { name: 'refunds' }])
    await round()
    assert.deepEqual([await kinds(links), await kinds(links, 'orders')], ['topic own', ''])
    await links.setState('old', [], { state: 'promoting', acceptedKinds: ['users'] })
    await round()
    assert.equal(await states(), 'promoting,promoting')
    await links.setState('old', [], { state: 'promoting', acceptedKinds: ['topic'] })
    await round()
    assert.equal(await states(), 'promoted,promoted')
  }))

test('many losses of one kind do not hide another kind', () =>
  withLink(async ({ theirs, ours, links, round }) => {
    const taken = Array.from({ length: 22 }, (_, at) => ({ name: `taken-${at}` }))
    for (const admin of [ours, theirs]) await admin.createTopics(taken)
    await theirs.alterClientQuotas([{ entity: { user: 'ann' }, ops: { producer_byte_rate: 9 } }])
    await round()
    assert.match(await kinds(links), /,topic,quotas$/)
  }))

test('a divergence outlasts a restart, and a failover then takes no record as copied', () =>
  withLink(async ({ clusters, world, theirs, links, round }) => {
    await theirs.deleteTopics(['orders'])
    await theirs.createTopics([{ name: 'orders' }])
    for (let rounds = 0; rounds < 2; rounds++) await round()
    clusters.nodes.machine(1).kill()
    await clusters.restart(4, world)
    assert.equal(await kinds(links), 'diverged orders')
    await links.setState('old', [], { state: 'promoted' })
    await round()
    await links.settle(await links.view('old'))
    assert.deepEqual(copiedOffsets((await links.stored('old')).stored, 'orders'), [])
  }))

test('a mirror that cannot be created does not fill the metadata log', () =>
  withLink(async ({ clusters, theirs, links, round, update }) => {
    await update({ replicationFactor: 2 })
    await theirs.createTopics([{ name: 'refunds' }])
    for (let rounds = 0; rounds < 2; rounds++) await round()
    assert.match(await kinds(links), /uncopied refunds/)
    let changes = 0
    clusters.nodes.node(4).config.onChange(() => changes++)
    await round()
    assert.equal(changes, 0)
  }))
