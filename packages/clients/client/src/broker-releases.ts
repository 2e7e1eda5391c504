// The releases of Apache Kafka that brought each API and field, for the errors of a client whose
// broker lacks one. docs/develop/older-brokers.md has the table for users.
import { ProtocolError, errors } from '@samsa/protocol'
import type { MessageSchema } from '@samsa/protocol'
import { KafkaClientError } from './kafka-client-error.ts'

type Need = readonly [feature: string, release: string]

const OLDEST_RELEASE = '2.1'

/** By the name of the API. Those that are not listed are in the oldest release. */
const APIS: Readonly<Record<string, Need>> = {
  InitProducerId: ['A producer with enable.idempotence or a transactional.id', OLDEST_RELEASE],
  ElectLeaders: ['electLeaders', '2.2'],
  IncrementalAlterConfigs: ['incrementalAlterConfigs', '2.3'],
  AlterPartitionReassignments: ['alterPartitionReassignments', '2.4'],
  ListPartitionReassignments: ['listPartitionReassignments', '2.4'],
  OffsetDelete: ['deleteConsumerGroupOffsets', '2.4'],
  DescribeClientQuotas: ['describeClientQuotas', '2.6'],
  AlterClientQuotas: ['alterClientQuotas', '2.6'],
  DescribeUserScramCredentials: ['describeUserScramCredentials', '2.7'],
  AlterUserScramCredentials: ['alterUserScramCredentials', '2.7'],
  UpdateFeatures: ['updateFeatures', '2.7'],
  DescribeProducers: ['describeProducers', '2.8'],
  WriteTxnMarkers: ['abortTransaction of the admin', '2.8'],
  DescribeTransactions: ['describeTransactions', '3.0'],
  ListTransactions: ['listTransactions', '3.0'],
  DescribeQuorum: ['describeMetadataQuorum, which is for KRaft,', '3.0'],
  UnregisterBroker: ['unregisterBroker, which is for KRaft,', '3.2'],
  DescribeCluster: ['bootstrap.controllers', '3.7'],
  GetTelemetrySubscriptions: ['clientInstanceId, which is for brokers that take metrics,', '3.7'],
  ListConfigResources: ['listConfigResources', '3.7'],
  AddRaftVoter: ['addRaftVoter, which is for KRaft,', '3.9'],
  RemoveRaftVoter: ['removeRaftVoter, which is for KRaft,', '3.9'],
  ShareGroupHeartbeat: ['A share consumer', '4.2'],
  ShareFetch: ['A share consumer', '4.2'],
  ShareAcknowledge: ['A share consumer', '4.2'],
  ShareGroupDescribe: ['describeShareGroups', '4.2'],
  DescribeShareGroupOffsets: ['listShareGroupOffsets', '4.2'],
  AlterShareGroupOffsets: ['alterShareGroupOffsets', '4.2'],
  DeleteShareGroupOffsets: ['deleteShareGroupOffsets', '4.2'],
  StreamsGroupDescribe: ['describeStreamsGroups', '4.2'],
  UnregisterController: ['unregisterController', '4.4'],
}

/** By the name of the API and the path of the field. */
const FIELDS: Readonly<Record<string, Need>> = {
  'Metadata.includeClusterAuthorizedOperations': ['includeAuthorizedOperations', '2.3'],
  'Metadata.includeTopicAuthorizedOperations': ['includeAuthorizedOperations', '2.3'],
  'DescribeGroups.includeAuthorizedOperations': ['includeAuthorizedOperations', '2.3'],
  'JoinGroup.groupInstanceId': ['group.instance.id', '2.3'],
  'OffsetCommit.groupInstanceId': ['group.instance.id', '2.3'],
  'ElectLeaders.electionType': ['An unclean election', '2.4'],
  'LeaveGroup.members': ['Removing a member by its groupInstanceId', '2.4'],
  'OffsetFetch.requireStable': ['requireStable', '2.5'],
  'DescribeConfigs.includeDocumentation': ['includeDocumentation', '2.6'],
  'ListGroups.statesFilter': ['Listing groups by state', '2.6'],
  'DeleteTopics.topics': ['deleteTopics with topicIds', '2.8'],
  'CreateDelegationToken.ownerPrincipalType': ['A delegation token for another owner', '3.3'],
  'UpdateFeatures.featureUpdates.upgradeType': ['UNSAFE_DOWNGRADE', '3.3'],
  'UpdateFeatures.validateOnly': ['updateFeatures with validateOnly', '3.3'],
  'DescribeCluster.endpointType': ['bootstrap.controllers', '3.7'],
  'ListGroups.typesFilter': ['Listing groups by type', '3.8'],
  'ListTransactions.durationFilter': ['listTransactions with durationMs', '3.8'],
  'DescribeCluster.includeFencedBrokers': ['includeFencedBrokers', '4.0'],
  'AlterPartitionReassignments.allowReplicationFactorChange': [
    'allowReplicationFactorChange',
    '4.1',
  ],
  'ListTransactions.transactionalIdPattern': ['transactionalIdPattern', '4.1'],
  'StreamsGroupDescribe.includeTopologyDescription': ['includeTopologyDescription', '4.4'],
}

/** The sentence with which errors and warnings name a feature that the broker lacks. */
export function needsRelease(feature: string, release: string): string {
  return `${feature} needs Apache Kafka ${release} or later.`
}

/** UNSUPPORTED_VERSION for a feature that the broker lacks. `detail` is one or more sentences. */
export function unsupported(feature: string, release: string, detail = ''): KafkaClientError {
  const message = `${needsRelease(feature, release)} ${detail}`.trimEnd()
  return new KafkaClientError(errors.UNSUPPORTED_VERSION.code, message)
}

/** The error for a request of which `broker` supports no version. */
export function missingApi(request: MessageSchema, broker: string): KafkaClientError {
  const api = apiName(request)
  const [feature, release] = APIS[api] ?? [api, OLDEST_RELEASE]
  return unsupported(feature, release, `The broker ${broker} does not support ${request.name}.`)
}

/** Explains that the version of `broker` lacks a field of the request. Returns other errors as is. */
export function explainMissingField(
  error: unknown,
  request: MessageSchema,
  broker: string,
): unknown {
  if (!(error instanceof ProtocolError) || !error.isMissingField) return error
  const field = `${apiName(request)}.${error.path.replaceAll(/\[\d+\]/g, '')}`
  const detail = `The broker ${broker} supports ${request.name} up to version ${error.version}.`
  const need = FIELDS[field]
  return need === undefined
    ? new KafkaClientError(
        errors.UNSUPPORTED_VERSION.code,
        `${field} needs a newer broker. ${detail}`,
      )
    : unsupported(...need, detail)
}

function apiName(request: MessageSchema): string {
  return request.name.replace(/Request$/, '')
}
