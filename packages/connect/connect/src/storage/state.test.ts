import assert from 'node:assert/strict'
import { test } from 'node:test'
import { configEntries, ConfigState } from './config-state.ts'
import { ConnectorOffsets, OffsetState } from './offset-state.ts'
import type { OffsetLog } from './offset-state.ts'
import type { Entry, StateLog } from './state-log.ts'

function tasksAfter(...entries: Entry[][]): unknown {
  const state = new ConfigState()
  entries.flat().forEach(state.apply)
  return state.connectors.get('a-1')?.tasks
}

test('tasks only count as a complete, committed set', () => {
  const connector = configEntries.connector('a-1', {})
  const [one, two] = [
    configEntries.tasks('a-1', [{ n: '1' }]),
    configEntries.tasks('a-1', [{ n: '2' }, { n: '3' }]),
  ]
  assert.deepEqual(tasksAfter(connector, one, two), [{ n: '2' }, { n: '3' }])
  assert.deepEqual(tasksAfter(connector, one, two.slice(0, -1)), [{ n: '1' }])
  assert.deepEqual(tasksAfter(connector, two.slice(1, -1), one), [{ n: '1' }])
  assert.deepEqual(tasksAfter(connector, two.slice(1)), [])
  assert.deepEqual(tasksAfter(connector, two, configEntries.removal('a-1', 2), connector), [])
})

test('an offset keeps the spelling that its key has in the topic', () => {
  const state = new OffsetState()
  const keysOf = (connector: string) =>
    state.entries(connector, [{ partition: { b: 1, a: 2 }, offset: null }]).map(([key]) => key)
  state.apply(['["old",{"b":1.0,"a":2}]', { at: 1 }])
  assert.deepEqual(
    [keysOf('old'), keysOf('new')],
    [['["old",{"b":1.0,"a":2}]'], ['["new",{"a":2,"b":1}]']],
  )
})

test("a connector's own offsets come before the worker's, from which no removed one comes back", async () => {
  const open = (topic: string, isAvailable: boolean): OffsetLog => {
    const state = new OffsetState()
    const log: Partial<StateLog> = {
      async catchUp() {},
      append: async (entries) => (isAvailable ? entries.forEach(state.apply) : assert.fail('down')),
    }
    return { topic, state, log: log as StateLog }
  }
  const shared = open('shared', false)
  for (const file of 'ab') shared.state.apply([`["c",{"file":"${file}"}]`, { at: 1 }])
  const offsets = new ConnectorOffsets('c', shared, open('own', true))
  const partition = { file: 'a' }
  await offsets.write([{ partition, offset: { at: 2 } }])
  await assert.rejects(offsets.write([{ partition, offset: null }]), /down/)
  const expected = [{ at: 2 }, { at: 1 }]
  assert.deepEqual([await offsets.get(partition), await offsets.get({ file: 'b' })], expected)
  assert.deepEqual(
    (await offsets.all()).map(({ offset }) => offset),
    expected,
  )
})
