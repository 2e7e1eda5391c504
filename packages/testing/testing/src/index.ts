export type { Duration } from './duration.ts'
export type { Apis, Fault, FaultFilter, FaultyRequest } from './faults/fault.ts'
export type { Timing } from './faults/faults.ts'
export type { DiskFault, Isolation, KafkaFaults } from './faults/kafka-faults.ts'
export type {
  CommittedOffset,
  GroupDescription,
  Groups,
  ListedGroup,
  WaitOptions,
} from './groups.ts'
export type { KafkaLogLine, KafkaOptions, TestTopicMap, TopicOptions } from './kafka-options.ts'
export { startKafka } from './start-kafka.ts'
export type { TestBroker } from './test-broker.ts'
export type { KafkaClock, TestKafka } from './test-kafka.ts'
export type { OutgoingRecord, RecordFields, StoredRecord } from './records.ts'
export type { PartitionReplicas, RecordsOptions } from './topics.ts'
export type { NameIn, OutgoingIn, StoredIn } from './typed-records.ts'
export type { ApiName, ErrorName } from '@samsa/protocol'
export type { LogLevel } from '@samsa/ports'
