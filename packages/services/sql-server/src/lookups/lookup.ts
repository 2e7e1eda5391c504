// A lookup by key gets its rows from the stores of the table's query, or else from an index. It
// waits for either until a deadline (ADR 0084).
import { HttpError } from '@samsa/http'
import { endsWithin, retry, unlessAborted } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import type { PullQuery, SourceRecord } from '@samsa/streaming-sql'
import type { SourceMasks } from '../access/masks.ts'
import type { Context } from '../context.ts'
import type { Diagnostics } from '../diagnostics.ts'
import { surveyQueries } from '../persistent/inspection.ts'
import type { Session } from '../session.ts'
import { StoreRows } from '../transient/store-rows.ts'
import type { OpenQuery } from '../transient/open-queries.ts'
import { Turns } from '../turns.ts'
import { REPLACED } from './table-index.ts'

const BACKOFF = { firstMs: 20, largestMs: 250 }
const SURVEY_MS = 1000

/** One run of a pull query. */
export interface Reading {
  readonly pull: PullQuery
  readonly masks: SourceMasks
  readonly diagnostics: Diagnostics
  readonly hold: OpenQuery['hold']
  readonly signal: AbortSignal
}

export type Records = AsyncIterable<SourceRecord> | Iterable<SourceRecord>

/** Resolves to undefined if no stores have the rows, and rejects if they do not have them yet. */
export async function readStores(context: Context, { pull, masks, signal, hold }: Reading) {
  if (pull.needsPositions || masks.isMasked(pull.source)) return undefined
  const keeper = context.queries.keeperOf(pull.source)
  const stores = keeper && new StoreRows(context, keeper, pull)
  const pages = await stores?.begin()
  return pages && stores?.records(pages, new Turns(context.world.clock, signal), hold)
}

/** Rejects with the status 503 if the rows are not there within `lookup.timeout.ms`. */
export async function lookUp({ context, user }: Session, reading: Reading): Promise<Records> {
  const { world, settings, indexes, totals } = context
  const { pull, masks, diagnostics } = reading
  const deadline = new AbortController()
  const timer = world.clock.after(settings.lookupTimeoutMs, () => deadline.abort())
  const signal = AbortSignal.any([deadline.signal, reading.signal])
  let lastError: unknown = 'Its stores do not respond'
  let percent: (() => number) | undefined
  try {
    const policy = { signal, backoff: BACKOFF, onRetry: (error: unknown) => (lastError = error) }
    const stored = await retry(world, policy, () =>
      unlessAborted(readStores(context, reading), signal),
    )
    if (stored !== undefined) return stored
    const isRetriable = (error: unknown): boolean => error === REPLACED
    return await retry(world, { ...policy, isRetriable }, async () => {
      const index = indexes.open(pull.source, masks)
      percent = () => index.percent
      await index.catchUp(user.clients, masks, signal)
      Object.assign(diagnostics.counts, index.diagnostics.counts, { processed: 0 })
      totals.pulls.index++
      return index.rows(pull)
    })
  } catch (error) {
    if (!deadline.signal.aborted) throw error
    const cause = percent
      ? `Its index has ${percent()} % of its topic`
      : ((await describeRestore(context, pull)) ?? messageOf(lastError))
    throw new HttpError(
      503,
      `${pull.source.name} is not ready after ${settings.lookupTimeoutMs} ms (lookup.timeout.ms). ${cause}. Try again`,
    )
  } finally {
    timer.cancel()
  }
}

/** It must not hold the error up for long, and a server or a broker may be what has failed. */
async function describeRestore(context: Context, { source }: PullQuery) {
  const query = context.commands.state.catalog.ownQuery(source.name)
  const surveying = surveyQueries(context, query ? [query] : [])
  const [survey] = (await endsWithin(context.world.clock, SURVEY_MS, surveying))
    ? await surveying
    : []
  if (Object.values(survey?.states ?? {}).includes('UNRESPONSIVE')) return undefined
  return (
    survey?.restore && `Its query is RESTORING, and has ${survey.restore.percent} % of its state`
  )
}
