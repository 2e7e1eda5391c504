// The commands that users insert into the signal table, in Debezium's format.
import { RetriableError } from '@samsa/connect'
import { compilePattern } from '../patterns.ts'
import { idOf } from '../table.ts'
import { covers, forgetStale } from './backfill.ts'
import type { CaptureContext } from './database.ts'
import type { PendingTable } from './progress.ts'
import type { Session } from './session.ts'
import { selectAll, buildSelection } from './snapshot.ts'

export interface SignalData {
  readonly type?: string
  readonly message?: string
  readonly 'data-collections'?: readonly string[]
  readonly 'additional-conditions'?: readonly {
    readonly 'data-collection': string
    readonly filter: string
  }[]
  readonly 'surrogate-key'?: string
}

/** A collection is a regular expression, or a name whose parts may be quoted. */
export const matches = (collection: string, id: string): boolean =>
  collection.replaceAll('"', '') === id || compilePattern(collection).test(id)

async function executeSnapshot(session: Session, data: SignalData): Promise<void> {
  const { database, progress, config } = session
  const ids = (await database.tables())
    .map(idOf)
    .filter((id) => id !== config['signal.data.collection'])
  const chosen = new Set(
    data['data-collections']?.flatMap((collection) => ids.filter((id) => matches(collection, id))),
  )
  if (chosen.size === 0) throw new Error('Its "data-collections" match no captured table.')
  const tables = Array.from(chosen, (id): PendingTable => {
    const condition = data['additional-conditions']?.find((extra) =>
      matches(extra['data-collection'], id),
    )
    return { id, filter: condition?.filter, surrogateKey: data['surrogate-key'] }
  })
  const type = data.type?.toLowerCase() ?? 'incremental'
  if (type === 'incremental') {
    // A pause ends with its snapshot, which may have been stopped or have finished its last chunk.
    if (progress.incremental.length === 0) progress.incrementalPaused = false
    progress.incremental = [...progress.incremental, ...tables]
    forgetStale(session, (stale) => tables.some((pending) => covers(pending, stale)))
  } else if (type === 'blocking') {
    // An invalid filter would fail the task at each start, so it is tried before it becomes part of
    // the offset.
    for (const pending of tables) {
      for (const table of await database.tables(pending.id))
        await selectAll(database, { ...buildSelection(session, table, pending), limit: 0 })
    }
    progress.snapshot = [...progress.snapshot, ...tables]
    progress.exclusive = false
  } else throw new Error(`The type of a snapshot is "incremental" or "blocking", not "${type}".`)
}

/** Applies a signal to the capture of a SQL database. */
export function applySignal(
  session: Session,
  id: string,
  type: string,
  text: string,
): Promise<void> {
  const { progress, context } = session
  return handleSignal(context, { id, type, text }, async (data) => {
    if (type === 'execute-snapshot') await executeSnapshot(session, data)
    else if (type === 'pause-snapshot') progress.incrementalPaused = true
    else if (type === 'resume-snapshot') progress.incrementalPaused = false
    else if (type === 'stop-snapshot') {
      const stopped = data['data-collections']?.length ? data['data-collections'] : ['.*']
      const isStopped = (table: { readonly id: string }): boolean =>
        stopped.some((collection) => matches(collection, table.id))
      progress.incremental = progress.incremental.filter((table) => !isStopped(table))
      forgetStale(session, isStopped)
    } else if (type !== 'log') throw new Error(`The type "${type}" is unknown.`)
  })
}

/**
 * An invalid signal causes a warning. It must not fail the task, because each restart would read it
 * again.
 */
export async function handleSignal(
  context: CaptureContext,
  { id, type, text }: { id: string; type: string; text: string },
  apply: (data: SignalData) => Promise<void>,
): Promise<void> {
  try {
    const data: SignalData = JSON.parse(text || '{}')
    await apply(data)
    context.log.info('Received a signal', { id, type, text: data.message })
    context.warning('signal', undefined)
  } catch (error) {
    if (error instanceof RetriableError) throw error
    context.warning('signal', `The signal ${id} was ignored. ${String(error)}`)
  }
}
