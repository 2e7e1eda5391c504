import type { OperatorContext, Processor, RecordContext } from '../processor/processor.ts'
import type { RecordMetadata, StreamRecord } from '../processor/record.ts'
import type { Serde } from '../serdes/serde.ts'
import type { StoreBuilder } from '../state/store-builder.ts'

/**
 * Returns the time of a record in milliseconds; a negative result drops the record.
 * `partitionTimeMs` is the partition's highest time so far, or -1.
 */
export type TimestampExtractor<K = unknown, V = unknown> = (
  record: StreamRecord<K, V> & RecordMetadata,
  partitionTimeMs: number,
) => number

/**
 * Returns the partition of a record, several partitions, an empty list to drop it, or undefined for
 * the producer's choice. `taskPartition` is the number of the partitions that the task reads.
 */
export type StreamPartitioner<K = unknown, V = unknown> = (
  topic: string,
  key: K,
  value: V,
  partitionCount: number,
  taskPartition: number,
) => number | readonly number[] | undefined

export type TopicNameExtractor<K = unknown, V = unknown> = (
  key: K,
  value: V,
  context: RecordContext,
) => string

/** Where a source starts without a committed offset. */
export type OffsetReset = 'earliest' | 'latest' | 'none' | { readonly byDurationMs: number }

export interface SourceNode {
  readonly kind: 'source'
  readonly name: string
  readonly children: readonly string[]
  /** A pattern must match the whole name of a topic. */
  readonly topics: readonly string[] | RegExp
  /** What a pattern never matches: the repartition topics and changelogs of the application. */
  readonly excluded?: ReadonlySet<string>
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
  /** Undefined for `default.timestamp.extractor`. */
  readonly timestampExtractor: TimestampExtractor | undefined
  readonly offsetReset: OffsetReset | undefined
  /** Whether it reads a repartition topic. */
  readonly isInternal?: boolean
}

/**
 * A `lookup` joins records with a table, and a `history` keeps that table's replaced rows. A
 * `closing` operator emits results when time passes. A join of tables reads the `latest` rows, and
 * has the same result in the end whatever their order.
 */
export type Timing = 'lookup' | 'history' | 'closing' | 'latest'

export interface ProcessorNode {
  readonly kind: 'processor'
  readonly name: string
  readonly children: readonly string[]
  readonly create: ((context: OperatorContext) => Processor) & {
    readonly timing?: Timing
    /** For a `lookup`, the name of the table's node. */
    readonly table?: string
  }
  readonly stores: readonly string[]
}

export interface SinkNode {
  readonly kind: 'sink'
  readonly name: string
  readonly topic: string | TopicNameExtractor
  readonly key: Serde<unknown>
  readonly value: Serde<unknown>
  /** With `isByKey` it ignores the value, and says how the inputs of a join are partitioned. */
  readonly partitioner: (StreamPartitioner & { readonly isByKey?: boolean }) | undefined
  /** Whether it writes a repartition topic. */
  readonly isInternal?: boolean
}

export type TopologyNode = SourceNode | ProcessorNode | SinkNode

export interface PlannedStore {
  readonly builder: StoreBuilder
  /** Undefined if logging is off. */
  readonly changelogTopic: string | undefined
  /**
   * The changelog is an input topic: the store is restored from it, but the application neither
   * creates it nor writes to it.
   */
  readonly isSourceChangelog: boolean
  /** Whether the application's own processor chooses the keys, and not the DSL. */
  readonly hasOwnKeys?: boolean
  /** The input topic whose rows the store has, if that is not its changelog. */
  readonly tableTopic?: string | undefined
  /**
   * Set if restoring must pass the records through this processor and not copy their bytes
   * (KIP-813).
   */
  readonly reprocess: { readonly source: SourceNode; readonly processor: ProcessorNode } | undefined
}

export interface Subtopology {
  readonly id: number
  /** Parents come before their children. Processors are created in this order. */
  readonly nodes: readonly TopologyNode[]
  /** In the order in which their caches are flushed. */
  readonly stores: readonly PlannedStore[]
}

export interface GlobalStore extends PlannedStore {
  readonly id: number
  readonly changelogTopic: string
  readonly source: SourceNode
  readonly processor: ProcessorNode
}

/** A topology as tasks run it. The names of internal topics begin with the application's id. */
export interface TopologyPlan {
  readonly subtopologies: readonly Subtopology[]
  readonly globalStores: readonly GlobalStore[]
  /** Each with its number of partitions, if the application has set one. */
  readonly repartitionTopics: ReadonlyMap<string, number | undefined>
  /** The topics of a group, and all that match its patterns, need equal numbers of partitions. */
  readonly copartitionGroups: readonly (readonly (string | RegExp)[])[]
}

/** The name of a store's own changelog, whether it has one or not. */
export function ownChangelogName(applicationId: string, store: string): string {
  return `${applicationId}-${store}-changelog`
}
