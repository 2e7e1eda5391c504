import { batchHeader, RECORD_BATCH_OVERHEAD, Rejection } from '@samsa/protocol'
import { decodeEndMarker } from './batch-records.ts'
import type { AppendOptions, AppendOrigin } from '../partition-log-api.ts'
import type { CompletedTransaction, ProducerAppend } from '../producers/producer-append.ts'
import type { BatchMetadata } from '../producers/producer-entry.ts'
import type { ProducerState } from '../producers/producer-state.ts'

export interface AppendSummary {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly maxTimestampMs: number
  /** Whole batches only. */
  readonly validBytes: number
  /** Offsets grow from batch to batch. */
  readonly monotonic: boolean
}

/**
 * Looks at each batch header: size, CRC, epoch, order. A leader's incomplete batch is corrupt, a
 * follower's ends the append.
 */
export function analyzeBatches(
  bytes: Uint8Array,
  origin: AppendOrigin,
  leaderEpoch: number,
  maxMessageBytes: number,
  topicPartition: string,
): AppendSummary | Rejection {
  let firstOffset = -1
  let lastOffset = -1
  let maxTimestampMs = -1
  let monotonic = true
  let at = 0
  while (at + RECORD_BATCH_OVERHEAD <= bytes.length) {
    const sizeBytes = batchHeader.sizeBytes(bytes, at)
    if (sizeBytes < RECORD_BATCH_OVERHEAD) return corrupt(bytes, at, topicPartition)
    if (at + sizeBytes > bytes.length) break
    const epoch = batchHeader.leaderEpoch(bytes, at)
    if (origin === 'raftLeader' && epoch !== leaderEpoch) {
      return new Rejection(
        'INVALID_RECORD',
        `Append from Raft leader did not set the batch epoch correctly, expected ${leaderEpoch} but the batch has ${epoch}`,
      )
    }
    const baseOffset = batchHeader.baseOffset(bytes, at)
    // A former leader may send batches of a newer epoch than the one this replica follows. They are
    // not appended yet.
    if (origin === 'replication' && epoch > leaderEpoch) break
    if (origin !== 'replication' && sizeBytes > maxMessageBytes) {
      return new Rejection(
        'MESSAGE_TOO_LARGE',
        `The record batch size in the append to ${topicPartition} is ${sizeBytes} bytes which exceeds the maximum configured value of ${maxMessageBytes}).`,
      )
    }
    if (batchHeader.crc(bytes, at) !== batchHeader.computeCrc(bytes, at))
      return corrupt(bytes, at, topicPartition)
    if (at === 0) firstOffset = baseOffset
    const last = batchHeader.lastOffset(bytes, at)
    if (last <= lastOffset) monotonic = false
    lastOffset = last
    maxTimestampMs = Math.max(maxTimestampMs, batchHeader.maxTimestamp(bytes, at))
    at += sizeBytes
  }
  if (origin !== 'replication' && at < bytes.length) return corrupt(bytes, at, topicPartition)
  return { firstOffset, lastOffset, maxTimestampMs, validBytes: at, monotonic }
}

function corrupt(bytes: Uint8Array, at: number, topicPartition: string): Rejection {
  const stored = at + RECORD_BATCH_OVERHEAD <= bytes.length ? batchHeader.crc(bytes, at) : 0
  return new Rejection(
    'CORRUPT_MESSAGE',
    `Record is corrupt (stored crc = ${stored}) in topic partition ${topicPartition}.`,
  )
}

export interface ProducerUpdates {
  readonly appends: readonly ProducerAppend[]
  readonly completed: readonly CompletedTransaction[]
}

export interface Duplicate {
  readonly duplicate: BatchMetadata
}

const NOTHING: ProducerUpdates = { appends: [], completed: [] }

/**
 * Checks the producers of all batches, whose offsets are set. Changes nothing: the result is
 * applied when the bytes are written.
 */
export function analyzeProducers(
  bytes: Uint8Array,
  state: ProducerState,
  options: AppendOptions,
  isVerificationEnabled: () => boolean,
): ProducerUpdates | Duplicate | Rejection {
  const { origin } = options
  let appends: Map<number, ProducerAppend> | undefined
  const completed: CompletedTransaction[] = []
  for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
    const producerId = batchHeader.producerId(bytes, at)
    if (producerId < 0) continue
    if (origin === 'client') {
      const duplicate = findDuplicate(bytes, at, producerId, state)
      if (duplicate !== undefined) return { duplicate }
    }
    const rejection = checkTransaction(bytes, at, producerId, state, options, isVerificationEnabled)
    if (rejection !== undefined) return rejection
    appends ??= new Map()
    let append = appends.get(producerId)
    if (append === undefined) {
      append = state.prepare(producerId, origin)
      appends.set(producerId, append)
    }
    const outcome = appendOne(bytes, at, append, options)
    if (outcome === undefined) continue
    if (outcome instanceof Rejection) return outcome
    completed.push(outcome)
  }
  return appends === undefined ? NOTHING : { appends: [...appends.values()], completed }
}

function findDuplicate(
  bytes: Uint8Array,
  at: number,
  producerId: number,
  state: ProducerState,
): BatchMetadata | undefined {
  const first = batchHeader.baseSequence(bytes, at)
  return state.producers.findDuplicate(
    producerId,
    batchHeader.producerEpoch(bytes, at),
    first,
    batchHeader.lastSequence(bytes, at),
  )
}

/**
 * KIP-890: transactional records need an open transaction here, or one that the coordinator has
 * just confirmed.
 */
function checkTransaction(
  bytes: Uint8Array,
  at: number,
  producerId: number,
  state: ProducerState,
  { origin, verificationGuard }: AppendOptions,
  isVerificationEnabled: () => boolean,
): Rejection | undefined {
  const isNewBatch = origin === 'client' || origin === 'coordinator'
  if (!isNewBatch || !batchHeader.isTransactional(bytes, at)) return undefined
  const epoch = batchHeader.producerEpoch(bytes, at)
  if (state.hasOngoingTransaction(producerId, epoch)) return undefined
  const rejection = state.rejectOldEpoch(producerId, epoch)
  if (rejection !== undefined) return rejection
  if (!isVerificationEnabled() || batchHeader.isControl(bytes, at)) return undefined
  if (verificationGuard !== undefined && state.verificationGuard(producerId) === verificationGuard)
    return undefined
  return new Rejection('INVALID_TXN_STATE', 'Record was not part of an ongoing transaction')
}

function appendOne(
  bytes: Uint8Array,
  at: number,
  append: ProducerAppend,
  options: AppendOptions,
): CompletedTransaction | Rejection | undefined {
  const baseOffset = batchHeader.baseOffset(bytes, at)
  if (!batchHeader.isControl(bytes, at)) return append.appendData(bytes, at, baseOffset)
  const marker = decodeEndMarker(bytes.subarray(at, at + batchHeader.sizeBytes(bytes, at)))
  if (marker === undefined) return undefined
  return append.appendMarker(
    marker,
    batchHeader.producerEpoch(bytes, at),
    baseOffset,
    options.transactionVersion ?? 0,
  )
}
