import { backoffMs } from '@samsa/ports'
import type { Cluster } from '../cluster.ts'
import type { Deadline } from '../deadline.ts'
import type { ConsumerValues } from '../consumer/consumer-config.ts'
import { ClassicMember } from './classic-member.ts'
import { pollTimeoutMessage } from './classic-membership.ts'
import { ConsumerMember } from './consumer-member.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import type { GroupMember, GroupMembershipOperation, PartitionHost } from './group-member.ts'
import { NO_MEMBER } from './group-offsets.ts'
import type { CommitIdentity, Identities } from './group-offsets.ts'

/**
 * The membership of a consumer in its group. It begins when the consumer subscribes and ends when
 * it unsubscribes or closes.
 */
export class GroupMembership implements Identities {
  readonly #cluster: Cluster
  readonly #coordinator: GroupCoordinator
  readonly #settings: ConsumerValues
  #member: GroupMember | undefined

  constructor(cluster: Cluster, coordinator: GroupCoordinator, settings: ConsumerValues) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#settings = settings
  }

  /** undefined while the consumer is not subscribed. */
  get member(): GroupMember | undefined {
    return this.#member
  }

  /** The subscription is new or has changed. `host` assigns and revokes the partitions. */
  subscribed(host: PartitionHost): void {
    if (this.#member === undefined) this.#member = this.#newMember(host)
    else this.#member.subscriptionChanged()
  }

  async leave(operation: GroupMembershipOperation, deadline: Deadline): Promise<void> {
    await deadline.allow(this.#member?.leave(operation, deadline.rest.timeoutMs))
    this.#member = undefined
  }

  identity(): CommitIdentity {
    return this.#member?.identity() ?? NO_MEMBER
  }

  asMember(): { readonly memberId: string; readonly memberEpoch: number } | undefined {
    return this.#member?.asMember()
  }

  rejected(errorCode: number): void {
    this.#member?.rejected(errorCode)
  }

  wasBlocked(): boolean {
    return (this.#member?.backup.blockedMs ?? 0) > 0
  }

  #newMember(host: PartitionHost): GroupMember {
    const [cluster, settings] = [this.#cluster, this.#settings]
    const shared = {
      groupInstanceId: settings.groupInstanceId,
      rackId: settings.clientRack === '' ? undefined : settings.clientRack,
      heartbeatIntervalMs: settings.heartbeatIntervalMs,
      heartbeatThread: settings.heartbeatThread,
      maxPollIntervalMs: settings.maxPollIntervalMs,
      backoffMs: (failures: number) => {
        cluster.overrides.failed?.('join', failures, this.#coordinator.lastFailure)
        return backoffMs(failures, cluster.world.random, cluster.retryBackoff)
      },
    }
    if (settings.groupProtocol === 'consumer') {
      const serverAssignor = settings.groupRemoteAssignor
      return new ConsumerMember(cluster, this.#coordinator, host, {
        ...shared,
        serverAssignor,
        pollTimeoutMessage,
      })
    }
    const { sessionTimeoutMs, partitionAssignmentStrategy } = settings
    return new ClassicMember(cluster, this.#coordinator, host, {
      ...shared,
      sessionTimeoutMs,
      assignors: partitionAssignmentStrategy,
    })
  }
}
