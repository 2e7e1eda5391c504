import type { QuorumReply, QuorumRequest } from '@samsa/raft'
import { apis } from '@samsa/protocol'
import type { ApiMessages, Input, Message, MessageSchema } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { cluster } from '../security/authorization/needs.ts'
import type { ApiHandler, HandlerDefinition } from '../requests/api-handler.ts'
import { controllerHandler } from './controller-context.ts'
import type { ControllerRoleContext } from './controller-context.ts'
import { rejectFetch, replicaIdOf } from './001-fetch.ts'

/** The requests between the replicas of the metadata log (KIP-595, KIP-853). */
export const quorumHandlers: readonly ApiHandler<ControllerRoleContext>[] = [
  asked(
    apis.Fetch,
    (body, apiVersion) => ({ api: 'Fetch', apiVersion, body }),
    (reply) => (reply.api === 'Fetch' ? reply.body : undefined),
    (request, { errorCode }, apiVersion) => rejectFetch(request, apiVersion, errorCode),
  ),
  asked(
    apis.FetchSnapshot,
    (body, apiVersion) => ({ api: 'FetchSnapshot', apiVersion, body }),
    (reply) => (reply.api === 'FetchSnapshot' ? reply.body : undefined),
  ),
  asked(
    apis.Vote,
    (body, apiVersion) => ({ api: 'Vote', apiVersion, body }),
    (reply) => (reply.api === 'Vote' ? reply.body : undefined),
  ),
  asked(
    apis.BeginQuorumEpoch,
    (body, apiVersion) => ({ api: 'BeginQuorumEpoch', apiVersion, body }),
    (reply) => (reply.api === 'BeginQuorumEpoch' ? reply.body : undefined),
  ),
  asked(
    apis.EndQuorumEpoch,
    (body, apiVersion) => ({ api: 'EndQuorumEpoch', apiVersion, body }),
    (reply) => (reply.api === 'EndQuorumEpoch' ? reply.body : undefined),
  ),
  asked(
    apis.UpdateRaftVoter,
    (body, apiVersion) => ({ api: 'UpdateRaftVoter', apiVersion, body }),
    (reply) => (reply.api === 'UpdateRaftVoter' ? reply.body : undefined),
  ),
]

/**
 * A handler for a request that the quorum responds, now or later. `bodyOf` returns the body of a
 * reply to this API.
 */
function asked<Request extends MessageSchema, Response extends MessageSchema>(
  api: ApiMessages<Request, Response>,
  question: (body: Message<Request>, apiVersion: number) => QuorumRequest,
  bodyOf: (reply: QuorumReply) => Input<Response> | undefined,
  errorResponse?: HandlerDefinition<ControllerRoleContext, Request, Response>['errorResponse'],
): ApiHandler<ControllerRoleContext> {
  return controllerHandler(api, {
    needs: [cluster('ClusterAction')],
    errorResponse,
    handle({ controller, fastFailover }, body, call) {
      call.throttle?.exempt()
      const sent = question(body, call.apiVersion)
      if (sent.api === 'Fetch') {
        const replicaId = replicaIdOf(sent.body, call.apiVersion)
        fastFailover.heard(replicaId)
        controller.health.noteFollower(replicaId, call.session)
      }
      controller.replicaRequest({ ...sent, listener: call.listenerName }, (reply) => {
        const result = bodyOf(reply)
        if (result !== undefined && !call.isGone) call.reply(result)
      })
      return LATER
    },
  })
}
