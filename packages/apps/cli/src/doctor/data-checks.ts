import { accessSync, constants, existsSync, readdirSync, statfsSync } from 'node:fs'
import { hostname } from 'node:os'
import { dirname, join } from 'node:path'
import { isOnlyController } from '@samsa/broker'
import { BROKERS_FOLDER } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { critical, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { readProperties } from '@samsa/platform/setup'
import { formatBytes, messageOf } from '@samsa/stdx'

const NOT_DATA = ['lost+found', BROKERS_FOLDER]
const LITTLE_SPACE_BYTES = 256 * 1024 * 1024

/** What keeps a node from using its directories. Nothing is changed. */
export function* dataFindings(config: BrokerConfig): Generator<Finding> {
  const clusterIds = new Set<string | undefined>()
  for (const directory of new Set([...config.logDirs, config.metadataLogDir])) {
    try {
      yield* ofDisk(directory)
      const file = join(directory, 'meta.properties')
      if (!existsSync(file)) {
        yield* unformatted(config, directory)
        continue
      }
      const identity = readProperties(file)
      const nodeId = identity.get('node.id')
      clusterIds.add(identity.get('cluster.id'))
      if (nodeId !== undefined && nodeId !== String(config.nodeId))
        yield critical(
          `${directory} belongs to node ${nodeId}, but node.id is ${config.nodeId}.`,
          `Set node.id=${nodeId}, or use other log.dirs.`,
        )
    } catch (error) {
      yield critical(
        `This user cannot keep data in ${directory}: ${messageOf(error)}`,
        'Correct log.dirs, or the owner of the folder.',
      )
    }
  }
  if (clusterIds.size > 1)
    yield critical(
      `The directories belong to different clusters: ${[...clusterIds].join(', ')}.`,
      'Remove the foreign ones from log.dirs.',
    )
}

/** Throws if the directory cannot be written or created. */
function* ofDisk(directory: string): Generator<Finding> {
  let existing = directory
  while (!existsSync(existing)) existing = dirname(existing)
  accessSync(`${existing}/.`, constants.W_OK)
  const { bavail, bsize } = statfsSync(existing)
  if (bavail * bsize < LITTLE_SPACE_BYTES)
    yield warning(
      `The disk of ${directory} has only ${formatBytes(bavail * bsize)} free.`,
      'Free space, or lower the retention of large topics.',
    )
}

function* unformatted(config: BrokerConfig, directory: string): Generator<Finding> {
  const hasFiles =
    existsSync(directory) &&
    readdirSync(directory).some((name) => !name.startsWith('.') && !NOT_DATA.includes(name))
  if (hasFiles)
    yield critical(
      `${directory} has files, but no meta.properties.`,
      'If this is the data of the node, restore that file. Otherwise use an empty folder.',
    )
  else if (!isOnlyController(config, hostname()) && process.env['CLUSTER_ID'] === undefined)
    yield warning(
      `${directory} is not formatted.`,
      'A node of a cluster needs samsa storage format, or the variable CLUSTER_ID (docs/operate/cluster.md).',
    )
}
