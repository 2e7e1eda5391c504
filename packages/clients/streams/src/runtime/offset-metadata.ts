import { DataReader, DataWriter } from '../assignment/data-stream.ts'
import type { PassedWatermarks } from '../watermarks/progress.ts'

/** What a task commits with each offset, in the format of Kafka's TopicPartitionMetadata. */
interface OffsetMetadata {
  readonly partitionTimeMs: number
  readonly processors: ReadonlyMap<string, number>
  /** It follows what Java reads. */
  readonly merge?: MergeState | undefined
}

/** What a task with watermarks adds. */
export interface MergeState {
  readonly passed: PassedWatermarks
  /** By writer: within how many offsets from the committed one its records have been processed. */
  readonly processed: ReadonlyMap<number, number>
}

const NONE: OffsetMetadata = { partitionTimeMs: -1, processors: new Map() }

export function encodeOffsetMetadata({
  partitionTimeMs,
  processors,
  merge,
}: OffsetMetadata): string {
  const out = new DataWriter().int(1, 2).long(partitionTimeMs)
  if (processors.size > 0 || merge !== undefined)
    out.list(processors, ([name, value]) => out.text(4, name).long(value))
  if (merge !== undefined)
    out
      .long(merge.passed.allMs)
      .list(merge.processed, ([id, count]) => out.int(4, id).int(4, count))
      .long(merge.passed.toWindowsMs)
  return out.finish().toString('base64')
}

function readMergeState(input: DataReader): MergeState {
  const allMs = input.long()
  const processed = new Map(input.list(() => [input.int(4), input.int(4)] as const))
  // Earlier versions have written one watermark.
  return { processed, passed: { allMs, toWindowsMs: input.isAtEnd ? allMs : input.long() } }
}

/** Tools commit offsets with any string. It counts as no metadata. */
export function decodeOffsetMetadata(text: string): OffsetMetadata {
  try {
    const input = new DataReader(Buffer.from(text, 'base64'))
    if (![1, 2].includes(input.int(1))) return NONE
    const partitionTimeMs = input.long()
    return {
      partitionTimeMs,
      processors: new Map(
        input.isAtEnd ? [] : input.list(() => [input.text(4), input.long()] as const),
      ),
      merge: input.isAtEnd ? undefined : readMergeState(input),
    }
  } catch {
    return NONE
  }
}
