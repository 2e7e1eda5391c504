// Continues a queue that a cluster link has mirrored. The link leaves the source's progress in a
// group. That is some seconds old, so the deliveries after it are found by their copies in the topic.
import { createHash } from 'node:crypto'
import { Admin } from '@samsa/client'
import type { Cluster, TopicPartition } from '@samsa/client'
import {
  comparePlaces,
  DELAY_HEADERS,
  isDelivered,
  parseDueTime,
  queueOf,
  withMark,
} from '@samsa/config'
import type { Handover, Mark } from '@samsa/config'
import { sleep } from '@samsa/ports'
import { partitionKey } from '@samsa/stdx'
import { DELAY_HANDOVER_GROUP } from '@samsa/stdx/inventory'
import type { Outbox } from './outbox.ts'
import { decodeRecords, queuedRecord } from './queued-record.ts'
import type { FetchedRecord, QueuedRecord } from './queued-record.ts'
import { RemoteLog } from './remote-log.ts'
import { NEW_PRODUCER } from './state-log.ts'

interface Queue extends TopicPartition {
  readonly cluster: Cluster
  readonly queueId: string
  readonly connection: string
}

/** The leaders learn of a failover at other moments than a scheduler, and copy records until then. */
const SETTLE_MS = 2000

/** Stores the progress that a link has left, unless an earlier scheduler has. */
export async function takeOver(queue: Queue, outbox: Outbox): Promise<void> {
  const { cluster, topic, partition, queueId } = queue
  const admin = new Admin(cluster)
  const places = [{ topic, partition }]
  const offsets = await admin.listConsumerGroupOffsets({ [DELAY_HANDOVER_GROUP]: places })
  const commit = offsets.one(DELAY_HANDOVER_GROUP).one(partitionKey(topic, partition))
  const left: Handover | undefined = commit ? JSON.parse(commit.metadata ?? '') : undefined
  const handover = left?.queueId === queueId ? left : undefined
  const { version, handoverAtMs } = outbox.state
  if (handover === undefined ? version > 0 : handover.atMs === handoverAtMs) return
  await sleep(cluster.world.clock, SETTLE_MS)
  const { startOffset = 0, marks = [], atMs } = handover ?? {}
  const copies = await countCopies(queue, handover === undefined ? 0 : (commit?.offset ?? 0))
  await outbox.store({
    ...NEW_PRODUCER,
    startOffset,
    marks: await withDelivered(queue, marks, copies),
    outbox: [],
    batch: undefined,
    handoverAtMs: atMs,
  })
  // The offset would look like a consumer that has stopped. It expires if this fails.
  await admin.deleteConsumerGroupOffsets(DELAY_HANDOVER_GROUP, places).catch(() => {})
}

/** How often the topic has each delivered record from this offset on, by its fingerprint. */
async function countCopies(queue: Queue, fromOffset: number): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  for await (const record of recordsOf(queue, queue.topic, fromOffset)) {
    const last = record.headers.at(-1)?.key
    if (last !== DELAY_HEADERS.dueAt && last !== DELAY_HEADERS.error) continue
    const fingerprint = fingerprintOf(record)
    counts.set(fingerprint, (counts.get(fingerprint) ?? 0) + 1)
  }
  return counts
}

/**
 * Adds marks for the records that have a copy. Records leave in the order of their places, so a copy
 * also stands for each record before it in the queue that was due earlier.
 */
async function withDelivered(
  queue: Queue,
  known: readonly Mark[],
  copies: Map<string, number>,
): Promise<readonly Mark[]> {
  if (copies.size === 0) return known
  const nowMs = queue.cluster.world.clock.nowMs()
  let marks = known
  /** It grows until a waiting record would fall under it. */
  let open: Mark | undefined
  for await (const record of recordsOf(queue, queueOf(queue.topic), 0)) {
    const due = parseDueTime(record.timestamp, record.headers)
    // A producer can write what looks like a copy, and must not cancel other records with it.
    if (due.dueMs > nowMs) continue
    const place = { dueMs: due.dueMs, offset: record.offset }
    const fingerprint = fingerprintOf(queuedRecord(record, due))
    const count = copies.get(fingerprint) ?? 0
    const covering = open !== undefined && comparePlaces(place, open) <= 0 ? open : undefined
    if (count > 0) {
      copies.set(fingerprint, count - 1)
      open = { ...(covering ?? place), endOffset: record.offset + 1 }
    } else if (covering !== undefined && !isDelivered(marks, place)) {
      marks = withMark(marks, covering)
      open = undefined
    }
  }
  return open === undefined ? marks : withMark(marks, open)
}

async function* recordsOf(
  { cluster, partition, connection, ...queue }: Queue,
  topic: string,
  fromOffset: number,
): AsyncGenerator<FetchedRecord> {
  // Deliveries have no transactions, and an open one must not hide them.
  const readCommitted = topic !== queue.topic
  const log = new RemoteLog(cluster, { topic, partition, connection, readCommitted })
  const first = Math.max(fromOffset, await log.offsetAt('earliest'))
  for await (const fetched of log.range(first, await log.offsetAt('latest')))
    yield* decodeRecords(fetched, first)
}

function fingerprintOf({ key, value, headers }: FetchedRecord | QueuedRecord): string {
  const hash = createHash('sha256')
  for (const part of [key, value, ...headers.flatMap((header) => [header.key, header.value])]) {
    const bytes = typeof part === 'string' ? Buffer.from(part) : part
    hash.update(`${bytes?.length} `).update(bytes ?? '')
  }
  return hash.digest('base64')
}
