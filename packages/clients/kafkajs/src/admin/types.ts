import type { ConsumerGroupState, GroupDescriptions, TopicPartitions } from '../consumer/types.ts'
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from '../enums.ts'
import type { KafkaJSProtocolError } from '../errors/errors.ts'
import type { AnyEvent, AdminEventTypes, NamedEvent } from '../event-types.ts'
import type { RemoveInstrumentationEventListener } from '../instrumentation.ts'
import type { Logger } from '../logger.ts'
import type { PartitionMetadata, PartitionOffset } from '../producer/types.ts'
import type { RetryOptions } from '../retry.ts'

export interface AdminConfig {
  retry?: RetryOptions
}

export interface IResourceConfigEntry {
  name: string
  value: string
}

export interface ReplicaAssignment {
  partition: number
  replicas: number[]
}

export interface ITopicConfig {
  topic: string
  numPartitions?: number
  replicationFactor?: number
  replicaAssignment?: ReplicaAssignment[]
  configEntries?: IResourceConfigEntry[]
}

export interface ITopicPartitionConfig {
  topic: string
  count: number
  assignments?: number[][]
}

export interface ITopicMetadata {
  name: string
  partitions: PartitionMetadata[]
}

export type SeekEntry = PartitionOffset
export type FetchOffsetsPartition = PartitionOffset & { metadata: string | null }

export interface ResourceConfigQuery {
  type: ConfigResourceTypes
  name: string
  configNames?: string[]
}

export interface IResourceConfig {
  type: ConfigResourceTypes
  name: string
  configEntries: IResourceConfigEntry[]
}

export interface ConfigSynonyms {
  configName: string
  /** Declared as in kafkajs. In both packages it is null if it is sensitive or not set. */
  configValue: string
  configSource: ConfigSource
}

export interface ConfigEntries {
  configName: string
  /** Declared as in kafkajs. In both packages it is null if it is sensitive or not set. */
  configValue: string
  isDefault: boolean
  configSource: ConfigSource
  isSensitive: boolean
  readOnly: boolean
  configSynonyms: ConfigSynonyms[]
}

export interface DescribeConfigResponse {
  throttleTime: number
  resources: {
    configEntries: ConfigEntries[]
    errorCode: number
    errorMessage: string
    resourceName: string
    resourceType: ConfigResourceTypes
  }[]
}

export interface AlterConfigsResponse {
  throttleTime: number
  resources: {
    errorCode: number
    errorMessage: string | null
    resourceName: string
    resourceType: ConfigResourceTypes
  }[]
}

export interface Acl {
  principal: string
  host: string
  operation: AclOperationTypes
  permissionType: AclPermissionTypes
}

export interface AclResource {
  resourceType: AclResourceTypes
  resourceName: string
  resourcePatternType: ResourcePatternTypes
}

export type AclEntry = Acl & AclResource

export interface AclFilter {
  resourceType: AclResourceTypes
  resourceName?: string
  resourcePatternType: ResourcePatternTypes
  principal?: string
  host?: string
  operation: AclOperationTypes
  permissionType: AclPermissionTypes
}

export type DescribeAclResource = AclResource & { acls: Acl[] }

export interface DescribeAclResponse {
  throttleTime: number
  errorCode: number
  errorMessage?: string
  resources: DescribeAclResource[]
}

export type MatchingAcl = AclEntry & { errorCode: number; errorMessage?: string }

export interface DeleteAclFilterResponses {
  errorCode: number
  errorMessage?: string
  matchingAcls: MatchingAcl[]
}

export interface DeleteAclResponse {
  throttleTime: number
  filterResponses: DeleteAclFilterResponses[]
}

export interface GroupOverview {
  groupId: string
  protocolType: string
  state?: ConsumerGroupState
}

export interface DeleteGroupsResult {
  groupId: string
  errorCode?: number
  error?: KafkaJSProtocolError
}

export interface PartitionReassignment {
  topic: string
  partitionAssignment: ReplicaAssignment[]
}

export interface OngoingPartitionReassignment {
  partition?: number
  partitionIndex: number
  replicas: number[]
  addingReplicas?: number[]
  removingReplicas?: number[]
}

export interface OngoingTopicReassignment {
  topic: string
  partitions: OngoingPartitionReassignment[]
}

export interface ListPartitionReassignmentsResponse {
  topics: OngoingTopicReassignment[]
}

/** The names of the events for {@link Admin.on}. */
export const adminEvents = {
  CONNECT: 'admin.connect',
  DISCONNECT: 'admin.disconnect',
  REQUEST: 'admin.network.request',
  REQUEST_TIMEOUT: 'admin.network.request_timeout',
  REQUEST_QUEUE_SIZE: 'admin.network.request_queue_size',
} as const
export type AdminEvents = typeof adminEvents

