import { boolean, int, list } from '@samsa/settings'
import { connectionKeys, retriesKey, securityKeys } from './common-keys.ts'

/** The keys of an admin: Kafka's AdminClientConfig. */
export const adminKeys = {
  ...connectionKeys,
  'bootstrap.controllers': list(
    [],
    'Controllers for the first connection, instead of brokers (KIP-919). Operations that controllers support then work without a broker.',
  ),
  'connections.max.idle.ms': int(
    300_000,
    { min: -1 },
    'The client closes a connection that has been idle for this time. With -1 it keeps idle connections open.',
  ),
  'default.api.timeout.ms': int(
    60_000,
    { min: 0 },
    'The timeout of calls that do not specify `timeoutMs`.',
  ),
  'enable.metrics.push': boolean(
    false,
    'Whether the client sends its metrics to brokers that subscribe to them (KIP-714).',
    {
      noEffect: 'an admin has no metrics',
    },
  ),
  'receive.buffer.bytes': int(
    65_536,
    { min: -1 },
    'The size of the receive buffer of the socket.',
    {
      noEffect: 'Node.js sizes the socket buffers',
    },
  ),
  retries: retriesKey,
  ...securityKeys,
}
