// The topics of a job, written and read without the serdes that are under test.
import { parsePartitionKey } from '@samsa/client'
import type { Kafka, ProducerRecord } from '@samsa/client'
import { isPlainObject } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'
import { TYPES } from '../../../packages/analytics/streaming-sql/test/random-queries/expressions.ts'
import { keepLast } from '../../../packages/analytics/streaming-sql/test/random-queries/reference.ts'
import type { Result } from '../../../packages/analytics/streaming-sql/test/random-queries/reference.ts'
import { isTable } from '../../../packages/analytics/streaming-sql/test/random-queries/inputs.ts'
import type { Job, Query } from './job.ts'

/** Longer than the windows and grace periods of any chain of steps together. */
const CLOSING_MS = 1_200_000

/** Each partition of a stream ends with a much later record that has no row, and closes all windows. */
export function inputRecords(job: Job, random: Prng): ProducerRecord[] {
  const padding = `"padding":"${'x'.repeat(job.paddingBytes)}"`
  const printField = (item: unknown, index: number): string =>
    `"${TYPES[index]}":${typeof item === 'string' ? JSON.stringify(item) : String(item)}`
  const records = job.inputs.map(({ source, key, value, timestamp }) => {
    const { topic, partitions } = job.sources.find(({ name }) => name === source)!
    return {
      topic,
      ...(key === null ? { partition: random.below(partitions) } : { key: String(key) }),
      value: value && `{${value.map(printField).join()},${padding}}`,
      timestampMs: timestamp,
    }
  })
  const timestampMs = records.at(-1)!.timestampMs + CLOSING_MS
  const closing = job.sources
    .filter(({ name }) => !isTable(name))
    .flatMap(({ topic, partitions: length }) =>
      Array.from({ length }, (_, partition) => ({ topic, partition, value: null, timestampMs })),
    )
  return [...records, ...closing]
}

/** Integers become bigints. */
export function parseExactly(json: string): unknown {
  return JSON.parse(json, (_name, value, { source = '' }: { source?: string } = {}) =>
    /^-?\d+$/.test(source) ? BigInt(source) : value,
  )
}

/**
 * The committed rows of a query's topic. Of a table, they are those that compaction leaves, so a key
 * in two partitions counts twice. So does a final result that was written twice.
 */
export async function readOutput(kafka: Kafka, { name, kind, window }: Query): Promise<Result[]> {
  const records = await readTopic(kafka, name)
  const isCompacted = kind === 'TABLE' && window?.emitsFinal !== true
  const kept = isCompacted
    ? keepLast(records, ({ partition, key }) => `${partition} ${key?.toString('hex')}`)
    : records
  const keyEnd = window && (window.type === 'SESSION' ? -16 : -8)
  return kept.flatMap(({ key, value, timestamp }) => {
    if (value === null) return []
    const keys = key && parseExactly(key.subarray(0, keyEnd).toString())
    const row = isPlainObject(keys) ? keys : { K: keys }
    return Object.assign(row, parseExactly(value), { TS: kind === 'STREAM' ? timestamp : 0 })
  })
}

async function readTopic(kafka: Kafka, topic: string) {
  await using consumer = kafka.consumer({
    valueDeserializer: 'string',
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
    fetchMaxWaitMs: 20,
  })
  const partitions = (await consumer.partitionsFor(topic)).map(({ partition }) => ({
    topic,
    partition,
  }))
  consumer.assign(partitions)
  const records = []
  for (const [key, end] of await consumer.endOffsets(partitions)) {
    while ((await consumer.position(parsePartitionKey(key))) < end)
      records.push(...(await consumer.poll({ timeoutMs: 50 })))
  }
  return records
}
