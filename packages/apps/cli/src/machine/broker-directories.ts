import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { BROKERS_FOLDER } from '@samsa/config'
import type { BrokerConfig } from '@samsa/config'
import { critical } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { counted, unlessThrown } from '@samsa/stdx'

const PARTITION_FOLDER = /^(?!__cluster_metadata-0$).+-\d+$/

/** The folder with the lock and the state of the machine's supervisor. */
export function supervisorFolder({ metadataLogDir }: BrokerConfig): string {
  return join(metadataLogDir, BROKERS_FOLDER)
}

/** The directories with replicas of brokers that this configuration no longer starts. */
export function* strandedData(first: BrokerConfig): Generator<Finding> {
  const count = first.get('broker.processes')
  const idStep = first.get('broker.processes.id.step')
  const started = Array.from({ length: count }, (_, at) => String(first.nodeId + at * idStep))
  for (const parent of first.logDirs.map((directory) => join(directory, BROKERS_FOLDER))) {
    for (const id of namesIn(parent).filter((name) => !started.includes(name))) {
      const { length } = namesIn(join(parent, id)).filter((name) => PARTITION_FOLDER.test(name))
      if (length > 0)
        yield critical(
          `${join(parent, id)} has ${counted(length, 'replica')} of broker ${id}, which broker.processes=${count} does not start.`,
          `Start it with the earlier settings, and run samsa cluster remove ${id} first. If it was removed while it was down, delete that folder.`,
        )
    }
  }
}

/**
 * Whether a further broker has empty directories, and all may be formatted. An empty one needs a
 * formatted log directory above it, which shows that the disk is mounted.
 */
export function needsFormatting({ logDirs, metadataLogDir }: BrokerConfig): boolean {
  const isFormatted = (path: string): boolean => namesIn(path).includes('meta.properties')
  const others = [...logDirs, metadataLogDir].filter((path) => !isFormatted(path))
  const isEmpty = (path: string): boolean => namesIn(path).every((name) => name === '.lock')
  return (
    others.length > 0 &&
    others.every((path) => isEmpty(path) && isFormatted(dirname(dirname(path))))
  )
}

/** None if the folder is missing, or its disk has failed. */
function namesIn(folder: string): string[] {
  return unlessThrown(() => readdirSync(folder)) ?? []
}
