import type { Clock, Disk, DiskError, Logger } from '@samsa/ports'
import { ZERO_UUID } from '@samsa/protocol'
import type { StoreIntegrity } from '../integrity/store-integrity.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import { isTiered } from '../log-config.ts'
import type { LogConfig } from '../log-config.ts'
import type { Loading } from '../recovery/loading.ts'
import { loadLog } from '../recovery/log-loader.ts'
import type { PartitionLog } from '../partition-log-api.ts'
import {
  isTopicId,
  readPartitionTopicId,
  writePartitionTopicId,
} from '../files/partition-metadata.ts'
import type { DirectoryQueue } from '../queue/queue-api.ts'
import { ProducerState } from '../producers/producer-state.ts'
import type { WrittenBytes } from '../segments/read-heat.ts'
import type { ReadChecks, SegmentHome } from '../segments/segment.ts'
import type { OpenFiles } from '../files/open-files.ts'
import type { EarlyIndexWrites } from '../segments/early-index-writes.ts'
import { SegmentedLog } from '../segments/segmented-log.ts'
import { StoredLog } from './stored-log.ts'
import type { LogPlace } from './log-place.ts'
import { LogReadChecks } from '../integrity/read-checks.ts'

/** The dependencies that all logs of a node share. */
export interface LogContext {
  readonly disk: Disk
  readonly queueOf: (directory: string) => DirectoryQueue
  readonly clock: Clock
  readonly logger: Logger
  readonly openFiles: OpenFiles
  readonly written: WrittenBytes
  readonly earlyIndexWrites: EarlyIndexWrites
  readonly randomBelow: (bound: number) => number
  readonly later: (delayMs: number, run: () => void) => void
  readonly removeFiles: (paths: readonly string[]) => void
  readonly producerIdExpirationMs: () => number
  readonly maxTransactionTimeoutMs: number
  readonly isVerificationEnabled: () => boolean
  readonly onFailed: (directory: string, error: DiskError) => void
  readonly onFlush: (log: PartitionLog, durationMs: number) => void
  readonly onCut: (log: StoredLog) => void
  readonly keepLogStart: (log: StoredLog) => void
  /** Without it reads are not checked. */
  readonly integrity?: StoreIntegrity | undefined
}

export interface OpenLogOptions {
  readonly topic: string
  readonly partition: number
  /** Written to a new log's `partition.metadata`; the one in the file wins otherwise. */
  readonly topicId: string
  /** The id in `partition.metadata`, if the caller has read it. */
  readonly topicIdInFolder?: string
  readonly place: LogPlace
  readonly config: LogConfig
  /** The folder was just made. */
  readonly isNew: boolean
  readonly wasCleanShutdown: boolean
  readonly recoveryPoint: number
  readonly logStartOffset: number
  /** The offset in the cleaner's checkpoint. */
  readonly cleanedTo?: number
}

/** Loads the log in `place.path`, yielding after each piece of work. */
export function* openStoredLog(context: LogContext, options: OpenLogOptions): Loading<StoredLog> {
  const { disk, clock, logger } = context
  const { topic, partition, place } = options
  const topicPartition = `${topic}-${partition}`
  const home: SegmentHome = {
    disk,
    queue: context.queueOf(place.directory),
    openFiles: context.openFiles,
    folder: place,
    written: context.written,
    earlyIndexWrites: context.earlyIndexWrites,
    monotonicMs: () => clock.monotonicMs(),
  }
  const onFailed = (error: DiskError): void => context.onFailed(place.directory, error)
  const log = new SegmentedLog({
    home,
    config: options.config,
    randomBelow: context.randomBelow,
    later: context.later,
    removeFiles: context.removeFiles,
  })
  const producerState = new ProducerState({
    disk,
    folder: place,
    topicPartition,
    expirationMs: context.producerIdExpirationMs,
    maxTransactionTimeoutMs: context.maxTransactionTimeoutMs,
    onCorruptSnapshot: (path, reason) =>
      logger.warn('Ignoring a damaged producer snapshot', { path, reason }),
  })
  let stored: StoredLog | undefined
  const epochs = new LeaderEpochs(disk, place, (error) =>
    stored === undefined ? onFailed(error) : stored.fail(error),
  )
  let topicId = options.topicId
  if (options.isNew) {
    log.segments.add(log.createSegment(options.logStartOffset, clock.nowMs()))
    log.logEndOffset = options.logStartOffset
    producerState.mapEndOffset = options.logStartOffset
    if (topicId !== ZERO_UUID) writePartitionTopicId(disk, place.path, topicId)
  } else {
    topicId = storedTopicId(context, options)
  }
  const logStartOffset = options.isNew
    ? options.logStartOffset
    : yield* loadLog({
        log,
        producerState,
        epochs,
        logger,
        topicPartition,
        wasCleanShutdown: options.wasCleanShutdown,
        isTiered: isTiered(topic, options.config),
        recoveryPoint: options.recoveryPoint,
        logStartOffset: options.logStartOffset,
        cleanedTo: options.cleanedTo ?? 0,
        nowMs: () => clock.nowMs(),
      })
  stored = new StoredLog({
    topic,
    partition,
    topicId,
    place,
    log,
    producerState,
    epochs,
    logStartOffset,
    clock,
    logger,
    onFailed,
    isVerificationEnabled: context.isVerificationEnabled,
    onFlush: context.onFlush,
    onCut: context.onCut,
    keepLogStart: context.keepLogStart,
  })
  if (context.integrity !== undefined) checkReads(stored, epochs, context.integrity)
  // After a crash it is unknown which names and checkpoints had reached the device.
  if (options.isNew || !options.wasCleanShutdown) {
    stored.flushQueue.folderCreated()
    epochs.doubt()
  }
  return stored
}

function checkReads(stored: StoredLog, epochs: LeaderEpochs, integrity: StoreIntegrity): void {
  const { log } = stored
  const checks: ReadChecks = new LogReadChecks(log, epochs, (segment) =>
    integrity.suspect(stored, segment, checks),
  )
  log.home.checks = checks
  for (const segment of log.replayDamage.segments) checks.suspect(segment)
}

/** The id in the folder. Where the file was lost (power), the caller's is written again. */
function storedTopicId(
  { disk, logger }: LogContext,
  { place, topicId, topicIdInFolder }: OpenLogOptions,
): string {
  const stored = topicIdInFolder ?? readPartitionTopicId(disk, place.path)
  if (stored !== undefined && isTopicId(stored)) return stored
  // A folder that was only formatted has no such file yet.
  if (stored !== undefined || disk.list(place.path).some((name) => name.endsWith('.log'))) {
    logger.warn('The topic id of a partition cannot be read: writing it again', {
      topicId,
      reason: stored ?? `no partition.metadata in ${place.path}`,
    })
  }
  if (topicId !== ZERO_UUID) writePartitionTopicId(disk, place.path, topicId)
  return topicId
}
