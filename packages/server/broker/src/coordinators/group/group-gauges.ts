import type { ClassicGroupState, ConsumerGroupState, Group } from '@samsa/group'
import type { MetricRegistry } from '@samsa/metrics'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { ShardState } from '../shards/hosted-shard.ts'

const STATES: readonly ClassicGroupState[] = [
  'Empty',
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
]
const CONSUMER_STATES: readonly ConsumerGroupState[] = [
  'Empty',
  'Assigning',
  'Reconciling',
  'Stable',
  'Dead',
]
const BEAN = 'kafka.server:type=group-coordinator-metrics'

/**
 * Adds the metrics of groups and offsets, with Kafka's names. They are computed when the metrics
 * are scraped.
 */
export function addGroupGauges(registry: MetricRegistry, coordinator: GroupCoordinator): void {
  const manager = (name: string, read: () => number): void =>
    registry.gauge(`kafka.coordinator.group:type=GroupMetadataManager,name=${name}`, read)
  manager('NumGroups', () => countGroups(coordinator, 'classic'))
  for (const state of STATES)
    manager(`NumGroups${state}`, () => countGroups(coordinator, 'classic', state))
  // Kafka 4.4 deprecates the metrics above and this one in favour of new names, but still has them
  // (KIP-1301).
  manager('NumOffsets', () => countOffsets(coordinator))
  registry.attribute(BEAN, 'offset-count', () => countOffsets(coordinator))
  for (const state of STATES) {
    registry.attribute(
      BEAN,
      'classic-group-count',
      () => countGroups(coordinator, 'classic', state),
      { state },
    )
  }
  for (const type of ['classic', 'consumer', 'share', 'streams'] as const) {
    registry.attribute(BEAN, 'group-count', () => countGroups(coordinator, type), {
      protocol: type,
    })
  }
  for (const state of CONSUMER_STATES) {
    registry.attribute(
      BEAN,
      'consumer-group-count',
      () => countGroups(coordinator, 'consumer', state),
      { state },
    )
  }
  for (const state of ['Empty', 'Stable', 'Dead'] as const) {
    registry.attribute(BEAN, 'share-group-count', () => countGroups(coordinator, 'share', state), {
      state,
    })
  }
  for (const state of [...CONSUMER_STATES, 'NotReady'] as const) {
    registry.attribute(
      BEAN,
      'streams-group-count',
      () => countGroups(coordinator, 'streams', state),
      { state },
    )
  }
  for (const state of ['loading', 'active', 'failed'] as const) {
    registry.attribute(BEAN, 'num-partitions', () => countShards(coordinator, state), { state })
  }
  const { counters } = coordinator
  const counted = (name: string, read: () => number): void => {
    registry.attribute(BEAN, `${name}-count`, read)
    registry.rate(BEAN, `${name}-rate`, read)
  }
  counted('offset-commit', () => counters.offsetCommits)
  counted('offset-expiration', () => counters.offsetExpirations)
  counted('offset-deletion', () => counters.offsetDeletions)
  counted('group-completed-rebalance', () => counters.completedRebalances)
  counted('consumer-group-rebalance', () => counters.consumerRebalances)
  counted('share-group-rebalance', () => counters.shareRebalances)
  counted('streams-group-rebalance', () => counters.streamsRebalances)
  registry.attribute(BEAN, 'partition-load-time-max', () => coordinator.loadTimes.maxMs)
  registry.attribute(BEAN, 'partition-load-time-avg', () => coordinator.loadTimes.averageMs)
}

function countOffsets(coordinator: GroupCoordinator): number {
  let sum = 0
  for (const { shard } of coordinator.shards()) sum += shard.offsets.committed.size
  return sum
}

function countShards(coordinator: GroupCoordinator, state: ShardState): number {
  let count = 0
  for (const shard of coordinator.shards()) if (shard.state === state) count++
  return count
}

function countGroups(
  coordinator: GroupCoordinator,
  type: Group['type'],
  state?: Group['state'],
): number {
  let count = 0
  for (const { shard } of coordinator.shards()) {
    for (const group of shard.groups.values()) {
      const isInState = state === undefined || group.state === state
      if (group.type === type && isInState) count++
    }
  }
  return count
}