export interface Admin {
  /** Checks that a broker can be reached and accepts the credentials, and emits CONNECT. */
  connect(): Promise<void>
  /** Closes the connections and emits DISCONNECT. A later call opens new ones. */
  disconnect(): Promise<void>
  /** The sorted names of all topics, including internal ones. */
  listTopics(): Promise<string[]>
  /**
   * Creates topics and waits for their leaders, unless `waitForLeaders` is false. `timeout` is in
   * milliseconds. Resolves to false if the only failures are topics that exist; other failures
   * reject with a {@link KafkaJSAggregateError}.
   */
  createTopics(options: {
    validateOnly?: boolean
    waitForLeaders?: boolean
    timeout?: number
    topics: ITopicConfig[]
  }): Promise<boolean>
  /**
   * Deletes topics with their records. Rejects with the first error. `timeout` is in milliseconds.
   */
  deleteTopics(options: { topics: string[]; timeout?: number }): Promise<void>
  /** Raises the number of partitions of each topic to `count`. Rejects with the first error. */
  createPartitions(options: {
    validateOnly?: boolean
    timeout?: number
    topicPartitions: ITopicPartitionConfig[]
  }): Promise<boolean>
  /**
   * The leader, replicas and ISR of each partition of these topics, by default of all. Rejects if a
   * topic does not exist.
   */
  fetchTopicMetadata(options?: { topics?: string[] }): Promise<{ topics: ITopicMetadata[] }>
  /**
   * The committed offsets of a group, as strings; `'-1'` if a partition has none. `resolveOffsets`
   * turns the -1 and -2 of {@link resetOffsets} into real offsets and commits them, which needs a
   * group without members.
   */
  fetchOffsets(options: {
    groupId: string
    topics?: string[]
    resolveOffsets?: boolean
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>
  /** The log start offset (`low`) and the high watermark (`high`, `offset`) of each partition. */
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { high: string; low: string })[]>
  /**
   * The offset of the first message at or after `timestamp` (milliseconds since 1970) in each
   * partition, or the end offset if there is none.
   */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number | string): Promise<SeekEntry[]>
  /** The cluster id, the brokers, and the id that they report as the controller's. */
  describeCluster(): Promise<{
    brokers: { nodeId: number; host: string; port: number }[]
    controller: number | null
    clusterId: string
  }>
  /** Commits offsets for a group. Rejects while the group has members. */
  setOffsets(options: { groupId: string; topic: string; partitions: SeekEntry[] }): Promise<void>
  /**
   * Commits -2 (`earliest`) or -1 (the end) for all partitions of a topic. Rejects while the group
   * has members. Other clients treat these as missing offsets.
   */
  resetOffsets(options: { groupId: string; topic: string; earliest?: boolean }): Promise<void>
  /** The settings of topics or brokers: all, or those in `configNames`. */
  describeConfigs(configs: {
    resources: ResourceConfigQuery[]
    includeSynonyms?: boolean
  }): Promise<DescribeConfigResponse>
  /**
   * Replaces all dynamic settings of each resource: those that are not listed return to their
   * defaults.
   */
  alterConfigs(configs: {
    validateOnly?: boolean
    resources: IResourceConfig[]
  }): Promise<AlterConfigsResponse>
  /** The groups of all brokers. Rejects if a broker fails, rather than return a partial list. */
  listGroups(): Promise<{ groups: GroupOverview[] }>
  /**
   * Deletes groups without members. Rejects with a {@link KafkaJSDeleteGroupsError} if any fails.
   */
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>
  /** The state and members of each group. {@link AssignerProtocol} decodes their assignments. */
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>
  /** The ACLs that match the filter, grouped by resource. */
  describeAcls(options: AclFilter): Promise<DescribeAclResponse>
  /** Deletes the ACLs that match any filter, and returns them for each filter. */
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>
  /**
   * Adds ACLs and resolves to true. Rejects with the first error; the others may have been added.
   */
  createAcls(options: { acl: AclEntry[] }): Promise<boolean>
  /**
   * Deletes the messages before each offset; `'-1'` stands for the end of the partition. Rejects
   * with a {@link KafkaJSDeleteTopicRecordsError} if a partition fails.
   */
  deleteTopicRecords(options: { topic: string; partitions: SeekEntry[] }): Promise<void>
  /** Starts moving partitions to these replicas, without waiting for the move (KIP-455). */
  alterPartitionReassignments(request: {
    topics: PartitionReassignment[]
    timeout?: number
  }): Promise<void>
  /** The unfinished reassignments of these partitions, by default of all. */
  listPartitionReassignments(request?: {
    topics?: TopicPartitions[]
    timeout?: number
  }): Promise<ListPartitionReassignmentsResponse>
  /** The logger of this client, with the namespace `Admin`. */
  logger(): Logger
  /** Calls `listener` for one of {@link events}. Returns a function that removes it. */
  on<Name extends keyof AdminEventTypes>(
    eventName: Name,
    listener: (event: NamedEvent<AdminEventTypes, Name>) => void,
  ): RemoveInstrumentationEventListener<Name>
  /** The same, for a listener that declares its own type of event. */
  on(
    eventName: keyof AdminEventTypes,
    listener: (event: AnyEvent) => void,
  ): RemoveInstrumentationEventListener
  readonly events: AdminEvents
}
