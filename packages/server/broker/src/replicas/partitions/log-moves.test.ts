import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULT_LOG_CONFIG, openLogStore } from '@samsa/log'
import type { LogDirectoryState, LogStore, PartitionLog } from '@samsa/log'
import { MetricRegistry } from '@samsa/metrics'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { BatchBuilder } from '@samsa/protocol'
import { simLogging, Simulation } from '@samsa/sim'
import type { MemoryVolume, SimNode } from '@samsa/sim'
import { noOtherReplicas } from '../../../test/led-partition.ts'
import { BrokerTopicMeters } from '../../metrics/topic-meters.ts'
import { ReplyTurn } from '@samsa/wire'
import { encodeBatch } from '../../../test/sim-cluster.ts'
import { ReplicationThrottle } from '../replication/throttles.ts'
import { LogMoves } from './log-moves.ts'
import { Partition } from './partition.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'
const RECORDS = 20
const RECORD_BYTES = 700_000

interface Scene {
  readonly world: World
  readonly volume: MemoryVolume
  readonly store: LogStore
  readonly partition: Partition
  readonly log: PartitionLog
  readonly moves: LogMoves
  readonly to: LogDirectoryState
}

/** Runs a test with a log in one of two directories, and returns its result. */
async function inScene(records: number, run: (scene: Scene) => Promise<unknown>): Promise<unknown> {
  const simulation = new Simulation({ seed: 3 })
  let found: unknown
  const machine: SimNode = simulation.node('broker', async (world) => {
    const store = openLogStore({ world, logging: simLogging(), directories: ['/a', '/b'] })
    await new Promise<void>((resolve) =>
      store.load({ configFor: () => DEFAULT_LOG_CONFIG }, resolve),
    )
    const [from, to] = store.directories
    assert.ok(from !== undefined && to !== undefined)
    const log = store.createLog('words', 0, {
      topicId: TOPIC_ID,
      config: DEFAULT_LOG_CONFIG,
      directoryId: from.directoryId,
    })
    assert.ok('append' in log)
    for (let count = 0; count < records; count++) {
      const builder = new BatchBuilder({})
      builder.append(0, null, new Uint8Array(RECORD_BYTES))
      assert.equal(
        log.append(builder.build(), { origin: 'client', leaderEpoch: 0, nowMs: 0 }).errorCode,
        0,
      )
    }
    const registered = {
      replicas: [1],
      directories: [''],
      isr: [1],
      removingReplicas: [],
      addingReplicas: [],
      elr: [],
      lastKnownElr: [],
    }
    const registration = {
      ...registered,
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 0,
      partitionEpoch: 0,
    }
    const meters = new BrokerTopicMeters(new MetricRegistry()).all
    const partition = new Partition('words', TOPIC_ID, 0, registration, meters, {
      clock: world.clock,
      turn: new ReplyTurn(),
      allMeters: meters,
      isrUpdates: noOtherReplicas,
    })
    partition.log = log
    const moves = new LogMoves(
      store,
      world.clock,
      simLogging().logger('test'),
      new ReplicationThrottle(world.clock, 11, 1),
      () => {},
    )
    found = await run({ world, volume: machine.volume, store, partition, log, moves, to })
    moves.stop()
  })
  machine.start()
  assert.ok(await simulation.until(() => found !== undefined, 60_000), 'the story ends')
  return found
}

test('a move continues at the new log start if records are deleted before they are copied', async () => {
  const found = await inScene(RECORDS, async ({ world, store, partition, log, moves, to }) => {
    log.updateHighWatermark(RECORDS)
    assert.equal(moves.start(partition, log, to), 0)
    await sleep(world.clock, 0)
    const copied = store.futureLog('words', 0)?.logEndOffset ?? RECORDS
    assert.ok(copied < RECORDS - 1, 'the move is under way')
    log.deleteRecordsBefore(RECORDS - 1)
    await sleep(world.clock, 10_000)
    return [partition.log?.directory, partition.log?.logStartOffset, partition.log?.logEndOffset]
  })
  assert.deepEqual(found, ['/b', RECORDS - 1, RECORDS])
})

test('a move completes with uncommitted records, which stay uncommitted', async () => {
  const found = await inScene(3, async ({ world, partition, log, moves, to }) => {
    log.updateHighWatermark(2)
    assert.equal(moves.start(partition, log, to), 0)
    await sleep(world.clock, 1000)
    return [partition.log?.directory, partition.log?.highWatermark, partition.log?.logEndOffset]
  })
  assert.deepEqual(found, ['/b', 2, 3])
})

test('a move drops records that the replica has truncated, and copies a batch in which the log starts', async () => {
  const found = await inScene(5, async ({ world, store, partition, log, moves, to }) => {
    assert.equal(moves.start(partition, log, to), 0)
    await sleep(world.clock, 0)
    assert.equal(store.futureLog('words', 0)?.logEndOffset, 1)
    log.truncateTo(0)
    partition.registration = { ...partition.registration, leaderEpoch: 1 }
    log.append(encodeBatch(['a', 'b', 'c'], 0), { origin: 'client', leaderEpoch: 1, nowMs: 0 })
    log.updateHighWatermark(3)
    log.deleteRecordsBefore(1)
    await sleep(world.clock, 1000)
    return [
      partition.log?.directory,
      partition.log?.logStartOffset,
      partition.log?.sizeInBytes === log.sizeInBytes,
    ]
  })
  assert.deepEqual(found, ['/b', 1, true])
})

test('a move continues after a passing fault in the flush of its copy', async () => {
  const found = await inScene(1, async ({ world, volume, partition, log, moves, to }) => {
    assert.equal(moves.start(partition, log, to), 0)
    volume.fault = (action) => (action === 'syncDirectory' ? 'EMFILE' : undefined)
    await sleep(world.clock, 1000)
    const during = partition.log?.directory
    volume.fault = undefined
    await sleep(world.clock, 1000)
    return [during, partition.log?.directory]
  })
  assert.deepEqual(found, ['/a', '/b'])
})
