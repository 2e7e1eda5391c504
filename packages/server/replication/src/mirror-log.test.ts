import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openPartitionLog } from '@samsa/log'
import { batchHeader, buildBatch, readBatches } from '@samsa/protocol'
import { MemoryDisk, simLogging } from '@samsa/sim'
import { FIRST_MIRRORED_PRODUCER_ID, MirrorLog } from './index.ts'

const LOCAL_EPOCH = 3

/** Its records have the offsets from `baseOffset` on. */
function batch(baseOffset: number, values: string, producerId = -1): Buffer {
  const records = Array.from(values, (value) => ({ value: Buffer.from(value), timestamp: 1000 }))
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0 }
  return Buffer.from(buildBatch({ ...producer, baseOffset, partitionLeaderEpoch: 77 }, records))
}

function mirrorOf(...batches: readonly Buffer[]) {
  const log = openPartitionLog({
    disk: new MemoryDisk(),
    clock: { nowMs: () => 0, monotonicMs: () => 0, after: () => ({ cancel() {} }) },
    logger: simLogging().logger('log'),
    path: '/orders-0',
    topicId: 'AAAAAAAAAAAAAAAAAAAAAQ',
    wasCleanShutdown: true,
  })
  const mirror = new MirrorLog({
    leaderEpoch: LOCAL_EPOCH,
    log: () => log,
    append(records) {
      const { errorCode } = log.appendAsFollower(records, LOCAL_EPOCH, 0)
      log.updateHighWatermark(log.logEndOffset)
      return errorCode
    },
    restartAt: (offset) => log.truncateFullyAndStartAt(offset),
  })
  const take = (...fetched: readonly Buffer[]): string | undefined => {
    mirror.appendAsFollower(Buffer.concat(fetched))
    return mirror.problem
  }
  const stored = () => {
    const read = log.read(log.logStartOffset, 1e6, { isolation: 'logEnd', minOneMessage: true })
    return 'records' in read ? [...readBatches(read.records.bytes())] : []
  }
  assert.equal(take(...batches), undefined)
  mirror.rewind()
  return { log, mirror, take, stored }
}

test('batches keep their offsets, and get the local epoch and producer ids of their own', () => {
  const huge = batch(9, 'd', 1)
  huge.writeBigInt64BE(2n ** 63n - 1n, 43)
  huge.writeUInt32BE(batchHeader.computeCrc(huge, 0), 17)
  const chained = batch(5, 'c', FIRST_MIRRORED_PRODUCER_ID + 7)
  const { stored } = mirrorOf(batch(0, 'a'), batch(1, 'b', 7), chained, huge)
  const found = stored()
  assert.deepEqual(
    found.map(({ baseOffset, partitionLeaderEpoch }) => `${baseOffset}:${partitionLeaderEpoch}`),
    ['0:3', '1:3', '5:3', '9:3'],
  )
  const [none, first, second, last = 0] = found.map(({ producerId }) => producerId)
  assert.deepEqual([none, first, second], [-1, 2 ** 44 + 7, 2 ** 45 + 7])
  assert.ok(last >= FIRST_MIRRORED_PRODUCER_ID && Number.isSafeInteger(last))
})

test('a damaged batch does not get a new checksum, and an old format is named', () => {
  const { take, log } = mirrorOf()
  const damaged = batch(1, 'b', 7)
  damaged[damaged.length - 2] = 0
  assert.equal(take(batch(0, 'a', 7), damaged), undefined)
  assert.match(take(damaged) ?? '', /offset 1 is corrupt/)
  assert.match(take(batch(1, 'b').fill(1, 16, 17)) ?? '', /before 0\.11/)
  assert.equal(log.logEndOffset, 1)
})

test('a gap that is too wide for one segment takes two appends', () => {
  const { take, log } = mirrorOf()
  take(batch(0, 'a'), batch(2 ** 32, 'b'))
  assert.equal(log.logEndOffset, 1)
  take(batch(2 ** 32, 'b'))
  assert.equal(log.logEndOffset, 2 ** 32 + 1)
})

test('it goes on only if the source still has its last record', () => {
  const { mirror, take, log } = mirrorOf(batch(0, 'abc', 7))
  assert.equal(mirror.logEndOffset, 2)
  assert.match(take(batch(0, 'abX', 7), batch(3, 'd')) ?? '', /another record .* offset 2/)
  assert.match(take(batch(3, 'd')) ?? '', /another record/, 'also after retention at the source')
  mirror.maybeIncrementLogStartOffset(3)
  assert.deepEqual([mirror.history, log.logStartOffset, log.logEndOffset], ['diverged', 0, 3])
  assert.equal(take(batch(2, 'cd')), undefined, 'a service may build other batches')
  assert.equal(take(batch(3, 'd')), undefined)
  assert.deepEqual([mirror.history, log.logEndOffset], ['same', 4])
})

test('a shorter source does not truncate it', () => {
  const { mirror, log } = mirrorOf(batch(0, 'abc'))
  mirror.truncateTo(1)
  assert.deepEqual([mirror.history, log.logEndOffset], ['diverged', 3])
})

test('it begins again where the source begins, also within a batch', () => {
  const { mirror, take, log } = mirrorOf(batch(0, 'ab'))
  mirror.truncateFullyAndStartAt(11)
  take(batch(10, 'klm'))
  mirror.maybeIncrementLogStartOffset(11)
  assert.deepEqual([log.logStartOffset, log.logEndOffset, mirror.missedOffsets], [11, 13, 8])
  mirror.truncateFullyAndStartAt(20)
  mirror.updateHighWatermark(20)
  assert.deepEqual([log.logStartOffset, log.logEndOffset], [20, 20])
})
