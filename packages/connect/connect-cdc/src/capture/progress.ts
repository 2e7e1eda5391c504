// The state of a capture, and its form as an offset. Offsets are flat, so nested state is in JSON
// strings.
import type { SourcePosition } from '@samsa/connect'
import type { Row } from '../table.ts'
import type { Position, UnloggedChange } from './database.ts'
import { parseRemovals, removalFields } from './removals.ts'
import type { Removal } from './removals.ts'
import { parseRepair, repairFields } from './repair.ts'
import type { Repair } from './repair.ts'

/** A table that a snapshot has not finished. */
export interface PendingTable {
  readonly id: string
  /** Whether the task has decided on it, and no user. */
  readonly isAutomatic?: boolean
  /** An SQL condition. */
  readonly filter?: string | undefined
  /** The column that replaces the key in an incremental snapshot. */
  readonly surrogateKey?: string | undefined
  /** The key of the last row that was written. It is empty if the rows had no order. */
  after?: Row | undefined
  /** The key at which an incremental snapshot ends. */
  upTo?: Row | undefined
  /** The columns and types of that key. */
  order?: string | undefined
}

/** A table that needs another snapshot. */
export type StaleTable = UnloggedChange

/** An offset is written often, and must fit into a record. */
export const MAX_INVENTORY_LENGTH = 1 << 18

export interface Progress {
  position: Position
  /** The ordinal of the last change that was written of the transaction after `position`, or 0. */
  ordinal: number
  /** The tables of the initial or blocking snapshot. */
  snapshot: PendingTable[]
  /**
   * Whether the topics have no row that the snapshot has yet to read. Only an exactly-once worker
   * can know that.
   */
  exclusive: boolean
  incremental: PendingTable[]
  incrementalPaused: boolean
  /** See `Product.markOf`. */
  readAt?: number | undefined
  /** The next offset to read of the signal topic. */
  signalOffset?: number | undefined
  /** That of the last inspection of the database. */
  inventory: string | undefined
  stale: StaleTable[]
  /** The tables with a truncate that had no event by default. */
  truncated: string[]
  removals: readonly Removal[]
  readonly repair: Repair
}

export function toOffset({
  position,
  ordinal,
  snapshot,
  exclusive,
  incremental,
  incrementalPaused,
  readAt,
  signalOffset,
  inventory = '',
  stale,
  truncated,
  removals,
  repair,
}: Progress): SourcePosition {
  const storesInventory = inventory !== '' && inventory.length <= MAX_INVENTORY_LENGTH
  return {
    ...position,
    ...(ordinal > 0 && { ordinal }),
    ...(readAt !== undefined && { read_at: readAt }),
    ...(signalOffset !== undefined && { signal_offset: signalOffset }),
    ...(snapshot.length > 0 && {
      snapshot_tables: JSON.stringify(snapshot),
      snapshot_exclusive: exclusive,
    }),
    ...(incremental.length > 0 && {
      incremental_tables: JSON.stringify(incremental),
      incremental_paused: incrementalPaused,
    }),
    ...(stale.length > 0 && { stale_tables: JSON.stringify(stale) }),
    ...(truncated.length > 0 && { truncated_tables: JSON.stringify(truncated) }),
    ...removalFields(removals),
    ...repairFields(repair),
    ...(storesInventory && { inventory }),
  }
}

export function parseProgress(position: Position, offset: SourcePosition = {}): Progress {
  const snapshot: PendingTable[] = JSON.parse(String(offset['snapshot_tables'] ?? '[]'))
  // Earlier versions took automatic snapshots while the stream paused.
  const automatic = snapshot.flatMap(({ id, filter, isAutomatic }) =>
    isAutomatic ? [{ id, filter, isAutomatic }] : [],
  )
  return {
    position,
    ordinal: Number(offset['ordinal'] ?? 0),
    snapshot: snapshot.filter(({ isAutomatic }) => !isAutomatic),
    exclusive: offset['snapshot_exclusive'] === true,
    incremental: [...JSON.parse(String(offset['incremental_tables'] ?? '[]')), ...automatic],
    incrementalPaused: offset['incremental_paused'] === true,
    readAt: offset['read_at'] === undefined ? undefined : Number(offset['read_at']),
    signalOffset:
      offset['signal_offset'] === undefined ? undefined : Number(offset['signal_offset']),
    inventory: offset['inventory']?.toString(),
    stale: JSON.parse(String(offset['stale_tables'] ?? '[]')),
    truncated: JSON.parse(String(offset['truncated_tables'] ?? '[]')),
    removals: parseRemovals(offset),
    repair: parseRepair(offset),
  }
}

/** Whether Debezium wrote this offset during a snapshot that it did not finish. */
export function isInDebeziumSnapshot(offset: SourcePosition): boolean {
  return (
    Boolean(offset['snapshot']) &&
    offset['snapshot_completed'] !== true &&
    offset['last_snapshot_record'] !== true
  )
}

export const hasPendingSnapshot = (offset: SourcePosition): boolean =>
  offset['snapshot_tables'] !== undefined || isInDebeziumSnapshot(offset)

/** A stored offset may have a bigint in place of a number. */
export function sameOffset(left: SourcePosition, right: SourcePosition): boolean {
  return Object.keys({ ...left, ...right }).every((key) => String(left[key]) === String(right[key]))
}
