import { errors } from '@samsa/protocol'
import type {
  StreamsGroupMetadataValue,
  StreamsGroupTopologyDescriptionUpdateRequest,
} from '@samsa/protocol'
import type { CommitIdentity, CommitVerdict } from '../group.ts'
import type { Layout } from './layout.ts'
import { isReconciledTo } from './streams-member.ts'
import type { StreamsMember, TaskOffsets } from './streams-member.ts'
import { taskId } from './tasks.ts'
import type { TaskId, Tasks } from './tasks.ts'
import { inputsOf } from './topology.ts'
import type { Topology } from './topology.ts'

export type StreamsGroupState =
  | 'Empty'
  | 'NotReady'
  | 'Assigning'
  | 'Reconciling'
  | 'Stable'
  | 'Dead'

/**
 * What a group knows beside its records. Another coordinator starts without it, and learns it from
 * heartbeats.
 */
interface Unlogged {
  /** The last layout, with the hash of the topics that it was made for. */
  layout?: Layout & { readonly metadataHash: bigint }
  readonly offsets: Map<
    string,
    { readonly taskOffsets: TaskOffsets; readonly taskEndOffsets: TaskOffsets }
  >
  /**
   * Members that reported other tasks than theirs while the target was delayed. They get theirs
   * after the delay, even if they do not report again.
   */
  readonly behind: Set<string>
  /** The first member that asked the whole application to stop. */
  shutdownRequester?: string | undefined
  /** Rises when the partitions behind an endpoint change. */
  endpointEpoch: number
  /** The nodes of the topology (KIP-1331). */
  description?: StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription']
  descriptionRequestedMs: number
}

/** From this version on an offset commit can carry a member epoch. */
const EPOCH_COMMIT_VERSION = 9

/** A streams group of KIP-1071. Except for `unlogged`, it changes only when records are applied. */
export class StreamsGroup {
  readonly type = 'streams'
  readonly protocolType = 'streams'
  readonly groupId: string
  metadata: StreamsGroupMetadataValue = {
    epoch: 1,
    metadataHash: 0n,
    validatedTopologyEpoch: -1,
    lastAssignmentConfigs: [],
    storedDescriptionTopologyEpoch: -1,
    failedDescriptionTopologyEpoch: -1,
  }
  /**
   * The tasks that each member should have, and the group epoch and time for which they were
   * computed.
   */
  readonly target = { epoch: 1, timestampMs: 0, tasks: new Map<string, Tasks>() }
  readonly unlogged: Unlogged = {
    offsets: new Map(),
    behind: new Set(),
    endpointEpoch: 0,
    descriptionRequestedMs: -Infinity,
  }
  readonly #members = new Map<string, StreamsMember>()
  readonly #staticMembers = new Map<string, StreamsMember>()
  readonly #holders = new Map<TaskId, Set<StreamsMember>>()
  #topology: Topology | undefined
  #subtopologyByTopic = new Map<string, string>()

  constructor(groupId: string) {
    this.groupId = groupId
  }

  get members(): ReadonlyMap<string, StreamsMember> {
    return this.#members
  }

  get topology(): Topology | undefined {
    return this.#topology
  }

  set topology(topology: Topology | undefined) {
    this.#topology = topology
    this.#subtopologyByTopic = new Map(
      topology?.subtopologies.flatMap((subtopology) =>
        inputsOf(subtopology).map((name) => [name, subtopology.subtopologyId]),
      ),
    )
  }

  get state(): StreamsGroupState {
    if (this.#members.size === 0) return 'Empty'
    if (this.#topology?.epoch !== this.metadata.validatedTopologyEpoch) return 'NotReady'
    if (this.metadata.epoch > this.target.epoch) return 'Assigning'
    return this.#members.values().every((member) => isReconciledTo(member, this.target.epoch))
      ? 'Stable'
      : 'Reconciling'
  }

  staticMember(instanceId: string | null): StreamsMember | undefined {
    return instanceId === null ? undefined : this.#staticMembers.get(instanceId)
  }

  /** The members that have a task in any role, or have not given it up yet. */
  holdersOf(task: TaskId): StreamsMember[] {
    return [...(this.#holders.get(task) ?? [])]
  }

  isSubscribedTo(topic: string): boolean {
    return this.#members.size > 0 && this.#subtopologyByTopic.has(topic)
  }

  /** Adds a member, or replaces the one with the same id. */
  updateMember(member: StreamsMember): void {
    this.#release(member.memberId)
    this.#members.set(member.memberId, member)
    if (member.metadata.instanceId !== null)
      this.#staticMembers.set(member.metadata.instanceId, member)
    for (const task of heldBy(member))
      this.#holders.set(task, (this.#holders.get(task) ?? new Set<StreamsMember>()).add(member))
  }

  removeMember(memberId: string): void {
    this.#release(memberId)
    this.#members.delete(memberId)
    this.target.tasks.delete(memberId)
    this.unlogged.offsets.delete(memberId)
    this.unlogged.behind.delete(memberId)
    if (this.#members.size === 0) this.unlogged.shutdownRequester = undefined
  }

  /**
   * Whether a member may commit offsets. With an older epoch it may commit only for tasks that it
   * has run since that epoch.
   */
  commitVerdict({
    memberId,
    generationIdOrMemberEpoch: epoch,
    groupInstanceId,
    isTransactional,
    apiVersion,
  }: CommitIdentity): CommitVerdict {
    if (epoch < 0 && this.#members.size === 0) return 0
    const isAnonymousTransaction =
      isTransactional && epoch === -1 && memberId === '' && groupInstanceId === null
    if (isAnonymousTransaction) return 0
    const member = this.#members.get(memberId)
    if (member === undefined) return errors.UNKNOWN_MEMBER_ID.code
    if (!isTransactional && apiVersion < EPOCH_COMMIT_VERSION)
      return errors.UNSUPPORTED_VERSION.code
    if (epoch >= member.memberEpoch) return this.fetchError(memberId, epoch)
    return (_topicId, partition, topic) => {
      const subtopologyId = this.#subtopologyByTopic.get(topic)
      const since =
        subtopologyId === undefined
          ? undefined
          : member.activeSince.get(taskId(subtopologyId, partition))
      return since === undefined || epoch < since ? errors.STALE_MEMBER_EPOCH.code : 0
    }
  }

  /** The error of an offset fetch, 0 if it is allowed. */
  fetchError(memberId: string | null, memberEpoch: number): number {
    if (memberId === null && memberEpoch < 0) return 0
    const member = this.#members.get(memberId ?? '')
    if (member === undefined) return errors.UNKNOWN_MEMBER_ID.code
    return memberEpoch === member.memberEpoch ? 0 : errors.STALE_MEMBER_EPOCH.code
  }

  #release(memberId: string): void {
    const member = this.#members.get(memberId)
    if (member === undefined) return
    const { instanceId } = member.metadata
    if (instanceId !== null && this.#staticMembers.get(instanceId) === member)
      this.#staticMembers.delete(instanceId)
    for (const task of heldBy(member)) this.#holders.get(task)?.delete(member)
  }
}

function heldBy({ assigned, revoking }: StreamsMember): TaskId[] {
  return [...assigned.keys(), ...revoking.keys()]
}
