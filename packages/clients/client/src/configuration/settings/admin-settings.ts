// Written by `node scripts/settings-reference.ts` from the tables of keys.
import type { InputOf } from '@samsa/settings'
import type { adminKeys } from '../admin-keys.ts'

type Keys = InputOf<typeof adminKeys>

export interface AdminSettings {
  /**
   * Controllers for the first connection, instead of brokers (KIP-919). Operations that controllers
   * support then work without a broker. Default: empty.
   */
  readonly bootstrapControllers?: Keys['bootstrapControllers']
  /**
   * Controllers for the first connection, instead of brokers (KIP-919). Operations that controllers
   * support then work without a broker. Default: empty.
   */
  readonly 'bootstrap.controllers'?: Keys['bootstrap.controllers']
  /**
   * The client closes a connection that has been idle for this time. With -1 it keeps idle
   * connections open. Default: 300000 ms.
   */
  readonly connectionsMaxIdleMs?: Keys['connectionsMaxIdleMs']
  /**
   * The client closes a connection that has been idle for this time. With -1 it keeps idle
   * connections open. Default: 300000 ms.
   */
  readonly 'connections.max.idle.ms'?: Keys['connections.max.idle.ms']
  /** The timeout of calls that do not specify `timeoutMs`. Default: 60000 ms. */
  readonly defaultApiTimeoutMs?: Keys['defaultApiTimeoutMs']
  /** The timeout of calls that do not specify `timeoutMs`. Default: 60000 ms. */
  readonly 'default.api.timeout.ms'?: Keys['default.api.timeout.ms']
  /**
   * Whether the client sends its metrics to brokers that subscribe to them (KIP-714). Has no
   * effect: an admin has no metrics. Default: `false`.
   */
  readonly enableMetricsPush?: Keys['enableMetricsPush']
  /**
   * Whether the client sends its metrics to brokers that subscribe to them (KIP-714). Has no
   * effect: an admin has no metrics. Default: `false`.
   */
  readonly 'enable.metrics.push'?: Keys['enable.metrics.push']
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
   * How often the client retries a request after a retriable error. Usually a timeout ends the
   * retries first. Default: `2147483647`.
   */
  readonly retries?: Keys['retries']
}
