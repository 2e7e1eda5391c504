import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchBuilder, INT64_MAX, RecordBatch } from '@samsa/protocol'
import { buildTestBatch, LogWorld } from '../../test/log-world.ts'

const VALUE = { values: ['value'] }

test('the append that reaches flush.messages starts a flush, and is to wait for it', () => {
  const world = new LogWorld({ flushMessages: 2 })
  const results = [0, 1, 2].map(() => {
    const outcome = world.append(VALUE)
    world.disk.settle()
    return ['awaitsFlush' in outcome && outcome.awaitsFlush, world.log.recoveryPoint]
  })
  assert.deepEqual(results, [
    [false, 0],
    [true, 2],
    [false, 2],
  ])
})

test("a single chunk gets its offset in the caller's memory, and is not copied", () => {
  const world = new LogWorld()
  world.append(VALUE)
  const chunk = buildTestBatch(VALUE, 0)
  world.log.append([chunk], { origin: 'client', leaderEpoch: 0, nowMs: 0 })
  assert.equal(new RecordBatch(chunk).baseOffset, 1)
})

test('a batch is compressed with the level of the topic', () => {
  const values = Array.from({ length: 200 }, (_, index) => `value ${index ** 3}`)
  const [fast = 0, best = 0] = [1, 9].map((compressionGzipLevel) => {
    const world = new LogWorld({ compressionType: 'gzip', compressionGzipLevel })
    world.append({ values })
    return world.log.sizeInBytes
  })
  assert.ok(best < fast)
})

test('a limit for timestamps that has saturated is reported as Long.MAX_VALUE', () => {
  const [saturated, largest] = [Number.MAX_SAFE_INTEGER, INT64_MAX].map((limitMs) =>
    new LogWorld({ messageTimestampBeforeMaxMs: limitMs }).append({
      ...VALUE,
      timestampMs: 2 ** 50,
    }),
  )
  assert.notEqual(largest?.errorCode, 0)
  assert.deepEqual(saturated, largest)
})

test('the rejection of a corrupt batch without records names its stored checksum', () => {
  const bytes = new BatchBuilder().build(0)
  bytes.writeUInt32BE(12345, 17)
  const outcome = new LogWorld().log.appendAsFollower(bytes, 0, 0)
  assert.match('reason' in outcome ? outcome.reason : '', /stored crc = 12345/)
})
