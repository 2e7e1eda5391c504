import type { PartitionLog } from '@samsa/log'
import { Rejection } from '@samsa/protocol'
import { parseDurationMs } from '@samsa/stdx'
import type { Partition } from '../../replicas/partitions/partition.ts'
import { searchByTime } from '../../replicas/partitions/time-search.ts'
import type { ShareDependencies } from './share-dependencies.ts'

/**
 * Finds the start offset of a new share partition by `share.auto.offset.reset`. `endOffset` is the
 * result if no record is recent enough.
 */
export function findStartOffset(
  { longWork, world }: ShareDependencies,
  partition: Partition,
  log: PartitionLog,
  strategy: string,
  endOffset: number,
  done: (offset: number | Rejection) => void,
): void {
  if (strategy === 'earliest') return done(log.logStartOffset)
  const durationMs = parseDurationMs(strategy.replace(/^by_duration:/i, ''))
  if (durationMs === undefined || durationMs < 0) return done(endOffset)
  const timestampMs = Math.max(0, world.clock.nowMs() - durationMs)
  searchByTime(longWork, partition, log, { timestampMs, remoteTimeoutMs: 0 }, (found) =>
    done(found instanceof Rejection ? found : Math.min(found?.offset ?? endOffset, endOffset)),
  )
}
