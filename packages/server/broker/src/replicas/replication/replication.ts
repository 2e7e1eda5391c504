import type { DynamicBrokerConfig } from '@samsa/config'
import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import type { MetricRegistry } from '@samsa/metrics'
import type { LoggerLevels, World } from '@samsa/ports'
import type { ControllerChannel } from '../../controller/controller-channel.ts'
import type { TurnContext } from '../../base/in-turns.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { NodeLink } from '../../network/node-connections.ts'
import type { HostedPartitions } from '../partitions/hosted-partitions.ts'
import type { FailureWitness } from './failure-witness.ts'
import { IsrUpdates } from './isr-updates.ts'
import { ReplicaFetchers } from './replica-fetchers.ts'
import { addReplicationGauges } from './replication-gauges.ts'
import { ReplicationThrottles } from './throttles.ts'

export interface ReplicationOptions {
  readonly turnContext: TurnContext & { readonly world: World }
  readonly link: NodeLink
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly controller: ControllerChannel
  readonly brokerEpoch: () => number
  readonly witness: FailureWitness
}

/**
 * Keeps replicas the same on all their brokers. A broker whose partitions have a single replica has
 * no timer and no connection here.
 */
export class Replication {
  readonly isrUpdates: IsrUpdates
  readonly fetchers: ReplicaFetchers
  readonly throttles: ReplicationThrottles
  readonly #witness: FailureWitness

  constructor({
    turnContext,
    link,
    logging,
    registry,
    config,
    metadata,
    partitions,
    controller,
    brokerEpoch,
    witness,
  }: ReplicationOptions) {
    this.#witness = witness
    this.isrUpdates = new IsrUpdates({
      turn: turnContext.turn,
      clock: turnContext.world.clock,
      logger: logging.logger('kafka.cluster.Partition'),
      registry,
      metadata,
      controller,
      brokerId: config.static.nodeId,
      brokerEpoch,
      maxLagMs: config.static.get('replica.lag.time.max.ms'),
    })
    const logger = logging.logger('kafka.server.ReplicaFetcherThread')
    this.fetchers = new ReplicaFetchers({
      turnContext,
      link,
      logger,
      registry,
      config,
      metadata,
      partitions,
      brokerEpoch,
      witness,
    })
    this.throttles = new ReplicationThrottles(turnContext.world.clock, config.static)
    this.throttles.configure(metadata.image)
    addReplicationGauges(registry, this.fetchers, this.throttles)
    config.onChange((now, before) => {
      if (now.text('num.replica.fetchers') !== before.text('num.replica.fetchers'))
        this.fetchers.spread()
    })
  }

  stop(): void {
    this.isrUpdates.stop()
    this.fetchers.stop()
    this.#witness.stop()
  }

  /** After the partitions have taken over the change. */
  metadataApplied(delta: MetadataDelta, image: MetadataImage): void {
    if (delta.changedConfigs.size > 0) this.throttles.configure(image)
    if (delta.changedBrokers.size > 0) {
      this.isrUpdates.brokersChanged()
      this.#witness.brokersChanged()
    }
    this.fetchers.closeIdle()
  }
}
