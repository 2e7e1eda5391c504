import type { MetadataDelta } from '@samsa/metadata'
import type { LoggerLevels, World } from '@samsa/ports'
import type { DynamicBrokerConfig } from '@samsa/config'
import type { MetricRegistry } from '@samsa/metrics'
import type { FairTurns, ReplyTurn } from '@samsa/wire'
import type { LongWork } from '@samsa/log'
import type { NodeLink } from '../../network/node-connections.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { AutoTopicCreation } from '../../controller/auto-topic-creation.ts'
import type { ControllerChannel } from '../../controller/controller-channel.ts'
import type { NodeHealth } from '../../base/node-health.ts'

/** What tiered storage needs of the broker. */
export interface TieredDependencies {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly health: NodeHealth
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly turn: ReplyTurn
  readonly turns: FairTurns
  /** Searches large batches by timestamp in a worker. */
  readonly longWork: LongWork
  /** Creates `__remote_log_metadata`. */
  readonly autoTopicCreation: AutoTopicCreation
  readonly controller: ControllerChannel
  readonly sasl: { link(listenerName: string): NodeLink }
  readonly brokerEpoch: () => number
}

/** What the broker needs of tiered storage. */
export interface RunningTieredStorage {
  /** Called after the partitions have taken over the change; first without a delta. */
  metadataApplied(delta: MetadataDelta | undefined): void
  stop(): void
}
