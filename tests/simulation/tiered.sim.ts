import { SimBucket } from '@samsa/sim'
import type { Scenario } from '@samsa/sim'
import type { Prng } from '@samsa/stdx'
import { openTieredStorage } from '../../packages/server/broker/src/storage/tiered/tiered-storage.ts'
import { runCluster } from './cluster.sim.ts'
import type { Variant } from './cluster.sim.ts'
import type { Fault } from './cluster/fault-schedule.ts'
import { plainProducer } from './cluster/producers.ts'
import { shareGroup } from './cluster/share-members.ts'
import { coldReader, TierWatch } from './cluster/tier-watch.ts'
import { copier, transactionalProducers } from './cluster/transactions.ts'

export const TIERED_WORKLOADS = [
  transactionalProducers(1),
  copier,
  shareGroup,
  plainProducer('expiring'),
  plainProducer('unclean'),
]

/**
 * Segments of a few batches, of which one or two stay on the disks. `scale` multiplies their size.
 */
export function tiered(prng: Prng, scale = 1): Variant {
  const bucket = new SimBucket()
  const watch = new TierWatch(bucket)
  const chunkBytes = prng.pick([128, 300, 4096])
  const config = {
    'remote.log.storage.system.enable': true,
    'rsm.config.url': 'file:/unused',
    'rsm.config.chunk.bytes': chunkBytes,
    'rsm.config.cache.bytes': prng.pick([8, 64]) * chunkBytes,
    'rlmm.config.remote.log.metadata.topic.num.partitions': prng.pick([1, 2]),
    'rlmm.config.remote.log.metadata.consume.wait.ms': 3000,
    'remote.log.manager.task.interval.ms': prng.pick([150, 600]),
    'remote.log.manager.task.retry.backoff.ms': 100,
    'remote.log.manager.task.retry.backoff.max.ms': 1000,
    'follower.fetch.last.tiered.offset.enable': prng.chance(0.3),
  }
  const topicConfigs = {
    'remote.storage.enable': 'true',
    'internal.segment.bytes': `${scale * prng.pick([400, 800])}`,
    'index.interval.bytes': '100',
    'local.retention.bytes': `${prng.pick([1, 1, 700])}`,
  }
  return {
    plan: (plan) => ({
      ...plan,
      config: {
        ...plan.config,
        ...Object.fromEntries(Object.entries(config).map(([key, value]) => [key, String(value)])),
      },
      topicConfigs,
      compactedConfigs: { 'internal.segment.bytes': `${scale * 600}` },
      producerConfig: { batchSize: 300 },
      hooks: { tieredStorage: (parts) => openTieredStorage(parts, bucket.open(parts.world)) },
    }),
    workloads: [coldReader, watch.workload],
    faults: Object.entries(storeFaults(bucket)),
    finish: (clients) => watch.finish(clients),
  }
}

function storeFaults(bucket: SimBucket): Record<string, Fault> {
  return {
    'store fails'({ prng }) {
      bucket.state = prng.chance(0.5) ? 'down' : 'forgetful'
      bucket.latencyMs = prng.pick([10, 400])
      return () => Object.assign(bucket, { state: 'up', latencyMs: 10 })
    },
    /**
     * The followers of `unclean-0` fall behind while its leader copies segments. Then one of them
     * is elected.
     */
    'stale leader'(schedule) {
      const { nodes, simulation } = schedule.cluster
      const state = schedule.cluster
        .partitions()
        .find(({ topic, partition }) => topic === 'unclean' && partition === 0)
      if (state === undefined || state.leader < 0 || !schedule.claim(state.leader, 'crash'))
        return undefined
      const paused = state.replicas.filter(
        (id) => id !== state.leader && schedule.claim(id, 'none'),
      )
      for (const id of paused) nodes.machine(id).pause()
      return () => {
        nodes.machine(state.leader).kill()
        for (const id of paused) nodes.machine(id).resume()
        simulation.after(3000, () =>
          [state.leader, ...paused].forEach((id) => schedule.release(id)),
        )
      }
    },
  }
}

/**
 * The cluster of `cluster.sim.ts` with all its topics tiered, and a store that fails too.
 * cluster/README.md lists the checks.
 */
export const scenario: Scenario = {
  name: 'tiered',
  run: (seed, print) => runCluster(seed, print, TIERED_WORKLOADS, tiered),
}
