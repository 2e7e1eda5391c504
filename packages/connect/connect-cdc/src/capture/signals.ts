// The commands in the signal table or the signal topic, in Debezium's format.
import { RetriableError } from '@samsa/connect'
import { compilePattern } from '../patterns.ts'
import { idOf } from '../table.ts'
import { covers, forgetStale } from './backfill.ts'
import type { CaptureContext } from './database.ts'
import type { PendingTable } from './progress.ts'
import type { Session } from './session.ts'
import { selectAll, buildSelection } from './snapshot.ts'

export interface Signal {
  readonly id: string
  readonly type: string
  /** Its `SignalData` as JSON. */
  readonly text: string
}

export interface SignalData {
  readonly type?: string
  readonly message?: string
  readonly 'data-collections'?: readonly string[]
  readonly 'additional-conditions'?: readonly {
    readonly 'data-collection': string
    readonly filter: string
  }[]
  /** Debezium 2's filter for all the collections. */
  readonly 'additional-condition'?: string
  readonly 'surrogate-key'?: string
}

/** A collection is a regular expression, or a name whose parts may be quoted. */
export const matches = (collection: string, id: string): boolean =>
  collection.replaceAll('"', '') === id || compilePattern(collection).test(id)

export const filterFor = (data: SignalData, id: string): string | undefined =>
  data['additional-conditions']?.find((condition) => matches(condition['data-collection'], id))
    ?.filter ?? data['additional-condition']

/** Throws for an unknown type of snapshot. */
export function isBlocking(data: SignalData): boolean {
  const type = data.type?.toLowerCase() ?? 'incremental'
  if (type === 'incremental' || type === 'blocking') return type === 'blocking'
  throw new Error(`The type of a snapshot is "incremental" or "blocking", not "${type}".`)
}

async function executeSnapshot(session: Session, data: SignalData): Promise<void> {
  const { database, progress, config } = session
  const ids = (await database.tables())
    .map(idOf)
    .filter((id) => id !== config['signal.data.collection'])
  const chosen = new Set(
    data['data-collections']?.flatMap((collection) => ids.filter((id) => matches(collection, id))),
  )
  if (chosen.size === 0) throw new Error('Its "data-collections" match no captured table.')
  const tables = Array.from(chosen, (id): PendingTable => ({
    id,
    filter: filterFor(data, id),
    surrogateKey: data['surrogate-key'],
  }))
  if (!isBlocking(data)) {
    // A pause ends with its snapshot, which may have been stopped or have finished its last chunk.
    if (progress.incremental.length === 0) progress.incrementalPaused = false
    progress.incremental = [...progress.incremental, ...tables]
    forgetStale(session, (stale) => tables.some((pending) => covers(pending, stale)))
  } else {
    // An invalid filter would fail the task at each start, so it is tried before it becomes part of
    // the offset.
    for (const pending of tables) {
      for (const table of await database.tables(pending.id))
        await selectAll(database, { ...buildSelection(session, table, pending), limit: 0 })
    }
    progress.snapshot = [...progress.snapshot, ...tables]
    progress.exclusive = false
  }
}

/** Applies a signal to the capture of a SQL database. */
export const applySignal = (session: Session, signal: Signal): Promise<void> =>
  handleSignal(session, signal, {
    execute: (data) => executeSnapshot(session, data),
    stopped: (isStopped) => forgetStale(session, isStopped),
  })

interface Named {
  readonly id: string
}

interface Capture {
  readonly context: CaptureContext
  readonly progress: { incremental: readonly Named[]; incrementalPaused: boolean }
}

/** What depends on the kind of database. */
interface Snapshots {
  execute(data: SignalData): Promise<void>
  stopped?(isStopped: (collection: Named) => boolean): void
}

/**
 * An invalid signal causes a warning. It must not fail the task, because each restart would read it
 * again.
 */
export async function handleSignal(
  { context, progress }: Capture,
  { id, type, text }: Signal,
  snapshots: Snapshots,
): Promise<void> {
  try {
    const data: SignalData = JSON.parse(text || '{}') ?? {}
    if (type === 'execute-snapshot') await snapshots.execute(data)
    else if (type === 'pause-snapshot') progress.incrementalPaused = true
    else if (type === 'resume-snapshot') progress.incrementalPaused = false
    else if (type === 'stop-snapshot') {
      const names = data['data-collections']?.length ? data['data-collections'] : ['.*']
      const isStopped = (pending: Named): boolean => names.some((name) => matches(name, pending.id))
      progress.incremental = progress.incremental.filter((pending) => !isStopped(pending))
      snapshots.stopped?.(isStopped)
    } else if (type !== 'log') throw new Error(`The type "${type}" is unknown.`)
    context.log.info('Received a signal', { id, type, text: data.message })
    context.warning('signal', undefined)
  } catch (error) {
    if (error instanceof RetriableError) throw error
    context.warning('signal', `The signal ${id} was ignored. ${String(error)}`)
  }
}
