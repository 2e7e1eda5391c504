import { errors } from '@samsa/protocol'
import type { CommitIdentity, CommitVerdict } from '../group.ts'
import { ModernGroup } from '../modern/modern-group.ts'
import { addCount, SmallMap } from '../small-map.ts'
import { isReconciledTo, regexOf } from './consumer-member.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { PartitionOwners } from './partition-owners.ts'
import { Subscriptions } from './subscriptions.ts'
import type { SubscriptionCounts } from './subscriptions.ts'
import { TargetAssignment } from './target-assignment.ts'

export type ConsumerGroupState = 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' | 'Dead'

/** The topics that a regular expression matched, and when it was resolved. */
export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>
  /** The version of the topic metadata. */
  readonly version: number
  readonly timestampMs: number
}

/** A consumer group of KIP-848. */
export class ConsumerGroup extends ModernGroup {
  readonly type = 'consumer'
  readonly protocolType = 'consumer'
  /** A record of before Kafka 4.1 that the next change of the metadata hash removes. */
  hasPartitionMetadataRecord = false
  readonly target = new TargetAssignment()
  readonly owners = new PartitionOwners()
  readonly #members = new SmallMap<string, ConsumerMember>()
  readonly #staticMembers = new SmallMap<string, string>()
  readonly #assignors = new SmallMap<string, number>()
  readonly #regexes = new SmallMap<string, number>()
  readonly #resolvedRegexes = new SmallMap<string, ResolvedRegex>()
  readonly #subscriptions = new Subscriptions()
  /** The members that have reached their target assignment, by member epoch. */
  readonly #stableByEpoch = new SmallMap<number, number>()
  readonly #classicProtocols = new SmallMap<string, number>()
  #classicCount = 0

  get members(): ReadonlyMap<string, ConsumerMember> {
    return this.#members
  }

