// The commands of SQL note where each query has started, with the ids of those topics. A restored
// topic has a new id, so SQL would take it for another one, and refuse to rebuild its queries.
import { BatchBuilder, RecordBatch } from '@samsa/protocol'

/** `ids` has the new id for the old one of each topic that has kept its offsets. */
export async function* withTopicIds(
  chunks: AsyncIterable<readonly RecordBatch[]>,
  ids: ReadonlyMap<string, string>,
): AsyncGenerator<RecordBatch[], void> {
  const replace = (value: Uint8Array): Buffer =>
    Buffer.from(
      Buffer.from(value)
        .toString('latin1')
        .replaceAll(/(?<="topicId":")[\w-]+/g, (id) => ids.get(id) ?? id),
      'latin1',
    )
  const rebuild = (batch: RecordBatch): RecordBatch => {
    const { baseOffset, lastOffsetDelta } = batch
    const builder = new BatchBuilder({ baseOffset, compression: batch.compressionType ?? 'none' })
    for (const { offset, timestamp, key, value, headers } of batch.records())
      builder.appendAt(offset - baseOffset, timestamp, key, value && replace(value), headers)
    return new RecordBatch(builder.build(lastOffsetDelta))
  }
  for await (const batches of chunks) yield batches.map(rebuild)
}
