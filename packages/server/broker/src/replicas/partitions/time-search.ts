import type { LongWork, OffsetAtTime, PartitionLog } from '@samsa/log'
import type { Rejection } from '@samsa/protocol'
import type { Partition } from './partition.ts'

interface TimeQuery {
  readonly timestampMs: number | 'latest'
  /** See `RemoteLog.search`. */
  readonly remoteTimeoutMs: number
}

/** `LongWork.search` in all tiers of a log. Returns whether it begins in remote storage. */
export function searchByTime(
  longWork: LongWork,
  partition: Partition,
  log: PartitionLog,
  { timestampMs, remoteTimeoutMs }: TimeQuery,
  done: (found: OffsetAtTime | Rejection | undefined) => void,
): boolean {
  const hasRemotePart = (): boolean => partition.isRemote(log, log.logStartOffset)
  const searchTiers = (): void => partition.remote?.search(timestampMs, remoteTimeoutMs, done)
  const beginsRemote = hasRemotePart()
  if (beginsRemote) searchTiers()
  // Segments can leave the disk while the search waits for it, and are then skipped.
  else longWork.search(log, timestampMs, (found) => (hasRemotePart() ? searchTiers() : done(found)))
  return beginsRemote
}
