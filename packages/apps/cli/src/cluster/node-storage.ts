import { hostname } from 'node:os'
import type { BrokerConfig } from '@samsa/config'
import { storageWorld } from '@samsa/kafka-tools/storage-world'
import { formatDurably } from '@samsa/metadata'
import { createNodeWorld } from '@samsa/node-runtime'
import type { Voter } from '@samsa/raft'
import { CommandError } from '@samsa/terminal'

/**
 * Takes the locks of the data directories that exist, so that no node starts on them. Throws if a
 * node is running.
 */
export function lockDirectories(directories: readonly string[]): Disposable {
  const { disk } = createNodeWorld()
  using locks = new DisposableStack()
  for (const directory of new Set(directories)) {
    if (disk.stat(directory) === undefined) continue
    const lock = disk.lock(`${directory}/.lock`)
    if (lock === undefined)
      throw new CommandError(
        `A node is running on ${directory}. Stop it, then run this command again`,
      )
    locks.defer(() => lock.release())
  }
  return locks.move()
}

export function buildVoter(config: BrokerConfig, directoryId: string): Voter {
  return {
    key: { id: config.nodeId, directoryId },
    endpoints: config.advertisedControllerListeners.map(({ listenerName, host, port }) => ({
      listener: listenerName,
      host: host === '' ? hostname() : host,
      port,
    })),
    minKRaftVersion: 0,
    maxKRaftVersion: 1,
  }
}

/**
 * Formats the empty directories of a broker, or of a controller of a dynamic quorum. Without
 * `initialVoters` it cannot begin a cluster.
 */
export function formatNode(
  config: BrokerConfig,
  clusterId: string,
  initialVoters?: readonly Voter[],
): void {
  formatDurably(
    {
      nodeId: config.nodeId,
      clusterId,
      directories: [...new Set([...config.logDirs, config.metadataLogDir])],
      metadataLogDirectory: config.metadataLogDir,
      isController: config.isController,
      ignoreFormatted: true,
      unstableFeatureVersionsEnabled: config.get('unstable.feature.versions.enable'),
      hasDynamicQuorum: config.isController || config.quorumVoters.length === 0,
      ...(initialVoters === undefined ? {} : { initialVoters }),
    },
    { ...storageWorld(), print() {} },
  )
}
