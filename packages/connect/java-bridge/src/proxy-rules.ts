// What the proxy changes in requests and responses.
import type { Operation } from '@samsa/auth'
import { apiByKey, apiKeys, apis, errors, parseVersions } from '@samsa/protocol'
import type {
  ApiVersionsResponse,
  CreateTopicsRequest,
  FetchResponse,
  ProduceRequest,
} from '@samsa/protocol'
import { isPlainObject } from '@samsa/stdx'
import type { Upstream } from './proxy-connection.ts'

export const LOOPBACK = '127.0.0.1'

/** A request or response of any API. Its key tells the type. */
export type Body = Record<string, unknown>

/** Resolves to a refusal, or to undefined if the client may. Rejects if that is not known. */
export type TopicCheck = (
  operation: Operation,
  topic: string,
) => Promise<{ reason: string } | undefined>

/** Later versions have the ids of topics in place of their names. */
const LAST_WITH_NAMES = 12
const DENIED = errors.TOPIC_AUTHORIZATION_FAILED.code

/** The broker is not known yet. Apache's clients ask again after their authentication. */
export const BEFORE_AUTHENTICATION = Object.values(apis).map(({ key }) => ({
  apiKey: key,
  minVersion: 0,
  maxVersion: highestVersion(key),
}))

/** The response to a request that must not reach the broker; undefined for any other. */
export async function rejectRequest(
  apiKey: number,
  request: Body,
  check: TopicCheck,
): Promise<Body | undefined> {
  if (apiKey === apiKeys.Produce) {
    const { topicData } = request as ProduceRequest
    const errorMessage = await findDenial(check, 'Write', topicData)
    if (errorMessage === undefined) return undefined
    const responses = topicData.map(({ name, partitionData }) => ({
      name,
      partitionResponses: partitionData.map(({ index }) => ({
        index,
        errorCode: DENIED,
        errorMessage,
      })),
    }))
    return { responses }
  }
  if (apiKey !== apiKeys.CreateTopics) return undefined
  const { topics } = request as CreateTopicsRequest
  const errorMessage = await findDenial(check, 'Create', topics)
  if (errorMessage === undefined) return undefined
  return { topics: topics.map(({ name }) => ({ name, errorCode: DENIED, errorMessage })) }
}

/** Replaces the addresses of brokers, and removes what the client may not read. */
export async function reviseResponse(
  apiKey: number,
  response: Body,
  upstream: Pick<Upstream, 'check' | 'portOf'>,
): Promise<Body> {
  if (apiKey === apiKeys.ApiVersions) {
    const offered = (response as ApiVersionsResponse).apiKeys
      .map((api) => ({ ...api, maxVersion: Math.min(api.maxVersion, highestVersion(api.apiKey)) }))
      .filter(({ minVersion, maxVersion }) => minVersion <= maxVersion)
    return { ...response, apiKeys: offered }
  }
  // In a fetch session, only the response names the topics.
  if (apiKey === apiKeys.Fetch)
    for (const { topic, partitions } of (response as FetchResponse).responses)
      if ((await findDenial(upstream.check, 'Read', [{ name: topic }])) !== undefined)
        for (const partition of partitions)
          Object.assign(partition, { errorCode: DENIED, records: new Uint8Array() })
  const { brokers, coordinators, nodeEndpoints } = response
  for (const node of [response, brokers, coordinators, nodeEndpoints].flat()) {
    const { host, port } = isPlainObject(node) ? node : {}
    const isAddress = typeof host === 'string' && typeof port === 'number' && port > 0
    if (isAddress)
      Object.assign(node as Body, { host: LOOPBACK, port: await upstream.portOf({ host, port }) })
  }
  return response
}

async function findDenial(
  check: TopicCheck,
  operation: Operation,
  topics: readonly { readonly name: string }[],
): Promise<string | undefined> {
  for (const { name } of topics) {
    const refusal = await check(operation, name)
    if (refusal !== undefined) return refusal.reason
  }
  return undefined
}

/** -1 for an API that the proxy cannot read. */
function highestVersion(apiKey: number): number {
  if (apiKey === apiKeys.Produce || apiKey === apiKeys.Fetch) return LAST_WITH_NAMES
  const api = apiByKey(apiKey)
  return api === undefined ? -1 : parseVersions(api.request.validVersions).highest
}
