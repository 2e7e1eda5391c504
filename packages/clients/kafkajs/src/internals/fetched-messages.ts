// The messages of a fetch as kafkajs's broker returns them: whole batches, with the markers of
// transactions and the aborted messages.
import { BatchReader } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import { headersByName } from '../consumer/batch.ts'
import type { KafkaMessage } from '../consumer/types.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'

type FetchedMessage = KafkaMessage & {
  readonly isControlRecord: boolean
  readonly batchContext: ReturnType<typeof contextOf>
}

export function decodeMessages(bytes: Uint8Array): FetchedMessage[] {
  const messages: FetchedMessage[] = []
  const reader = new BatchReader(bytes)
  for (let batch = reader.next(); batch !== undefined; batch = reader.next()) {
    const batchContext = contextOf(batch)
    for (const { key, value, headers, offset, timestamp } of batch.records())
      messages.push({
        magicByte: 2,
        attributes: 0,
        timestamp: String(timestamp),
        offset: String(offset),
        key,
        value,
        headers: headersByName(headers),
        isControlRecord: batch.isControlBatch,
        batchContext,
      })
  }
  if (reader.error !== undefined) throw new KafkaJSNonRetriableError(reader.error)
  return messages
}

function contextOf(batch: RecordBatch) {
  return {
    firstOffset: String(batch.baseOffset),
    firstTimestamp: String(batch.baseTimestamp),
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    inTransaction: batch.isTransactional,
    isControlBatch: batch.isControlBatch,
    lastOffsetDelta: batch.lastOffsetDelta,
    producerId: String(batch.producerId),
    producerEpoch: batch.producerEpoch,
    firstSequence: batch.baseSequence,
    maxTimestamp: String(batch.maxTimestamp),
    timestampType: batch.timestampType === 'CreateTime' ? 0 : 1,
    magicByte: batch.magic,
  }
}

/** `kafkajs/src/consumer/filterAbortedMessages`. The markers stay. */
export function filterAbortedMessages(fetched: {
  readonly messages: readonly FetchedMessage[]
  readonly abortedTransactions?: readonly { producerId: string; firstOffset: string }[]
}): FetchedMessage[] {
  const unfinished = Map.groupBy(fetched.abortedTransactions ?? [], (each) => each.producerId)
  return fetched.messages.filter(({ offset, isControlRecord, batchContext }) => {
    const ofProducer = unfinished.get(batchContext.producerId) ?? []
    const hasBegun = Number(offset) >= Number(ofProducer[0]?.firstOffset ?? Infinity)
    if (!hasBegun || !batchContext.inTransaction) return true
    if (isControlRecord) ofProducer.shift()
    return isControlRecord
  })
}
