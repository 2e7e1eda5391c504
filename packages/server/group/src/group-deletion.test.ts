import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ZERO_UUID } from '@samsa/protocol'
import { ScriptedHost } from '../test/scripted-host.ts'
import { defaultGroupSettings } from './group-settings.ts'

test('the offsets of a large shard expire in steps, and the next check starts again', () => {
  const intervalMs = 10_000
  const host = new ScriptedHost({
    ...defaultGroupSettings,
    offsetsRetentionMs: 1,
    offsetsRetentionCheckIntervalMs: intervalMs,
  })
  const { shard } = host
  const value = {
    offset: 1,
    leaderEpoch: -1,
    metadata: '',
    commitTimestamp: host.nowMs,
    expireTimestamp: -1,
    topicId: ZERO_UUID,
  }
  for (let check = 0; check < 2; check++) {
    for (let index = 0; index < 1200; index++) {
      const key = { group: `g${index % 12}`, topic: 't', partition: index }
      shard.apply({ type: 'OffsetCommit', key, value }, index, -1)
    }
    host.advance(intervalMs)
    assert.equal(shard.offsets.committed.size, 700)
    host.advance(100)
    assert.deepEqual([shard.offsets.committed.size, shard.groups.size], [0, 0])
  }
})
