import type { Expression, Located } from './expression.ts'

export type SelectItem = Located &
  Readonly<
    | { kind: 'expression'; expression: Expression; alias?: string }
    /** `*` or `source.*` */
    | { kind: 'all'; source?: string }
    /** `struct->*` */
    | { kind: 'fields'; struct: Expression }
  >

export type Relation = Located &
  Readonly<
    | { kind: 'source'; name: string; alias?: string }
    | { kind: 'subquery'; query: Query; alias?: string }
  >

export interface Join extends Located {
  readonly type: 'INNER' | 'LEFT' | 'RIGHT' | 'FULL'
  readonly right: Relation
  readonly within?: {
    readonly beforeMs: number
    readonly afterMs: number
    readonly graceMs?: number
  }
  readonly on: Expression
}

export interface WindowClause extends Located {
  readonly type: 'TUMBLING' | 'HOPPING' | 'SESSION'
  /** For sessions, the gap. */
  readonly sizeMs: number
  readonly advanceMs?: number
  readonly retentionMs?: number
  readonly graceMs?: number
}

export interface Ordering {
  readonly expression: Expression
  readonly isDescending: boolean
}

/** A SELECT. A clause that is absent is an empty list or undefined. */
export interface Query extends Located {
  readonly select: readonly SelectItem[]
  readonly from: Relation
  readonly joins: readonly Join[]
  readonly window?: WindowClause
  readonly where?: Expression
  readonly groupBy: readonly Expression[]
  readonly partitionBy: readonly Expression[]
  readonly having?: Expression
  readonly emit?: 'CHANGES' | 'FINAL'
  readonly orderBy: readonly Ordering[]
  readonly limit?: number
}
