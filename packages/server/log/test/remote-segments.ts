import { RemoteSegments } from '../src/tier/remote-segments.ts'
import type { RemoteSegment, SegmentState } from '../src/tier/segment.ts'

export const partition = { topic: 't', topicId: 'id', index: 0 }

/** `0@0 2@15`: epoch 0 begins at offset 0, epoch 2 at 15. */
export const parseEpochs = (text: string) =>
  text
    .split(' ')
    .map((entry) => ({ epoch: parseInt(entry), startOffset: Number(entry.split('@')[1]) }))

/** A record has 10 bytes, and its offset as its time. */
export function segment(
  id: string,
  epochsText: string,
  endOffset: number,
  brokerId = 1,
): RemoteSegment {
  const epochs = parseEpochs(epochsText)
  const startOffset = epochs[0]?.startOffset ?? 0
  return {
    id,
    startOffset,
    endOffset,
    epochs,
    brokerId,
    maxTimestampMs: endOffset,
    sizeBytes: 10 * (endOffset - startOffset + 1),
    mayHaveAborts: false,
  }
}

/** Each segment is added, and then updated to each of its states. */
export function buildSegments(
  ...entries: (readonly [RemoteSegment, ...SegmentState[]])[]
): RemoteSegments {
  const segments = new RemoteSegments(partition)
  for (const [copied, ...states] of entries) {
    segments.apply({ kind: 'add', partition, segment: copied })
    for (const state of states) segments.apply({ kind: 'update', partition, id: copied.id, state })
  }
  return segments
}
