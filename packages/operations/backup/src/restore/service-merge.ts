// A registry and a Connect worker write to their topics as soon as they start, so a new cluster is
// never without them. Their state is the last value of each key, whatever its offset.
import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { apis, errorCodes } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import { withOnly } from '../batch-rebuilding.ts'
import { atLeader, checkCode, readCommitted } from '../partition-requests.ts'
import { describeTopics } from '../topic-info.ts'
import { BatchPacker } from './batch-packer.ts'
import { stateKeysOf } from './service-topics.ts'
import { PRODUCE_BY_NAME } from './target-partition.ts'

type Batches = AsyncIterable<readonly RecordBatch[]>

export interface Merge {
  /** The number of keys in the backup, and of those that the target lacks. */
  readonly records: number
  readonly written: number
  apply(): Promise<void>
}

/**
 * Plans to append the keys that the topic lacks. Undefined if it also has some of its own, since
 * two registries give the same id to different schemas.
 */
export async function planMerge(
  cluster: Cluster,
  topic: string,
  source: () => Batches,
): Promise<Merge | undefined> {
  const keys = present(stateKeysOf(topic), 'only the topics of these services are merged')
  const saved = await readLastValues(source(), keys)
  const own = await readLastValues(readCommitted(cluster, { topic, partition: 0 }), keys)
  const isIn = (values: typeof saved, [key, { value }]: [string, LastValue]): boolean =>
    values.get(key)?.value === value
  const missing = new Set([...saved].flatMap((entry) => (isIn(own, entry) ? [] : entry[1].offset)))
  if (missing.size > 0 && ![...own].every((entry) => isIn(saved, entry))) return undefined
  const apply = async (): Promise<void> => {
    const [info] = await describeTopics(new Admin(cluster), [topic])
    const packed: RecordBatch[] = []
    const maxBytes = Number(info?.effectiveConfigs['max.message.bytes'] ?? Infinity)
    const packer = new BatchPacker(maxBytes, (batch) => packed.push(batch))
    for await (const batches of source())
      for (const batch of batches.flatMap((some) => withOnly(some, (at) => missing.has(at)) ?? []))
        packer.add(batch, 0)
    packer.flush()
    for (const batch of packed) await append(cluster, topic, batch)
  }
  return { records: saved.size, written: missing.size, apply }
}

interface LastValue {
  readonly offset: number
  readonly value: string
}

async function readLastValues(chunks: Batches, keys: RegExp): Promise<Map<string, LastValue>> {
  const values = new Map<string, LastValue>()
  for await (const batches of chunks)
    for (const batch of batches.filter(({ isControlBatch }) => !isControlBatch))
      for (const { key, value, offset } of batch.records()) {
        if (!keys.test(String(key))) continue
        if (value === null) values.delete(String(key))
        else values.set(String(key), { offset, value: String(value) })
      }
  return values
}

/** A batch that is written twice sets the same values again. */
async function append(cluster: Cluster, topic: string, batch: RecordBatch): Promise<void> {
  const place = { topic, partition: 0 }
  batch.setBaseOffset(0)
  batch.setProducerState(-1, -1, -1, false)
  const topicData = [{ name: topic, partitionData: [{ index: 0, records: batch.bytes }] }]
  const request = { acks: -1, timeoutMs: cluster.requestTimeoutMs, topicData }
  await atLeader(cluster, place, async (connection) => {
    const { responses } = await connection.call(apis.Produce, request, PRODUCE_BY_NAME)
    const response = responses[0]?.partitionResponses[0]
    checkCode(response?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR, place, response?.errorMessage)
  })
}
