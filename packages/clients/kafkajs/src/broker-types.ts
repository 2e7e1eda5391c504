// Types of kafkajs's internal objects. Programs import them, but never receive such objects from
// the public API.
import type { PartitionMetadata } from './producer/types.ts'

export type ApiVersions = Record<number, { minVersion: number; maxVersion: number }>

export interface CoordinatorMetadata {
  errorCode: number
  coordinator: { nodeId: number; host: string; port: number }
}

export interface BrokerMetadata {
  brokers: (CoordinatorMetadata['coordinator'] & { rack?: string })[]
  topicMetadata: { topic: string; topicErrorCode: number; partitionMetadata: PartitionMetadata[] }[]
}

/** It has no methods here, so that a call fails when it is compiled and not when it runs. */
export type Broker = object

export interface ConsumerGroup {
  groupId: string
  memberId: string
  generationId: number
  coordinator: Broker
}
