import { defineErrors } from './kafka-error.ts'

/** Errors of coordinators, groups of every kind and their offsets. */
export const groupErrors = defineErrors({
  OFFSET_METADATA_TOO_LARGE: {
    code: 12,
    exception: 'OffsetMetadataTooLarge',
    message: 'The metadata field of the offset request was too large.',
  },
  COORDINATOR_LOAD_IN_PROGRESS: {
    code: 14,
    exception: 'CoordinatorLoadInProgressException',
    retriable: true,
    message: "The coordinator is loading and hence can't process requests.",
  },
  COORDINATOR_NOT_AVAILABLE: {
    code: 15,
    exception: 'CoordinatorNotAvailableException',
    retriable: true,
    refreshMetadata: true,
    message: 'The coordinator is not available.',
  },
  NOT_COORDINATOR: {
    code: 16,
    exception: 'NotCoordinatorException',
    retriable: true,
    refreshMetadata: true,
    message: 'This is not the correct coordinator.',
  },
  ILLEGAL_GENERATION: {
    code: 22,
    exception: 'IllegalGenerationException',
    message: 'Specified group generation id is not valid.',
  },
  INCONSISTENT_GROUP_PROTOCOL: {
    code: 23,
    exception: 'InconsistentGroupProtocolException',
    message:
      "The group member's supported protocols are incompatible with those of existing members or first group member tried to join with empty protocol type or empty protocol list.",
  },
  INVALID_GROUP_ID: {
    code: 24,
    exception: 'InvalidGroupIdException',
    message: 'The group id is invalid.',
  },
  UNKNOWN_MEMBER_ID: {
    code: 25,
    exception: 'UnknownMemberIdException',
    message: 'The coordinator is not aware of this member.',
  },
  INVALID_SESSION_TIMEOUT: {
    code: 26,
    exception: 'InvalidSessionTimeoutException',
    message:
      'The session timeout is not within the range allowed by the broker (as configured by group.min.session.timeout.ms and group.max.session.timeout.ms).',
  },
  REBALANCE_IN_PROGRESS: {
    code: 27,
    exception: 'RebalanceInProgressException',
    message: 'The group is rebalancing, so a rejoin is needed.',
  },
  INVALID_COMMIT_OFFSET_SIZE: {
    code: 28,
    exception: 'InvalidCommitOffsetSizeException',
    message: 'The committing offset data size is not valid.',
  },
  NON_EMPTY_GROUP: {
    code: 68,
    exception: 'GroupNotEmptyException',
    message: 'The group is not empty.',
  },
  GROUP_ID_NOT_FOUND: {
    code: 69,
    exception: 'GroupIdNotFoundException',
    message: 'The group id does not exist.',
  },
  MEMBER_ID_REQUIRED: {
    code: 79,
    exception: 'MemberIdRequiredException',
    message:
      'The group member needs to have a valid member id before actually entering a consumer group.',
  },
  GROUP_MAX_SIZE_REACHED: {
    code: 81,
    exception: 'GroupMaxSizeReachedException',
    message: 'The group has reached its maximum size.',
  },
  FENCED_INSTANCE_ID: {
    code: 82,
    exception: 'FencedInstanceIdException',
    message:
      'The broker rejected this static consumer since another consumer with the same group.instance.id has registered with a different member.id.',
  },
  GROUP_SUBSCRIBED_TO_TOPIC: {
    code: 86,
    exception: 'GroupSubscribedToTopicException',
    message:
      'Deleting offsets of a topic is forbidden while the consumer group is actively subscribed to it.',
  },
  UNSTABLE_OFFSET_COMMIT: {
    code: 88,
    exception: 'UnstableOffsetCommitException',
    retriable: true,
    message: 'There are unstable offsets that need to be cleared.',
  },
  FENCED_MEMBER_EPOCH: {
    code: 110,
    exception: 'FencedMemberEpochException',
    message:
      'The member epoch is fenced by the group coordinator. The member must abandon all its partitions and rejoin.',
  },
  UNRELEASED_INSTANCE_ID: {
    code: 111,
    exception: 'UnreleasedInstanceIdException',
    message:
      'The instance ID is still used by another member in the consumer group. That member must leave first.',
  },
  UNSUPPORTED_ASSIGNOR: {
    code: 112,
    exception: 'UnsupportedAssignorException',
    message: 'The assignor or its version range is not supported by the consumer group.',
  },
  STALE_MEMBER_EPOCH: {
    code: 113,
    exception: 'StaleMemberEpochException',
    message:
      'The member epoch is stale. The member must retry after receiving its updated member epoch via the ConsumerGroupHeartbeat API.',
  },
  INVALID_RECORD_STATE: {
    code: 121,
    exception: 'InvalidRecordStateException',
    message: 'The record state is invalid. The acknowledgement of delivery could not be completed.',
  },
  SHARE_SESSION_NOT_FOUND: {
    code: 122,
    exception: 'ShareSessionNotFoundException',
    retriable: true,
    message: 'The share session was not found.',
  },
  INVALID_SHARE_SESSION_EPOCH: {
    code: 123,
    exception: 'InvalidShareSessionEpochException',
    retriable: true,
    message: 'The share session epoch is invalid.',
  },
  FENCED_STATE_EPOCH: {
    code: 124,
    exception: 'FencedStateEpochException',
    message:
      'The share coordinator rejected the request because the share-group state epoch did not match.',
  },
  INVALID_REGULAR_EXPRESSION: {
    code: 128,
    exception: 'InvalidRegularExpression',
    message: 'The regular expression is not valid.',
  },
  STREAMS_INVALID_TOPOLOGY: {
    code: 130,
    exception: 'StreamsInvalidTopologyException',
    message: 'The supplied topology is invalid.',
  },
  STREAMS_INVALID_TOPOLOGY_EPOCH: {
    code: 131,
    exception: 'StreamsInvalidTopologyEpochException',
    message: 'The supplied topology epoch is invalid.',
  },
  STREAMS_TOPOLOGY_FENCED: {
    code: 132,
    exception: 'StreamsTopologyFencedException',
    message: 'The supplied topology epoch is outdated.',
  },
  SHARE_SESSION_LIMIT_REACHED: {
    code: 133,
    exception: 'ShareSessionLimitReachedException',
    retriable: true,
    message: 'The limit of share sessions has been reached.',
  },
  GROUP_DELETION_FAILED: {
    code: 134,
    exception: 'GroupDeletionFailedException',
    message:
      'DeleteGroups could not complete; see the error message on the per-group result for details.',
  },
  STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED: {
    code: 135,
    exception: 'StreamsTopologyDescriptionUpdateFailedException',
    message:
      'The broker could not process the topology description update; see the error message for details.',
  },
})
