import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BatchBuilder, RecordBatch } from '@samsa/protocol'
import { readTrails, TransactionCut } from './transaction-cut.ts'

interface Workload {
  readonly raisesEpoch: boolean
  /** How far the clock of each partition's broker is ahead. */
  readonly skewsMs: readonly number[]
  readonly stampOf?: (sentMs: number) => number
  readonly skips?: (transaction: number, partition: number) => boolean
}

const COUNT = 12

/** Transaction n sends at 100 n, and has its markers from 100 n + 10 on, 3 ms apart. */
function buildLogs({
  raisesEpoch,
  skewsMs,
  stampOf = (ms) => ms,
  skips,
}: Workload): RecordBatch[][] {
  const build = (
    baseOffset: number,
    producerEpoch: number,
    timeMs: number,
    isControlBatch: boolean,
  ) => {
    const builder = new BatchBuilder({
      baseOffset,
      producerId: 7,
      producerEpoch,
      baseSequence: 0,
      isTransactional: true,
      isControlBatch,
    })
    builder.append(timeMs, Buffer.from([0, 0, 0, 1]), null)
    return new RecordBatch(builder.build())
  }
  return skewsMs.map((skewMs, partition) =>
    Array.from({ length: COUNT }, (_, n) => {
      if (skips?.(n, partition) === true) return []
      const [epoch, sentMs] = [raisesEpoch ? n : 0, 10_000 + 100 * n]
      const commitMs = sentMs + 10 + 3 * partition + skewMs
      return [
        build(2 * n, epoch, stampOf(sentMs), false),
        build(2 * n + 1, epoch + Number(raisesEpoch), commitMs, true),
      ]
    }).flat(),
  )
}

/**
 * The number of restored transactions. It asserts that each is whole, and none before it is
 * missing.
 */
async function countRestored(
  logs: readonly RecordBatch[][],
  atMs: number,
  commitsEndOffset = Infinity,
) {
  const trails = new Map<RecordBatch[], Awaited<ReturnType<typeof readTrails>>>()
  for (const log of logs) {
    const end = {
      endOffset: Infinity,
      openProducers: [],
      ...(log === logs[0] && { commitsEndOffset }),
    }
    trails.set(log, await readTrails(ReadableStream.from([log]), end, atMs))
  }
  const cut = new TransactionCut(trails)
  const pieces = logs.flatMap((log) =>
    log
      .filter((batch) => !batch.isControlBatch)
      .map((batch) => ({ n: batch.baseOffset / 2, isIn: cut.includes(log, batch) })),
  )
  const count = Math.min(COUNT, ...pieces.filter(({ isIn }) => !isIn).map(({ n }) => n))
  assert.ok(
    pieces.every(({ n, isIn }) => isIn === n < count),
    `split at ${atMs}`,
  )
  return { count, isCertain: cut.uncertain.length === 0 }
}

const skips = (n: number, partition: number): boolean => (n + partition) % 4 === 0

test('at any time, the transactions whose last marker was written are restored', async () => {
  const workloads: [Workload, isCertain: boolean][] = [
    [{ raisesEpoch: true, skewsMs: [0, 0, 0], stampOf: () => 5 }, true],
    [{ raisesEpoch: false, skewsMs: [0, 0, 0] }, true],
    [{ raisesEpoch: false, skewsMs: [0, 0, 0], stampOf: () => 5 }, false],
  ]
  for (const [workload, isCertain] of workloads) {
    const logs = buildLogs(workload)
    for (const [atMs, count] of [
      [10_609, 6],
      [10_610, 6],
      [10_615, 6],
      [10_616, 7],
    ] as const)
      assert.deepEqual(await countRestored(logs, atMs), { count, isCertain })
  }
})

test('clocks that differ, and transactions that leave out partitions, split none', async () => {
  for (const workload of [
    { raisesEpoch: true, skewsMs: [0, 650, -40], skips },
    { raisesEpoch: false, skewsMs: [0, 130, -40], skips },
  ]) {
    const logs = buildLogs(workload)
    for (let atMs = 10_000; atMs < 11_300; atMs += 37) await countRestored(logs, atMs)
  }
})

test('a marker behind the first end offsets of a run leaves its transaction out everywhere', async () => {
  for (const raisesEpoch of [true, false]) {
    const logs = buildLogs({ raisesEpoch, skewsMs: [0, 0] })
    assert.deepEqual(await countRestored(logs, Infinity, 2 * COUNT - 1), {
      count: COUNT - 1,
      isCertain: true,
    })
  }
})
