import type { DynamicBrokerConfig } from '@samsa/config'
import { openLogStore } from '@samsa/log'
import type { LoadOptions, LogDirectoryState, LogStore } from '@samsa/log'
import type { MetricRegistry } from '@samsa/metrics'
import type { DiskError, LoggerLevels, World } from '@samsa/ports'
import type { MetadataView } from '../../base/metadata-view.ts'
import { cordonedPaths } from '../../replicas/partitions/cordoned-directories.ts'
import type { NodeDisks } from '../../storage/disks/node-disks.ts'

export interface LogsContext {
  readonly world: World
  readonly config: DynamicBrokerConfig
  readonly logging: LoggerLevels
  readonly registry: MetricRegistry
}

/** Locks the log directories and reads their properties. Their logs are loaded later. */
export function openLogs(
  { world, config, logging, registry }: LogsContext,
  queues: NodeDisks,
  onDirectoryFailed: (directory: LogDirectoryState, error: DiskError) => void,
): LogStore {
  const { static: fixed } = config
  const flushTime = registry.histogram('kafka.log:type=LogFlushStats,name=LogFlushRateAndTimeMs')
  return openLogStore({
    world,
    queues,
    logging,
    directories: fixed.logDirs,
    cordoned: () => cordonedPaths(config),
    checkpointIntervalMs: fixed.get('log.flush.offset.checkpoint.interval.ms'),
    startOffsetCheckpointIntervalMs: fixed.get('log.flush.start.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointIntervalMs: fixed.get('replica.high.watermark.checkpoint.interval.ms'),
    retentionCheckIntervalMs: fixed.get('log.retention.check.interval.ms'),
    recoveryThreadsPerDirectory: fixed.get('num.recovery.threads.per.data.dir'),
    flushCheckIntervalMs: fixed.get('log.flush.scheduler.interval.ms'),
    initialTaskDelayMs: fixed.get('log.initial.task.delay.ms'),
    producerIdExpirationMs: () => config.current.get('producer.id.expiration.ms'),
    producerIdExpirationCheckIntervalMs: fixed.get('producer.id.expiration.check.interval.ms'),
    maxTransactionTimeoutMs: fixed.get('transaction.max.timeout.ms'),
    transactionVerificationEnabled: () =>
      config.current.get('transaction.partition.verification.enable'),
    checksReads: fixed.get('log.scrub.enable'),
    onFlush: (_log, durationMs) => flushTime.update(Math.trunc(durationMs)),
    onDirectoryFailed,
  })
}

/**
 * The broker epoch of the last clean shutdown; -1 unless every directory has it. A directory that
 * failed or was replaced lacks records, so the controller must not count this broker as an eligible
 * leader (KIP-966).
 */
export function previousBrokerEpoch({ directories }: LogStore): number {
  const [epoch = -1, ...others] = directories.map((directory) =>
    directory.isOffline ? -1 : directory.previousBrokerEpoch,
  )
  return others.every((other) => other === epoch) ? epoch : -1
}

/**
 * Loads the logs of the replicas that the metadata assigns to this broker. Other logs become stray.
 */
export function loadLogs(
  store: LogStore,
  nodeId: number,
  metadata: MetadataView,
  configFor: LoadOptions['configFor'],
): Promise<void> {
  const options: LoadOptions = {
    configFor,
    // After a loss of power a topic id file may be empty. Kafka then treats the log as stray. If it
    // were the only replica, its records would be lost.
    topicIdOf: (topic, partition) => {
      const found = metadata.topic(topic)
      const replicas = found?.partitions[partition]?.replicas
      return replicas?.length === 1 && replicas[0] === nodeId ? found?.id : undefined
    },
    isStray: ({ topic, partition, topicId }) => {
      const found = metadata.topic(topic)
      return (
        found?.id !== topicId || found.partitions[partition]?.replicas.includes(nodeId) !== true
      )
    },
  }
  return new Promise((resolve) => store.load(options, resolve))
}
