import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Admin } from '@samsa/client'
import { linkFindings, Links, readStranded, strandedRanges, verifyMirrors } from '@samsa/link'
import { sleep } from '@samsa/ports'
import { recordsOf } from './linked-clusters.ts'
import { ORDERS, withLink } from './stage.ts'

async function exported(source: Admin, target: Admin): Promise<string[]> {
  const ranges = await strandedRanges(await new Links(target).stored('old'), source)
  const found = await Array.fromAsync(readStranded({ source, target }, ranges))
  return found.flatMap(({ topic, records, isHeld }) =>
    isHeld
      ? `${topic} is held`
      : records.map(({ offset, value }) => `${topic}@${offset} ${String(value)}`),
  )
}

test('an export has exactly the committed records that a failover has left or aborted', () =>
  withLink(async ({ source, target, theirs, ours, links, round, write }) => {
    const producer = source.producer({ transactionalId: 'split' })
    const begin = async (value: string): Promise<void> => {
      producer.beginTransaction()
      await producer.send({ ...ORDERS, value })
    }
    await producer.initTransactions()
    await begin('split')
    await write(1)
    await round()
    await links.setState('old', [], { state: 'promoted' })
    await target.producer().send({ ...ORDERS, value: 'local' })
    await producer.commitTransaction()
    await begin('aborted')
    await producer.abortTransaction()
    await write(1)
    await begin('open')
    assert.deepEqual(await exported(theirs, ours), [
      'orders@3 split',
      'orders@8 x',
      'orders is held',
    ])
  }))

test('records that the leaders copy while a failover is stored are not reported as left', () =>
  withLink(async ({ world, theirs, links, round, write }) => {
    const load = write(200)
    await sleep(world.clock, 50)
    await links.setState('old', [], { state: 'promoted' })
    await Promise.all([load, round()])
    const view = await links.view('old')
    await links.settle(view)
    const [range] = await strandedRanges(await links.stored('old'), theirs)
    assert.equal(range?.offset, view.mirrors[0]?.partitions[0]?.endOffset)
  }))

test('verify accepts compaction at different times, and finds a key that has come back', () =>
  withLink(async ({ clusters, world, source, theirs, ours, links, round }) => {
    const producer = source.producer()
    const send = (key: string, value: string | null) =>
      producer.send({ topic: 'table', key, value })
    const tick = async (): Promise<void> => {
      for (let ticks = 0; ticks < 8; ticks++) {
        await sleep(world.clock, 1000)
        await send('tick', '1')
      }
    }
    const verify = async () => {
      const shares: number[] = []
      const { mirrors } = await links.view('old')
      const result = await verifyMirrors({ source: theirs, target: ours }, mirrors, (done, total) =>
        shares.push(done / total),
      )
      assert.equal(shares.at(-1), 1)
      return result
    }
    const configs = {
      'cleanup.policy': 'compact',
      'segment.ms': '500',
      'delete.retention.ms': '3000',
      'min.cleanable.dirty.ratio': '0.01',
    }
    await theirs.createTopics([{ name: 'table', partitions: 1, configs }])
    await send('gone', '1')
    await round()
    await tick()
    const [theirCount = 0, ourCount = 0] = (['source', 'target'] as const).flatMap((side) =>
      clusters.logs(side, 'table', 0).map((log) => recordsOf(log).size),
    )
    assert.notEqual(theirCount, ourCount)
    assert.deepEqual((await verify()).differences, [])
    await clusters.restart(4, world, async () => {
      await send('gone', null)
      await tick()
    })
    for (let rounds = 0; rounds < 3; rounds++) await round()
    assert.deepEqual((await verify()).differences, [
      'table-0: 1 record is only here, from offset 0.',
    ])
    await theirs.deleteTopics(['orders'])
    await theirs.createTopics([{ name: 'orders' }])
    await round()
    assert.match((await verify()).differences.join(), /orders: The source has deleted this topic/)
    const findings = linkFindings(await links.view('old')).map((f) => `${f.severity} ${f.problem}`)
    assert.match(
      findings.join(),
      /^critical .* stopped mirroring orders.*,warning .* table may have/,
    )
  }))
