import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import { recordsOf } from './linked-clusters.ts'
import { withLink } from './stage.ts'

const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': '500',
  'min.cleanable.dirty.ratio': '0.01',
}
/** `lowered` gets the retention of `brief` while the standby is down. */
const RETENTION_MS = { brief: '3000', lasting: '600000', lowered: '600000' }

test('a mirror that was behind for longer than delete.retention.ms says so until it is rebuilt', () =>
  withLink(async ({ clusters, world, source, theirs, links, round }) => {
    const producer = source.producer()
    const send = async (key: string, value: string | null): Promise<void> => {
      for (const topic of Object.keys(RETENTION_MS)) await producer.send({ topic, key, value })
    }
    const losses = async () =>
      (await links.view('old')).losses.map((l) => `${l.kind} ${l.topic}`).sort()
    const offsets = (side: 'source' | 'target') =>
      clusters.logs(side, 'brief', 0).flatMap((log) => [...recordsOf(log).keys()])
    for (const [name, ms] of Object.entries(RETENTION_MS))
      await theirs.createTopics([
        { name, partitions: 1, configs: { ...COMPACTED, 'delete.retention.ms': ms } },
      ])
    await send('gone', '1')
    await send('kept', '1')
    await round()
    await clusters.restart(4, world, async () => {
      const configs = [{ name: 'delete.retention.ms', operation: 'SET', value: '3000' }] as const
      await theirs.incrementalAlterConfigs([{ type: 'TOPIC', name: 'lowered', configs }])
      await send('gone', null)
      for (let ticks = 0; ticks < 10; ticks++) {
        await sleep(world.clock, 1000)
        await send('tick', '1')
      }
    })
    for (let rounds = 0; rounds < 3; rounds++) await round()
    assert.deepEqual([offsets('source').includes(0), offsets('target').includes(0)], [false, true])
    assert.equal(offsets('target').at(-1), offsets('source').at(-1), 'it goes on mirroring')
    await clusters.restart(4, world)
    await round()
    assert.deepEqual(await losses(), ['deletions brief', 'deletions lowered'])

    // It is the last mirror that is not promoted, and the link must outlast its deletion.
    await links.setState('old', ['orders', 'lasting', 'lowered'], { state: 'promoted' })
    await assert.rejects(links.rebuild('old', ['orders'], true), /its state is promoted/)
    await links.rebuild('old', ['brief'], false)
    await round()
    await round()
    assert.deepEqual([await losses(), offsets('target')], [[], offsets('source')])
  }))
