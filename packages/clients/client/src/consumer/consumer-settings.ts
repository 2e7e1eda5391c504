import { ConfigError } from '@samsa/settings'
import { consumerKeys } from '../configuration/consumer-keys.ts'
import { readConfig } from '../configuration/reading.ts'
import type { ConsumerConfig, ConsumerValues } from './consumer-config.ts'

export interface ReadSettings {
  readonly settings: ConsumerValues
  readonly isAutoCommit: boolean
  readonly warnings: readonly string[]
}

/**
 * Parses and validates the configuration of a consumer. Throws a ConfigError if it breaks one of
 * Kafka's rules.
 */
export function readConsumerConfig<K, V>(config: ConsumerConfig<K, V>): ReadSettings {
  const { values, given, warnings } = readConfig(
    consumerKeys,
    config as ConsumerConfig as Parameters<typeof readConfig<typeof consumerKeys>>[1],
  )
  const hasGroup = values.groupId !== undefined
  const commitsWithoutGroup =
    given.has('enable.auto.commit') && values.enableAutoCommit && !hasGroup
  if (commitsWithoutGroup) {
    throw new ConfigError(
      'enable.auto.commit',
      'enable.auto.commit cannot be set to true when default group id (null) is used.',
    )
  }
  if (values.groupProtocol === 'consumer') {
    const misplaced = [
      'partition.assignment.strategy',
      'heartbeat.interval.ms',
      'session.timeout.ms',
    ].filter((key) => given.has(key))
    const [first] = misplaced
    if (first !== undefined)
      throw new ConfigError(
        first,
        `${misplaced.join(', ')} cannot be set when group.protocol=CONSUMER`,
      )
  } else if (given.has('group.remote.assignor')) {
    throw new ConfigError(
      'group.remote.assignor',
      'group.remote.assignor cannot be set when group.protocol=CLASSIC',
    )
  }
  const isHeartbeatTooRare =
    values.groupProtocol === 'classic' &&
    hasGroup &&
    values.heartbeatIntervalMs >= values.sessionTimeoutMs
  if (isHeartbeatTooRare) {
    throw new ConfigError(
      'heartbeat.interval.ms',
      'Heartbeat must be set lower than the session timeout',
    )
  }
  // The default must not undo a setting that asks for larger fetches. One gets a quarter of it.
  const prefetchMaxBytes = given.has('prefetch.max.bytes')
    ? values.prefetchMaxBytes
    : Math.max(
        values.prefetchMaxBytes,
        4 *
          Math.min(
            values.fetchMaxBytes,
            Math.max(values.maxPartitionFetchBytes, values.fetchMinBytes),
          ),
        given.has('fetch.max.bytes') ? values.fetchMaxBytes : 0,
      )
  const settings = { ...values, prefetchMaxBytes }
  return { settings, isAutoCommit: values.enableAutoCommit && hasGroup, warnings }
}
