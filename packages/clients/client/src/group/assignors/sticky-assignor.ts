import { inJavaOrder, javaHashCode } from '@samsa/stdx'
import { partitionKey } from '../../topic-partition.ts'
import type { TopicPartition } from '../../topic-partition.ts'
import type { AssignableTopics, Assignor, MemberSubscription } from './assignor.ts'
import { assignConstrained } from './sticky-constrained.ts'
import { GeneralStickyAssignment } from './sticky-general.ts'
import type { StickyResult } from './sticky-input.ts'
import { StickyRackInfo } from './sticky-rack-info.ts'
import {
  decodeGeneration,
  decodeStickyMemory,
  encodeGeneration,
  encodeStickyMemory,
} from './sticky-user-data.ts'
import type { StickyMemory } from './sticky-user-data.ts'

/**
 * Kafka's StickyAssignor: a balanced assignment with as few moves as possible. All partitions are
 * revoked during a rebalance.
 */
export const stickyAssignor: Assignor = {
  name: 'sticky',
  isCooperative: false,
  userData: (owned, generationId) =>
    generationId < 0 && owned.length === 0 ? null : encodeStickyMemory(owned, generationId),
  assign: (topics, members) => assignSticky(topics, members, stickyMemory).assignment,
}

/**
 * Kafka's CooperativeStickyAssignor (KIP-429): members keep their partitions during a rebalance. A
 * partition that moves is first revoked, and assigned to its new owner in the next rebalance.
 */
export const cooperativeStickyAssignor: Assignor = {
  name: 'cooperative-sticky',
  isCooperative: true,
  userData: (_owned, generationId) => encodeGeneration(generationId),
  assign(topics, members) {
    const { assignment, transferring } = assignSticky(topics, members, cooperativeMemory)
    for (const [key, memberId] of transferring ?? changedOwners(members, assignment)) {
      const partitions = assignment.get(memberId) ?? []
      assignment.set(
        memberId,
        partitions.filter(
          (partition) => partitionKey(partition.topic, partition.partition) !== key,
        ),
      )
    }
    return assignment
  },
}

/**
 * Members with the eager protocol have no partitions when they join. Their earlier partitions are
 * in the user data.
 */
function stickyMemory(member: MemberSubscription): StickyMemory {
  if (member.userData === null || member.userData.byteLength === 0)
    return { partitions: [], generation: undefined }
  return decodeStickyMemory(member.userData)
}

function cooperativeMemory(member: MemberSubscription): StickyMemory {
  const generation =
    member.generationId >= 0 ? member.generationId : decodeGeneration(member.userData)
  return { partitions: member.ownedPartitions, generation }
}

function assignSticky(
  all: AssignableTopics,
  unordered: ReadonlyMap<string, MemberSubscription>,
  memoryOf: (member: MemberSubscription) => StickyMemory,
): StickyResult {
  const members = new Map<string, MemberSubscription>()
  for (const memberId of inJavaOrder([...unordered.keys()], javaHashCode)) {
    const member = unordered.get(memberId)
    if (member !== undefined) members.set(memberId, member)
  }
  const subscribed = new Set([...members.values()].flatMap((member) => member.topics))
  const topics: AssignableTopics = new Map(
    [...all].filter(([topic, partitions]) => subscribed.has(topic) && partitions.length > 0),
  )
  const memories = new Map([...members].map(([memberId, member]) => [memberId, memoryOf(member)]))
  const { owned, contested, maxGeneration } = claims(topics, members, memories)
  const input = {
    topics,
    members,
    racks: new StickyRackInfo(topics, members),
    owned,
    contested,
    memories,
    maxGeneration,
  }
  return haveEqualSubscriptions(members)
    ? assignConstrained(input)
    : { assignment: new GeneralStickyAssignment(input).build(), transferring: undefined }
}

function haveEqualSubscriptions(members: ReadonlyMap<string, MemberSubscription>): boolean {
  const [first, ...others] = members.values()
  const wanted = new Set(first?.topics)
  return others.every(
    ({ topics }) => topics.length === wanted.size && topics.every((topic) => wanted.has(topic)),
  )
}

/**
 * The owner of each partition. If two members claim a partition, the one with the newer generation
 * owns it.
 */
function claims(
  topics: AssignableTopics,
  members: ReadonlyMap<string, MemberSubscription>,
  memories: ReadonlyMap<string, StickyMemory>,
): { owned: Map<string, TopicPartition[]>; contested: Set<string>; maxGeneration: number } {
  const owned = new Map<string, TopicPartition[]>()
  const contested = new Set<string>()
  const owners = new Map<string, string>()
  let maxGeneration = -1
  const disown = (memberId: string, key: string): void => {
    const partitions = owned.get(memberId)
    const at =
      partitions?.findIndex(
        (partition) => partitionKey(partition.topic, partition.partition) === key,
      ) ?? -1
    if (at >= 0) partitions?.splice(at, 1)
  }
  for (const [memberId, { partitions, generation = -1 }] of memories) {
    maxGeneration = Math.max(maxGeneration, generation)
    const mine: TopicPartition[] = []
    owned.set(memberId, mine)
    for (const partition of partitions) {
      if (!topics.has(partition.topic)) continue
      const key = partitionKey(partition.topic, partition.partition)
      const other = owners.get(key)
      if (other === undefined) {
        mine.push(partition)
        owners.set(key, memberId)
        continue
      }
      // Kafka compares with the generation in the subscription, which old members with the eager
      // protocol do not send.
      const otherGeneration = members.get(other)?.generationId ?? -1
      if (generation === otherGeneration) {
        contested.add(key)
        disown(other, key)
        owners.set(key, memberId)
      } else if (generation > otherGeneration) {
        mine.push(partition)
        disown(other, key)
        owners.set(key, memberId)
      }
    }
  }
  return { owned, contested, maxGeneration }
}

function changedOwners(
  members: ReadonlyMap<string, MemberSubscription>,
  assignment: ReadonlyMap<string, readonly TopicPartition[]>,
): Map<string, string> {
  const added = new Map<string, string>()
  const revoked = new Set<string>()
  for (const [memberId, partitions] of assignment) {
    const before = new Set(
      (members.get(memberId)?.ownedPartitions ?? []).map((partition) =>
        partitionKey(partition.topic, partition.partition),
      ),
    )
    const after = new Set(
      partitions.map((partition) => partitionKey(partition.topic, partition.partition)),
    )
    for (const key of after) if (!before.has(key)) added.set(key, memberId)
    for (const key of before) if (!after.has(key)) revoked.add(key)
  }
  for (const key of added.keys()) if (!revoked.has(key)) added.delete(key)
  return added
}
