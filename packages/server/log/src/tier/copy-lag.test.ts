import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildTestBatch, LogWorld } from '../../test/log-world.ts'
import type { LogConfig } from '../log-config.ts'
import { copyCandidates } from './copy-lag.ts'

const BATCH_BYTES = buildTestBatch({ values: ['v'] }, 0).length

/** Three closed segments and the active one. Each has a record, of the times 1000 to 4000. */
const world = new LogWorld()
for (const timestampMs of [1000, 2000, 3000, 4000]) {
  world.log.roll(world.clock.timeMs)
  world.append({ values: ['v'], timestampMs })
}

/** The base offsets of the segments to copy. */
function candidates(
  config: Partial<LogConfig>,
  { fromOffset = 0, nowMs = 4000, isUrgent = false, highWatermark = 4 } = {},
): number[] {
  const { log } = world
  log.updateConfig({ ...world.config, ...config })
  log.updateHighWatermark(highWatermark)
  return copyCandidates(log, fromOffset, nowMs, isUrgent).map(({ baseOffset }) => baseOffset)
}

test('by default each closed segment is copied at once, unless it has been copied', () => {
  assert.deepEqual(
    [0, 1, 2, 3].map((fromOffset) => candidates({}, { fromOffset })),
    [[0, 1, 2], [1, 2], [2], []],
  )
})

test('only segments below the last stable offset are copied, even if it is urgent', () => {
  assert.deepEqual(
    [0, 2, 3].map((highWatermark) => candidates({}, { highWatermark, isUrgent: true })),
    [[], [0, 1], [0, 1, 2]],
  )
})

test('a segment is copied when it is remote.copy.lag.ms old', () => {
  assert.deepEqual(
    [2000, 2001, 3001].map((remoteCopyLagMs) => candidates({ remoteCopyLagMs })),
    [[0, 1], [0], []],
  )
})

test('a segment with a time in the future does not wait for remote.copy.lag.ms', () => {
  assert.deepEqual(
    [999, 1000].map((nowMs) => candidates({ remoteCopyLagMs: 10_000 }, { nowMs })),
    [[0, 1, 2], []],
  )
})

test('a young segment is copied when remote.copy.lag.bytes follow it', () => {
  assert.deepEqual(
    [0, 2 * BATCH_BYTES, 2 * BATCH_BYTES + 1].map((remoteCopyLagBytes) =>
      candidates({ remoteCopyLagMs: 10_000, remoteCopyLagBytes }),
    ),
    [[0, 1, 2], [0, 1], [0]],
  )
})

test('a lag of -1 is the local retention, which by default is the retention of the topic', () => {
  const copied = (config: Partial<LogConfig>): number[] =>
    candidates({ remoteCopyLagMs: -1, remoteCopyLagBytes: -1, retentionMs: -1, ...config })
  assert.deepEqual(copied({}), [])
  assert.deepEqual(copied({ retentionMs: 3000 }), [0])
  assert.deepEqual(copied({ retentionMs: 3000, localRetentionMs: 2000 }), [0, 1])
  const retentionBytes = 3 * BATCH_BYTES
  assert.deepEqual(copied({ retentionBytes }), [0])
  assert.deepEqual(copied({ retentionBytes, localRetentionBytes: 2 * BATCH_BYTES }), [0, 1])
})

test('an urgent copy does not wait for the lag', () => {
  assert.deepEqual(candidates({ remoteCopyLagMs: 10_000 }, { isUrgent: true }), [0, 1, 2])
})
