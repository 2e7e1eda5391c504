// The offset. `sec`, `ord`, `resume_token` and `initsync` are Debezium's, so each of the two
// connectors continues where the other has stopped.
import { ConnectError } from '@samsa/connect'
import type { SourcePosition } from '@samsa/connect'
import { BSON, Timestamp } from 'mongodb'
import { TransactionMetadata } from '../events/transactions.ts'

/** A place in the change stream. */
export interface Position {
  /** The `_data` of a resume token, in hex. Without it, the stream starts at `time`. */
  readonly token?: string
  readonly time: Timestamp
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
  after?: string
  /** The largest `_id` when the snapshot began, so that it ends while documents are added. */
  upTo?: string
}

export interface Progress {
  position: Position
  /** The stream waits for these. Undefined if a snapshot is due whose collections are not known. */
  snapshot: PendingCollection[] | undefined
  incremental: PendingCollection[]
  incrementalPaused: boolean
  /** The next offset in the signal topic. */
  signalOffset: number | undefined
}

/** A token starts with a type byte and the cluster time. */
export function positionAt(token: string): Position {
  return { token, time: new Timestamp(BigInt(`0x${token.slice(2, 18)}`)) }
}

export const progressAt = (position: Position): Progress => ({
  position,
  snapshot: [],
  incremental: [],
  incrementalPaused: false,
  signalOffset: undefined,
})

function parsePosition({ resume_token: token, sec, ord = 0 }: SourcePosition): Position {
  if (typeof token !== 'string') {
    if (!(Number(sec) > 0)) throw new Error('It has neither resume_token nor sec')
    return { time: new Timestamp({ t: Number(sec), i: Number(ord) }) }
  }
  // Debezium 2 has stored the hex digits, and 3 stores the document.
  const isHex = /^82[\dA-F]{16,}$/i.test(token)
  return positionAt(isHex ? token : BSON.deserialize(Buffer.from(token, 'base64'))['_data'])
}

/** Throws a ConnectError. */
export function parseProgress(offset: SourcePosition): Progress {
  const list = (key: string): PendingCollection[] | undefined =>
    offset[key] === undefined ? undefined : JSON.parse(String(offset[key]))
  try {
    return {
      position: parsePosition(offset),
      snapshot: list('pending') ?? (String(offset['initsync']) === 'true' ? undefined : []),
      incremental: list('incremental') ?? [],
      incrementalPaused: offset['incremental_paused'] === true,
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
  const { position, snapshot, incremental, incrementalPaused, signalOffset } = progress
  const token = position.token && Buffer.from(BSON.serialize({ _data: position.token }))
  return {
    sec: position.time.t,
    ord: position.time.i,
    ...(token && { resume_token: token.toString('base64') }),
    ...(snapshot?.length !== 0 && { initsync: true }),
    ...(snapshot?.[0] && { pending: JSON.stringify(snapshot) }),
    ...(incremental.length > 0 && { incremental: JSON.stringify(incremental) }),
    ...(incrementalPaused && { incremental_paused: true }),
    ...(signalOffset !== undefined && { signal_offset: signalOffset }),
    ...(transaction && { transaction: JSON.stringify(transaction) }),
  }
}
