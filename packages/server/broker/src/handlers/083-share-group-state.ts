import { errorByCode } from '@samsa/protocol'
import type { StateOperation, StateRequest, StateResult } from '@samsa/share'
import { gatherInTurns } from '../requests/respond-in-turns.ts'
import type { ApiHandler } from '../requests/api-handler.ts'
import { cluster } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { byTopicId, stateApis } from '../coordinators/share/state-apis.ts'
import type { StateApi } from '../coordinators/share/state-apis.ts'

interface Request {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly { readonly partition: number }[]
  }[]
}

type Result = StateResult & Pick<StateRequest, 'topicId' | 'partition'>

/**
 * The APIs 83 to 87, which brokers send to share coordinators. 0 KIP-932 · 1 of write and summary:
 * delivery complete count (KIP-1226)
 */
export const shareGroupStateHandlers = (
  ['initialize', 'read', 'write', 'delete', 'summarize'] as const
).map(createHandler)

function createHandler(operation: StateOperation): ApiHandler<BrokerContext> {
  return brokerHandler<StateApi['request'], StateApi['response']>(stateApis[operation], {
    needs: [cluster('ClusterAction')],
    inPlace: true,
    errorResponse: (request: Request, { errorCode }) => ({
      results: byTopicId(
        listPartitions(request).map((partition) => toResult(partition, { errorCode })),
      ),
    }),
    handle(context, request: Request, call) {
      call.throttle?.exempt()
      if (
        request.groupId === '' ||
        request.topics.some(({ partitions }) => partitions.length === 0)
      )
        return {}
      const ask = (stateRequest: StateRequest, done: (result: Result) => void): void =>
        context.shares.coordinator.handle(operation, stateRequest, (result) =>
          done(toResult(stateRequest, result)),
        )
      return gatherInTurns(context, call, listPartitions(request), ask, (results) =>
        call.reply({ results: byTopicId(results) }),
      )
    },
  })
}

function* listPartitions({ groupId, topics }: Request): Generator<StateRequest, void> {
  for (const { topicId, partitions } of topics)
    for (const partition of partitions) yield { groupId, topicId, ...partition }
}

function toResult({ topicId, partition }: StateRequest, result: StateResult): Result {
  return {
    topicId,
    partition,
    errorMessage: result.errorCode === 0 ? null : errorByCode(result.errorCode).message,
    ...result,
  }
}
