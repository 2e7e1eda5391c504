// The input and the output of the planner. Traffic is in bytes per second.
import type { Assignment } from '@samsa/operations'
import type { BrokerLocation } from '@samsa/health'
import type { GoalName } from './goals.ts'

export interface BrokerModel extends BrokerLocation {
  /** A `leaving` broker is emptied. A `closed` one keeps its replicas, but gets no more. */
  readonly role: 'open' | 'leaving' | 'closed'
  /** The bytes of its logs and its free space together. Undefined: unlimited. */
  readonly diskCapacity?: number | undefined
  /** In each direction. Undefined: unlimited. */
  readonly networkCapacity?: number | undefined
}

export interface PartitionModel extends Assignment {
  /** If it is not the first replica, the plan has an election. */
  readonly leaderId?: number | undefined
  /** The wanted number of replicas; by default the present one. */
  readonly replicaCount?: number | undefined
  readonly sizeBytes: number
  /** From producers. */
  readonly trafficIn: number
  /** To consumers. */
  readonly trafficOut: number
  /** Only hard goals may move it. */
  readonly isPinned?: boolean | undefined
}

export interface ClusterModel {
  /** A broker that has replicas and is missing here is leaving. */
  readonly brokers: readonly BrokerModel[]
  readonly partitions: readonly PartitionModel[]
}

export interface PlannerOptions {
  /** The soft goals, the most important first. */
  readonly goals: readonly GoalName[]
  /**
   * A goal acts when a broker is off its share by this fraction, and then brings all brokers within
   * half of it.
   */
  readonly tolerance: number
  /** Smaller differences between a broker and its share are ignored. */
  readonly minDiskBytes: number
  readonly minTraffic: number
  /** The fraction of a disk or network that may be used. */
  readonly capacityThreshold: number
  readonly maxReplicas: number
  /** Only replaces the replicas of leaving brokers, and adds or drops replicas. */
  readonly isMinimal?: boolean | undefined
}

export interface Reason {
  readonly goal: GoalName | 'leaving' | 'replica-count' | 'racks' | 'preferred-leader'
  /** Its figures are those after the earlier steps of the plan. */
  readonly text: string
}

export interface Move extends Assignment {
  readonly from: readonly number[]
  /** Of all new replicas; 0 for a change of the leader. */
  readonly bytesToCopy: number
  /** One for each goal that has changed the partition. */
  readonly reasons: readonly Reason[]
}

export interface BrokerLoad {
  readonly replicas: number
  readonly leaders: number
  readonly diskBytes: number
  /** These include replication. */
  readonly networkIn: number
  readonly networkOut: number
}

export interface BalancePlan {
  /** At most one for each partition, the most urgent first. */
  readonly moves: readonly Move[]
  readonly brokers: readonly (BrokerModel & {
    readonly before: BrokerLoad
    readonly after: BrokerLoad
  })[]
  /** The goals that the planner has found no way to meet. */
  readonly unmet: readonly (Reason & { readonly isHard: boolean })[]
}
