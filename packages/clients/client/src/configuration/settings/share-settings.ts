// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { shareKeys } from '../share-keys.ts'

type Keys = InputOf<typeof shareKeys>

export interface ShareSettings {
  /** The share group of this consumer. It is required. Default: none. */
  readonly groupId?: Keys['groupId']
  /** The share group of this consumer. It is required. Default: none. */
  readonly 'group.id'?: Keys['group.id']
  /**
   * With `implicit`, the next `poll`, `commit` or step of a loop accepts the records that the
   * program has not acknowledged. With `explicit` they stay locked until it does. Default:
   * `implicit`.
   */
  readonly shareAcknowledgementMode?: Keys['shareAcknowledgementMode']
  /**
   * With `implicit`, the next `poll`, `commit` or step of a loop accepts the records that the
   * program has not acknowledged. With `explicit` they stay locked until it does. Default:
   * `implicit`.
   */
  readonly 'share.acknowledgement.mode'?: Keys['share.acknowledgement.mode']
  /**
   * Whether a broker may exceed `max.poll.records` to end with a whole batch, or keeps to the limit
   * (KIP-1206). Default: `batch_optimized`.
   */
  readonly shareAcquireMode?: Keys['shareAcquireMode']
  /**
   * Whether a broker may exceed `max.poll.records` to end with a whole batch, or keeps to the limit
   * (KIP-1206). Default: `batch_optimized`.
   */
  readonly 'share.acquire.mode'?: Keys['share.acquire.mode']
  /**
   * The number of records that one fetch locks. Loops and `run` ask for fewer if they are slow.
   * Default: `500`.
   */
  readonly maxPollRecords?: Keys['maxPollRecords']
  /**
   * The number of records that one fetch locks. Loops and `run` ask for fewer if they are slow.
   * Default: `500`.
   */
  readonly 'max.poll.records'?: Keys['max.poll.records']
  /**
   * How long the consumer renews the lock of a record that the program has not acknowledged.
   * Default: 300000 ms.
   */
  readonly maxPollIntervalMs?: Keys['maxPollIntervalMs']
  /**
   * How long the consumer renews the lock of a record that the program has not acknowledged.
   * Default: 300000 ms.
   */
  readonly 'max.poll.interval.ms'?: Keys['max.poll.interval.ms']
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
   * The largest size of a fetch response of one broker, and of the decompressed records that wait
   * for the program. A single batch that is larger is returned anyway. Default: 8388608 bytes.
   */
  readonly fetchMaxBytes?: Keys['fetchMaxBytes']
  /**
   * The largest size of a fetch response of one broker, and of the decompressed records that wait
   * for the program. A single batch that is larger is returned anyway. Default: 8388608 bytes.
   */
  readonly 'fetch.max.bytes'?: Keys['fetch.max.bytes']
  /** The longest time that the broker waits for `fetch.min.bytes`. Default: 500 ms. */
  readonly fetchMaxWaitMs?: Keys['fetchMaxWaitMs']
  /** The longest time that the broker waits for `fetch.min.bytes`. Default: 500 ms. */
  readonly 'fetch.max.wait.ms'?: Keys['fetch.max.wait.ms']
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
}
