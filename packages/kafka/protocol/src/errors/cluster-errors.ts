import { defineErrors } from './kafka-error.ts'

/** Errors of brokers, controllers, the quorum and feature levels. */
export const clusterErrors = defineErrors({
  BROKER_NOT_AVAILABLE: {
    code: 8,
    exception: 'BrokerNotAvailableException',
    message: 'The broker is not available.',
  },
  STALE_CONTROLLER_EPOCH: {
    code: 11,
    exception: 'ControllerMovedException',
    message: 'The controller moved to another broker.',
  },
  NOT_CONTROLLER: {
    code: 41,
    exception: 'NotControllerException',
    retriable: true,
    message: 'This is not the correct controller for this cluster.',
  },
  LISTENER_NOT_FOUND: {
    code: 72,
    exception: 'ListenerNotFoundException',
    retriable: true,
    refreshMetadata: true,
    message:
      'There is no listener on the leader broker that matches the listener on which metadata request was processed.',
  },
  STALE_BROKER_EPOCH: {
    code: 77,
    exception: 'StaleBrokerEpochException',
    message: 'Broker epoch has changed.',
  },
  INCONSISTENT_VOTER_SET: {
    code: 94,
    exception: 'InconsistentVoterSetException',
    message:
      'Indicates that the either the sender or recipient of a voter-only request is not one of the expected voters.',
  },
  INVALID_UPDATE_VERSION: {
    code: 95,
    exception: 'InvalidUpdateVersionException',
    message: 'The given update version was invalid.',
  },
  FEATURE_UPDATE_FAILED: {
    code: 96,
    exception: 'FeatureUpdateFailedException',
    message: 'Unable to update finalized features due to an unexpected server error.',
  },
  SNAPSHOT_NOT_FOUND: {
    code: 98,
    exception: 'SnapshotNotFoundException',
    message: 'Requested snapshot was not found.',
  },
  POSITION_OUT_OF_RANGE: {
    code: 99,
    exception: 'PositionOutOfRangeException',
    message:
      'Requested position is not greater than or equal to zero, and less than the size of the snapshot.',
  },
  DUPLICATE_BROKER_REGISTRATION: {
    code: 101,
    exception: 'DuplicateBrokerRegistrationException',
    message: 'This broker ID is already in use.',
  },
  BROKER_ID_NOT_REGISTERED: {
    code: 102,
    exception: 'BrokerIdNotRegisteredException',
    message: 'The given broker ID was not registered.',
  },
  INCONSISTENT_CLUSTER_ID: {
    code: 104,
    exception: 'InconsistentClusterIdException',
    message: 'The clusterId in the request does not match that found on the server.',
  },
  MISMATCHED_ENDPOINT_TYPE: {
    code: 114,
    exception: 'MismatchedEndpointTypeException',
    message: 'The request was sent to an endpoint of the wrong type.',
  },
  UNSUPPORTED_ENDPOINT_TYPE: {
    code: 115,
    exception: 'UnsupportedEndpointTypeException',
    message: 'This endpoint type is not supported yet.',
  },
  UNKNOWN_CONTROLLER_ID: {
    code: 116,
    exception: 'UnknownControllerIdException',
    message: 'This controller ID is not known.',
  },
  INVALID_REGISTRATION: {
    code: 119,
    exception: 'InvalidRegistrationException',
    message: 'The controller has considered the broker registration to be invalid.',
  },
  INVALID_VOTER_KEY: {
    code: 125,
    exception: 'InvalidVoterKeyException',
    message: "The voter key doesn't match the receiving replica's key.",
  },
  DUPLICATE_VOTER: {
    code: 126,
    exception: 'DuplicateVoterException',
    message: 'The voter is already part of the set of voters.',
  },
  VOTER_NOT_FOUND: {
    code: 127,
    exception: 'VoterNotFoundException',
    message: 'The voter is not part of the set of voters.',
  },
  CONTROLLER_ID_NOT_REGISTERED: {
    code: 136,
    exception: 'ControllerIdNotRegisteredException',
    message: 'The given controller ID was not registered.',
  },
})
