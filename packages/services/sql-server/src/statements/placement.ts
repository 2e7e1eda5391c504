import { KafkaClientError } from '@samsa/client'
import type { Placement } from '@samsa/streaming-sql'
import { toRead } from '../access/rights.ts'
import { fittingHashes, sampleKeys } from '../key-samples.ts'
import type { Session } from '../session.ts'
import { TopicReader } from '../transient/topic-reader.ts'

/** Resolves to undefined if the topic does not exist, or if the user may not read it. */
export async function trySampling({ context, user }: Session, topic: string) {
  if (!user.has(...toRead({ topic }))) return undefined
  const reader = new TopicReader(user.clients.cluster, context.stopping)
  return await sampleKeys(reader, topic).catch((error: unknown) => {
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return undefined
    throw error
  })
}

/**
 * Resolves to the hash by which producers have placed the last records of a topic. A join must
 * place its other side in the same way, or else repartition both.
 */
export async function findPlacement(
  session: Session,
  topic: string,
  isRespelled: (key: Buffer) => boolean,
): Promise<Placement> {
  // The answer does not change whether a statement is right.
  if (session.rehearsal !== undefined) return 'default'
  // /plan also asks for the topics that it would create.
  const { partitions = 0, samples = [] } = (await trySampling(session, topic)) ?? {}
  if (partitions === 1) return 'default'
  if (samples.some(({ key }) => isRespelled(key))) return 'unknown'
  const [found = 'unknown', ...others] = fittingHashes(samples, partitions)
  // A few keys can fit the two common hashes by chance.
  return found === 'default' && others.includes('librdkafka') ? 'assumed' : found
}
