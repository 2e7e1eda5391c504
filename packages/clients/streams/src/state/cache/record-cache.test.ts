import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Stores } from '../stores.ts'
import { StoreTask, stringSerdes } from '../test/store-task.ts'

function cached(cacheMaxBytes: number) {
  const task = new StoreTask(Stores.keyValue('s', { ...stringSerdes, caching: true }), {
    cacheMaxBytes,
  })
  const forwarded: string[] = []
  task.store.setFlushListener(
    (key, value, old) => forwarded.push(`${key} ${old}>${value} @${task.record.offset}`),
    true,
  )
  const put = (key: string, value: string | null): void => {
    task.record = { ...task.record, offset: task.record.offset + 1 }
    task.store.put(key, value)
  }
  return { task, forwarded, put }
}

test('a flush forwards the last update of each key, in their order and under their input', () => {
  const { task, forwarded, put } = cached(1000)
  for (const [key, value] of [
    ['a', '1'],
    ['b', '2'],
    ['a', '3'],
    ['c', '4'],
    ['c', null],
  ] as const)
    put(key, value)
  assert.deepEqual(task.logged, [])
  task.state.flushCaches()
  put('a', null)
  task.state.flushCaches()
  assert.deepEqual(forwarded, ['b null>2 @2', 'a null>3 @3', 'a 3>null @6'])
  assert.deepEqual(task.logged, ['62 32 5', '61 33 5', '61 null 5'])
})

test('evicting a dirty entry flushes it first, and then all others', () => {
  const { task, forwarded, put } = cached(2 * 49)
  put('a', '1')
  put('b', '2')
  task.store.get('a')
  assert.deepEqual(forwarded, [])
  put('c', '3')
  assert.deepEqual(forwarded, ['b null>2 @2', 'a null>1 @1', 'c null>3 @3'])
  task.state.close()
  assert.equal(task.thread.cache.sizeBytes, 0)
})

test('a read that evicts returns its own value, and a query evicts nothing', () => {
  const { task, forwarded, put } = cached(49)
  for (const value of ['1', '2'])
    for (const key of ['a', 'b', 'b']) put(key, key === 'a' ? 'x' : value)
  const before = forwarded.length
  const queried = task.partition.activity.query({ skipsCache: false, isSerialized: false }, () =>
    task.store.get('a'),
  )
  assert.deepEqual([queried, forwarded.length], ['x', before])
  assert.deepEqual([task.store.get('a'), forwarded.length], ['x', before + 1])
})

test('what a listener writes to the store is logged by the same commit, with the headers of its input', () => {
  const { task, put } = cached(1000)
  task.store.setFlushListener(
    (key, _value, _old, { headers }) =>
      key === 'a' && task.store.put('b', String(headers[0]?.value)),
    false,
  )
  task.record = { ...task.record, headers: [{ key: 'h', value: Buffer.from('2') }] }
  put('a', '1')
  task.record = { ...task.record, headers: [] }
  task.state.flushCaches()
  assert.deepEqual(task.logged, ['61 31 5', '62 32 5'])
})

test('a standby does not read what it cached while it was active', () => {
  const { task, put } = cached(1000)
  put('a', 'old')
  task.state.flushCaches()
  task.state.detach()
  task.partition.restore(Buffer.from('a'), Buffer.from('new'), 0, [])
  assert.equal(task.store.get('a'), 'new')
})