  get state(): ConsumerGroupState {
    if (this.#members.size === 0) return 'Empty'
    if (this.groupEpoch > this.target.epoch) return 'Assigning'
    return this.#stableByEpoch.get(this.target.epoch) === this.#members.size
      ? 'Stable'
      : 'Reconciling'
  }

  get staticMembers(): ReadonlyMap<string, string> {
    return this.#staticMembers
  }

  staticMember(instanceId: string): ConsumerMember | undefined {
    return this.#members.get(this.#staticMembers.get(instanceId) ?? '')
  }

  get classicMemberCount(): number {
    return this.#classicCount
  }

  /** Regular expressions with the number of members that subscribe by them. */
  get regexes(): ReadonlyMap<string, number> {
    return this.#regexes
  }

  get resolvedRegexes(): ReadonlyMap<string, ResolvedRegex> {
    return this.#resolvedRegexes
  }

  get subscribedTopics(): SubscriptionCounts {
    return this.#subscriptions.topics
  }

  isSubscribedTo(topic: string): boolean {
    return this.#subscriptions.topics.has(topic)
  }

  /**
   * The assignor that most members prefer once a member has been replaced. A tie goes to the new
   * one, then to the last by name, as with Java's hash order.
   */
  preferredAssignor(before?: ConsumerMember, after?: ConsumerMember): string | undefined {
    const counts = new SmallMap(this.#assignors)
    addCount(counts, before?.serverAssignor, -1)
    addCount(counts, after?.serverAssignor, 1)
    const rank = (name: string): number => Number(!this.#assignors.has(name))
    const [best] = [...counts].sort(
      ([a, count], [b, otherCount]) => otherCount - count || rank(b) - rank(a) || (a < b ? 1 : -1),
    )
    return best?.[0]
  }

  /**
   * Whether a classic member with these protocols has one in common with all other classic members.
   */
  supportsClassicProtocols(protocolType: string, names: readonly string[]): boolean {
    if (protocolType !== this.protocolType) return false
    if (this.#members.size === 0) return names.length > 0
    return names.some((name) => (this.#classicProtocols.get(name) ?? 0) === this.#classicCount)
  }

  /** Adds a member, or replaces the one with the same id. */
  updateMember(member: ConsumerMember): void {
    const before = this.#members.get(member.memberId)
    this.#count(before, member)
    this.#members.set(member.memberId, member)
    if (before !== undefined) {
      this.owners.remove(before)
      if (before.instanceId !== member.instanceId) this.#releaseInstanceId(before)
    }
    this.owners.add(member)
    if (member.instanceId !== null) this.#staticMembers.set(member.instanceId, member.memberId)
  }

  /** Also removes its target, whose own tombstone compaction may have dropped (KAFKA-21102). */
  removeMember(memberId: string): void {
    this.target.delete(memberId)
    const member = this.#members.get(memberId)
    if (member === undefined) return
    this.#count(member, undefined)
    this.#members.delete(memberId)
    this.owners.remove(member)
    this.#releaseInstanceId(member)
  }

  /** Releases the instance id unless another member has taken it over. */
  #releaseInstanceId({ instanceId, memberId }: ConsumerMember): void {
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId)
      this.#staticMembers.delete(instanceId)
  }

  resolveRegex(regex: string, resolved: ResolvedRegex | undefined): void {
    this.#subscriptions.replaceMatches(
      this.#resolvedRegexes.get(regex)?.topics ?? [],
      resolved?.topics ?? [],
    )
    if (resolved === undefined) this.#resolvedRegexes.delete(regex)
    else this.#resolvedRegexes.set(regex, resolved)
  }

  /**
   * Whether a member may commit offsets. With an older epoch it may commit only partitions that it
   * has owned since that epoch.
   */
  commitVerdict({
    memberId,
    generationIdOrMemberEpoch: epoch,
    ...identity
  }: CommitIdentity): CommitVerdict {
    if (epoch < 0 && this.#members.size === 0) return 0
    const isAnonymous = epoch === -1 && memberId === '' && identity.groupInstanceId === null
    if (identity.isTransactional && isAnonymous) return 0
    const member = this.#members.get(memberId)
    if (member === undefined) return errors.UNKNOWN_MEMBER_ID.code
    if (
      !identity.isTransactional &&
      member.classic === null &&
      identity.apiVersion < CONSUMER_COMMIT_VERSION
    ) {
      return errors.UNSUPPORTED_VERSION.code
    }
    if (epoch === member.memberEpoch) return 0
    const stale = staleEpochOf(member)
    if (epoch > member.memberEpoch) return stale
    return (topicId, partition) => {
      const since =
        member.assigned.get(topicId)?.get(partition) ??
        member.pendingRevocation.get(topicId)?.get(partition)
      return since === undefined || epoch < since ? stale : 0
    }
  }

  /**
   * The error of an offset fetch, 0 if it is allowed. Requests without a member id are always
   * allowed.
   */
  fetchError(memberId: string | null, memberEpoch: number): number {
    if (memberId === null && memberEpoch < 0) return 0
    // Kafka fails on such a request.
    if (memberId === null) return errors.UNKNOWN_SERVER_ERROR.code
    const member = this.#members.get(memberId)
    if (member === undefined) return errors.UNKNOWN_MEMBER_ID.code
    return memberEpoch === member.memberEpoch ? 0 : staleEpochOf(member)
  }

  #count(before: ConsumerMember | undefined, after: ConsumerMember | undefined): void {
    this.#subscriptions.replaceNames(
      before?.subscribedTopicNames ?? [],
      after?.subscribedTopicNames ?? [],
    )
    for (const [member, by] of [
      [before, -1],
      [after, 1],
    ] as const) {
      if (member === undefined) continue
      addCount(this.#assignors, member.serverAssignor, by)
      addCount(this.#regexes, regexOf(member), by)
      if (isReconciledTo(member, member.memberEpoch)) {
        const next = (this.#stableByEpoch.get(member.memberEpoch) ?? 0) + by
        if (next === 0) this.#stableByEpoch.delete(member.memberEpoch)
        else this.#stableByEpoch.set(member.memberEpoch, next)
      }
      if (member.classic === null) continue
      this.#classicCount += by
      // A client may name a protocol twice.
      for (const name of new Set(
        member.classic.supportedProtocols.map((protocol) => protocol.name),
      ))
        addCount(this.#classicProtocols, name, by)
    }
  }
}

/** From this version on an offset commit can carry a member epoch. */
const CONSUMER_COMMIT_VERSION = 9

/** Classic members get a different error code for a stale epoch. */
function staleEpochOf(member: ConsumerMember): number {
  return member.classic === null ? errors.STALE_MEMBER_EPOCH.code : errors.ILLEGAL_GENERATION.code
}
