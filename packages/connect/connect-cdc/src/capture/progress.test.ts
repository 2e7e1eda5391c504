import assert from 'node:assert/strict'
import { test } from 'node:test'

import { hasPendingSnapshot, parseProgress, sameOffset, toOffset } from './progress.ts'
import type { Progress } from './progress.ts'

test('all of the progress survives a restart', () => {
  const tables = ['a', 'b'].map((id) => ({ id, filter: 'n > 1', after: ['1', null], upTo: ['9'] }))
  const progress: Progress = {
    position: { lsn: 5 },
    ordinal: 1,
    snapshot: tables,
    exclusive: true,
    incremental: tables.toReversed(),
    incrementalPaused: true,
    repair: { pending: [], verified: '["db.a"]' },
    readAt: 4,
    signalOffset: 0,
    inventory: 'i',
    stale: [{ kind: 'altered', id: 'c', cause: '' }],
    removals: [{ id: 'public.t', cause: 'public.t was replaced' }],
    truncated: ['d'],
  }
  assert.deepEqual(parseProgress(progress.position, toOffset(progress)), progress)
  assert.ok(!sameOffset(progress.position, toOffset(progress)))
  assert.ok(!sameOffset(toOffset(progress), progress.position))
})

test('a snapshot that Debezium has not finished is still to be read', () => {
  for (const snapshot of [true, 'INITIAL'])
    for (const key of ['snapshot_completed', 'last_snapshot_record'])
      for (const isDone of [true, false])
        assert.equal(hasPendingSnapshot({ snapshot, [key]: isDone }), !isDone)
})
