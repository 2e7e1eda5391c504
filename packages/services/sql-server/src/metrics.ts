import { MetricRegistry } from '@samsa/metrics'
import type { Labels } from '@samsa/metrics'
import { endsWithin } from '@samsa/ports'
import type { Context } from './context.ts'
import { surveyQueries } from './persistent/inspection.ts'

/** The other metrics must also arrive during an outage of the brokers. */
const SURVEY_MS = 5000

const QUERY_COUNTS = [
  ['processed', 'processed_records_total', 'Records of its sources that a query has processed'],
  ['produced', 'produced_records_total', 'Results that a query has written'],
  ['unreadable', 'dead_letters_total', 'Records that a query has sent to its dead letter topic'],
  ['nullKeys', 'null_keys_total', 'Records that a query has skipped for a NULL key'],
  ['late', 'late_records_total', 'Records that came after their window had closed'],
  ['expressionErrors', 'expression_errors_total', 'Expressions that have failed and were NULL'],
] as const

/** The metrics of this server, in the text format of Prometheus. */
export async function printMetrics(context: Context): Promise<string> {
  const { totals, openQueries, queries, commands, world, memory } = context
  const surveying = surveyQueries(context, [...commands.state.catalog.queries.values()])
  const surveys = (await endsWithin(world.clock, SURVEY_MS, surveying)) ? await surveying : []
  const registry = new MetricRegistry()
  registry.collect((into) => {
    const add = (name: string, help: string, value: number, labels: Labels = {}): void =>
      into.add(
        `samsa_sql_${name}`,
        name.endsWith('_total') ? 'counter' : 'gauge',
        help,
        labels,
        value,
      )
    add('statements_total', 'Statements that have run', totals.statements)
    add('failed_requests_total', 'Requests that have ended with an error', totals.failedRequests)
    add('inserted_rows_total', 'Rows of clients that the brokers have taken', totals.insertedRows)
    add('skipped_commands_total', 'Unusable records in the command topic', commands.skippedRecords)
    for (const [from, count] of Object.entries(totals.pulls))
      add('pull_reads_total', 'Pull queries, by where their rows came from', count, { from })
    for (const kind of ['PUSH', 'PULL', 'PRINT', 'INSERTS']) {
      const open = [...openQueries.all.values()].filter((query) => query.kind === kind)
      add('open_queries', 'Requests that go on', open.length, { kind: kind.toLowerCase() })
    }
    for (const { query, lag, restore } of surveys) {
      if (lag === null) continue
      const labels = { query: query.id }
      const left = restore === null ? 0 : restore.total - restore.restored
      add('query_lag', 'Offsets that a query has yet to commit, on all servers', lag, labels)
      add(
        'query_rebuilding',
        'Whether a new query has yet to take the place of an old one',
        Number(query.rebuild !== undefined),
        labels,
      )
      add('query_restoring', 'Whether a task waits for its state', Number(restore !== null), labels)
      add('query_restore_lag', 'Offsets of changelogs that are yet to be restored', left, labels)
    }
    const uses = { ...memory.storeBytes(), rows: openQueries.heldBytes }
    for (const [use, bytes] of Object.entries(uses))
      add('memory_bytes', 'The memory of stores, and of rows that wait', bytes, { use })
    add(
      'waiting_readers',
      'Queries and restores that wait for memory to read a backlog',
      memory.prefetch.waiting,
    )
    for (const query of queries.inForce()) {
      const { state, counts, waitsFor } = query.status()
      const labels = { query: query.id }
      add(
        'query_up',
        'Whether a query runs or is paused, and has not failed',
        Number(state !== 'ERROR'),
        labels,
      )
      add('query_restarts_total', 'Starts of a query after a failure', query.restarts, labels)
      add(
        'query_wait_seconds',
        'How long the next record of a query has waited for the partition in the labels',
        (waitsFor?.waitMs ?? 0) / 1000,
        { ...labels, topic: waitsFor?.topic ?? '', partition: String(waitsFor?.partition ?? '') },
      )
      for (const [count, name, help] of QUERY_COUNTS)
        add(`query_${name}`, help, counts[count], labels)
    }
  })
  return registry.expose()
}
