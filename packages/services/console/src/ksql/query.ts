// Pull and push queries. The server ends a query when its connection closes.
import { rejectWith } from '@samsa/http'
import { sleep } from '@samsa/ports'
import { isPlainObject, unlessThrown } from '@samsa/stdx'
import { printJson, reviveNumbers } from '@samsa/values'
import * as v from 'valibot'
import type { Input, KsqlRows } from '../api/api.ts'
import { mayUseCluster } from '../operations/lookups.ts'
import type { Call } from '../operations/operation.ts'
import { actsAsPerson, loadMasks, masksItself, requireRead, sourcesIn } from './access.ts'
import { ArrayReader } from './array-reader.ts'
import { HINT, hintText, isAboutLoss } from './hints.ts'
import { allSources, connect, expected, passOn, samsaInfo, startProperties } from './rest.ts'
import { rowMask } from './row-mask.ts'
import type { RowMask } from './row-mask.ts'
import { inPlace, parseScript } from './statements.ts'
import type { Statement } from './statements.ts'

const PROGRESS_MS = 250
/** A double keeps this many digits. */
const EXACT_DIGITS = 15
/** The hints recommend these. Other properties could change where a query reads. */
const SETTING =
  /^SET '(?:ksql\.streams\.)?(auto\.offset\.reset|window\.close\.idle\.ms)' = '(\w+)'$/

const ELEMENT = v.object({
  header: v.nullish(v.object({ schema: v.string() })),
  row: v.nullish(
    v.object({ columns: v.array(v.unknown()), tombstone: v.nullish(v.boolean(), false) }),
  ),
  hint: v.nullish(HINT),
  /** The documentation says that it is a string, and the server's source that it is an object. */
  errorMessage: v.nullish(v.union([v.string(), v.object({ message: v.string() })])),
})

export async function* runQuery(
  call: Call,
  { query, fromStart }: Input<'ksqlQuery'>,
): AsyncGenerator<KsqlRows> {
  const statements = parseScript(query)
  const statement = statements.pop()
  const settings = statements.map(({ tokens }) => SETTING.exec(tokens.join(' ')))
  if (statement?.verb !== 'SELECT' || settings.includes(null))
    rejectWith(
      400,
      "A query is a single SELECT. Only SET 'auto.offset.reset' and SET 'window.close.idle.ms' can come before it",
    )
  const result = await checkQuery(call, statement)
  const streamsProperties = {
    ...startProperties(fromStart === true),
    ...Object.fromEntries(settings.map((set) => [`ksql.streams.${set?.[1]}`, set?.[2]])),
    // ksqlDB rejects properties that it does not know.
    ...((await samsaInfo(call)) && { 'samsa.hints': 'true' }),
  }
  const ksql = inPlace(query, [statement])
  for await (const chunk of streamBody(call, { ksql, streamsProperties })) {
    const failure = result.read(chunk)
    yield result.event('progress')
    if (failure !== undefined) rejectWith(400, failure)
  }
  if (!result.isComplete) rejectWith(502, 'The SQL server has not sent a complete result')
  yield result.event('done')
}

/** Checks what the server does not. Returns the empty result, which masks rows if it has to. */
async function checkQuery(call: Call, statement: Statement): Promise<Result> {
  const sources = sourcesIn(statement, await allSources(call))
  const isChecked = await actsAsPerson(call)
  if (sources.length === 0) {
    // The server's own error is more helpful, but nothing is checked if it knows the name after all.
    const needsNoCheck = !masksItself(call) && (isChecked || (await mayUseCluster(call, 'ALTER')))
    if (!needsNoCheck) rejectWith(400, 'The query names no stream or table that the server has')
  }
  if (!isChecked) await requireRead(call, sources)
  const masks = await Promise.all(sources.map(({ topic }) => loadMasks(call, topic)))
  return new Result(await rowMask(call, statement, sources), masks.flat().length > 0)
}

