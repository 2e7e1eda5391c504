import { endsWithin } from '@samsa/ports'
import {
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
  errors,
} from '@samsa/protocol'
import type { BrokerConnection } from '../broker-connection.ts'
import type { Cluster } from '../cluster.ts'
import {
  CommitFailedError,
  FencedInstanceIdError,
  RebalanceInProgressError,
} from '../consumer/consumer-errors.ts'
import type { ConsumerGroupMetadata } from '../consumer/offset-and-metadata.ts'
import { isDenial } from '../denials.ts'
import { isRetriable } from '../retry.ts'
import { partitionKey } from '../topic-partition.ts'
import type { Assignor } from './assignors/assignor.ts'
import { BackupHeartbeats } from './backup-heartbeats.ts'
import type { BackupSettings } from './backup-heartbeats.ts'
import { ClassicDivision } from './classic-division.ts'
import type { ClassicEffect } from './classic-effect.ts'
import { ClassicMembership } from './classic-membership.ts'
import type { ClassicSettings } from './classic-membership.ts'
import {
  PROTOCOL_TYPE,
  assignmentUserData,
  decodeAssignment,
  encodeSubscription,
} from './consumer-protocol.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { GroupMember, GroupMembershipOperation, PartitionHost } from './group-member.ts'
import type { CommitIdentity } from './group-offsets.ts'
import { MemberTimer } from './member-timer.ts'
import type { HeartbeatEncoder, PreparedHeartbeats } from './prepared-heartbeats.ts'

export interface ClassicMemberSettings extends ClassicSettings, BackupSettings {
  readonly assignors: readonly Assignor[]
  readonly rackId: string | undefined
}

const JOIN = { request: JoinGroupRequest, response: JoinGroupResponse }
const SYNC = { request: SyncGroupRequest, response: SyncGroupResponse }
const HEARTBEAT = { request: HeartbeatRequest, response: HeartbeatResponse }
const LEAVE = { request: LeaveGroupRequest, response: LeaveGroupResponse }
/**
 * The coordinator responds to JoinGroup after the rebalance timeout at the latest. The client waits
 * this much longer.
 */
const JOIN_GRACE_MS = 5000
const LEAVE_VERSION_WITH_MEMBERS = 3
/** A member that closes waits this long for its id, which before KIP-394 follows the rebalance. */
const NEW_ID_WAIT_MS = 1000

/**
 * The group membership of Kafka's ConsumerCoordinator: a member of a classic group.
 * ClassicMembership decides; this class sends the requests and calls the host.
 */
export class ClassicMember implements GroupMember {
  readonly #cluster: Cluster
  readonly #coordinator: GroupCoordinator
  readonly #host: PartitionHost
  readonly #settings: ClassicMemberSettings
  readonly #core: ClassicMembership
  readonly #division: ClassicDivision
  readonly #isCooperative: boolean
  readonly backup: BackupHeartbeats
  readonly meters = { heartbeats: 0, lastHeartbeatAtMs: -1, heartbeatLatencyMaxMs: 0, joins: 0 }
  /** The actions that wait for the next poll. */
  readonly #inbox: (ClassicEffect & { do: 'prepare' | 'install' })[] = []
  #failure: unknown
  readonly #timer: MemberTimer
  /** The last heartbeat, until `heartbeatIfDue` waits for it. */
  #lastHeartbeat: Promise<void> | undefined
  /** The member id that the last JoinGroup has asked for; empty if the request fails. */
  #newId: Promise<string> | undefined
  #isClosed = false
  /** When the state changed last, on the monotonic clock. */
  #stateSinceMs: number
  #lastState = ''
  #sessionTimeoutMs: number
  #sessionsLostToBlocks = 0
  #lastMembership = { generationId: -1, memberId: '' }

