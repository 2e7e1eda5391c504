import type { Cluster } from '../cluster.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { requireList, requireSelection } from './require-list.ts'
import * as acls from './acls.ts'
import { AdminContext } from './admin-context.ts'
import type { AdminOptions } from './admin-context.ts'
import * as clusterDescription from './cluster-description.ts'
import * as configs from './configs.ts'
import * as tokens from './delegation-tokens.ts'
import * as topicDescription from './describe-topics.ts'
import * as features from './features.ts'
import * as groupMembers from './group-members.ts'
import * as groupOffsets from './group-offsets.ts'
import * as groups from './groups.ts'
import * as logDirs from './log-dirs.ts'
import * as quorum from './metadata-quorum.ts'
import type { ConfigResourceType } from './names.ts'
import * as offsets from './offsets.ts'
import type { Outcomes } from './outcomes.ts'
import * as quotas from './quotas.ts'
import * as reassignments from './reassignments.ts'
import * as scram from './scram-credentials.ts'
import * as shareGroups from './share-groups.ts'
import * as streamsGroups from './streams-groups.ts'
import * as topics from './topics.ts'
import * as transactions from './transactions.ts'

/**
 * Kafka's Admin. Operations on several keys resolve to `Outcomes`, which contain the result or the
 * error of each key (the key of a partition is `topic-0`). An error of the whole request rejects:
 * with a KafkaClientError that has the code and message of the broker, or with a KafkaTimeoutError.
 * Each request goes to the leader, coordinator, controller or broker that is responsible. If that
 * has changed, the request is retried at the new one until `default.api.timeout.ms` (or `timeoutMs`
 * of the operation) has passed.
 */
export class Admin {
  /** @internal In the declarations, it would make two installed copies of Admin incompatible. */
  readonly cluster: Cluster
  readonly #context: AdminContext
  readonly #closed: (() => Promise<void>) | undefined

  /** `close()` calls `closed`. Without it the caller closes the cluster. */
  constructor(cluster: Cluster, closed?: () => Promise<void>) {
    this.cluster = cluster
    this.#context = new AdminContext(cluster)
    this.#closed = closed
  }

  // Topics

