// The offset. `sec`, `ord`, `resume_token` and `initsync` are Debezium's, so each of the two
// connectors continues where the other has stopped.
import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import { SECOND, timeOf } from '@samsa/connect-mongodb/history'
import { BSON } from 'mongodb'
import { parseRemovals, removalFields } from '../capture/removals.ts'
import type { Removal } from '../capture/removals.ts'
import { parseRepair, repairFields } from '../capture/repair.ts'
import type { Repair } from '../capture/repair.ts'
import { TransactionMetadata } from '../events/transactions.ts'

/** A place in the change stream. */
export interface Position {
  /** The `_data` of a resume token, in hex. Without it, the stream starts at `time`. */
  readonly token?: string
  /** Seconds × 2^32 + increment. */
  readonly time: bigint
}

/** A collection that a snapshot has yet to finish. */
export interface PendingCollection {
  /** `database.collection`. */
  readonly id: string
  /** A query. Like the two ids, it is extended JSON. */
  filter?: string | undefined
  /** An error in its query must not fail the task, since no setting would remove it. */
  readonly bySignal?: true
  /** The `_id` of the last document that was written. */
  after?: string | undefined
  /** The largest `_id` when the snapshot began, so that it ends while documents are added. */
  upTo?: string | undefined
  /** Whether the filter has taken too long to fill a chunk. */
  isSparse?: true
}

export interface Progress {
  position: Position
  /** What `History` needs to check that a server continues at the position. */
  history?: string | undefined
  /** The settings that have selected the collections. */
  selection?: string | undefined
  /** The stream waits for these. */
  snapshot: PendingCollection[]
  incremental: PendingCollection[]
  incrementalPaused: boolean
  /** The collections that were dropped or renamed, until their names are used again. */
  dropped: readonly string[]
  removals: readonly Removal[]
  readonly repair: Repair
  /** The next offset in the signal topic. */
  signalOffset: number | undefined
}

export const positionAt = (token: string): Position => ({ token, time: timeOf(token) })

export const progressAt = (position: Position): Progress => ({
  position,
  snapshot: [],
  incremental: [],
  incrementalPaused: false,
  dropped: [],
  removals: [],
  repair: parseRepair({}),
  signalOffset: undefined,
})

function parsePosition({ resume_token: token, sec, ord = 0 }: SourcePosition): Position {
  if (typeof token !== 'string') {
    if (!(Number(sec) > 0)) throw new Error('It has neither resume_token nor sec')
    return { time: BigInt(Number(sec)) * SECOND + BigInt(Number(ord)) }
  }
  // Debezium 2 has stored the hex digits, and 3 stores the document.
  const isHex = /^82[\dA-F]{16,}$/i.test(token)
  return positionAt(isHex ? token : BSON.deserialize(Buffer.from(token, 'base64'))['_data'])
}

/** Debezium's offset does not list the collections that its snapshot has yet to read. */
export const isInDebeziumSnapshot = (offset: SourcePosition): boolean =>
  String(offset['initsync']) === 'true' && offset['pending'] === undefined

/** Throws a ConnectError. */
export function parseProgress(offset: SourcePosition): Progress {
  const list = (key: string): PendingCollection[] | undefined =>
    offset[key] === undefined ? undefined : JSON.parse(String(offset[key]))
  try {
    return {
      position: parsePosition(offset),
      history: offset['history']?.toString(),
      selection: offset['selection']?.toString(),
      snapshot: list('pending') ?? [],
      incremental: list('incremental') ?? [],
      incrementalPaused: offset['incremental_paused'] === true,
      dropped: JSON.parse(String(offset['dropped'] ?? '[]')),
      removals: parseRemovals(offset),
      repair: parseRepair(offset),
      signalOffset: 'signal_offset' in offset ? Number(offset['signal_offset']) : undefined,
    }
  } catch (cause) {
    throw new ConnectError(`The offset is not one of MongoDB: ${String(cause)}`, { cause })
  }
}

export function parseTransaction({ transaction }: SourcePosition): TransactionMetadata | undefined {
  if (typeof transaction !== 'string') return undefined
  const state: ConstructorParameters<typeof TransactionMetadata> = JSON.parse(transaction)
  return new TransactionMetadata(...state)
}

export function toOffset(progress: Progress, transaction?: TransactionMetadata): SourcePosition {
  const { position, history, selection, snapshot, incremental } = progress
  const { incrementalPaused, signalOffset, dropped } = progress
  const token = position.token && Buffer.from(BSON.serialize({ _data: position.token }))
  return {
    sec: Number(position.time / SECOND),
    ord: Number(position.time % SECOND),
    ...(token && { resume_token: token.toString('base64') }),
    ...(history && { history }),
    ...(selection && { selection }),
    ...(snapshot.length > 0 && { initsync: true, pending: JSON.stringify(snapshot) }),
    ...(incremental.length > 0 && { incremental: JSON.stringify(incremental) }),
    ...(incrementalPaused && { incremental_paused: true }),
    ...(signalOffset !== undefined && { signal_offset: signalOffset }),
    ...(dropped.length > 0 && { dropped: JSON.stringify(dropped) }),
    ...removalFields(progress.removals),
    ...repairFields(progress.repair),
    ...(transaction && { transaction: JSON.stringify(transaction) }),
  }
}
