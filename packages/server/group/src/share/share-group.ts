import { errors, Rejection } from '@samsa/protocol'
import { LEAVE_EPOCH } from '../consumer/consumer-member.ts'
import { NO_PARTITIONS, toPartitions } from '../consumer/partitions.ts'
import type { Partitions } from '../consumer/partitions.ts'
import { Subscriptions } from '../consumer/subscriptions.ts'
import type { SubscriptionCounts } from '../consumer/subscriptions.ts'
import { ModernGroup } from '../modern/modern-group.ts'
import type { ShareGroupRecord } from '../record.ts'

export type ShareGroupState = 'Empty' | 'Stable' | 'Dead'

/** A member of a share group. It is immutable: an update replaces it. */
export interface ShareMember {
  readonly memberId: string
  readonly memberEpoch: number
  /** The member may still send this epoch if the response with the new one was lost. */
  readonly previousMemberEpoch: number
  readonly rackId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly subscribedTopicNames: ReadonlySet<string>
  readonly assigned: Partitions
}

/** The partitions for which share coordinators keep state. Only initialized ones are assigned. */
export interface StatePartitions {
  readonly initializing: Partitions
  readonly initialized: Partitions
  /** Ids of the topics whose state is being deleted. */
  readonly deleting: ReadonlySet<string>
}

export function newShareMember(memberId: string): ShareMember {
  const epochs = { memberEpoch: 0, previousMemberEpoch: -1 }
  return {
    memberId,
    ...epochs,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: new Set(),
    assigned: NO_PARTITIONS,
  }
}

/**
 * A share group (KIP-932). Several members may have the same partition, so no member waits for
 * another to revoke it.
 */
export class ShareGroup extends ModernGroup {
  readonly type = 'share'
  readonly protocolType = 'share'
  readonly target = { epoch: 1, timestampMs: 0, members: new Map<string, Partitions>() }
  statePartitions: StatePartitions = {
    initializing: NO_PARTITIONS,
    initialized: NO_PARTITIONS,
    deleting: new Set(),
  }
  /**
   * When this coordinator last asked for the initialization of a topic, by topic id. It is not in
   * the log: a new coordinator asks again.
   */
  readonly initializingSinceMs = new Map<string, number>()
  readonly #members = new Map<string, ShareMember>()
  readonly #subscriptions = new Subscriptions()

  get members(): ReadonlyMap<string, ShareMember> {
    return this.#members
  }

  get state(): ShareGroupState {
    return this.#members.size === 0 ? 'Empty' : 'Stable'
  }

  get subscribedTopics(): SubscriptionCounts {
    return this.#subscriptions.topics
  }

  isSubscribedTo(topic: string): boolean {
    return this.subscribedTopics.has(topic)
  }

  /** The subscribed topics once a member has these subscriptions. */
  subscribedTopicsWith(memberId: string, names: Iterable<string>): SubscriptionCounts {
    const subscriptions = new Subscriptions(this.subscribedTopics)
    subscriptions.replaceNames(this.#members.get(memberId)?.subscribedTopicNames ?? [], names)
    return subscriptions.topics
  }

  /** A share group has no committed offsets. */
  commitVerdict(): number {
    return errors.GROUP_ID_NOT_FOUND.code
  }

  /** The caller handles the group's own tombstone. */
  apply({ type, key, value }: ShareGroupRecord): void {
    switch (type) {
      case 'ShareGroupMetadata':
        if (value === null) return
        this.groupEpoch = value.epoch
        this.metadataHash = value.metadataHash
        return
      case 'ShareGroupMemberMetadata': {
        const names = new Set(value?.subscribedTopicNames)
        this.#subscriptions.replaceNames(
          this.#members.get(key.memberId)?.subscribedTopicNames ?? [],
          names,
        )
        if (value === null) {
          this.#members.delete(key.memberId)
          this.target.members.delete(key.memberId)
        } else
          this.#update(key.memberId, {
            rackId: value.rackId,
            clientId: value.clientId,
            clientHost: value.clientHost,
            subscribedTopicNames: names,
          })
        return
      }
      case 'ShareGroupTargetAssignmentMember':
        if (value === null) this.target.members.delete(key.memberId)
        else this.target.members.set(key.memberId, toPartitions(value.topicPartitions))
        return
      case 'ShareGroupTargetAssignmentMetadata':
        this.target.epoch = value?.assignmentEpoch ?? -1
        this.target.timestampMs = value?.assignmentTimestamp ?? 0
        return
      case 'ShareGroupCurrentMemberAssignment':
        if (value === null && !this.#members.has(key.memberId)) return
        this.#update(key.memberId, {
          memberEpoch: value?.memberEpoch ?? LEAVE_EPOCH,
          previousMemberEpoch: value?.previousMemberEpoch ?? LEAVE_EPOCH,
          assigned: toPartitions(value?.assignedPartitions ?? []),
        })
        return
      case 'ShareGroupStatePartitionMetadata':
        this.statePartitions = {
          initializing: toPartitions(value?.initializingTopics ?? []),
          initialized: toPartitions(value?.initializedTopics ?? []),
          deleting: new Set(value?.deletingTopics.map(({ topicId }) => topicId)),
        }
    }
  }

  #update(memberId: string, changes: Partial<ShareMember>): void {
    this.#members.set(memberId, {
      ...(this.#members.get(memberId) ?? newShareMember(memberId)),
      ...changes,
    })
  }
}

/** The group if it is a share group. */
export function asShareGroup(group: object | undefined, groupId: string): ShareGroup | Rejection {
  if (group instanceof ShareGroup) return group
  return new Rejection(
    'GROUP_ID_NOT_FOUND',
    group === undefined ? `Group ${groupId} not found.` : `Group ${groupId} is not a share group.`,
  )
}
