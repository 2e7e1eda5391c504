// The REST API of ksqlDB, version 1 over HTTP/1.1: `/ksql` for statements and `/query` for queries.
// Samsa's SQL server also has `/complete`.
import { rejectWith } from '@samsa/http'
import type { WebRequest } from '@samsa/ports'
import { messageOf, urlAuthorization } from '@samsa/stdx'
import * as v from 'valibot'
import type { KsqlSource } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { passedOn, toHttpStatus } from '../server/failure.ts'

const MEDIA_TYPE = 'application/vnd.ksql.v1+json'
const TIMEOUT_MS = 60_000
const MAX_RESPONSE_BYTES = 16 * 1024 * 1024

const SOURCE = v.object({
  name: v.string(),
  topic: v.string(),
  keyFormat: v.nullish(v.string(), null),
  valueFormat: v.nullish(v.string()),
  /** Of versions before 0.13. */
  format: v.nullish(v.string(), null),
  isWindowed: v.nullish(v.boolean(), false),
})
const SOURCES = v.tuple([
  v.object({ streams: v.array(SOURCE) }),
  v.object({ tables: v.array(SOURCE) }),
])
const FAILURE = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ message: v.string(), entities: v.nullish(v.array(v.unknown()), []) }),
)
const INFO = v.object({ samsa: v.optional(v.object({ actsAsCaller: v.boolean() })) })

/**
 * Sends the credential of the person or role, or else the login in the URL. Resolves to the body.
 * A request without a body is a GET.
 */
export async function send(
  { site, clients }: Call,
  path: '/ksql' | '/query' | '/complete' | '/info',
  body?: object,
  options: Partial<Pick<WebRequest, 'onBody' | 'signal' | 'timeoutMs'>> = {},
): Promise<string> {
  const { origin, pathname, username, password } = new URL(
    site.cluster.ksqlUrl ?? rejectWith(404, 'The console has no SQL server: set ksqldb.url'),
  )
  const login = username && { authorization: urlAuthorization({ username, password }) }
  const reply = await clients.web
    .request({
      url: origin + pathname.replace(/\/$/, '') + path,
      headers: { 'content-type': MEDIA_TYPE, accept: MEDIA_TYPE, ...login },
      ...(body ? { method: 'POST', body: JSON.stringify(body) } : { method: 'GET' }),
      timeoutMs: TIMEOUT_MS,
      maxResponseBytes: MAX_RESPONSE_BYTES,
      ...options,
    })
    .catch((error: unknown) =>
      toHttpStatus(error) === 500
        ? rejectWith(503, `The SQL server does not respond at ${origin}: ${messageOf(error)}`)
        : Promise.reject(error),
    )
  if (reply.status === 200) return reply.body
  const failure = v.safeParse(FAILURE, reply.body)
  if (!failure.success)
    rejectWith(passedOn(reply.status), `The SQL server has responded with status ${reply.status}`)
  const { message, entities } = failure.output
  return rejectWith(
    passedOn(reply.status),
    entities.length === 0
      ? message
      : `${message}\nThe statements before it have run: ${entities.length}.`,
  )
}

/** Resolves to the results of the statements. */
export async function execute<T>(
  call: Call,
  ksql: string,
  results: v.GenericSchema<unknown, T>,
  streamsProperties: Record<string, string> = {},
): Promise<T> {
  return parsed(results, await send(call, '/ksql', { ksql, streamsProperties }))
}

/** What Samsa's SQL server says about itself. It is undefined for ksqlDB. */
export async function samsaInfo(call: Call): Promise<{ actsAsCaller: boolean } | undefined> {
  return parsed(INFO, await send(call, '/info')).samsa
}

export function startProperties(fromStart: boolean | undefined): Record<string, string> {
  if (fromStart === undefined) return {}
  return { 'ksql.streams.auto.offset.reset': fromStart ? 'earliest' : 'latest' }
}

export function parsed<T>(schema: v.GenericSchema<unknown, T>, json: string): T {
  return expected(v.pipe(v.string(), v.parseJson(), schema), json)
}

export function expected<T>(schema: v.GenericSchema<unknown, T>, response: unknown): T {
  const result = v.safeParse(schema, response)
  // The message of the issue would quote the response, which can have masked data.
  return result.success
    ? result.output
    : rejectWith(
        502,
        `The response does not follow the API of ksqlDB, at ${v.getDotPath(result.issues[0]) ?? 'its start'}. Check ksqldb.url.`,
      )
}

export async function allSources(call: Call): Promise<KsqlSource[]> {
  const [{ streams }, { tables }] = await execute(call, 'LIST STREAMS; LIST TABLES;', SOURCES)
  const typed = (type: KsqlSource['type'], sources: typeof streams): KsqlSource[] =>
    sources.map(({ format, valueFormat, ...source }) => ({
      ...source,
      type,
      valueFormat: valueFormat ?? format,
    }))
  return [...typed('STREAM', streams), ...typed('TABLE', tables)]
}
