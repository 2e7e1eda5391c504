import { instrumentedKafka } from './instrumented/index.cjs'
import { Kafka as OwnKafka } from './kafka.ts'

/**
 * Creates producers, consumers and admins with the API of kafkajs. It does not connect until one of
 * them does.
 *
 * @example
 * ```ts
 * const producer = new Kafka({ brokers: ['localhost:9092'] }).producer()
 * await producer.connect()
 * await producer.send({ topic: 'orders', messages: [{ key: 'customer-7', value: 'a lamp' }] })
 * await producer.disconnect()
 * ```
 */
export const Kafka: typeof OwnKafka = instrumentedKafka(OwnKafka)
export type Kafka = OwnKafka
export type { BrokersFunction, KafkaConfig } from './connection-settings.ts'
export { AssignerProtocol } from './consumer/assigner-protocol.ts'
export type {
  Assignment,
  ISerializer,
  MemberAssignment,
  MemberMetadata,
} from './consumer/assigner-protocol.ts'
export { CompressionCodecs } from './compression-codecs.ts'
export type { CompressionCodec } from './compression-codecs.ts'
export { PartitionAssigners } from './consumer/assigners.ts'
export type {
  Assigner,
  Cluster,
  GroupMember,
  GroupMemberAssignment,
  GroupState,
  PartitionAssigner,
} from './consumer/assigners.ts'
export { Partitioners } from './producer/partitioners.ts'
export * from './enums.ts'
export * from './errors/errors.ts'
export { logLevel } from './logger.ts'
export type { LogEntry, Logger, LoggerEntryContent, logCreator } from './logger.ts'
export type { InstrumentationEvent, RemoveInstrumentationEventListener } from './instrumentation.ts'
export type { RetryOptions } from './retry.ts'
export type * from './broker-types.ts'
export type * from './event-types.ts'
export type * from './security-types.ts'
export type * from './admin/types.ts'
export type * from './consumer/types.ts'
export type * from './producer/types.ts'
