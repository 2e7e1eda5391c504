import { apis } from '@samsa/protocol'
import type { ShareFetchRequest, ShareFetchResponse } from '@samsa/protocol'
import { handleInTurns } from '../requests/respond-in-turns.ts'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import type { Call } from '../requests/call.ts'
import { dropUnknownPartitions, ShareFetch } from '../coordinators/share/share-fetch.ts'
import type { FetchResult } from '../coordinators/share/share-fetch.ts'
import {
  acknowledge,
  isMemberId,
  keyOf,
  shareResponse,
} from '../coordinators/share/share-requests.ts'
import type { PartitionResult } from '../coordinators/share/share-requests.ts'
import { FINAL_EPOCH, FIRST_EPOCH } from '../coordinators/share/share-sessions.ts'
import type { ShareSession } from '../coordinators/share/share-sessions.ts'

const NO_RECORDS = new Uint8Array(0)
const MAX_REJECTION_DELAY_MS = 5000

/** 1 KIP-932 · 2 acquire mode (KIP-1206), renewal of locks (KIP-1222) */
export const shareFetch = brokerHandler(apis.ShareFetch, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId), eachOf('Topic', 'Read')],
  inPlace: true,
  handle(context, request, call) {
    const { sessions, isEnabled } = context.shares
    const {
      groupId,
      memberId,
      shareSessionEpoch: epoch,
      maxWaitMs,
      minBytes,
      maxBytes,
      maxRecords,
    } = request
    if (!isEnabled) return { errorCode: code.UNSUPPORTED_VERSION }
    const hasAcknowledgements = request.topics.some(({ partitions }) =>
      partitions.some((partition) => partition.acknowledgementBatches.length > 0),
    )
    const fetchesWhileRenewing =
      request.isRenewAck && [maxWaitMs, minBytes, maxBytes, maxRecords].some((limit) => limit !== 0)
    const acknowledgesTooEarly = epoch === FIRST_EPOCH && hasAcknowledgements
    const isContradictory = fetchesWhileRenewing || acknowledgesTooEarly
    if (groupId === null || !isMemberId(memberId) || isContradictory) {
      return { errorCode: code.INVALID_REQUEST }
    }
    const session =
      epoch === FIRST_EPOCH
        ? sessions.open(groupId, memberId, call.connection)
        : sessions.resume(groupId, memberId, epoch)
    if (typeof session !== 'number')
      return handleInTurns(
        context,
        call,
        serve(context, call, session, request, hasAcknowledgements),
      )
    if (session !== code.SHARE_SESSION_LIMIT_REACHED) return { errorCode: session }
    // Clients repeat this request at once.
    context.world.clock.after(Math.max(0, Math.min(maxWaitMs, MAX_REJECTION_DELAY_MS)), () =>
      call.reply({ errorCode: session }),
    )
    return LATER
  },
})

function* serve(
  context: BrokerContext,
  call: Call<typeof ShareFetchResponse>,
  session: ShareSession,
  request: ShareFetchRequest,
  hasAcknowledgements: boolean,
): Generator<void, void> {
  const isFinal = request.shareSessionEpoch === FINAL_EPOCH
  // Acknowledgements come first, because they make room for more locks.
  const fetch = (acknowledged: readonly PartitionResult[]): void => {
    const reply = (results: Map<string, FetchResult>, release?: () => void): void => {
      for (const acknowledgement of acknowledged) {
        const {
          topicId,
          partitionIndex,
          errorCode: acknowledgeErrorCode,
          errorMessage: acknowledgeErrorMessage,
        } = acknowledgement
        const result = {
          topicId,
          partitionIndex,
          errorCode: 0,
          acknowledgeErrorCode,
          acknowledgeErrorMessage,
          ...results.get(keyOf(acknowledgement)),
        }
        results.set(keyOf(acknowledgement), result)
      }
      const withRecords = Array.from(results.values(), (result) =>
        result.records === undefined ? { ...result, records: NO_RECORDS } : result,
      )
      call.reply(shareResponse(context.metadata, call, session, withRecords), release)
    }
    if (isFinal) context.shares.sessions.close(session)
    if (isFinal || request.isRenewAck) reply(new Map())
    else
      handleInTurns(context, call, new ShareFetch(context, call, session, request, reply).start())
  }
  yield* updatePartitions(session, request)
  if (request.isRenewAck) yield* dropUnknownPartitions(context.metadata, call, session)
  if (hasAcknowledgements) yield* acknowledge(context, call, session, request, fetch)
  else fetch([])
}

function* updatePartitions(
  { partitions }: ShareSession,
  request: ShareFetchRequest,
): Generator<void, void> {
  for (const topic of request.topics) {
    for (const { partitionIndex } of topic.partitions) {
      const target = { topicId: topic.topicId, partitionIndex, mustReport: true }
      if (!partitions.has(keyOf(target))) partitions.set(keyOf(target), target)
      yield
    }
  }
  for (const topic of request.forgottenTopicsData) {
    for (const partitionIndex of topic.partitions) {
      partitions.delete(keyOf({ topicId: topic.topicId, partitionIndex }))
      yield
    }
  }
}
