import { camelName, ConfigError, int, nonEmpty, oneOf } from '@samsa/settings'
import { connectionKeys, securityKeys } from './common-keys.ts'
import { consumerKeys } from './consumer-keys.ts'

/**
 * The keys of a share consumer. The start offset, the isolation level and the lock duration are
 * configurations of the group.
 */
export const shareKeys = {
  ...connectionKeys,
  ...securityKeys,
  'group.id': nonEmpty('The share group of this consumer. It is required.'),
  'share.acknowledgement.mode': oneOf(
    'implicit',
    ['implicit', 'explicit'],
    'With `implicit`, the next `poll`, `commit` or step of a loop accepts the records that the program has not acknowledged. With `explicit` they stay locked until it does.',
  ),
  'share.acquire.mode': oneOf(
    'batch_optimized',
    ['batch_optimized', 'record_limit'],
    'Whether a broker may exceed `max.poll.records` to end with a whole batch, or keeps to the limit (KIP-1206).',
  ),
  'max.poll.records': int(
    500,
    { min: 1 },
    'The number of records that one fetch locks. Loops and `run` ask for fewer if they are slow.',
  ),
  'max.poll.interval.ms': int(
    300_000,
    { min: 1 },
    'How long the consumer renews the lock of a record that the program has not acknowledged.',
  ),
  'fetch.min.bytes': consumerKeys['fetch.min.bytes'],
  'fetch.max.bytes': int(
    8_388_608,
    { min: 0 },
    'The largest size of a fetch response of one broker, and of the decompressed records that wait for the program. A single batch that is larger is returned anyway.',
  ),
  'fetch.max.wait.ms': consumerKeys['fetch.max.wait.ms'],
  'check.crcs': consumerKeys['check.crcs'],
  'client.rack': consumerKeys['client.rack'],
  'allow.auto.create.topics': consumerKeys['allow.auto.create.topics'],
  'default.api.timeout.ms': consumerKeys['default.api.timeout.ms'],
  'connections.max.idle.ms': consumerKeys['connections.max.idle.ms'],
  'enable.metrics.push': consumerKeys['enable.metrics.push'],
  'key.deserializer': consumerKeys['key.deserializer'],
  'value.deserializer': consumerKeys['value.deserializer'],
} as const

/**
 * Throws for keys of consumers that a share group sets for all its members. Ignoring them would
 * skip records or deliver aborted ones.
 */
export function rejectGroupKeys(config: Readonly<Record<string, unknown>>): void {
  for (const name of ['auto.offset.reset', 'isolation.level']) {
    if (config[camelName(name)] === undefined) continue
    throw new ConfigError(
      name,
      `${name} cannot be set when using a share group. Set share.${name} in the configuration of the group.`,
    )
  }
}
