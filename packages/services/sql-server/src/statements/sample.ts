import { KafkaClientError } from '@samsa/client'
import type { BoundedRecord } from '@samsa/protocol'
import { toRead } from '../access/rights.ts'
import type { Session } from '../session.ts'
import { TopicReader } from '../transient/topic-reader.ts'

const RECORDS_PER_PARTITION = 20

/**
 * Resolves to the newest record of a topic that has a value. One with a key takes precedence. The
 * planner only looks at its schemas.
 */
export async function sampleRecord({ context, user, pause }: Session, topic: string) {
  if (!user.has(...toRead({ topic }))) return undefined
  const reader = new TopicReader(user.clients.cluster, context.stopping)
  const cursors = await reader.open(topic).catch((error: unknown) => {
    // The statement may create it.
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return []
    throw error
  })
  const rank = ({ key, timestamp }: BoundedRecord): number => (key === null ? -Infinity : timestamp)
  let best: BoundedRecord | undefined
  // The last records of a compacted topic can all be tombstones.
  for (const distance of [RECORDS_PER_PARTITION, Infinity]) {
    for (const cursor of cursors.filter(({ range }) => range.end > range.start)) {
      cursor.offset = Math.max(cursor.range.start, cursor.range.end - distance)
      await reader.fetch([cursor])
      for (let record = cursor.take(); record !== undefined; record = cursor.take())
        if (record.value !== null && rank(record) >= rank(best ?? record)) best = record
      await pause()
    }
    if (best?.key) break
  }
  return best
}
