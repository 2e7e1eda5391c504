// Requests to the SQL server. It may be ksqlDB, so the responses are checked.
import { HttpError, rejectWith } from '@samsa/http'
import { SqlConnection, SqlServerError, SqlUnavailableError } from '@samsa/sql-client/connection'
import * as v from 'valibot'
import type { KsqlSource } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { passedOn } from '../server/failure.ts'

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
const INFO = v.object({ samsa: v.optional(v.object({ actsAsCaller: v.boolean() })) })

/** It sends the credential of the person or role, or else the one in the URL. */
export function connect({ site, clients }: Call): SqlConnection {
  const url =
    site.cluster.ksqlUrl ?? rejectWith(404, 'The console has no SQL server: set ksqldb.url')
  return new SqlConnection(
    { url, timeoutMs: TIMEOUT_MS },
    { request: (given) => clients.web.request({ ...given, maxResponseBytes: MAX_RESPONSE_BYTES }) },
  )
}

/** Throws an error of the SQL client with the console's status. */
export function passOn(error: unknown): never {
  // The parser's message would quote the response.
  if (error instanceof SyntaxError) rejectWith(502, 'The response is not JSON. Check ksqldb.url.')
  // The session's token has expired.
  if (error instanceof SqlUnavailableError && error.cause instanceof HttpError) throw error.cause
  if (!(error instanceof SqlServerError)) throw error
  const { code, message, completedStatements: count } = error
  return rejectWith(
    passedOn(Number(String(code).slice(0, 3))),
    count === 0 ? message : `${message}\nThe statements before it have run: ${count}.`,
  )
}

/** Resolves to the results of the statements. */
export async function execute<T>(
  call: Call,
  ksql: string,
  results: v.GenericSchema<unknown, T>,
  properties: Record<string, string> = {},
): Promise<T> {
  return expected(results, await connect(call).execute(ksql, { properties }).catch(passOn))
}

/** What Samsa's SQL server says about itself. It is undefined for ksqlDB. */
export async function samsaInfo(call: Call): Promise<{ actsAsCaller: boolean } | undefined> {
  return expected(INFO, await connect(call).request('/info').catch(passOn)).samsa
}

export function startProperties(fromStart: boolean | undefined): Record<string, string> {
  if (fromStart === undefined) return {}
  return { 'ksql.streams.auto.offset.reset': fromStart ? 'earliest' : 'latest' }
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
