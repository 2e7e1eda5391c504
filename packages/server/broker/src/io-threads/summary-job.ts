import type { PoolJob, PoolJobFunction, SystemLibraries } from '@samsa/ports'
import {
  batchHeader,
  decodeMessage,
  offerSystemCodecs,
  ProduceRequest,
  ProtocolError,
  RECORD_BATCH_OVERHEAD,
  summarizeBatch,
  useCrc32c,
} from '@samsa/protocol'
import type { BatchSummary } from '@samsa/protocol'
import { parseRequestHeader, requestHeaderVersionOf } from '@samsa/wire'

/** Summarizes the compressed batches of a Produce request. */
export const SUMMARY_JOB: PoolJob = { name: 'io thread', module: import.meta.url }

/**
 * A request may occupy a thread for some milliseconds. The batches beyond these limits are left to
 * the event loop, which divides its time fairly.
 */
const MAX_BATCH_BYTES = 4 * 1024 * 1024
const MAX_REQUEST_BYTES = 8 * 1024 * 1024
const MAX_BATCHES = 1000

/** The output has these numbers for each batch that was summarized. */
const NUMBERS = 7

/** @public Threads load it by the address of this module. */
export default function createJob({ loadCrc32c, loadCodec }: SystemLibraries): PoolJobFunction {
  const crc32c = loadCrc32c()
  if (crc32c !== undefined) useCrc32c(crc32c)
  offerSystemCodecs(loadCodec)
  return summarizeRequest
}

/** Stops at the first batch without a summary. The event loop reports all errors. */
function summarizeRequest(frame: Uint8Array): number[] {
  const output: number[] = []
  const partitions = decode(frame)?.topicData.flatMap(({ partitionData }) => partitionData) ?? []
  let bytesLeft = MAX_REQUEST_BYTES
  for (const [position, { records }] of partitions.slice(0, MAX_BATCHES).entries()) {
    if (records === null || !isCompressed(records)) continue
    const summary = summarizeBatch(records, Math.min(MAX_BATCH_BYTES, bytesLeft))
    if (summary === undefined) break
    bytesLeft -= summary.decompressedBytes
    output.push(
      position,
      summary.crc,
      summary.decompressedBytes,
      summary.minTimestampDelta,
      summary.maxTimestampDelta,
      summary.indexOfMax,
      summary.keylessCount,
    )
  }
  return output
}

/** The summaries in the job's output, by the positions of their partitions in the whole request. */
export function readSummaries(output: readonly number[]): (BatchSummary | undefined)[] {
  const summaries: (BatchSummary | undefined)[] = []
  for (let at = 0; at < output.length; at += NUMBERS) {
    summaries[output[at]!] = {
      crc: output[at + 1]!,
      decompressedBytes: output[at + 2]!,
      minTimestampDelta: output[at + 3]!,
      maxTimestampDelta: output[at + 4]!,
      indexOfMax: output[at + 5]!,
      keylessCount: output[at + 6]!,
    }
  }
  return summaries
}

export function isCompressed(records: Uint8Array): boolean {
  return records.length >= RECORD_BATCH_OVERHEAD && batchHeader.compressionId(records, 0) !== 0
}

function decode(frame: Uint8Array): ProduceRequest | undefined {
  const header = parseRequestHeader(frame, requestHeaderVersionOf)
  if (typeof header === 'string') return undefined
  try {
    return decodeMessage(ProduceRequest, header.apiVersion, frame, header.bodyOffset)
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}
