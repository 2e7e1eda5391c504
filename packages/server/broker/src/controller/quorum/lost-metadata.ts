import type { BrokerConfig } from '@samsa/config'
import { adviceOn } from '@samsa/log'
import { DiskError } from '@samsa/ports'
import type { Disk, Logger } from '@samsa/ports'
import { batchSizeAt, RECORD_BATCH_OVERHEAD, RecordBatch } from '@samsa/protocol'
import { QuorumStateFile, snapshotName, SnapshotStore } from '@samsa/raft'
import { messageOf } from '@samsa/stdx'
import { cutAt, findDamage } from './metadata-damage.ts'
import { METADATA_FOLDER } from './metadata-log.ts'
import { NodeStartError } from '../../base/node-start-error.ts'

/** If this key is true, the node starts although its metadata log is lost. */
const ASKED_KEY = 'metadata.log.start.empty'
const TOPIC_FOLDER = /^.+-\d+$/
const FIRST_CHECKPOINT = /^0{20}-0{10}\.checkpoint$/
const CHECKPOINT = /^\d{20}-\d{10}\.checkpoint$/

/** `isOnlyVoter`: no other controller has the metadata log. */
interface MetadataPlace {
  readonly disk: Disk
  readonly config: BrokerConfig
  readonly isOnlyVoter: boolean
  readonly wasCleanShutdown: boolean
}

/**
 * Without its metadata log a single voter would start an empty cluster, and treat the partitions in
 * its directories as those of deleted topics. So it rejects to start if the log is missing although
 * there was one, unless the configuration requests it.
 */
export function checkMetadataLog(place: MetadataPlace, logger: Logger): void {
  // A node that is only a broker fetches the log from the controllers.
  if (!place.config.isController) return
  try {
    check(place, logger)
  } catch (error) {
    if (error instanceof DiskError) throw new NodeStartError(`${error.message}. ${adviceOn(error)}`)
    throw error
  }
}

function check(
  { disk, config, isOnlyVoter, wasCleanShutdown }: MetadataPlace,
  logger: Logger,
): void {
  const folder = `${config.metadataLogDir}/${METADATA_FOLDER}`
  if (!isEmptyLog(disk, folder)) {
    checkForDamage(disk, config, logger, wasCleanShutdown)
    if (isOnlyVoter) setDamagedFilesAside(disk, config, logger)
    return
  }
  if (!isOnlyVoter) return
  const past = describePast(disk, config, folder)
  if (past === undefined) return
  if (config.get(ASKED_KEY)) {
    logger.warn('The metadata log is empty: starting an empty cluster, as configured', {
      directory: folder,
      past,
      key: ASKED_KEY,
    })
    return
  }
  throw new NodeStartError(
    `The metadata log in ${folder} is empty, damaged or missing, but ${past}. Restore the folder from a backup. ` +
      `To start an empty cluster instead, which renames the partitions of the old one, set ${ASKED_KEY}=true for one start.`,
  )
}

function checkForDamage(
  disk: Disk,
  config: BrokerConfig,
  logger: Logger,
  wasCleanShutdown: boolean,
): void {
  const folder = `${config.metadataLogDir}/${METADATA_FOLDER}`
  const damage = findDamage(disk, folder, wasCleanShutdown)
  if (damage === undefined) return
  const { path, position, offset, reason } = damage
  if (config.get(ASKED_KEY)) {
    logger.warn('The metadata log is damaged: truncating it there, as configured', {
      path,
      position,
      offset,
      reason,
      key: ASKED_KEY,
    })
    cutAt(disk, folder, damage)
    return
  }
  throw new NodeStartError(
    `The metadata log is damaged in ${path} at byte ${position} (offset ${offset}): ${reason}. Restore ${folder} from a backup. ` +
      `To start with the records before it instead, which renames the partitions of later topics, set ${ASKED_KEY}=true for one start.`,
  )
}

/**
 * Renames damaged files that a single voter does not need: `quorum-state`, since the log has the
 * epoch, and snapshots of records that are still in the log.
 */
