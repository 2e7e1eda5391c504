import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LogWorld } from '../../test/log-world.ts'

test('retention deletes an active segment with records, but not the empty one that follows it', () => {
  const world = new LogWorld({ retentionBytes: 0 })
  world.append({ values: ['value'] })
  world.log.updateHighWatermark(1)
  assert.equal(world.log.deleteOldSegments(world.clock.timeMs), 1)
  const actions = new Set<string>()
  world.volume.fault = (action) => void actions.add(action)
  assert.equal(world.log.deleteOldSegments(world.clock.timeMs), 0)
  assert.ok(!actions.has('rename') && !actions.has('remove'), 'the empty segment is not replaced')
  assert.deepEqual([world.log.logStartOffset, world.log.logEndOffset], [1, 1])
})
