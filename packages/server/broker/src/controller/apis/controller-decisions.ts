import {
  CreateTopicsRequest,
  CreateTopicsResponse,
  DeleteTopicsRequest,
  DeleteTopicsResponse,
  CreatePartitionsRequest,
  CreatePartitionsResponse,
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
  AlterConfigsRequest,
  AlterConfigsResponse,
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
  AlterUserScramCredentialsRequest,
  AlterUserScramCredentialsResponse,
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  EXTENDED_HEARTBEAT,
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
  UnregisterControllerRequest,
  UnregisterControllerResponse,
  AlterPartitionRequest,
  AlterPartitionResponse,
  ElectLeadersRequest,
  ElectLeadersResponse,
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponse,
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
  CreateAclsRequest,
  CreateAclsResponse,
  DeleteAclsRequest,
  DeleteAclsResponse,
} from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import type { ControllerContext, ControllerOperations, ControllerResult } from '@samsa/metadata'
import { alteredCredentials, audited, createdAcls, deletedAcls } from './audited-changes.ts'
import { cluster, eachOf, found, ofConfigs } from '../../security/authorization/needs.ts'
import type { Needs } from '../../security/authorization/needs.ts'
import { code } from '../../base/error-codes.ts'
import { withMutationQuota } from './mutation-quota.ts'
import type { ControllerApi } from '../controller-channel.ts'
import { unknownAclElement } from './acl-elements.ts'
import { withinTime } from './elapsed-requests.ts'
import * as errors from './error-responses.ts'
import { wholeError } from '../../base/request-error.ts'
import { withHeapAdmission } from './heap-admission.ts'

/** An API that the controller responds with one operation. */
export function decision<Request extends MessageSchema, Response extends MessageSchema>(
  request: Request,
  response: Response,
  needs: Needs<Request>,
  decide: (
    operations: ControllerOperations,
    context: ControllerContext,
    body: Message<Request>,
  ) => ControllerResult<Input<Response>>,
  errorResponse: ControllerApi<Request, Response>['errorResponse'] = (_body, error) =>
    wholeError(response, error),
): ControllerApi<Request, Response> {
  return {
    request,
    response,
    needs,
    errorResponse,
    serve(controller, caller, body, done) {
      controller.decide(
        caller,
        (operations, context) => decide(operations, context, body),
        (result) => {
          if ('response' in result) done(result.response)
          else
            done(
              result.errorCode === code.NOT_CONTROLLER
                ? undefined
                : errorResponse(body, result, caller.apiVersion),
            )
        },
      )
    },
  }
}

