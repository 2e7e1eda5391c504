import { KafkaClientError } from '@samsa/client'
import type { Cluster, GroupCoordinator } from '@samsa/client'
import * as toolkit from '@samsa/client/toolkit'
import { backoffMs, Wakeup } from '@samsa/ports'
import * as protocol from '@samsa/protocol'
import { asError } from '@samsa/stdx'

import { ShutdownRequestedError, TaskAssignmentError } from '../assignment/assignment-errors.ts'
import { hostOf } from '../assignment/user-data.ts'
import type { HostPartitions } from '../assignment/user-data.ts'
import { StreamsError } from '../errors.ts'
import type { Application } from '../runtime/application.ts'
import { isTransient } from '../runtime/thread-clients.ts'
import type { ThreadClients } from '../runtime/thread-clients.ts'
import { parseTaskId } from '../task/task-id.ts'
import type { TaskId } from '../task/task-id.ts'
import { groupDescription, groupTopology, keyValues } from './streams-group-topology.ts'

type Response = protocol.StreamsGroupHeartbeatResponse
export type TaskSets = Readonly<
  Record<'activeTasks' | 'standbyTasks' | 'warmupTasks', NonNullable<Response['activeTasks']>>
>

const NO_TASKS: TaskSets = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
const HEARTBEAT = {
  request: protocol.StreamsGroupHeartbeatRequest,
  response: protocol.StreamsGroupHeartbeatResponse,
}
const DESCRIPTION = {
  request: protocol.StreamsGroupTopologyDescriptionUpdateRequest,
  response: protocol.StreamsGroupTopologyDescriptionUpdateResponse,
}
const Status = {
  missingSourceTopics: 1,
  incorrectlyPartitionedTopics: 2,
  missingInternalTopics: 3,
  shutdownApplication: 4,
  assignmentDelayed: 5,
}
const Epoch = { join: 0, leave: -1, leaveStatic: -2 }
/** The interval while the group is not ready to assign tasks. */
const IMPATIENT_MS = 500
const LEAVE_TIMEOUT_MS = 5000
const MAX_POLL_INTERVAL_MS = 300_000

/**
 * Sends the heartbeats of a member of a streams group in the background, and keeps what the
 * coordinator has responded (KIP-1071).
 */
export class StreamsHeartbeats {
  readonly memberId: string
  readonly backup: toolkit.BackupHeartbeats
  epoch = Epoch.join
  /** The tasks that the coordinator wants here. Undefined while the group is not ready. */
  target: TaskSets | undefined
  hosts: readonly HostPartitions[] = []
  /** The member has lost its tasks. It sends nothing until `rejoin`. */
  isFenced = false
  /**
   * A response was lost. Apache Kafka sends an assignment only once, so the member must join again
   * to learn it.
   */
  hasMissedResponse = false
  isSourceMissing = false
  failure: Error | undefined
  readonly #app: Application
  readonly #clients: ThreadClients
  readonly #coordinator: GroupCoordinator
  readonly #offsetSums: () => Map<TaskId, number>
  readonly #wakeup: Wakeup
  readonly #maxPollIntervalMs: number
  #polledAtMs = 0
  #intervalMs = IMPATIENT_MS
  #owned = NO_TASKS
  #assigned = NO_TASKS
  #endpointEpoch = 0
  #offsetsDueMs = 0
  #waitingSinceMs: number | undefined
  #isStopped = false
  /** Responses to the heartbeat thread. They wait for that of the member's own last request. */
  #unread: Response[] = []

