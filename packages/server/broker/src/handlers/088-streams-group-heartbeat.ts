import { streamsHeartbeatProblem, withCreationFailure } from '@samsa/group'
import type { StreamsHeartbeatResult } from '@samsa/group'
import { apis } from '@samsa/protocol'
import type { StreamsGroupHeartbeatResponse } from '@samsa/protocol'
import { invalidTopicName, isInternalTopic } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { createThrottle } from '../security/quotas/request-throttle.ts'
import { isStreamsProtocolEnabled, topicsOfTopology } from './streams-protocol.ts'
import { buildCaller } from '../controller/controller-caller.ts'
import { MEMBER_SHED, shedsMember } from './load-shedding.ts'

const FAILURES_SHOWN = 3

/** 0 KIP-1071 · 1 the request for a topology description (KIP-1331) */
export const streamsGroupHeartbeat = brokerHandler(apis.StreamsGroupHeartbeat, {
  needs: [
    one('Group', 'Read', ({ groupId }) => groupId),
    eachOf('Topic', 'Describe'),
    eachOf('Topic', 'Create', 'Create'),
  ],
  handle(context, request, call) {
    if (!isStreamsProtocolEnabled(context)) return { errorCode: code.UNSUPPORTED_VERSION }
    const topics = topicsOfTopology(request.topology)
    const errorMessage = namesProblem(topics)
    if (errorMessage !== undefined)
      return { errorCode: code.STREAMS_INVALID_TOPOLOGY, errorMessage }
    if (topics.some((topic) => !call.access.allows('Describe', 'Topic', topic)))
      return { errorCode: code.TOPIC_AUTHORIZATION_FAILED }
    if (request.memberEpoch === 0 && shedsMember(context, request.groupId)) return MEMBER_SHED
    const to = ({ missingTopics = [], ...body }: StreamsHeartbeatResult): void => {
      const failure =
        missingTopics.length > 0 ? createTopics(context, call, missingTopics) : undefined
      call.reply(
        failure === undefined
          ? body
          : { ...body, status: withCreationFailure(body.status ?? [], failure) },
      )
    }
    const heartbeat = {
      apiVersion: call.apiVersion,
      request,
      clientId: call.clientId,
      clientHost: `/${call.session.clientHost}`,
      to,
    }
    const error = context.groups.ask(request.groupId, (shard, nowMs) =>
      shard.heartbeatOfStreamsMember(nowMs, heartbeat),
    )
    if (error === 0) return LATER
    // An invalid request gets its error from any broker, not only from the coordinator.
    const problem = streamsHeartbeatProblem(request)
    return { errorCode: problem?.errorCode ?? error, errorMessage: problem?.errorMessage }
  },
})

function namesProblem(topics: readonly string[]): string | undefined {
  const internal = topics.filter(isInternalTopic)
  if (internal.length > 0)
    return `Use of Kafka internal topics ${internal.join()} in a Kafka Streams topology is prohibited.`
  const invalid = topics.filter((name) => invalidTopicName(name) !== undefined)
  return invalid.length > 0 ? `Topic names ${invalid.join()} are not valid topic names.` : undefined
}

/**
 * Requests the creation with the member's permissions. Returns why it is not allowed, or why the
 * last attempt failed.
 */
function createTopics(
  { autoTopicCreation, quotas }: BrokerContext,
  call: Call<typeof StreamsGroupHeartbeatResponse>,
  topics: NonNullable<StreamsHeartbeatResult['missingTopics']>,
): string | undefined {
  const { access } = call
  const names = topics.map(({ name }) => name)
  const denied = names.filter((name) => !access.allows('Create', 'Topic', name, 'Create'))
  if (denied.length > 0) return `Unauthorized to CREATE on topics ${denied.join(', ')}.`
  const failed = names.filter((name) => autoTopicCreation.failureOf(name) !== undefined)
  const reasons = failed
    .slice(0, FAILURES_SHOWN)
    .map((name) => `${name} (${autoTopicCreation.failureOf(name)})`)
  const creatable = topics.map(({ name, partitions, replicationFactor, topicConfigs }) => ({
    name,
    numPartitions: partitions,
    replicationFactor: replicationFactor || -1,
    assignments: [],
    configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
  }))
  autoTopicCreation.createAs(creatable, {
    ...buildCaller(call),
    throttle: createThrottle(quotas, call.session.principal.name, call.clientId),
  })
  if (failed.length === 0) return undefined
  return `Creation failed: ${reasons.join(', ')}${failed.length > FAILURES_SHOWN ? ` and ${failed.length - FAILURES_SHOWN} more` : ''}.`
}
