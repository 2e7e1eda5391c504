import { parsePartitionKey } from '@samsa/client'
import type { Admin, Kafka, PlainRecord } from '@samsa/client'

/** All committed records of a topic, as text. */
export async function readTopic(kafka: Kafka, topic: string): Promise<PlainRecord<string | null, string | null>[]> {
  await using consumer = kafka.consumer({
    keyDeserializer: 'string',
    valueDeserializer: 'string',
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 20,
  })
  const partitions = (await consumer.partitionsFor(topic)).map(({ partition }) => ({ topic, partition }))
  consumer.assign(partitions)
  const records = []
  for (const [key, end] of await consumer.endOffsets(partitions)) {
    while ((await consumer.position(parsePartitionKey(key))) < end)
      for (const record of await consumer.poll({ timeoutMs: 50 })) records.push(record.toJSON())
  }
  return records
}

/** Whether an application has committed the ends of all partitions that it has offsets for, and these are `partitionCount`. */
export async function hasProcessedAll(admin: Admin, applicationId: string, partitionCount: number): Promise<boolean> {
  const committed = (await admin.listConsumerGroupOffsets({ [applicationId]: null })).one(applicationId).all()
  if (committed.size < partitionCount) return false
  const ends = await admin.listOffsets([...committed.keys()].map((key) => ({ ...parsePartitionKey(key), offset: 'latest' })))
  return [...ends.all()].every(([key, { offset }]) => committed.get(key)?.offset === offset)
}

export async function hasNoOpenTransaction(admin: Admin, topics: readonly string[], partitionCount: number): Promise<boolean> {
  const queries = topics.flatMap((topic) =>
    Array.from({ length: partitionCount }, (_, partition) => ({ topic, partition, offset: 'latest' as const })),
  )
  const stable = await admin.listOffsets(queries, { isolationLevel: 'read_committed' })
  return [...(await admin.listOffsets(queries)).all()].every(([key, { offset }]) => stable.one(key).offset === offset)
}
