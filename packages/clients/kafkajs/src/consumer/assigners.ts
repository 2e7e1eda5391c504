import type { Assignor, TopicPartition } from '@samsa/client'
import { AssignerProtocol } from './assigner-protocol.ts'
import type { Logger } from '../logger.ts'
import type { PartitionMetadata } from '../producer/types.ts'

export interface GroupMember {
  memberId: string
  memberMetadata: Buffer
}

export interface GroupMemberAssignment {
  memberId: string
  memberAssignment: Buffer
}

export interface Assigner {
  name: string
  version: number
  /**
   * Runs on the group's leader in each rebalance, and returns assignments that
   * {@link AssignerProtocol} has encoded. A member that is left out gets no partitions.
   */
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>
  /** Returns this member's encoded subscription. Its `userData` reaches the leader's `assign`. */
  protocol(subscription: { topics: string[] }): GroupState
}

export interface GroupState {
  name: string
  metadata: Buffer
}

/** The methods of the cluster that an assigner can call. */
export interface Cluster {
  /** The partitions of a topic that is being assigned; empty for any other topic. */
  findTopicPartitionMetadata(topic: string): PartitionMetadata[]
}

export type PartitionAssigner = (config: {
  readonly cluster: Cluster
  readonly groupId: string
  readonly logger: Logger
}) => Assigner

/**
 * Assigns the partitions of all topics to the members in turn, in the order of their member ids.
 */
const roundRobin: PartitionAssigner = ({ cluster }) => ({
  name: 'RoundRobinAssigner',
  version: 0,
  async assign({ members, topics }) {
    const memberIds = members.map(({ memberId }) => memberId).sort()
    const shares = new Map<string, Map<string, number[]>>()
    let turn = 0
    for (const topic of topics) {
      for (const { partitionId } of cluster.findTopicPartitionMetadata(topic)) {
        const memberId = memberIds[turn++ % memberIds.length] ?? ''
        const share = shares.get(memberId) ?? new Map<string, number[]>()
        shares.set(memberId, share)
        const numbers = share.get(topic) ?? []
        share.set(topic, numbers)
        numbers.push(partitionId)
      }
    }
    return [...shares].map(([memberId, assignment]) => ({
      memberId,
      memberAssignment: AssignerProtocol.MemberAssignment.encode({
        version: this.version,
        assignment: Object.fromEntries(assignment),
      }),
    }))
  },
  protocol({ topics }) {
    return {
      name: this.name,
      metadata: AssignerProtocol.MemberMetadata.encode({ version: this.version, topics }),
    }
  },
})

/** The built-in assigners, for `partitionAssigners` of a consumer. */
export const PartitionAssigners = {
  /** The default: deals the partitions of all topics to the members, in the order of their ids. */
  roundRobin,
} as const

export interface AssignorOptions {
  readonly groupId: string
  readonly logger: Logger
  /** The topics that this member subscribes to. */
  readonly topics: () => string[]
  /** The partitions of a topic from the last metadata. */
  readonly known: (topic: string) => readonly PartitionMetadata[] | undefined
}

/** Converts an assigner of kafkajs to an assignor of the native client. */
export function nativeAssignor(
  create: PartitionAssigner,
  { groupId, logger, topics, known }: AssignorOptions,
): Assignor {
  const partitions = new Map<string, PartitionMetadata[]>()
  const userDataByMember = new Map<string, Uint8Array | undefined>()
  const assigner = create({
    cluster: { findTopicPartitionMetadata: (topic) => partitions.get(topic) ?? [] },
    groupId,
    logger,
  })
  return {
    name: assigner.name,
    isCooperative: false,
    // The leader assigns its own topics to all members, and each member ignores topics that it does
    // not subscribe to.
    ignoresUnsubscribed: true,
    userData() {
      const { userData } = AssignerProtocol.MemberMetadata.decode(
        assigner.protocol({ topics: topics() }).metadata,
      )
      return userData.length === 0 ? null : userData
    },
    assignmentData: (memberId) => userDataByMember.get(memberId) ?? null,
    async assign(assignable, members) {
      userDataByMember.clear()
      partitions.clear()
      for (const [topic, topicPartitions] of assignable) {
        partitions.set(
          topic,
          topicPartitions.map(
            ({ partition }) =>
              known(topic)?.find(({ partitionId }) => partitionId === partition) ?? bare(partition),
          ),
        )
      }
      const assigned = await assigner.assign({
        members: [...members].map(([memberId, subscription]) => ({
          memberId,
          memberMetadata: AssignerProtocol.MemberMetadata.encode({
            version: assigner.version,
            topics: [...subscription.topics],
            ...(subscription.userData === null ? {} : { userData: subscription.userData }),
          }),
        })),
        // As in kafkajs, topics that the leader does not subscribe to are not assigned.
        topics: topics().filter((topic) => assignable.has(topic)),
      })
      const found = new Map<string, TopicPartition[]>(
        [...members.keys()].map((memberId) => [memberId, []]),
      )
      for (const { memberId, memberAssignment } of assigned) {
        const decoded = AssignerProtocol.MemberAssignment.decode(memberAssignment)
        const list = Object.entries(decoded?.assignment ?? {}).flatMap(([topic, numbers]) =>
          numbers.map((partition) => ({ topic, partition })),
        )
        found.set(memberId, list)
        userDataByMember.set(memberId, decoded?.userData)
      }
      return found
    },
  }
}

function bare(partitionId: number): PartitionMetadata {
  return { partitionErrorCode: 0, partitionId, leader: -1, replicas: [], isr: [] }
}
