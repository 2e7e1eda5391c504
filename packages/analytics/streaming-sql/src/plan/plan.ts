// A plan is what the command topic keeps of a query. It is JSON, and has the names of all stores
// and internal topics, so a later release runs the query on the same state without planning it again.
import type { KeyPartitioner } from '@samsa/client'
import type { Source } from '../catalog/source.ts'
import type { Format } from '../formats/format.ts'
import type { Call, Expression } from '../syntax/expression.ts'
import type { Join } from '../syntax/query.ts'

/** It changes when an older release would run a newer plan wrongly. */
export const PLAN_VERSION = 1

export interface QueryPlan {
  readonly version: typeof PLAN_VERSION
  readonly step: Step
  /** Push queries and the queries of source tables have none. */
  readonly sink?: Source
  /** The hash by which other writers place the keys of the sink, if it is not Java's. */
  readonly sinkPartitioner?: KeyPartitioner
  readonly output?: OutputOrder
}

/** How each partition of a sink gets its records from one task. */
export interface OutputOrder {
  /** Those of the sink, when the query was created. */
  readonly partitions: number
  /** Whether the results change their partitions, and so pass through a repartition topic. */
  readonly isMerged: boolean
}

/** A column that a step makes. Expressions in a plan refer to the columns of their step's input. */
export interface Computed<E extends Expression = Expression> {
  readonly name: string
  readonly expression: E
}

/**
 * The hash by which producers place the keys of a topic. It is `unknown` if no hash explains their
 * partitions, and `assumed` to be Java's if there are too few keys to tell.
 */
export type Placement = KeyPartitioner | 'unknown' | 'assumed'

/** Its columns are `extras`, and then the source's columns that are in the record's value. */
export interface ReadStep {
  readonly kind: 'read'
  readonly source: Source
  /** In a join, the name or alias before the names of its columns. */
  readonly qualifier?: string
  /** The key, header and pseudo columns that the query needs. */
  readonly extras: readonly string[]
  /** The columns of the value that the query needs. The others may be NULL. */
  readonly used: readonly string[]
  /** Whether it ignores `auto.offset.reset`. */
  readonly isFromBeginning: boolean
  /** As it was found when the query was created. */
  readonly placement: Placement
  /** The store of a table. Without one, later steps do not know a row's previous value. */
  readonly store?: string
}

export interface FilterStep {
  readonly kind: 'filter'
  readonly input: Step
  readonly condition: Expression
  /** The store for the rows of a table that have passed, if the condition is volatile. */
  readonly store?: string
}

export interface ProjectStep {
  readonly kind: 'project'
  readonly input: Step
  readonly columns: readonly Computed[]
  /** The store for the resulting rows of a table, if a column is volatile. */
  readonly store?: string
}

/** Adds a column for each table function, and makes a row for each item of the longest result. */
export interface ExplodeStep {
  readonly kind: 'explode'
  readonly input: Step
  readonly calls: readonly Computed<Call>[]
}

/**
 * Gives records another key. They stay in their partitions. The new key of a table is as unique as
 * the old one, and a repartition follows.
 */
export interface RekeyStep {
  readonly kind: 'rekey'
  readonly input: Step
  readonly keys: readonly Expression[]
  /** The columns that have the old key. For a record without a value, only these are known. */
  readonly oldKeys?: readonly string[]
}

/** How a topic's keys are written, which decides their partitions. */
export interface KeyLayout {
  readonly format: Format
  readonly names: readonly string[]
  readonly partitioner: KeyPartitioner
}

export interface RepartitionStep {
  readonly kind: 'repartition'
  readonly input: Step
  readonly name: string
  readonly partitions: number
  /** That of the other side of a join. Without it, keys have the internal format. */
  readonly layout?: KeyLayout
  /**
   * Records that are already in the partition of their key do not pass through the topic. Only older
   * plans have it, because a join cannot wait for the others.
   */
  readonly movesOnlyMisplaced?: true
  /** Its store takes the place of that of the table that its input reads. */
  readonly keepsWholeRows?: true
}

export interface AggregateWindow {
  readonly type: 'TUMBLING' | 'HOPPING' | 'SESSION'
  /** For sessions, the gap. */
  readonly sizeMs: number
  readonly advanceMs?: number
  readonly graceMs: number
  readonly retentionMs?: number
  readonly emitsFinal: boolean
}

/** Its columns are `keys` and `calls`, and with a window WINDOWSTART and WINDOWEND. */
export interface AggregateStep {
  readonly kind: 'aggregate'
  readonly input: Step
  readonly name: string
  readonly keys: readonly Computed[]
  readonly calls: readonly Computed<Call>[]
  /** The input already has these keys, and equal ones are in the same partition. */
  readonly isInPlace: boolean
  /** The query's `ksql.functions.*`, such as the limit of COLLECT_LIST. */
  readonly properties: Readonly<Record<string, string>>
  readonly window?: AggregateWindow
}

/** Its columns are those of the left side, those of the right side, and `keyColumn`. */
export interface JoinStep {
  readonly kind: 'join'
  readonly name: string
  readonly type: Join['type']
  readonly left: Step
  readonly right: Step
  /** Without a grace period, an outer join does not wait for a partner. */
  readonly within?: NonNullable<Join['within']>
  /** The right table's key, from a row of the left table. Otherwise both sides have one key. */
  readonly foreignKey?: Expression
  /** A column for the key, if no other column has it. */
  readonly keyColumn?: string
  /** The store for the rows of two joined tables. */
  readonly store?: string
}

export type Step =
  | ReadStep
  | FilterStep
  | ProjectStep
  | ExplodeStep
  | RekeyStep
  | RepartitionStep
  | AggregateStep
  | JoinStep

/** Returns a step and all before it, each after its inputs. */
export function listSteps(step: Step): Step[] {
  if (step.kind === 'read') return [step]
  const inputs = step.kind === 'join' ? [step.left, step.right] : [step.input]
  return [...inputs.flatMap(listSteps), step]
}

export function isTable(step: Step): boolean {
  if (step.kind === 'read') return step.source.kind === 'TABLE'
  return step.kind === 'aggregate' || isTable(step.kind === 'join' ? step.left : step.input)
}

export function storesComputedRows(step: Step): step is FilterStep | ProjectStep {
  return (step.kind === 'filter' || step.kind === 'project') && step.store !== undefined
}

/** Returns the streams and tables that a plan reads, each once, from left to right. */
export function planSources({ step }: Pick<QueryPlan, 'step'>): Source[] {
  const sources = listSteps(step).flatMap((read) => (read.kind === 'read' ? [read.source] : []))
  return [...new Map(sources.map((source) => [source.name, source])).values()]
}

/** The plan that keeps a source table in a store, for pull queries. */
export function planSourceTable(source: Source): QueryPlan {
  const step: Step = {
    kind: 'read',
    source,
    extras: source.values.filter(({ headers }) => headers !== undefined).map(({ name }) => name),
    used: source.values.filter(({ headers }) => headers === undefined).map(({ name }) => name),
    isFromBeginning: true,
    placement: 'default',
    store: 'table-1',
  }
  return { version: PLAN_VERSION, step }
}
