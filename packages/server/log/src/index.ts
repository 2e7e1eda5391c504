export type {
  CleanableLog,
  CleaningLimits,
  CleaningOutcome,
  CleaningStats,
} from './cleaning/compaction-api.ts'
export { BEING_REPAIRED } from './integrity/integrity-api.ts'
export type { ClosedSegment, Copy, Damage, ScanResult } from './integrity/integrity-api.ts'
export {
  DEFAULT_LOG_CONFIG,
  isTiered,
  localRetention,
  parseLogConfig,
  totalRetention,
} from './log-config.ts'
export type { LogConfig } from './log-config.ts'
export type { CopyableSegment, SegmentCopy } from './log-tier-api.ts'
export { decodeEpochs, encodeEpochs } from './partition/leader-epochs.ts'
export { LongWork } from './partition/long-work.ts'
export type { CheckedRecords } from './partition/records-check.ts'
export { adviceOn, readMetaProperties } from './files/meta-properties.ts'
export type {
  AbortedTransaction,
  ActiveProducer,
  AppendedBatch,
  AppendOptions,
  AppendOutcome,
  ColdStart,
  Isolation,
  LogObserver,
  OffsetAtTime,
  OffsetPoint,
  PartitionLog,
  ReadOptions,
  ReadOutcome,
  RecordsSlice,
  VerificationGuard,
} from './partition-log-api.ts'
export type { LoadOptions, LogDirectoryState, LogStore, LogStoreOptions } from './log-store-api.ts'
export { openLogStore } from './store/log-store.ts'
export { openPartitionLog } from './partition/open-partition-log.ts'
export type { OpenedPartitionLog, OpenPartitionLogOptions } from './partition/open-partition-log.ts'
export { DiskLatency } from './queue/disk-latency.ts'
export type { CallKind } from './queue/disk-latency.ts'
export { QueuedDisk } from './queue/queued-disk.ts'
export type { DirectoryQueue } from './queue/queue-api.ts'
export { COLD_PATIENCE_MS } from './segments/cold-starts.ts'
export { RejectedBatch } from './partition/rejected-batch.ts'
