// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { producerKeys } from '../producer-keys.ts'

type Keys = InputOf<typeof producerKeys>

export interface ProducerSettings {
  /**
   * Whether the broker may create a topic that does not exist when the producer sends to it. The
   * broker must have `auto.create.topics.enable=true`. If false, a send waits up to 5 s for a
   * missing topic before it fails, since a broker may not yet know a new one. Default: `true`.
   */
  readonly allowAutoCreateTopics?: Keys['allowAutoCreateTopics']
  /**
   * Whether the broker may create a topic that does not exist when the producer sends to it. The
   * broker must have `auto.create.topics.enable=true`. If false, a send waits up to 5 s for a
   * missing topic before it fails, since a broker may not yet know a new one. Default: `true`.
   */
  readonly 'allow.auto.create.topics'?: Keys['allow.auto.create.topics']
  /**
   * Whether each record gets a span and the trace context in its headers, if the program has
   * registered OpenTelemetry's SDK. Turn it off if something else traces the sends. Default:
   * `true`.
   */
  readonly enableTracing?: Keys['enableTracing']
  /**
   * Whether each record gets a span and the trace context in its headers, if the program has
   * registered OpenTelemetry's SDK. Turn it off if something else traces the sends. Default:
   * `true`.
   */
  readonly 'enable.tracing'?: Keys['enable.tracing']
  /**
   * Which replicas must have a record before the broker acknowledges it: `all` in-sync replicas, or
   * only the leader (`1`). With `0` the producer does not wait for an acknowledgement. Default:
   * `all`.
   */
  readonly acks?: Keys['acks']
  /**
   * The largest size of a batch of records for one partition. If this key is not set, some batches
   * grow up to 64 KiB (before compression), because their records do not have to wait longer for
   * it: the batches of `sendBatch`, and those that are queued behind another batch. Default: 16384
   * bytes.
   */
  readonly batchSize?: Keys['batchSize']
  /**
   * The largest size of a batch of records for one partition. If this key is not set, some batches
   * grow up to 64 KiB (before compression), because their records do not have to wait longer for
   * it: the batches of `sendBatch`, and those that are queued behind another batch. Default: 16384
   * bytes.
   */
  readonly 'batch.size'?: Keys['batch.size']
  /**
   * The memory for records that are not acknowledged yet. When it is full, `send` waits for up to
   * `max.block.ms`. Default: 33554432 bytes.
   */
  readonly bufferMemory?: Keys['bufferMemory']
  /**
   * The memory for records that are not acknowledged yet. When it is full, `send` waits for up to
   * `max.block.ms`. Default: 33554432 bytes.
   */
  readonly 'buffer.memory'?: Keys['buffer.memory']
  /**
   * Whether a new batch allocates all of `batch.size` at once (`full`, the default of Java), or
   * grows with its records (KIP-1332). Both work with compression, and only records count towards
   * `buffer.memory`. Default: `incremental`.
   */
  readonly bufferMemoryAllocationStrategy?: Keys['bufferMemoryAllocationStrategy']
  /**
   * Whether a new batch allocates all of `batch.size` at once (`full`, the default of Java), or
   * grows with its records (KIP-1332). Both work with compression, and only records count towards
   * `buffer.memory`. Default: `incremental`.
   */
  readonly 'buffer.memory.allocation.strategy'?: Keys['buffer.memory.allocation.strategy']
  /** The compression of batches. Default: `none`. */
  readonly compressionType?: Keys['compressionType']
  /** The compression of batches. Default: `none`. */
  readonly 'compression.type'?: Keys['compression.type']
  /** The compression level of gzip. -1 is the default level of the library. Default: `-1`. */
  readonly compressionGzipLevel?: Keys['compressionGzipLevel']
  /** The compression level of gzip. -1 is the default level of the library. Default: `-1`. */
  readonly 'compression.gzip.level'?: Keys['compression.gzip.level']
  /**
   * The compression level of lz4. As in Java, 9 selects the fast compressor and the other levels
   * select LZ4 HC. LZ4 HC needs `liblz4` and the package `koffi`; without them all levels use the
   * fast compressor. Default: `9`.
   */
  readonly compressionLz4Level?: Keys['compressionLz4Level']
  /**
   * The compression level of lz4. As in Java, 9 selects the fast compressor and the other levels
   * select LZ4 HC. LZ4 HC needs `liblz4` and the package `koffi`; without them all levels use the
   * fast compressor. Default: `9`.
   */
  readonly 'compression.lz4.level'?: Keys['compression.lz4.level']
  /** The compression level of zstd. Default: `3`. */
  readonly compressionZstdLevel?: Keys['compressionZstdLevel']
  /** The compression level of zstd. Default: `3`. */
  readonly 'compression.zstd.level'?: Keys['compression.zstd.level']
  /**
   * The client closes a connection that has been idle for this time. With -1 it keeps idle
   * connections open. Default: 540000 ms.
   */
  readonly connectionsMaxIdleMs?: Keys['connectionsMaxIdleMs']
  /**
   * The client closes a connection that has been idle for this time. With -1 it keeps idle
   * connections open. Default: 540000 ms.
   */
  readonly 'connections.max.idle.ms'?: Keys['connections.max.idle.ms']
  /**
   * The longest time from `send` until the record is acknowledged or fails, including all retries.
   * Default: 120000 ms.
   */
  readonly deliveryTimeoutMs?: Keys['deliveryTimeoutMs']
  /**
   * The longest time from `send` until the record is acknowledged or fails, including all retries.
   * Default: 120000 ms.
   */
  readonly 'delivery.timeout.ms'?: Keys['delivery.timeout.ms']
  /**
   * Whether the broker discards duplicates and preserves the order of records when the producer
   * retries. Requires `acks=all` and retries. Without them idempotence is turned off; if this key
   * was set to true, the constructor of the producer throws instead. Default: `true`.
   */
  readonly enableIdempotence?: Keys['enableIdempotence']
  /**
   * Whether the broker discards duplicates and preserves the order of records when the producer
   * retries. Requires `acks=all` and retries. Without them idempotence is turned off; if this key
   * was set to true, the constructor of the producer throws instead. Default: `true`.
   */
  readonly 'enable.idempotence'?: Keys['enable.idempotence']
  /**
   * Whether the client sends its metrics to brokers that subscribe to them (KIP-714). Default:
   * `true`.
   */
  readonly enableMetricsPush?: Keys['enableMetricsPush']
  /**
   * Whether the client sends its metrics to brokers that subscribe to them (KIP-714). Default:
   * `true`.
   */
  readonly 'enable.metrics.push'?: Keys['enable.metrics.push']
  /**
   * Interceptors. They are called in this order before a record is sent and when it has been
   * acknowledged or has failed. Default: none.
   */
  readonly interceptorClasses?: Keys['interceptorClasses']
  /**
   * Interceptors. They are called in this order before a record is sent and when it has been
   * acknowledged or has failed. Default: none.
   */
  readonly 'interceptor.classes'?: Keys['interceptor.classes']
  /**
   * Converts keys to bytes. Without a serializer, a key must be a string (sent as UTF-8), bytes or
   * null. Default: accepts strings and bytes.
   */
  readonly 'key.serializer'?: Keys['key.serializer']
  /**
   * Converts values to bytes. Without a serializer, a value must be a string (sent as UTF-8), bytes
   * or null. Default: accepts strings and bytes.
   */
  readonly 'value.serializer'?: Keys['value.serializer']
  /**
   * How long a batch waits for more records. If this key is not set, a batch is sent at once while
   * no other request to the leader of the partition is in flight. If it is set, every batch waits,
   * as in Java. Default: 5 ms.
   */
  readonly lingerMs?: Keys['lingerMs']
  /**
   * How long a batch waits for more records. If this key is not set, a batch is sent at once while
   * no other request to the leader of the partition is in flight. If it is set, every batch waits,
   * as in Java. Default: 5 ms.
   */
  readonly 'linger.ms'?: Keys['linger.ms']
  /**
   * How long `send` waits for metadata and for free memory in the buffer, and how long
   * transactional calls wait for the transaction coordinator. Default: 60000 ms.
   */
  readonly maxBlockMs?: Keys['maxBlockMs']
  /**
   * How long `send` waits for metadata and for free memory in the buffer, and how long
   * transactional calls wait for the transaction coordinator. Default: 60000 ms.
   */
  readonly 'max.block.ms'?: Keys['max.block.ms']
  /**
   * The largest number of requests without a response per connection. Idempotence allows at most 5.
   * Default: `5`.
   */
  readonly maxInFlightRequestsPerConnection?: Keys['maxInFlightRequestsPerConnection']
  /**
   * The largest number of requests without a response per connection. Idempotence allows at most 5.
   * Default: `5`.
   */
  readonly 'max.in.flight.requests.per.connection'?: Keys['max.in.flight.requests.per.connection']
  /** The largest size of a record, and approximately of a request. Default: 1048576 bytes. */
  readonly maxRequestSize?: Keys['maxRequestSize']
  /** The largest size of a record, and approximately of a request. Default: 1048576 bytes. */
  readonly 'max.request.size'?: Keys['max.request.size']
  /**
   * The client stops refreshing the metadata of a topic when it has not sent a record to it for
   * this time. Default: 300000 ms.
   */
  readonly metadataMaxIdleMs?: Keys['metadataMaxIdleMs']
  /**
   * The client stops refreshing the metadata of a topic when it has not sent a record to it for
   * this time. Default: 300000 ms.
   */
  readonly 'metadata.max.idle.ms'?: Keys['metadata.max.idle.ms']
  /**
   * Chooses the partition of a record that does not specify one. The default is the same as in
   * Java: the murmur2 hash of the key, or the sticky partitioner (KIP-794) for records without a
   * key. `librdkafka`, `sarama` and `platformatic` hash keys as those clients do by default.
   * Default: `default`.
   */
  readonly partitionerClass?: Keys['partitionerClass']
  /**
   * Chooses the partition of a record that does not specify one. The default is the same as in
   * Java: the murmur2 hash of the key, or the sticky partitioner (KIP-794) for records without a
   * key. `librdkafka`, `sarama` and `platformatic` hash keys as those clients do by default.
   * Default: `default`.
   */
  readonly 'partitioner.class'?: Keys['partitioner.class']
  /**
   * Whether the sticky partitioner sends more records to faster brokers (KIP-794). Default: `true`.
   */
  readonly partitionerAdaptivePartitioningEnable?: Keys['partitionerAdaptivePartitioningEnable']
  /**
   * Whether the sticky partitioner sends more records to faster brokers (KIP-794). Default: `true`.
   */
  readonly 'partitioner.adaptive.partitioning.enable'?: Keys['partitioner.adaptive.partitioning.enable']
  /**
   * The sticky partitioner avoids a partition whose batches could not be sent for this time. 0
   * turns this off. Default: 0 ms.
   */
  readonly partitionerAvailabilityTimeoutMs?: Keys['partitionerAvailabilityTimeoutMs']
  /**
   * The sticky partitioner avoids a partition whose batches could not be sent for this time. 0
   * turns this off. Default: 0 ms.
   */
  readonly 'partitioner.availability.timeout.ms'?: Keys['partitioner.availability.timeout.ms']
  /**
   * Whether the sticky partitioner prefers partitions whose leader is in the same rack as the
   * client (KIP-1123). Requires `client.rack`. Default: `false`.
   */
  readonly partitionerRackAware?: Keys['partitionerRackAware']
  /**
   * Whether the sticky partitioner prefers partitions whose leader is in the same rack as the
   * client (KIP-1123). Requires `client.rack`. Default: `false`.
   */
  readonly 'partitioner.rack.aware'?: Keys['partitioner.rack.aware']
  /** The rack of this client, for `partitioner.rack.aware`. Default: empty. */
  readonly clientRack?: Keys['clientRack']
  /** The rack of this client, for `partitioner.rack.aware`. Default: empty. */
  readonly 'client.rack'?: Keys['client.rack']
  /** Whether the partitioner ignores the keys of records. Default: `false`. */
  readonly partitionerIgnoreKeys?: Keys['partitionerIgnoreKeys']
  /** Whether the partitioner ignores the keys of records. Default: `false`. */
  readonly 'partitioner.ignore.keys'?: Keys['partitioner.ignore.keys']
  /**
   * The size of the receive buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 32768 bytes.
   */
  readonly receiveBufferBytes?: Keys['receiveBufferBytes']
  /**
   * The size of the receive buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 32768 bytes.
   */
  readonly 'receive.buffer.bytes'?: Keys['receive.buffer.bytes']
  /**
   * How often the client retries a request after a retriable error. Usually a timeout ends the
   * retries first. Default: `2147483647`.
   */
  readonly retries?: Keys['retries']
  /**
   * The transactional id. It must stay the same when the application restarts: the broker then
   * fences the earlier producers with this id. Default: none.
   */
  readonly transactionalId?: Keys['transactionalId']
  /**
   * The transactional id. It must stay the same when the application restarts: the broker then
   * fences the earlier producers with this id. Default: none.
   */
  readonly 'transactional.id'?: Keys['transactional.id']
  /**
   * The transaction coordinator aborts a transaction that takes longer than this. Default: 60000
   * ms.
   */
  readonly transactionTimeoutMs?: Keys['transactionTimeoutMs']
  /**
   * The transaction coordinator aborts a transaction that takes longer than this. Default: 60000
   * ms.
   */
  readonly 'transaction.timeout.ms'?: Keys['transaction.timeout.ms']
  /**
   * Whether an external coordinator commits or aborts the transactions (KIP-939). Has no effect:
   * two-phase commit is not supported yet. Default: `false`.
   */
  readonly transactionTwoPhaseCommitEnable?: Keys['transactionTwoPhaseCommitEnable']
  /**
   * Whether an external coordinator commits or aborts the transactions (KIP-939). Has no effect:
   * two-phase commit is not supported yet. Default: `false`.
   */
  readonly 'transaction.two.phase.commit.enable'?: Keys['transaction.two.phase.commit.enable']
}
