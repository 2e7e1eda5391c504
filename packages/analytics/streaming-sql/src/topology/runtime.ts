import type { SchemaRegistryClient } from '@samsa/serde'
import type { Headers, Serde } from '@samsa/streams'
import type { Source } from '../catalog/source.ts'
import type { RecordPart } from '../formats/format.ts'
import type { Functions } from '../functions/definition.ts'
import type { Row } from '../types/value.ts'
import type { GrownSource } from './grown-sources.ts'

/**
 * Why a record has no result, or less of one:
 *
 * | kind | the record |
 * |---|---|
 * | `null-key` | has no key for a table or a join, or NULL in a column of GROUP BY |
 * | `null-value` | has no value, and is in a stream that is filtered, joined or aggregated |
 * | `expression` | made an expression fail, which then is NULL |
 * | `filtered` | does not pass WHERE or HAVING |
 * | `unmatched` | has no row in the table that its stream is joined with |
 * | `open-window` | is in a window whose result EMIT FINAL has yet to give |
 * | `rounded` | is the first with more digits in a column than its type has |
 */
export interface Problem {
  readonly kind:
    | 'null-key'
    | 'null-value'
    | 'expression'
    | 'filtered'
    | 'unmatched'
    | 'open-window'
    | 'rounded'
  readonly error?: Error
}

/** A result of a push query. A value of null deletes the key from a table. */
export interface ResultRow {
  readonly key: Row | null
  readonly value: Row | null
  readonly window?: { readonly start: number; readonly end: number }
  readonly timestamp: number
}

/** What the topology of a query needs from the program that runs it. */
export interface QueryRuntime {
  readonly functions: Functions
  readonly registry?: SchemaRegistryClient | undefined
  /** It is called for single records, so it must be cheap. */
  report(problem: Problem): void
  /** The most that a changelog takes for one group. A larger one fails the query. */
  readonly maxGroupBytes?: number | undefined
  /** By topic, for the tables of change events. The default is 1. */
  readonly partitionCounts?: ReadonlyMap<string, number> | undefined
  /** By topic: the sources that have got more partitions since the state was created. */
  readonly grownSources?: ReadonlyMap<string, GrownSource> | undefined
  /** The sources that get the results of outer joins. Undefined without watermarks. */
  readonly delayedTopics?: readonly string[] | undefined
  /** The results go to this topic, with the bytes that they would have in that of the sink. */
  readonly stagingTopic?: string | undefined
  /** The query skips the records of its streams, and only finishes those in its internal topics. */
  readonly isDraining?: boolean | undefined
  /** Gets the results of a plan without a sink. */
  readonly onRow?: ((row: ResultRow) => void) | undefined
  /** Changes how a source is read, for example to mask it. */
  readonly wrapSerde?:
    | ((source: Source, part: RecordPart, serde: Serde<Row>) => Serde<Row>)
    | undefined
  /** Changes the headers that a result takes over from its input. */
  readonly maskHeaders?: ((headers: Headers) => Headers) | undefined
}

export const NULL_KEY: Problem = { kind: 'null-key' }
export const NULL_VALUE: Problem = { kind: 'null-value' }
