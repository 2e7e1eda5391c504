import { errors } from '@samsa/protocol'
import { decide } from '@samsa/coordinator'
import type { Result } from '@samsa/coordinator'
import type {
  AlterShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsRequest,
  HeartbeatRequest,
  HeartbeatResponse,
  Input,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  StreamsGroupTopologyDescriptionUpdateRequest,
} from '@samsa/protocol'
import { ClassicGroup } from './classic/classic-group.ts'
import type { Join } from './classic/join.ts'
import { heartbeatClassicGroup, leaveClassicGroup } from './classic/leave.ts'
import { syncClassicGroup } from './classic/sync.ts'
import type { Sync } from './classic/sync.ts'
import { describeConsumerGroup } from './consumer/describe.ts'
import type { DescribedConsumerGroup } from './consumer/describe.ts'
import { heartbeatConsumerGroup } from './consumer/heartbeat.ts'
import type { ConsumerHeartbeat } from './consumer/heartbeat.ts'
import type { Partitions } from './consumer/partitions.ts'
import type { RegexSearches } from './consumer/regexes.ts'
import { describeGroup, listGroups } from './describe.ts'
import type { DescribedGroup, ListedGroup } from './describe.ts'
import type { Effect } from './effect.ts'
import { newGroupCounters } from './group-counters.ts'
import type { GroupCounters } from './group-counters.ts'
import { deleteGroups, expireGroups } from './group-deletion.ts'
import type { DeletedGroups } from './group-deletion.ts'
import type { GroupSettings } from './group-settings.ts'
import { GroupTable } from './group-table.ts'
import type { Group } from './group.ts'
import { joinGroup } from './join-group.ts'
import { noTopics } from './metadata/group-topics.ts'
import type { GroupTopics } from './metadata/group-topics.ts'
import { TopicHashes } from './metadata/metadata-hash.ts'
import {
  heartbeatInConsumerGroup,
  leaveConsumerGroup,
  syncConsumerGroup,
} from './migration/member-requests.ts'
import { commitOffsets } from './offsets/offset-commit.ts'
import type { OffsetCommit } from './offsets/offset-commit.ts'
import { commitTransactionalOffsets } from './offsets/transactional-commit.ts'
import type { TransactionalCommit } from './offsets/transactional-commit.ts'
import { deleteOffsets, offsetTombstone } from './offsets/offset-delete.ts'
import type { OffsetDelete } from './offsets/offset-delete.ts'
import { fetchOffsets } from './offsets/offset-fetch.ts'
import type { FetchedGroup, OffsetFetchGroup } from './offsets/offset-fetch.ts'
import { OffsetStore } from './offsets/offset-store.ts'
import type { GroupRecord } from './record.ts'
import type { Scope } from './scope.ts'
import { describeShareGroup } from './share/describe.ts'
import type { DescribedShareGroup } from './share/describe.ts'
import { heartbeatShareGroup } from './share/heartbeat.ts'
import type { ShareHeartbeat } from './share/heartbeat.ts'
import { alterShareOffsets, deleteShareOffsets } from './share/offsets.ts'
import type { AlteredShareOffsets, DeletedShareOffsets } from './share/offsets.ts'
import { forgetTopics, initializedPartitions } from './share/state-partitions.ts'
import { GroupTimers } from './timers.ts'
import { resumeGroups, wakeGroup } from './wake.ts'
import { describeStreamsGroup } from './streams/describe.ts'
import type { DescribedStreamsGroup } from './streams/describe.ts'
import { heartbeatStreamsGroup } from './streams/heartbeat.ts'
import type { StreamsHeartbeat } from './streams/heartbeat.ts'
import { storeDescription } from './streams/topology-description.ts'

/** Topics that have changed, by name. */
export interface TopicsChange {
  readonly changed: readonly string[]
  /** Some are new. */
  readonly hasCreated: boolean
}

/**
 * The coordinator of the groups of one partition of `__consumer_offsets`. Every method decides on
 * one input and returns effects; offsets, consumer groups and the existence of groups change only
 * through `apply`, which is also how a shard is loaded.
 */
export class GroupShard {
  readonly #settings: GroupSettings
  readonly #counters: GroupCounters
  readonly #onRebalance: Scope['onRebalance']
  readonly #groups = new GroupTable()
  readonly #offsets = new OffsetStore()
  readonly #timers = new GroupTimers()
  readonly #topics: GroupTopics
  readonly #hashes = new TopicHashes()
  readonly #searches: RegexSearches = new Map()
  #newTopicsVersion = -1

