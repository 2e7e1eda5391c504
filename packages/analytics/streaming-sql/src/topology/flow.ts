import type { KStream, KTable } from '@samsa/streams'
import type { Row } from '../types/value.ts'
import type { Key } from './shape.ts'

export type Stream = KStream<Key | null, Row | null>
export type RowStream = KStream<Key | null, Row>
export type Table = KTable<Key, Row>

/** The records after a step. */
export type Flow =
  | { readonly stream: Stream; readonly table?: undefined }
  | { readonly table: Table; readonly stream?: undefined }

/** Returns the records of a stream, or the changes of a table. */
export function changesOf(flow: Flow, name: string): Stream {
  return flow.stream ?? widened(flow.table.toStream({ name }))
}

/** The DSL's types tell apart keys and values that may be null, and windowed keys. Plans do not. */
export function widened<K extends Key | null, V extends Row | null>(stream: KStream<K, V>): Stream {
  return stream as unknown as Stream
}

export function widenedTable<K extends Key>(table: KTable<K, Row>): Table {
  return table as unknown as Table
}

/** For a join or an aggregation, which drops the records that lack what it needs. */
export function withRows(stream: Stream): RowStream {
  return stream as unknown as RowStream
}
