import type { PartitionLog } from '@samsa/log'
import type { Clock } from '@samsa/ports'
import { batchHeader } from '@samsa/protocol'

/** The source may have lowered `delete.retention.ms`. Its new value arrives within this time. */
const CONFIG_DELAY_MS = 60_000

/**
 * Notices that a mirror may have missed tombstones or transaction markers. The source's cleaner
 * keeps them for `delete.retention.ms`, so a gap can hide one only if the offsets in it may be older
 * than that, and the mirror has been copying for that long.
 */
export class GapWatch {
  isSuspect = false
  readonly #clock: Clock
  /** Nothing was copied before. */
  #beganAtMs: number
  /** Of the log's last batch. Undefined before this leader's first append. */
  #lastTimestampMs: number | undefined
  /** The oldest of the recent gaps. */
  #gap: { readonly seenAtMs: number; readonly ageMs: number } | undefined

  constructor(clock: Clock, createdAtMs = 0) {
    this.#clock = clock
    this.#beganAtMs = createdAtMs
  }

  /** Call it before whole batches are appended. It reads only their headers. */
  inspect(batches: Uint8Array, log: PartitionLog): void {
    if (log.logEndOffset === log.logStartOffset) this.#beganAtMs = this.#clock.nowMs()
    let [nextOffset, hasGap] = [log.logEndOffset, false]
    for (let at = 0; at < batches.length; at += batchHeader.sizeBytes(batches, at)) {
      const endOffset = batchHeader.lastOffset(batches, at) + 1
      if (!hasGap && batchHeader.recordCount(batches, at) < endOffset - nextOffset) {
        hasGap = true
        this.#found(this.#lastTimestampMs ?? lastTimestampOf(log), log)
      }
      nextOffset = endOffset
      this.#lastTimestampMs = batchHeader.maxTimestamp(batches, at)
    }
  }

  /** Call it from time to time. */
  check(log: PartitionLog): void {
    if (this.#gap === undefined) return
    this.isSuspect ||= this.#gap.ageMs > log.config.deleteRetentionMs
    if (this.#clock.nowMs() - this.#gap.seenAtMs > CONFIG_DELAY_MS) this.#gap = undefined
  }

  /** The offsets of a gap were written after the batch before it, which has `timestampMs`. */
  #found(timestampMs: number, log: PartitionLog): void {
    const nowMs = this.#clock.nowMs()
    const ageMs = nowMs - Math.max(this.#beganAtMs, timestampMs > nowMs ? 0 : timestampMs)
    if (ageMs >= (this.#gap?.ageMs ?? 0)) this.#gap = { seenAtMs: nowMs, ageMs }
    this.check(log)
  }
}

function lastTimestampOf(log: PartitionLog): number {
  const read = log.read(log.logEndOffset - 1, 1, { isolation: 'logEnd', minOneMessage: true })
  const batch = 'records' in read ? read.records.bytes() : undefined
  return batch === undefined || batch.length === 0 ? 0 : batchHeader.maxTimestamp(batch, 0)
}
