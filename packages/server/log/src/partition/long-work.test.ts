import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes, Rejection } from '@samsa/protocol'
import { buildTestBatch, LogWorld, manualCompute } from '../../test/log-world.ts'
import { LongWork } from './long-work.ts'

const OPTIONS = { origin: 'client', leaderEpoch: 4, nowMs: 1000 } as const
const large = buildTestBatch(
  { values: ['x'.repeat(5_000_000), 'small'], timestampMs: [500, 100], compression: 'zstd' },
  0,
)
const small = (timestampMs: number): Uint8Array =>
  buildTestBatch({ values: ['x'.repeat(500)], compression: 'gzip' }, timestampMs)

function createWork(world: LogWorld): LongWork {
  return new LongWork(manualCompute(world.clock, () => world.disk))
}

test('a batch that expands to megabytes is checked and searched in a worker', () => {
  const world = new LogWorld()
  const { log, clock } = world
  const work = createWork(world)
  assert.equal(log.appendBriefly(small(50), OPTIONS)?.errorCode, 0)
  assert.equal(log.appendBriefly(large, OPTIONS), undefined)
  work.check(log, large, OPTIONS, (checked) =>
    log.appendChecked(checked, { ...OPTIONS, leaderEpoch: 5 }),
  )
  clock.advance(0)
  log.append(small(600), { ...OPTIONS, leaderEpoch: 6 })
  const found: unknown[] = []
  work.search(log, 400, (result) => found.push(result))
  work.search(log, 400, (result) => found.push(result), 2)
  work.search(log, 700, (result) => found.push(result))
  clock.advance(0)
  assert.deepEqual(found, [
    undefined,
    { offset: 1, timestampMs: 500, leaderEpoch: 5 },
    { offset: 3, timestampMs: 600, leaderEpoch: 6 },
  ])
})

test('two checks run at a time, the others in order, and a bad batch fails alone', () => {
  const world = new LogWorld({ compressionType: 'uncompressed' })
  const work = createWork(world)
  const errors: number[] = []
  for (const records of [small(1), small(2).fill(7, 70), small(3), small(4)]) {
    work.check(world.log, records, OPTIONS, (checked) =>
      errors.push(world.log.appendChecked(checked, OPTIONS).errorCode),
    )
  }
  assert.equal(world.clock.waiting, 2)
  world.clock.advance(0)
  assert.deepEqual(errors, [0, errorCodes.CORRUPT_MESSAGE, 0, 0])
  assert.deepEqual(world.log.search(3), { offset: 1, timestampMs: 3, leaderEpoch: 4 })
})

test('a search reports a worker that failed', () => {
  const { log } = new LogWorld()
  log.append(large.slice(), OPTIONS)
  const found: unknown[] = []
  new LongWork({ submit: (_job, _input, done) => done(new Error('no memory'), undefined) }).search(
    log,
    400,
    (result) => found.push(result),
  )
  assert.deepEqual(found, [new Rejection('INVALID_RECORD', 'no memory')])
})

test('a search does not decompress a record beyond max.decompressed.message.bytes', () => {
  const { log } = new LogWorld()
  log.append(small(1), OPTIONS)
  log.updateConfig({ ...log.config, maxDecompressedMessageBytes: 100 })
  assert.ok(log.search(1) instanceof Rejection)
})

test('a search in a worker does not decompress such a record either', () => {
  const world = new LogWorld()
  const { log } = world
  log.append(large.slice(), OPTIONS)
  log.updateConfig({ ...log.config, maxDecompressedMessageBytes: 100 })
  const errors: unknown[] = []
  createWork(world).search(log, 400, (result) =>
    errors.push(result instanceof Rejection && result.errorCode),
  )
  world.clock.advance(0)
  assert.deepEqual(errors, [errorCodes.INVALID_RECORD])
})
