import { PRODUCE_AT_OFFSETS } from '@samsa/protocol'
import type { Input, ProduceRequest, ProduceResponse, Rejection } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { ownRecords, ProduceAppend } from './produce-append.ts'
import { produceAtOffsets } from './produce-restore.ts'
import { findRejection, withoutRepeats, withSummaries } from './produced-records.ts'
import type { TopicData } from './produced-records.ts'
import { transactionalBatches, verdictsFor } from './produced-transaction.ts'
import type { TransactionalBatches } from './produced-transaction.ts'

/**
 * Versions 3 to 13 are supported; 0 to 2 are only advertised (see ApiVersions).
 * 3 record batches, transactional id · 4 KAFKA_STORAGE_ERROR may come · 5 log start offset · 7 zstd
 * · 8 record errors and messages (KIP-467) 9 flexible · 10 current leader (KIP-951) · 11, 12
 * transactions (KIP-890) · 13 topic ids (KIP-516)
 * A tagged field of Samsa's own marks the requests of a restore. Only those need AlterConfigs.
 */
export const produce = brokerHandler(PRODUCE_AT_OFFSETS, {
  needs: [
    eachOf('TransactionalId', 'Write'),
    eachOf('Topic', 'Write'),
    eachOf('Topic', 'AlterConfigs'),
  ],
  inPlace: true,
  handle(context, request, call) {
    const { acks } = request
    call.throttle?.produced(call.requestBytes)
    if (request.keepsOffsets) return produceAtOffsets(context, request, call)
    const rejection = findRejection(request, call.access)
    const topicData = withoutRepeats(withSummaries(request.topicData, call.prepared))
    if (rejection !== undefined) return rejectAll(topicData, acks, call, rejection)
    if (request.transactionalId !== null) {
      const batches = transactionalBatches(context, request.transactionalId, topicData, call)
      if (batches !== undefined && 'errorCode' in batches)
        return rejectAll(topicData, acks, call, batches)
      if (batches !== undefined) return appendVerified(context, request, topicData, call, batches)
    }
    return new ProduceAppend(context, call, request, topicData).append()
  },
})

/** Appends transactional batches after the coordinator has verified their partitions. */
function appendVerified(
  context: BrokerContext,
  request: ProduceRequest,
  topicData: readonly TopicData[],
  call: Call<typeof ProduceResponse>,
  batches: TransactionalBatches,
): typeof LATER {
  let data: readonly TopicData[] | undefined = topicData
  context.verification.verify(batches, (verified) => {
    const verdictOf = verdictsFor(batches, verified)
    const result = new ProduceAppend(context, call, request, data ?? [], verdictOf).append()
    data = undefined
    if (result !== LATER) call.reply(result)
  })
  // The response comes later, and the memory of the request is only valid in this turn.
  data = data?.map((topic) => ({ ...topic, partitionData: topic.partitionData.map(ownRecords) }))
  return LATER
}

/** Rejects the whole request because of invalid records. */
function rejectAll(
  topicData: readonly TopicData[],
  acks: number,
  call: Call<typeof ProduceResponse>,
  { errorCode, errorMessage }: Rejection,
): Input<typeof ProduceResponse> | typeof LATER {
  if (acks === 0) {
    call.close(errorMessage ?? 'transactional records without an authorized transactional id')
    return LATER
  }
  return {
    responses: topicData.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode,
        baseOffset: -1,
        errorMessage,
      })),
    })),
  }
}
