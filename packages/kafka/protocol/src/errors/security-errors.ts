import { defineErrors } from './kafka-error.ts'

/** Errors of authentication, authorization and delegation tokens. */
export const securityErrors = defineErrors({
  TOPIC_AUTHORIZATION_FAILED: {
    code: 29,
    exception: 'TopicAuthorizationException',
    message: 'Topic authorization failed.',
  },
  GROUP_AUTHORIZATION_FAILED: {
    code: 30,
    exception: 'GroupAuthorizationException',
    message: 'Group authorization failed.',
  },
  CLUSTER_AUTHORIZATION_FAILED: {
    code: 31,
    exception: 'ClusterAuthorizationException',
    message: 'Cluster authorization failed.',
  },
  UNSUPPORTED_SASL_MECHANISM: {
    code: 33,
    exception: 'UnsupportedSaslMechanismException',
    message: 'The broker does not support the requested SASL mechanism.',
  },
  ILLEGAL_SASL_STATE: {
    code: 34,
    exception: 'IllegalSaslStateException',
    message: 'Request is not valid given the current SASL state.',
  },
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED: {
    code: 53,
    exception: 'TransactionalIdAuthorizationException',
    message: 'Transactional Id authorization failed.',
  },
  SECURITY_DISABLED: {
    code: 54,
    exception: 'SecurityDisabledException',
    message: 'Security features are disabled.',
  },
  SASL_AUTHENTICATION_FAILED: {
    code: 58,
    exception: 'SaslAuthenticationException',
    message: 'SASL Authentication failed.',
  },
  DELEGATION_TOKEN_AUTH_DISABLED: {
    code: 61,
    exception: 'DelegationTokenDisabledException',
    message: 'Delegation Token feature is not enabled.',
  },
  DELEGATION_TOKEN_NOT_FOUND: {
    code: 62,
    exception: 'DelegationTokenNotFoundException',
    message: 'Delegation Token is not found on server.',
  },
  DELEGATION_TOKEN_OWNER_MISMATCH: {
    code: 63,
    exception: 'DelegationTokenOwnerMismatchException',
    message: 'Specified Principal is not valid Owner/Renewer.',
  },
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: {
    code: 64,
    exception: 'UnsupportedByAuthenticationException',
    message:
      'Delegation Token requests are not allowed on PLAINTEXT/1-way SSL channels and on delegation token authenticated channels.',
  },
  DELEGATION_TOKEN_AUTHORIZATION_FAILED: {
    code: 65,
    exception: 'DelegationTokenAuthorizationException',
    message: 'Delegation Token authorization failed.',
  },
  DELEGATION_TOKEN_EXPIRED: {
    code: 66,
    exception: 'DelegationTokenExpiredException',
    message: 'Delegation Token is expired.',
  },
  INVALID_PRINCIPAL_TYPE: {
    code: 67,
    exception: 'InvalidPrincipalTypeException',
    message: 'Supplied principalType is not supported.',
  },
  UNACCEPTABLE_CREDENTIAL: {
    code: 93,
    exception: 'UnacceptableCredentialException',
    message: 'Requested credential would not meet criteria for acceptability.',
  },
  PRINCIPAL_DESERIALIZATION_FAILURE: {
    code: 97,
    exception: 'PrincipalDeserializationException',
    message:
      'Request principal deserialization failed during forwarding. This indicates an internal error on the broker cluster security setup.',
  },
})
