export type { DslConfig, Optimization } from './config/dsl-keys.ts'
export { ProcessorStateError } from './driver/local-application.ts'
export { MockProcessorContext } from './driver/mock-processor-context.ts'
export type { CapturedPunctuator } from './driver/mock-processor-context.ts'
export type {
  InputTopicOptions,
  TestInputTopic,
  TestOutputTopic,
  TestRecord,
  TestTopics,
} from './driver/test-topics.ts'
export { TopologyRunner } from './driver/topology-runner.ts'
export type { RunnerInput } from './driver/runner-input.ts'
export { TopologyTestDriver } from './driver/topology-test-driver.ts'
export type * from './dsl/api/grouped.ts'
export type * from './dsl/api/kstream.ts'
export type * from './dsl/api/ktable.ts'
export type * from './dsl/api/options.ts'
export { StreamsBuilder } from './dsl/streams-builder.ts'
export { StreamsError, TopologyError } from './errors.ts'
export type {
  Cancellable,
  Processor,
  ProcessorContext,
  ProcessorSupplier,
  PunctuationType,
  RecordContext,
  Sensor,
} from './processor/processor.ts'
export type { Headers, RecordMetadata, StreamRecord, Windowed } from './processor/record.ts'
export type { LookUpOptions } from './query/cluster-queries.ts'
export type { StateQueryResult, StoreQueryOptions } from './query/local-queries.ts'
export type { QueryServerOptions } from './query/query-client.ts'
export type { FailureReason, Position, QueryOptions, QueryResult } from './query/query-messages.ts'
export * from './query/queryable-stores.ts'
export type { KeyQueryMetadata } from './query/store-hosts.ts'
export { SerializationError } from './serdes/serde.ts'
export type { JsonSerdeOptions } from './serdes/json.ts'
export type { ValidatingSerde } from './serdes/serde.ts'
export type { Serde, SerdeContext, TopicUse, WritableSerdeContext } from './serdes/serde.ts'
export { Serdes } from './serdes/serdes.ts'
export type {
  NodeDescription,
  SubtopologyDescription,
  TopologyDescription,
} from './topology/description.ts'
export type { SinkOptions, SourceOptions, Topics, WithSerdes } from './topology/options.ts'
export type {
  OffsetReset,
  StreamPartitioner,
  TimestampExtractor,
  TopicNameExtractor,
} from './topology/plan.ts'
export { Topology } from './topology/topology.ts'
export type { StoreSource } from './topology/topology.ts'
export type { SuppliedTable, TableSupplier } from './state/engine/supplied-table.ts'
export type { ByteStore, Entry, KeyRange } from './state/engine/table.ts'
export { CorruptStateError, InvalidStateStoreError } from './state/state-errors.ts'
export { scratchStores } from './state/scratch-stores.ts'
export type { ScratchStore } from './state/scratch-stores.ts'
export * from './state/store.ts'
export type * from './state/store-builder.ts'
export type {
  KeyValueStoreOptions,
  SessionStoreOptions,
  StoreOptions,
  VersionedStoreOptions,
  WindowStoreOptions,
} from './state/store-options.ts'
export { Stores } from './state/stores.ts'
export {
  MissingSourceTopicError,
  ShutdownRequestedError,
  TaskAssignmentError,
} from './assignment/assignment-errors.ts'
export { taskAssignors } from './assignment/built-in-assignors.ts'
export type {
  AssignmentSettings,
  ClientInfo,
  TaskAssignor,
  TaskInfo,
  TaskPlacement,
} from './assignment/task-assignor.ts'
export type { HostInfo } from './assignment/user-data.ts'
export type { StreamsConfig } from './config/streams-config.ts'
export { KafkaStreams } from './instance/kafka-streams.ts'
export type { StreamsCloseOptions, UncaughtExceptionHandler } from './instance/kafka-streams.ts'
export { readStreamsReports } from './instance/reports.ts'
export type { ReportedNode, StreamsReport } from './instance/reports.ts'
export type { StoreLag, StreamsMetadata } from './instance/streams-metadata.ts'
export type { StreamsState } from './instance/streams-state.ts'
export type {
  RestoreEvent,
  TaskMetadata,
  ThreadMetadata,
  UncaughtExceptionResponse,
} from './runtime/events.ts'
export { SharedMemory } from './runtime/shared-memory.ts'
export * from './task/exception-handlers.ts'
export type { Supervisor } from './task/supervisor.ts'
export { TimestampExtractors } from './task/timestamp-extractors.ts'
export type { OutputProgress } from './watermarks/progress.ts'