  /**
   * Creates topics. Outcomes are by name, and each topic succeeds or fails alone: an error such as
   * TOPIC_ALREADY_EXISTS does not reject the call. Use `all()` to throw it.
   *
   * Resolves when the controller has created the topics; brokers may learn of them slightly later.
   * Topics over the controller mutation quota (KIP-599) are retried until the timeout.
   * `options.signal` ends the wait, but does not undo a request that was sent.
   *
   * @throws TypeError for an unknown option, or if `newTopics` is not an array.
   * @example
   * ```ts
   * const outcomes = await admin.createTopics([
   *   { name: 'orders', partitions: 6, configs: { 'retention.ms': '86400000' } },
   * ])
   * for (const error of outcomes.errors().values())
   *   if (!KafkaClientError.is(error, 'TOPIC_ALREADY_EXISTS')) throw error
   * ```
   */
  async createTopics(
    newTopics: readonly topics.NewTopic[],
    options: topics.CreateTopicsOptions = {},
  ): Promise<Outcomes<topics.CreatedTopic>> {
    requireList('createTopics', 'newTopics', newTopics)
    return await topics.createTopics(this.#context, newTopics, options)
  }
  /** Deletes topics with their records. Outcomes are by name, or by id with `{ topicIds }`. */
  async deleteTopics(
    selection: topics.TopicSelection,
    options: topics.DeleteTopicsOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireSelection('deleteTopics', selection)
    return await topics.deleteTopics(this.#context, selection, options)
  }
  /**
   * Lists the topics that the client may describe, sorted by name. Internal topics are left out
   * unless `includeInternal` is true.
   */
  async listTopics(
    options: AdminOptions & { readonly includeInternal?: boolean } = {},
  ): Promise<topics.TopicListing[]> {
    return await topics.listTopics(this.#context, options)
  }
  /**
   * Returns the leader, replicas and ISR of each partition. Select topics by name, or by id with
   * `{ topicIds }`; outcomes have the same keys.
   */
  async describeTopics(
    selection: topics.TopicSelection,
    options: topicDescription.DescribeTopicsOptions = {},
  ): Promise<Outcomes<topicDescription.TopicDescription>> {
    requireSelection('describeTopics', selection)
    return await topicDescription.describeTopics(this.#context, selection, options)
  }
  /** Increases the number of partitions. Results are by topic name. */
  async createPartitions(
    partitions: Readonly<Record<string, topics.NewPartitions>>,
    options: topics.CreateTopicsOptions = {},
  ): Promise<Outcomes<undefined>> {
    return await topics.createPartitions(this.#context, partitions, options)
  }
  /**
   * Deletes the records before an offset (KIP-107). Outcomes are by partition, with the new log
   * start offset as `lowWatermark`.
   */
  async deleteRecords(
    records: readonly offsets.RecordsToDelete[],
    options: AdminOptions = {},
  ): Promise<Outcomes<{ readonly lowWatermark: number }>> {
    requireList('deleteRecords', 'records', records)
    return await offsets.deleteRecords(this.#context, records, options)
  }
  /**
   * Asks the leaders for offsets: the earliest, the latest, or the first at a time (KIP-396).
   * Outcomes are by partition. With `read_committed`, the latest is the last stable offset.
   *
   * @example
   * ```ts
   * const ends = await admin.listOffsets([{ topic: 'orders', partition: 0, offset: 'latest' }])
   * console.log(ends.one('orders-0').offset)
   * ```
   */
  async listOffsets(
    queries: readonly offsets.OffsetQuery[],
    options: AdminOptions & {
      readonly isolationLevel?: 'read_uncommitted' | 'read_committed'
    } = {},
  ): Promise<Outcomes<offsets.OffsetInfo>> {
    requireList('listOffsets', 'queries', queries)
    return await offsets.listOffsets(this.#context, queries, options)
  }

  // The cluster

  /**
   * Returns the cluster id and the brokers, sorted by id. With `bootstrap.controllers` the nodes
   * are the controllers (KIP-919).
   */
  async describeCluster(
    options: clusterDescription.DescribeClusterOptions = {},
  ): Promise<clusterDescription.ClusterDescription> {
    return await clusterDescription.describeCluster(this.#context, options)
  }
  /** The id that the broker has assigned to this client for metrics (KIP-714). */
  async clientInstanceId(options: AdminOptions = {}): Promise<string> {
    return await this.#context.cluster.metricsPusher.instanceId(options)
  }
  /** Removes a broker that will not return from the metadata. It does not move its replicas. */
  async unregisterBroker(brokerId: number, options: AdminOptions = {}): Promise<void> {
    await clusterDescription.unregisterBroker(this.#context, brokerId, options)
  }
  /**
   * Removes a controller that will not return from the metadata of the cluster (KIP-1312). The
   * active controller cannot be removed.
   */
  async unregisterController(controllerId: number, options: AdminOptions = {}): Promise<void> {
    await clusterDescription.unregisterController(this.#context, controllerId, options)
  }
  /**
   * Returns the finalized feature levels, such as `metadata.version`, and the ranges that one node
   * supports: that of `nodeId`, or any (KIP-584).
   */
  async describeFeatures(
    options: AdminOptions & { readonly nodeId?: number } = {},
  ): Promise<features.FeatureMetadata> {
    return await features.describeFeatures(this.#context, options)
  }
  /** Upgrades or downgrades finalized feature levels (KIP-584). Outcomes are by feature. */
  async updateFeatures(
    updates: Readonly<Record<string, features.FeatureUpdate>>,
    options: AdminOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<Outcomes<undefined>> {
    return await features.updateFeatures(this.#context, updates, options)
  }
  /** Returns the leader of the KRaft quorum and the progress of voters and observers (KIP-595). */
  async describeMetadataQuorum(options: AdminOptions = {}): Promise<quorum.QuorumInfo> {
    return await quorum.describeMetadataQuorum(this.#context, options)
  }
  /** Makes a running controller a voter of a dynamic KRaft quorum (KIP-853). */
  async addRaftVoter(
    voter: quorum.NewRaftVoter,
    options: quorum.RaftVoterOptions = {},
  ): Promise<void> {
    await quorum.addRaftVoter(this.#context, voter, options)
  }
  /**
   * Removes a voter from a dynamic KRaft quorum (KIP-853). {@link describeMetadataQuorum} returns
   * its directory id.
   */
  async removeRaftVoter(
    voterId: number,
    voterDirectoryId: string,
    options: quorum.RaftVoterOptions = {},
  ): Promise<void> {
    await quorum.removeRaftVoter(this.#context, voterId, voterDirectoryId, options)
  }

  // Configurations and quotas. Keys: `configResourceKey`, `quotaEntityKey`.

  /**
   * Returns the settings of topics, brokers and other resources, including defaults. Outcomes are
   * by {@link configResourceKey}. Sensitive values are null.
   */
  async describeConfigs(
    resources: readonly configs.ConfigResource[],
    options: configs.DescribeConfigsOptions = {},
  ): Promise<Outcomes<configs.ConfigEntry[]>> {
    requireList('describeConfigs', 'resources', resources)
    return await configs.describeConfigs(this.#context, resources, options)
  }
  /**
   * Changes single settings and keeps all others (KIP-339). The changes of one resource apply
   * together or not at all. Outcomes are by {@link configResourceKey}.
   *
   * @example
   * ```ts
   * const configs = [{ name: 'retention.ms', operation: 'SET', value: '3600000' }] as const
   * const outcomes = await admin.incrementalAlterConfigs([{ type: 'TOPIC', name: 'a', configs }])
   * outcomes.all()
   * ```
   */
  async incrementalAlterConfigs(
    alterations: readonly configs.ConfigAlteration[],
    options: AdminOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<Outcomes<undefined>> {
    requireList('incrementalAlterConfigs', 'alterations', alterations)
    return await configs.incrementalAlterConfigs(this.#context, alterations, options)
  }
  /** Lists resources of these types, or of all types. */
  async listConfigResources(
    types: readonly ConfigResourceType[] = [],
    options: AdminOptions = {},
  ): Promise<{ readonly type: ConfigResourceType | 'UNKNOWN'; readonly name: string }[]> {
    return await configs.listConfigResources(this.#context, types, options)
  }
  /**
   * Returns the quotas of the users, client ids and IP addresses that match the filter, by default
   * of all (KIP-546).
   */
  async describeClientQuotas(
    filter: quotas.QuotaFilter = { components: [] },
    options: AdminOptions = {},
  ): Promise<quotas.EntityQuotas[]> {
    return await quotas.describeClientQuotas(this.#context, filter, options)
  }
  /**
   * Sets quotas, or removes those whose value is null (KIP-546). Outcomes are by
   * {@link quotaEntityKey}.
   */
  async alterClientQuotas(
    alterations: readonly quotas.QuotaAlteration[],
    options: AdminOptions & { readonly validateOnly?: boolean } = {},
  ): Promise<Outcomes<undefined>> {
    requireList('alterClientQuotas', 'alterations', alterations)
    return await quotas.alterClientQuotas(this.#context, alterations, options)
  }

  // Replicas

  /**
   * Returns the log directories of brokers with the size of each replica in bytes (KIP-113).
   * Outcomes are by broker id. `partitions` limits the replicas that are listed.
   */
  async describeLogDirs(
    brokers: readonly number[],
    options: AdminOptions = {},
    partitions?: readonly TopicPartition[],
  ): Promise<Outcomes<logDirs.LogDirDescription[], number>> {
    requireList('describeLogDirs', 'brokers', brokers)
    return await logDirs.describeLogDirs(this.#context, brokers, options, partitions)
  }
  /**
   * Returns the directory of each replica, and the one to which it is being moved (KIP-113).
   * Outcomes are by {@link replicaKey}.
   */
  async describeReplicaLogDirs(
    replicas: readonly logDirs.PartitionReplica[],
    options: AdminOptions = {},
  ): Promise<Outcomes<logDirs.ReplicaLogDirInfo>> {
    requireList('describeReplicaLogDirs', 'replicas', replicas)
    return await logDirs.describeReplicaLogDirs(this.#context, replicas, options)
  }
  /**
   * Starts moving replicas to another log directory of the same broker (KIP-113), without waiting
   * for the move. Outcomes are by {@link replicaKey}.
   */
  async alterReplicaLogDirs(
    moves: readonly (logDirs.PartitionReplica & { readonly path: string })[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    return await logDirs.alterReplicaLogDirs(this.#context, moves, options)
  }
  /** Elects the leaders of these partitions, or (`null`) of all that need an election. */
  async electLeaders(
    type: 'PREFERRED' | 'UNCLEAN',
    partitions: readonly TopicPartition[] | null,
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    return await reassignments.electLeaders(this.#context, type, partitions, options)
  }
  /**
   * Starts moving partitions to other brokers, or cancels a move with `replicas: null` (KIP-455).
   * Outcomes are by partition. {@link listPartitionReassignments} shows the progress.
   */
  async alterPartitionReassignments(
    changes: readonly reassignments.NewReassignment[],
    options: AdminOptions & { readonly allowReplicationFactorChange?: boolean } = {},
  ): Promise<Outcomes<undefined>> {
    requireList('alterPartitionReassignments', 'changes', changes)
    return await reassignments.alterPartitionReassignments(this.#context, changes, options)
  }
  /** Lists the unfinished reassignments of these partitions, or with null of all (KIP-455). */
  async listPartitionReassignments(
    partitions: readonly TopicPartition[] | null = null,
    options: AdminOptions = {},
  ): Promise<reassignments.PartitionReassignment[]> {
    return await reassignments.listPartitionReassignments(this.#context, partitions, options)
  }

  // Groups

  /**
   * Lists the groups of all types from all brokers (KIP-1043). A broker that fails does not reject
   * the call: the list is incomplete if `errors` of the result is not empty.
   */
  async listGroups(options: groups.ListGroupsOptions = {}): Promise<groups.GroupListings> {
    return await groups.listGroups(this.#context, options)
  }
  /**
   * Like {@link listGroups}, for consumer groups of both protocols and groups that only commit
   * offsets.
   */
  async listConsumerGroups(options: groups.ListGroupsOptions = {}): Promise<groups.GroupListings> {
    return await groups.listConsumerGroups(this.#context, options)
  }
  /**
   * Returns the state, members and assignments of consumer groups of either protocol. Outcomes are
   * by group id.
   */
  async describeConsumerGroups(
    groupIds: readonly string[],
    options: groups.DescribeGroupsOptions = {},
  ): Promise<Outcomes<groups.ConsumerGroupDescription>> {
    requireList('describeConsumerGroups', 'groupIds', groupIds)
    return await groups.describeConsumerGroups(this.#context, groupIds, options)
  }
  /**
   * Describes groups of the classic protocol with any protocol type, such as `connect`. Outcomes
   * are by group id.
   */
  async describeClassicGroups(
    groupIds: readonly string[],
    options: groups.DescribeGroupsOptions = {},
  ): Promise<Outcomes<groups.ClassicGroupDescription>> {
    requireList('describeClassicGroups', 'groupIds', groupIds)
    return await groups.describeClassicGroups(this.#context, groupIds, options)
  }
  /** Returns the state, members and assignments of share groups (KIP-932), by group id. */
  async describeShareGroups(
    groupIds: readonly string[],
    options: groups.DescribeGroupsOptions = {},
  ): Promise<Outcomes<shareGroups.ShareGroupDescription>> {
    requireList('describeShareGroups', 'groupIds', groupIds)
    return await shareGroups.describeShareGroups(this.#context, groupIds, options)
  }
  /** Returns the state, topology, members and tasks of streams groups (KIP-1071), by group id. */
  async describeStreamsGroups(
    groupIds: readonly string[],
    options: streamsGroups.DescribeStreamsGroupsOptions = {},
  ): Promise<Outcomes<streamsGroups.StreamsGroupDescription>> {
    requireList('describeStreamsGroups', 'groupIds', groupIds)
    return await streamsGroups.describeStreamsGroups(this.#context, groupIds, options)
  }
  /** Deletes groups of any type. They must not have members. */
  async deleteGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteGroups', 'groupIds', groupIds)
    return await groupMembers.deleteGroups(this.#context, groupIds, options)
  }
  /** Java's name for {@link deleteGroups}. The type of the groups is not checked. */
  async deleteConsumerGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteConsumerGroups', 'groupIds', groupIds)
    return await groupMembers.deleteGroups(this.#context, groupIds, options)
  }
  /** Java's name for {@link deleteGroups}. The type of the groups is not checked. */
  async deleteShareGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteShareGroups', 'groupIds', groupIds)
    return await groupMembers.deleteGroups(this.#context, groupIds, options)
  }
  /** Java's name for {@link deleteGroups}. The type of the groups is not checked. */
  async deleteStreamsGroups(
    groupIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteStreamsGroups', 'groupIds', groupIds)
    return await groupMembers.deleteGroups(this.#context, groupIds, options)
  }
  /**
   * Removes members without waiting for their sessions to expire (KIP-345). Outcomes are by group
   * instance id, or by member id for a dynamic member.
   */
  async removeMembersFromConsumerGroup(
    groupId: string,
    members: readonly groupMembers.MemberToRemove[] | 'all',
    options: groupMembers.RemoveMembersOptions = {},
  ): Promise<Outcomes<undefined>> {
    return await groupMembers.removeMembersFromConsumerGroup(
      this.#context,
      groupId,
      members,
      options,
    )
  }
  /**
   * Committed offsets by group and partition: of these partitions, or (`null`) of all that have
   * one. Works for streams groups too.
   */
  async listConsumerGroupOffsets(
    query: groupOffsets.GroupOffsetsQuery,
    options: groupOffsets.ListGroupOffsetsOptions = {},
  ): Promise<Outcomes<groupOffsets.GroupOffsets>> {
    return await groupOffsets.listConsumerGroupOffsets(this.#context, query, options)
  }
  /** Commits offsets for a group that has no active members. Outcomes are by partition. */
  async alterConsumerGroupOffsets(
    groupId: string,
    newOffsets: readonly groupOffsets.NewOffset[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('alterConsumerGroupOffsets', 'newOffsets', newOffsets)
    return await groupOffsets.alterConsumerGroupOffsets(this.#context, groupId, newOffsets, options)
  }
  /**
   * Deletes committed offsets of topics to which the group does not subscribe (KIP-496). Outcomes
   * are by partition.
   */
  async deleteConsumerGroupOffsets(
    groupId: string,
    partitions: readonly TopicPartition[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteConsumerGroupOffsets', 'partitions', partitions)
    return await groupOffsets.deleteConsumerGroupOffsets(
      this.#context,
      groupId,
      partitions,
      options,
    )
  }
  /**
   * Returns start offsets and lags by share group and partition (KIP-932); null if a partition has
   * none. `query` has the partitions of each group, or null for all.
   */
  async listShareGroupOffsets(
    query: Readonly<Record<string, readonly TopicPartition[] | null>>,
    options: AdminOptions = {},
  ): Promise<Outcomes<Outcomes<shareGroups.SharePartitionOffset | null>>> {
    return await shareGroups.listShareGroupOffsets(this.#context, query, options)
  }
  /** Sets the start offsets of a share group that has no members. Outcomes are by partition. */
  async alterShareGroupOffsets(
    groupId: string,
    newOffsets: readonly (TopicPartition & { readonly offset: number })[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    return await shareGroups.alterShareGroupOffsets(this.#context, groupId, newOffsets, options)
  }
  /** Deletes what a share group without members knows about these topics. Outcomes are by topic. */
  async deleteShareGroupOffsets(
    groupId: string,
    topicNames: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('deleteShareGroupOffsets', 'topicNames', topicNames)
    return await shareGroups.deleteShareGroupOffsets(this.#context, groupId, topicNames, options)
  }

  // Producers and transactions

  /**
   * Returns the idempotent and transactional producers of each partition (KIP-664), as its leader
   * knows them, or the replica on `brokerId`.
   */
  async describeProducers(
    partitions: readonly TopicPartition[],
    options: AdminOptions & { readonly brokerId?: number } = {},
  ): Promise<Outcomes<transactions.ProducerState[]>> {
    requireList('describeProducers', 'partitions', partitions)
    return await transactions.describeProducers(this.#context, partitions, options)
  }
  /** Returns the state, producer and partitions of each transactional id (KIP-664). */
  async describeTransactions(
    transactionalIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<transactions.TransactionDescription>> {
    requireList('describeTransactions', 'transactionalIds', transactionalIds)
    return await transactions.describeTransactions(this.#context, transactionalIds, options)
  }
  /** Lists the transactional ids of all coordinators (KIP-664). Rejects if one of them fails. */
  async listTransactions(
    options: transactions.ListTransactionsOptions = {},
  ): Promise<transactions.TransactionListing[]> {
    return await transactions.listTransactions(this.#context, options)
  }
  /**
   * Writes an abort marker to one partition, to end a hanging transaction that its coordinator does
   * not know (KIP-664). {@link describeProducers} returns the values for `spec`.
   */
  async abortTransaction(
    spec: transactions.AbortTransactionSpec,
    options: AdminOptions = {},
  ): Promise<void> {
    await transactions.abortTransaction(this.#context, spec, options)
  }
  /**
   * Raises the epoch of each transactional id, which aborts its open transaction and makes its
   * producer fail. Outcomes are by transactional id.
   */
  async fenceProducers(
    transactionalIds: readonly string[],
    options: AdminOptions = {},
  ): Promise<Outcomes<transactions.FencedProducer>> {
    requireList('fenceProducers', 'transactionalIds', transactionalIds)
    return await transactions.fenceProducers(this.#context, transactionalIds, options)
  }
  /** Aborts a transaction by fencing its producer. */
  async forceTerminateTransaction(
    transactionalId: string,
    options: AdminOptions = {},
  ): Promise<void> {
    ;(await transactions.fenceProducers(this.#context, [transactionalId], options)).all()
  }

  // Security

  /** Returns the ACL bindings that match the filter, by default all (KIP-140). */
  async describeAcls(
    filter: acls.AclBindingFilter = {},
    options: AdminOptions = {},
  ): Promise<acls.AclBinding[]> {
    return await acls.describeAcls(this.#context, filter, options)
  }
  /**
   * Adds ACL bindings (KIP-140). Returns one element for each, in order: undefined if it now
   * exists, otherwise its error.
   */
  async createAcls(
    bindings: readonly acls.AclBinding[],
    options: AdminOptions = {},
  ): Promise<(Error | undefined)[]> {
    requireList('createAcls', 'bindings', bindings)
    return await acls.createAcls(this.#context, bindings, options)
  }
  /**
   * Deletes the ACL bindings that match (KIP-140); an empty filter matches all. Returns the
   * bindings or the error of each filter, in order.
   */
  async deleteAcls(
    filters: readonly acls.AclBindingFilter[],
    options: AdminOptions = {},
  ): Promise<(acls.DeletedAcls | Error)[]> {
    requireList('deleteAcls', 'filters', filters)
    return await acls.deleteAcls(this.#context, filters, options)
  }
  /**
   * Returns the SCRAM mechanisms and iterations of these users, or with null of all (KIP-554). A
   * user without credentials has the error RESOURCE_NOT_FOUND.
   */
  async describeUserScramCredentials(
    users: readonly string[] | null = null,
    options: AdminOptions = {},
  ): Promise<Outcomes<scram.ScramCredential[]>> {
    return await scram.describeUserScramCredentials(this.#context, users, options)
  }
  /**
   * Sets or deletes SCRAM credentials (KIP-554). Passwords are salted and hashed here (RFC 5802)
   * and never sent. Outcomes are by user.
   */
  async alterUserScramCredentials(
    alterations: readonly scram.ScramAlteration[],
    options: AdminOptions = {},
  ): Promise<Outcomes<undefined>> {
    requireList('alterUserScramCredentials', 'alterations', alterations)
    return await scram.alterUserScramCredentials(this.#context, alterations, options)
  }
  /**
   * Creates a token (KIP-48) for the authenticated principal or for `owner`. Its `tokenId` and
   * base64 `hmac` are the user name and password for SCRAM.
   */
  async createDelegationToken(
    options: tokens.CreateDelegationTokenOptions = {},
  ): Promise<tokens.DelegationToken> {
    return await tokens.createDelegationToken(this.#context, options)
  }
  /**
   * Extends a token by `renewPeriodMs`, at most to its maximum lifetime (KIP-48). Returns its new
   * expiry time in milliseconds since 1970.
   */
  async renewDelegationToken(
    hmac: Uint8Array,
    options: AdminOptions & { readonly renewPeriodMs?: number } = {},
  ): Promise<number> {
    return await tokens.renewDelegationToken(this.#context, hmac, options)
  }
  /**
   * Makes a token expire after `expiryPeriodMs`, by default at once (KIP-48). Returns its expiry
   * time in milliseconds since 1970.
   */
  async expireDelegationToken(
    hmac: Uint8Array,
    options: AdminOptions & { readonly expiryPeriodMs?: number } = {},
  ): Promise<number> {
    return await tokens.expireDelegationToken(this.#context, hmac, options)
  }
  /** Returns the tokens of `owners`, or all that the principal may see (KIP-48). */
  async describeDelegationToken(
    options: AdminOptions & { readonly owners?: readonly tokens.Principal[] } = {},
  ): Promise<tokens.DelegationToken[]> {
    return await tokens.describeDelegationToken(this.#context, options)
  }

  /** Closes the admin. Operations that have not finished fail. */
  async close(): Promise<void> {
    await this.#closed?.()
  }

  /** Calls {@link close} at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }
}
