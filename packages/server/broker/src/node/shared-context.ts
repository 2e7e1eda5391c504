import type { ReservedResource } from '@samsa/auth'
import type { DynamicBrokerConfig } from '@samsa/config'
import type { MetricRegistry } from '@samsa/metrics'
import type { Logger, LoggerLevels, World } from '@samsa/ports'
import type { Disposables } from '@samsa/stdx'
import type { BufferPool, ReplyTurn } from '@samsa/wire'
import type { FairTurns } from '@samsa/wire'
import type { AccessControl } from './start/access-control.ts'
import type { NodeSasl } from '../security/authentication/node-sasl.ts'
import type { AwakeClock } from '../base/awake-clock.ts'
import type { BrokerContext } from '../handlers/broker-context.ts'
import type { BrokerServers } from './node-listeners.ts'
import type { QuorumContext } from './start/open-quorum.ts'
import type { GroupCoordinatorOptions } from '../coordinators/group/group-coordinator.ts'
import type { MetadataView } from '../base/metadata-view.ts'
import type { NodeHooks } from './node-hooks.ts'
import type { NodeTls } from '../security/tls/node-tls.ts'
import type { HeapGuard } from '../base/heap-guard.ts'
import type { NodeHealth } from '../base/node-health.ts'
import type { NodeDisks } from '../storage/disks/node-disks.ts'

export interface RoleOptions extends AccessControl {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
  readonly hostName: string
  /** The cluster id for a new cluster, if the directories are empty. */
  readonly newClusterId?: string | undefined
  readonly ownRegistryUrl?: (() => string | undefined) | undefined
  readonly reserved: readonly ReservedResource[]
  readonly tracing: BrokerContext['tracing']
  readonly taskAssignors: GroupCoordinatorOptions['taskAssignors']
  readonly hooks: NodeHooks
  readonly turns: FairTurns
  readonly tls: NodeTls
  readonly health: NodeHealth
  readonly heap: HeapGuard
  readonly onFatal: (error: Error) => void
}

/** What the broker role and the controller role of one process share (Kafka's SharedServer). */
export interface SharedContext {
  readonly logger: Logger
  /** Everything that must be stopped, registered where it is made. */
  readonly owned: Disposables
  readonly turn: ReplyTurn
  readonly pool: BufferPool
  readonly metadata: MetadataView
  readonly awake: AwakeClock
  readonly disks: NodeDisks
  readonly sasl: NodeSasl
  readonly servers: BrokerServers
  readonly advertise: QuorumContext['advertise']
  /** Stops the node. */
  readonly fatal: (error: Error) => void
}

/** How long a stop waits for open requests, and for another controller to take over. */
export const STOP_GRACE_MS = 5000