  constructor(
    cluster: Cluster,
    coordinator: GroupCoordinator,
    host: PartitionHost,
    settings: ClassicMemberSettings,
  ) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#host = host
    this.#settings = settings
    this.#sessionTimeoutMs = settings.sessionTimeoutMs
    this.#core = new ClassicMembership(settings)
    this.#division = new ClassicDivision(cluster, settings.assignors)
    this.backup = new BackupHeartbeats(cluster, coordinator, settings, {
      prepare: (encoder) => this.#prepareHeartbeats(encoder),
      warn: (message) => host.warn(message),
    })
    this.#timer = new MemberTimer(cluster.world.clock, () => this.#tick())
    // The rebalance protocol is the one that all configured assignors support.
    this.#isCooperative = settings.assignors.every((assignor) => assignor.isCooperative)
    this.#stateSinceMs = cluster.world.clock.monotonicMs()
  }

  get isMember(): boolean {
    return this.#core.isMember
  }

  get isRebalancing(): boolean {
    return this.#core.isRebalancing
  }

  get ownsPartitions(): boolean {
    return this.isMember && !this.isRebalancing
  }

  get wantsAttention(): boolean {
    if (this.#failure !== undefined || this.#inbox.length > 0) return true
    // `keepAlive` asks for every record, so the clock is only read when it matters.
    return this.#core.rejoinReason !== undefined && this.#core.wantsPoll(this.#nowMs)
  }

  get #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs()
  }

  wakeAtMs(): number | undefined {
    return this.#core.nextPollMs()
  }

  attend(): Promise<void> | undefined {
    if (!this.wantsAttention) {
      this.#core.alive(this.#nowMs)
      return undefined
    }
    return this.#attend()
  }

  async #attend(): Promise<void> {
    const failure = this.#failure
    if (isDenial(failure)) this.#failure = undefined
    if (failure !== undefined) throw failure
    this.#run(this.#core.polled(this.#nowMs))
    for (let work = this.#inbox.shift(); work !== undefined; work = this.#inbox.shift()) {
      const ready = work.do === 'install' ? this.backup.ready() : undefined
      if (ready !== undefined) await ready
      if (work.do === 'prepare') await this.#prepare(work.lost)
      // The member may have left or lost its generation since the assignment arrived.
      else if (this.#core.state === 'installing')
        await this.#install(work.protocol, work.assignment)
      this.#core.alive(this.#nowMs)
    }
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
    this.#core.requestRejoin('the subscription has changed')
    this.#host.ring()
  }

  topicsChanged(): void {
    if (!this.#core.isLeader) return
    this.#rejoinIfChanged()
    // The consumer refreshes only its own topics, but the leader assigns those of all members.
    const others = this.#division.topics.filter((topic) => !this.#host.isSubscribed(topic))
    if (others.length === 0) return
    // After a failure the next refresh of its own topics repeats this.
    this.#cluster.refresh(others).then(
      () => this.#rejoinIfChanged(),
      () => undefined,
    )
  }

  #rejoinIfChanged(): void {
    if (!this.#core.isLeader || !this.#division.hasChanged()) return
    this.#core.requestRejoin('cached metadata has changed since the last assignment')
    this.#host.ring()
  }

  enforceRebalance(reason: string): void {
    this.#core.requestRejoin(reason)
    this.#host.ring()
  }

  identity(): CommitIdentity {
    const { groupInstanceId } = this.#settings
    if (!this.#core.isMember || this.#core.state === 'failed') {
      const isSavingWork = this.#core.state === 'preparing' && this.backup.blockedMs > 0
      if (this.#core.isRebalancing && !isSavingWork) throw new RebalanceInProgressError()
      throw new CommitFailedError()
    }
    const isRebalancing =
      this.#core.state === 'joining' ||
      this.#core.state === 'dividing' ||
      this.#core.state === 'syncing'
    if (isRebalancing) throw new RebalanceInProgressError()
    return { generationId: this.#core.generationId, memberId: this.#core.memberId, groupInstanceId }
  }

  asMember(): undefined {
    return undefined
  }

  rejected(errorCode: number): void {
    this.#run(this.#core.rejected(errorCode))
    this.#host.ring()
  }

  groupMetadata(): ConsumerGroupMetadata {
    const { groupInstanceId } = this.#settings
    return {
      groupId: this.#coordinator.groupId,
      ...this.#lastMembership,
      ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    }
  }

  waitsFor(): string | undefined {
    const seconds = Math.round((this.#nowMs - this.#stateSinceMs) / 1000)
    const { groupId, unknownSinceMs, lastFailure } = this.#coordinator
    if (unknownSinceMs !== undefined) {
      const because = lastFailure instanceof Error ? ` (${lastFailure.message})` : ''
      return `the coordinator of group ${groupId} for ${Math.round((this.#nowMs - unknownSinceMs) / 1000)} s${because}`
    }
    switch (this.#core.state) {
      case 'stable':
        return this.#core.rejoinReason === undefined
          ? undefined
          : `a poll, to join group ${groupId} again because ${this.#core.rejoinReason}`
      case 'joining':
        return `the other members of group ${groupId} to join for ${seconds} s: a member that does not poll delays the rebalance until its max.poll.interval.ms has passed`
      case 'syncing':
        return `the leader of group ${groupId} to assign the partitions for ${seconds} s`
      case 'preparing':
      case 'installing':
        return `the rebalance listener for ${seconds} s`
      case 'dividing':
        return `metadata, to assign the partitions of group ${groupId}, for ${seconds} s`
      case 'unjoined':
        return this.#core.rejoinReason === undefined
          ? `a poll, to join group ${groupId}`
          : `a poll, to join group ${groupId} again because ${this.#core.rejoinReason}`
      case 'failed':
        return `nothing: the membership in group ${groupId} has ended`
    }
  }

  async leave(operation: GroupMembershipOperation, timeoutMs: number): Promise<void> {
    if (this.#isClosed) return
    this.#isClosed = true
    const reason = 'the consumer is being closed'
    const newId = this.#core.state === 'joining' ? this.#newId : undefined
    const effects = this.#core.leave(reason, operation === 'leave_group')
    this.#timer.stop()
    this.backup.close()
    if (operation === 'remain_in_group') return
    for (const effect of effects)
      if (effect.do === 'leave') await this.#leave(effect.memberId, effect.reason, timeoutMs)
    // The coordinator would hold up the next rebalance for the id that it has issued.
    if (
      newId === undefined ||
      !(await endsWithin(this.#cluster.world.clock, NEW_ID_WAIT_MS, newId))
    )
      return
    const memberId = await newId
    if (memberId !== '') await this.#leave(memberId, reason, timeoutMs)
  }

  #run(effects: readonly ClassicEffect[]): void {
    const { isMember, generationId, memberId } = this.#core
    if (isMember) this.#lastMembership = { generationId, memberId }
    for (const effect of effects) this.#perform(effect)
    if (this.#lastState !== this.#core.state) {
      this.#lastState = this.#core.state
      this.#stateSinceMs = this.#nowMs
      this.backup.update()
    }
    if (!this.#isClosed) this.#timer.set(this.#core.nextTickMs())
  }

  #perform(effect: ClassicEffect): void {
    switch (effect.do) {
      case 'prepare':
      case 'install':
        this.#inbox.push(effect)
        this.#host.ring()
        break
      case 'join':
        void this.#join(effect.memberId, effect.reason)
        break
      case 'divide':
        void this.#divide(effect)
        break
      case 'sync':
        void this.#sync(effect)
        break
      case 'heartbeat':
        this.#lastHeartbeat = this.#heartbeat()
        break
      case 'leave':
        void this.#leave(effect.memberId, effect.reason, this.#cluster.requestTimeoutMs)
        break
      case 'forget-coordinator':
        this.#coordinator.forget()
        break
      case 'warn':
        this.#host.warn(effect.message)
        this.#host.ring()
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
    if (this.#host.wasActive()) this.#core.alive(this.#nowMs)
    for (const { errorCode } of this.backup.takeResponses(HEARTBEAT))
      this.#core.backupResponded(this.#nowMs, errorCode)
    this.#run(this.#core.tick(this.#nowMs, this.#host.waitsForHandlers))
    if (this.#core.rejoinReason !== undefined) this.#host.ring()
  }

  async #prepare(lost: boolean): Promise<void> {
    const owned = this.#host.owned()
    if (lost) {
      const { blockedMs } = this.backup
      if (owned.length > 0) this.#outlast(blockedMs)
      await this.#host.lose(owned, blockedMs > 0)
    } else {
      await this.#host.commitBeforeRebalance()
      await this.#host.revoke(
        this.#isCooperative
          ? owned.filter((partition) => !this.#host.isSubscribed(partition.topic))
          : owned,
      )
    }
    for (const assignor of this.#settings.assignors)
      if (assignor.beforeJoin !== undefined) await assignor.beforeJoin()
    this.#run(this.#core.prepared(this.#nowMs))
  }

  /** The last resort if the heartbeat thread cannot help: a session that outlasts such a block. */
  #outlast(blockedMs: number): void {
    const { heartbeatIntervalMs, maxPollIntervalMs } = this.#settings
    if (blockedMs + heartbeatIntervalMs < this.#sessionTimeoutMs) return
    const lacksThread = this.backup.hasOtherMembers && !this.backup.isConnected
    if (++this.#sessionsLostToBlocks === 1 && !lacksThread) return
    this.#sessionTimeoutMs = Math.ceil(
      Math.min(2 * blockedMs, maxPollIntervalMs) + heartbeatIntervalMs,
    )
    this.#host.warn(
      `The session ended while the event loop was blocked for ${Math.round(blockedMs)} ms. The consumer joins again with a session timeout of ${this.#sessionTimeoutMs} ms.`,
    )
  }

  #prepareHeartbeats(encoder: HeartbeatEncoder): PreparedHeartbeats | undefined {
    const { isMember, memberId, generationId, state } = this.#core
    if (!isMember) return undefined
    const { groupInstanceId = null, heartbeatIntervalMs } = this.#settings
    const member = { groupId: this.#coordinator.groupId, memberId, groupInstanceId }
    // The join may end during the block. The heartbeat of the wrong generation has no effect.
    const generations = state === 'joining' ? [generationId, generationId + 1] : [generationId]
    const leave = this.#leaveRequest(encoder.connection, memberId, 'the event loop is blocked')
    return {
      key: `${memberId} ${generationId} ${state}`,
      requests: generations.map((id) =>
        encoder.encode(HeartbeatRequest, { ...member, generationId: id }),
      ),
      intervalMs: heartbeatIntervalMs,
      lastRequest: groupInstanceId === null ? encoder.encode(LeaveGroupRequest, leave) : undefined,
      epochAt: undefined,
    }
  }

  async #install(protocol: string, bytes: Uint8Array): Promise<void> {
    const assigned = decodeAssignment(bytes)
    const all = this.#division.ignoresUnsubscribed(protocol)
      ? assigned.filter((partition) => this.#host.isSubscribed(partition.topic))
      : assigned
    if (!all.every((partition) => this.#host.isSubscribed(partition.topic))) {
      this.#run(
        this.#core.installed(
          this.#nowMs,
          'received assignment does not match the current subscription',
        ),
      )
      return
    }
    this.#settings.assignors
      .find((assignor) => assignor.name === protocol)
      ?.onAssignment?.(all, assignmentUserData(bytes))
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
    if (revoked.length > 0) {
      await this.#host.commitBeforeRebalance()
      await this.#host.revoke(revoked)
    }
    this.#division.taken(protocol)
    await this.#host.install(
      all,
      all.filter((partition) => !before.has(partitionKey(partition.topic, partition.partition))),
    )
    this.#run(
      this.#core.installed(
        this.#nowMs,
        revoked.length > 0 ? 'need to revoke partitions and re-join' : undefined,
      ),
    )
  }

  async #join(memberId: string, reason: string): Promise<void> {
    const { assignors, rackId, groupInstanceId, maxPollIntervalMs } = this.#settings
    this.meters.joins++
    const isCurrent = this.#sameJoin()
    try {
      const topics = this.#host.topics()
      const owned = this.#host.owned()
      const generationId = this.#core.generationId
      const protocols = assignors.map((assignor) => ({
        name: assignor.name,
        metadata: encodeSubscription({
          topics,
          userData:
            assignor.userData?.(
              this.#division.remembered ?? owned,
              this.#division.rememberedGeneration,
            ) ?? null,
          ownedPartitions: owned,
          generationId,
          rackId,
        }),
      }))
      const call = this.#coordinator.call(
        JOIN,
        {
          groupId: this.#coordinator.groupId,
          rebalanceTimeoutMs: this.#cluster.overrides.rebalanceTimeoutMs ?? maxPollIntervalMs,
          sessionTimeoutMs: this.#sessionTimeoutMs,
          memberId,
          groupInstanceId: groupInstanceId ?? null,
          protocolType: PROTOCOL_TYPE,
          protocols,
          reason: reason.slice(0, 255),
        },
        { timeoutMs: Math.max(this.#cluster.requestTimeoutMs, maxPollIntervalMs + JOIN_GRACE_MS) },
      )
      const isNew = memberId === '' && groupInstanceId === undefined
      this.#newId = isNew
        ? call.then(
            (joined) => joined.memberId,
            () => '',
          )
        : undefined
      const response = await call
      if (isCurrent()) this.#run(this.#joined(response))
    } catch (error) {
      if (isCurrent()) this.#noResponse(error, () => this.#core.joinFailed(this.#nowMs))
    }
    this.#host.ring()
  }

  #joined(response: JoinGroupResponse): ClassicEffect[] {
    const { sessionTimeoutMs } = this.#settings
    const isInvalid = response.errorCode === errors.INVALID_SESSION_TIMEOUT.code
    if (isInvalid && this.#sessionTimeoutMs !== sessionTimeoutMs) {
      this.#host.warn(`The broker rejects a session timeout of ${this.#sessionTimeoutMs} ms`)
      this.#sessionTimeoutMs = sessionTimeoutMs
      return this.#core.joinFailed(this.#nowMs)
    }
    // Only the leader receives the members.
    if (response.errorCode === 0 && response.members.length !== 1)
      this.backup.hasOtherMembers = true
    return this.#core.joined(this.#nowMs, response)
  }

  async #divide(effect: ClassicEffect & { do: 'divide' }): Promise<void> {
    const isCurrent = this.#sameJoin()
    try {
      if (effect.isSkipped) await this.#division.watch(effect.members, isCurrent)
      const assignments = effect.isSkipped
        ? []
        : await this.#division.divide(effect.protocol, effect.members, isCurrent)
      if (isCurrent()) this.#run(this.#core.divided(assignments))
    } catch (error) {
      if (!isCurrent()) return
      if (isDenial(error)) this.#run(this.#core.syncFailed(this.#nowMs))
      this.#failure = error
      this.#host.ring()
    }
  }

  async #sync(effect: ClassicEffect & { do: 'sync' }): Promise<void> {
    const accepted = this.backup.sending()
    const isCurrent = this.#sameJoin()
    try {
      const response = await this.#coordinator.call(
        SYNC,
        {
          groupId: this.#coordinator.groupId,
          generationId: this.#core.generationId,
          memberId: this.#core.memberId,
          groupInstanceId: this.#settings.groupInstanceId ?? null,
          protocolType: PROTOCOL_TYPE,
          protocolName: this.#core.protocol,
          assignments: effect.assignments.map(({ memberId, assignment }) => ({
            memberId,
            assignment,
          })),
        },
        {
          timeoutMs: Math.max(
            this.#cluster.requestTimeoutMs,
            this.#settings.maxPollIntervalMs + JOIN_GRACE_MS,
          ),
        },
      )
      if (!isCurrent()) return
      if (response.errorCode === 0) accepted()
      this.#division.generation(
        this.#core.generationId,
        response.errorCode === 0 ? response.assignment : undefined,
      )
      this.#run(this.#core.synced(this.#nowMs, response))
    } catch (error) {
      if (isCurrent()) this.#noResponse(error, () => this.#core.syncFailed(this.#nowMs))
    }
    this.#host.ring()
  }

  /**
   * A member that is expelled joins again while its last request or its assignor may still be at
   * work. Their results must not count for the new join.
   */
  #sameJoin(): () => boolean {
    const { joins } = this.meters
    return () => this.meters.joins === joins
  }

  async #heartbeat(): Promise<void> {
    const { generationId, memberId } = this.#core
    const sentAtMs = this.#nowMs
    const accepted = this.backup.sending()
    const isCurrent = (): boolean =>
      this.#core.generationId === generationId && this.#core.memberId === memberId
    try {
      const groupInstanceId = this.#settings.groupInstanceId ?? null
      const response = await this.#coordinator.call(HEARTBEAT, {
        groupId: this.#coordinator.groupId,
        generationId,
        memberId,
        groupInstanceId,
      })
      if (this.#isClosed) return
      if (response.errorCode === 0) accepted()
      this.meters.heartbeats++
      this.meters.lastHeartbeatAtMs = this.#nowMs
      this.meters.heartbeatLatencyMaxMs = Math.max(
        this.meters.heartbeatLatencyMaxMs,
        this.#nowMs - sentAtMs,
      )
      // The response to a heartbeat of an earlier generation does not apply to the current one.
      this.#run(
        isCurrent()
          ? this.#core.heartbeatResponded(this.#nowMs, response.errorCode)
          : this.#core.heartbeatFailed(),
      )
    } catch {
      if (!this.#isClosed) this.#run(this.#core.heartbeatFailed())
    }
    if (this.wantsAttention) this.#host.ring()
  }

  async #leave(memberId: string, reason: string, timeoutMs: number): Promise<void> {
    try {
      const connection = await this.#coordinator.connection()
      const body = this.#leaveRequest(connection, memberId, reason)
      await this.#coordinator.callOn(connection, LEAVE, body, { timeoutMs })
    } catch {
      // The coordinator removes the member after the session timeout.
    }
  }

  #leaveRequest(connection: BrokerConnection, memberId: string, reason: string) {
    const { groupId } = this.#coordinator
    const groupInstanceId = this.#settings.groupInstanceId ?? null
    return (connection.versionFor(LeaveGroupRequest) ?? 0) >= LEAVE_VERSION_WITH_MEMBERS
      ? { groupId, members: [{ memberId, groupInstanceId, reason: reason.slice(0, 255) }] }
      : { groupId, memberId }
  }

  #noResponse(error: unknown, next: () => ClassicEffect[]): void {
    if (this.#isClosed) return
    this.#run(next())
    if (!isRetriable(error)) this.#failure = error
    const wakeAtMs = this.wakeAtMs()
    if (wakeAtMs !== undefined)
      this.#cluster.world.clock.after(Math.max(1, wakeAtMs - this.#nowMs), () => this.#host.ring())
  }
}

export function createFailure(
  coordinator: GroupCoordinator,
  errorCode: number,
  message: string | null,
  groupInstanceId: string | undefined,
): Error {
  if (errorCode === errors.FENCED_INSTANCE_ID.code)
    return new FencedInstanceIdError(groupInstanceId ?? '', message ?? '')
  return coordinator.error(errorCode, message)
}
