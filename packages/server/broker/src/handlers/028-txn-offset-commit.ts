import type { VerificationGuard } from '@samsa/log'
import { apis } from '@samsa/protocol'
import type { Input, TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { OFFSETS_TOPIC } from '../coordinators/group/group-coordinator.ts'
import { toCoordinatorError } from '../coordinators/shards/coordinator-error.ts'
import { code } from '../base/error-codes.ts'
import { commitSupport } from '../replicas/partitions/transaction-verification.ts'
import { allPartitions, CommitResult } from './commit-result.ts'
import { shedsOffsets } from './load-shedding.ts'

/**
 * 2 leader epoch · 3 member, flexible (KIP-447) · 4 TRANSACTION_ABORTABLE · 5 the broker adds the
 * group's partition (KIP-890) · 6 topic ids, and unchanged errors of consumer groups (KIP-1319)
 */
const LOADING_UNDERSTOOD_VERSION = 2
const TOPIC_ID_VERSION = 6
const NO_SEQUENCE = -1

type CommitBody = Input<typeof TxnOffsetCommitResponse>

export const txnOffsetCommit = brokerHandler(apis.TxnOffsetCommit, {
  needs: [
    one('TransactionalId', 'Write', ({ transactionalId }) => transactionalId),
    one('Group', 'Read', ({ groupId }) => groupId),
    eachOf('Topic', 'Read'),
  ],
  errorResponse: (request, { errorCode }) => allPartitions(request, errorCode),
  handle(context, request, call) {
    const merged = new CommitResult(call.apiVersion >= TOPIC_ID_VERSION)
    const topics = merged.existing(context.metadata, call.access, request.topics)
    if (topics.length === 0) return merged.body()
    commit(context, { ...request, topics }, call, (body) =>
      call.reply(understood(merged.merge(body), call.apiVersion)),
    )
    return LATER
  },
})

function commit(
  context: BrokerContext,
  request: TxnOffsetCommitRequest,
  call: Call<typeof TxnOffsetCommitResponse>,
  respond: (body: CommitBody) => void,
): void {
  const { transactionalId, groupId, producerId, producerEpoch } = request
  if (groupId === '') return respond(allPartitions(request, code.INVALID_GROUP_ID))
  if (shedsOffsets(context, groupId, request.topics))
    return respond(allPartitions(request, code.COORDINATOR_LOAD_IN_PROGRESS))
  const index = context.groups.partitionOf(groupId)
  const partition = context.partitions.get(OFFSETS_TOPIC, index)
  if (partition === undefined) {
    const isElsewhere = context.metadata.contains(OFFSETS_TOPIC, index)
    return respond(
      allPartitions(request, isElsewhere ? code.NOT_COORDINATOR : code.COORDINATOR_NOT_AVAILABLE),
    )
  }
  const write = (verificationGuard: VerificationGuard | undefined): void => {
    const { apiVersion } = call
    const error = context.groups.ask(groupId, (shard, nowMs) =>
      shard.commitTransactionalOffsets(nowMs, {
        apiVersion,
        request,
        verificationGuard,
        to: respond,
      }),
    )
    if (error !== 0) respond(allPartitions(request, error))
  }
  const log = partition.leaderLog(-1)
  if (typeof log === 'number') return respond(allPartitions(request, toCoordinatorError(log)))
  const batches = {
    transactionalId,
    producerId,
    producerEpoch,
    support: commitSupport(call.apiVersion),
    batches: [{ partition, log, baseSequence: NO_SEQUENCE }],
    retriesConcurrent: false,
  }
  context.verification.verify(batches, (verdicts) => {
    const verdict = verdicts.get(partition)
    if (typeof verdict === 'number') respond(allPartitions(request, errorForProducer(verdict)))
    else write(verdict)
  })
}

function errorForProducer(verdict: number): number {
  // Old clients do not expect NETWORK_EXCEPTION. After the other errors they look for the
  // coordinator again.
  return verdict === code.NETWORK_EXCEPTION
    ? code.COORDINATOR_LOAD_IN_PROGRESS
    : toCoordinatorError(verdict)
}

/**
 * Replaces COORDINATOR_LOAD_IN_PROGRESS for producers before 2.0, which may crash when they receive
 * it.
 */
function understood(body: ReturnType<CommitResult['body']>, apiVersion: number): CommitBody {
  if (apiVersion >= LOADING_UNDERSTOOD_VERSION) return body
  for (const partition of body.topics.flatMap(({ partitions }) => partitions)) {
    if (partition.errorCode === code.COORDINATOR_LOAD_IN_PROGRESS)
      partition.errorCode = code.COORDINATOR_NOT_AVAILABLE
  }
  return body
}
