import type { Field, Row } from '@samsa/streaming-sql'
import type { Hint } from '../diagnostics.ts'
import type { OpenQuery } from './open-queries.ts'

export type Entry =
  | { readonly row: Row; readonly isTombstone?: boolean }
  | { readonly hint: Hint }
  /** The last entry, if the query has one. */
  | { readonly finalMessage: 'Limit Reached' | 'Query Completed' }

/** A query that has been planned and admitted. The receiver must close `query`. */
export interface QueryResult {
  readonly query: OpenQuery
  readonly columns: readonly (Field & { readonly isKey?: boolean })[]
  /** The query only works while the next batch is awaited. A batch may be empty. */
  readonly batches: AsyncIterable<readonly Entry[]>
}

/** A batch of rows is sent when it has this size in memory. */
export const BATCH_BYTES = 64 * 1024
