// Continuous SQL, on Samsa's SQL server or on ksqlDB. Both have the same API.
import type { Section } from '@samsa/sql-client/results'
import type { Subtopology } from './groups.ts'

export interface KsqlApi {
  /** The streams and tables whose topics the user may see. */
  ksqlSources(): KsqlSource[]
  /** The queries that run, or the one with an id. */
  ksqlQueries(input: { id?: string }): KsqlQuery[]
  /** What can be typed at an offset of a script. ksqlDB has no suggestions. */
  ksqlComplete(input: { script: string; offset: number }): KsqlCompletion
  /** Runs statements that only read: LIST, SHOW, DESCRIBE and EXPLAIN. */
  ksqlInspect(input: { statements: string }): KsqlResponse[]
  /**
   * Runs any statements but queries, in their order. Those before a failure keep their effect.
   * `fromStart` makes new persistent queries read the existing records too.
   */
  alterKsql(input: { statements: string; fromStart?: boolean }): KsqlResponse[]
  /**
   * One pull or push query. An event comes at least four times a second. `fromStart` makes a push
   * query read the existing records too.
   */
  ksqlQuery(input: { query: string; fromStart?: boolean }): AsyncIterable<KsqlRows>
}

export interface KsqlSource {
  type: 'STREAM' | 'TABLE'
  name: string
  topic: string
  keyFormat: string | null
  valueFormat: string | null
  isWindowed: boolean
}

export interface KsqlQuery {
  id: string
  /** PERSISTENT or PUSH. */
  type: string | null
  state: string | null
  statement: string
  sources: string[]
  sinks: string[]
  /** Its consumer group. */
  group: string | null
  subtopologies: Subtopology[]
  errors: string[]
  /** This and the following are null or empty with ksqlDB. */
  author: string | null
  lag: number | null
  /** The share of its state that it has, from 0 to 1, while it restores that. */
  restored: number | null
  /** The share of its input that it has read, from 0 to 1, while it is rebuilt. */
  rebuilt: number | null
  partitions: { topic: string; lag: number | null }[]
  /** Numbers of records by what has become of them, such as `processed` and `late`. */
  counts: Record<string, number>
  deadLetterTopic: string | null
  /** Which records it has skipped, or why it has written nothing. */
  hints: string[]
}

export interface KsqlCompletion {
  /** The offset of the word that an item replaces. */
  from: number
  items: { label: string; detail: string }[]
}

export interface KsqlResponse {
  statement: string
  /** The outcome of a change, and warnings. */
  messages: string[]
  /** What a statement that reads has returned, as tables and texts. */
  sections: Section[]
}

export interface KsqlRows {
  type: 'progress' | 'done'
  /** Empty until the server has started the query. */
  columns: { name: string; type: string }[]
  /**
   * The rows since the last event. Cells that are not strings are JSON. A tombstone deletes the row
   * of its key from a table.
   */
  rows: { cells: (string | null)[]; isTombstone: boolean }[]
  isMasked: boolean
  /** Which records were skipped, or why there are no rows so far. */
  hints: string[]
}
