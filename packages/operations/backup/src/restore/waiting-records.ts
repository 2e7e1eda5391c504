// A backup keeps the records of a queue of delayed records also after their delivery. A restore
// must have only those that were still waiting.
import { createHash } from 'node:crypto'
import { DELAY_HEADERS, isDelivered, parseDueTime } from '@samsa/config'
import type { QueueProgress } from '@samsa/config'
import type { Record, RecordBatch } from '@samsa/protocol'
import { withOnly } from '../batch-rebuilding.ts'
import type { StoredPartition } from './stored-partition.ts'

/** More than the clocks of the scheduler and the backup differ by. */
const CLOCK_SLACK_MS = 60_000

export interface QueueSource {
  /** What the run has read of the scheduler's progress, and from when on that is not known. */
  readonly progress: QueueProgress | undefined
  readonly progressMs: number
  /** The same partition of the topic to which the queue delivers. */
  readonly delivered: StoredPartition | undefined
  readonly atMs: number
}

/**
 * Returns a function that removes the delivered records from the batches of a queue, which it must
 * get in their order. The copy of a record in the topic shows when it was delivered, also during
 * the run. Without a copy, the progress decides.
 */
export async function selectWaiting(
  source: QueueSource,
): Promise<(batch: RecordBatch) => RecordBatch | undefined> {
  const { progress, atMs } = source
  const deliveryTimes = await readDeliveryTimes(source)
  const outbox = new Set(progress?.outbox)
  const wasDelivered = (record: Record): boolean => {
    const { offset, timestamp, headers } = record
    const { dueMs } = parseDueTime(timestamp, headers)
    const deliveredMs = deliveryTimes.get(fingerprintOf(record, String(dueMs)))?.shift()
    if (deliveredMs !== undefined) return deliveredMs <= atMs
    if (progress === undefined || outbox.has(offset)) return false
    const hasLeft = offset < progress.startOffset || isDelivered(progress.marks, { dueMs, offset })
    return hasLeft && dueMs <= atMs
  }
  return (batch) => {
    const delivered = new Set([...batch.records()].filter(wasDelivered).map(({ offset }) => offset))
    return delivered.size === 0 ? batch : withOnly(batch, (offset) => !delivered.has(offset))
  }
}

/** By fingerprint, for the deliveries of which the progress tells too little. */
async function readDeliveryTimes(source: QueueSource): Promise<Map<string, number[]>> {
  const { progress, progressMs, delivered, atMs } = source
  const isIdle = progress?.outbox.length === 0
  const sinceMs = isIdle ? Math.min(progressMs, atMs) - CLOCK_SLACK_MS : -Infinity
  const times = new Map<string, number[]>()
  for await (const batches of delivered?.batches() ?? []) {
    for (const batch of batches) {
      if (batch.isTransactional || batch.maxTimestamp < sinceMs) continue
      for (const record of batch.records()) {
        const dueAt = record.headers.findLast(({ key }) => key === DELAY_HEADERS.dueAt)?.value
        if (dueAt === undefined) continue
        const fingerprint = fingerprintOf(record, String(dueAt))
        if (!times.has(fingerprint)) times.set(fingerprint, [])
        times.get(fingerprint)?.push(record.timestamp)
      }
    }
  }
  return times
}

function fingerprintOf({ key, value }: Record, dueAt: string): string {
  const hash = createHash('sha256').update(`${dueAt} ${key?.length} ${value?.length} `)
  return hash
    .update(key ?? '')
    .update(value ?? '')
    .digest('base64')
}
