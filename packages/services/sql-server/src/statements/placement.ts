import { KafkaClientError, keyPartitioners, partitionForKey } from '@samsa/client'
import type { KeyPartitioner } from '@samsa/client'
import type { Placement } from '@samsa/streaming-sql'
import { toRead } from '../access/rights.ts'
import type { Session } from '../session.ts'
import { TopicReader } from '../transient/topic-reader.ts'

const RECORDS_PER_PARTITION = 50

/**
 * Resolves to the hash by which producers have placed the last records of a topic. A join must
 * place its other side in the same way, or else repartition both.
 */
export async function findPlacement(
  { context, user, rehearsal }: Session,
  topic: string,
  isRespelled: (key: Buffer) => boolean,
): Promise<Placement> {
  // The answer does not change whether a statement is right.
  if (rehearsal !== undefined || !user.has(...toRead({ topic }))) return 'default'
  const reader = new TopicReader(user.clients.cluster, context.stopping)
  const cursors = await reader.open(topic).catch((error: unknown) => {
    // /plan also asks for the topics that it would create.
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return []
    throw error
  })
  const filled = cursors.filter(({ range }) => range.end > range.start)
  if (cursors.length === 1) return 'default'
  if (filled.length === 0) return 'assumed'
  for (const cursor of filled)
    cursor.offset = Math.max(cursor.range.start, cursor.range.end - RECORDS_PER_PARTITION)
  await reader.fetch(filled)
  const samples = filled.flatMap((cursor) =>
    Array.from({ length: RECORDS_PER_PARTITION }, () => cursor.take()?.key).flatMap((key) =>
      key ? [{ key, partition: cursor.partition }] : [],
    ),
  )
  if (samples.some(({ key }) => isRespelled(key))) return 'unknown'
  const explains = (partitioner: KeyPartitioner): boolean =>
    samples.every(
      ({ key, partition }) => partitionForKey(key, cursors.length, partitioner) === partition,
    )
  const found = keyPartitioners.find(explains) ?? 'unknown'
  // A few keys can fit the two common hashes by chance.
  return found === 'default' && explains('librdkafka') ? 'assumed' : found
}
