import { defineErrors } from './kafka-error.ts'

/** Errors of topics, their partitions, leaders and replicas. */
export const topicErrors = defineErrors({
  UNKNOWN_TOPIC_OR_PARTITION: {
    code: 3,
    exception: 'UnknownTopicOrPartitionException',
    retriable: true,
    refreshMetadata: true,
    message: 'This server does not host this topic-partition.',
  },
  LEADER_NOT_AVAILABLE: {
    code: 5,
    exception: 'LeaderNotAvailableException',
    retriable: true,
    refreshMetadata: true,
    message:
      'There is no leader for this topic-partition as we are in the middle of a leadership election.',
  },
  NOT_LEADER_OR_FOLLOWER: {
    code: 6,
    exception: 'NotLeaderOrFollowerException',
    retriable: true,
    refreshMetadata: true,
    message:
      'For requests intended only for the leader, this error indicates that the broker is not the current leader. For requests intended for any replica, this error indicates that the broker is not a replica of the topic partition.',
  },
  REPLICA_NOT_AVAILABLE: {
    code: 9,
    exception: 'ReplicaNotAvailableException',
    retriable: true,
    refreshMetadata: true,
    message:
      'The replica is not available for the requested topic-partition. Produce/Fetch requests and other requests intended only for the leader or follower return NOT_LEADER_OR_FOLLOWER if the broker is not a replica of the topic-partition.',
  },
  INVALID_TOPIC_EXCEPTION: {
    code: 17,
    exception: 'InvalidTopicException',
    message: 'The request attempted to perform an operation on an invalid topic.',
  },
  TOPIC_ALREADY_EXISTS: {
    code: 36,
    exception: 'TopicExistsException',
    message: 'Topic with this name already exists.',
  },
  INVALID_PARTITIONS: {
    code: 37,
    exception: 'InvalidPartitionsException',
    message: 'Number of partitions is below 1.',
  },
  INVALID_REPLICATION_FACTOR: {
    code: 38,
    exception: 'InvalidReplicationFactorException',
    message: 'Replication factor is below 1 or larger than the number of available brokers.',
  },
  INVALID_REPLICA_ASSIGNMENT: {
    code: 39,
    exception: 'InvalidReplicaAssignmentException',
    message: 'Replica assignment is invalid.',
  },
  REASSIGNMENT_IN_PROGRESS: {
    code: 60,
    exception: 'ReassignmentInProgressException',
    message: 'A partition reassignment is in progress.',
  },
  TOPIC_DELETION_DISABLED: {
    code: 73,
    exception: 'TopicDeletionDisabledException',
    message: 'Topic deletion is disabled.',
  },
  FENCED_LEADER_EPOCH: {
    code: 74,
    exception: 'FencedLeaderEpochException',
    retriable: true,
    refreshMetadata: true,
    message: 'The leader epoch in the request is older than the epoch on the broker.',
  },
  UNKNOWN_LEADER_EPOCH: {
    code: 75,
    exception: 'UnknownLeaderEpochException',
    retriable: true,
    message: 'The leader epoch in the request is newer than the epoch on the broker.',
  },
  PREFERRED_LEADER_NOT_AVAILABLE: {
    code: 80,
    exception: 'PreferredLeaderNotAvailableException',
    retriable: true,
    refreshMetadata: true,
    message: 'The preferred leader was not available.',
  },
  ELIGIBLE_LEADERS_NOT_AVAILABLE: {
    code: 83,
    exception: 'EligibleLeadersNotAvailableException',
    retriable: true,
    refreshMetadata: true,
    message: 'Eligible topic partition leaders are not available.',
  },
  ELECTION_NOT_NEEDED: {
    code: 84,
    exception: 'ElectionNotNeededException',
    retriable: true,
    refreshMetadata: true,
    message: 'Leader election not needed for topic partition.',
  },
  NO_REASSIGNMENT_IN_PROGRESS: {
    code: 85,
    exception: 'NoReassignmentInProgressException',
    message: 'No partition reassignment is in progress.',
  },
  UNKNOWN_TOPIC_ID: {
    code: 100,
    exception: 'UnknownTopicIdException',
    retriable: true,
    refreshMetadata: true,
    message: 'This server does not host this topic ID.',
  },
  INCONSISTENT_TOPIC_ID: {
    code: 103,
    exception: 'InconsistentTopicIdException',
    retriable: true,
    refreshMetadata: true,
    message: "The log's topic ID did not match the topic ID in the request.",
  },
  INELIGIBLE_REPLICA: {
    code: 107,
    exception: 'IneligibleReplicaException',
    message: 'The new ISR contains at least one ineligible replica.',
  },
  NEW_LEADER_ELECTED: {
    code: 108,
    exception: 'NewLeaderElectedException',
    message:
      'The AlterPartition request successfully updated the partition state but the leader has changed.',
  },
})