  /**
   * `counters` may be shared with other shards. `topics` are read whenever a decision needs them.
   */
  constructor(
    settings: GroupSettings,
    counters: GroupCounters = newGroupCounters(),
    topics: GroupTopics = noTopics,
    onRebalance: Scope['onRebalance'] = () => {},
  ) {
    this.#onRebalance = onRebalance
    this.#settings = settings
    this.#counters = counters
    this.#topics = topics
  }

  group(groupId: string): Group | undefined {
    return this.#groups.get(groupId)
  }

  get groups(): ReadonlyMap<string, Group> {
    return this.#groups.all
  }

  get offsets(): OffsetStore {
    return this.#offsets
  }

  /**
   * A record as it was written, at this offset of the log. `producerId` is -1 outside transactions.
   */
  apply(record: GroupRecord, recordOffset: number, producerId: number): void {
    if (record.type !== 'OffsetCommit') {
      this.#groups.apply(record)
      return
    }
    const { key, value } = record
    // Offsets without membership make a group that only stores offsets.
    if (value !== null && this.#groups.get(key.group) === undefined)
      this.#groups.set(new ClassicGroup(key.group, value.commitTimestamp))
    this.#offsets.apply(key, value, recordOffset, producerId)
  }

  /** A marker that ended a transaction. */
  endTransaction(producerId: number, isCommitted: boolean): void {
    this.#offsets.endTransaction(producerId, isCommitted)
  }

  /** All records of the log have been applied: starts the session timers. */
  loaded(nowMs: number): readonly Effect[] {
    this.#newTopicsVersion = this.#topics.version
    return this.#decide(nowMs, resumeGroups)
  }

  /**
   * Another broker leads the partition now. Returns only the replies that redirect the waiting
   * requests.
   */
  unloaded(nowMs: number): readonly Effect[] {
    return this.#decide(nowMs, ({ decision, groups }) => {
      const errorCode = errors.NOT_COORDINATOR.code
      for (const group of groups.all.values()) {
        if (group.type !== 'classic') continue
        group.transitionTo('Dead', nowMs)
        for (const member of group.members.values()) {
          group.completeJoin(decision, member, { memberId: member.memberId, errorCode })
          group.completeSync(decision, member, { errorCode })
        }
      }
    })
  }

  /** Handles a timer that a `wake` effect requested. */
  wake(nowMs: number, key: string): readonly Effect[] {
    const event = this.#timers.take(key)
    if (event === undefined) return []
    return this.#decide(nowMs, (scope) => {
      if (event.on === 'expiration') expireGroups(scope, this.#offsets, event.remaining)
      else wakeGroup(scope, event)
    })
  }

  join(nowMs: number, join: Join): readonly Effect[] {
    return this.#decide(nowMs, (scope) => joinGroup(scope, join))
  }

  sync(nowMs: number, sync: Sync): readonly Effect[] {
    const group = this.#groups.get(sync.request.groupId)
    return this.#decide(nowMs, (scope) => {
      if (group?.type === 'classic') syncClassicGroup(scope, group, sync)
      else if (group?.type !== 'consumer' || group.state === 'Empty')
        scope.decision.reply(sync.to, { errorCode: errors.UNKNOWN_MEMBER_ID.code })
      else syncConsumerGroup(scope, group, sync)
    })
  }

  heartbeat(
    nowMs: number,
    request: HeartbeatRequest,
    to: Result<Input<typeof HeartbeatResponse>>,
  ): readonly Effect[] {
    const group = this.#groups.get(request.groupId)
    return this.#decide(nowMs, (scope) => {
      let errorCode: number = errors.UNKNOWN_MEMBER_ID.code
      if (group?.type === 'classic') errorCode = heartbeatClassicGroup(scope, group, request)
      else if (group?.type === 'consumer')
        errorCode = heartbeatInConsumerGroup(scope, group, request)
      scope.decision.reply(to, { errorCode })
    })
  }

  /** `members` replaces the request's list for versions that name a single member. */
  leave(
    nowMs: number,
    request: Pick<LeaveGroupRequest, 'groupId' | 'members'>,
    to: Result<Input<typeof LeaveGroupResponse>>,
  ): readonly Effect[] {
    const group = this.#groups.get(request.groupId)
    return this.#decide(nowMs, (scope) => {
      const { decision } = scope
      const errorCode = errors.UNKNOWN_MEMBER_ID.code
      if (group?.type === 'classic')
        decision.reply(to, leaveClassicGroup(scope, group, request.members))
      else if (group?.type === 'consumer') leaveConsumerGroup(scope, group, request.members, to)
      else
        decision.reply(to, {
          members: request.members.map(({ memberId, groupInstanceId }) => ({
            memberId,
            groupInstanceId,
            errorCode,
          })),
        })
    })
  }

  /** ConsumerGroupHeartbeat (KIP-848). */
  heartbeatOfConsumer(nowMs: number, heartbeat: ConsumerHeartbeat): readonly Effect[] {
    return this.#decide(nowMs, (scope) => heartbeatConsumerGroup(scope, heartbeat))
  }

  /** ShareGroupHeartbeat (KIP-932). */
  heartbeatOfShareMember(nowMs: number, heartbeat: ShareHeartbeat): readonly Effect[] {
    return this.#decide(nowMs, (scope) => heartbeatShareGroup(scope, heartbeat))
  }

  describeShareGroups(
    nowMs: number,
    groupIds: readonly string[],
    to: Result<DescribedShareGroup[]>,
  ): readonly Effect[] {
    const described = groupIds.map((groupId) =>
      describeShareGroup(this.#groups.get(groupId), groupId, this.#topics),
    )
    return this.#decide(nowMs, ({ decision }) =>
      decision.reply(to, described, rejectedGroups(groupIds)),
    )
  }

  /** The partitions for which a share group has state, by topic id. */
  sharePartitions(
    nowMs: number,
    groupId: string,
    to: Result<Partitions | { readonly errorCode: number }>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) =>
      scope.decision.reply(to, initializedPartitions(scope, groupId)),
    )
  }

  alterShareOffsets(
    nowMs: number,
    request: AlterShareGroupOffsetsRequest,
    to: Result<AlteredShareOffsets>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) => alterShareOffsets(scope, request, to))
  }

  deleteShareOffsets(
    nowMs: number,
    request: DeleteShareGroupOffsetsRequest,
    to: Result<DeletedShareOffsets>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) => deleteShareOffsets(scope, request, to))
  }

  /** StreamsGroupHeartbeat (KIP-1071). */
  heartbeatOfStreamsMember(nowMs: number, heartbeat: StreamsHeartbeat): readonly Effect[] {
    return this.#decide(nowMs, (scope) => heartbeatStreamsGroup(scope, heartbeat))
  }

  describeStreamsGroups(
    nowMs: number,
    groupIds: readonly string[],
    includesDescription: boolean,
    to: Result<DescribedStreamsGroup[]>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) => {
      const described = groupIds.map((groupId) =>
        describeStreamsGroup(scope, groupId, includesDescription),
      )
      scope.decision.reply(to, described, rejectedGroups(groupIds))
    })
  }

  storeTopologyDescription(
    nowMs: number,
    request: StreamsGroupTopologyDescriptionUpdateRequest,
    to: Result<{ readonly errorCode: number; readonly errorMessage?: string | null }>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) => {
      const { errorCode = 0, errorMessage = null } = storeDescription(scope, request) ?? {}
      scope.decision.reply(to, { errorCode, errorMessage })
    })
  }

  commitOffsets(nowMs: number, commit: OffsetCommit): readonly Effect[] {
    return this.#decide(nowMs, (scope) =>
      commitOffsets(scope, this.#groups.get(commit.request.groupId), commit),
    )
  }

  /** These offsets are pending until `endTransaction`. */
  commitTransactionalOffsets(nowMs: number, commit: TransactionalCommit): readonly Effect[] {
    return this.#decide(nowMs, (scope) =>
      commitTransactionalOffsets(scope, this.#groups.get(commit.request.groupId), commit),
    )
  }

  fetchOffsets(
    nowMs: number,
    request: OffsetFetchGroup,
    requireStable: boolean,
    to: Result<FetchedGroup>,
  ): readonly Effect[] {
    return this.#decide(nowMs, ({ decision }) =>
      decision.reply(
        to,
        fetchOffsets(
          this.#offsets,
          this.#topics,
          this.#groups.get(request.groupId),
          request,
          requireStable,
        ),
        (errorCode) => ({
          groupId: request.groupId,
          errorCode,
        }),
      ),
    )
  }

  deleteOffsets(nowMs: number, deletion: OffsetDelete): readonly Effect[] {
    return this.#decide(nowMs, (scope) =>
      deleteOffsets(scope, this.#offsets, this.#groups.get(deletion.request.groupId), deletion),
    )
  }

  /** Responds with an error code if the state is not committed in time. */
  list(
    nowMs: number,
    request: ListGroupsRequest,
    to: Result<ListedGroup[] | number>,
  ): readonly Effect[] {
    return this.#decide(nowMs, ({ decision, groups }) =>
      decision.reply(to, listGroups(groups.all, request), (errorCode) => errorCode),
    )
  }

  /** DescribeGroups. */
  describe(
    nowMs: number,
    groupIds: readonly string[],
    apiVersion: number,
    to: Result<DescribedGroup[]>,
  ): readonly Effect[] {
    const described = groupIds.map((groupId) =>
      describeGroup(this.#groups.get(groupId), groupId, apiVersion),
    )
    return this.#decide(nowMs, ({ decision }) =>
      decision.reply(to, described, rejectedGroups(groupIds)),
    )
  }

  /** ConsumerGroupDescribe (KIP-848). */
  describeConsumerGroups(
    nowMs: number,
    groupIds: readonly string[],
    to: Result<DescribedConsumerGroup[]>,
  ): readonly Effect[] {
    const [assignor = ''] = this.#settings.consumer.assignors
    const described = groupIds.map((groupId) =>
      describeConsumerGroup(this.#groups.get(groupId), groupId, this.#topics, assignor),
    )
    return this.#decide(nowMs, ({ decision }) =>
      decision.reply(to, described, rejectedGroups(groupIds)),
    )
  }

  /** Deletes groups without members, with their offsets, all in one batch. */
  deleteGroups(
    nowMs: number,
    groupIds: readonly string[],
    to: Result<DeletedGroups>,
  ): readonly Effect[] {
    return this.#decide(nowMs, (scope) => deleteGroups(scope, this.#offsets, groupIds, to))
  }

  /**
   * Topics were created, changed or deleted: their consumer and share groups refresh their metadata
   * with the next heartbeat.
   */
  topicsChanged(nowMs: number, { changed, hasCreated }: TopicsChange): readonly Effect[] {
    if (hasCreated) this.#newTopicsVersion = this.#topics.version
    const names = new Set(changed)
    for (const name of names) this.#hashes.forget(name)
    return this.#decide(nowMs, ({ groups }) => {
      for (const group of groups.all.values()) {
        if (group.type !== 'consumer' && group.type !== 'share') continue
        const isSubscribed = group.subscribedTopics.keys().some((topic) => names.has(topic))
        if (isSubscribed) group.requestMetadataRefresh()
      }
    })
  }

  /**
   * Topics were deleted; they are given by name and former id. Their offsets become obsolete. Call
   * `deleteObsoleteOffsets` until none is left, and for a group before each of its requests.
   */
  topicsDeleted(nowMs: number, topics: ReadonlyMap<string, string>): readonly Effect[] {
    this.#offsets.markObsolete(topics)
    return this.#decide(nowMs, (scope) => {
      const records = forgetTopics(scope, new Set(topics.values()))
      if (records.length > 0) scope.decision.append(records, () => {}, { isSplittable: true })
    })
  }

  /** Deletes at most `count` offsets of deleted topics: of these groups, by default of any. */
  deleteObsoleteOffsets(nowMs: number, count: number, groupIds?: string[]): readonly Effect[] {
    const records = this.#offsets.obsolete.take(count, groupIds).map(offsetTombstone)
    return this.#decide(nowMs, ({ decision }) => {
      if (records.length > 0) decision.append(records, () => {}, { isSplittable: true })
    })
  }

  #decide(nowMs: number, work: (scope: Scope) => void): readonly Effect[] {
    return decide(nowMs, (decision) => {
      work({
        decision,
        settings: this.#settings,
        counters: this.#counters,
        onRebalance: this.#onRebalance,
        timers: this.#timers,
        groups: this.#groups,
        topics: this.#topics,
        newTopicsVersion: this.#newTopicsVersion,
        hashes: this.#hashes,
        searches: this.#searches,
      })
    })
  }
}

function rejectedGroups(
  groupIds: readonly string[],
): (errorCode: number) => { groupId: string; errorCode: number }[] {
  return (errorCode) => groupIds.map((groupId) => ({ groupId, errorCode }))
}
