import { metadataVersionSupports } from '@samsa/metadata'
import { apis } from '@samsa/protocol'
import type { Message, MessageSchema } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { clusterOperations } from '../security/authorization/authorized-operations.ts'
import { cluster, ofConfigs } from '../security/authorization/needs.ts'
import type { ApiHandler } from '../requests/api-handler.ts'
import type { Call } from '../requests/call.ts'
import type { ControllerApi } from '../controller/controller-channel.ts'
import * as decisions from '../controller/apis/controller-decisions.ts'
import { controllerHandler } from './controller-context.ts'
import type { ControllerRoleContext } from './controller-context.ts'
import {
  createDelegationTokenApi,
  expireDelegationTokenApi,
  renewDelegationTokenApi,
} from '../controller/apis/delegation-token-apis.ts'
import { notController } from '../controller/apis/error-responses.ts'
import {
  addRaftVoterApi,
  describeQuorumApi,
  removeRaftVoterApi,
} from '../controller/apis/quorum-apis.ts'
import { code } from '../base/error-codes.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { apiVersions } from './018-api-versions.ts'
import { describeAcls } from './029-describe-acls.ts'
import { describeResources } from './032-describe-configs.ts'
import { controllerIncrementalAlterConfigs } from './044-incremental-alter-configs.ts'
import { envelope, forwardedApi } from './058-envelope.ts'
import { CONTROLLER_ENDPOINT, endpointTypeProblem } from './endpoint-type.ts'
import { quorumHandlers } from './quorum-handlers.ts'
import { saslHandlers } from './sasl.ts'
import { buildCaller } from '../controller/controller-caller.ts'

/**
 * A handler for an API of the controller on its own listener. `arrived` is called with each request
 * before it is handled.
 */
function direct<Request extends MessageSchema, Response extends MessageSchema>(
  api: ControllerApi<Request, Response>,
  arrived?: (context: ControllerRoleContext, body: Message<Request>, call: Call<Response>) => void,
): ApiHandler<ControllerRoleContext> {
  return controllerHandler(api, {
    needs: api.needs,
    errorResponse: api.errorResponse,
    unreadable: api.unreadable,
    handle(context, body, call) {
      arrived?.(context, body, call)
      const caller = { ...buildCaller(call), direct: true } as const
      api.serve(context.controller, caller, body, (result) => {
        const response =
          result ?? api.errorResponse(body, notController(context.controller), caller.apiVersion)
        context.turn.run(() => call.reply(response))
      })
      return LATER
    },
  })
}

/**
 * DescribeCluster on a controller listener, which returns the controllers instead of the brokers
 * (KIP-919).
 */
const describeCluster = controllerHandler(apis.DescribeCluster, {
  needs: [cluster('Alter')],
  handle(context, request, call) {
    const { quorum, image } = context.controller
    const { metadataVersion } = image.features
    if (
      metadataVersion !== undefined &&
      !metadataVersionSupports.controllerRegistration(metadataVersion)
    ) {
      return {
        errorCode: code.UNSUPPORTED_VERSION,
        errorMessage:
          'Clients can connect to controllers only with metadata.version 3.7-IV0 or higher.',
      }
    }
    const problem = endpointTypeProblem(request.endpointType, CONTROLLER_ENDPOINT, call.apiVersion)
    if (problem !== undefined) return problem
    const brokers = Array.from(image.cluster.controllers, ([brokerId, { listeners }]) => {
      const listener = listeners.find((candidate) => candidate.name === call.listenerName)
      return { brokerId, host: listener?.host ?? '', port: listener?.port ?? -1 }
    }).filter((endpoint) => endpoint.port >= 0)
    return {
      clusterId: quorum.clusterId,
      controllerId: brokers.some((broker) => broker.brokerId === quorum.leaderId)
        ? quorum.leaderId
        : -1,
      clusterAuthorizedOperations: clusterOperations(
        call.access,
        request.includeClusterAuthorizedOperations,
      ),
      brokers,
      endpointType: CONTROLLER_ENDPOINT,
    }
  },
})

const describeConfigs = controllerHandler(apis.DescribeConfigs, {
  needs: ofConfigs('DescribeConfigs'),
  handle(context, request, call) {
    const source = { ...context, image: context.controller.image }
    return respondInTurns(context, call, describeResources(source, request, call.access))
  },
})

