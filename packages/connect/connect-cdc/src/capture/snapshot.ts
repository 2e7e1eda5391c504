// Initial and blocking snapshots. They read a view while the log is closed.
import { RetriableError } from '@samsa/connect'
import type { SourceRecord } from '@samsa/connect'
import type { SnapshotMarker } from '../events/source.ts'
import { filterOf, patternsOf } from '../patterns.ts'
import type { CaptureConfig } from '../settings.ts'
import { idOf, indexesOf } from '../table.ts'
import type { Row, Table } from '../table.ts'
import type { RowChange, Selection, TableReader, View } from './database.ts'
import { toOffset } from './progress.ts'
import type { PendingTable } from './progress.ts'
import type { Session } from './session.ts'

interface Batch {
  readonly pending: PendingTable
  readonly table: Table
  readonly orderBy: readonly number[]
  readonly rows: readonly Row[]
}

export const readsRows = (config: Pick<CaptureConfig, 'snapshot.mode'>): boolean =>
  !['no_data', 'never'].includes(config['snapshot.mode'])

/** The tables of the initial snapshot, in the order of `table.include.list` and then by name. */
export function initialTables(tables: readonly Table[], config: CaptureConfig): PendingTable[] {
  const ids = tables.map(idOf).filter(filterOf(config['snapshot.include.collection.list'])).sort()
  const listed = patternsOf(config['table.include.list']).flatMap((pattern) =>
    ids.filter((id) => pattern.test(id)),
  )
  return Array.from(new Set([...listed, ...ids]), (id) => ({ id }))
}

/** The key columns if their order is known, so that a snapshot can continue within the table. */
function orderOf(table: Table): number[] {
  const indexes = indexesOf(table, table.key)
  return indexes.every(
    (index) => table.columns[index]?.type?.compare && !table.columns[index].optional,
  )
    ? indexes
    : []
}

/**
 * The part of a change that affects the rows which an interrupted snapshot has written. The
 * snapshot reads the other rows later, with the change applied.
 */
export function writtenPart(
  change: RowChange,
  snapshot: readonly PendingTable[],
): RowChange | undefined {
  const { table } = change
  const id = idOf(table)
  const pending = snapshot.find((captured) => captured.id === id)
  if (!pending) return change
  const last = pending.after
  if (!last) return undefined
  const order = orderOf(table)
  if (last.length !== order.length) return change
  const isWritten = (row: Row): boolean => {
    const signs = order.map((index, place) =>
      row[index] && last[place]
        ? table.columns[index]?.type?.compare?.(row[index], last[place])
        : 0,
    )
    return (signs.find((sign) => sign !== 0) ?? 0) <= 0
  }
  const before = change.before && (isWritten(change.before) ? change.before : undefined)
  const after = change.after && (isWritten(change.after) ? change.after : undefined)
  return before || after ? { ...change, before, after } : undefined
}

/** The filter of a blocking snapshot is a condition or a whole query. */
export function buildSelection(
  { config, context, writer }: Session,
  table: Table,
  { id, filter }: PendingTable,
): Selection {
  const { keyIndexes, valueIndexes } = writer.formats.of(table)
  const isOverridden = config['snapshot.select.statement.overrides'].includes(id)
  const override = isOverridden
    ? context.properties[`snapshot.select.statement.overrides.${id}`]
    : undefined
  const query = /^\s*select\b/i.test(filter ?? '') ? { from: filter } : { from: override, filter }
  return { table, columns: [...keyIndexes, ...valueIndexes], ...query }
}

export async function selectAll(reader: TableReader, selection: Selection): Promise<Row[]> {
  const batches = []
  for await (const rows of reader.rows(selection)) batches.push(rows)
  return batches.flat()
}

/**
 * Ends with a table if the filter of its signal fails. That must not fail the task, because each
 * restart would try it again.
 */
async function* readBatches(
  session: Session,
  view: View,
): AsyncGenerator<Batch | { readonly abandoned: PendingTable }> {
  const { context, progress } = session
  const tables = new Map((await view.tables()).map((table) => [idOf(table), table]))
  for (const pending of progress.snapshot) {
    const { id } = pending
    const table = tables.get(id)
    if (!table) {
      context.log.warn(
        'The snapshot omits a table that no longer exists or is no longer captured',
        { table: id },
      )
      continue
    }
    context.log.info('The snapshot reads a table', { table: id })
    // An index scan is slower than a table scan, so only exactly-once uses it.
    const orderBy = context.exactlyOnce ? orderOf(table) : []
    const after =
      orderBy.length > 0 && pending.after?.length === orderBy.length ? pending.after : undefined
    const selection = { ...buildSelection(session, table, pending), orderBy, after }
    try {
      for await (const rows of view.rows(selection)) yield { pending, table, orderBy, rows }
    } catch (error) {
      const isInterrupted = error instanceof RetriableError || context.signal.aborted
      if (pending.filter === undefined || isInterrupted) throw error
      context.warning(`snapshot of ${id}`, `The snapshot of ${id} was abandoned. ${String(error)}`)
      return yield { abandoned: pending }
    }
    context.warning(`snapshot of ${id}`, undefined)
  }
}

/**
 * Writes the rows of `progress.snapshot`. It reads one batch ahead, because the last row of a table
 * has its own marker.
 */
export async function* readSnapshot(
  session: Session,
  view: View,
): AsyncGenerator<readonly SourceRecord[]> {
  const { writer, progress } = session
  const [firstTable] = progress.snapshot
  const write = (
    { pending, table, orderBy, rows }: Batch,
    next: Batch | undefined,
  ): SourceRecord[] => {
    const chooseMarker = (isFirst: boolean, isLast: boolean): SnapshotMarker => {
      if (isLast && !next) return 'last'
      if (isFirst && pending === firstTable) return 'first'
      return isLast ? 'last_in_data_collection' : isFirst ? 'first_in_data_collection' : 'true'
    }
    const usual = view.source(table, 'true')
    rows.forEach((row, index) => {
      const marker = chooseMarker(
        index === 0 && !pending.after,
        index === rows.length - 1 && next?.pending !== pending,
      )
      writer.read(table, row, marker === 'true' ? usual : view.source(table, marker))
    })
    pending.after = orderBy.map((index) => rows.at(-1)?.[index])
    progress.snapshot = next ? progress.snapshot.slice(progress.snapshot.indexOf(next.pending)) : []
    return writer.take(toOffset(progress))
  }
  let held: Batch | undefined
  for await (const batch of readBatches(session, view)) {
    if ('abandoned' in batch) {
      // The error has ended the transaction of the view, so the other tables need a new one.
      view.close()
      progress.snapshot = progress.snapshot.filter((pending) => pending !== batch.abandoned)
      return yield writer.take(toOffset(progress))
    }
    if (held) yield write(held, batch)
    held = batch
  }
  view.close()
  progress.snapshot = []
  progress.exclusive = false
  yield held ? write(held, undefined) : writer.take(toOffset(progress))
  session.context.requestCommit()
  session.context.log.info('The snapshot is complete')
}
