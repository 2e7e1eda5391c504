import { ANONYMOUS, delegationTokenHmac, parsePrincipal } from '@samsa/auth'
import type { DelegationToken } from '@samsa/metadata'
import { apis } from '@samsa/protocol'
import type {
  DescribeDelegationTokenRequest,
  DescribeDelegationTokenResponse,
  Input,
} from '@samsa/protocol'
import { digests } from '@samsa/wire'
import { respondInTurns } from '../requests/respond-in-turns.ts'
import { found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { mayUseTokenApis } from '../controller/apis/delegation-token-apis.ts'
import { code } from '../base/error-codes.ts'
import { buildCaller } from '../controller/controller-caller.ts'

type Response = typeof DescribeDelegationTokenResponse

/**
 * 1 throttled after responding · 2 flexible · 3 requester (KIP-373). The response contains the
 * HMACs, which are the passwords.
 */
export const describeDelegationToken = brokerHandler(apis.DescribeDelegationToken, {
  needs: [found('DelegationToken', 'Describe'), found('User', 'DescribeTokens')],
  handle: (context, request, call) =>
    respondInTurns(context, call, describe(context, request, call)),
})

function* describe(
  context: BrokerContext,
  { owners }: DescribeDelegationTokenRequest,
  call: Call<Response>,
): Generator<void, Input<Response>> {
  if (!mayUseTokenApis(buildCaller(call)))
    return { errorCode: code.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED }
  const secretKey = context.config.static.get('delegation.token.secret.key')
  if (!secretKey) return { errorCode: code.DELEGATION_TOKEN_AUTH_DISABLED }
  const wanted = new Set<string>()
  for (const { principalType, principalName } of owners ?? []) {
    wanted.add(`${principalType}:${principalName}`)
    yield
  }
  const { access, principal } = call
  const tokens = []
  for (const token of context.metadata.image.delegationTokens.values()) {
    yield
    const parties = [token.owner, token.requester, ...token.renewers]
    if (owners !== null && !parties.some((party) => wanted.has(party))) continue
    const isVisible =
      parties.includes(principal) ||
      access.has('Describe', 'DelegationToken', token.tokenId) ||
      access.has('DescribeTokens', 'User', token.owner)
    if (isVisible) tokens.push(described(token, secretKey, call.apiVersion))
  }
  return { tokens }
}

function described(token: DelegationToken, secretKey: string, apiVersion: number) {
  const { principalType, principalName } = principalFields(token.requester)
  return {
    ...principalFields(token.owner),
    ...(apiVersion >= 3
      ? { tokenRequesterPrincipalType: principalType, tokenRequesterPrincipalName: principalName }
      : {}),
    issueTimestamp: token.issueTimestampMs,
    expiryTimestamp: token.expirationTimestampMs,
    maxTimestamp: token.maxTimestampMs,
    tokenId: token.tokenId,
    hmac: delegationTokenHmac(digests, secretKey, token.tokenId),
    renewers: token.renewers.map(principalFields),
  }
}

function principalFields(text: string): { principalType: string; principalName: string } {
  const { type, name } = parsePrincipal(text) ?? ANONYMOUS
  return { principalType: type, principalName: name }
}
