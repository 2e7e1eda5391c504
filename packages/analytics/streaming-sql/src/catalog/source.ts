import type { Format } from '../formats/format.ts'
import type { SourceKind } from '../syntax/statement.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row } from '../types/value.ts'

/** A column that is not in the key. It is in the value, unless it comes from the headers. */
export interface ValueColumn extends Field {
  /** All headers (HEADERS), or the last one with a key (HEADER). */
  readonly headers?: 'all' | { readonly key: string }
}

/** The window that follows the key in a topic. Sessions have no size. */
export interface KeyWindow {
  readonly type: 'TUMBLING' | 'HOPPING' | 'SESSION'
  readonly sizeMs?: number
}

/** The column that has the time of a record. A STRING column needs a format. */
export interface TimestampColumn {
  readonly column: string
  readonly format?: string
}

/** A stream or a table: a topic with columns. Plans store it as JSON. */
export interface Source {
  readonly name: string
  readonly kind: SourceKind
  readonly topic: string
  readonly keys: readonly Field[]
  readonly values: readonly ValueColumn[]
  readonly keyFormat: Format
  readonly valueFormat: Format
  readonly window?: KeyWindow
  readonly timestamp?: TimestampColumn
  /** It was created with SOURCE. */
  readonly isReadOnly: boolean
  /** The statement that created it. */
  readonly sql: string
}

/** A record of a stream or a row of a table, as a pull query gets it. */
export interface SourceRecord {
  readonly key: Row | null
  /** The columns of `Source.values`, with those from headers. */
  readonly value: Row
  readonly timestamp: number
  readonly window?: { readonly start: number; readonly end: number }
  /** Rows from a store have no partition and no offset. */
  readonly partition?: number
  readonly offset?: number
}
