// A query runs in a confined process without credentials. It gets the records that the person's own
// connection returns, after the masks.
import { rejectWith } from '@samsa/http'
import { RESPONSE_TIMEOUT_MS } from '@samsa/operations'
import { FRAMING_HEADERS } from '@samsa/protocol'
import { runQuery } from '@samsa/batch-sql'
import type { QuerySources } from '@samsa/batch-sql'
import { messageOf } from '@samsa/stdx'
import type { Output, SqlResult } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { toHttpStatus } from '../server/failure.ts'
import type { Settings } from '../server/settings.ts'
import type { Content } from './formats.ts'
import { masksFor } from './masking.ts'
import { RecordDecoder } from './record-decoder.ts'

const PROGRESS_MS = 250
const CONFINEMENT = { diskMiB: 1024, maxRows: 1000, maxCharacters: 500_000 }
/** How long records are masked in one turn of the event loop. */
const TURN_MS = 10
/** At the start of the message, where neither the query nor a record can put it. */
const UNREADABLE_TOPIC = /^(?:Cannot read the|The) topic ([\w.-]+)(?::| does not exist)/
const ID_HEADERS: readonly string[] = Object.values(FRAMING_HEADERS).flat()

/** The running queries of each console. */
const running = new WeakMap<Settings, Set<Call>>()

export async function* sqlQuery(call: Call, query: string): Output<'sql'> {
  const { settings, clock } = call.site
  const { maxQueries, timeoutMs } = settings.sql
  const others = running.get(settings) ?? new Set()
  if (maxQueries === 0) rejectWith(403, 'SQL is turned off in this console (sql.max.queries)')
  const isBusy =
    others.size >= maxQueries ||
    others.values().some(({ user }) => user !== null && user === call.user)
  if (isBusy) rejectWith(429, 'Too many queries are running. Try again when one has ended.')
  running.set(settings, others.add(call))
  const controller = new AbortController()
  const late = new Error(
    `The query was stopped after ${timeoutMs} ms. Limit _timestamp or _offset, or run it with samsa sql.`,
  )
  const timer = clock.after(timeoutMs, () => controller.abort(late))
  const result = executeQuery(call, query, controller.signal)
  // The place is free when the process has ended, also if the page no longer reads.
  const ended = result.catch(() => {}).then(() => others.delete(call))
  try {
    // A closed page is only noticed when something is sent.
    while (!(await Promise.race([ended, call.clients.pause(PROGRESS_MS)])))
      yield { type: 'progress' }
    yield await result.catch(async (error: unknown) =>
      (await isDenied(call, error)) ? rejectWith(403, messageOf(error)) : Promise.reject(error),
    )
  } finally {
    timer.cancel()
    controller.abort()
  }
}

/** The error of a query has only a text, so the brokers are asked about the topic that it names. */
async function isDenied({ admin }: Call, error: unknown): Promise<boolean> {
  const topic = UNREADABLE_TOPIC.exec(messageOf(error))?.[1]
  if (topic === undefined) return false
  const options = { includeAuthorizedOperations: true, timeoutMs: RESPONSE_TIMEOUT_MS }
  const found = (await admin.describeTopics([topic], options).catch(() => undefined))?.get(topic)
  return found instanceof Error
    ? toHttpStatus(found) === 403
    : found?.authorizedOperations?.includes('READ') === false
}

async function executeQuery(call: Call, query: string, signal: AbortSignal): Promise<SqlResult> {
  const { settings, clock } = call.site
  const startMs = clock.monotonicMs()
  await using cluster = call.clients.newCluster()
  const rewrite =
    settings.masks.length + settings.plugins.length > 0 ? maskedRecords(call) : undefined
  const sources = { cluster, registry: () => call.clients.registry(), rewrite }
  const options = {
    cells: 'text',
    lenient: true,
    ignoreRules: settings.ignoresRules,
    memoryMiB: settings.sql.memoryMiB,
    confinement: CONFINEMENT,
  } as const
  const result: SqlResult = {
    type: 'done',
    columns: [],
    rows: [],
    isTruncated: false,
    warnings: [],
    recordsRead: 0,
    elapsedMs: 0,
  }
  for await (const event of runQuery(query, sources, options, signal)) {
    if (event.kind === 'columns') result.columns = [...event.columns]
    else if (event.kind === 'rows') result.rows.push(...event.rows.map((row) => [...row]))
    else if (event.kind === 'warning') result.warnings.push(event.message)
    else if (event.kind === 'truncated') result.isTruncated = true
    else result.recordsRead = event.records
  }
  return { ...result, elapsedMs: Math.round(clock.monotonicMs() - startMs) }
}

/**
 * A record with masks or with a format of the console's own becomes the text that a search would
 * show.
 */
function maskedRecords(call: Call): QuerySources['rewrite'] {
  const decoders = new Map<string, RecordDecoder>()
  const bytesOf = (content: Content | null): Buffer | null => content && Buffer.from(content.text)
  const { clock, settings } = call.site
  let turnEndMs = 0
  return async (topic, partition, record) => {
    if (clock.monotonicMs() > turnEndMs) {
      await call.clients.pause(0)
      turnEndMs = clock.monotonicMs() + TURN_MS
    }
    const decoder = decoders.get(topic) ?? new RecordDecoder(call, { topic })
    decoders.set(topic, decoder)
    const raw = { ...record, partition, timestampMs: record.timestamp }
    const hasPlugin = settings.plugins.some(({ topics }) => topics.test(topic))
    const isRewritten = hasPlugin || (await masksFor(call).ofRecord(topic, raw.headers)).length > 0
    if (record.overLimit !== undefined || !isRewritten) return record
    const { key, value, headers } = await decoder.decodeOne(raw)
    const overLimit = [key, value].find((content) => content?.details?.isOverLimit)?.details?.error
    if (overLimit !== undefined)
      return { ...record, key: null, value: null, headers: [], overLimit }
    return {
      offset: record.offset,
      timestamp: record.timestamp,
      key: bytesOf(key),
      value: bytesOf(value),
      headers: headers
        .filter((header) => !ID_HEADERS.includes(header.key))
        .map((header) => ({
          key: header.key,
          value: header.value === null ? null : Buffer.from(header.value),
        })),
    }
  }
}
