import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildBatch, RecordBatch } from '@samsa/protocol'
import type { Record } from '@samsa/protocol'
import * as fc from 'fast-check'
import { DueIndex } from './due-index.ts'

const LIMITS = { memoryBytes: 8000, batchBytes: 2000, chunkBytes: 1000, soonMs: 20 }

function buildRecords(
  baseOffset: number,
  timestamp: number,
  delaysMs: readonly number[],
): Record[] {
  const inputs = delaysMs.map((delayMs) => ({
    timestamp,
    headers: [{ key: 'delay-ms', value: String(delayMs) }],
  }))
  return [...new RecordBatch(buildBatch({ baseOffset }, inputs)).records()]
}

const step = fc.oneof(
  fc.record({
    delaysMs: fc.array(fc.nat(100), { minLength: 1, maxLength: 30, size: 'max' }),
    ageMs: fc.nat(50),
  }),
  fc.record({ passMs: fc.nat(60), batches: fc.nat(8) }),
  fc.constant('restart' as const),
)

test('records leave once, in order and within the memory, also after restarts', async () => {
  const story = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), (steps) => {
    const log: Record[] = []
    const waiting = new Map<number, number>()
    let index = new DueIndex(0, [], LIMITS)
    let nowMs = 1000
    const takeBatch = (): void => {
      for (
        let chunk = index.chunkToLoad(nowMs);
        chunk !== undefined;
        chunk = index.chunkToLoad(nowMs)
      )
        index.load(chunk, log.slice(chunk.startOffset, chunk.endOffset), nowMs)
      assert.ok(index.loadedBytes <= LIMITS.memoryBytes)
      const due = [...waiting]
        .filter(([, dueMs]) => dueMs <= nowMs)
        .sort((a, b) => a[1] - b[1] || a[0] - b[0])
      const batch = index.take(nowMs).map(({ offset, dueMs }) => [offset, dueMs] as const)
      assert.deepEqual(batch, due.slice(0, Math.max(1, batch.length)))
      for (const [offset] of batch) waiting.delete(offset)
      assert.equal(index.waitingCount, waiting.size)
      assert.ok(index.startOffset <= Math.min(log.length, ...waiting.keys()))
    }
    for (const action of steps) {
      if (action === 'restart') {
        index = new DueIndex(index.startOffset, index.marks, LIMITS)
        for (let at = index.endOffset; at < log.length; at += 7)
          index.append(log.slice(at, at + 7), Math.min(at + 7, log.length), 400, nowMs)
      } else if ('passMs' in action) {
        nowMs += action.passMs
        for (let count = 0; count < action.batches; count++) takeBatch()
      } else {
        action.delaysMs.forEach((delayMs, at) =>
          waiting.set(log.length + at, nowMs - action.ageMs + delayMs),
        )
        log.push(...buildRecords(log.length, nowMs - action.ageMs, action.delaysMs))
        index.append(log.slice(index.endOffset), log.length, 50 * action.delaysMs.length, nowMs)
      }
    }
    for (nowMs += 1000; waiting.size > 0;) takeBatch()
    assert.ok(index.startOffset === log.length && index.loadedBytes === 0)
  })
  await fc.assert(story, { numRuns: 100, endOnFailure: true })
})

test('records that are not due soon take no memory', () => {
  const index = new DueIndex(0, [], LIMITS)
  index.append(buildRecords(0, 0, [21, 5000]), 2, 100, 0)
  assert.deepEqual(
    [index.waitingCount, index.loadedBytes, index.nextDueMs, index.chunkToLoad(0)],
    [2, 0, 21, undefined],
  )
})
