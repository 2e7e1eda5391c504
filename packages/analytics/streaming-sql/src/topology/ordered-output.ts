import type { Serde, StreamPartitioner } from '@samsa/streams'
import { Serdes } from '@samsa/streams'
import type { KStream } from '@samsa/streams'
import type { OutputOrder } from '../plan/plan.ts'

interface Writing<K, V> {
  readonly name: string
  readonly key: Serde<NonNullable<K>>
  readonly value: Serde<NonNullable<V>>
  readonly partitioner?: StreamPartitioner<K, V> | undefined
}

/**
 * Writes each partition of a topic from one task, and so in the order of time. If several tasks
 * wrote to it, the records of one would be late for the next query.
 */
export function writeInOrder<K, V>(
  records: KStream<K, V>,
  topic: string,
  writing: Writing<K, V>,
  order: OutputOrder | undefined,
): void {
  const all = records as KStream<unknown, unknown>
  const { name, key, value, partitioner } = writing as Writing<unknown, unknown>
  // There are more tasks than partitions if a source has grown.
  const ownPartition: StreamPartitioner = (_topic, _key, _value, count, own) =>
    count === order?.partitions && own !== undefined ? own % count : undefined
  if (order?.isMerged !== true) {
    const choose: StreamPartitioner = (_topic, recordKey, row, count, own) =>
      (recordKey === null ? ownPartition : partitioner)?.(topic, recordKey, row, count, own)
    return all.to(topic, { name, key, value, partitioner: order ? choose : partitioner })
  }
  const merged = all.repartition({
    name: 'output',
    numberOfPartitions: order.partitions,
    keepsNullKeys: true,
    key: finalBytes(key, topic),
    value: finalBytes(value, topic),
    partitioner: partitioner && ((_topic, ...rest) => partitioner(topic, ...rest)),
  })
  const bytes = Serdes.bytes as Serde<object>
  merged.to(topic, { name, key: bytes, value: bytes, partitioner: ownPartition })
}

/** Writes what `serde` writes to `topic`, and reads that as bytes. */
function finalBytes<T>(serde: Serde<T>, topic: string): Serde<T | Buffer> {
  return {
    serialize: (row, { isKey, headers }) => serde.serialize(row as T, { topic, isKey, headers }),
    deserialize: (bytes) => bytes,
    prepareTopic: async (_topic, isKey) => await serde.prepareTopic?.(topic, isKey),
  }
}
