import { apis } from '@samsa/protocol'
import type {
  DescribeUserScramCredentialsRequest,
  DescribeUserScramCredentialsResponse,
  Input,
} from '@samsa/protocol'
import type { ScramCredential } from '@samsa/metadata'
import { cluster } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { respondInTurns } from '../requests/respond-in-turns.ts'

/** 0 first version (KIP-554). */
export const describeUserScramCredentials = brokerHandler(apis.DescribeUserScramCredentials, {
  needs: [cluster('Describe')],
  errorResponse: ({ users }, error) => ({ ...error, results: (users ?? []).map(() => error) }),
  handle: (context, request, call) => respondInTurns(context, call, describe(context, request)),
})

function* describe(
  context: BrokerContext,
  request: DescribeUserScramCredentialsRequest,
): Generator<void, Input<typeof DescribeUserScramCredentialsResponse>> {
  const byUser = new Map<string, ScramCredential[]>()
  for (const [, credential] of context.metadata.image.scram) {
    const known = byUser.get(credential.user)
    if (known === undefined) byUser.set(credential.user, [credential])
    else known.push(credential)
  }
  const asked =
    request.users === null || request.users.length === 0
      ? [...byUser.keys()]
      : request.users.map((user) => user.name)
  const users = new Set<string>()
  const repeated = new Set<string>()
  for (const user of asked) (users.has(user) ? repeated : users).add(user)
  const results = []
  for (const user of users) {
    results.push(
      repeated.has(user) ? repeatedUser(user) : describeCredentials(user, byUser.get(user)),
    )
    yield
  }
  return { results }
}

type Result = NonNullable<Input<typeof DescribeUserScramCredentialsResponse>['results']>[number]

function repeatedUser(user: string): Result {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user}`
  return { user, errorCode: code.DUPLICATE_RESOURCE, errorMessage }
}

function describeCredentials(
  user: string,
  credentials: readonly ScramCredential[] | undefined,
): Result {
  if (credentials !== undefined)
    return {
      user,
      credentialInfos: credentials.map(({ mechanism, iterations }) => ({ mechanism, iterations })),
    }
  const errorMessage = `Attempt to describe a user credential that does not exist: ${user}`
  return { user, errorCode: code.RESOURCE_NOT_FOUND, errorMessage }
}
