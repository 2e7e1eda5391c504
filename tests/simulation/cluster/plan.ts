import type { KafkaConfig } from '@samsa/client'
import type { Prng } from '@samsa/stdx'
import type { NodeHooks } from '../../../packages/server/broker/src/index.ts'
import type { Roles } from '../../../packages/server/broker/test/sim-nodes.ts'

/** The cluster of one seed. */
export interface Plan {
  readonly roles: Readonly<Record<number, Roles>>
  readonly controllers: readonly number[]
  readonly brokers: readonly number[]
  /**
   * `dynamic`: all controllers are voters from the start (KIP-853). `growing`: one is, and the
   * others join it.
   */
  readonly quorum: 'static' | 'dynamic' | 'growing'
  readonly logDirs: readonly [string, ...string[]]
  /** `log.flush.interval.messages=1`: a loss of power loses no acknowledged record. */
  readonly flushes: boolean
  readonly config: Readonly<Record<string, string>>
  /** For all topics of the workloads, except the compacted one. */
  readonly topicConfigs?: Readonly<Record<string, string>>
  /** For the compacted one. */
  readonly compactedConfigs?: Readonly<Record<string, string>>
  /** For producers whose batches could be larger than a segment. */
  readonly producerConfig?: { readonly batchSize: number }
  readonly hooks?: NodeHooks
  /** The credentials of a client. */
  readonly credentialsOf?: (client: string) => Pick<KafkaConfig, 'sasl'>
  /**
   * The segments of all compacted topics roll, so the cleaner changes more than the topic
   * `compacted`.
   */
  readonly cleansAll?: boolean
  /**
   * For clusters with many partitions: the replicas are compared only this often and before each
   * fault, and not at each acknowledgement.
   */
  readonly checkIntervalMs?: number
}

/**
 * The timeouts are several times shorter than the defaults, so that a few simulated seconds contain
 * many of them.
 */
const CONFIG = {
  'broker.heartbeat.interval.ms': 500,
  'controller.quorum.election.timeout.ms': 300,
  'controller.quorum.election.backoff.max.ms': 300,
  'controller.quorum.fetch.timeout.ms': 1000,
  'controller.quorum.request.timeout.ms': 1000,
  'controller.quorum.retry.backoff.ms': 60,
  'controller.socket.timeout.ms': 2000,
  'fast.failover.delay.ms': 250,
  'request.timeout.ms': 2000,
  'replica.socket.timeout.ms': 2000,
  'replica.fetch.backoff.ms': 200,
  'replica.high.watermark.checkpoint.interval.ms': 2000,
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
  'metadata.max.idle.interval.ms': 3000,
  'leader.imbalance.check.interval.seconds': 4,
  'log.dir.slow.ms': 400,
  'log.initial.task.delay.ms': 200,
  'log.retention.check.interval.ms': 2000,
  'log.flush.offset.checkpoint.interval.ms': 3000,
  'log.flush.start.offset.checkpoint.interval.ms': 3000,
  'log.segment.delete.delay.ms': 1000,
  'log.cleaner.backoff.ms': 3000,
  'auto.create.topics.enable': false,
  'min.insync.replicas': 2,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 1000,
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': 1000,
  'group.consumer.min.session.timeout.ms': 1000,
  'group.consumer.session.timeout.ms': 2000,
  'group.consumer.min.heartbeat.interval.ms': 500,
  'group.consumer.heartbeat.interval.ms': 500,
  'group.share.min.session.timeout.ms': 1000,
  'group.share.session.timeout.ms': 2000,
  'group.share.min.heartbeat.interval.ms': 500,
  'group.share.heartbeat.interval.ms': 500,
  'group.share.min.record.lock.duration.ms': 1000,
  'group.share.record.lock.duration.ms': 1000,
  'share.coordinator.write.timeout.ms': 1000,
  'share.coordinator.state.topic.num.partitions': 1,
  'share.coordinator.state.topic.prune.interval.ms': 1500,
  'share.coordinator.cold.partition.snapshot.interval.ms': 2000,
  'share.coordinator.snapshot.update.records.per.snapshot': 200,
}

/** Nodes that fall behind must fetch a snapshot of the metadata, in several pieces. */
const FREQUENT_SNAPSHOTS = {
  'metadata.log.max.record.bytes.between.snapshots': 1500,
  'metadata.max.retention.bytes': 1,
  'controller.quorum.fetch.snapshot.max.bytes': 1500,
}

/** Followers need several fetches to catch up, so faults can hit them in between. */
const SMALL_FETCHES = { 'replica.fetch.max.bytes': 200, 'controller.quorum.fetch.max.bytes': 300 }

export function choosePlan(prng: Prng): Plan {
  const controllers = range(1, prng.pick([3, 3, 3, 5]))
  const isCombined = prng.chance(0.6)
  const brokers = range(isCombined ? 1 : controllers.length + 1, prng.pick([3, 3, 4, 4, 5]))
  const roles: Record<number, Roles> = {}
  for (const id of controllers) roles[id] = 'controller'
  for (const id of brokers) roles[id] = id in roles ? 'broker,controller' : 'broker'
  const quorum = prng.pick<Plan['quorum']>(['static', 'static', 'dynamic', 'growing'])
  const logDirs: Plan['logDirs'] = prng.chance(0.3) ? ['/data/a', '/data/b'] : ['/data/a']
  const flushes = prng.chance(0.25)
  const config = {
    ...CONFIG,
    'log.dirs': logDirs.join(),
    'log.dir.threads.mode': prng.pick(['auto', 'always']),
    'broker.session.timeout.ms': prng.pick([1200, 2500]),
    'replica.lag.time.max.ms': prng.pick([700, 1500]),
    ...(flushes && { 'log.flush.interval.messages': 1 }),
    ...(prng.chance(0.3) && FREQUENT_SNAPSHOTS),
    ...(prng.chance(0.3) && SMALL_FETCHES),
  }
  const texts = Object.fromEntries(
    Object.entries(config).map(([key, value]) => [key, String(value)]),
  )
  return { roles, controllers, brokers, quorum, logDirs, flushes, config: texts }
}

/**
 * Between `least` and `most` of the items. A seed that leaves out most features goes deeper into
 * the others (swarm testing, Groce et al. 2012).
 */
export function someOf<Item>(
  prng: Prng,
  items: readonly Item[],
  least: number,
  most = least,
): Item[] {
  return prng.shuffle([...items]).slice(0, prng.between(least, most))
}

function range(first: number, length: number): number[] {
  return Array.from({ length }, (_, at) => first + at)
}
