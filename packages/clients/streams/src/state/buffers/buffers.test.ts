import assert from 'node:assert/strict'
import { test } from 'node:test'

import type { RecordContext } from '../../processor/processor.ts'
import { Serdes } from '../../serdes/serdes.ts'
import { StoreTask, stringSerdes } from '../test/store-task.ts'
import { joinBuffer } from './join-buffer.ts'
import type { JoinBuffer } from './join-buffer.ts'
import { suppressionBuffer } from './suppression-buffer.ts'
import type { SuppressionBuffer } from './suppression-buffer.ts'
import { unmatchedRecords } from './unmatched-records.ts'
import type { UnmatchedRecords } from './unmatched-records.ts'

const at = (timestamp: number): RecordContext => ({
  topic: 'in',
  partition: 1,
  offset: 2,
  timestamp,
  headers: [{ key: 'h', value: Buffer.of(7) }],
})

for (const keepsHeaders of [false, true])
  test(`a restored suppression buffer has the same order, values and size${keepsHeaders ? ', with headers' : ''}`, () => {
    const builder = suppressionBuffer('s', { ...stringSerdes, keepsHeaders })
    const task = new StoreTask<SuppressionBuffer<string, string>>(builder)
    task.store.put(1, 'c', 'c1', null, at(1))
    task.store.put(2, 'b', 'b1', 'b0', at(2))
    task.store.put(2, 'a', null, 'a0', at(2))
    task.state.flushCaches()
    task.store.evictWhile(
      () => task.store.minTimeMs < 2,
      () => {},
    )
    task.store.put(3, 'c', 'c2', 'c1', at(3))
    task.store.put(4, 'b', 'b2', 'b1', at(4))
    task.state.flushCaches()
    const { store } = new StoreTask(builder, task)
    assert.deepEqual(
      [store.sizeBytes, store.priorValue('b')?.value, store.priorValue('d')],
      [task.store.sizeBytes, 'b0', undefined],
    )
    const emitted: unknown[] = []
    store.evictWhile(
      () => true,
      (...change) => emitted.push(change),
    )
    assert.deepEqual(emitted, [
      ['a', null, 'a0', at(2)],
      ['b', 'b2', 'b1', at(4)],
      ['c', 'c2', 'c1', at(3)],
    ])
    assert.deepEqual([store.sizeBytes, store.numRecords, store.minTimeMs], [0, 0, Infinity])
  })

test('a join buffer releases each record once, by time, also after a restore', () => {
  const builder = joinBuffer('j', { ...stringSerdes, graceMs: 10 })
  let task = new StoreTask<JoinBuffer<string, string>>(builder)
  const emitted: string[] = []
  for (const [index, time] of [5, 3, 5, 13, 3, 2, 30].entries()) {
    if (!task.store.put('k', String(index), at(time))) emitted.push(`late ${index}`)
    task.store.evict((_key, value, origin) => emitted.push(`${value}@${origin.timestamp}`))
    if (index % 2 === 0) task = new StoreTask(builder, task)
  }
  assert.deepEqual(emitted, ['1@3', '4@3', 'late 5', '0@5', '2@5', '3@13'])
})

test('unmatched records are lists by time, side and key', () => {
  const builder = unmatchedRecords('u', {
    key: Serdes.string,
    left: Serdes.string,
    right: Serdes.short,
  })
  const task = new StoreTask<UnmatchedRecords<string, string, number>>(builder)
  task.store.add(2, true, 'a', 'x')
  task.store.add(2, true, 'a', 'y')
  assert.equal(task.logged[1], '00000000000000020161 0100000002000000020178000000020179 5')
  assert.equal([...task.store.all()].length, 1)
  task.store.add(2, false, 'b', 7)
  task.store.add(1, false, 'c', 8)
  task.store.remove(1, false, 'c')
  task.store.remove(1, false, 'c')
  assert.equal(task.logged.length, 5)
  for (const { store } of [task, new StoreTask(builder, task)])
    assert.deepEqual(
      [...store.all()],
      [
        { timestamp: 2, isLeft: false, key: 'b', values: [7] },
        { timestamp: 2, isLeft: true, key: 'a', values: ['x', 'y'] },
      ],
    )
})
