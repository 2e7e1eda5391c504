import type { DynamicBrokerConfig } from '@samsa/config'
import type { ClosedSegment, LogStore, PartitionLog } from '@samsa/log'
import type { LoggerLevels, World } from '@samsa/ports'
import type { MetricRegistry } from '@samsa/metrics'
import type { ReplyTurn } from '@samsa/wire'
import type { LogCleaner } from '../cleaner/log-cleaner.ts'
import { Healer } from './healer.ts'
import { addHealingMetrics, HealingCounts } from './healing-counts.ts'
import type { RepairSources } from './repair-source.ts'
import { ReplicaSources } from './replica-sources.ts'
import type { BetweenBrokers } from '../../network/node-connections.ts'
import { Scrubber } from './scrubber.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { BrokerTopicMeters } from '../../metrics/topic-meters.ts'

interface HealingDependencies {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly store: LogStore
  readonly partitions: HostedPartitions
  /** The scrubber slows down while clients produce and fetch. */
  readonly topicMeters: BrokerTopicMeters
  readonly turn: ReplyTurn
}

/** Finds damage in closed segments and repairs it (docs/operate/self-healing.md). */
export class SelfHealing {
  readonly #replicas: ReplicaSources
  readonly #healer: Healer
  readonly #scrubber: Scrubber | undefined

  /** `otherSources` are asked after the replicas. */
  constructor(
    dependencies: HealingDependencies,
    brokers: BetweenBrokers,
    cleaner: LogCleaner | undefined,
    otherSources: readonly RepairSources[] = [],
  ) {
    const { world, config, store, topicMeters } = dependencies
    const counts = new HealingCounts()
    this.#replicas = new ReplicaSources(brokers)
    const healer = new Healer({
      clock: world.clock,
      logger: dependencies.logging.logger('broker.self-healing'),
      counts,
      sources: [this.#replicas.of, ...otherSources],
      onChanged: ({ topic, partition }: PartitionLog) =>
        dependencies.turn.run(() => dependencies.partitions.get(topic, partition)?.disturb()),
      onHealed: (log) => cleaner?.retry(log),
    })
    this.#healer = healer
    if (!config.static.get('log.scrub.enable')) return
    const onDamaged = (segment: ClosedSegment): void => healer.add(segment)
    store.integrity.watch(onDamaged)
    addHealingMetrics(dependencies.registry, counts, () => healer.segments)
    const trafficBytes = (): number =>
      topicMeters.all.bytesIn.count + topicMeters.all.bytesOut.count
    const options = { ...world, store, counts, config, trafficBytes, onDamaged }
    this.#scrubber = new Scrubber(options, config.static.get('log.initial.task.delay.ms'))
    config.onChange((now, before) => {
      if (now.get('log.scrub.interval.ms') < before.get('log.scrub.interval.ms'))
        this.#scrubber?.wake()
    })
  }

  stop(): void {
    this.#scrubber?.stop()
    this.#healer.stop()
    this.#replicas.stop()
  }
}
