import { securityProtocolId } from '@samsa/config'
import type { LogStore } from '@samsa/log'
import { machineFeatures, randomUuid } from '@samsa/metadata'
import { reservationFeatures } from '../../security/authorization/reserved-resources.ts'
import { registeredFeatures } from '../../security/authorization/token-groups.ts'
import type { ControllerChannels } from './controller-channels.ts'
import { BrokerLifecycle } from '../../lifecycle/broker-lifecycle.ts'
import { cordonedDirectoryIds } from '../../replicas/partitions/cordoned-directories.ts'
import type { FailureWitness } from '../../replicas/replication/failure-witness.ts'
import type { DiskState } from '../../storage/disks/directory-health.ts'
import { previousBrokerEpoch } from '../start/open-logs.ts'
import type { RoleOptions, SharedContext } from '../shared-context.ts'

/** The lifecycle of this broker, with the listeners, features and directories that it registers. */
export function createLifecycle(
  options: RoleOptions,
  { metadata, disks, advertise, fatal }: SharedContext,
  store: LogStore,
  channels: ControllerChannels,
  clusterId: string,
  witness: FailureWitness,
): BrokerLifecycle {
  const { world, logging, config } = options
  const { static: fixed } = config
  const reserved = options.authorization === undefined ? [] : options.reserved
  const features = new Map([
    ...registeredFeatures(fixed),
    ...reservationFeatures(reserved),
    ...machineFeatures(fixed.get('broker.machine')),
  ])
  return new BrokerLifecycle({
    clock: world.clock,
    logger: logging.logger('kafka.server.BrokerLifecycleManager'),
    controller: channels.heartbeat,
    heap: options.heap,
    registration: {
      brokerId: fixed.nodeId,
      clusterId,
      incarnationId: randomUuid(world.random),
      listeners: fixed.advertisedListeners.map((endpoint) => ({
        name: endpoint.listenerName,
        ...advertise(endpoint),
        securityProtocol: securityProtocolId(endpoint.securityProtocol),
      })),
      features: Array.from(features, ([name, { min, max }]) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
      })),
      rack: fixed.get('broker.rack'),
      isMigratingZkBroker: false,
      logDirs: store.directories
        .filter((directory) => !directory.isOffline)
        .map((directory) => directory.directoryId),
      previousBrokerEpoch: previousBrokerEpoch(store),
    },
    heartbeatIntervalMs: fixed.get('broker.heartbeat.interval.ms'),
    directoryFailureTimeoutMs: fixed.get('log.dir.failure.timeout.ms'),
    retryBackoffMs: fixed.get('controller.quorum.retry.backoff.ms') * 5,
    metadataOffset: () => metadata.image.provenance.lastContainedOffset,
    offlineLogDirs: () =>
      store.directories
        .filter((directory) => directory.isOffline)
        .map((directory) => directory.directoryId),
    cordonedLogDirs: () => cordonedDirectoryIds(config, store, metadata.image),
    ailingLogDirs: () => {
      const idsOf = (...states: DiskState[]): string[] =>
        store.directories
          .filter(({ path }) => states.includes(disks.stateOf(path)))
          .map(({ directoryId }) => directoryId)
      return config.current.get('log.dir.slow.move.leaders')
        ? { slowLogDirs: idsOf('ailing', 'hung'), hungLogDirs: idsOf('hung') }
        : { slowLogDirs: [], hungLogDirs: [] }
    },
    refusingBrokers: () => witness.refusingBrokers,
    fatal: (message) => fatal(new Error(message)),
  })
}
