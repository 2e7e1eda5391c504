export type { ClassicGroupState } from './classic/classic-group.ts'
export type { DescribedConsumerGroup } from './consumer/describe.ts'
export { requestProblem as consumerHeartbeatProblem } from './consumer/heartbeat-checks.ts'
export type { DescribedGroup, ListedGroup } from './describe.ts'
export type { Effect, ShareStateFailure, ShareStateRequest } from './effect.ts'
export { newGroupCounters } from './group-counters.ts'
export { defaultGroupSettings } from './group-settings.ts'
export type {
  ConsumerGroupSettings,
  ConsumerGroupTimes,
  GroupSettings,
  MigrationPolicy,
  ShareGroupSettings,
} from './group-settings.ts'
export type { Group } from './group.ts'
export type { GroupTopic, GroupTopics } from './metadata/group-topics.ts'
export { ConsumerGroup } from './consumer/consumer-group.ts'
export type { ConsumerGroupState } from './consumer/consumer-group.ts'
export type { FetchedGroup } from './offsets/offset-fetch.ts'
export { decodeGroupRecord, encodeGroupRecord } from './record.ts'
export type { GroupRecord } from './record.ts'
export { GroupShard } from './shard.ts'
export type { DescribedShareGroup } from './share/describe.ts'
export { shareHeartbeatProblem } from './share/heartbeat.ts'
export type { StreamsGroupSettings } from './group-settings.ts'
export type { DescribedStreamsGroup } from './streams/describe.ts'
export { streamsHeartbeatProblem } from './streams/heartbeat-checks.ts'
export type { StreamsHeartbeatResult } from './streams/heartbeat-result.ts'
export { withCreationFailure } from './streams/status.ts'
export type { TaskAssignor } from './streams/task-assignor.ts'
export type { Rebalance } from './rebalance-reports.ts'
export type { GroupCounters } from './group-counters.ts'
