import { partitionForId } from '@samsa/coordinator'
import type { BrokerConfig, DynamicBrokerConfig } from '@samsa/config'
import { decodeGroupRecord, encodeGroupRecord, GroupShard, newGroupCounters } from '@samsa/group'
import type {
  Effect,
  GroupRecord,
  GroupSettings,
  Rebalance,
  ShareStateRequest,
  TaskAssignor,
} from '@samsa/group'
import type { MetadataDelta } from '@samsa/metadata'
import type { Clock, Logger } from '@samsa/ports'
import { compressionTypeOf } from '@samsa/protocol'
import type { FairTurns, ReplyTurn } from '@samsa/wire'
import { inTurns } from '../../base/in-turns.ts'
import { code } from '../../base/error-codes.ts'
import type { MetadataView } from '../../base/metadata-view.ts'
import type { HostedPartitions } from '../../replicas/partitions/hosted-partitions.ts'
import type { Partition } from '../../replicas/partitions/partition.ts'
import type { EndMarker } from '../shards/end-marker.ts'
import type { RecordFormat } from '../shards/coordinator-shard.ts'
import { CoordinatorTopic } from '../shards/coordinator-topic.ts'
import { HostedShard } from '../shards/hosted-shard.ts'
import {
  consumerGroupSettings,
  shareGroupSettings,
  streamsGroupSettings,
} from './group-settings.ts'
import { groupTopics } from './group-topics.ts'
import { HostedShards } from '../shards/hosted-shards.ts'
import { LoadTimes } from '../shards/load-times.ts'
import { askShareCoordinators } from './group-state.ts'
import type { StateClient } from '../share/state-client.ts'

export const OFFSETS_TOPIC = '__consumer_offsets'

/** The longest time for which the JoinGroup of a new member waits. Kafka has no key for it. */
const NEW_MEMBER_JOIN_TIMEOUT_MS = 300_000
const MS_PER_MINUTE = 60_000
/** So many offsets of deleted topics get their tombstones in about a millisecond. */
const OFFSETS_A_STEP = 500

export interface GroupCoordinatorOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly turn: ReplyTurn
  readonly turns: FairTurns
  readonly config: DynamicBrokerConfig
  readonly metadata: MetadataView
  readonly partitions: HostedPartitions
  readonly shareStates: StateClient
  readonly taskAssignors?: ReadonlyMap<string, TaskAssignor> | undefined
}

type ShardCall = (shard: GroupShard, nowMs: number) => readonly Effect[]
type HostedGroupShard = HostedShard<GroupRecord, ShareStateRequest, GroupShard>

/**
 * The group coordinator of this node: a shard for each partition of `__consumer_offsets` that it
 * leads.
 */
export class GroupCoordinator {
  readonly #options: GroupCoordinatorOptions
  readonly #topic: CoordinatorTopic
  readonly #shards: HostedShards<GroupRecord, ShareStateRequest, GroupShard>
  onRebalance: ((rebalance: Rebalance) => void) | undefined
  readonly counters = newGroupCounters()
  readonly loadTimes: LoadTimes

