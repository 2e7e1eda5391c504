import type { Access } from '@samsa/auth'
import { apis } from '@samsa/protocol'
import type {
  Input,
  OffsetForLeaderEpochRequest,
  OffsetForLeaderEpochResponse,
} from '@samsa/protocol'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'

const UNDEFINED_EPOCH = -1
const UNDEFINED_OFFSET = -1

/** 2 current leader epoch · 3 replica id · 4 flexible. */
export const offsetForLeaderEpoch = brokerHandler(apis.OffsetForLeaderEpoch, {
  needs: [eachOf('Topic', 'Describe', 'ClusterAction')],
  handle: (context, request, call) =>
    respondInTurns(context, call, endOffsets(context, request, call.access)),
})

function* endOffsets(
  context: BrokerContext,
  request: OffsetForLeaderEpochRequest,
  access: Access,
): Generator<void, Input<typeof OffsetForLeaderEpochResponse>> {
  const topics = []
  for (const { topic, partitions } of request.topics) {
    const isAllowed = access.allows('Describe', 'Topic', topic, 'ClusterAction')
    const results = []
    for (const asked of partitions) {
      results.push(
        isAllowed
          ? endOffset(context, topic, asked)
          : { partition: asked.partition, errorCode: code.TOPIC_AUTHORIZATION_FAILED },
      )
      yield
    }
    topics.push({ topic, partitions: results })
    yield
  }
  return { topics }
}

type AskedPartition = OffsetForLeaderEpochRequest['topics'][number]['partitions'][number]

function endOffset(
  context: BrokerContext,
  topic: string,
  { partition, currentLeaderEpoch, leaderEpoch }: AskedPartition,
) {
  const failed = (errorCode: number) => ({
    partition,
    errorCode,
    leaderEpoch: UNDEFINED_EPOCH,
    endOffset: UNDEFINED_OFFSET,
  })
  const hosted = context.partitions.get(topic, partition)
  if (hosted === undefined) {
    return failed(
      context.metadata.contains(topic, partition)
        ? code.NOT_LEADER_OR_FOLLOWER
        : code.UNKNOWN_TOPIC_OR_PARTITION,
    )
  }
  const log = hosted.leaderLog(currentLeaderEpoch)
  if (typeof log === 'number') return failed(log)
  const end = log.endOffsetForEpoch(leaderEpoch)
  return end === undefined
    ? failed(0)
    : { partition, errorCode: 0, leaderEpoch: end.leaderEpoch, endOffset: end.endOffset }
}
