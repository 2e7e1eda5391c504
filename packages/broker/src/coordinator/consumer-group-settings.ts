import type { DynamicBrokerConfig } from '@samsa/config'
import type { ConsumerGroupSettings, ConsumerGroupTimes, MigrationPolicy, ShareGroupSettings } from '@samsa/group'
import { configKey, ResourceType } from '@samsa/metadata'
import type { MetadataView } from '../metadata-view.ts'

const POLICIES: readonly MigrationPolicy[] = ['upgrade', 'downgrade', 'bidirectional']

/** The assignors by the names of their Java classes. */
const ASSIGNOR_CLASSES: ReadonlyMap<string, string> = new Map([
  ['org.apache.kafka.coordinator.group.assignor.UniformAssignor', 'uniform'],
  ['org.apache.kafka.coordinator.group.assignor.RangeAssignor', 'range'],
])

/** The settings of consumer groups. The timeouts of a group follow changes of its configuration. */
export function consumerGroupSettings(config: DynamicBrokerConfig, metadata: MetadataView): ConsumerGroupSettings {
  const { current } = config
  const policy = current.get('group.consumer.migration.policy').toLowerCase()
  return {
    assignors: current.get('group.consumer.assignors').map((name) => ASSIGNOR_CLASSES.get(name) ?? name),
    maxSize: current.get('group.consumer.max.size'),
    migrationPolicy: POLICIES.find((each) => each === policy) ?? 'disabled',
    regexRefreshIntervalMs: current.get('group.consumer.regex.refresh.interval.ms'),
    timesOf: (groupId) => groupTimes('consumer', groupId, config, metadata),
  }
}

export function shareGroupSettings(config: DynamicBrokerConfig, metadata: MetadataView): ShareGroupSettings {
  return {
    maxSize: config.current.get('group.share.max.size'),
    initializeRetryIntervalMs: config.current.get('group.share.initialize.retry.interval.ms'),
    timesOf: (groupId) => groupTimes('share', groupId, config, metadata),
  }
}

/** A group's own values override the broker's, within the broker's current limits. */
function groupTimes(
  type: 'consumer' | 'share',
  groupId: string,
  { current }: DynamicBrokerConfig,
  metadata: MetadataView,
): ConsumerGroupTimes {
  const own = metadata.image.configs.get(configKey({ type: ResourceType.GROUP, name: groupId }))?.values
  const read = (name: 'session.timeout.ms' | 'heartbeat.interval.ms' | 'assignment.interval.ms'): number => {
    const text = own?.get(`${type}.${name}`)
    if (text === undefined) return current.get(`group.${type}.${name}`)
    return Math.min(Math.max(Number(text), current.get(`group.${type}.min.${name}`)), current.get(`group.${type}.max.${name}`))
  }
  return {
    sessionTimeoutMs: read('session.timeout.ms'),
    heartbeatIntervalMs: read('heartbeat.interval.ms'),
    assignmentIntervalMs: read('assignment.interval.ms'),
  }
}
