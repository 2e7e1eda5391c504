import type { SqlType } from '../types/sql-type.ts'
import type { Expression, Literal, Located } from './expression.ts'
import type { Query } from './query.ts'

export type SourceKind = 'STREAM' | 'TABLE'

export interface ColumnDefinition extends Located {
  readonly name: string
  readonly type: SqlType
  readonly role: 'value' | 'KEY' | 'PRIMARY KEY' | 'HEADERS' | 'HEADER'
  /** The key in `HEADER('key')`. */
  readonly header?: string
}

/** An entry of WITH. The name is in upper case unless it had quotes. */
export interface Property extends Located {
  readonly name: string
  readonly value: Literal
}

interface Creation {
  readonly sourceKind: SourceKind
  readonly name: string
  readonly orReplace: boolean
  readonly ifNotExists: boolean
  readonly properties: readonly Property[]
}

interface Values {
  readonly name: string
  readonly columns: readonly string[]
  readonly values: readonly Expression[]
}

/** The statements that change the catalog or its queries. `planChange` plans them. */
export type ChangeBody = Readonly<
  | (Creation & {
      kind: 'create-source'
      isReadOnly: boolean
      columns: readonly ColumnDefinition[]
    })
  | (Creation & { kind: 'create-as'; query: Query })
  | { kind: 'insert-query'; name: string; properties: readonly Property[]; query: Query }
  | {
      kind: 'alter-source'
      sourceKind: SourceKind
      name: string
      added: readonly ColumnDefinition[]
    }
  | {
      kind: 'drop-source'
      sourceKind: SourceKind
      name: string
      ifExists: boolean
      deletesTopic: boolean
    }
  | { kind: 'create-type'; name: string; type: SqlType; ifNotExists: boolean }
  | { kind: 'drop-type'; name: string; ifExists: boolean }
  /** Without an id it applies to all queries. */
  | { kind: 'control-query'; action: 'PAUSE' | 'RESUME' | 'TERMINATE'; id?: string }
  | { kind: 'alter-system'; name: string; value: string }
>

export type Listing =
  | 'STREAMS'
  | 'TABLES'
  | 'TOPICS'
  | 'ALL TOPICS'
  | 'QUERIES'
  | 'TYPES'
  | 'FUNCTIONS'
  | 'CONNECTORS'
  | 'SOURCE CONNECTORS'
  | 'SINK CONNECTORS'
  | 'CONNECTOR PLUGINS'
  | 'PROPERTIES'
  | 'VARIABLES'

type OtherBody = Readonly<
  | { kind: 'query'; query: Query }
  | (Values & { kind: 'insert-values' })
  | { kind: 'print'; topic: string; fromBeginning: boolean; interval?: number; limit?: number }
  | { kind: 'show'; what: Listing; isExtended: boolean }
  | { kind: 'describe-source'; name: string; isExtended: boolean }
  | { kind: 'describe-sources'; sourceKind: SourceKind; isExtended: boolean }
  | { kind: 'describe-function'; name: string }
  | { kind: 'describe-connector'; name: string }
  | { kind: 'explain-query'; id: string }
  | { kind: 'explain'; statement: Statement }
  | {
      kind: 'create-connector'
      type: 'SOURCE' | 'SINK'
      name: string
      ifNotExists: boolean
      properties: readonly Property[]
    }
  | { kind: 'drop-connector'; name: string; ifExists: boolean }
  /** Without a value, these are UNSET and UNDEFINE. */
  | { kind: 'set' | 'define'; name: string; value?: string }
  | {
      kind: 'assert-topic'
      exists: boolean
      topic: string
      properties: readonly Property[]
      timeoutMs?: number
    }
  | { kind: 'assert-schema'; exists: boolean; subject?: string; id?: number; timeoutMs?: number }
>

/** The statements that only tests have. */
type TestBody = Readonly<
  | (Values & { kind: 'assert-values' | 'assert-tombstone' })
  | {
      kind: 'assert-source'
      sourceKind: SourceKind
      name: string
      columns: readonly ColumnDefinition[]
      properties: readonly Property[]
    }
  | { kind: 'run-script'; path: string }
>

/** `text` is the statement as it was written, with its semicolon and the variables replaced. */
type Written = Located & { readonly text: string }

export type Statement = Written & (ChangeBody | OtherBody | TestBody)
export type ChangeStatement = Written & ChangeBody
export type StatementOf<Kind extends Statement['kind']> = Statement & { readonly kind: Kind }
