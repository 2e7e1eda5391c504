// What the engine's process asks of the process that has started it. The engine waits for each
// reply.
import type { Literal, TableSchema } from '@samsa/iceberg'
import type { BoundedRecord, SchemaId } from '@samsa/protocol'
import type { SchemaType } from '@samsa/schema'

export type PlainRecord = BoundedRecord

export interface QueryOptions {
  /** Cells are text as DuckDB prints it, or JSON. */
  readonly cells: 'text' | 'json'
  /**
   * Continues with new records after each interval, until the signal aborts or a LIMIT is reached.
   */
  readonly followIntervalMs?: number | undefined
  /** Leaves out the records that exist at the start. */
  readonly fromLatest?: boolean
  /** Also reads open and aborted transactions. */
  readonly uncommitted?: boolean
  /** The number of records of each topic from which types are inferred; 2,000 by default. */
  readonly sample?: number
  /** A value that cannot be read becomes NULL with a warning, instead of ending the query. */
  readonly lenient?: boolean
  /** Reads records whose schemas have rules, though those are not executed. */
  readonly ignoreRules?: boolean
  /**
   * With an upper limit on `_timestamp`, a partition is only read up to its first record that is
   * later by this time.
   */
  readonly latenessMs?: number | undefined
  /** For DuckDB, which writes to a temporary folder beyond that; 1,024 by default. */
  readonly memoryMiB?: number
  /**
   * For queries of other people: no files, one thread, and limits on the whole process and on the
   * result.
   */
  readonly confinement?: {
    readonly diskMiB: number
    readonly maxRows: number
    readonly maxCharacters: number
  }
}

export interface ResultColumn {
  readonly name: string
  /** DuckDB's name of the type. */
  readonly type: string
}

export type QueryEvent =
  /** Once, before the first rows. */
  | { readonly kind: 'columns'; readonly columns: readonly ResultColumn[] }
  /** SQL's NULL is null. */
  | { readonly kind: 'rows'; readonly rows: readonly (readonly (string | null)[])[] }
  | { readonly kind: 'warning'; readonly message: string }
  /** The result has more than `confinement` allows. */
  | { readonly kind: 'truncated' }
  /** Last: what was read, including the samples. */
  | {
      readonly kind: 'end'
      readonly records: number
      readonly bytes: number
      readonly files: number
    }

/** The offsets from `from` and before `to`. */
export interface Range {
  readonly partition: number
  readonly from: number
  readonly to: number
}

/** Part of a range: record batches, which can reach beyond it, or single records. */
export interface Piece extends Range {
  /** The size of the batches, which are attached to the reply. */
  readonly batchBytes: number
  readonly records: readonly PlainRecord[]
}

export interface SchemaText {
  readonly type: SchemaType
  readonly text: string
  readonly references: readonly { readonly name: string; readonly schema: SchemaText }[]
}

export interface Comparison {
  readonly column: string
  readonly operator: '<' | '<=' | '=' | '>=' | '>'
  readonly value: Literal
}

/** Holds for every row that a query needs, and perhaps for more. */
export type Condition =
  | Comparison
  | { readonly all: readonly Condition[] }
  | { readonly any: readonly Condition[] }

export interface HostCalls {
  start(): { readonly sql: string; readonly options: QueryOptions; readonly folder: string }
  emit(event: QueryEvent): void
  /** The last call. */
  finish(outcome: { readonly error: string } | { readonly records: number }): void
  wait(ms: number): void
  topics(): string[]
  /** What each partition has now. */
  extent(topic: string): Range[]
  /** By partition, the first record with this timestamp or a later one; -1 if there is none. */
  offsetsAt(topic: string, partitions: readonly number[], timeMs: number): Map<number, number>
  openScan(topic: string, ranges: readonly Range[]): number
  /** Undefined at the end. */
  nextPieces(scan: number): Piece[] | undefined
  closeScan(scan: number): void
  /** Undefined if the registry does not have it. */
  schemaById(id: SchemaId, subject: string): SchemaText | undefined
  latestSchema(subject: string): SchemaText | undefined
  /** Undefined if there is no catalog or no such table. */
  icebergSchema(table: string): TableSchema | undefined
  /** The files that can match, until they have `maxRows`. */
  icebergFiles(table: string, condition: Condition, maxRows: number): IcebergFiles
}

export interface IcebergFiles {
  /** The local paths of the data files. */
  readonly paths: readonly string[]
  /** The same files as the table names them, which its delete files do too. */
  readonly locations: readonly string[]
  /** The local paths of the files that delete rows of them by their positions. */
  readonly deletePaths: readonly string[]
}

export type Call = {
  [Name in keyof HostCalls]: readonly [Name, ...Parameters<HostCalls[Name]>]
}[keyof HostCalls]
export type Reply = { readonly result: unknown } | { readonly error: string }

/** A result with bytes that follow its frame as they are, which saves two copies of them. */
export class Attached<Result> {
  readonly result: Result
  readonly bytes: readonly Uint8Array[]

  constructor(result: Result, bytes: readonly Uint8Array[]) {
    this.result = result
    this.bytes = bytes
  }
}

/** The calls in `Names`, as the host implements them. */
export type Serving<Names extends keyof HostCalls> = {
  [Name in Names]: (
    ...args: Parameters<HostCalls[Name]>
  ) =>
    | ReturnType<HostCalls[Name]>
    | Promise<ReturnType<HostCalls[Name]> | Attached<ReturnType<HostCalls[Name]>>>
}

export const DEFAULT_MEMORY_MIB = 1024
