import { compressionTypes } from '@samsa/protocol'
import { boolean, custom, int, intOr, nonEmpty, oneOf, string } from '@samsa/settings'
import { keyPartitioners } from '../producer/key-partitions.ts'
import type { Partitioner, PartitionerName } from '../producer/partitioner.ts'
import type { ProducerInterceptor } from '../producer/interceptor.ts'
import { serializers } from '../producer/records/serializer.ts'
import type { Serializer, SerializerName } from '../producer/records/serializer.ts'
import { connectionKeys, interceptors, retriesKey, securityKeys } from './common-keys.ts'
import { serializationName } from './other-names.ts'

function serializer(part: string) {
  return custom<Serializer<never> | undefined, Serializer<never> | SerializerName>(
    'serializer',
    undefined,
    `a function, or one of ${Object.keys(serializers).join(', ')}`,
    `Converts ${part}s to bytes. Without a serializer, a ${part} must be a string (sent as UTF-8), bytes or null.`,
    (given) => {
      if (typeof given === 'function') return given
      const name = serializationName(given)
      return Object.hasOwn(serializers, name)
        ? (serializers[name as SerializerName] as Serializer<never>)
        : undefined
    },
    { initialText: 'accepts strings and bytes' },
  )
}

/** The keys of a producer: Kafka's ProducerConfig. */
export const producerKeys = {
  ...connectionKeys,
  'allow.auto.create.topics': boolean(
    true,
    'Whether the broker may create a topic that does not exist when the producer sends to it. The broker must have `auto.create.topics.enable=true`. If false, a send waits up to 5 s for a missing topic before it fails, since a broker may not yet know a new one.',
    {
      isOwn: true,
    },
  ),
  'enable.tracing': boolean(
    true,
    "Whether each record gets a span and the trace context in its headers, if the program has registered OpenTelemetry's SDK. Turn it off if something else traces the sends.",
    { isOwn: true },
  ),
  acks: custom<-1 | 0 | 1, 'all' | -1 | 0 | 1>(
    'string',
    -1,
    'all, -1, 0 or 1',
    'Which replicas must have a record before the broker acknowledges it: `all` in-sync replicas, or only the leader (`1`). With `0` the producer does not wait for an acknowledgement.',
    (given) => {
      const text = String(given)
      return text === 'all' || text === '-1' ? -1 : text === '0' ? 0 : text === '1' ? 1 : undefined
    },
    { initialText: '`all`' },
  ),
  'batch.size': int(
    16_384,
    { min: 0 },
    'The largest size of a batch of records for one partition. If this key is not set, some batches grow up to 64 KiB (before compression), because their records do not have to wait longer for it: the batches of `sendBatch`, and those that are queued behind another batch.',
    { unit: 'bytes' },
  ),
  'buffer.memory': int(
    33_554_432,
    { min: 0 },
    'The memory for records that are not acknowledged yet. When it is full, `send` waits for up to `max.block.ms`.',
    { unit: 'bytes' },
  ),
  'buffer.memory.allocation.strategy': oneOf(
    'incremental',
    ['full', 'incremental'],
    'Whether a new batch allocates all of `batch.size` at once (`full`, the default of Java), or grows with its records (KIP-1332). Both work with compression, and only records count towards `buffer.memory`.',
  ),
  'compression.type': oneOf('none', compressionTypes, 'The compression of batches.'),
  'compression.gzip.level': intOr(
    -1,
    -1,
    { min: 1, max: 9 },
    'The compression level of gzip. -1 is the default level of the library.',
  ),
  'compression.lz4.level': int(
    9,
    { min: 1, max: 17 },
    'The compression level of lz4. As in Java, 9 selects the fast compressor and the other levels select LZ4 HC. LZ4 HC needs `liblz4` and the package `koffi`; without them all levels use the fast compressor.',
  ),
  'compression.zstd.level': int(3, { min: -131_072, max: 22 }, 'The compression level of zstd.'),
  'connections.max.idle.ms': int(
    540_000,
    { min: -1 },
    'The client closes a connection that has been idle for this time. With -1 it keeps idle connections open.',
  ),
  'delivery.timeout.ms': int(
    120_000,
    { min: 0 },
    'The longest time from `send` until the record is acknowledged or fails, including all retries.',
  ),
  'enable.idempotence': boolean(
    true,
    'Whether the broker discards duplicates and preserves the order of records when the producer retries. Requires `acks=all` and retries. Without them idempotence is turned off; if this key was set to true, the constructor of the producer throws instead.',
  ),
  'enable.metrics.push': boolean(
    true,
    'Whether the client sends its metrics to brokers that subscribe to them (KIP-714).',
  ),
  'interceptor.classes': custom<readonly ProducerInterceptor[], readonly ProducerInterceptor[]>(
    'list',
    [],
    'a list of interceptors',
    interceptors,
    (given) => (Array.isArray(given) ? given : undefined),
    { initialText: 'none' },
  ),
  'key.serializer': serializer('key'),
  'value.serializer': serializer('value'),
  'linger.ms': int(
    5,
    { min: 0 },
    'How long a batch waits for more records. If this key is not set, a batch is sent at once while no other request to the leader of the partition is in flight. If it is set, every batch waits, as in Java.',
  ),
  'max.block.ms': int(
    60_000,
    { min: 0 },
    'How long `send` waits for metadata and for free memory in the buffer, and how long transactional calls wait for the transaction coordinator.',
  ),
  'max.in.flight.requests.per.connection': int(
    5,
    { min: 1 },
    'The largest number of requests without a response per connection. Idempotence allows at most 5.',
  ),
  'max.request.size': int(
    1_048_576,
    { min: 0 },
    'The largest size of a record, and approximately of a request.',
    { unit: 'bytes' },
  ),
  'metadata.max.idle.ms': int(
    300_000,
    { min: 5000 },
    'The client stops refreshing the metadata of a topic when it has not sent a record to it for this time.',
  ),
  'partitioner.class': custom<
    Partitioner | PartitionerName | undefined,
    Partitioner | PartitionerName
  >(
    'partitioner',
    undefined,
    `a function, ${keyPartitioners.join(', ')}, or roundRobin`,
    'Chooses the partition of a record that does not specify one. The default is the same as in Java: the murmur2 hash of the key, or the sticky partitioner (KIP-794) for records without a key. `librdkafka`, `sarama` and `platformatic` hash keys as those clients do by default.',
    (given) => {
      if (typeof given === 'function') return given
      const name = typeof given === 'string' ? given.replace(/^.*\./, '') : ''
      if (/^(roundRobin|RoundRobinPartitioner)$/.test(name)) return 'roundRobin'
      return keyPartitioners.find((known) => known === name)
    },
    { initialText: '`default`' },
  ),
  'partitioner.adaptive.partitioning.enable': boolean(
    true,
    'Whether the sticky partitioner sends more records to faster brokers (KIP-794).',
  ),
  'partitioner.availability.timeout.ms': int(
    0,
    { min: 0 },
    'The sticky partitioner avoids a partition whose batches could not be sent for this time. 0 turns this off.',
  ),
  'partitioner.rack.aware': boolean(
    false,
    'Whether the sticky partitioner prefers partitions whose leader is in the same rack as the client (KIP-1123). Requires `client.rack`.',
  ),
  'client.rack': string('', 'The rack of this client, for `partitioner.rack.aware`.'),
  'partitioner.ignore.keys': boolean(false, 'Whether the partitioner ignores the keys of records.'),
  'receive.buffer.bytes': int(
    32_768,
    { min: -1 },
    'The size of the receive buffer of the socket.',
    {
      noEffect: 'Node.js sizes the socket buffers',
    },
  ),
  retries: retriesKey,
  'transactional.id': nonEmpty(
    'The transactional id. It must stay the same when the application restarts: the broker then fences the earlier producers with this id.',
  ),
  'transaction.timeout.ms': int(
    60_000,
    { min: 1 },
    'The transaction coordinator aborts a transaction that takes longer than this.',
  ),
  'transaction.two.phase.commit.enable': boolean(
    false,
    'Whether an external coordinator commits or aborts the transactions (KIP-939).',
    {
      noEffect: 'two-phase commit is not supported yet',
    },
  ),
  ...securityKeys,
}
