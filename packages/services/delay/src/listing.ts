import type { Cluster } from '@samsa/client'
import { comparePlaces, isDelivered, parseDueTime, queueOf } from '@samsa/config'
import { decodeRecords } from './queued-record.ts'
import { RemoteLog } from './remote-log.ts'
import { StateLog, stateKey } from './state-log.ts'

export interface WaitingRecord {
  /** In the queue. */
  readonly offset: number
  readonly dueMs: number
  /** As UTF-8. */
  readonly key: string | null
}

export interface WaitingInPartition {
  readonly partition: number
  readonly waiting: number
  /** How many of them are due. */
  readonly overdue: number
  readonly lastDueMs: number | undefined
  /** Those that leave next, in order. */
  readonly first: readonly WaitingRecord[]
}

/**
 * Reads the queue of a topic, also if no scheduler runs. Needs Read on the topic, on its queue and
 * on `_samsa-delays`.
 */
export async function listWaiting(
  cluster: Cluster,
  topic: string,
  firstCount = 1,
): Promise<WaitingInPartition[]> {
  const { topicId, partitions } = await cluster.topic(queueOf(topic))
  const states = new StateLog(cluster)
  const reports: WaitingInPartition[] = []
  for (const partition of partitions.keys()) {
    const { marks, outbox, startOffset } = await states.read(stateKey(topicId, partition))
    const queue = new RemoteLog(cluster, {
      topic: queueOf(topic),
      partition,
      readCommitted: true,
      connection: '',
    })
    const nowMs = cluster.world.clock.nowMs()
    const sending = new Set(outbox)
    const report = {
      partition,
      waiting: 0,
      overdue: 0,
      lastDueMs: undefined as number | undefined,
      first: [] as WaitingRecord[],
    }
    const fromOffset = Math.max(startOffset, await queue.offsetAt('earliest'))
    for await (const fetched of queue.range(fromOffset, await queue.offsetAt('latest'))) {
      for (const record of decodeRecords(fetched, fromOffset)) {
        const place = {
          offset: record.offset,
          dueMs: parseDueTime(record.timestamp, record.headers).dueMs,
        }
        if (isDelivered(marks, place) && !sending.has(place.offset)) continue
        report.waiting++
        if (place.dueMs <= nowMs) report.overdue++
        report.lastDueMs = Math.max(report.lastDueMs ?? 0, place.dueMs)
        const last = report.first[firstCount - 1]
        if (last === undefined || comparePlaces(place, last) < 0)
          report.first.push({ ...place, key: record.key?.toString() ?? null })
      }
      report.first = report.first.sort(comparePlaces).slice(0, firstCount)
    }
    reports.push(report)
  }
  return reports
}
