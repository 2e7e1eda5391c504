import type { PartitionRegistration } from '../image/metadata-image.ts'
import { directoryOf } from '../image/partition-registration.ts'

/** Directory ids from a heartbeat. Those that are hung are also among the slow ones. */
export interface DiskReport {
  readonly slowLogDirs: readonly string[]
  readonly hungLogDirs: readonly string[]
}

interface BrokerDisks {
  readonly slowLogDirs: readonly string[]
  /** The partitions whose leaders have moved away from the broker, and not yet back. */
  readonly moved: Set<string>
}

/**
 * The slow directories that brokers have reported. Only the active controller has this state; the
 * next heartbeats tell a new one.
 */
export class DiskReports {
  readonly #brokers = new Map<number, BrokerDisks>()

  /** Begins with an empty set of partitions, and returns the former state. */
  report(brokerId: number, { slowLogDirs }: DiskReport): BrokerDisks {
    const before = this.of(brokerId)
    this.#brokers.set(brokerId, { slowLogDirs, moved: new Set() })
    return before
  }

  of(brokerId: number): BrokerDisks {
    return this.#brokers.get(brokerId) ?? { slowLogDirs: [], moved: new Set() }
  }

  hasSlow(brokerId: number): boolean {
    return (this.#brokers.get(brokerId)?.slowLogDirs.length ?? 0) > 0
  }

  isSlow(partition: PartitionRegistration, replica: number): boolean {
    const slow = this.#brokers.get(replica)?.slowLogDirs
    return slow?.includes(directoryOf(partition, replica) ?? '') === true
  }
}
