import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildSegments, parseEpochs, segment } from '../../test/remote-segments.ts'
import { planExpiry } from './expiry.ts'
import type { Expiry, ExpiryInput } from './expiry.ts'
import { History } from './history.ts'

const [a, b] = [segment('a', '0@0', 9), segment('b', '0@10', 19)]

/** By default the leader has copied a and b, and has no other records. */
function plan(input: Partial<ExpiryInput>): Expiry {
  const { segments = buildSegments([a, 'copied'], [b, 'copied']) } = input
  return planExpiry({
    segments,
    history: new History(segments.copied, parseEpochs('0@0')),
    limits: { bytes: -1, ms: -1 },
    logStartOffset: 0,
    highWatermark: 20,
    highestOffset: 19,
    uncopiedBytes: 0,
    leaderEpoch: 0,
    copyingId: undefined,
    nowMs: 100,
    ...input,
  })
}

test('a segment expires when its last record is older than retention.ms', () => {
  assert.deepEqual(
    [91, 90, 0].map((ms) => plan({ limits: { bytes: -1, ms } }).doomed),
    [[], [a], [a, b]],
  )
})

test('a retention.bytes of 0 deletes each segment whose records are all below the high watermark', () => {
  assert.deepEqual(
    [19, 20].map((highWatermark) => plan({ limits: { bytes: 0, ms: -1 }, highWatermark })),
    [
      { logStartOffset: 10, doomed: [a], totalBytes: 100 },
      { logStartOffset: 20, doomed: [a, b], totalBytes: 0 },
    ],
  )
})

test('a segment stays until the log starts after its last record, whether its copy is finished or not', () => {
  for (const segments of [buildSegments([a, 'copied']), buildSegments([a])])
    assert.deepEqual(
      [9, 10].map((logStartOffset) => plan({ segments, logStartOffset, highestOffset: -1 }).doomed),
      [[], [a]],
    )
})

test('the size of a log counts each record once, also if segments overlap', () => {
  const segments = buildSegments([a, 'copied'], [segment('overlap', '0@5', 14), 'copied'])
  assert.equal(plan({ segments, highestOffset: 14, uncopiedBytes: 50 }).totalBytes, 200)
  assert.equal(plan({ segments, highestOffset: 9, uncopiedBytes: 100 }).totalBytes, 200)
})
