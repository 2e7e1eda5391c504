import type { CreateDelegationTokenResponse, ExpireDelegationTokenResponse, Input, RenewDelegationTokenResponse } from '@samsa/protocol'
import { ErrorCode } from './api-error.ts'
import type { ControllerContext, ControllerResult } from './types.ts'

/** CreateDelegationToken (38) without `delegation.token.secret.key`. */
export function createDelegationToken(context: ControllerContext): ControllerResult<Input<typeof CreateDelegationTokenResponse>> {
  const [type, ...name] = (context.principal ?? 'User:ANONYMOUS').split(':')
  const principal = { principalType: type ?? 'User', principalName: name.join(':') }
  const response = {
    errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED,
    ...principal,
    tokenRequesterPrincipalType: principal.principalType,
    tokenRequesterPrincipalName: principal.principalName,
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
    tokenId: '',
    hmac: new Uint8Array(0),
  }
  return { records: [], atomic: true, response }
}

/** RenewDelegationToken (39) without `delegation.token.secret.key`. */
export function renewDelegationToken(): ControllerResult<Input<typeof RenewDelegationTokenResponse>> {
  return { records: [], atomic: true, response: { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, expiryTimestampMs: -1 } }
}

/** ExpireDelegationToken (40) without `delegation.token.secret.key`. */
export function expireDelegationToken(): ControllerResult<Input<typeof ExpireDelegationTokenResponse>> {
  return { records: [], atomic: true, response: { errorCode: ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED, expiryTimestampMs: -1 } }
}
