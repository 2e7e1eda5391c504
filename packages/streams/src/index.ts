export { StreamsError, TopologyError } from './errors.ts'
export * from './serdes/serde.ts'
export { Serdes } from './serdes/serdes.ts'
export { CorruptStateError, InvalidStateStoreError } from './state/state-errors.ts'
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
export type { ProcessorSupplier } from './processor/processor.ts'
export { isWindowedSerde } from './serdes/windowed.ts'
export type { TopologyPlan } from './topology/plan.ts'