  constructor(options: GroupCoordinatorOptions) {
    this.#options = options
    this.loadTimes = new LoadTimes(options.clock)
    const { config } = options
    this.#topic = new CoordinatorTopic(OFFSETS_TOPIC, options.metadata, () =>
      config.current.get('offsets.topic.num.partitions'),
    )
    this.#shards = new HostedShards(OFFSETS_TOPIC, options.partitions, (partition) =>
      this.#host(partition),
    )
  }

  /** The partition of `__consumer_offsets` that stores a group. */
  partitionOf(groupId: string): number {
    return partitionForId(groupId, this.#topic.partitionCount)
  }

  /**
   * Passes a request to the shard of a group. Returns 0 if the shard will respond, otherwise an
   * error code.
   */
  ask(groupId: string, shardCall: ShardCall): number {
    const partition = this.partitionOf(groupId)
    // A new topic with the same name must not inherit the offsets of a deleted one.
    if (this.#shards.get(partition)?.shard.offsets.obsolete.has(groupId) === true)
      this.#shards.ask(partition, (shard, nowMs) =>
        shard.deleteObsoleteOffsets(nowMs, Infinity, [groupId]),
      )
    return this.#shards.ask(partition, shardCall)
  }

  /** See `HostedShards.list`. */
  list<Entry>(
    shardCall: (
      shard: GroupShard,
      nowMs: number,
      to: (entries: readonly Entry[] | number) => void,
    ) => readonly Effect[],
    done: (entries: Entry[] | number) => void,
  ): void {
    this.#shards.list(shardCall, done)
  }

  /**
   * Ends a transaction in one partition of `__consumer_offsets`: writes the marker, and applies or
   * drops the pending offsets.
   */
  endTransaction(partition: number, marker: EndMarker, done: (errorCode: number) => void): void {
    const shard = this.#shards.get(partition)
    if (shard === undefined) done(code.NOT_COORDINATOR)
    else shard.endTransaction(marker, done)
  }

  shards(): IterableIterator<HostedGroupShard> {
    return this.#shards.values()
  }

  /**
   * Loads and unloads shards after the replicas of this node have changed. Without a delta all
   * partitions are checked.
   */
  metadataApplied(delta: MetadataDelta | undefined): void {
    this.#shards.metadataApplied(delta)
    this.#topic.look()
    if (delta === undefined || this.#shards.isStopped) return
    this.#notifyOfTopics(delta)
    if (delta.deletedTopics.size === 0) return
    const topics = new Map(Array.from(delta.deletedTopics, ([id, name]) => [name, id]))
    this.#shards.tellAll((shard, nowMs) => shard.topicsDeleted(nowMs, topics))
    const { clock, turn, turns } = this.#options
    inTurns({ turn, turns, world: { clock } }, this.#deleteObsoleteOffsets(), () => {})
  }

  *#deleteObsoleteOffsets(): Generator<void, void> {
    const step: ShardCall = (shard, nowMs) => shard.deleteObsoleteOffsets(nowMs, OFFSETS_A_STEP)
    for (const hosted of [...this.#shards.values()])
      while (!hosted.shard.offsets.obsolete.isEmpty && hosted.ask(step) === 0) yield
  }

  #notifyOfTopics({ changedTopics, deletedTopics }: MetadataDelta): void {
    const changed = [...deletedTopics.values()]
    let hasCreated = false
    for (const { name, created } of changedTopics.values()) {
      changed.push(name)
      hasCreated ||= created
    }
    if (changed.length > 0)
      this.#shards.tellAll((shard, nowMs) => shard.topicsChanged(nowMs, { changed, hasCreated }))
  }

  stop(): void {
    this.#shards.stop()
  }

  #host(partition: Partition): HostedGroupShard {
    const { clock, logger, turn, turns, config, metadata, shareStates } = this.#options
    const settings = {
      ...readSettings(config.current),
      consumer: consumerGroupSettings(config, metadata),
      share: shareGroupSettings(config, metadata),
      streams: streamsGroupSettings(config, metadata, this.#options.taskAssignors),
    }
    const shard = new GroupShard(settings, this.counters, groupTopics(metadata), (rebalance) =>
      this.onRebalance?.(rebalance),
    )
    return new HostedShard(partition, {
      clock,
      logger,
      turn,
      shard,
      format: groupRecords,
      // Kafka sets the base sequence to 0 even without a producer.
      batches: {
        compression:
          compressionTypeOf(config.current.get('offsets.topic.compression.codec')) ?? 'none',
        baseSequence: 0,
      },
      commitTimeoutMs: config.current.get('offsets.commit.timeout.ms'),
      subject: 'groups',
      count: () => shard.groups.size,
      outside: (request, perform) =>
        askShareCoordinators({ turn, turns, world: { clock } }, shareStates, request, perform),
      loaded: (durationMs) => this.loadTimes.add(durationMs),
    })
  }
}

const groupRecords: RecordFormat<GroupRecord> = {
  encode: encodeGroupRecord,
  decode: decodeGroupRecord,
}

function readSettings(config: BrokerConfig): Omit<GroupSettings, 'consumer' | 'share' | 'streams'> {
  return {
    minSessionTimeoutMs: config.get('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: config.get('group.max.session.timeout.ms'),
    initialRebalanceDelayMs: config.get('group.initial.rebalance.delay.ms'),
    maxSize: config.get('group.max.size'),
    newMemberJoinTimeoutMs: NEW_MEMBER_JOIN_TIMEOUT_MS,
    offsetMetadataMaxBytes: config.get('offset.metadata.max.bytes'),
    offsetsRetentionMs: config.get('offsets.retention.minutes') * MS_PER_MINUTE,
    offsetsRetentionCheckIntervalMs: config.get('offsets.retention.check.interval.ms'),
  }
}
