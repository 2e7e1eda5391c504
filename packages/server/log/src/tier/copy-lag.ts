import { localRetention } from '../log-config.ts'
import type { CopyableSegment } from '../log-tier-api.ts'
import type { PartitionLog } from '../partition-log-api.ts'

/**
 * The segments to copy now, from `fromOffset` on: closed, without undecided transactions, and older
 * than `remote.copy.lag.ms` or followed by `remote.copy.lag.bytes` (KIP-1241). With `isUrgent` the
 * lag does not apply.
 */
export function copyCandidates(
  log: PartitionLog,
  fromOffset: number,
  nowMs: number,
  isUrgent: boolean,
): CopyableSegment[] {
  const { remoteCopyLagMs, remoteCopyLagBytes } = log.config
  const local = localRetention(log.config)
  const lagMs = remoteCopyLagMs === -1 ? local.ms : remoteCopyLagMs
  const lagBytes = remoteCopyLagBytes === -1 ? local.bytes : remoteCopyLagBytes
  const isOld = (ageMs: number): boolean => ageMs < 0 || ageMs >= lagMs
  const candidates: CopyableSegment[] = []
  let laterBytes = log.sizeInBytes
  for (const segment of log.tier.closedSegments(0)) {
    laterBytes -= segment.sizeBytes
    if (segment.nextOffset <= fromOffset) continue
    const isDueBySize = lagBytes >= 0 && laterBytes >= lagBytes
    const isDueByAge = (): boolean => lagMs > 0 && isOld(nowMs - segment.maxTimestampMs())
    const isDue = isUrgent || lagMs === 0 || isDueBySize || isDueByAge()
    if (!isDue || segment.nextOffset > log.lastStableOffset) break
    candidates.push(segment)
  }
  return candidates
}
