import assert from 'node:assert/strict'
import { DEFAULT_LOG_CONFIG, openPartitionLog } from '@samsa/log'
import { MetricRegistry } from '@samsa/metrics'
import type { World } from '@samsa/ports'
import { simLogging, Simulation } from '@samsa/sim'
import { ReplyTurn } from '@samsa/wire'
import { Partition } from '../src/replicas/partitions/partition.ts'
import type { LeaderDependencies } from '../src/replicas/partitions/partition-leader.ts'
import { BrokerTopicMeters } from '../src/metrics/topic-meters.ts'

const TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ'

/** A partition with one replica, whose node leads it in leader epoch 3. */
export interface LedPartition {
  readonly world: World
  readonly partition: Partition
  readonly log: ReturnType<typeof openPartitionLog>
  readonly turn: ReplyTurn
  readonly elect: (leaderEpoch: number) => void
  /** Makes disk operations of this kind fail; undefined: none fail any more. */
  readonly fail: (action: 'sync' | 'read' | 'write' | undefined, error?: 'EIO' | 'ENOMEM') => void
}

export function openLog(
  { disk, clock }: World,
  path: string,
  flushMessages: number,
  cleanupPolicy = DEFAULT_LOG_CONFIG.cleanupPolicy,
): ReturnType<typeof openPartitionLog> {
  return openPartitionLog({
    disk,
    clock,
    logger: simLogging().logger('test'),
    path,
    topicId: TOPIC_ID,
    config: { ...DEFAULT_LOG_CONFIG, flushMessages, cleanupPolicy },
    wasCleanShutdown: true,
  })
}

/** For partitions with a single replica. */
export const noOtherReplicas: LeaderDependencies['isrUpdates'] = {
  begin(): never {
    throw new Error('a single replica has no followers')
  },
}

/** Runs a scenario in the simulator. Appends wait for the device if `flushMessages` is 1. */
export async function onLedPartition(
  flushMessages: number,
  run: (scene: LedPartition) => Promise<void>,
  otherReplicas: (world: World, turn: ReplyTurn) => LeaderDependencies['isrUpdates'] = () =>
    noOtherReplicas,
): Promise<void> {
  const simulation = new Simulation({ seed: 7 })
  let isDone = false
  const machine = simulation.node('broker', async (world) => {
    const log = openLog(world, '/ledger-0', flushMessages)
    const meters = new BrokerTopicMeters(new MetricRegistry())
    const turn = new ReplyTurn()
    const replicas = {
      replicas: [1],
      directories: [''],
      isr: [1],
      removingReplicas: [],
      addingReplicas: [],
      elr: [],
      lastKnownElr: [],
    }
    const registration = {
      ...replicas,
      leader: 1,
      leaderRecoveryState: 0,
      leaderEpoch: 3,
      partitionEpoch: 0,
    }
    const partition = new Partition('ledger', TOPIC_ID, 0, registration, meters.of('ledger'), {
      clock: world.clock,
      turn,
      allMeters: meters.all,
      isrUpdates: otherReplicas(world, turn),
    })
    partition.log = log
    partition.isLeader = true
    partition.leader.lead(log, true)
    await run({
      world,
      partition,
      log,
      turn,
      elect: (leaderEpoch) => {
        partition.registration = { ...partition.registration, leaderEpoch }
      },
      fail: (action, error = 'EIO') => {
        machine.volume.fault = (asked) => (asked === action ? error : undefined)
      },
    })
    isDone = true
  })
  machine.start()
  assert.ok(await simulation.until(() => isDone, 60_000), 'the test did not end')
}