  constructor(
    app: Application,
    clients: ThreadClients,
    cluster: Cluster,
    coordinator: GroupCoordinator,
    offsetSums: () => Map<TaskId, number>,
  ) {
    this.memberId = Buffer.from(app.world.random.bytes(16)).toString('base64url')
    this.#app = app
    this.#clients = clients
    this.#coordinator = coordinator
    this.#offsetSums = offsetSums
    this.#wakeup = new Wakeup(app.world.clock)
    this.#maxPollIntervalMs = Number(
      clients.mainSetting('maxPollIntervalMs') ?? MAX_POLL_INTERVAL_MS,
    )
    const settings = {
      heartbeatThread: clients.heartbeatThread,
      maxPollIntervalMs: this.#maxPollIntervalMs,
    }
    this.backup = new toolkit.BackupHeartbeats(cluster, coordinator, settings, {
      prepare: (encoder) => this.#prepare(encoder),
      warn: (message) => app.logger.warn(message, { thread: clients.name }),
    })
  }

  async run(): Promise<void> {
    for (let failures = 0; !this.#isStopped && this.failure === undefined;) {
      this.#wakeup.hasRung = false
      if (this.#isStuck) await this.#giveUpTasks()
      let pauseMs = IMPATIENT_MS
      const isJoining = this.epoch === Epoch.join
      try {
        const mayContinue = !this.#isStopped && !this.isFenced && !this.hasMissedResponse
        if (mayContinue) pauseMs = await this.#heartbeat()
        failures = 0
      } catch (error) {
        const isUnknown =
          KafkaClientError.is(error, 'UNKNOWN_MEMBER_ID') ||
          (KafkaClientError.is(error, 'GROUP_ID_NOT_FOUND') && !isJoining)
        if (isUnknown || KafkaClientError.is(error, 'FENCED_MEMBER_EPOCH')) this.isFenced = true
        else if (!isTransient(error) && !this.#awaitsFormerSession(error))
          this.failure = asError(error)
        pauseMs = backoffMs(failures++, this.#app.world.random)
      }
      this.backup.update()
      if (!this.#wakeup.hasRung) await this.#wakeup.wait(pauseMs)
    }
  }

  /** The epoch for a commit. The heartbeat thread may have received a newer one. */
  currentEpoch(): number {
    this.#readBackup()
    return Math.max(this.epoch, ...this.#unread.map(({ memberEpoch }) => memberEpoch))
  }

  /** The loop of the thread has begun another round. */
  polled(): void {
    this.#polledAtMs = this.#app.world.clock.monotonicMs()
  }

  /** The thread has exactly these tasks now. */
  acknowledge(owned: TaskSets): void {
    this.#owned = owned
    this.#offsetsDueMs = 0
    this.backup.update()
    this.#wakeup.ring()
  }

  rejoin(): void {
    this.isFenced = this.hasMissedResponse = false
    this.epoch = Epoch.join
    this.target = undefined
    this.#unread = []
    this.acknowledge((this.#assigned = NO_TASKS))
  }

  stop(): void {
    this.#isStopped = true
    this.backup.close()
    this.#wakeup.ring()
  }

  /** A static member that leaves temporarily keeps its tasks until its session ends. */
  async leave(isTemporary: boolean, shutdownApplication: boolean): Promise<void> {
    if (this.epoch === Epoch.join || this.isFenced) return
    await this.#send(
      { memberEpoch: isTemporary ? Epoch.leaveStatic : Epoch.leave, shutdownApplication },
      { timeoutMs: LEAVE_TIMEOUT_MS },
    )
  }

  /** Returns the time until the next one. */
  async #heartbeat(): Promise<number> {
    this.#readBackup()
    for (const response of this.#unread.splice(0)) {
      if (response.memberEpoch >= this.epoch) this.#accept(response)
      else if (response.activeTasks !== null) this.hasMissedResponse = true
    }
    const accepted = this.backup.sending()
    const response = await this.#send({})
    accepted()
    return this.#accept(response)
  }

  #readBackup(): void {
    for (const response of this.backup.takeResponses(HEARTBEAT))
      if (response.errorCode === 0) this.#unread.push(response)
  }

  #prepare(encoder: toolkit.HeartbeatEncoder): toolkit.PreparedHeartbeats | undefined {
    const hasEnded = this.isFenced || this.failure !== undefined
    if (this.epoch === Epoch.join || hasEnded) return undefined
    const { memberId, epoch } = this
    const isStatic = this.#clients.groupInstanceId !== undefined
    return encoder.withEpoch(
      HEARTBEAT.request,
      (memberEpoch) => ({ ...this.#state(), memberEpoch }),
      { memberId, epoch, isStatic, intervalMs: this.#intervalMs },
    )
  }

  get #isStuck(): boolean {
    return (
      !this.isFenced &&
      this.epoch !== Epoch.join &&
      this.#app.world.clock.monotonicMs() - this.#polledAtMs > this.#maxPollIntervalMs
    )
  }

  /**
   * Leaves the group, so that others get the tasks. The thread joins again when its loop continues.
   */
  async #giveUpTasks(): Promise<void> {
    this.#app.logger.warn(
      'The thread has not polled within max.poll.interval.ms and leaves its group',
      { thread: this.#clients.name },
    )
    const leaving = this.leave(this.#clients.groupInstanceId !== undefined, false)
    this.isFenced = true
    // If the request fails, the end of the session has the same effect.
    await leaving.catch(() => undefined)
  }

  /**
   * After a crash, the id of a static member is taken until the session of its former life has
   * ended.
   */
  #awaitsFormerSession(error: unknown): boolean {
    if (!KafkaClientError.is(error, 'UNRELEASED_INSTANCE_ID')) return false
    const { config, logger, world } = this.#app
    if (this.#waitingSinceMs === undefined)
      logger.warn('Waiting until group.instance.id is free', { id: this.#clients.groupInstanceId })
    this.#waitingSinceMs ??= world.clock.monotonicMs()
    return world.clock.monotonicMs() - this.#waitingSinceMs < config.taskTimeoutMs
  }

  async #send(
    fields: protocol.Input<typeof HEARTBEAT.request>,
    options: { timeoutMs?: number } = {},
  ): Promise<Response> {
    const connection = await this.#coordinator.connection()
    if (connection.versionFor(HEARTBEAT.request) === undefined)
      throw new StreamsError(
        'group.protocol=streams needs Apache Kafka 4.2 or later. The broker does not support streams groups: set group.protocol to classic',
      )
    const response = await this.#coordinator
      .callOn(connection, HEARTBEAT, { ...this.#request(), ...fields }, options)
      .catch((error: unknown) => {
        this.hasMissedResponse = this.epoch !== Epoch.join
        throw error
      })
    if (response.errorCode === 0) return response
    const error = this.#coordinator.error(response.errorCode, response.errorMessage)
    if (error.retriable) this.#coordinator.forget()
    throw error
  }

  /** The fields of every heartbeat. */
  #state(): protocol.Input<typeof HEARTBEAT.request> {
    return {
      groupId: this.#app.config.applicationId,
      memberId: this.memberId,
      memberEpoch: this.epoch,
      instanceId: this.#clients.groupInstanceId ?? null,
      endpointInformationEpoch: this.#endpointEpoch,
      ...this.#owned,
    }
  }

  #request(): protocol.Input<typeof HEARTBEAT.request> {
    const { config, instanceId, world } = this.#app
    const sums =
      world.clock.monotonicMs() < this.#offsetsDueMs
        ? undefined
        : [...this.#offsetSums()].filter(([, sum]) => sum >= 0)
    const request = {
      ...this.#state(),
      taskOffsets:
        sums?.map(([id, offset]) => ({
          subtopologyId: String(parseTaskId(id).subtopology),
          partition: parseTaskId(id).partition,
          offset,
        })) ?? null,
    }
    if (this.epoch !== Epoch.join) return request
    return {
      ...request,
      topology: groupTopology(this.#app),
      processId: instanceId,
      rackId: this.#clients.mainSetting('clientRack') ?? null,
      rebalanceTimeoutMs: this.#maxPollIntervalMs,
      userEndpoint: hostOf(config.applicationServer) ?? null,
      clientTags: keyValues(config.clientTags),
    }
  }

  /** Returns the time until the next heartbeat. */
  #accept(response: Response): number {
    const {
      activeTasks,
      standbyTasks,
      warmupTasks,
      partitionsByUserEndpoint,
      heartbeatIntervalMs,
    } = response
    const nowMs = this.#app.world.clock.monotonicMs()
    // A new epoch may stand for new partitions of the same tasks, so the thread looks at them
    // again.
    if (response.memberEpoch !== this.epoch) this.#assigned = { ...this.#assigned }
    // The epoch rises when a member comes or goes.
    if (response.memberEpoch > this.epoch && this.#owned.activeTasks.length > 0)
      this.backup.hasOtherMembers = true
    this.epoch = response.memberEpoch
    this.#intervalMs = heartbeatIntervalMs
    this.#endpointEpoch = response.endpointInformationEpoch
    if (this.#offsetsDueMs <= nowMs) this.#offsetsDueMs = nowMs + response.taskOffsetIntervalMs
    const flat = (topics: readonly { topic: string; partitions: readonly number[] }[]) =>
      topics.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => ({ topic, partition })),
      )
    this.hosts =
      partitionsByUserEndpoint?.map((partition) => ({
        ...partition.userEndpoint,
        active: flat(partition.activePartitions),
        standby: flat(partition.standbyPartitions),
      })) ?? this.hosts
    if (activeTasks !== null)
      this.#assigned = {
        activeTasks,
        standbyTasks: standbyTasks ?? [],
        warmupTasks: warmupTasks ?? [],
      }
    if (response.topologyDescriptionRequired && this.#app.config.topologyDescriptionPushEnabled)
      this.#describe()
    const isReady = this.#checkStatus(response.status ?? [], nowMs)
    if (isReady || this.target !== undefined) this.target = this.#assigned
    return isReady ? heartbeatIntervalMs : Math.min(IMPATIENT_MS, heartbeatIntervalMs)
  }

  /** Returns whether the group assigns tasks. */
  #checkStatus(statuses: NonNullable<Response['status']>, nowMs: number): boolean {
    const detailOf = (code: number): string | undefined =>
      statuses.find((status) => status.statusCode === code)?.statusDetail
    if (detailOf(Status.shutdownApplication) !== undefined) throw new ShutdownRequestedError()
    const mismatch = detailOf(Status.incorrectlyPartitionedTopics)
    if (mismatch !== undefined) throw new TaskAssignmentError(mismatch)
    this.isSourceMissing = detailOf(Status.missingSourceTopics) !== undefined
    const reason = detailOf(Status.missingSourceTopics) ?? detailOf(Status.missingInternalTopics)
    this.#waitingSinceMs = reason === undefined ? undefined : (this.#waitingSinceMs ?? nowMs)
    if (nowMs - (this.#waitingSinceMs ?? nowMs) > this.#app.config.taskTimeoutMs)
      throw new TaskAssignmentError(
        `The group has not become ready within task.timeout.ms: ${reason}`,
      )
    // A delay is a setting of the group and ends by itself, so it has no timeout.
    return reason === undefined && detailOf(Status.assignmentDelayed) === undefined
  }

  #describe(): void {
    const { config, plan } = this.#app
    const request = {
      groupId: config.applicationId,
      memberId: this.memberId,
      topologyEpoch: 0,
      topologyDescription: groupDescription(plan),
    }
    // If this fails, the coordinator asks again.
    this.#coordinator.call(DESCRIPTION, request).catch(() => undefined)
  }
}
