import { endsWithin } from '@samsa/ports'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  errors,
} from '@samsa/protocol'
import { comparePartitions } from '@samsa/stdx'
import type { Cluster } from '../cluster.ts'
import { CommitFailedError } from '../consumer/consumer-errors.ts'
import type { ConsumerGroupMetadata } from '../consumer/offset-and-metadata.ts'
import { isDenial } from '../denials.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import { isRetriable } from '../retry.ts'
import { partitionKey } from '../topic-partition.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { BackupHeartbeats } from './backup-heartbeats.ts'
import type { BackupSettings } from './backup-heartbeats.ts'
import { createFailure } from './classic-member.ts'
import { ConsumerMembership, NOT_SUPPORTED } from './consumer-membership.ts'
import type {
  ConsumerEffect,
  ConsumerHeartbeat,
  ConsumerMembershipSettings,
  TopicIdAssignment,
} from './consumer-membership.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { GroupMember, GroupMembershipOperation, PartitionHost } from './group-member.ts'
import type { CommitIdentity } from './group-offsets.ts'
import { MemberTimer } from './member-timer.ts'
import type { HeartbeatEncoder, PreparedHeartbeats } from './prepared-heartbeats.ts'

const HEARTBEAT = {
  request: ConsumerGroupHeartbeatRequest,
  response: ConsumerGroupHeartbeatResponse,
}
/** From this version on members choose their id, and brokers match patterns. */
const FIRST_VERSION = 1

/**
 * Kafka's ConsumerMembershipManager: a member of a KIP-848 group. ConsumerMembership decides; this
 * class sends the requests and calls the host.
 */
export class ConsumerMember implements GroupMember {
  readonly #cluster: Cluster
  readonly #coordinator: GroupCoordinator
  readonly #host: PartitionHost
  readonly #settings: ConsumerMembershipSettings
  readonly #core: ConsumerMembership
  readonly #inbox: (ConsumerEffect & { do: 'reconcile' | 'lose' })[] = []
  /**
   * The topic names of the current assignment by topic id. The metadata may lose a topic before the
   * assignment changes.
   */
  readonly #names = new Map<string, string>()
  readonly backup: BackupHeartbeats
  readonly meters = { heartbeats: 0, lastHeartbeatAtMs: -1, heartbeatLatencyMaxMs: 0, joins: 0 }
  #failure: unknown
  readonly #timer: MemberTimer
  /** The last heartbeat, until `heartbeatIfDue` waits for it. */
  #lastHeartbeat: Promise<void> | undefined
  #isClosed = false
  #stateSinceMs: number
  #lastState = ''
  #namesUnknownSinceMs: number | undefined
  #retryNamesAtMs = 0
  #lastEpoch = -1

