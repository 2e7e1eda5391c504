import type { Search } from './messages.ts'

/** Many records at once. They keep their bytes; a masked one ends the operation with an error. */
export interface TransferApi {
  exportRecords(input: Selection): AsyncIterable<{ type: 'progress'; records: ExportedRecord[] }>
  /** Writes up to 5,000 records, in order. */
  importRecords(input: Placement & { topic: string; records: ExportedRecord[] }): void
  /** Writes records of one topic to the topic `to`, which may be the same. */
  replay(
    input: Selection & Placement & { to: string },
  ): AsyncIterable<{ type: 'progress' | 'done'; written: number }>
}

/** All hits of a search among the records that exist when it starts, the oldest first. */
export type Selection = Omit<Search, 'order' | 'limit'>

export interface Placement {
  /** Otherwise the key chooses the partition. */
  keepsPartitions?: boolean
  /** Otherwise a record gets the current time. */
  keepsTimestamps?: boolean
  /** Otherwise JSON without a schema id is written with the topic's schema, if it has one. */
  keepsBytes?: boolean
}

/** All bytes are in base64. */
export interface ExportedRecord {
  partition?: number
  offset?: number
  timestampMs?: number
  keyBase64: string | null
  valueBase64: string | null
  headers?: { key: string; valueBase64: string | null }[]
}
