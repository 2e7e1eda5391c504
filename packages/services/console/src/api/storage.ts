export interface StorageApi {
  /** The partitions of the topics with `remote.storage.enable`. */
  tiers(): TieredPartition[]
  /** The last 50 runs in the store of `backup.url`, the newest first. */
  backups(): { url: string; runs: BackupRun[] }
  /** Reads every object that a restore could need. */
  verifyBackup(): AsyncIterable<Verification>
}

export interface TieredPartition {
  topic: string
  partition: number
  startOffset: number | null
  /** Earlier records are only in the remote tier. */
  localStartOffset: number | null
  /** The first offset that has not been uploaded. */
  tieredEndOffset: number | null
  endOffset: number | null
  /** Of the largest replica. */
  localBytes: number | null
}

export interface BackupRun {
  timeMs: number
  isOfThisCluster: boolean
  topics: { name: string; partitions: number; groups: number }[]
  /** What the run could not save. */
  problems: string[]
}

export interface Verification {
  type: 'progress' | 'done'
  records: number
  bytes: number
  problems: readonly string[]
}
