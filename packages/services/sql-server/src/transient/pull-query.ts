// A pull query reads the stores of its table's query where it can, and otherwise the topic. Both
// have the same committed rows.
import { planPullQuery } from '@samsa/streaming-sql'
import type { PullQuery, SourceRecord, StatementOf } from '@samsa/streaming-sql'
import { connect } from '../access/clients.ts'
import { SourceMasks } from '../access/masks.ts'
import { toRead } from '../access/rights.ts'
import { masksFor } from '../access/user-masks.ts'
import { Diagnostics, findHints } from '../diagnostics.ts'
import type { Hint } from '../diagnostics.ts'
import { inspectQueries } from '../persistent/inspection.ts'
import { flag } from '../properties.ts'
import type { Session } from '../session.ts'
import { Turns } from '../turns.ts'
import type { Entry, QueryResult } from './result.ts'
import { StoreRows } from './store-rows.ts'
import { TopicReader } from './topic-reader.ts'
import { readTopic } from './topic-rows.ts'

const ROWS_PER_BATCH = 256

interface Reading {
  readonly pull: PullQuery
  readonly masks: SourceMasks
  readonly diagnostics: Diagnostics
  readonly signal: AbortSignal
}

export async function startPullQuery(
  session: Session,
  { query: select, text: sql }: StatementOf<'query'>,
): Promise<QueryResult> {
  const { context, user, catalog, properties } = session
  const { functions, openQueries } = context
  session.requireRead(select)
  const pull = planPullQuery(select, { catalog, functions, properties })
  const masks = await SourceMasks.load(masksFor(session), [pull.source])
  const query = openQueries.open({ kind: 'PULL', user, sql, rights: [toRead(pull.source)] })
  const isTable = pull.source.kind === 'TABLE'
  const isKey = ({ name }: { name: string }, index: number): boolean =>
    pull.keyPositions[index] !== undefined || name === 'WINDOWSTART' || name === 'WINDOWEND'
  const reading = { pull, masks, diagnostics: new Diagnostics(), signal: query.signal }
  return {
    query,
    columns: pull.columns.map((column, index) => ({
      ...column,
      isKey: isTable && isKey(column, index),
    })),
    batches: run(session, reading, select.limit),
  }
}

async function* run(session: Session, reading: Reading, limit?: number): AsyncGenerator<Entry[]> {
  const { pull, diagnostics } = reading
  const { counts } = diagnostics
  const entries: Entry[] = []
  await session.pause()
  for await (const row of pull.run(readRecords(session, reading), diagnostics.report)) {
    counts.produced++
    if (entries.push({ row }) >= ROWS_PER_BATCH) yield entries.splice(0)
  }
  if (flag(session.properties, 'samsa.hints'))
    entries.push(...(await explain(session, reading)).map((hint) => ({ hint })))
  if (pull.source.kind === 'STREAM')
    entries.push({ finalMessage: counts.produced === limit ? 'Limit Reached' : 'Query Completed' })
  yield entries
}

async function* readRecords(session: Session, reading: Reading): AsyncGenerator<SourceRecord> {
  const { context, user } = session
  const { pull, masks, diagnostics, signal } = reading
  const { source, keys } = pull
  const { clock } = context.world
  const turns = new Turns(clock, signal)
  const isMasked = masks.isMasked(source)
  const keeper = pull.needsPositions || isMasked ? undefined : context.queries.keeperOf(source)
  const stores = keeper && new StoreRows(context, keeper, pull)
  const pages = await stores?.begin()
  if (stores !== undefined && pages !== undefined) {
    for await (const record of stores.records(pages, turns)) {
      diagnostics.counts.processed++
      yield record
    }
    return
  }
  context.totals.pulls.topic++
  const { identity, registry } = user.clients
  await using cluster = connect(identity.connection)
  yield* readTopic({
    source,
    keys,
    isMasked,
    diagnostics,
    clock,
    turns,
    reader: new TopicReader(cluster, signal),
    runtime: { registry, wrapSerde: masks.wrapSerde },
    maxBytes: context.settings.maxScanBytes,
  })
}

/** An empty result may also be due to the queries that write the source. */
async function explain(session: Session, { pull, masks, diagnostics }: Reading): Promise<Hint[]> {
  const { source, keys } = pull
  const { counts } = diagnostics
  const own = findHints(counts, { isMasked: masks.isMasked(source) })
  if (counts.produced > 0) return own
  const hints = own.filter(({ reason }) => reason !== 'no-input' || keys === undefined)
  if (keys !== undefined && counts.filtered === 0)
    hints.push({ reason: 'filtered', message: `${source.name} has no row with that key.` })
  const writers = session.visibleQueries().filter(({ sink }) => sink === source.name)
  for (const { query, lag, state, diagnostics: found } of await inspectQueries(session, writers)) {
    if (state !== 'RUNNING' || lag !== 0)
      hints.push({
        reason: 'behind',
        message: `${query.id}, which writes ${source.name}, is ${state} with a lag of ${lag ?? 'unknown size'}.`,
      })
    for (const { reason, message } of found.hints)
      hints.push({ reason, message: `${query.id}: ${message}` })
  }
  return hints
}
