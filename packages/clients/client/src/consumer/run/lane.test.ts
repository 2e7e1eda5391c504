import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { PartitionState } from '../positions/partition-state.ts'
import { WorkSource } from './lane.ts'

test('a commit does not pass a seek whose records are taken, but not queued yet', () => {
  const state = { seeks: 0, position: 10, hasPosition: true }
  const source = new WorkSource(state as PartitionState, 10, {
    unit: 'record',
    concurrency: 1,
    maxOpenRecords: 100,
    maxLookAheadBytes: 0,
    queuedBytes: 0,
  })
  Object.assign(state, { seeks: 1, position: 3 })
  source.sought(0)
  state.position = 20
  assert.equal(source.committable, 3)
})