export const createTopicsApi = withinTime(
  withHeapAdmission(
    withMutationQuota(
      6,
      decision(
        CreateTopicsRequest,
        CreateTopicsResponse,
        [eachOf('Topic', 'Create', 'Create'), found('Topic', 'DescribeConfigs')],
        (c, context, body) => c.createTopics(context, body),
        errors.createTopicsError,
      ),
    ),
  ),
  ({ timeoutMs, topics }) => timeoutMs <= 0 && topics.length > 0,
)
export const deleteTopicsApi = withinTime(
  withMutationQuota(
    5,
    decision(
      DeleteTopicsRequest,
      DeleteTopicsResponse,
      [eachOf('Topic', 'Describe', 'Delete'), eachOf('Topic', 'Delete', 'Delete')],
      (c, context, body) => c.deleteTopics(context, body),
      errors.deleteTopicsError,
    ),
  ),
  ({ timeoutMs, topics, topicNames }) => timeoutMs <= 0 && topics.length + topicNames.length > 0,
)
export const createPartitionsApi = withinTime(
  withHeapAdmission(
    withMutationQuota(
      3,
      decision(
        CreatePartitionsRequest,
        CreatePartitionsResponse,
        [eachOf('Topic', 'Alter')],
        (c, context, body) => c.createPartitions(context, body),
        errors.createPartitionsError,
      ),
    ),
  ),
  ({ timeoutMs, topics }) => timeoutMs <= 0 && topics.length > 0,
)
export const incrementalAlterConfigsApi = decision(
  IncrementalAlterConfigsRequest,
  IncrementalAlterConfigsResponse,
  ofConfigs('AlterConfigs'),
  (c, context, body) => c.incrementalAlterConfigs(context, body),
  errors.alterConfigsError,
)
export const alterConfigsApi = decision(
  AlterConfigsRequest,
  AlterConfigsResponse,
  ofConfigs('AlterConfigs'),
  (c, context, body) => c.alterConfigs(context, body),
  errors.alterConfigsError,
)
export const updateFeaturesApi = decision(
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
  [cluster('Alter')],
  (c, context, body) => c.updateFeatures(context, body),
)
export const alterClientQuotasApi = decision(
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
  [cluster('AlterConfigs')],
  (c, context, body) => c.alterClientQuotas(context, body),
  errors.alterClientQuotasError,
)
export const alterUserScramCredentialsApi = audited(
  alteredCredentials,
  decision(
    AlterUserScramCredentialsRequest,
    AlterUserScramCredentialsResponse,
    [cluster('Alter')],
    (c, context, body) => c.alterUserScramCredentials(context, body),
    errors.alterUserScramCredentialsError,
  ),
)
export const brokerRegistrationApi = decision(
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
  [cluster('ClusterAction')],
  (c, context, body) => c.registerBroker(context, body),
)
const heartbeatDecision = decision(
  EXTENDED_HEARTBEAT.request,
  EXTENDED_HEARTBEAT.response,
  [cluster('ClusterAction')],
  (c, context, body) => c.brokerHeartbeat(context, body),
)
export const brokerHeartbeatApi: typeof heartbeatDecision = {
  ...heartbeatDecision,
  serve(controller, caller, body, done) {
    const { heapRooms } = controller
    heapRooms.report(body.brokerId, body.heapRoomBytes)
    heartbeatDecision.serve(controller, caller, body, (response) =>
      done(response && { ...response, fullBrokerIds: heapRooms.fullBrokerIds() }),
    )
  },
}
export const unregisterBrokerApi = decision(
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
  [cluster('Alter')],
  (c, context, body) => c.unregisterBroker(context, body),
)
export const unregisterControllerApi = decision(
  UnregisterControllerRequest,
  UnregisterControllerResponse,
  [cluster('Alter')],
  (c, context, body) => c.unregisterController(context, body),
)
export const alterPartitionApi = decision(
  AlterPartitionRequest,
  AlterPartitionResponse,
  [cluster('ClusterAction')],
  (c, context, body) => c.alterPartition(context, body),
)
export const electLeadersApi = withinTime(
  decision(
    ElectLeadersRequest,
    ElectLeadersResponse,
    [cluster('Alter')],
    (c, context, body) => c.electLeaders(context, body),
    errors.electLeadersError,
  ),
  ({ timeoutMs, topicPartitions }) => timeoutMs <= 0 && topicPartitions?.length !== 0,
)
export const alterPartitionReassignmentsApi = withinTime(
  decision(
    AlterPartitionReassignmentsRequest,
    AlterPartitionReassignmentsResponse,
    [cluster('Alter')],
    (c, context, body) => c.alterPartitionReassignments(context, body),
    errors.reassignmentsError,
  ),
  ({ timeoutMs, topics }) => timeoutMs <= 0 && topics.length > 0,
)
export const listPartitionReassignmentsApi = decision(
  ListPartitionReassignmentsRequest,
  ListPartitionReassignmentsResponse,
  [cluster('Describe')],
  (c, context, body) => c.listPartitionReassignments(context, body),
  errors.listReassignmentsError,
)
export const allocateProducerIdsApi = decision(
  AllocateProducerIdsRequest,
  AllocateProducerIdsResponse,
  [cluster('ClusterAction')],
  (c, context, body) => c.allocateProducerIds(context, body),
)
export const assignReplicasToDirsApi = decision(
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
  [cluster('ClusterAction')],
  (c, context, body) => c.assignReplicasToDirs(context, body),
)
export const controllerRegistrationApi = decision(
  ControllerRegistrationRequest,
  ControllerRegistrationResponse,
  [cluster('ClusterAction')],
  (c, context, body) => c.registerController(context, body),
)
export const createAclsApi = audited(createdAcls, {
  ...decision(
    CreateAclsRequest,
    CreateAclsResponse,
    [cluster('Alter')],
    (c, context, body) => c.createAcls(context, body),
    errors.createAclsError,
  ),
  unreadable: unknownAclElement.created,
})
export const deleteAclsApi = audited(deletedAcls, {
  ...decision(
    DeleteAclsRequest,
    DeleteAclsResponse,
    [cluster('Alter')],
    (c, context, body) => c.deleteAcls(context, body),
    errors.deleteAclsError,
  ),
  unreadable: unknownAclElement.deleted,
})
