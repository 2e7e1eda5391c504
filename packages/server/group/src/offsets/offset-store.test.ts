import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import * as fc from 'fast-check'
import { OffsetStore } from './offset-store.ts'

const KEYS = ['t', 'u'].flatMap((topic) =>
  [0, 1].map((partition) => ({ group: 'g', topic, partition })),
)
const VALUE = {
  leaderEpoch: -1,
  metadata: '',
  commitTimestamp: 0,
  expireTimestamp: -1,
  topicId: ZERO_UUID,
}
const NO_PRODUCER = -1
const step = fc.record({
  action: fc.constantFrom('write', 'write', 'delete', 'commit', 'abort'),
  key: fc.constantFrom(...KEYS),
  producerId: fc.constantFrom(NO_PRODUCER, 0, 1),
})

test('the store equals a list of its records, of which the last committed one counts', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30 }), (steps) => {
      const store = new OffsetStore()
      let records: { key: (typeof KEYS)[number]; producerId: number; offset: number }[] = []
      for (const [offset, { action, key, producerId }] of steps.entries()) {
        if (action === 'write' || action === 'delete') {
          store.apply(key, action === 'write' ? { ...VALUE, offset } : null, offset, producerId)
          records =
            action === 'write'
              ? [...records, { key, producerId, offset }]
              : records.filter((record) => record.key !== key)
        } else if (producerId !== NO_PRODUCER) {
          store.endTransaction(producerId, action === 'commit')
          if (action === 'abort')
            records = records.filter((record) => record.producerId !== producerId)
          for (const record of records)
            if (record.producerId === producerId) record.producerId = NO_PRODUCER
        }
        const { committed = [], pending = [] } = Object.groupBy(records, (record) =>
          record.producerId < 0 ? 'committed' : 'pending',
        )
        for (const known of KEYS) {
          assert.equal(
            store.committed.get('g', known.topic, known.partition)?.offset,
            committed.findLast((record) => record.key === known)?.offset,
          )
          assert.equal(
            store.isPending('g', known.topic, known.partition),
            pending.some((record) => record.key === known),
          )
        }
        assert.equal(store.isPendingGroup('g'), pending.length > 0)
        assert.equal(store.committed.ofGroup('g') !== undefined, committed.length > 0)
        assert.deepEqual(new Set(store.keysOf('g')), new Set(records.map((record) => record.key)))
      }
    }),
    { numRuns: 300 },
  )
})

test('the offsets of a deleted topic are taken in steps, also if a transaction commits between', () => {
  const store = new OffsetStore()
  const write = (group: string, topic: string, partition: number, topicId: string, producer = -1) =>
    store.apply({ group, topic, partition }, { ...VALUE, offset: 1, topicId }, 0, producer)
  const take = (count: number, groupIds?: string[]): string[] =>
    store.obsolete.take(count, groupIds).map((key) => {
      store.apply(key, null, 0, NO_PRODUCER)
      return `${key.group} ${key.topic}-${key.partition}`
    })
  for (const group of ['a', 'b']) {
    for (const [partition, id] of ['old', ZERO_UUID, 'new'].entries())
      write(group, 't', partition, id)
    write(group, 'u', 0, ZERO_UUID)
  }
  write('a', 't', 3, 'old', 7)
  store.markObsolete(new Map([['t', 'old']]))

  assert.deepEqual(take(1), ['a t-0'])
  store.endTransaction(7, true)
  assert.deepEqual(take(Infinity, ['b']), ['b t-0', 'b t-1'])
  assert.deepEqual([store.obsolete.has('a'), store.obsolete.has('b')], [true, false])
  assert.deepEqual(new Set(take(10)), new Set(['a t-1', 'a t-3']))
  assert.ok(store.obsolete.isEmpty)
  assert.equal(store.committed.size, 4)
})
