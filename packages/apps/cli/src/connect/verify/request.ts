// The input and the result of a comparison of a copy with its source.
import type { Properties, Side, SinkTables, SourceTables } from '@samsa/connect'

/** The connectors that fill a copy. */
export interface CopyPipeline {
  readonly source: SourceTables
  readonly sink: SinkTables
  readonly sourceProperties: Properties
  readonly sinkProperties: Properties
}

export interface VerifyRequest {
  readonly source: Side
  readonly copy: Side
  /** Without it, tables and columns have the same names in both databases. */
  readonly pipeline: CopyPipeline | undefined
  /** The only tables to compare, each as `TABLE` or `TABLE=COPY`. Empty means all. */
  readonly tables: readonly string[]
  /** The keys of tables without a primary key, each as `TABLE=COLUMN,COLUMN`. */
  readonly keys: readonly string[]
  /** Each as `COLUMN` or `TABLE.COLUMN`. */
  readonly ignoredColumns: readonly string[]
  /** The number of rows in a range of keys. */
  readonly rangeRows: number
  /** How long a row may differ before it counts. */
  readonly waitMs: number
  /** The comparison of a table ends after this many. */
  readonly maxDifferences: number
  readonly nowMs: () => number
  readonly sleep: (ms: number) => Promise<void>
  /** Is called after each range, and before each pause. */
  readonly progress: (message: string) => void
}

export interface RowDifference {
  /**
   * `missing` and `extra` describe the copy. `duplicate`: a table has the key several times.
   * `changing`: the source changed during each wait, so the row could not be compared.
   */
  readonly kind: 'missing' | 'extra' | 'different' | 'duplicate' | 'changing'
  /** By column. Null stands for all rows without a key. */
  readonly key: Readonly<Record<string, string>> | null
  readonly columns: readonly string[]
}

export interface TableResult {
  /** Several tables are separated by commas. */
  readonly source: string
  readonly copy: string
  /** The rows of the source that were read. */
  rows: number
  /** False if the comparison has ended at `maxDifferences`. */
  isComplete: boolean
  readonly differences: RowDifference[]
  /** With `--repair`, the number of keys that differed and were sent again. */
  resent?: number
  /** What was left out, and likely causes of differences. */
  readonly notes: string[]
}

export interface VerifyResult {
  readonly tables: readonly TableResult[]
  /** The tables that were left out, and why. */
  readonly notes: readonly string[]
}
