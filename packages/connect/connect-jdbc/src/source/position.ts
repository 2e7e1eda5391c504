// Source partitions and offsets have the form of Aiven's and Confluent's connectors, so that this
// one can continue their work.
import { ConnectError } from '@samsa/connect'
import type { SourceOffset, SourcePosition } from '@samsa/connect'
import type { TableName } from '../databases/database.ts'

/**
 * All rows up to here are in Kafka. `timestamp` is in milliseconds, and `timestamp_nanos` is the
 * whole fraction of its second.
 */
export type Position = Readonly<Partial<Record<(typeof fields)[number], number | bigint>>>

const fields = ['incrementing', 'timestamp', 'timestamp_nanos'] as const

export function partitionOf(table: TableName | undefined): SourcePosition {
  return table === undefined ? { query: 'query' } : { protocol: '1', table: table.join('.') }
}

/** Checks a stored offset, because it becomes part of a query. Throws ConnectError. */
export function parsePosition(offset: SourcePosition | null | undefined): Position {
  for (const [name, value] of Object.entries(offset ?? {})) {
    const isInteger = typeof value === 'bigint' || Number.isSafeInteger(value)
    if (!isInteger || !fields.some((field) => field === name))
      throw new ConnectError(
        `Invalid offset ${name}=${value}: expected integers with the names ${fields.join(', ')}`,
      )
  }
  return offset ?? {}
}

export function checkOffsets(offsets: readonly SourceOffset[]): void {
  for (const { offset } of offsets) parsePosition(offset)
}
