import { DataReader, DataWriter } from '../assignment/data-stream.ts'

/** What a task commits with each offset, in the format of Kafka's TopicPartitionMetadata. */
interface OffsetMetadata {
  readonly partitionTimeMs: number
  readonly processors: ReadonlyMap<string, number>
}

const NONE: OffsetMetadata = { partitionTimeMs: -1, processors: new Map() }

export function encodeOffsetMetadata({ partitionTimeMs, processors }: OffsetMetadata): string {
  const out = new DataWriter().int(1, 2).long(partitionTimeMs)
  if (processors.size > 0) out.list(processors, ([name, value]) => out.text(4, name).long(value))
  return out.finish().toString('base64')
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
    }
  } catch {
    return NONE
  }
}