/** Kafka's controllers advertise this API and the next one, but do not support them. */
const describeDelegationToken = controllerHandler(apis.DescribeDelegationToken, {
  needs: [],
  handle: () => ({ errorCode: code.UNKNOWN_SERVER_ERROR }),
})

const describeUserScramCredentials = controllerHandler(apis.DescribeUserScramCredentials, {
  needs: [],
  handle(_context, { users }) {
    const error = { errorCode: code.UNKNOWN_SERVER_ERROR, errorMessage: null }
    return { ...error, results: (users ?? []).map(() => error) }
  },
})

const forwardable = [
  forwardedApi(decisions.createTopicsApi),
  forwardedApi(decisions.deleteTopicsApi),
  forwardedApi(decisions.createAclsApi),
  forwardedApi(decisions.deleteAclsApi),
  forwardedApi(decisions.alterConfigsApi),
  forwardedApi(decisions.incrementalAlterConfigsApi),
  forwardedApi(decisions.createPartitionsApi),
  forwardedApi(createDelegationTokenApi),
  forwardedApi(renewDelegationTokenApi),
  forwardedApi(expireDelegationTokenApi),
  forwardedApi(decisions.electLeadersApi),
  forwardedApi(decisions.alterPartitionReassignmentsApi),
  forwardedApi(decisions.listPartitionReassignmentsApi),
  forwardedApi(decisions.alterClientQuotasApi),
  forwardedApi(decisions.alterUserScramCredentialsApi),
  forwardedApi(decisions.updateFeaturesApi),
  forwardedApi(decisions.unregisterBrokerApi),
  forwardedApi(decisions.unregisterControllerApi),
  forwardedApi(describeQuorumApi),
  forwardedApi(addRaftVoterApi),
  forwardedApi(removeRaftVoterApi),
]

/** Every API of a controller listener that this node serves, by key. */
export const controllerHandlers: readonly ApiHandler<ControllerRoleContext>[] = [
  ...saslHandlers<ControllerRoleContext>(),
  ...quorumHandlers,
  envelope(forwardable),
  describeDelegationToken,
  describeUserScramCredentials,
  apiVersions<ControllerRoleContext>(
    () => controllerHandlers,
    (context) => ({
      supported: context.supportedFeatures,
      finalized: context.controller.image.features,
      epoch: context.controller.image.provenance.lastContainedOffset,
      unstableVersions: context.config.static.get('unstable.api.versions.enable'),
    }),
  ),
  describeCluster,
  describeConfigs,
  describeAcls<ControllerRoleContext>((context) => context.controller.image),
  controllerIncrementalAlterConfigs,
  direct(decisions.createTopicsApi),
  direct(decisions.deleteTopicsApi),
  direct(decisions.createAclsApi),
  direct(decisions.deleteAclsApi),
  direct(decisions.alterConfigsApi),
  direct(decisions.createPartitionsApi),
  direct(createDelegationTokenApi),
  direct(renewDelegationTokenApi),
  direct(expireDelegationTokenApi),
  direct(decisions.electLeadersApi),
  direct(decisions.alterPartitionReassignmentsApi),
  direct(decisions.listPartitionReassignmentsApi),
  direct(decisions.alterClientQuotasApi),
  direct(decisions.alterUserScramCredentialsApi),
  direct(describeQuorumApi),
  direct(decisions.alterPartitionApi),
  direct(decisions.updateFeaturesApi),
  direct(decisions.brokerRegistrationApi, ({ fastFailover }, request, { connection }) =>
    fastFailover.registration(connection.connection, request),
  ),
  direct(decisions.brokerHeartbeatApi, ({ fastFailover }, request, { connection }) =>
    fastFailover.heartbeat(connection.connection, request),
  ),
  direct(decisions.unregisterBrokerApi),
  direct(decisions.unregisterControllerApi),
  direct(decisions.allocateProducerIdsApi),
  direct(decisions.controllerRegistrationApi),
  direct(decisions.assignReplicasToDirsApi),
  direct(addRaftVoterApi),
  direct(removeRaftVoterApi),
].sort((a, b) => a.apiKey - b.apiKey)
