import { SmallMap } from '../small-map.ts'
import type { ConsumerMember } from './consumer-member.ts'
import type { PartitionEpochs } from './partitions.ts'

/**
 * The partitions that members own or have yet to revoke, with the owner's epoch. A partition has at
 * most one owner.
 */
export class PartitionOwners {
  readonly #epochs = new SmallMap<string, Map<number, number>>()

  isFree(topicId: string, partition: number): boolean {
    return this.#epochs.get(topicId)?.has(partition) !== true
  }

  add(member: ConsumerMember): void {
    this.#add(member.assigned, member.memberEpoch)
    this.#add(member.pendingRevocation, member.memberEpoch)
  }

  remove(member: ConsumerMember): void {
    this.#remove(member.assigned, member.memberEpoch)
    this.#remove(member.pendingRevocation, member.memberEpoch)
  }

  #add(partitions: PartitionEpochs, memberEpoch: number): void {
    for (const [topicId, indexes] of partitions) {
      let epochs = this.#epochs.get(topicId)
      if (epochs === undefined) this.#epochs.set(topicId, (epochs = new Map()))
      for (const partition of indexes.keys()) epochs.set(partition, memberEpoch)
    }
  }

  /**
   * During loading, the next owner's record may come first. The partition then stays with that
   * owner.
   */
  #remove(partitions: PartitionEpochs, memberEpoch: number): void {
    for (const [topicId, indexes] of partitions) {
      const epochs = this.#epochs.get(topicId)
      if (epochs === undefined) continue
      for (const partition of indexes.keys())
        if (epochs.get(partition) === memberEpoch) epochs.delete(partition)
      if (epochs.size === 0) this.#epochs.delete(topicId)
    }
  }
}
