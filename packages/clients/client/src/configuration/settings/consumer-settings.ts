// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { consumerKeys } from '../consumer-keys.ts'

type Keys = InputOf<typeof consumerKeys>

export interface ConsumerSettings {
  /**
   * How often the client retries a request after a retriable error. Usually a timeout ends the
   * retries first. Default: `2147483647`.
   */
  readonly retries?: Keys['retries']
  /**
   * The consumer group of this consumer. Without a group it can neither subscribe nor commit
   * offsets. Default: none.
   */
  readonly groupId?: Keys['groupId']
  /**
   * The consumer group of this consumer. Without a group it can neither subscribe nor commit
   * offsets. Default: none.
   */
  readonly 'group.id'?: Keys['group.id']
  /**
   * The id of a static member (KIP-345). When the member goes away, its partitions stay assigned to
   * it until `session.timeout.ms` has passed. Default: none.
   */
  readonly groupInstanceId?: Keys['groupInstanceId']
  /**
   * The id of a static member (KIP-345). When the member goes away, its partitions stay assigned to
   * it until `session.timeout.ms` has passed. Default: none.
   */
  readonly 'group.instance.id'?: Keys['group.instance.id']
  /**
   * The group protocol. With `classic` one of the members assigns the partitions, with `consumer`
   * the broker does (KIP-848). Default: `classic`.
   */
  readonly groupProtocol?: Keys['groupProtocol']
  /**
   * The group protocol. With `classic` one of the members assigns the partitions, with `consumer`
   * the broker does (KIP-848). Default: `classic`.
   */
  readonly 'group.protocol'?: Keys['group.protocol']
  /**
   * The assignor on the broker for `group.protocol=consumer`: `uniform` or `range`. By default the
   * broker chooses one. Default: none.
   */
  readonly groupRemoteAssignor?: Keys['groupRemoteAssignor']
  /**
   * The assignor on the broker for `group.protocol=consumer`: `uniform` or `range`. By default the
   * broker chooses one. Default: none.
   */
  readonly 'group.remote.assignor'?: Keys['group.remote.assignor']
  /**
   * The assignors that this member of a classic group supports, in order of preference. If all of
   * them are cooperative, rebalances are incremental. Default: `range,cooperative-sticky`.
   */
  readonly partitionAssignmentStrategy?: Keys['partitionAssignmentStrategy']
  /**
   * The assignors that this member of a classic group supports, in order of preference. If all of
   * them are cooperative, rebalances are incremental. Default: `range,cooperative-sticky`.
   */
  readonly 'partition.assignment.strategy'?: Keys['partition.assignment.strategy']
  /**
   * Classic groups: the broker removes a member from the group if it receives no heartbeat for this
   * time. Default: 45000 ms.
   */
  readonly sessionTimeoutMs?: Keys['sessionTimeoutMs']
  /**
   * Classic groups: the broker removes a member from the group if it receives no heartbeat for this
   * time. Default: 45000 ms.
   */
  readonly 'session.timeout.ms'?: Keys['session.timeout.ms']
  /**
   * Classic groups: the time between two heartbeats. Should be at most a third of
   * `session.timeout.ms`. Default: 3000 ms.
   */
  readonly heartbeatIntervalMs?: Keys['heartbeatIntervalMs']
  /**
   * Classic groups: the time between two heartbeats. Should be at most a third of
   * `session.timeout.ms`. Default: 3000 ms.
   */
  readonly 'heartbeat.interval.ms'?: Keys['heartbeat.interval.ms']
  /**
   * When the thread starts that sends heartbeats while the event loop is blocked. `after-block`:
   * once the event loop has been blocked for a second. `auto`: also when the group has other
   * members. `always`: before the first record. Default: `auto`.
   */
  readonly heartbeatThread?: Keys['heartbeatThread']
  /**
   * When the thread starts that sends heartbeats while the event loop is blocked. `after-block`:
   * once the event loop has been blocked for a second. `auto`: also when the group has other
   * members. `always`: before the first record. Default: `auto`.
   */
  readonly 'heartbeat.thread'?: Keys['heartbeat.thread']
  /**
   * The longest time between two polls. A consumer that takes longer leaves the group and joins it
   * again with the next poll. Default: 300000 ms.
   */
  readonly maxPollIntervalMs?: Keys['maxPollIntervalMs']
  /**
   * The longest time between two polls. A consumer that takes longer leaves the group and joins it
   * again with the next poll. Default: 300000 ms.
   */
  readonly 'max.poll.interval.ms'?: Keys['max.poll.interval.ms']
  /** The largest number of records that one poll returns. Default: `500`. */
  readonly maxPollRecords?: Keys['maxPollRecords']
  /** The largest number of records that one poll returns. Default: `500`. */
  readonly 'max.poll.records'?: Keys['max.poll.records']
  /**
   * Whether the consumer commits its positions automatically: periodically, before partitions are
   * revoked, and when it closes. Default: `true` with a group.
   */
  readonly enableAutoCommit?: Keys['enableAutoCommit']
  /**
   * Whether the consumer commits its positions automatically: periodically, before partitions are
   * revoked, and when it closes. Default: `true` with a group.
   */
  readonly 'enable.auto.commit'?: Keys['enable.auto.commit']
  /** The time between two automatic commits. Default: 5000 ms. */
  readonly autoCommitIntervalMs?: Keys['autoCommitIntervalMs']
  /** The time between two automatic commits. Default: 5000 ms. */
  readonly 'auto.commit.interval.ms'?: Keys['auto.commit.interval.ms']
  /**
   * Where to start reading if the group has no committed offset, or if the offset is no longer in
   * the log. `by_duration:` starts that long ago (KIP-1106). Default: `latest`.
   */
  readonly autoOffsetReset?: Keys['autoOffsetReset']
  /**
   * Where to start reading if the group has no committed offset, or if the offset is no longer in
   * the log. `by_duration:` starts that long ago (KIP-1106). Default: `latest`.
   */
  readonly 'auto.offset.reset'?: Keys['auto.offset.reset']
  /**
   * The broker waits until it has this many bytes before it responds to a fetch, but no longer than
   * `fetch.max.wait.ms`. Default: 1 bytes.
   */
  readonly fetchMinBytes?: Keys['fetchMinBytes']
  /**
   * The broker waits until it has this many bytes before it responds to a fetch, but no longer than
   * `fetch.max.wait.ms`. Default: 1 bytes.
   */
  readonly 'fetch.min.bytes'?: Keys['fetch.min.bytes']
  /**
   * The largest size of a fetch response. A single batch that is larger is returned anyway.
   * Default: 52428800 bytes.
   */
  readonly fetchMaxBytes?: Keys['fetchMaxBytes']
  /**
   * The largest size of a fetch response. A single batch that is larger is returned anyway.
   * Default: 52428800 bytes.
   */
  readonly 'fetch.max.bytes'?: Keys['fetch.max.bytes']
  /** The longest time that the broker waits for `fetch.min.bytes`. Default: 500 ms. */
  readonly fetchMaxWaitMs?: Keys['fetchMaxWaitMs']
  /** The longest time that the broker waits for `fetch.min.bytes`. Default: 500 ms. */
  readonly 'fetch.max.wait.ms'?: Keys['fetch.max.wait.ms']
  /**
   * The largest number of bytes per partition in a fetch response. A single batch that is larger is
   * returned anyway. Default: 1048576 bytes.
   */
  readonly maxPartitionFetchBytes?: Keys['maxPartitionFetchBytes']
  /**
   * The largest number of bytes per partition in a fetch response. A single batch that is larger is
   * returned anyway. Default: 1048576 bytes.
   */
  readonly 'max.partition.fetch.bytes'?: Keys['max.partition.fetch.bytes']
  /**
   * The memory for records that are fetched, decompressed or queued for handlers, for all
   * partitions together. One fetch, poll or batch gets a quarter of it. The default grows to four
   * times `max.partition.fetch.bytes` or `fetch.min.bytes`, and to `fetch.max.bytes` if that is
   * set. Default: 8388608 bytes.
   */
  readonly prefetchMaxBytes?: Keys['prefetchMaxBytes']
  /**
   * The memory for records that are fetched, decompressed or queued for handlers, for all
   * partitions together. One fetch, poll or batch gets a quarter of it. The default grows to four
   * times `max.partition.fetch.bytes` or `fetch.min.bytes`, and to `fetch.max.bytes` if that is
   * set. Default: 8388608 bytes.
   */
  readonly 'prefetch.max.bytes'?: Keys['prefetch.max.bytes']
  /**
   * Which transactional records the consumer returns: all of them, or with `read_committed` only
   * those of committed transactions. Default: `read_uncommitted`.
   */
  readonly isolationLevel?: Keys['isolationLevel']
  /**
   * Which transactional records the consumer returns: all of them, or with `read_committed` only
   * those of committed transactions. Default: `read_uncommitted`.
   */
  readonly 'isolation.level'?: Keys['isolation.level']
  /** Whether the consumer verifies the checksum of each batch. Default: `true`. */
  readonly checkCrcs?: Keys['checkCrcs']
  /** Whether the consumer verifies the checksum of each batch. Default: `true`. */
  readonly 'check.crcs'?: Keys['check.crcs']
  /**
   * The rack of this client. If the brokers allow it, the consumer fetches from replicas in the
   * same rack (KIP-392), and assignors prefer partitions that have such replicas. Default: empty.
   */
  readonly clientRack?: Keys['clientRack']
  /**
   * The rack of this client. If the brokers allow it, the consumer fetches from replicas in the
   * same rack (KIP-392), and assignors prefer partitions that have such replicas. Default: empty.
   */
  readonly 'client.rack'?: Keys['client.rack']
  /**
   * Whether the broker may create a topic that does not exist when the consumer subscribes to it.
   * The broker must have `auto.create.topics.enable=true`. Default: `true`.
   */
  readonly allowAutoCreateTopics?: Keys['allowAutoCreateTopics']
  /**
   * Whether the broker may create a topic that does not exist when the consumer subscribes to it.
   * The broker must have `auto.create.topics.enable=true`. Default: `true`.
   */
  readonly 'allow.auto.create.topics'?: Keys['allow.auto.create.topics']
  /** Whether a subscription by pattern excludes internal topics. Default: `true`. */
  readonly excludeInternalTopics?: Keys['excludeInternalTopics']
  /** Whether a subscription by pattern excludes internal topics. Default: `true`. */
  readonly 'exclude.internal.topics'?: Keys['exclude.internal.topics']
  /** The timeout of calls that do not specify `timeoutMs`. Default: 60000 ms. */
  readonly defaultApiTimeoutMs?: Keys['defaultApiTimeoutMs']
  /** The timeout of calls that do not specify `timeoutMs`. Default: 60000 ms. */
  readonly 'default.api.timeout.ms'?: Keys['default.api.timeout.ms']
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
   * The size of the receive buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 65536 bytes.
   */
  readonly receiveBufferBytes?: Keys['receiveBufferBytes']
  /**
   * The size of the receive buffer of the socket. Has no effect: Node.js sizes the socket buffers.
   * Default: 65536 bytes.
   */
  readonly 'receive.buffer.bytes'?: Keys['receive.buffer.bytes']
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
   * Converts the bytes of keys, when a key is first read. Without a deserializer, a key is a Buffer
   * or null. Default: returns a Buffer.
   */
  readonly 'key.deserializer'?: Keys['key.deserializer']
  /**
   * Converts the bytes of values, when a value is first read. Without a deserializer, a value is a
   * Buffer or null. Default: returns a Buffer.
   */
  readonly 'value.deserializer'?: Keys['value.deserializer']
  /**
   * Interceptors. They are called in this order before `poll` returns records and after offsets are
   * committed. Default: none.
   */
  readonly 'interceptor.classes'?: Keys['interceptor.classes']
}