  constructor(
    cluster: Cluster,
    coordinator: GroupCoordinator,
    host: PartitionHost,
    settings: ConsumerMembershipSettings & BackupSettings,
  ) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#host = host
    this.#settings = settings
    this.#core = new ConsumerMembership(newMemberId(cluster.world.random.bytes(16)), settings)
    this.backup = new BackupHeartbeats(cluster, coordinator, settings, {
      prepare: (encoder) => this.#prepareHeartbeats(encoder),
      warn: (message) => host.warn(message),
    })
    this.#timer = new MemberTimer(cluster.world.clock, () => this.#tick())
    this.#stateSinceMs = this.#nowMs
  }

  get isMember(): boolean {
    return this.#core.isMember
  }

  get isRebalancing(): boolean {
    return this.#core.isReconciling
  }

  /** The coordinator gives a partition to another member only after this one has released it. */
  get ownsPartitions(): boolean {
    return this.isMember && this.#core.state !== 'failed'
  }

  get wantsAttention(): boolean {
    return (
      this.#failure !== undefined ||
      this.#inbox.length > 0 ||
      (this.#core.wantsPoll && this.#nowMs >= this.#retryNamesAtMs)
    )
  }

  get #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs()
  }

  wakeAtMs(): number | undefined {
    return this.#core.wantsPoll ? this.#retryNamesAtMs : undefined
  }

  attend(): Promise<void> | undefined {
    if (!this.wantsAttention) {
      this.#core.alive(this.#nowMs)
      return undefined
    }
    return this.#attend()
  }

  async #attend(): Promise<void> {
    this.#readBackup()
    if (this.#core.state === 'unsubscribed') this.#core.subscribe(this.#subscription())
    this.#run(this.#core.polled(this.#nowMs))
    for (let work = this.#inbox.shift(); work !== undefined; work = this.#inbox.shift()) {
      if (work.do === 'lose') await this.#lose()
      else await this.#reconcile(work.target)
      this.#core.alive(this.#nowMs)
    }
    const failure = this.#failure
    // The heartbeats go on after a denial, and a later one may be accepted.
    if (isDenial(failure) && this.#core.state !== 'failed') this.#failure = undefined
    if (failure !== undefined) throw failure
    const thrown = this.#host.takeListenerError()
    if (thrown !== undefined) throw thrown
  }

  async heartbeatIfDue(): Promise<void> {
    this.#tick()
    const heartbeat = this.#lastHeartbeat
    this.#lastHeartbeat = undefined
    if (heartbeat !== undefined)
      await endsWithin(this.#cluster.world.clock, this.#settings.heartbeatIntervalMs, heartbeat)
  }

  subscriptionChanged(): void {
    if (this.#core.state === 'unsubscribed') return
    this.#core.subscribe(this.#subscription())
    this.#run(this.#core.tick(this.#nowMs))
    this.#host.ring()
  }

  topicsChanged(): void {
    // The broker detects changes of topics. This member only retries to resolve topic ids whose
    // names were missing.
    this.#retryNamesAtMs = 0
    if (this.wantsAttention) this.#host.ring()
  }

  enforceRebalance(): void {
    this.#host.warn(
      'enforceRebalance() has no effect with group.protocol=consumer: the broker decides when to rebalance',
    )
  }

  identity(): CommitIdentity {
    this.#readBackup()
    if (!this.#core.isMember) throw new CommitFailedError()
    return {
      generationId: this.#core.epoch,
      memberId: this.#core.memberId,
      groupInstanceId: this.#settings.groupInstanceId,
    }
  }

  asMember(): { readonly memberId: string; readonly memberEpoch: number } | undefined {
    return this.#core.isMember
      ? { memberId: this.#core.memberId, memberEpoch: this.#core.epoch }
      : undefined
  }

  rejected(errorCode: number): void {
    this.#run(this.#core.commitRejected(errorCode))
    this.#host.ring()
  }

  groupMetadata(): ConsumerGroupMetadata {
    this.#readBackup()
    const { groupInstanceId } = this.#settings
    const generationId = this.#core.isMember ? this.#core.epoch : this.#lastEpoch
    return {
      groupId: this.#coordinator.groupId,
      generationId,
      memberId: generationId < 0 ? '' : this.#core.memberId,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    }
  }

  waitsFor(): string | undefined {
    const { groupId, unknownSinceMs, lastFailure } = this.#coordinator
    const seconds = (sinceMs: number): string => `${Math.round((this.#nowMs - sinceMs) / 1000)} s`
    if (unknownSinceMs !== undefined) {
      const because = lastFailure instanceof Error ? ` (${lastFailure.message})` : ''
      return `the coordinator of group ${groupId} for ${seconds(unknownSinceMs)}${because}`
    }
    if (this.#namesUnknownSinceMs !== undefined)
      return `metadata of assigned topics for ${seconds(this.#namesUnknownSinceMs)}`
    switch (this.#core.state) {
      case 'joining':
        return `the coordinator to add this member to group ${groupId} for ${seconds(this.#stateSinceMs)}`
      case 'reconciling':
        return `a poll, which must apply the new assignment, or its rebalance listener for ${seconds(this.#stateSinceMs)}`
      case 'stale':
      case 'unsubscribed':
        return `a poll, to join group ${groupId}`
      case 'fenced':
        return `a poll, to join group ${groupId} again`
      case 'failed':
        return `nothing: the membership in group ${groupId} has ended`
      default:
        return undefined
    }
  }

  async leave(operation: GroupMembershipOperation, timeoutMs: number): Promise<void> {
    if (this.#isClosed) return
    const isSilent = operation === 'remain_in_group' && this.#settings.groupInstanceId === undefined
    const request = this.#core.leave(operation === 'leave_group', isSilent)
    this.#isClosed = true
    this.#timer.stop()
    this.backup.close()
    if (request === undefined) return
    await this.#coordinator
      .call(HEARTBEAT, { groupId: this.#coordinator.groupId, ...request }, { timeoutMs })
      .catch(() => undefined)
  }

  #subscription(): { topics: readonly string[]; pattern: string | undefined } {
    return { topics: this.#host.topics(), pattern: this.#host.pattern() }
  }

  #run(effects: readonly ConsumerEffect[]): void {
    if (this.#core.isMember) this.#lastEpoch = this.#core.epoch
    for (const effect of effects) this.#perform(effect)
    if (this.#lastState !== this.#core.state) {
      this.#lastState = this.#core.state
      this.#stateSinceMs = this.#nowMs
      this.backup.update()
    }
    if (!this.#isClosed) this.#timer.set(this.#core.nextTickMs())
    if (this.#core.wantsPoll) this.#host.ring()
  }

  #perform(effect: ConsumerEffect): void {
    switch (effect.do) {
      case 'reconcile':
      case 'lose':
        this.#inbox.push(effect)
        break
      case 'heartbeat':
        this.#lastHeartbeat = this.#heartbeat(effect.request)
        break
      case 'forget-coordinator':
        this.#coordinator.forget()
        break
      case 'warn':
        this.#host.warn(effect.message)
        break
      case 'fail':
        this.#failure = createFailure(
          this.#coordinator,
          effect.errorCode,
          effect.message,
          this.#settings.groupInstanceId,
        )
        this.#host.ring()
    }
  }

  #tick(): void {
    if (this.#isClosed) return
    this.#readBackup()
    if (this.#host.wasActive()) this.#core.alive(this.#nowMs)
    this.#run(this.#core.tick(this.#nowMs))
  }

  #readBackup(): void {
    for (const { errorCode, memberEpoch } of this.backup.takeResponses(HEARTBEAT))
      if (errorCode === 0) this.#core.backupResponded(memberEpoch)
  }

  #prepareHeartbeats(encoder: HeartbeatEncoder): PreparedHeartbeats | undefined {
    const { isMember, state, memberId, epoch, intervalMs, owned } = this.#core
    if (!isMember || state === 'failed') return undefined
    const { groupId } = this.#coordinator
    const instanceId = this.#settings.groupInstanceId ?? null
    // With the partitions, the coordinator also accepts the epoch before an unread response.
    return encoder.withEpoch(
      ConsumerGroupHeartbeatRequest,
      (memberEpoch) => ({ groupId, memberId, memberEpoch, instanceId, topicPartitions: owned }),
      { memberId, epoch, intervalMs, isStatic: instanceId !== null },
    )
  }

  /** No response names other members, but they show as partitions that this one does not get. */
  #isPartial(assigned: readonly TopicPartition[]): boolean {
    let count = 0
    for (const topic of new Set([...this.#host.topics(), ...assigned.map((own) => own.topic)]))
      count += this.#cluster.lastKnown(topic)?.partitions.length ?? 0
    return assigned.length > 0 && assigned.length < count
  }

  async #heartbeat(request: ConsumerHeartbeat): Promise<void> {
    const sentAtMs = this.#nowMs
    const accepted = this.backup.sending()
    if (request.memberEpoch === 0) this.meters.joins++
    try {
      const connection = await this.#coordinator.connection()
      const version = connection.versionFor(ConsumerGroupHeartbeatRequest)
      if (version === undefined)
        throw new KafkaClientError(errors.UNSUPPORTED_VERSION.code, NOT_SUPPORTED)
      if (version < FIRST_VERSION && request.subscribedTopicRegex !== null) {
        throw new KafkaClientError(
          errors.UNSUPPORTED_VERSION.code,
          'A pattern that the broker resolves needs Apache Kafka 4.0 or later.',
        )
      }
      const response = await this.#coordinator.callOn(connection, HEARTBEAT, {
        groupId: this.#coordinator.groupId,
        ...request,
      })
      if (this.#isClosed) return
      if (response.errorCode === 0 && response.memberEpoch > 0) accepted()
      // The epoch rises when a member comes or goes.
      if (response.memberEpoch > this.#core.epoch && this.#core.owned.length > 0)
        this.backup.hasOtherMembers = true
      this.meters.heartbeats++
      this.meters.lastHeartbeatAtMs = this.#nowMs
      this.meters.heartbeatLatencyMaxMs = Math.max(
        this.meters.heartbeatLatencyMaxMs,
        this.#nowMs - sentAtMs,
      )
      this.#run(this.#core.responded(this.#nowMs, response))
      this.backup.update()
    } catch (error) {
      if (this.#isClosed) return
      if (!isRetriable(error)) this.#failure = error
      this.#run(this.#core.failed(this.#nowMs))
      this.#host.ring()
    }
  }

  async #lose(): Promise<void> {
    await this.#host.lose(this.#host.owned(), this.backup.blockedMs > 0)
    this.#run(this.#core.lost(this.#nowMs))
  }

  async #reconcile(target: TopicIdAssignment): Promise<void> {
    const missing = [...target.keys()].filter((topicId) => this.#nameOf(topicId) === undefined)
    if (missing.length > 0) await this.#learnNames()
    const named = [...target].flatMap(([topicId, partitions]) => {
      const topic = this.#nameOf(topicId)
      return topic === undefined ? [] : [{ topicId, topic, partitions }]
    })
    const isComplete = named.length === target.size
    this.#namesUnknownSinceMs = isComplete ? undefined : (this.#namesUnknownSinceMs ?? this.#nowMs)
    this.#retryNamesAtMs = isComplete ? 0 : this.#nowMs + this.#cluster.retryBackoff.firstMs
    if (!isComplete)
      this.#cluster.world.clock.after(this.#cluster.retryBackoff.firstMs, () => this.#host.ring())
    const all: TopicPartition[] = named
      .flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
      .sort(comparePartitions)
    const owned = this.#host.owned()
    const before = new Set(
      owned.map((partition) => partitionKey(partition.topic, partition.partition)),
    )
    const after = new Set(
      all.map((partition) => partitionKey(partition.topic, partition.partition)),
    )
    const revoked = owned.filter(
      (partition) => !after.has(partitionKey(partition.topic, partition.partition)),
    )
    await this.#host.commitBeforeRebalance()
    if (revoked.length > 0) await this.#host.revoke(revoked)
    if (this.#isPartial(all)) this.backup.hasOtherMembers = true
    const ready = this.backup.ready()
    if (ready !== undefined) await ready
    // The member was fenced meanwhile: `lose` releases the remaining partitions.
    if (this.#core.state !== 'reconciling') {
      this.#core.notReconciled()
      return
    }
    await this.#host.install(
      all,
      all.filter((partition) => !before.has(partitionKey(partition.topic, partition.partition))),
    )
    for (const { topicId, topic } of named) this.#names.set(topicId, topic)
    for (const topicId of this.#names.keys()) if (!target.has(topicId)) this.#names.delete(topicId)
    this.#run(
      this.#core.reconciled(
        this.#nowMs,
        new Map(named.map(({ topicId, partitions }) => [topicId, partitions])),
      ),
    )
    this.backup.update()
  }

  #nameOf(topicId: string): string | undefined {
    return this.#cluster.topicName(topicId) ?? this.#names.get(topicId)
  }

  async #learnNames(): Promise<void> {
    const topics = this.#host.topics()
    // Only the broker knows which topics match its pattern.
    await this.#cluster
      .refresh(this.#host.pattern() !== undefined || topics.length === 0 ? null : topics)
      .catch(() => undefined)
  }
}

/**
 * A Uuid as the Java client formats it: 16 bytes in base64url. It has no dash, which would be
 * inconvenient on a command line (KAFKA-20072).
 */
export function newMemberId(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64url').replaceAll('-', '_')
}