/**
 * Reads only as fast as the caller does. A quiet query gives empty pieces, since a closed page is
 * only noticed when something is sent.
 */
async function* streamBody(call: Call, body: object): AsyncGenerator<string> {
  const { clock, settings } = call.site
  const controller = new AbortController()
  // ksqlDB's newer `/query-stream` leaves out tombstones.
  const pieces = connect(call).stream('/query', {
    body: JSON.stringify(body),
    headers: { accept: 'application/vnd.ksql.v1+json' },
    signal: controller.signal,
    timeoutMs: settings.sessionMs,
  })
  try {
    for (;;) {
      const next = pieces.next().catch(passOn)
      const arrival = new AbortController()
      const wake = (): void => arrival.abort()
      next.then(wake, wake)
      for (;;) {
        await sleep(clock, PROGRESS_MS, arrival.signal).catch(() => {})
        if (arrival.signal.aborted) break
        yield ''
      }
      const { done, value } = await next
      if (done) return
      yield value
    }
  } finally {
    controller.abort()
  }
}

class Result {
  readonly #reader = new ArrayReader()
  readonly #mask: RowMask | undefined
  readonly #isMasked: boolean
  /** The latest for each reason. */
  readonly #hints = new Map<string, string>()
  readonly #rows: KsqlRows['rows'] = []
  #hasRows = false
  #columns: KsqlRows['columns'] = []

  constructor(mask: RowMask | undefined, isMasked: boolean) {
    this.#mask = mask
    this.#isMasked = isMasked
  }

  get isComplete(): boolean {
    return this.#columns.length > 0 && !this.#reader.isWithinObject
  }

  /** Returns the error with which the server has ended the query. */
  read(chunk: string): string | undefined {
    for (const text of this.#reader.read(chunk)) {
      const { header, row, hint, errorMessage } = expected(
        ELEMENT,
        unlessThrown(() => reviveNumbers(text, keepingDigits)),
      )
      if (header) this.#columns = parseColumns(header.schema)
      if (hint) this.#hints.set(hint.reason, hintText(hint, this.#mask !== undefined))
      if (row)
        this.#rows.push({
          cells: (
            this.#mask?.(
              this.#columns.map(({ name }) => name),
              row.columns,
            ) ?? row.columns
          ).map(cellOf),
          isTombstone: row.tombstone,
        })
      if (!errorMessage) continue
      if (this.#mask)
        return 'The query has failed. The reason is hidden, because it could quote masked data.'
      return typeof errorMessage === 'string' ? errorMessage : errorMessage.message
    }
    return undefined
  }

  event(type: KsqlRows['type']): KsqlRows {
    if (this.#rows.length > 0) this.#hasRows = true
    const hints = [...this.#hints].filter(([reason]) => !this.#hasRows || isAboutLoss(reason))
    return {
      type,
      columns: this.#columns,
      rows: this.#rows.splice(0),
      isMasked: this.#isMasked,
      hints: hints.map(([, message]) => message),
    }
  }
}

/** Reads a schema such as "`ID` STRING KEY, `ADDRESS` STRUCT<`CITY` STRING>", without inner types. */
function parseColumns(schema: string): KsqlRows['columns'] {
  let depth = 0
  const tokens = schema.matchAll(/`((?:[^`]|``)*)` ?(\w*(?:\(\d+, ?\d+\))?)|[<>]/g)
  return Array.from(tokens).flatMap(([sign, name, type = '']) => {
    if (name === undefined) depth += sign === '<' ? 1 : -1
    return name !== undefined && depth === 0 ? [{ name: name.replaceAll('``', '`'), type }] : []
  })
}

/** A BIGINT or DECIMAL that a double would round becomes its text. */
function keepingDigits(source: string, value: number): unknown {
  return source.length > EXACT_DIGITS && String(value) !== source ? source : value
}

function cellOf(value: unknown): string | null {
  if (value === null || value === undefined) return null
  return isPlainObject(value) || Array.isArray(value) ? printJson(value) : String(value)
}