function setDamagedFilesAside(disk: Disk, config: BrokerConfig, logger: Logger): void {
  const folder = `${config.metadataLogDir}/${METADATA_FOLDER}`
  const setAside = (path: string, reason: string): void => {
    logger.warn('Renaming a damaged file: the metadata log has the same data', {
      path,
      reason,
      renamedTo: `${path}.damaged`,
    })
    disk.rename(path, `${path}.damaged`)
  }
  const stateFault = faultOf(() => new QuorumStateFile(disk, folder).read())
  if (stateFault !== undefined) setAside(`${folder}/quorum-state`, stateFault)
  const snapshots = new SnapshotStore(disk, folder)
  const damaged: { readonly path: string; readonly reason: string }[] = []
  let hasIntact = false
  for (const id of snapshots.all().toReversed()) {
    const reason = faultOf(() => {
      for (const _batch of snapshots.open(id).batches);
    })
    hasIntact = reason === undefined
    if (hasIntact) break
    damaged.push({ path: `${folder}/${snapshotName(id)}`, reason: reason ?? '' })
  }
  // The log also contains the voters and features of the first checkpoint, because the first leader
  // copied them.
  const logHasAll = disk.stat(`${folder}/${'0'.repeat(20)}.log`) !== undefined
  for (const { path, reason } of damaged) {
    if (!hasIntact && !logHasAll) {
      throw new NodeStartError(
        `${path} is damaged: ${reason}. The metadata log does not contain its data. Restore the file from a backup.`,
      )
    }
    setAside(path, reason)
  }
}

/**
 * The reason if the content of a file is not valid. Throws the error if the file cannot be read,
 * for example without permission: it may be intact.
 */
function faultOf(read: () => void): string | undefined {
  try {
    read()
    return undefined
  } catch (error) {
    if (error instanceof DiskError && error.code !== 'EINVAL') throw error
    return messageOf(error)
  }
}

function isEmptyLog(disk: Disk, folder: string): boolean {
  if (disk.stat(folder) === undefined) return true
  return disk.list(folder).every((name) => {
    if (name.endsWith('.log')) return !beginsWithBatch(disk, `${folder}/${name}`)
    return !CHECKPOINT.test(name) || FIRST_CHECKPOINT.test(name)
  })
}

/** Whether a log begins with a complete batch. Otherwise recovery would truncate it to nothing. */
function beginsWithBatch(disk: Disk, path: string): boolean {
  const file = disk.open(path, { readOnly: true })
  try {
    const header = Buffer.alloc(RECORD_BATCH_OVERHEAD)
    if (file.read(header, 0, header.length, 0) < header.length) return false
    const size = batchSizeAt(header, 0, header.length)
    if (typeof size === 'string' || size < RECORD_BATCH_OVERHEAD || size > file.size()) return false
    const bytes = Buffer.alloc(size)
    file.read(bytes, 0, size, 0)
    return new RecordBatch(bytes).isCrcValid
  } finally {
    file.close()
  }
}

function describePast(disk: Disk, config: BrokerConfig, folder: string): string | undefined {
  for (const directory of config.logDirs) {
    if (disk.stat(directory) === undefined) continue
    const topic = disk
      .list(directory)
      .find(
        (name) =>
          name !== METADATA_FOLDER &&
          TOPIC_FOLDER.test(name) &&
          disk.stat(`${directory}/${name}`)?.isDirectory === true,
      )
    if (topic !== undefined) return `${directory} has partitions of topics (${topic})`
  }
  const path = `${folder}/quorum-state`
  const state =
    disk.stat(folder) === undefined ? undefined : new QuorumStateFile(disk, folder).read()
  if (state === undefined) return undefined
  const hadRecords =
    (disk.stat(`${folder}/leader-epoch-checkpoint`)?.sizeBytes ?? 0) > EMPTY_CHECKPOINT_BYTES
  if (state.epoch > 1 || hadRecords)
    return `${path} shows that there was a quorum in epoch ${state.epoch}`
  // The very first start was interrupted between its election and its first record. Without the
  // file the next start does not mistake this for a lost log.
  disk.remove(path)
  disk.syncDirectory(folder)
  return undefined
}

/** The size of a checkpoint without entries: two lines with `0`. */
const EMPTY_CHECKPOINT_BYTES = 4
