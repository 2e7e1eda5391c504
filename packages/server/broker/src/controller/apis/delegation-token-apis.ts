import { principalText } from '@samsa/auth'
import { tokenOwner, tokenPrincipals } from '@samsa/metadata'
import { apis } from '@samsa/protocol'
import type { CreateDelegationTokenRequest, MessageSchema } from '@samsa/protocol'
import { eachOf } from '../../security/authorization/needs.ts'
import { code } from '../../base/error-codes.ts'
import type { ControllerApi } from '../controller-channel.ts'
import { decision } from './controller-decisions.ts'
import type { ControllerCaller } from '../controller-caller.ts'

const NO_TIMES = { issueTimestampMs: -1, expiryTimestampMs: -1, maxTimestampMs: -1 }

/**
 * Tokens are only for clients that have authenticated in another way. Otherwise a token could be
 * replaced forever.
 */
export function mayUseTokenApis({ isAnonymous, isDelegated }: ControllerCaller): boolean {
  return isAnonymous !== true && isDelegated !== true
}

/** 1 throttled after responding · 2 flexible · 3 owner and requester (KIP-373). */
export const createDelegationTokenApi = withRejection(
  decision(apis.CreateDelegationToken, [eachOf('User', 'CreateTokens')], (c, context, body) =>
    c.createDelegationToken(context, body),
  ),
  (caller, body) => {
    const errorCode = creationError(caller, body)
    return errorCode === undefined
      ? undefined
      : { errorCode, ...tokenPrincipals(caller, body), ...NO_TIMES }
  },
)

/** 1 throttled after responding · 2 flexible. */
export const renewDelegationTokenApi = withRejection(
  decision(apis.RenewDelegationToken, [], (c, context, body) =>
    c.renewDelegationToken(context, body),
  ),
  changeRejection,
)

/** 1 throttled after responding · 2 flexible. */
export const expireDelegationTokenApi = withRejection(
  decision(apis.ExpireDelegationToken, [], (c, context, body) =>
    c.expireDelegationToken(context, body),
  ),
  changeRejection,
)

function creationError(
  caller: ControllerCaller,
  body: CreateDelegationTokenRequest,
): number | undefined {
  if (!mayUseTokenApis(caller)) return code.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
  const owner = principalText(tokenOwner(caller, body))
  if (owner !== caller.principal && !caller.access.allows('CreateTokens', 'User', owner))
    return code.DELEGATION_TOKEN_AUTHORIZATION_FAILED
  return body.renewers.some(({ principalType }) => principalType !== 'User')
    ? code.INVALID_PRINCIPAL_TYPE
    : undefined
}

function changeRejection(
  caller: ControllerCaller,
): { errorCode: number; expiryTimestampMs: number } | undefined {
  return mayUseTokenApis(caller)
    ? undefined
    : { errorCode: code.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: -1 }
}

/** Both the broker and the controller check the request. */
function withRejection<Request extends MessageSchema, Response extends MessageSchema>(
  api: ControllerApi<Request, Response>,
  rejection: NoInfer<NonNullable<ControllerApi<Request, Response>['rejection']>>,
): ControllerApi<Request, Response> {
  return {
    ...api,
    rejection,
    serve(controller, caller, body, done) {
      const rejected = rejection(caller, body)
      if (rejected === undefined) api.serve(controller, caller, body, done)
      else done(rejected)
    },
  }
}
