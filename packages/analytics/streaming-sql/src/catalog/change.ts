import type { SchemaInfo } from '@samsa/serde'
import type { QueryPlan } from '../plan/plan.ts'
import type { SqlType } from '../types/sql-type.ts'
import type { Source } from './source.ts'

/** A query that runs until it is terminated. */
export interface PersistentQuery {
  readonly id: string
  /** The statement that started it: CREATE ... AS, INSERT INTO or CREATE SOURCE TABLE. */
  readonly origin: 'create-as' | 'insert-query' | 'create-source'
  readonly sql: string
  readonly plan: QueryPlan
  readonly state: 'RUNNING' | 'PAUSED'
  /** The settings of the system and the session at the time of that statement. */
  readonly properties: Readonly<Record<string, string>>
  /** The stream or table that it fills. That of a source table only fills its store. */
  readonly sink: string
  /** The names of the streams and tables that it reads. */
  readonly sources: readonly string[]
  /** While it has one, the query does not write its topic. */
  readonly rebuild?: Rebuild | undefined
}

/** A query with new state is on its way to the place of an earlier one. */
export interface Rebuild {
  readonly phase: 'building' | 'swapping'
  /** The earlier query, as long as that runs. */
  readonly previous?: PersistentQuery | undefined
}

/** `start` and `cancel` follow a `put-query`. Whoever runs the query adds the others. */
export type RebuildStep = 'start' | 'cancel' | 'swap' | 'finish'

/** A `put` adds or replaces. */
export type Edit = Readonly<
  | { kind: 'put-source'; source: Source }
  /** `topicId` is there if the rows of a table stay behind in its topic. */
  | { kind: 'drop-source'; name: string; topicId?: string }
  | { kind: 'put-type'; name: string; type: SqlType }
  | { kind: 'drop-type'; name: string }
  | { kind: 'put-query'; query: PersistentQuery }
  | { kind: 'set-state'; id: string; state: PersistentQuery['state'] }
  | { kind: 'rebuild'; id: string; step: RebuildStep }
  | { kind: 'drop-query'; id: string }
  | { kind: 'set-property'; name: string; value: string }
>

export function startsRebuild(edit: Edit): boolean {
  return edit.kind === 'rebuild' && edit.step === 'start'
}

export interface NewTopic {
  readonly name: string
  readonly partitions: number
  /** Without it the broker decides. */
  readonly replicas?: number
  /** With Kafka's names, such as `cleanup.policy`. */
  readonly configs: Readonly<Record<string, string>>
}

export interface NewSchema {
  readonly subject: string
  readonly schema: SchemaInfo
}

/** All that a statement does, as JSON for the command topic. */
export interface Change {
  readonly version: 1
  /** If there are none, as after IF NOT EXISTS, there is nothing to do. */
  readonly edits: readonly Edit[]
  /** The caller creates the topic and registers the schemas before it applies the edits. */
  readonly createTopic?: NewTopic
  readonly schemas: readonly NewSchema[]
  /** The caller deletes the topic and these subjects, if they exist, after the edits. */
  readonly deleteTopic?: { readonly name: string; readonly subjects: readonly string[] }
  /** The query that the statement starts or replaces. */
  readonly queryId?: string
  /** What becomes of the state and the results of an earlier query. It is part of `message`. */
  readonly effect?: string | undefined
  readonly message: string
  readonly warnings: readonly string[]
}

export function makeChange(
  message: string,
  edits: readonly Edit[],
  rest: Partial<Change> = {},
): Change {
  return { version: 1, edits, schemas: [], message, warnings: [], ...rest }
}

/** The change of a statement with IF EXISTS or IF NOT EXISTS that has nothing to do. */
export function noChange(reason: string): Change {
  return makeChange(reason, [], { warnings: [reason] })
}
