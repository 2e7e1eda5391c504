// `samsa doctor --topic`: which partitioner has placed the keys of a topic.
import { keyPartitioners, offsetsFor, partitionForKey, PartitionReader } from '@samsa/client'
import type { Cluster, KeyPartitioner } from '@samsa/client'
import { note, warning } from '@samsa/health'
import type { Finding } from '@samsa/health'
import { counted } from '@samsa/stdx'
import { CommandError } from '@samsa/terminal'

const OFFSETS_PER_PARTITION = 200
const MAX_BATCH_BYTES = 64 * 1024 * 1024
const READ_TIMEOUT_MS = 30_000
/** Two partitioners can agree on half of all keys, so fewer keys would fit one by chance. */
const MIN_KEYS = 10

/** For each distinct key of a partition, the partitioners that would have placed it there. */
type Sample = readonly (readonly KeyPartitioner[])[]

export async function partitionerFinding(cluster: Cluster, topic: string): Promise<Finding> {
  const partitions = (await cluster.topic(topic)).partitions.map(({ partition }) => partition)
  if (partitions.length === 1)
    return note(`${topic} has one partition.`, 'Every partitioner keeps its keys there.')
  const sample = await sampleKeys(cluster, topic, partitions)
  const keys = counted(sample.length, 'recent key')
  if (sample.length < MIN_KEYS)
    return note(
      `${topic} has ${keys}, too few to tell its partitioner.`,
      `Ask again when it has ${MIN_KEYS}.`,
    )
  const fitting = (name: KeyPartitioner): number =>
    sample.filter((names) => names.includes(name)).length
  const writer = keyPartitioners.find((name) => fitting(name) === sample.length)
  if (writer === 'default')
    return note(
      `All ${keys} of ${topic} are placed by the default partitioner of Java, kafkajs and Samsa.`,
      "Samsa's producers need no setting.",
    )
  if (writer !== undefined)
    return note(
      `All ${keys} of ${topic} are placed by the partitioner of ${writer}.`,
      `Set partitioner.class=${writer} in Samsa's producers, or keys will change their partition.`,
    )
  const counts = keyPartitioners.map((name) => `${name} ${fitting(name)}`).join(', ')
  return warning(
    `No known partitioner explains all ${keys} of ${topic} (${counts}).`,
    'Its producers use different partitioners or one of their own, or partitions were added. The records of a key that is in several partitions have no order.',
  )
}

async function sampleKeys(cluster: Cluster, topic: string, partitions: number[]): Promise<Sample> {
  const { clock } = cluster.world
  const starts = await offsetsFor(cluster, topic, partitions, 'earliest', 0)
  const ends = await offsetsFor(cluster, topic, partitions, 'latest', 0)
  const reader = new PartitionReader(cluster, { readCommitted: false })
  await reader.assign(
    Array.from(ends, ([partition, end]) => ({
      topic,
      partition,
      offset: Math.max(starts.get(partition) ?? 0, end - OFFSETS_PER_PARTITION),
    })),
  )
  const sample = new Map<string, KeyPartitioner[]>()
  const deadlineMs = clock.monotonicMs() + READ_TIMEOUT_MS
  while ([...ends].some(([partition, end]) => (reader.position(topic, partition) ?? end) < end)) {
    if (clock.monotonicMs() > deadlineMs)
      throw new CommandError(`The last records of ${topic} were not read in ${READ_TIMEOUT_MS} ms`)
    for (const batch of await reader.poll()) {
      for (const { key, offset } of batch.boundedRecords(MAX_BATCH_BYTES)) {
        if (!key?.length || offset >= (ends.get(batch.partition) ?? 0)) continue
        const fits = (name: KeyPartitioner): boolean =>
          partitionForKey(key, partitions.length, name) === batch.partition
        sample.set(`${batch.partition} ${key.toString('latin1')}`, keyPartitioners.filter(fits))
      }
    }
  }
  return [...sample.values()]
}
