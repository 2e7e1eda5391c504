import { defineErrors } from './kafka-error.ts'

/** Errors of any request: the network, versions, quotas, unknown causes. */
export const generalErrors = defineErrors({
  UNKNOWN_SERVER_ERROR: {
    code: -1,
    exception: 'UnknownServerException',
    message: 'The server experienced an unexpected error when processing the request.',
  },
  NONE: {
    code: 0,
    exception: null,
    message: 'NONE',
  },
  REQUEST_TIMED_OUT: {
    code: 7,
    exception: 'TimeoutException',
    retriable: true,
    message: 'The request timed out.',
  },
  NETWORK_EXCEPTION: {
    code: 13,
    exception: 'NetworkException',
    retriable: true,
    refreshMetadata: true,
    message: 'The server disconnected before a response was received.',
  },
  UNSUPPORTED_VERSION: {
    code: 35,
    exception: 'UnsupportedVersionException',
    message: 'The version of API is not supported.',
  },
  INVALID_CONFIG: {
    code: 40,
    exception: 'InvalidConfigurationException',
    message: 'Configuration is invalid.',
  },
  INVALID_REQUEST: {
    code: 42,
    exception: 'InvalidRequestException',
    message:
      'This most likely occurs because of a request being malformed by the client library or the message was sent to an incompatible broker. See the broker logs for more details.',
  },
  POLICY_VIOLATION: {
    code: 44,
    exception: 'PolicyViolationException',
    message: 'Request parameters do not satisfy the configured policy.',
  },
  OPERATION_NOT_ATTEMPTED: {
    code: 55,
    exception: 'OperationNotAttemptedException',
    message:
      'The broker did not attempt to execute this operation. This may happen for batched RPCs where some operations in the batch failed, causing the broker to respond without trying the rest.',
  },
  THROTTLING_QUOTA_EXCEEDED: {
    code: 89,
    exception: 'ThrottlingQuotaExceededException',
    retriable: true,
    message: 'The throttling quota has been exceeded.',
  },
  RESOURCE_NOT_FOUND: {
    code: 91,
    exception: 'ResourceNotFoundException',
    message: 'A request illegally referred to a resource that does not exist.',
  },
  DUPLICATE_RESOURCE: {
    code: 92,
    exception: 'DuplicateResourceException',
    message: 'A request illegally referred to the same resource twice.',
  },
  UNKNOWN_SUBSCRIPTION_ID: {
    code: 117,
    exception: 'UnknownSubscriptionIdException',
    message: 'Client sent a push telemetry request with an invalid or outdated subscription ID.',
  },
  TELEMETRY_TOO_LARGE: {
    code: 118,
    exception: 'TelemetryTooLargeException',
    message:
      'Client sent a push telemetry request larger than the maximum size the broker will accept.',
  },
  REBOOTSTRAP_REQUIRED: {
    code: 129,
    exception: 'RebootstrapRequiredException',
    message: 'Client metadata is stale. The client should rebootstrap to obtain new metadata.',
  },
})
